/** Asks the hub which projects it mirrors, and recognizes a clone of one that isn't connected. */

import fs from 'node:fs';
import path from 'node:path';
import { getDefaultProjectName, type ProjectPaths } from '../../core/client/project/project-directory';
import { requireConnection } from '../../core/client/state/connection-file';
import { openProjectSession } from '../../core/client/transport/address-failover';
import { withSession } from '../../core/client/transport/hub-session';
import type { Env } from '../../core/machine/files/platform';
import { hasShallowHistory, listRepositoryIds } from '../../core/machine/git/file-history';
import type { MirrorInfo } from '../../core/model/protocol/mirror';

const TIMEOUT_MS = 1_000;

/**
 * Asks the hub for its mirrors and their state. The cache can't provide that, because a mirror goes stale without any
 * change to the log.
 * @throws HubError if the hub doesn't respond
 */
export async function fetchMirrors(
  paths: ProjectPaths,
  env: Env,
  signal?: AbortSignal,
): Promise<readonly MirrorInfo[]> {
  const connection = await requireConnection(paths, env);
  const session = openProjectSession({ paths, env }, connection, TIMEOUT_MS, signal);
  return (await withSession(session, (hub) => hub.status())).mirrors ?? [];
}

/** Picks the mirrors of a repository, or of folders in it. */
export async function selectCloneMirrors(root: string, mirrors: readonly MirrorInfo[]): Promise<MirrorInfo[]> {
  if (mirrors.length === 0) return [];
  // A shallow clone lacks the first commit, which identifies a repository.
  if (await hasShallowHistory(root)) return mirrors.filter(({ project }) => project === getDefaultProjectName(root));

  const matches: MirrorInfo[] = [];
  for (const [folder, candidates] of Map.groupBy(mirrors, (mirror) => mirror.folder ?? '')) {
    if (!fs.existsSync(path.join(root, folder))) continue;
    const ids = await listRepositoryIds(root, folder === '' ? '' : `${folder}/`);
    const related = candidates.filter(({ repository = '' }) => ids.includes(repository));

    // Copies of a template have the same first commit, so only the name tells them apart.
    const defaultName = getDefaultProjectName(path.join(root, folder));
    const namesake = related.find(({ project }) => project === defaultName);
    if (namesake === undefined) matches.push(...related);
    else matches.push(namesake);
  }
  return matches;
}
