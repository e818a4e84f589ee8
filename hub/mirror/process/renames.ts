/** Finds in Git's history what entries were called before. */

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

/** Pairs the entries whose first lines a hunk has replaced: those that have kept their date, or most of their title. */
function findRenames(type: EntryType, hunk: readonly string[], project: string): [string, string][] {
  const [removed = [], added = []] = ['-', '+'].map((sign) => {
    const lines = hunk.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    return lines.length === 0 ? [] : parseContext(type, lines.join('\n')).entries.filter(({ id }) => id === undefined);
  });
  if (removed.length > MAX_HUNK_ENTRIES || added.length > MAX_HUNK_ENTRIES) return [];

  const isOnlyLine = hunk.length === 2;
  const renames: [id: string, oldId: string][] = [];
  for (const entry of added) {
    const oldEntry = removed.find(
      ({ title, date }) =>
        computeSimilarity(title, entry.title) >= MIN_TITLE_SIMILARITY ||
        (date !== undefined && date === entry.date && (isOnlyLine || date.length > 'YYYY-MM-DD'.length)),
    );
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
  for (const type of ENTRY_TYPES.filter((candidate) => entries.some((entry) => entry.type === candidate))) {
    const pathspecs = [getMainFile(type), getEntryFolder(type)].map((file) => `:(literal)${prefix}${file}`);
    let hunk: string[] | undefined;
    const endHunk = (): void => {
      const isReplacement = hunk?.[0]?.startsWith('-') === true && hunk.at(-1)?.startsWith('+') === true;
      if (!isReplacement) return;
      for (const [id, oldId] of findRenames(type, hunk ?? [], project)) if (id !== oldId) formerIds.add(id, oldId);
    };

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
