/**
 * Loads what decides which of a project's entries are unread: the read mark that all windows and `ctx feed` share, the
 * project's followed rules, and the user's unread mentions, answers and replies. Does not import `vscode`.
 */

import { getReadMarksPath, loadReadMark } from '../../core/client/cache/read-marks';
import { Catalog } from '../../core/client/catalog/catalog';
import { loadUserFeed } from '../../core/client/catalog/user-feed';
import { projectPaths } from '../../core/client/project/project-directory';
import { readConnection } from '../../core/client/state/connection-file';
import type { FeedReadState } from './feed-model';

export interface LoadedReadState extends FeedReadState {
  /** The file that changes when the user reads an entry in another window or a terminal. */
  readonly markFile: string;
}

/** @returns `undefined` if the project isn't connected, or hasn't synced yet */
export async function loadReadState(root: string): Promise<LoadedReadState | undefined> {
  const paths = projectPaths(root);
  const env = process.env;
  const connection = await readConnection(paths, env);
  const catalog = connection && new Catalog({ paths, project: connection.project, env });
  const page = catalog && (await loadUserFeed(catalog, { limit: 0, listsMentions: true }));
  const mark = await loadReadMark(paths, env);
  if (connection === undefined || page === undefined || mark === undefined) return undefined;

  const { answers, mentions, reader, replied } = page;
  return {
    markFile: getReadMarksPath(env, connection.hub_id),
    answers,
    replied,
    mentions,
    mark,
    reader: { ...reader, followedProjects: [...reader.followedProjects], changedRules: [...reader.changedRules] },
  };
}
