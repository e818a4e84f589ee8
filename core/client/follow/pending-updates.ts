/** Finds followed hub projects whose rules have changed. Uses only the local cache, and therefore works offline. */
import { onHubError } from '../../base/errors';
import { selectRetractions } from '../../machine/cache-db/entry-cache';
import { selectEntriesByReference } from '../../machine/cache-db/queries';
import type { Env } from '../../machine/files/platform';
import { isReviewedVersion, type ProjectRuleLog } from '../../rules/hub-rules';
import { planSourceUpdate } from '../../rules/source-update';
import { readProjectCache } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';
import { readFollowedFile } from '../rules/followed-rules';
import { loadRulesConfig } from '../rules/rule-files';
import { resolveHubSource } from './hub-source';

const readCachedLog = (readerProject: ProjectPaths, env: Env, project: string): Promise<ProjectRuleLog | undefined> =>
  readProjectCache(
    readerProject,
    env,
    () => undefined,
    (sql, view) => {
      const versions = selectEntriesByReference(sql, view, `${project}/rule:`).map(({ entry }) => entry);
      versions.sort((a, b) => a.sequence - b.sequence);
      const retractedIds = selectRetractions(sql).flatMap(({ origin, ids }) => (origin === project ? ids : []));
      const withdrawalsById = new Map(retractedIds.map((id) => [id, 'retracted' as const]));
      return {
        project,
        versions,
        withdrawn: withdrawalsById,
        flags: {},
        hasRepositoryToken: versions.some(isReviewedVersion),
      };
    },
  );

/**
 * Counts the changes that `ctx rules update` would make. A source is skipped if the cache doesn't have its pinned
 * rules, such as when the project isn't subscribed to it.
 * @param readerProject the project whose cache is read
 */
export async function countPendingUpdates(
  root: string,
  readerProject: ProjectPaths,
  env: Env,
): Promise<{ readonly source: string; readonly count: number }[]> {
  const countTasks = loadRulesConfig(root, []).sources.map(async (source) => {
    if (source.project === undefined) return [];
    const { pinned: pinnedSource } = readFollowedFile(root, source.name);
    const log = await readCachedLog(readerProject, env, source.project);
    if (pinnedSource === undefined || log === undefined) return [];
    const { changes } = planSourceUpdate(source, pinnedSource, resolveHubSource(log, source, pinnedSource));
    return changes.length === 0 ? [] : [{ source: source.name, count: changes.length }];
  });
  return (await Promise.all(countTasks.map((count) => count.catch(onHubError(() => []))))).flat();
}
