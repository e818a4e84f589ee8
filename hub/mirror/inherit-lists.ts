/**
 * Carries two lists over when a project's mirror is replaced, as after its address or folder has changed. Both name
 * what must stay unpublished after a file was deleted: see `deleted-records.ts` and `shadowed-images.ts`.
 */

import { posix } from 'node:path';
import type { MirrorSettings } from '../data-dir/mirror-list';

type Lists = Pick<MirrorSettings, 'unpublishedRecords' | 'shadowedImages'>;

/**
 * Returns the lists for the new mirror.
 *
 * A record's path is relative to the mirror's folder, so it is listed in two forms: unchanged, in case the folder was
 * renamed with all its files, and relative to the new folder, in case the mirror now has another part of the same tree.
 */
export function inheritLists(previous: MirrorSettings | undefined, folder: string): Lists {
  if (previous === undefined) return {};

  const { unpublishedRecords: paths = [], shadowedImages } = previous;
  const newPaths = paths
    .map((path) => posix.relative(`/${folder}`, `/${previous.folder}/${path}`))
    .filter((path) => !path.startsWith('../'));
  return { unpublishedRecords: paths.length === 0 ? undefined : [...new Set([...paths, ...newPaths])], shadowedImages };
}
