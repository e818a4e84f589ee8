/**
 * Reads a project's rule files and the rules' shared versions, for `rule-states.ts` and `merged-rules.ts` to compare.
 */

import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { isPrivateRule } from '../../documents/records/private-files';
import { sha256Hex } from '../../machine/files/sha256';
import { groupRuleVersions, toRuleEntryId } from '../../model/entry/rule-id';
import type { Salts } from '../../model/entry/salts';
import { type Rule, RULES_DIR } from '../../rules/formats/model';
import { formatDeletedRuleEntry } from '../../rules/formats/rule-entry';
import { getRuleForms } from '../../stored-forms/shares/commented-rule';
import type { TextForms } from '../../stored-forms/shares/legacy-text';
import { isWithheldText } from '../outbox/build-version';
import { type EntryVersion, readVersions, type VersionIndex } from '../outbox/entry-versions';
import { loadLocalRules, readRuleBytes } from '../rules/rule-files';
import { readSalts } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import type { ItemFacts, ItemLocation } from './project-item';

interface ShareableRule extends TextForms {
  readonly rule: Rule;
  /** See `ItemFacts`. */
  readonly privateFile: string | undefined;
}

type RuleFacts = Pick<ItemFacts, 'id' | 'content' | 'legacyContents' | 'versions'>;

export interface RuleVersions {
  readonly root: string;
  readonly folders: readonly string[];
  /** Both maps are keyed by the rule's entry ID. */
  readonly localRules: ReadonlyMap<string, ShareableRule>;
  /** Each rule's versions, oldest first, including queued versions. */
  readonly chains: ReadonlyMap<string, readonly EntryVersion[]>;
  readonly salts: Salts;
  /**
   * Errors from reading the rules. While there are errors, no rule is treated as deleted, because a missing rule may
   * just be unreadable.
   */
  readonly errors: readonly string[];
}

export function groupVersionsByRule(index: VersionIndex): ReadonlyMap<string, readonly EntryVersion[]> {
  const getSortKey = ({ sequence = Number.MAX_SAFE_INTEGER }: EntryVersion): number => sequence;
  return groupRuleVersions([...new Set(index.values())].flat().sort((a, b) => getSortKey(a) - getSortKey(b)));
}

export async function readRuleVersions(
  folder: HubFolder,
  { config, rules, problems } = loadLocalRules(folder.project.root),
): Promise<RuleVersions> {
  const { root } = folder.project;
  const folders = [RULES_DIR, ...config.folders.map(({ path }) => path)];
  const toShareable = (rule: Rule): ShareableRule => {
    // A mark is none of a rule's own settings, so most files needn't be read again.
    const text = rule.otherSettings.length === 0 ? '' : locateRule(root, rule.file).text;
    return {
      rule,
      ...getRuleForms(rule),
      privateFile: isPrivateRule(rule.file, text, folders) ? rule.file : undefined,
    };
  };
  return {
    root,
    folders,
    localRules: new Map(rules.map((rule) => [toRuleEntryId(rule.name, sha256Hex), toShareable(rule)])),
    chains: groupVersionsByRule(await readVersions(folder)),
    salts: await readSalts(folder),
    errors: problems
      .filter(({ severity }) => severity === 'error')
      .map(({ file, line, message }) => `${file}:${line}: ${message} Until it is fixed, no rule is shared as deleted.`),
  };
}

/** Describes a rule's text, or its deletion, for `build-version.ts`. */
export const toRuleText = ({ id, content, legacyContents, versions }: RuleFacts) =>
  ({ id, type: 'convention', content: content ?? formatDeletedRuleEntry(id), legacyContents, versions }) as const;

export const isWithheldRule = (rule: RuleFacts, salts: Salts): boolean =>
  isWithheldText(toRuleText(rule), new Set(rule.versions.map(({ id }) => id)), salts);

/** @param file a path within the project */
export const locateRule = (root: string, file: string): ItemLocation => ({
  file: path.join(root, file),
  line: 1,
  text: decodeTextFile(readRuleBytes(root, file)) ?? '',
});
