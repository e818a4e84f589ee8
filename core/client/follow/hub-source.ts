/**
 * Fetches a project's rules from the hub, for a project that follows it as a source of rules.
 *
 * A version is "reviewed" if the source's repository token has published it, which happens only after a merge. If the
 * source has such a token, followers get only reviewed versions. The "pinned" rules are the copy that the follower has
 * now.
 */

import { HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { isProjectName } from '../../model/entry/entry';
import { getRuleKey, toRuleEntryId } from '../../model/entry/rule-id';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_RULES, MAX_TOTAL_RULE_SIZE } from '../../rules/base/limits';
import {
  type HubRule,
  isReviewedVersion,
  isVersionInEffect,
  type ProjectRuleLog,
  resolveHubRules,
} from '../../rules/following/hub-rules';
import {
  createSourceSizeError,
  type FetchedSource,
  type OfferedRule,
  type RuleRemoval,
  type SourceSettings,
} from '../../rules/following/source-update';
import { getFollowedFile, type PinnedSource } from '../../rules/formats/followed-file';
import { describeMisreadRule } from '../../rules/formats/model';
import { parseRuleEntry } from '../../rules/formats/rule-entry';
import { parseRuleFile } from '../../rules/formats/rule-file';
import type { ProjectPaths } from '../project/project-directory';
import { readRuleLog } from '../rules/rule-log';
import { resolveReaderProject } from '../setup/reader-project';
import { readConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';

export interface FetchContext {
  readonly paths: ProjectPaths;
  readonly env: Env;
  readonly signal: AbortSignal;
}

/**
 * Runs `work` with a hub session. Uses the project's connection if there is one, and otherwise connects to the hub that
 * this user has joined.
 */
export async function withReaderSession<T>(
  { paths: project, env, signal }: FetchContext,
  work: (session: HubSession) => Promise<T>,
): Promise<T> {
  const paths = await resolveReaderProject(project, env);
  const connection = await readConnection(paths, env);
  if (connection === undefined) {
    const advice = 'Run "ctx join" first. To follow a Git repository, give its address or a path such as ../standards.';
    throw new HubError('config', "This project isn't connected to a hub.", { advice });
  }
  return withSession(openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal), work);
}

/**
 * Checks that the hub still has every pinned version. A hub that was restored or replaced may be missing versions that
 * were never deleted.
 */
function assertHasPinnedVersions(log: ProjectRuleLog, source: SourceSettings, pinnedSource: PinnedSource | undefined) {
  const hubIds = new Set([...log.versions.map(({ id }) => id), ...log.withheldVersions.keys()]);
  const lostRule = pinnedSource?.rules.find(({ entryId = '' }) => !hubIds.has(entryId));
  if (lostRule === undefined) return;
  const advice =
    `If the hub was restored or replaced, run "ctx sync" in ${log.project}. ` +
    `To accept the hub as it is, delete ${getFollowedFile(source.name)} and update again.`;
  throw new HubError('diverged', `The hub doesn't have the pinned version of ${lostRule.rule.id}.`, { advice });
}

/** Gives each pinned rule the reason to report if it turns out to be no longer offered. */
function explainRemovals(
  log: ProjectRuleLog,
  hubRules: ReadonlyMap<string, HubRule>,
  pinnedSource: PinnedSource | undefined,
) {
  return (pinnedSource?.rules ?? []).map(({ rule: { name }, entryId = '' }): [string, RuleRemoval] => {
    const { currentVersion, deletion } = hubRules.get(toRuleEntryId(name, sha256Hex)) ?? {};
    const reasonIfKept = currentVersion === undefined ? 'unreviewed' : 'deselected';
    const reason = deletion === undefined ? reasonIfKept : 'deleted';
    return [name, { reason: log.withheldVersions.get(entryId) ?? reason, author: deletion?.client }];
  });
}

/** @param pinnedSource the currently pinned rules, if they came from the same source project */
export async function fetchHubSource(
  session: HubSession,
  source: SourceSettings,
  pinnedSource: PinnedSource | undefined,
): Promise<FetchedSource> {
  const { project = source.name } = source;
  if (!isProjectName(project)) throw new HubError('config', `"${toSingleLine(project)}" is not a valid project name.`);
  return resolveHubSource(await readRuleLog(session, project), source, pinnedSource);
}

/** Determines the rules that a project's log offers to this follower. */
export function resolveHubSource(
  log: ProjectRuleLog,
  source: SourceSettings,
  pinnedSource: PinnedSource | undefined,
): FetchedSource {
  const { project = source.name, folder = '.', only } = source;
  assertHasPinnedVersions(log, source, pinnedSource);
  // Once a follower has pinned reviewed rules, it never falls back to drafts.
  const isReviewed = log.hasRepositoryToken || pinnedSource?.reviewed === true;
  const hasOnlyDrafts = log.versions.length > 0 && !log.versions.some(isReviewedVersion);
  if (isReviewed && pinnedSource?.reviewed !== true && hasOnlyDrafts) {
    const advice = 'Run "ctx share --merged" in its CI job, with a version of ctx that supports rules.';
    throw new HubError('bad_data', `The repository token of ${project} hasn't published any rules yet.`, { advice });
  }

  const hubRules = resolveHubRules(log, isReviewed);
  const rules: OfferedRule[] = [];
  const errorsByName = new Map<string, string>();
  const notices: string[] = [];
  const selectedIds = new Set(only.map((name) => toRuleEntryId(name, sha256Hex)));
  const pinnedNames = new Map(pinnedSource?.rules.map(({ rule: { name } }) => [toRuleEntryId(name, sha256Hex), name]));
  const selectedRules = [...hubRules].filter(([ruleId]) => only.length === 0 || selectedIds.has(ruleId));
  if (selectedRules.filter(([, { currentVersion }]) => currentVersion !== undefined).length > MAX_RULES) {
    throw new HubError('too_large', `${project} has more than ${MAX_RULES} rules. Select some with --only.`);
  }

  let totalSize = 0;
  for (const [ruleId, { currentVersion, draftAuthor, flag }] of selectedRules) {
    const ruleName = pinnedNames.get(ruleId) ?? getRuleKey(ruleId);
    if (draftAuthor !== undefined)
      notices.push(`Ignored a draft of "${ruleName}" by ${draftAuthor}: it isn't merged yet.`);
    if (currentVersion === undefined) continue;

    const entry = parseRuleEntry(currentVersion.content);
    if (entry === undefined || toRuleEntryId(entry.name, sha256Hex) !== ruleId) {
      errorsByName.set(ruleName, 'Its current version has no valid rule settings.');
    } else if (folder === '.' || entry.file.startsWith(`${folder}/`)) {
      const location = { file: getFollowedFile(source.name), name: entry.name, source: source.name };
      const { rule, problems, compiledSize } = parseRuleFile(entry.text, location);
      notices.push(...describeMisreadRule(ruleName, problems));
      totalSize += compiledSize;
      if (totalSize > MAX_TOTAL_RULE_SIZE) throw createSourceSizeError();
      if (rule === undefined) errorsByName.set(ruleName, problems.at(-1)?.message ?? 'The rule has no text.');
      else rules.push({ rule, entryId: currentVersion.id, author: currentVersion.client, flag });
    }
  }

  if (log.versions.length === 0 && pinnedSource === undefined) {
    notices.push('Run "ctx rules follow" to list the projects that share rules.');
  }
  const newestVersion = log.versions.findLast((version) => isVersionInEffect(version, isReviewed));
  const removals = new Map(explainRemovals(log, hubRules, pinnedSource));
  return {
    version: `#${newestVersion?.sequence ?? 0}`,
    reviewed: isReviewed,
    rules,
    errorsByName,
    removals,
    notices,
  };
}
