/** Chooses the shortest identifier for each entry of a list. */

import { groupBy } from '../../base/group-by';
import { formatEntryName } from '../../model/entry/entry-name';
import { getRuleKey } from '../../model/entry/rule-id';
import { isDocument } from '../../model/entry/stage-notes';
import { type EntryView, getEntryNumber, getShortName } from '../../reading/view/entry-view';

/** Shorter prefixes would soon stop being unique, because IDs start with the time. */
export const MIN_PREFIX_LENGTH = 8;

function findUniquePrefix(id: string, ids: readonly string[]): string {
  const otherIds = ids.filter((otherId) => otherId !== id && otherId.startsWith(id.slice(0, MIN_PREFIX_LENGTH)));
  for (let length = MIN_PREFIX_LENGTH; length < id.length; length++) {
    const prefix = id.slice(0, length);
    // Digits alone would be taken for an entry's number.
    const isUsable = !/^\d+$/.test(prefix) && !prefix.endsWith('-');
    if (isUsable && !otherIds.some((otherId) => otherId.startsWith(prefix))) return prefix;
  }
  return id;
}

/** Names the records in a list. If several have the same label, they get their number on the hub or their path. */
function nameRecords(project: string, entries: readonly EntryView[]): ReadonlyMap<EntryView, string> {
  const records = entries.filter((entry) => entry.label !== undefined || isDocument(entry));
  const groups = [...groupBy(records, (entry) => getShortName(entry, project))];
  return new Map(
    groups.flatMap(([name, group]) =>
      group.map(
        (entry) => [entry, group.length === 1 ? name : getShortName({ ...entry, label: undefined }, project)] as const,
      ),
    ),
  );
}

/**
 * Lists whole IDs, because scripts may look for one that they have chosen or stored. A record gets its name instead,
 * because its ID is only a hash of its path.
 */
export function listPipedIds(project: string, entries: readonly EntryView[]): string[] {
  const recordNames = nameRecords(project, entries);
  return entries.map((entry) => recordNames.get(entry) ?? entry.name ?? entry.id);
}

/**
 * Returns a record's label, `#12` for a shared entry, the name of an unshared rule, and otherwise a unique prefix of
 * the ID.
 */
export async function listShortIds(
  project: string,
  entries: readonly EntryView[],
  findAll: (prefixes: readonly string[]) => Promise<readonly EntryView[]>,
): Promise<string[]> {
  const recordNames = nameRecords(project, entries);
  const unnumberedEntries = entries.filter(
    (entry) => !recordNames.has(entry) && getEntryNumber(entry) === undefined && entry.kind !== 'rule',
  );
  const prefixes = [...new Set(unnumberedEntries.map(({ id }) => id.slice(0, MIN_PREFIX_LENGTH)))];
  const ids = (await findAll(prefixes)).map(({ id }) => id);
  return entries.map((entry) => {
    const { id, name, kind, origin } = entry;
    const recordName = recordNames.get(entry);
    const number = getEntryNumber(entry);
    if (recordName !== undefined) return recordName;
    if (number !== undefined) return formatEntryName({ number });
    if (kind === 'rule') return `${origin === undefined ? '' : `${origin}/`}${getRuleKey(id)}`;
    return name ?? findUniquePrefix(id, ids);
  });
}
