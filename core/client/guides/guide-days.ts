/**
 * Finds the day on which each of a checkout's guides was last changed, which is shown with the guide. Reading Git's
 * history is slow, so the days are saved.
 */

import { onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { listFilesChangedBetween, readLastChanges } from '../../machine/git/change-days';
import { keepLiteralPaths } from '../../machine/git/committed-files';
import { readFolderPrefix } from '../../machine/git/file-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import type { ProjectPaths } from '../project/project-directory';
import { NO_HISTORY, readHistoryHead } from '../records/record-history';
import { IndexPart } from '../state/index-folder';

interface SavedDays {
  readonly head: string;
  /** The day is '' if Git doesn't know it. */
  readonly days: readonly (readonly [file: string, day: string])[];
}

const SAVED_DAYS = new IndexPart<SavedDays>('guide-days');
const MAX_PATH_ARGUMENTS = 50;

async function updateDays(root: string, saved: SavedDays | undefined, head: string, files: readonly string[]) {
  const repository = findRepositoryRoot(root) ?? root;
  const prefix = await readFolderPrefix(root);
  const days = new Map(saved?.days);
  if (saved !== undefined && saved.head !== head) {
    const changed = await listFilesChangedBetween(repository, prefix, saved.head, head).catch(onHubError(() => files));
    for (const file of changed) days.delete(file);
  }

  const undatedFiles = files.filter((file) => !days.has(file));
  // Among a few pages, skip the uncommitted ones, because looking for one would make Git read the whole history.
  const isFew = undatedFiles.length > 0 && undatedFiles.length <= MAX_PATH_ARGUMENTS;
  const found = await readLastChanges(
    repository,
    prefix,
    isFew ? await keepLiteralPaths(root, 'HEAD', undatedFiles) : undatedFiles,
  );
  return files.map((file) => [file, days.get(file) ?? found.get(file)?.day ?? ''] as const);
}

/** @returns `YYYY-MM-DD` for each file whose last commit Git knows */
export async function findGuideDays(
  paths: ProjectPaths,
  env: Env,
  files: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const head = files.length === 0 ? NO_HISTORY : await readHistoryHead(paths.root);
  if (head === NO_HISTORY) return new Map();

  const saved = SAVED_DAYS.read(paths, env);
  const isCurrent = saved?.head === head && files.every((file, index) => file === saved.days[index]?.[0]);
  // A partial clone may lack what Git needs. Saving that avoids trying again for every search.
  const noDays = onHubError(() => files.map((file) => [file, ''] as const));
  const days = isCurrent ? saved.days : await updateDays(paths.root, saved, head, files).catch(noDays);
  if (!isCurrent) await SAVED_DAYS.write(paths, env, { head, days });
  return new Map(days.filter(([, day]) => day !== ''));
}
