/** Loads the part of one project's feed that is on the screen, and what is unread. Does not import `vscode`. */

import type { Catalog, Backlog, Feed } from '../../core/client/catalog/catalog';
import { entryKey } from '../../core/entry/entry';
import {
  type ArrivedEntry,
  type ReadMark,
  type FeedReader,
  createUnreadTest,
  getFeedSequence,
} from '../../core/entry/read-mark';
import { getImportKey } from '../../core/lifecycle/news';
import type { ReceivedView } from '../../core/view/entry-view';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import type { FeedFilter } from './feed-filter';

/** The imported entries that one project shared on one day. The sequence number and the time are those of the last one. */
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
  /** The imported entries that were written last. */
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
    return { ...backlog, count: sequences.length, entries: shown };
  };
  const rows = [...entries, ...(await Promise.all(imports.map(loadImport)))];
  return rows.sort((a, b) => getFeedSequence(b) - getFeedSequence(a));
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
      afterSequence: Math.max(after, unreadOnly ? mark.upTo : 0),
      upToSequence,
      limit,
      stepSize: STEP_SIZE,
      kinds: kinds.length === 0 ? undefined : kinds,
      excludedProjects,
      isSelected: (entry) => !unreadOnly || isUnread(entry) || openedKeys.has(entryKey(entry)),
      listsImports: !unreadOnly,
      listsReplaced: !unreadOnly,
    });
  const heldAfter = Math.min(query.heldAfter ?? lastSequence, lastSequence);
  const later = await loadBetween(heldAfter, lastSequence);
  const shown = await loadBetween(0, heldAfter);
  const unread = await catalog.scanFeed({
    afterSequence: mark.upTo,
    upToSequence: lastSequence,
    limit: MAX_UNREAD_COUNT,
    stepSize: STEP_SIZE,
    excludedProjects: hidden,
    isSelected: isUnread,
  });
  return {
    hubId: connection.hub_id,
    items: [...(await loadRows(catalog, later, query)), ...(await loadRows(catalog, shown, query))],
    backfill: await catalog.getBackfill(shown.imports, MAX_BACKFILL_ROWS),
    hasMore: shown.hasMore,
    unread: unread.entries,
    flagged: await catalog.listOpenFlags(),
    proposals: await catalog.listOpenProposals(),
    counts,
    archivedProjects: summary.progress?.archived ?? [],
    lastSequence,
  };
}
