/**
 * Loads what decides which of a project's entries are unread: the read mark that all windows and `ctx feed` share, the
 * project's followed rules, and what is "For you". Does not import `vscode`.
 */

import { loadReadMark } from '../../../core/client/cache/read-marks';
import { Catalog } from '../../../core/client/catalog/catalog';
import { listReadStateFiles, loadUserFeed } from '../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../core/client/project/project-directory';
import { readConnection } from '../../../core/client/state/connection-file';
import type { FeedReadState } from './feed-sources';

export interface LoadedReadState extends FeedReadState {
  /** The files that change when the user reads an entry or chooses Done somewhere else. */
  readonly files: readonly string[];
  /** Says why mentions and replies may be missing. */
  readonly warning: string | undefined;
  /** The cache's position in the hub's log. */
  readonly lastSequence: number;
}

/** @returns `undefined` if the project isn't connected, or hasn't synced yet */
export async function loadReadState(root: string): Promise<LoadedReadState | undefined> {
  const paths = projectPaths(root);
  const env = process.env;
  const connection = await readConnection(paths, env);
  const catalog = connection && new Catalog({ paths, project: connection.project, env });
  const page = catalog && (await loadUserFeed(catalog, { limit: 0, listsProposals: true, listsTasks: true }));
  const mark = await loadReadMark(paths, env);
  if (connection === undefined || page === undefined || mark === undefined) return undefined;

  const { answers, mentioned, reader, replied, flags, proposals, tasks, forYouWarning, lastSequence } = page;
  return {
    files: listReadStateFiles(env, connection),
    answers,
    replied,
    mentioned,
    flags,
    proposals,
    tasks,
    warning: forYouWarning,
    lastSequence,
    mark,
    reader: { ...reader, followedProjects: [...reader.followedProjects], changedRules: [...reader.changedRules] },
  };
}
