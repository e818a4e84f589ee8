/**
 * Defines a "hold": the stored fact that a mirror must not publish a guide (a page such as a README), and why. A hold
 * contains none of the guide's text. A `GuideMark` is an operator's request to hide, redact or unhide a guide, which
 * adds or removes a hold.
 */

import * as z from 'zod';
import type { SharedItem } from './shared-items';

/** The `path` of a hold that covers all of a project's guides. */
export const ALL_GUIDES = '';

export const guideHoldSchema = z.object({
  project: z.string(),
  path: z.string(),
  /**
   * `hidden` and `redacted` are an operator's marks. `source` means that the guide is the file that `entry` came from,
   * and applies only while that entry is withheld. It is stored in advance, because a redaction erases that link.
   */
  cause: z.enum(['hidden', 'redacted', 'source']),
  entry: z.string().optional(),
  /** When the guide was redacted, so that a release applies to only one redaction. An older hold may lack it. */
  at: z.string().optional(),
  /** Whether a redacted guide's lines are among the erased lines. */
  hasErasedLines: z.boolean().optional(),
  /** A hidden guide's lines, hashed like erased lines. Unhiding the guide deletes them together with the hold. */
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

/**
 * Converts a shared item with a key such as `hold ["app","docs/a.md","hidden",null]` to the operator's mark.
 *
 * @returns undefined for any other item
 */
export function toGuideMark({ key, value }: SharedItem): GuideMark | undefined {
  if (!key.startsWith(`${HOLD_PREFIX} `)) return undefined;
  const [project, path, cause] = JSON.parse(key.slice(HOLD_PREFIX.length)) as unknown[];
  const isUnhide = value === undefined && cause === 'hidden';
  return guideMarkSchema.safeParse({ project, path, mark: isUnhide ? 'shown' : cause }).data;
}

export const addHolds = (holds: readonly GuideHold[], added: readonly GuideHold[]): readonly GuideHold[] => [
  ...new Map([...holds, ...added].map((hold) => [getHoldKey(hold), hold])).values(),
];

/** Adds a mark's hold, or removes it for `shown`. An existing hold keeps any details that aren't given. */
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
