/** Chooses the shortest identifier for each entry of a list. */
import { ENTRY_TYPES } from '../../entry/entry';
import { getRuleKey } from '../../entry/rule-id';
import type { ProjectPaths } from '../project/project-directory';
import { type EntryScope, loadEntriesWithReplacements, type ProjectEntry } from './load-entries';

/** Shorter prefixes would soon stop being unique, because IDs start with the time. */
export const MIN_PREFIX_LENGTH = 8;

/** Returns the entry's first number, or for an earlier version, that version's own. */
export const getEntryNumber = ({ number, sequence, superseded_by }: ProjectEntry): number | undefined =>
  (superseded_by === undefined ? number : undefined) ?? sequence;

/** The number of a retracted version still identifies the entry in this project's files. */
const getNumber = (entry: ProjectEntry): number | undefined => getEntryNumber(entry) ?? entry.shared_as?.at(-1);

function findUniquePrefix(id: string, ids: readonly string[]): string {
  const otherIds = ids.filter((otherId) => otherId !== id && otherId.startsWith(id.slice(0, MIN_PREFIX_LENGTH)));
  for (let length = MIN_PREFIX_LENGTH; length < id.length; length++) {
    const prefix = id.slice(0, length);
    // Digits alone would be taken for an entry's number.
    if (!/^\d+$|-$/.test(prefix) && !otherIds.some((otherId) => otherId.startsWith(prefix))) return prefix;
  }
  return id;
}

/** Returns `#12` for a shared entry, the name of an unshared rule, and otherwise a unique prefix of the ID. */
export async function listShortIds(
  entries: readonly ProjectEntry[],
  paths: ProjectPaths,
  scope: EntryScope,
): Promise<string[]> {
  const unnumberedEntries = entries.filter((entry) => getNumber(entry) === undefined && entry.kind !== 'rule');
  const prefixes = [...new Set(unnumberedEntries.map(({ id }) => id.slice(0, MIN_PREFIX_LENGTH)))];
  const fullScope = { ...scope, types: ENTRY_TYPES, needsLineNumbers: false, onWarning: () => undefined };
  const rivals = prefixes.length === 0 ? [] : (await loadEntriesWithReplacements(paths, fullScope, prefixes)).entries;
  const ids = rivals.map(({ id }) => id);
  return entries.map((entry) => {
    const { id, name, kind, origin } = entry;
    const number = getNumber(entry);
    if (number !== undefined) return `#${number}`;
    if (kind === 'rule') return `${origin === undefined ? '' : `${origin}/`}${getRuleKey(id)}`;
    return name ?? findUniquePrefix(id, ids);
  });
}
