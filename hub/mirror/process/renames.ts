/**
 * Finds the former IDs of entries whose heading was edited. An entry without an ID comment gets its ID from its
 * heading, so after such an edit it would look like a new entry. This reads the patches in Git's history, and pairs
 * each removed heading with the one that replaced it. A "hunk" is one run of changed lines in a patch.
 */

import { getLocalId } from '../../../core/client/project/local-entries';
import { FormerNames } from '../../../core/machine/git/document-history';
import { streamPatchLines } from '../../../core/machine/git/file-changes';
import { parseContext } from '../../../core/model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../../core/model/entry/entry';
import { computeSimilarity } from '../../../core/reading/search/query';
import { getEntryFolder, getMainFile } from './read-entries';

const MIN_TITLE_SIMILARITY = 0.5;
/** A change to more entries in one place is a rewrite, and comparing all of its pairs would take quadratic time. */
const MAX_HUNK_ENTRIES = 20;

/** Parses a hunk's removed (`-`) or added (`+`) lines, and returns the entries there that have no ID comment. */
function parseHunkSide(type: EntryType, hunk: readonly string[], sign: '-' | '+') {
  const lines = hunk.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
  if (lines.length === 0) return [];
  return parseContext(type, lines.join('\n')).entries.filter(({ id }) => id === undefined);
}

/** Pairs each added entry with a removed one that had the same date, or a similar title. */
function findRenames(type: EntryType, hunk: readonly string[], project: string): [string, string][] {
  const removed = parseHunkSide(type, hunk, '-');
  const added = parseHunkSide(type, hunk, '+');
  if (removed.length > MAX_HUNK_ENTRIES || added.length > MAX_HUNK_ENTRIES) return [];

  const isOnlyLine = hunk.length === 2;
  const renames: [id: string, oldId: string][] = [];
  for (const entry of added) {
    const oldEntry = removed.find(({ title, date }) => {
      if (computeSimilarity(title, entry.title) >= MIN_TITLE_SIMILARITY) return true;
      if (date === undefined || date !== entry.date) return false;
      // Several entries may have the same day. So it is enough only with a time, or if just this line has changed.
      const hasTime = date.length > 'YYYY-MM-DD'.length;
      return isOnlyLine || hasTime;
    });
    if (oldEntry !== undefined) renames.push([getLocalId(entry, project), getLocalId(oldEntry, project)]);
  }
  return renames;
}

/** Returns the former IDs of entries that have no ID comment, and so get a new ID with each new heading. */
export async function readFormerIds(
  clone: string,
  prefix: string,
  project: string,
  entries: readonly { readonly id: string; readonly type: EntryType }[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const formerIds = new FormerNames(entries.map(({ id }) => id));
  const types = ENTRY_TYPES.filter((candidate) => entries.some((entry) => entry.type === candidate));
  for (const type of types) {
    const pathspecs = [
      `:(literal,icase)${prefix}${getMainFile(type)}`,
      `:(literal,icase)${prefix}${getEntryFolder(type)}`,
    ];
    let hunk: string[] | undefined;
    const endHunk = (): void => {
      const isReplacement = hunk?.[0]?.startsWith('-') === true && hunk.at(-1)?.startsWith('+') === true;
      if (!isReplacement) return;
      for (const [id, oldId] of findRenames(type, hunk ?? [], project)) if (id !== oldId) formerIds.add(id, oldId);
    };

    // Collect each hunk's changed lines. Git's "\ No newline at end of file" doesn't end a hunk, but any other line
    // does.
    for await (const line of streamPatchLines(clone, pathspecs)) {
      if (/^[-+]/.test(line)) hunk?.push(line);
      else if (!line.startsWith('\\')) {
        endHunk();
        hunk = line.startsWith('@@') ? [] : undefined;
      }
    }
    endHunk();
  }
  return formerIds.byName;
}
