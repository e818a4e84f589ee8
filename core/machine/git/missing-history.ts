/** Tells what a shallow or partial clone lacks. Git would fetch a missing file on demand, but ctx never lets it. */

import { onHubError } from '../../base/errors';
import { hasShallowHistory } from './file-history';
import { queryGit } from './query';
import { tryGit } from './stream';

/**
 * Lists the versions of some files that a partial clone doesn't have.
 * @param revisions in `git log` syntax, or none for the current branch
 * @throws HubError if the clone lacks the folders too
 */
export async function listMissingBlobs(
  root: string,
  revisions: readonly string[],
  pathspecs: readonly string[],
): Promise<ReadonlySet<string>> {
  const args = ['rev-list', '--objects', '--full-history', '--missing=print'];
  const objects = await queryGit(root, [
    ...args,
    ...(revisions.length === 0 ? ['HEAD'] : revisions),
    '--',
    ...pathspecs,
  ]);
  return new Set(objects.match(/(?<=^\?)\w+/gm));
}

/** Returns the command that fetches the history that this clone lacks, if any. */
export async function findFetchCommand(root: string): Promise<string | undefined> {
  if (await hasShallowHistory(root).catch(onHubError(() => false))) return 'git fetch --unshallow';
  const filter = await tryGit(root, ['config', '--get-regexp', String.raw`^remote\..*\.partialclonefilter$`]);
  return filter === undefined ? undefined : 'git fetch --refetch --no-filter';
}
