/**
 * Finds the published entries and guides that still have lines of a text that was just erased or hidden.
 *
 * The response to the retraction, redaction or hide lists these "repeats", so that the user can remove them too.
 */

import { entryKey } from '../../../core/model/entry/entry';
import { canRead, type ReadFilter } from '../../../core/model/protocol/read-access';
import type { Repeat } from '../../../core/model/protocol/responses';
import { parseStoredEntry } from '../../store/log-reader';
import { listAllPassages, reduceLine } from '../../withholding/comparable-lines';
import type { HubContext } from '../common/hub-context';

const MAX_REPEATS = 100;

export interface SharedLines {
  /** The shared lines, in the normalized form that `listPassages` gives them. */
  readonly lines: readonly string[];
  /** The number of the text's lines that are affected. It is 1 for a line with several shared sentences. */
  readonly lineCount: number;
}

export type Match = Omit<Repeat, 'lines'> & SharedLines;

export function findSharedLines(text: string, lines: ReadonlySet<string>): SharedLines {
  const shared = listAllPassages(text).filter(({ reduced }) => lines.has(reduced));
  return {
    lines: [...new Set(shared.map(({ reduced }) => reduced))],
    lineCount: new Set(shared.map(({ lineText }) => lineText)).size,
  };
}

/**
 * How many lines are searched for inside longer lines. Each search reads all of a project's text, so any further lines
 * are found only where they match a whole line.
 */
const MAX_SEARCHED_LINES = 200;

/** Finds lines that a text has inside longer ones, however those are wrapped. */
function findEnclosedLines(text: string, searchedLines: readonly string[]): SharedLines {
  const reducedLines = text.split('\n').map(reduceLine);
  const reducedText = reducedLines.join('');
  const lines = searchedLines.filter((line) => reducedText.includes(line));
  if (lines.length === 0) return { lines, lineCount: 0 };
  const enclosingLines = reducedLines.filter((reduced) => lines.some((line) => reduced.includes(line)));
  return { lines, lineCount: Math.max(1, enclosingLines.length) };
}

/**
 * Finds the project's readable entries that contain any of the lines.
 * @param markedEntryKeys the erased entry's versions. The response lists those that remain separately.
 * @returns one match for each entry, with its newest version that has such lines
 */
export async function findEntriesWith(
  { lines: projectLines, hiddenEntries, summary }: HubContext,
  project: string,
  lines: ReadonlySet<string>,
  filter: ReadFilter,
  markedEntryKeys: ReadonlySet<string>,
): Promise<readonly Match[]> {
  const matchesByEntry = new Map<string, Match>();
  const searchedLines = [...lines].slice(0, MAX_SEARCHED_LINES);
  for await (const version of projectLines.listVersions(project, await projectLines.count(project))) {
    const key = entryKey(version);
    if (hiddenEntries.keys.has(key) || markedEntryKeys.has(key)) continue;
    const entry = parseStoredEntry(version);
    if (!canRead(filter, entry)) continue;
    const equalLines = findSharedLines(entry.content, lines);
    const shared = equalLines.lineCount > 0 ? equalLines : findEnclosedLines(entry.content, searchedLines);
    if (shared.lineCount === 0) continue;
    // Identify the entry by the smallest key among its versions, so that a newer version replaces an older one.
    const [first = key] = [...(await summary.findVersions(key))].sort();
    matchesByEntry.set(first, { kind: 'entry', name: String(version.sequence), ...shared });
  }
  return [...matchesByEntry.values()];
}

/** Sorts the matches by their rarest line, because a line that many texts share most likely comes from a template. */
export function toRepeats(matches: readonly Match[]): Repeat[] {
  const matchCountsByLine = new Map<string, number>();
  for (const line of matches.flatMap(({ lines }) => lines))
    matchCountsByLine.set(line, (matchCountsByLine.get(line) ?? 0) + 1);
  const ranked = matches.map((match) => ({
    repeat: { kind: match.kind, name: match.name, lines: match.lineCount },
    rarity: match.lines.reduce((least, line) => Math.min(least, matchCountsByLine.get(line) ?? 0), Infinity),
  }));
  ranked.sort((a, b) => a.rarity - b.rarity || b.repeat.lines - a.repeat.lines);
  return ranked.slice(0, MAX_REPEATS).map(({ repeat }) => repeat);
}
