/**
 * Determines which rule versions `ctx share --merged` sends. Followers accept only versions published with the
 * repository token, so the CI job publishes a rule from the main branch even if a user has already shared the same
 * text.
 */

import { lazy } from '../../base/lazy';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { PublishedEntry, StoredEntry } from '../../model/entry/entry';
import { groupRuleVersions } from '../../model/entry/rule-id';
import type { Salts } from '../../model/entry/salts';
import { repositoryClientName } from '../../model/protocol/roles';
import { isReviewedVersion, type ProjectRuleLog } from '../../rules/following/hub-rules';
import { formatDeletedRuleEntry } from '../../rules/formats/rule-entry';
import { listForms } from '../../stored-forms/shares/legacy-text';
import { isOutdatedCheckout, parseCheckoutCommit, readCheckoutCommit } from '../history/checkout-commit';
import { buildVersion, listPossibleIds } from '../outbox/build-version';
import type { EntryVersion } from '../outbox/entry-versions';
import { createPlaceholder } from '../outbox/retraction-placeholder';
import { readRuleLog } from '../rules/rule-log';
import { requireConnection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';
import { planAdoption } from './adoption-changes';
import { containsNewestVersion } from './committed-version';
import { isPrivate, type ProjectItem } from './project-item';
import type { ProjectStates } from './project-states';
import { readRuleHistory } from './rule-history';
import { readRuleStates } from './rule-states';
import { isWithheldRule, readRuleVersions, toRuleText } from './rule-versions';
import { TextDater } from './text-age';

export interface MergedRules {
  /** Rule versions, followed by adoption entries. */
  readonly entries: readonly PublishedEntry[];
  /** Messages that explain why an adoption entry isn't sent. */
  readonly notices: readonly string[];
  readonly privateItems: readonly ProjectItem[];
  /** How many rules are skipped only because the clone lacks the history to date their text. */
  readonly undatedCount: number;
  /** The rules that aren't sent, and those that were never merged. */
  readonly skipped: Pick<ProjectStates, 'items' | 'conflicts'>;
}

interface RuleText {
  readonly ruleId: string;
  /** See `listForms`. */
  readonly forms: readonly string[];
  readonly chain: readonly EntryVersion[];
  readonly salts: Salts;
}

/**
 * Whether this exact text was retracted or hidden, in which case it must not be published again. The hub no longer
 * sends the text of such versions.
 */
async function isWithheldRuleText(
  session: HubSession,
  { withheldVersions }: ProjectRuleLog,
  { ruleId, forms, chain, salts }: RuleText,
): Promise<boolean> {
  // A later version's ID is derived from its text and its predecessor.
  for (const content of forms) {
    const text = { id: ruleId, type: 'convention', content } as const;
    const possibleIds = chain.flatMap(({ id }) => listPossibleIds(text, id, salts));
    if (possibleIds.some((id) => withheldVersions.has(id))) return true;
  }
  if (!withheldVersions.has(ruleId)) return false;

  // The first version's ID isn't derived from its text, so ask the hub by publishing under that ID. The hub stores
  // nothing under a taken ID, and answers `id_conflict` only if the text differs. If it has only a placeholder, the
  // text can't be compared, so any text is blocked.
  const placeholder = createPlaceholder(ruleId, 'convention');
  for (const probe of [placeholder, ...forms.map((content) => ({ ...placeholder, content }))]) {
    const [result] = await session.publish([probe]);
    if (result === undefined || !('error' in result) || result.error.code !== 'id_conflict') return true;
  }
  return false;
}

/** Determines which rule versions to send. Call this after a sync, so that the ledger has every version. */
export async function planMergedRules(folder: HubFolder, signal: AbortSignal): Promise<MergedRules> {
  const { project: paths, env } = folder;
  const connection = await requireConnection(paths, env);
  const connect = () => openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const log = await withSession(connect(), (session) => readRuleLog(session, connection.project));
  const versions = await readRuleVersions(folder);
  const { root, folders, localRules, chains, salts, errors } = versions;
  const hubChains = groupRuleVersions(log.versions);
  const isRepository = connection.client === repositoryClientName(connection.project);

  // An old checkout, such as that of a CI job that is run again, must not replace what a later commit has published.
  const head = await readCheckoutCommit(root);
  const lastPublishedCommit = parseCheckoutCommit(log.versions.findLast(isReviewedVersion)?.meta?.via);
  const isOutdated = head !== undefined && (await isOutdatedCheckout(root, head, lastPublishedCommit));

  const { items } = await readRuleStates(folder, versions);
  // Retiring a rule that was never merged is a person's decision.
  const unmergedRules = items.filter(({ state, content }) => state === 'unmerged' && content === undefined);
  const editedRules = items.filter((item) => item.hasUnsharedEdit && !unmergedRules.includes(item));
  const editedRuleIds = new Set(isRepository ? [] : editedRules.map(({ id }) => id));

  const readHistory = lazy(() => readRuleHistory({ root, folders, ruleIds: new Set(hubChains.keys()) }, ['HEAD']));

  const hasHadVersion = async (ruleId: string, version: StoredEntry): Promise<boolean> => {
    const chain = chains.get(ruleId) ?? [];
    const versionsSoFar = chain.slice(0, chain.findIndex(({ id }) => id === version.id) + 1);
    return containsNewestVersion((await readHistory())?.get(ruleId) ?? [], versionsSoFar);
  };

  const dater = new TextDater(folder, connection.project);
  let undatedCount = 0;

  // Whether this checkout may replace the hub's newest version of a rule.
  const mayOverride = async (
    ruleId: string,
    content: string,
    newestVersion: StoredEntry | undefined,
  ): Promise<boolean> => {
    if (isRepository) return !isOutdated;
    if (newestVersion === undefined || editedRuleIds.has(ruleId)) return true;
    if (isOutdated) return false;
    if (newestVersion.client === connection.client || (await hasHadVersion(ruleId, newestVersion))) return true;
    // A teammate may have shared a correction that this user's clone doesn't have yet. Only a text that was written
    // later replaces it.
    const age = await dater.dateText({ id: ruleId, type: 'convention', versions: [] }, content, newestVersion);
    if (age !== 'unknown') return age === 'newer';
    // The first version corrects nothing, and the default branch has had a reviewed one.
    if (newestVersion.supersedes === undefined || isReviewedVersion(newestVersion)) return true;
    undatedCount++;
    return false;
  };

  // While a rule file is invalid, a missing rule may only be unreadable.
  const missingRuleIds = errors.length > 0 ? [] : [...hubChains.keys()].filter((ruleId) => !localRules.has(ruleId));
  const history = missingRuleIds.length === 0 ? undefined : await readHistory();
  const deletedRuleIds = missingRuleIds.filter((ruleId) => {
    const reviewedVersion = hubChains.get(ruleId)?.findLast(isReviewedVersion);
    // If a rule never existed on this branch, it's a draft from another branch and wasn't deleted.
    if (isRepository && reviewedVersion !== undefined)
      return reviewedVersion.content !== formatDeletedRuleEntry(ruleId);
    return history?.has(ruleId) === true || editedRuleIds.has(ruleId);
  });

  // Build a version for each rule whose text differs from the hub's, or else report why it is skipped.
  const entries: PublishedEntry[] = [];
  const skippedRules: ProjectItem[] = [];
  for (const ruleId of [...localRules.keys(), ...deletedRuleIds]) {
    const {
      rule,
      content = formatDeletedRuleEntry(ruleId),
      legacyContents,
      privateFile,
    } = localRules.get(ruleId) ?? {};
    if (privateFile !== undefined) continue;
    const forms = listForms({ content, legacyContents });
    // A draft isn't in effect, so it doesn't count as the merged text, and needn't be overridden.
    const newestVersion = hubChains.get(ruleId)?.findLast(({ meta }) => meta?.draft === undefined);
    const hasSameText = newestVersion !== undefined && forms.includes(newestVersion.content);
    const isPublished = hasSameText && (!isRepository || isReviewedVersion(newestVersion));
    if (isPublished) continue;

    const chain = chains.get(ruleId) ?? [];
    const isWithheld = chain.length > 0 && chain.every(({ redacted }) => redacted === true);
    // A retracted draft must not keep the job from publishing the different text that was merged.
    const isBlocked =
      isWithheld &&
      (!isRepository ||
        (await withSession(connect(), (session) => isWithheldRuleText(session, log, { ruleId, forms, chain, salts }))));
    const text = toRuleText({ id: ruleId, content, legacyContents, versions: chain });
    const nextVersion =
      isBlocked || isWithheldRule(text, salts) ? undefined : buildVersion(text, salts, new Date(), { restates: true });

    const item = items.find(({ id }) => id === ruleId);
    const skippedRule = {
      id: ruleId,
      type: 'convention',
      title: rule?.title ?? ruleId,
      content,
      versions: chain,
      hasUnsharedEdit: false,
    } as const;
    if (nextVersion === undefined) {
      skippedRules.push({ ...skippedRule, state: 'retracted' });
    } else if (await mayOverride(ruleId, content, newestVersion)) {
      entries.push(head === undefined ? nextVersion : { ...nextVersion, meta: { via: head.via } });
    } else if (item?.newerVersion === undefined) {
      // A checkout can be too old for the job even if Git shows no newer version.
      skippedRules.push({ ...skippedRule, state: 'behind' });
    } else {
      skippedRules.push({ ...item, hasUnsharedEdit: false });
    }
  }

  const adoption = await planAdoption({ root, isRepository, isMerged: true, salts }, log);
  return {
    entries: [...entries, ...adoption.entries],
    notices: adoption.notices,
    privateItems: items.filter(isPrivate),
    undatedCount,
    skipped: { items: [...skippedRules, ...unmergedRules], conflicts: errors },
  };
}
