/** The guides that mirrors must not publish. A hold has no text of its guide. */

import * as z from 'zod';
import type { SharedItem } from './shared-items';

/** The path that stands for all of a project's guides. */
export const ALL_GUIDES = '';

export const guideHoldSchema = z.object({
  project: z.string(),
  path: z.string(),
  /** A `source` is held back only while its `entry` is withheld. It is noted early, because a redaction erases the link. */
  cause: z.enum(['hidden', 'redacted', 'source']),
  entry: z.string().optional(),
  /** When the guide was redacted. A release applies to one redaction. Version 0.9.0 drops this and the next two. */
  at: z.string().optional(),
  /** Whether a redacted guide's lines are among the erased lines. */
  hasErasedLines: z.boolean().optional(),
  /** A hidden guide's lines, hashed like erased lines. They leave with the hold. */
  lines: z.object({ key: z.string(), hashes: z.string() }).optional(),
});
export type GuideHold = Readonly<z.infer<typeof guideHoldSchema>>;

export const guideMarkSchema = z.object({
  project: z.string(),
  path: z.string(),
  mark: z.enum(['hidden', 'redacted', 'shown']),
});
export type GuideMark = Readonly<z.infer<typeof guideMarkSchema>>;

export type HoldDetails = Pick<GuideHold, 'at' | 'hasErasedLines' | 'lines'>;

export const getHoldKey = ({ project, path, cause, entry }: GuideHold): string =>
  JSON.stringify([project, path, cause, entry]);

export const HOLD_PREFIX = 'hold';

/** @returns what an operator did to a guide, if the item is such a hold or its deletion */
export function toGuideMark({ key, value }: SharedItem): GuideMark | undefined {
  if (!key.startsWith(`${HOLD_PREFIX} `)) return undefined;
  const [project, path, cause] = JSON.parse(key.slice(HOLD_PREFIX.length)) as unknown[];
  const isUnhide = value === undefined && cause === 'hidden';
  return guideMarkSchema.safeParse({ project, path, mark: isUnhide ? 'shown' : cause }).data;
}

export const addHolds = (holds: readonly GuideHold[], added: readonly GuideHold[]): readonly GuideHold[] => [
  ...new Map([...holds, ...added].map((hold) => [getHoldKey(hold), hold])).values(),
];

/** A hold that exists keeps the details that aren't given. */
export function applyGuideMark(
  holds: readonly GuideHold[],
  { project, path, mark }: GuideMark,
  details: HoldDetails = {},
): readonly GuideHold[] {
  const hold = { project, path, cause: mark === 'shown' ? 'hidden' : mark } as const;
  const isSame = (other: GuideHold): boolean => getHoldKey(other) === getHoldKey(hold);
  if (mark === 'shown') return holds.filter((other) => !isSame(other));
  return addHolds(holds, [{ ...holds.find(isSame), ...hold, ...details }]);
}
