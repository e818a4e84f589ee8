/** In a recovery, repeats the hides that the log lacks, also for the versions that it has lost. */

import { entryKey, type EntryName, isEntryType } from '../../core/model/entry/entry';
import { parseStoredEntry } from '../store/log-reader';
import type { MarkRecord } from '../store/mark-record';
import { appendNoteMarks } from './hide-notes';
import { appendHideMarks, type Hide, type HideTarget } from './hides';
import { AUTOMATIC_HIDE } from './later-versions';
import type { LogEngine } from './log-engine';

async function toTarget(engine: LogEngine, hide: Hide): Promise<HideTarget> {
  const line = await engine.find(hide);
  if (line === undefined || !isEntryType(line.type)) return { ...hide, isAwaited: true };
  const { content, supersedes = hide.supersedes } = parseStoredEntry(line);
  return { ...hide, type: line.type, supersedes, isAwaited: content.trim() === '' };
}

/**
 * Call this after repeating the redactions. It never unhides what the log hides.
 * @param knownHides what all known marks say, by entry key
 * @param loggedHides what the log's own marks say
 * @returns the number of newly hidden versions
 */
export async function replayHides(
  engine: LogEngine,
  knownHides: ReadonlyMap<string, Hide>,
  loggedHides: ReadonlyMap<string, Hide>,
): Promise<number> {
  const targets: HideTarget[] = [];
  for (const [key, hide] of knownHides) {
    const logged = loggedHides.get(key);
    if (logged?.isHidden === true) continue;
    if (hide.isHidden) {
      targets.push(await toTarget(engine, hide));
      continue;
    }

    // A version that was unhidden alone follows a hidden one. Without a mark, that hide would cover it when it returns.
    const parentKey = entryKey({ origin: hide.origin, id: hide.supersedes ?? '' });
    if (logged !== undefined || knownHides.get(parentKey)?.isHidden !== true) continue;
    const target = await toTarget(engine, hide);
    if (target.isAwaited) targets.push(target);
  }

  await appendHideMarks(engine, targets, AUTOMATIC_HIDE);

  // Meanwhile, another hub on the same database may have accepted one of the lost versions.
  const hidden = targets.filter(({ isHidden }) => isHidden);
  const checkedAgain: HideTarget[] = [];
  for (const target of hidden) if (target.isAwaited) checkedAgain.push(await toTarget(engine, target));
  const arrived = checkedAgain.filter(({ isAwaited }) => !isAwaited);
  await appendHideMarks(engine, arrived, AUTOMATIC_HIDE);
  return hidden.length;
}

/** Returns the notes that these marks leave hidden, by the IDs of their lines. */
function foldNoteHides(marks: readonly MarkRecord[]): ReadonlyMap<string, EntryName> {
  const notes = new Map<string, EntryName>();
  for (const { kind, origin, type = 'decision', ids } of marks) {
    if (kind === 'hidden_note') for (const id of ids) notes.set(id, { origin, type, id });
    if (kind === 'shown_note') for (const id of ids) notes.delete(id);
  }
  return notes;
}

/**
 * Hides the notes that the log doesn't hide, whether or not it has them.
 * @param knownMarks all known marks, in order
 */
export async function replayNoteHides(
  engine: LogEngine,
  knownMarks: readonly MarkRecord[],
  loggedMarks: readonly MarkRecord[],
): Promise<void> {
  const logged = foldNoteHides(loggedMarks);
  const notes = [...foldNoteHides(knownMarks).values()].filter(({ id }) => !logged.has(id));
  await appendNoteMarks(engine, notes, 'hidden', { ...AUTOMATIC_HIDE, details: {} });
}
