/** What a deletion must not publish stays unpublished when a project's mirror is replaced. */

import { posix } from 'node:path';
import type { MirrorSettings } from '../data-dir/mirror-list';

type Lists = Pick<MirrorSettings, 'unpublishedRecords' | 'shadowedImages'>;

/**
 * A record's path starts at the mirror's folder. Both paths count, because either the mirror has another part of the
 * same tree now, or the folder was renamed with all its files.
 */
export function inheritLists(previous: MirrorSettings | undefined, folder: string): Lists {
  if (previous === undefined) return {};

  const { unpublishedRecords: paths = [], shadowedImages } = previous;
  const newPaths = paths
    .map((path) => posix.relative(`/${folder}`, `/${previous.folder}/${path}`))
    .filter((path) => !path.startsWith('../'));
  return { unpublishedRecords: paths.length === 0 ? undefined : [...new Set([...paths, ...newPaths])], shadowedImages };
}
