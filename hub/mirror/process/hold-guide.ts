/** Asks the gate about a guide (a page such as a README): first by its path, and then with its text. */

import { type Guide, toSearchableText } from '../../../core/documents/guides/guide';
import { parseGuide, type Reading } from '../../../core/documents/guides/parse-guide';
import { decodeSource } from '../../../core/documents/records/formats/source-text';
import type { GuideHold } from '../../state/guide-holds';
import { ERASED_READING, readReleasedText } from '../../stored-forms/guide-readings';
import { listFormerlyReleased } from '../../stored-forms/guide-releases';
import type { Candidate } from '../../withholding/candidate';
import { askGate } from '../../withholding/gate';
import { toCheckedText } from '../../withholding/guide-text';
import type { Finding } from '../../withholding/scan-text';
import { type HeldGuide, toHeldFile } from '../messages';
import { tryRead } from '../tip/tip-files';
import type { PassFacts } from './guide-sources';
import type { KeptLineTracker } from './kept-line-tracker';

export interface ChangedGuide {
  readonly guide: Guide;
  readonly bytes: Buffer;
  /** The holds of its path, or of a path that it had. */
  readonly holds: readonly GuideHold[];
}

const getText = (guide: Guide | undefined): string => (guide === undefined ? '' : toSearchableText(guide).content);

const tryParse = (path: string, bytes: Buffer, reading?: Reading): Guide | undefined =>
  tryRead(() => parseGuide(path, bytes, reading));

/** A page without a heading gets its title from its name, so a renamed one is also read under the redacted name. */
function listReadings({ guide, bytes, holds }: ChangedGuide): readonly string[] {
  const paths = [...new Set([guide.path, ...holds.map(({ path }) => path)])];
  const pages = paths.flatMap((path) => [tryParse(path, bytes), tryParse(path, bytes, ERASED_READING)]);
  return pages.filter((page) => page !== undefined).map(toCheckedText);
}

/** Returns a guide's text in the other form in which a hub may have hashed its lines, if that differs. */
function readFormerText({ guide, bytes }: ChangedGuide): string | undefined {
  const former = tryParse(guide.path, bytes, ERASED_READING);
  return former === undefined || getText(former) === getText(guide) ? undefined : getText(former);
}

/** Lists the guides that are held back whatever their text is, so that they needn't be read. */
export function listHeldPaths(
  holdsByPath: ReadonlyMap<string, readonly GuideHold[]>,
  { request, withheld }: PassFacts,
): readonly HeldGuide[] {
  const held: HeldGuide[] = [];
  for (const [path, holds] of holdsByPath) {
    const { hold } = askGate({ kind: 'guide', path, holds }, withheld);
    if (hold !== undefined) held.push(toHeldFile(request.settings.project, path, hold));
  }
  return held;
}

/**
 * @param keptLineTracker is told which lines the guide keeps, if it may be published
 * @returns undefined if the guide may be published
 */
export function findGuideHold(
  changed: ChangedGuide,
  { request, withheld }: PassFacts,
  keptLineTracker: KeptLineTracker,
): HeldGuide | undefined {
  const { guide, bytes, holds } = changed;
  const { path } = guide;
  const allowed = new Set(request.allowed);
  const isReleased = (key: string): boolean => allowed.has(key);
  const listReleased = (findings: readonly Finding[]): readonly Finding[] =>
    listFormerlyReleased(path, findings, readReleasedText(path, bytes), isReleased);
  const candidate: Candidate = {
    kind: 'guide',
    path,
    holds,
    source: {
      text: toCheckedText(guide),
      readFile: () => decodeSource(bytes),
      readFormerText: () => readFormerText(changed),
    },
    listReadings: () => listReadings(changed),
    exemptions: {
      isReleased,
      keepsLine: (line) => keptLineTracker.has(path, line),
      listFormerlyReleased: allowed.size === 0 ? undefined : listReleased,
    },
  };

  const { hold, keptLines = [] } = askGate(candidate, withheld);
  if (hold !== undefined)
    return { ...toHeldFile(request.settings.project, path, hold), isWaiting: hold.ties.length === 0 };
  keptLineTracker.publish(guide, keptLines);
  return undefined;
}
