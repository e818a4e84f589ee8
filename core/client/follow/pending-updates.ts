/**
 * Finds the followed hub projects whose rules differ from this project's pinned copy in `.context/followed/`, so that
 * the user can be told that an update is available.
 */

import { onHubError } from '../../base/errors';
import { selectRetractions } from '../../machine/cache-db/entry-cache';
import { selectEntriesByReference } from '../../machine/cache-db/queries';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { entryKey } from '../../model/entry/entry';
import { toRuleEntryId } from '../../model/entry/rule-id';
import { isReviewedVersion, type ProjectRuleLog } from '../../rules/following/hub-rules';
import { planSourceUpdate } from '../../rules/following/source-update';
import { readProjectCache } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';
import { readFollowedFile } from '../rules/followed-rules';
import { loadRulesConfig } from '../rules/rule-files';
import { readRuleLog } from '../rules/rule-log';
import { type FetchContext, resolveHubSource, withReaderSession } from './hub-source';

const readCachedLog = (readerProject: ProjectPaths, env: Env, project: string): Promise<ProjectRuleLog | undefined> =>
  readProjectCache(
    readerProject,
    env,
    () => undefined,
    (sql, view) => {
      const versions = selectEntriesByReference(sql, view, `${project}/rule:`).map(({ entry }) => entry);
      versions.sort((a, b) => a.sequence - b.sequence);
      const retractedIds = selectRetractions(sql)
        .filter(({ origin }) => origin === project)
        .flatMap(({ ids }) => ids);
      const withheldVersions = new Map(retractedIds.map((id) => [id, 'retracted' as const]));
      return {
        project,
        versions,
        withheldVersions,
        flags: {},
        hasRepositoryToken: versions.some(isReviewedVersion),
      };
    },
  );

export interface OutdatedSource {
  readonly source: string;
  readonly count: number;
  /** The added, changed and removed rules, such as `web/rule:no-console`. */
  readonly ruleKeys: readonly string[];
}

async function listOutdatedSources(
  root: string,
  readLog: (project: string) => Promise<ProjectRuleLog | undefined>,
): Promise<OutdatedSource[]> {
  const checks = loadRulesConfig(root, []).sources.map(async (source): Promise<OutdatedSource | undefined> => {
    if (source.project === undefined) return undefined;
    const { pinned: pinnedSource } = readFollowedFile(root, source.name);
    const log = await readLog(source.project);
    if (pinnedSource === undefined || log === undefined) return undefined;

    const { changes } = planSourceUpdate(source, pinnedSource, resolveHubSource(log, source, pinnedSource));
    if (changes.length === 0) return undefined;

    const ruleKeys = changes
      .map(({ oldRule, newRule }) => newRule ?? oldRule)
      .filter((rule) => rule !== undefined)
      .map(({ name }) => entryKey({ origin: log.project, id: toRuleEntryId(name, sha256Hex) }));
    return { source: source.name, count: changes.length, ruleKeys };
  });

  const results = await Promise.all(checks.map((check) => check.catch(onHubError(() => undefined))));
  return results.filter((result) => result !== undefined);
}

/**
 * Counts the changes that `ctx rules update` would make. Uses only the local cache, and therefore works offline. A
 * source is skipped if the cache doesn't have its pinned rules, such as when the project isn't subscribed to it.
 * @param readerProject the project whose cache is read
 */
export const countPendingUpdates = (root: string, readerProject: ProjectPaths, env: Env): Promise<OutdatedSource[]> =>
  listOutdatedSources(root, (project) => readCachedLog(readerProject, env, project));

/** Like {@link countPendingUpdates}, but asks the hub, which also covers sources outside the subscription. */
export const fetchPendingUpdates = (context: FetchContext): Promise<OutdatedSource[]> =>
  withReaderSession(context, (session) =>
    listOutdatedSources(context.paths.root, (project) => readRuleLog(session, project)),
  );
