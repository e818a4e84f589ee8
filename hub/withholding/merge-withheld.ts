/**
 * What a hub stores, outside its log, about what must stay unpublished, and the one way to merge two states of that.
 * A restore merges the backup's with the replaced hub's, a node its own with its cluster's, and a new mirror takes on
 * that of the mirror that it replaces. A merge only adds: whatever either side withholds stays withheld.
 */

import { posix } from 'node:path';
import { type HashGroup, mergeHashGroups } from '../state/erased-lines';
import { addHolds, ALL_GUIDES, type GuideHold } from '../state/guide-holds';

/** The part of a mirror's settings that names what stays unpublished after a file was deleted. */
interface MirrorLists {
  readonly project: string;
  readonly folder: string;
  /** See `deleted-records.ts`. */
  readonly unpublishedRecords?: readonly string[] | undefined;
  /** See `shadowed-images.ts`. */
  readonly shadowedImages?: readonly string[] | undefined;
}

export interface Withheld<Mirror extends MirrorLists> {
  readonly erasedLines?: readonly HashGroup[] | undefined;
  readonly holds?: readonly GuideHold[];
  readonly mirrors: readonly Mirror[];
}

/**
 * A path is relative to its mirror's folder. If that has changed, the path is kept in two forms: unchanged, in case the
 * folder was renamed with all its files, and as this returns it, in case the mirror now has another part of the tree.
 */
const movePath = (path: string, from: MirrorLists, to: MirrorLists): string =>
  posix.relative(`/${to.folder}`, `/${from.folder}/${path}`);

function mergeMirror<Mirror extends MirrorLists>(earlier: MirrorLists, later: Mirror): Mirror {
  const paths = earlier.unpublishedRecords ?? [];
  const movedPaths = paths.map((path) => movePath(path, earlier, later)).filter((path) => !path.startsWith('../'));
  const records = new Set([...paths, ...movedPaths, ...(later.unpublishedRecords ?? [])]);
  const images = new Set([...(earlier.shadowedImages ?? []), ...(later.shadowedImages ?? [])]);
  return {
    ...later,
    ...(records.size > 0 && { unpublishedRecords: [...records].sort() }),
    ...(images.size > 0 && { shadowedImages: [...images].sort() }),
  };
}

/** @returns the mirrors of `later`, with what both sides withhold */
export function mergeWithheld<Mirror extends MirrorLists>(
  earlier: Withheld<MirrorLists>,
  later: Withheld<Mirror>,
): Required<Withheld<Mirror>> {
  const earlierMirrors = new Map(earlier.mirrors.map((mirror) => [mirror.project, mirror]));
  const earlierHolds = earlier.holds ?? [];

  const mirrors: Mirror[] = [];
  const movedHolds: GuideHold[] = [];
  for (const mirror of later.mirrors) {
    const previous = earlierMirrors.get(mirror.project);
    mirrors.push(inheritWithheld(previous, mirror));
    if (previous === undefined || previous.folder === mirror.folder) continue;

    for (const hold of earlierHolds) {
      if (hold.project !== mirror.project || hold.path === ALL_GUIDES) continue;
      movedHolds.push({ ...hold, path: movePath(hold.path, previous, mirror) });
    }
  }

  return {
    erasedLines: mergeHashGroups([...(earlier.erasedLines ?? []), ...(later.erasedLines ?? [])]),
    holds: addHolds(earlierHolds, [...movedHolds, ...(later.holds ?? [])]),
    mirrors,
  };
}

/** Returns a mirror with the lists of the one that it replaces, if any. */
export function inheritWithheld<Mirror extends MirrorLists>(previous: MirrorLists | undefined, mirror: Mirror): Mirror {
  return previous === undefined ? mirror : mergeMirror(previous, mirror);
}
