/** Remembers the lines of a hidden or redacted guide, and those that other guides may keep. */

import { onHubError } from '../../core/base/errors';
import type { GuideView } from '../../core/guides/guide';
import type { LogEngine } from '../engine/log-engine';
import { getGroupKey, storeGroup, storeHashes, tryToRemember } from '../engine/remember-lines';
import { findSharedLines, type Match, type SharedLines } from '../server/find-repeats';
import type { HashGroup } from '../state/erased-lines';
import type { GuideHold, GuideMark, HoldDetails } from '../state/guide-holds';
import { listErasedLines } from '../withholding/comparable-lines';
import { encloseHashes, hashAll, toGuideErasureId, toKeptLine } from '../withholding/erased-hashes';

interface GuideReader {
  listPaths(project: string): Promise<readonly string[] | undefined>;
  read(project: string, path: string): Promise<Pick<GuideView, 'content'> | undefined>;
}

export interface RememberedGuide {
  readonly details: HoldDetails;
  readonly lines: readonly string[];
  readonly warning?: string | undefined;
}

/**
 * Call this before the guide is marked, so that no pass sees the hold without the hashes.
 * @param guide undefined if readers don't have it
 * @param holds the project's
 */
export async function rememberGuide(
  engine: LogEngine,
  { project, path, mark }: GuideMark,
  guide: GuideView | undefined,
  holds: readonly GuideHold[],
): Promise<RememberedGuide> {
  if (mark === 'shown') return { details: {}, lines: [] };
  const lines = guide === undefined ? [] : listErasedLines(guide.content);
  // Every further key makes each lookup slower.
  const sharedKey = holds.find((hold) => hold.lines)?.lines?.key;
  const groupKey = getGroupKey(engine.clients.table, project, 'operator');
  const key = mark === 'hidden' ? (sharedKey ?? groupKey) : groupKey;
  const texts = new Set(lines.map((line) => `line ${line}` as const));
  const hashed = guide && { key, hashes: hashAll(key, [...texts, `page ${guide.content}`]) };
  if (mark === 'hidden') return { details: hashed ? { lines: hashed } : {}, lines };

  const at = new Date().toISOString();
  const ownHolds = holds.filter((hold) => hold.path === path);
  const known = hashed ?? ownHolds.find((hold) => hold.lines)?.lines;
  if (known === undefined) {
    // Repeating a redaction changes nothing, unless it ends a release.
    if (ownHolds.some(({ hasErasedLines }) => hasErasedLines)) return { details: { at }, lines };
    const warning =
      "The hub remembers only the guide's path, because it doesn't have its text. Check other pages for copies.";
    return { details: { at }, lines, warning };
  }
  const hashes = encloseHashes(known.key, toGuideErasureId({ path, at }), known.hashes);
  const warning = await tryToRemember(() => storeGroup(engine, { project, by: 'operator', key: known.key, hashes }));
  return { details: { at, hasErasedLines: warning === undefined }, lines, warning };
}

/** Finds the published guides that have any of these lines, and lets each keep those even if the index is lost. */
export async function keepGuideLines(
  engine: LogEngine,
  guides: GuideReader,
  project: string,
  lines: ReadonlySet<string>,
  by: HashGroup['by'],
): Promise<readonly Match[]> {
  const found: { readonly path: string; readonly shared: SharedLines }[] = [];
  for (const path of (await guides.listPaths(project)) ?? []) {
    const shared = findSharedLines((await guides.read(project, path))?.content ?? '', lines);
    if (shared.lineCount > 0) found.push({ path, shared });
  }
  const kept = found.flatMap(({ path, shared }) => shared.lines.map((line) => toKeptLine(path, line)));
  // Without them, a guide is at worst held back.
  if (kept.length > 0) await storeHashes(engine, project, by, kept).catch(onHubError(() => undefined));
  return found.map(({ path, shared }) => ({ kind: 'guide', name: `${project}/${path}`, ...shared }));
}
