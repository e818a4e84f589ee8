/** Selects entries. Clients and the hub turn their options into an {@link EntryQuery}. */

import { getPersonName } from '../../model/entry/entry';
import type { EntryKind } from '../../model/entry/entry-kind';
import type { EntryType } from '../../model/entry/entry-types';
import { isOpenProposal, type Stage } from '../../model/entry/stage';
import { type EntryView, getNewestSequence, isInCheckout } from './entry-view';

/** The value that each filter takes. */
interface FilterValues {
  source: EntryView['source'];
  types: readonly EntryType[];
  /** Unlike `types`, this tells rules from conventions. */
  kind: EntryKind;
  project: string;
  /** Also matches an older entry that has changed since then, unless `until` asks for the time when it was written. */
  since: Date;
  until: Date;
  stage: Stage;
  /** A name such as `ada` or `ada@laptop`, or whole words from the name of a record's author. */
  author: string;
}

export type FilterName = keyof FilterValues;

/** An entry, or what a group of entries has in common. */
export type Filterable = Pick<EntryView, 'type' | 'kind'> & Partial<EntryView>;

/** @param project the reader's project, to which local entries belong */
type Predicate<Name extends FilterName> = (
  entry: Filterable,
  value: FilterValues[Name],
  project: string,
  query: Filters,
) => boolean;

/** Puts spaces around a name, so that `includes` matches only whole words. */
const toWords = (name: string): string => ` ${name.toLowerCase().replace(/^@/, '')} `;

/** Returns when the hub got the entry's last change, such as a new text or its acceptance. An import is none. */
function findChangeTime({ news, number, edited }: Filterable): string | undefined {
  if (news === undefined) return undefined;
  const isLaterVersion = news.successor === undefined && news.sequence !== number;
  return isLaterVersion ? news.at : edited?.at;
}

const isSince = (time: string | undefined, since: Date): boolean =>
  time !== undefined && Date.parse(time) >= since.getTime();

const FILTERS: { readonly [Name in FilterName]: Predicate<Name> } = {
  source: (entry, source) => entry.source === source,
  types: ({ type }, types) => types.includes(type),
  kind: (entry, kind) => entry.kind === kind,
  project: ({ origin }, name, project) => (origin ?? project) === name,
  since: (entry, since, _project, { until }) =>
    isSince(entry.createdAt, since) || (until === undefined && isSince(findChangeTime(entry), since)),
  until: ({ createdAt }, until) => createdAt !== undefined && Date.parse(createdAt) <= until.getTime(),
  stage: (entry, stage) => entry.stage === stage || (stage === 'proposed' && isOpenProposal(entry)),
  // `author` is the client that shared the entry, and `authors` are the people whom a record names as its writers.
  author: ({ author, authors = [] }, name) =>
    (author !== undefined && [author, getPersonName(author)].includes(name)) ||
    authors.some((fullName) => toWords(fullName).includes(toWords(name))),
};

type Filters = { readonly [Name in FilterName]?: FilterValues[Name] | undefined };

export interface EntryQuery extends Filters {
  /** Widens the source `local` from the entries in `.context` to the whole checkout, with its decision records. */
  readonly includesRecords?: boolean | undefined;
  readonly includesEarlierVersions?: boolean | undefined;
  /** Includes expired and withdrawn drafts. By default, only a query for drafts, an author or earlier versions does. */
  readonly includesDormant?: boolean | undefined;
  /**
   * Makes a list include all received entries. By default, it has only the newest ones, which are also in the Markdown
   * export in `.context/hub/received/`. A search always includes all.
   */
  readonly includesOlder?: boolean | undefined;
  /** Makes a list include only the received versions with these sequence numbers, instead of the newest ones. */
  readonly receivedSequences?: readonly number[] | undefined;
  /**
   * A quick test that lets a list skip entries before the slow work of describing them. This only saves time: the list
   * may still have entries whose text fails the test, so the caller must check the result itself.
   */
  readonly isCandidate?: ((text: string) => boolean) | undefined;
  /** Keeps the newest entries of a list, or the best of a search. */
  readonly limit?: number | undefined;
}

/** A query for a search that also finds guides. */
export interface MixedQuery extends EntryQuery {
  readonly isGuidesOnly?: boolean | undefined;
}

export const listActiveFilters = (query: EntryQuery): FilterName[] =>
  (Object.keys(FILTERS) as FilterName[]).filter((name) => query[name] !== undefined);

/** A guide has no type, date, stage or author, so it can't meet those filters. */
export const allowsGuides = (query: EntryQuery): boolean =>
  listActiveFilters(query).every((name) => name === 'source' || name === 'project');

function meetsFilter<Name extends FilterName>(
  name: Name,
  value: FilterValues[Name] | undefined,
  entry: Filterable,
  project: string,
  query: EntryQuery,
): boolean {
  if (name === 'source' && query.source === 'local' && query.includesRecords === true) return isInCheckout(entry);
  return value === undefined || FILTERS[name](entry, value, project, query);
}

/** @param project the reader's project */
export const listFailedFilters = (query: EntryQuery, entry: Filterable, project = ''): FilterName[] =>
  listActiveFilters(query).filter((name) => !meetsFilter(name, query[name], entry, project, query));

/**
 * Creates the test that an entry must pass.
 * @param project the reader's project
 */
export function createEntryTest(query: EntryQuery, project = ''): (entry: Filterable) => boolean {
  const names = listActiveFilters(query);
  const includesDormant =
    query.includesDormant === true ||
    query.stage === 'draft' ||
    query.author !== undefined ||
    query.includesEarlierVersions === true;
  return (entry) =>
    (includesDormant || entry.dormant !== true) &&
    (query.includesEarlierVersions === true || entry.superseded_by === undefined) &&
    names.every((name) => meetsFilter(name, query[name], entry, project, query));
}

/** Sorts entries newest first. Undated entries come last, and the hub's numbers decide a tie. */
export function sortNewestFirst<E extends EntryView>(entries: readonly E[]): E[] {
  const getOrder = (entry: E): number => getNewestSequence(entry) ?? Number.MAX_SAFE_INTEGER;
  return entries.toSorted((a, b) => {
    const timeA = a.createdAt ?? '';
    const timeB = b.createdAt ?? '';
    if (timeA === timeB) return getOrder(b) - getOrder(a);
    return timeA > timeB ? -1 : 1;
  });
}
