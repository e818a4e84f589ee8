/**
 * Stores hashes of a guide's lines when an operator hides or redacts it, so that a mirror doesn't publish the same
 * lines in another page or entry. `mark-guides.ts` and `published-guides.ts` call this.
 *
 * A "hold" is the stored fact that a guide is hidden or redacted (see `GuideHold`).
 */

import type { GuideView } from '../../core/documents/guides/guide';
import type { LogEngine } from '../engine/log-engine';
import { getGroupKey, storeGroup, tryToRemember } from '../engine/remember-lines';
import type { GuideHold, GuideMark, HoldDetails } from '../state/guide-holds';
import { listErasedLines } from '../withholding/comparable-lines';
import { encloseHashes, hashAll, toGuideErasureId } from '../withholding/erased-hashes';
import { toCheckedText } from '../withholding/guide-text';

export interface RememberedGuide {
  readonly details: HoldDetails;
  readonly lines: readonly string[];
  readonly warning?: string | undefined;
}

/**
 * Stores hashes of a guide's lines, so that copies of them are held back. A hidden guide's go into its hold, and a
 * redacted guide's into the log. Call this before the guide is marked, so that no pass sees a hold without hashes.
 * @param guide undefined if readers don't have it
 * @param holds all of the project's holds
 */
export async function rememberGuide(
  engine: LogEngine,
  { project, path, mark }: GuideMark,
  guide: GuideView | undefined,
  holds: readonly GuideHold[],
): Promise<RememberedGuide> {
  if (mark === 'shown') return { details: {}, lines: [] };
  const lines = guide === undefined ? [] : listErasedLines(guide.content);

  // Reuse a hashing key where possible, because every further key makes each lookup slower.
  const hiddenGuidesKey = holds.find((hold) => hold.lines)?.lines?.key;
  const groupKey = getGroupKey(engine.clients.table, project, 'operator');
  const key = mark === 'hidden' ? (hiddenGuidesKey ?? groupKey) : groupKey;
  const texts = new Set(lines.map((line) => `line ${line}` as const));
  const hashed = guide && { key, hashes: hashAll(key, [...texts, `page ${toCheckedText(guide)}`]) };
  if (mark === 'hidden') return { details: hashed ? { lines: hashed } : {}, lines };

  // The guide is being redacted. If it was hidden before, readers don't have it, but its hold has the hashes.
  const at = new Date().toISOString();
  const pathHolds = holds.filter((hold) => hold.path === path);
  const linesToErase = hashed ?? pathHolds.find((hold) => hold.lines)?.lines;
  if (linesToErase === undefined) {
    // Repeating a redaction changes nothing, unless it ends a release.
    if (pathHolds.some(({ hasErasedLines }) => hasErasedLines)) return { details: { at }, lines };
    const warning =
      "The hub remembers only the guide's path, because it doesn't have its text. Check other pages for copies.";
    return { details: { at }, lines, warning };
  }

  const hashes = encloseHashes(linesToErase.key, toGuideErasureId({ path, at }), linesToErase.hashes);
  const warning = await tryToRemember(() =>
    storeGroup(engine, { project, by: 'operator', key: linesToErase.key, hashes }),
  );
  return { details: { at, hasErasedLines: warning === undefined }, lines, warning };
}
