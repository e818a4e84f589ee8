/** Loads the part of one project's feed that is on the screen, and what is unread. Does not import `vscode`. */
import type { Catalog, Backlog } from '../../core/client/catalog/catalog';
import type { Feed } from '../../core/client/catalog/feed';
import { entryKey } from '../../core/entry/entry';
import { type ArrivedEntry, type ReadMark, type FeedReader, createUnreadTest } from '../../core/entry/read-mark';
import type { ReceivedView } from '../../core/view/entry-view';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import type { FeedFilter } from './feed-filter';

/** Many old entries that one project shared on one day. The sequence number and the time are those of the last one. */
export interface FeedImport extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly count: number;
}

export interface FeedPageQuery {
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly filter: FeedFilter;
  /** The entries that the user has opened since setting the filter. They stay in a list of unread entries. */
  readonly openedKeys: ReadonlySet<string>;
  readonly limit: number;
  /** Later arrivals are loaded in addition to the limit, so that they can't push out the rows that the user is reading. */
  readonly heldAfter?: number | undefined;
}

export interface FeedPage {
  readonly hubId: string;
  readonly items: readonly (ReceivedView | FeedImport)[];
  readonly hasMore: boolean;
  /** Not limited to the page, and filtered only by the hidden projects. */
  readonly unread: readonly ArrivedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flagged: readonly ReceivedView[];
  /** The number of entries of each project. */
  readonly counts: ReadonlyMap<string, number>;
  readonly lastSequence: number;
}

export const EMPTY_PAGE: FeedPage = {
  hubId: '',
  items: [],
  hasMore: false,
  unread: [],
  flagged: [],
  counts: new Map(),
  lastSequence: 0,
};

const STEP_SIZE = 500;

const toImport = ({ sequences, ...backlog }: Backlog): FeedImport => ({
  ...backlog,
  sequence: sequences.reduce((a, b) => Math.max(a, b)),
  count: sequences.length,
});

const listRows = ({ entries, imports }: Feed): FeedPage['items'] =>
  [...entries, ...imports.map(toImport)].sort((a, b) => b.sequence - a.sequence);

/** @throws HubError if the connection or the cache is unusable */
export async function loadFeedPage(catalog: Catalog, query: FeedPageQuery): Promise<FeedPage> {
  const summary = await catalog.readSummary();
  if (summary === undefined) return EMPTY_PAGE;
  const { connection, counts, lastSequence } = summary;
  const { filter, limit, mark, reader, openedKeys } = query;
  const { kinds, projects, hidden, unreadOnly } = filter;
  const otherProjects = projects.length === 0 ? [] : [...counts.keys()].filter((name) => !projects.includes(name));
  const isUnread = createUnreadTest(mark, reader);
  const loadBetween = (after: number, upToSequence: number): Promise<Feed> =>
    catalog.feed({
      ...{ afterSequence: Math.max(after, unreadOnly ? mark.upTo : 0), upToSequence, limit, stepSize: STEP_SIZE },
      kinds: kinds.length === 0 ? undefined : kinds,
      excludedProjects: [...hidden, ...otherProjects],
      isSelected: (entry) => !unreadOnly || isUnread(entry) || openedKeys.has(entryKey(entry)),
      backlog: unreadOnly ? 'skip' : 'fold',
    });
  const heldAfter = Math.min(query.heldAfter ?? lastSequence, lastSequence);
  const [later, shown] = [await loadBetween(heldAfter, lastSequence), await loadBetween(0, heldAfter)];
  const unread = await catalog.scanFeed({
    ...{ afterSequence: mark.upTo, upToSequence: lastSequence, limit: MAX_UNREAD_COUNT, stepSize: STEP_SIZE },
    ...({ excludedProjects: hidden, isSelected: isUnread, backlog: 'skip' } as const),
  });
  return {
    hubId: connection.hub_id,
    items: [...listRows(later).slice(0, limit), ...listRows(shown).slice(0, limit)],
    hasMore: shown.hasMore || listRows(shown).length > limit,
    unread: unread.entries,
    flagged: await catalog.listOpenFlags(),
    counts,
    lastSequence,
  };
}
