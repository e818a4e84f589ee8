/** Loads what a feed needs to know about the user and the project. */
import { ANONYMOUS_READER, type FeedReader } from '../../entry/read-mark';
import type { Env } from '../../machine/files/platform';
import type { ProjectPaths } from '../project/project-directory';
import { hasRuleFiles } from '../rules/has-rule-files';
import { readConnection } from '../state/connection-file';

/**
 * Uses only local files, and loads the rule engine only if the project follows rules.
 * @param readerProject the project whose cache is read. See `resolveReaderProject`.
 */
export async function loadFeedReader(paths: ProjectPaths, env: Env, readerProject = paths): Promise<FeedReader> {
  const { project = '', client = '' } = (await readConnection(readerProject, env)) ?? {};
  if (!hasRuleFiles(paths.root)) return { ...ANONYMOUS_READER, project, client };
  const { sources } = (await import('../rules/rule-files')).loadRulesConfig(paths.root, []);
  const followedProjects = new Set(sources.flatMap((source) => source.project ?? []));
  if (followedProjects.size === 0) return { ...ANONYMOUS_READER, project, client };
  const { countPendingUpdates } = await import('../follow/pending-updates');
  const updates = await countPendingUpdates(paths.root, readerProject, env);
  return { project, client, followedProjects, changedRules: new Set(updates.flatMap(({ ruleKeys }) => ruleKeys)) };
}
