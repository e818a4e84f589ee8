/** Stops a pass that would replace a project's entries with those of another repository or folder. */

import { HubError } from '../../../core/base/errors';
import { isInFolder } from '../../../core/documents/records/paths';
import { listRepositoryIds } from '../../../core/machine/git/file-history';
import { findMergeBase } from '../../../core/machine/git/revisions';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { createUnrelatedHistoryError } from '../address';
import type { PlanRequest } from '../messages';
import type { Tip } from './doubts';

/** @throws HubError if the branch's history is that of another repository than the one that the mirror was added for */
export async function requireRelatedHistory(
  { clone, settings, lastCommit }: PlanRequest,
  prefix: string,
): Promise<void> {
  if (settings.repository === undefined) return;
  // This is much faster than finding the root commits.
  if (lastCommit !== undefined && (await findMergeBase(clone, [lastCommit, 'HEAD'])) !== undefined) return;
  const repositories = await listRepositoryIds(clone, prefix);
  if (repositories.length > 0 && !repositories.includes(settings.repository))
    throw createUnrelatedHistoryError(settings);
}

/**
 * Refuses a pass that would read other folders than before, in case the mirror's `--records` was lost.
 * @param publishedPaths the files that the project's records came from
 */
export function requireSameFolders({ files, records }: Tip, publishedPaths: ReadonlySet<string>): void {
  const paths = [...publishedPaths];
  const isRead = (file: string): boolean => records.folders.some((folder) => isInFolder(file, folder));
  const lost = paths.find((file) => files.exists(file) && !isRead(file) && !records.failures.has(file));
  const added = records.folders.find((folder) => !paths.some((file) => isInFolder(file, folder)));
  if (lost === undefined && added === undefined) return;
  const change = lost === undefined ? `also publish the records in "${added}/"` : `no longer read ${lost}`;
  throw new HubError(
    'bad_data',
    `The project's mirror may have had --records. Without it, ctx would ${toSingleLine(change, 200)}.`,
    {
      advice: 'Repeat --records, or pass --find-records.',
    },
  );
}
