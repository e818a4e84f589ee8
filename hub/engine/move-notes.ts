/**
 * Keeps an entry's conversation when an unhide leaves its earlier versions hidden. Readers then get the notes of those
 * versions as notes on the version that was unhidden.
 */

import { MAX_MARK_IDS } from '../../core/base/limits';
import { entryKey, type EntryName } from '../../core/model/entry/entry';
import { parseStoredEntry, streamLines } from '../store/log-reader';
import { listProseLines, reduceLine } from '../withholding/comparable-lines';
import { appendMark } from './erase-notes';
import type { VersionState } from './hide-versions';
import type { NoteLine } from './log-summary';
import type { MarkedLog } from './marked-log';
import { outdateMovedVotes } from './outdated-votes';

export interface NoteMove {
  readonly target: EntryName;
  /** Oldest first. */
  readonly notes: readonly (NoteLine & { readonly text: string })[];
  /** How many other notes stay hidden, because they repeat a line that does. */
  readonly repeatCount: number;
}

async function readTexts({ engine }: MarkedLog, versions: readonly EntryName[]): Promise<string[]> {
  const texts: string[] = [];
  for (const version of versions) {
    const line = await engine.find(version);
    if (line !== undefined) texts.push(parseStoredEntry(line).content);
  }
  return texts;
}

const reduceText = (text: string): string => text.split('\n').map(reduceLine).join('');

/**
 * @param entry all of its versions
 * @param unhidden the versions that the unhide covers
 */
export async function planNoteMove(
  log: MarkedLog,
  entry: readonly VersionState[],
  unhidden: ReadonlySet<EntryName>,
): Promise<NoteMove | undefined> {
  const { engine, summary, hiddenEntries } = log;
  const target = entry.findLast((version) => unhidden.has(version) && !version.isAwaited);
  const isReadable = (version: VersionState): boolean => unhidden.has(version) || !version.isHidden;
  const hidden = entry.filter((version) => !isReadable(version) && !version.isErased);
  if (target === undefined || hidden.length === 0) return undefined;

  // A version of another type may have other readers.
  const allNotes = await summary.findNotes(hidden.filter(({ type }) => type === target.type).map(entryKey));
  const candidates = allNotes.filter(({ id, kind, hasText, sequence }) => {
    const isGone = (kind === 'reply' && !hasText) || hiddenEntries.hiddenNoteIds.has(id);
    return !isGone && hiddenEntries.sequences.has(sequence);
  });
  if (candidates.length === 0) return undefined;

  const readableTexts = (await readTexts(log, entry.filter(isReadable))).map(reduceText);
  const hiddenLines = [...new Set((await readTexts(log, hidden)).flatMap(listProseLines))].filter(
    (line) => !readableTexts.some((text) => text.includes(line)),
  );

  const notesBySequence = new Map(candidates.map((note) => [note.sequence, note]));
  const notes: NoteMove['notes'][number][] = [];
  for await (const line of streamLines(engine, [...notesBySequence.keys()])) {
    const note = notesBySequence.get(line.sequence);
    const text = note?.hasText === true ? parseStoredEntry(line).content : '';
    const reducedText = reduceText(text);
    if (note !== undefined && !hiddenLines.some((hiddenLine) => reducedText.includes(hiddenLine)))
      notes.push({ ...note, text });
  }
  return { target, notes, repeatCount: candidates.length - notes.length };
}

/** Call this before the unhide, so that readers get the entry and its notes at once. */
export async function moveNotes(log: MarkedLog, { target, notes }: NoteMove, client: string): Promise<void> {
  await outdateMovedVotes(log, notes, target);
  const { origin, type, id } = target;
  for (let start = 0; start < notes.length; start += MAX_MARK_IDS) {
    const note_ids = notes.slice(start, start + MAX_MARK_IDS).map((note) => note.id);
    const mark = { kind: 'shown', origin, type, ids: [], note_ids, moved_to: id } as const;
    await appendMark(log.engine, { origin, client, content: 'shown', mark });
  }
}
