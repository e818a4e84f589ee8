/** Chooses what people call each entry of a list. Every such name must open that entry when it is typed. */

import { formatEntryName } from '../../model/entry/entry-name';
import { getRuleKey } from '../../model/entry/rule-id';
import type { RelatedEntry } from '../../model/entry/stage';
import { isDocument } from '../../model/entry/stage-notes';
import { type EntryView, getEntryNumber, getShortName } from '../../reading/view/entry-view';
import type { RecordNames } from './record-names';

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

const isRecord = (entry: EntryView): boolean => entry.label !== undefined || isDocument(entry);

/** Names the records in a piped list. If several have the same label, they get their number on the hub or their path. */
function nameRecords(project: string, entries: readonly EntryView[]): ReadonlyMap<EntryView, string> {
  const records = entries.filter(isRecord);
  const groups = [...Map.groupBy(records, (entry) => getShortName(entry, project))];
  return new Map(
    groups.flatMap(([name, group]) =>
      group.map(
        (entry) => [entry, group.length === 1 ? name : getShortName({ ...entry, label: undefined }, project)] as const,
      ),
    ),
  );
}

/** Drops an entry's own label if that wouldn't open it. */
export async function withOwnUsableLabel<E extends EntryView>(
  entry: E,
  project: string,
  checker: RecordNames,
): Promise<E> {
  const { label, origin = project } = entry;
  if (label === undefined) return entry;
  const isUsable = await checker.opens({ project: origin, label, numberOrId: getEntryNumber(entry) ?? entry.id });
  return isUsable ? entry : { ...entry, label: undefined };
}

/**
 * Names a record by its label if that opens it, and otherwise by its number or path. The rest of the list doesn't
 * matter, so that an entry has the same name in every list.
 */
async function nameRecordsSafely(project: string, entries: readonly EntryView[], checker: RecordNames) {
  const names = new Map<EntryView, string>();
  for (const entry of entries.filter(isRecord))
    names.set(entry, getShortName(await withOwnUsableLabel(entry, project, checker), project));
  return names;
}

/** What an entry's view says about another entry. */
interface Relative extends Pick<RelatedEntry, 'label' | 'number'> {
  readonly project?: string;
}

/**
 * Drops a label that wouldn't open the relative, which then goes by its number.
 * @param origin its project, if it doesn't say
 */
export async function withUsableLabel<R extends Relative>(
  relative: R,
  origin: string,
  checker: RecordNames,
): Promise<R> {
  const { label, number, project = origin } = relative;
  if (label === undefined || number === undefined) return relative;
  const isUsable = await checker.opens({ project, label, numberOrId: number });
  return isUsable ? relative : { ...relative, label: undefined };
}

/** Applies {@link withUsableLabel} to all that an entry replaces, or is replaced by. */
export async function withUsableLabels<E extends EntryView>(
  entry: E,
  project: string,
  checker: RecordNames,
): Promise<E> {
  const check = <R extends Relative>(relative: R): Promise<R> =>
    withUsableLabel(relative, entry.origin ?? project, checker);
  return {
    ...entry,
    successor: entry.successor && (await check(entry.successor)),
    retired_by: entry.retired_by && (await check(entry.retired_by)),
    conflicts_with: entry.conflicts_with && (await check(entry.conflicts_with)),
    predecessors: await Promise.all(entry.predecessors.map(check)),
  };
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
  checker: RecordNames,
): Promise<string[]> {
  const recordNames = await nameRecordsSafely(project, entries, checker);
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
