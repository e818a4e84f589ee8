/** Reads a project's rule files and the rules' shared versions, and builds the next version to share. */
import { HubError } from '../../base/errors';
import type { PublishedEntry } from '../../entry/entry';
import { groupRuleVersions, toRuleEntryId, toRuleVersionId } from '../../entry/rule-id';
import { sha256Hex } from '../../machine/files/sha256';
import { type Rule, RULES_DIR } from '../../rules/formats/model';
import { formatDeletedRuleEntry, formatRuleEntry } from '../../rules/formats/rule-entry';
import { type EntryVersion, readVersions, repeatVersion, wasRetracted } from '../outbox/entry-versions';
import { loadLocalRules } from '../rules/rule-files';
import type { HubFolder } from '../state/hub-folder';
import type { TrackedItem } from './tracked-item';

interface ShareableRule {
  readonly rule: Rule;
  readonly content: string;
}

export interface RuleVersions {
  readonly root: string;
  readonly folders: readonly string[];
  /** Both maps are keyed by the rule's entry ID. */
  readonly localRules: ReadonlyMap<string, ShareableRule>;
  /** Each rule's versions, oldest first, including queued versions. */
  readonly chains: ReadonlyMap<string, readonly EntryVersion[]>;
  /**
   * Errors from reading the rules. While there are errors, no rule counts as deleted, because a missing rule may just
   * be unreadable.
   */
  readonly errors: readonly string[];
}

export async function readRuleVersions(folder: HubFolder): Promise<RuleVersions> {
  const { root } = folder.project;
  const { config, rules, problems } = loadLocalRules(root);
  const getSortKey = ({ sequence = Number.MAX_SAFE_INTEGER }: EntryVersion): number => sequence;
  const versions = [...new Set((await readVersions(folder)).values())]
    .flat()
    .sort((a, b) => getSortKey(a) - getSortKey(b));
  return {
    root,
    folders: [RULES_DIR, ...config.folders.map(({ path }) => path)],
    localRules: new Map(
      rules.map((rule) => [toRuleEntryId(rule.name, sha256Hex), { rule, content: formatRuleEntry(rule) }]),
    ),
    chains: groupRuleVersions(versions),
    errors: problems
      .filter(({ severity }) => severity === 'error')
      .map(({ file, line, message }) => `${file}:${line}: ${message} Until it is fixed, no rule is shared as deleted.`),
  };
}

/** @returns undefined if this text was retracted, because retracted text is never sent again */
export function createRuleVersion(ruleId: string, content: string, chain: readonly EntryVersion[]) {
  const entry: PublishedEntry = { id: ruleId, type: 'convention', content, timestamp: new Date().toISOString() };
  if (chain.length === 0) return entry;
  const supersedes = chain.findLast(({ redacted }) => redacted !== true)?.id ?? ruleId;
  const id = toRuleVersionId(ruleId, supersedes, content, sha256Hex);
  const isWithheld = wasRetracted(chain, sha256Hex(content)) || chain.some((version) => version.id === id);
  return isWithheld ? undefined : { ...entry, id, supersedes };
}

/** Like {@link createRuleVersion}, but returns the newest version exactly as it was sent if the text is unchanged. */
export function requireRuleVersion(ruleId: string, content: string, chain: readonly EntryVersion[]): PublishedEntry {
  const newestVersion = chain.at(-1);
  if (newestVersion !== undefined && newestVersion.redacted !== true && newestVersion.sha256 === sha256Hex(content))
    return repeatVersion(newestVersion, {
      id: ruleId,
      type: 'convention',
      content,
      timestamp: new Date().toISOString(),
    });
  const nextVersion = createRuleVersion(ruleId, content, chain);
  if (nextVersion !== undefined) return nextVersion;
  throw new HubError('invalid', 'This text was retracted.', { advice: 'Change the rule to share it again.' });
}

/** Builds the version that sends a rule's text, or if it has no file, its deletion. */
export const buildRuleVersion = ({ id, content, versions }: TrackedItem): PublishedEntry =>
  requireRuleVersion(id, content ?? formatDeletedRuleEntry(id), versions);
