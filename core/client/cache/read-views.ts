/**
 * A "view" is the part of a hub's log that a project receives, which depends on its access and its subscription. Each
 * view has its own read mark, so that a project doesn't mark as read what it never got. This module tells a project
 * what was read in the other views.
 */

import { tryParseJson } from '../../base/try-parse-json';
import type { ReadMark, ReadRange } from '../../model/entry/read-mark';
import { accessKey, type ClientAccess, isWithin, type ReadLimits } from '../../model/protocol/read-access';
import type { Connection } from '../state/connection-file';

export interface ViewMark extends ReadMark {
  /** The position that a new view took over from another one. The entries up to it weren't read in this view. */
  readonly startedAt?: number | undefined;
  /** In a view that is limited to some projects, how far each project has read. It receives its own entries too. */
  readonly upToByProject?: Readonly<Record<string, number>> | undefined;
}

export const getViewKey = ({ access, types, origins }: Pick<Connection, 'access' | 'types' | 'origins'>): string =>
  `${accessKey(access)} ${accessKey({ types, origins })}`;

function intersect<T>(a: readonly T[] | undefined, b: readonly T[] | undefined): readonly T[] | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return a.filter((value) => b.includes(value));
}

const NOTHING: ReadLimits = { types: [] };

function parseLimits(text: string): ReadLimits {
  if (text === '') return {};
  const access = tryParseJson(text) as ClientAccess | null | undefined;
  if (typeof access !== 'object' || access === null || access.pending === true) return NOTHING;
  const isValid = [access.types, access.origins].every((list) => list === undefined || Array.isArray(list));
  return isValid ? access : NOTHING;
}

/** Returns what a view receives. A key that ctx didn't write stands for nothing. */
export function getViewLimits(viewKey: string): ReadLimits {
  const [access = NOTHING, subscription = NOTHING] = viewKey.split(' ').map(parseLimits);
  return {
    types: intersect(access.types, subscription.types),
    origins: intersect(access.origins, subscription.origins),
  };
}

function listReadRanges(viewKey: string, mark: ViewMark): ReadRange[] {
  const { types, origins } = getViewLimits(viewKey);
  const after = mark.startedAt ?? 0;
  const ranges: ReadRange[] = [{ after, upTo: mark.upTo, types, origins }];
  for (const [project, upTo] of Object.entries(mark.upToByProject ?? {}))
    ranges.push({ after, upTo: Math.min(upTo, mark.upTo), types, origins: [project] });
  return ranges;
}

/** Adds what was read in the other views to a view's mark. */
export function addOtherViews<Mark extends ReadMark>(
  viewKey: string,
  mark: Mark,
  otherMarks: ReadonlyMap<string, ViewMark>,
): Mark {
  const keys = new Set(mark.beyond);
  const ranges: ReadRange[] = [];
  for (const [otherKey, otherMark] of otherMarks) {
    for (const key of otherMark.beyond) keys.add(key);
    ranges.push(...listReadRanges(otherKey, otherMark));
  }

  // If another view has everything that this one has, the feed needn't look through what was read there.
  const { types } = getViewLimits(viewKey);
  let { upTo } = mark;
  for (const range of ranges) {
    if (range.after <= upTo && isWithin({ types }, range)) upTo = Math.max(upTo, range.upTo);
  }

  const otherViews = ranges.filter((range) => range.upTo > Math.max(upTo, range.after));
  return { ...mark, upTo, beyond: [...keys], ...(otherViews.length > 0 && { otherViews }) };
}
