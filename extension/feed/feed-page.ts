/** Loads the part of one project's feed that is on the screen, and what is unread. Does not import `vscode`. */
import { groupBy } from '../../core/base/group-by';
import type { Catalog, Backlog } from '../../core/client/catalog/catalog';
import { type Feed, getImportKey } from '../../core/client/catalog/feed';
import { entryKey } from '../../core/entry/entry';
import {
  type ArrivedEntry,
  type ReadMark,
  type FeedReader,
  createUnreadTest,
  isBacklog,
} from '../../core/entry/read-mark';
import type { ReceivedView } from '../../core/view/entry-view';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import type { FeedFilter } from './feed-filter';

/** Many old or imported entries that one project shared on one day. The sequence number and the time are those of the last one. */
export interface FeedImport extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly count: number;
  /** As many as the query asks for. */
  readonly entries: readonly ReceivedView[];
}

export interface FeedPageQuery {
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly filter: FeedFilter;
  /** The entries that the user has opened since setting the filter. They stay in a list of unread entries. */
  readonly openedKeys: ReadonlySet<string>;
  readonly limit: number;
  /** How many entries to load of each import that the user has expanded. See `getImportKey`. */
  readonly importLimits: ReadonlyMap<string, number>;
  /** Later arrivals are loaded in addition to the limit, so that they can't push out the rows that the user is reading. */
  readonly heldAfter?: number | undefined;
}

export interface FeedPage {
  readonly hubId: string;
  readonly items: readonly (ReceivedView | FeedImport)[];
  /** The entries that the items have replaced. A replacement is one piece of news, so they are never unread. */
  readonly replaced: readonly ReceivedView[];
  /** The entries to list under the day that they were written, because their arrival isn't news. Some are items too. */
  readonly backfill: readonly ReceivedView[];
  readonly hasMore: boolean;
  /** Not limited to the page, and filtered only by the hidden projects. */
  readonly unread: readonly ArrivedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flagged: readonly ReceivedView[];
  /** What teammates have proposed for the project. */
  readonly proposals: readonly ReceivedView[];
  /** The number of entries of each project. */
  readonly counts: ReadonlyMap<string, number>;
  readonly archivedProjects: readonly string[];
  readonly lastSequence: number;
}

export const EMPTY_PAGE: FeedPage = {
  hubId: '',
  items: [],
  replaced: [],
  backfill: [],
  hasMore: false,
  unread: [],
  flagged: [],
  proposals: [],
  counts: new Map(),
  archivedProjects: [],
  lastSequence: 0,
};

const STEP_SIZE = 500;
/** How many of the imported entries get a row of their own. */
const MAX_BACKFILL_ROWS = 10;

async function loadRows(
  catalog: Catalog,
  { entries, imports }: Feed,
  query: FeedPageQuery,
): Promise<FeedPage['items']> {
  const loadImport = async ({ sequences, ...backlog }: Backlog): Promise<FeedImport> => {
    const newestFirst = sequences.toSorted((a, b) => b - a);
    const shown = await catalog.getShared(newestFirst.slice(0, query.importLimits.get(getImportKey(backlog)) ?? 0));
    return { ...backlog, sequence: newestFirst[0] ?? 0, count: sequences.length, entries: shown };
  };
  return [...entries, ...(await Promise.all(imports.map(loadImport)))].sort((a, b) => b.sequence - a.sequence);
}

async function loadReplaced(catalog: Catalog, entries: readonly ReceivedView[]): Promise<ReceivedView[]> {
  const sequences = entries.flatMap(({ predecessors }) => predecessors.map(({ sequence }) => sequence));
  // An entry that another project has replaced for itself still applies, and has no successor.
  return (await catalog.getShared(sequences)).filter((entry) => entry.successor !== undefined && !isBacklog(entry));
}

async function loadBackfill(catalog: Catalog, { entries, imports }: Feed): Promise<ReceivedView[]> {
  const oldRecords = entries.filter(
    (entry) => entry.mirrored === true && entry.draft === undefined && isBacklog(entry),
  );
  const imported = imports.flatMap(({ sequences }) => sequences);
  return [
    ...entries.filter(({ isMarkedBacklog }) => isMarkedBacklog),
    // One old record was probably merged after a slow review. Several are a small repository's first pass.
    ...[...groupBy(oldRecords, getImportKey).values()].filter(({ length }) => length > 1).flat(),
    ...(await catalog.getLastWritten(imported, MAX_BACKFILL_ROWS)).filter(({ dormant }) => dormant !== true),
  ];
}

/** @throws HubError if the connection or the cache is unusable */
export async function loadFeedPage(catalog: Catalog, query: FeedPageQuery): Promise<FeedPage> {
  const summary = await catalog.readSummary();
  if (summary === undefined) return EMPTY_PAGE;
  const { connection, counts, lastSequence } = summary;
  const { filter, limit, mark, reader, openedKeys } = query;
  const { kinds, projects, hidden, unreadOnly } = filter;
  const otherProjects = projects.length === 0 ? [] : [...counts.keys()].filter((name) => !projects.includes(name));
  const excludedProjects = [...hidden, ...otherProjects];
  const isUnread = createUnreadTest(mark, reader);
  const loadBetween = (after: number, upToSequence: number): Promise<Feed> =>
    catalog.feed({
      ...{ afterSequence: Math.max(after, unreadOnly ? mark.upTo : 0), upToSequence, limit, stepSize: STEP_SIZE },
      kinds: kinds.length === 0 ? undefined : kinds,
      excludedProjects,
      isSelected: (entry) => !unreadOnly || isUnread(entry) || openedKeys.has(entryKey(entry)),
      backlog: unreadOnly ? 'skip' : 'fold',
    });
  const heldAfter = Math.min(query.heldAfter ?? lastSequence, lastSequence);
  const later = await loadBetween(heldAfter, lastSequence);
  const shown = await loadBetween(0, heldAfter);
  const replaced = unreadOnly ? [] : await loadReplaced(catalog, [...later.entries, ...shown.entries]);
  const unread = await catalog.scanFeed({
    ...{ afterSequence: mark.upTo, upToSequence: lastSequence, limit: MAX_UNREAD_COUNT, stepSize: STEP_SIZE },
    ...({ excludedProjects: hidden, isSelected: isUnread, backlog: 'skip' } as const),
  });
  return {
    hubId: connection.hub_id,
    items: [...(await loadRows(catalog, later, query)), ...(await loadRows(catalog, shown, query))],
    replaced: replaced.filter(
      ({ kind, origin }) => !excludedProjects.includes(origin) && (kinds.length === 0 || kinds.includes(kind)),
    ),
    backfill: await loadBackfill(catalog, shown),
    hasMore: shown.hasMore,
    unread: unread.entries,
    flagged: await catalog.listOpenFlags(),
    proposals: await catalog.listOpenProposals(),
    counts,
    archivedProjects: summary.progress?.archived ?? [],
    lastSequence,
  };
}
