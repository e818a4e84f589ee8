/** Lists what the hub has received, newest first, for `ctx feed` and the editor. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { type EntryKind, toEntryType } from '../../entry/entry-kind';
import { ENTRY_TYPES } from '../../entry/entry-types';
import { MAX_LISTED_BACKLOG } from '../../entry/backlog';
import { getPersonName, type StoredEntry } from '../../entry/entry';
import { type ArrivedEntry, BACKLOG_AGE_MS, isBacklog, toArrivedEntry } from '../../entry/read-mark';
import { isDraft } from '../../lifecycle/lifecycle';
import { findReplacedReferences, findSuccessorReference } from '../../lifecycle/references';
import {
  type Backlog,
  selectEntryUpTo,
  type FeedRange,
  selectBacklogs,
  selectEntryAfter,
  scanNewestFirst,
  selectProposedSequences,
} from '../../machine/cache-db/feed-queries';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { Sqlite } from '../../machine/database/sqlite';
import type { ReceivedView } from '../../view/entry-view';
import type { CatalogSource } from './catalog-source';

export interface FeedQuery {
  readonly afterSequence?: number | undefined;
  readonly upToSequence?: number | undefined;
  /** Limits the feed to what the hub has received since then. */
  readonly since?: Date | undefined;
  readonly kinds?: readonly EntryKind[] | undefined;
  readonly project?: string | undefined;
  readonly excludedProjects?: readonly string[] | undefined;
  /** Selects the rows before they are loaded. */
  readonly isSelected?: ((entry: ArrivedEntry) => boolean) | undefined;
  /** What to do with entries that were already old when they arrived. Folding turns many of them into an import. */
  readonly backlog: 'list' | 'fold' | 'skip';
  /** Lists a retirement next to its replacement. By default, the replacement's row stands for both. */
  readonly listsReplaced?: boolean | undefined;
  readonly limit: number;
  /** SQLite blocks the thread that all extensions share, so the editor reads this many positions at a time. */
  readonly stepSize?: number | undefined;
}

export interface Feed<Entry extends ArrivedEntry = ReceivedView> {
  /** The newest version of each entry. */
  readonly entries: readonly Entry[];
  /** At least those that are as recent as the last entry. */
  readonly imports: readonly Backlog[];
  /** Whether more entries match than the limit allows. */
  readonly hasMore: boolean;
}

const toDay = (timestamp: string): string => timestamp.slice(0, 'YYYY-MM-DD'.length);

export const getImportKey = ({ origin, received_at }: Pick<Backlog, 'origin' | 'received_at'>): string =>
  `${origin} ${toDay(received_at)}`;

const isImport = ({ sequences }: Backlog): boolean => sequences.length > MAX_LISTED_BACKLOG;

/** Finds the entry in whose favor a version retires its own, if that entry is news itself and says what it replaces. */
function findReplacement(sql: Sqlite, retirement: StoredEntry): ArrivedEntry | undefined {
  const { origin, supersedes, content } = retirement;
  const reference = supersedes === undefined ? undefined : findSuccessorReference(content);
  if (reference === undefined || (reference.origin ?? origin) !== origin) return undefined;
  const source = new CachedVersions(sql);
  const versions = source.findVersions(retirement);
  // A later edit of a retired entry is news of its own. A merge only repeats the draft's text.
  const previousText = versions?.findLast((version) => version.content !== content)?.content ?? '';
  if (findSuccessorReference(previousText)?.id === reference.id) return undefined;
  const sequence = source.findVersions({ origin, id: reference.id })?.at(-1)?.sequence;
  const successor = sequence === undefined ? undefined : selectEntryUpTo(sql, sequence);
  if (successor === undefined) return undefined;
  const arrival = toArrivedEntry(successor);
  const namesRetired = findReplacedReferences(successor.content).some(
    (replaced) => source.findVersions({ origin: replaced.origin ?? origin, id: replaced.id }) === versions,
  );
  return namesRetired && !isBacklog(arrival) ? arrival : undefined;
}

/** One pass through the log, from its end. */
class FeedScan {
  /** The sequence numbers of the arrivals that are drafts. */
  readonly drafts = new Set<number>();
  private arrivals: ArrivedEntry[] = [];
  private readonly backlogs = new Map<string, Backlog>();

  constructor(private readonly query: FeedQuery) {}

  get result(): Feed<ArrivedEntry> {
    const { arrivals, query } = this;
    const imports = [...this.backlogs.values()].filter(isImport);
    return { entries: arrivals.slice(0, query.limit), imports, hasMore: arrivals.length > query.limit };
  }

  /** Takes a loaded entry, because only its other versions show that a draft has ended, or changes nothing. */
  isDropped(entry: ReceivedView): boolean {
    return this.drafts.has(entry.sequence) && (entry.dormant === true || this.query.isSelected?.(entry) === false);
  }

  /** Reads the next step. @returns where the step after it ends, or undefined if the scan is complete */
  advance(sql: Sqlite, end: number): number | undefined {
    const {
      afterSequence: start = 0,
      since,
      kinds,
      project,
      excludedProjects = [],
      limit,
      stepSize = Infinity,
    } = this.query;
    const upToSequence = selectEntryUpTo(sql, end)?.sequence ?? 0;
    const afterSequence = Math.max(start, upToSequence - stepSize);
    const types = kinds?.map(toEntryType) ?? ENTRY_TYPES;
    const range = { afterSequence, upToSequence, types, origin: project, excludedOrigins: excludedProjects };
    this.addArrivals(sql, range, this.addBacklogs(sql, range));
    const next = selectEntryUpTo(sql, afterSequence);
    if (next === undefined || next.sequence <= start || Date.parse(next.received_at) < (since?.getTime() ?? 0))
      return undefined;
    // An import may go on in the next step.
    const isIncomplete = ({ received_at }: Backlog): boolean => toDay(received_at) === toDay(next.received_at);
    return this.arrivals.length > limit && ![...this.backlogs.values()].some(isIncomplete) ? undefined : afterSequence;
  }

  /** @returns the sequence numbers of the step's old entries that are too few to be an import, so far */
  private addBacklogs(sql: Sqlite, range: FeedRange): readonly number[] {
    const { backlog: mode, kinds, since } = this.query;
    // Rules travel as conventions, but they are never imported.
    const types = range.types.filter((type) => kinds?.includes(type) !== false);
    const found = mode === 'fold' ? selectBacklogs(sql, { ...range, types }, since?.toISOString() ?? '') : [];
    return found.flatMap((backlog) => {
      if (range.excludedOrigins?.includes(backlog.origin) === true) return [];
      const later = this.backlogs.get(getImportKey(backlog)) ?? { ...backlog, sequences: [] };
      const merged = { ...later, sequences: later.sequences.concat(backlog.sequences) };
      this.backlogs.set(getImportKey(backlog), merged);
      if (!isImport(merged)) return backlog.sequences;
      if (!isImport(later)) this.arrivals = this.arrivals.filter(({ sequence }) => !later.sequences.includes(sequence));
      return [];
    });
  }

  /** Whether a replacement's row stands for the retirement too. */
  private isCoveredBy(replacement: ArrivedEntry | undefined): boolean {
    const { kinds, listsReplaced, isSelected } = this.query;
    if (replacement === undefined || kinds?.includes(replacement.kind) === false) return false;
    return listsReplaced !== true || isSelected?.(replacement) === false;
  }

  private addArrivals(sql: Sqlite, range: FeedRange, exceptions: readonly number[]): void {
    const { backlog: mode, kinds, since, isSelected, limit } = this.query;
    const startMs = since?.getTime() ?? Date.parse(selectEntryAfter(sql, range.afterSequence)?.received_at ?? '');
    // An import can add thousands of old entries, which the query skips without parsing them.
    const skipsOld = mode !== 'list' && startMs > BACKLOG_AGE_MS;
    const writtenSince = skipsOld ? new Date(startMs - BACKLOG_AGE_MS).toISOString() : undefined;
    // Old entries that later turn out to be part of an import leave room for others.
    const isFull = (): boolean => this.arrivals.filter((entry) => mode === 'list' || !isBacklog(entry)).length > limit;
    for (const { entry } of scanNewestFirst(sql, { ...range, writtenSince, exceptions })) {
      if ((this.arrivals.length > limit && isFull()) || Date.parse(entry.received_at) < (since?.getTime() ?? 0)) break;
      const arrival = toArrivedEntry(entry);
      const isListed =
        mode === 'list' || arrival.kind === 'rule' || !isBacklog(arrival) || exceptions.includes(entry.sequence);
      if (!isListed || kinds?.includes(arrival.kind) === false || isSelected?.(arrival) === false) continue;
      if (this.isCoveredBy(findReplacement(sql, entry))) continue;
      this.arrivals.push(arrival);
      if (isDraft(entry)) this.drafts.add(entry.sequence);
    }
  }
}

async function runScan(source: CatalogSource, query: FeedQuery): Promise<FeedScan> {
  const scan = new FeedScan(query);
  const cache = await source.findCache();
  for (let end: number | undefined = query.upToSequence ?? Number.MAX_SAFE_INTEGER; end !== undefined;) {
    const stepEnd: number = end;
    await yieldToEventLoop();
    end = await cache?.entries.read((sql) => scan.advance(sql, stepEnd));
  }
  return scan;
}

export async function loadFeed(source: CatalogSource, query: FeedQuery): Promise<Feed> {
  const scan = await runScan(source, query);
  const { entries: arrivals, ...feed } = scan.result;
  const sequences = arrivals.map(({ sequence }) => sequence);
  const entries = await loadSharedEntries(source, sequences);
  return { ...feed, entries: entries.filter((entry) => !scan.isDropped(entry)) };
}

/** Lists the feed's rows without loading most of their entries, which is enough to count them. */
export async function scanFeed(source: CatalogSource, query: FeedQuery): Promise<Feed<ArrivedEntry>> {
  const scan = await runScan(source, query);
  const drafts = await loadSharedEntries(source, [...scan.drafts]);
  const dropped = new Set(drafts.flatMap((draft) => (scan.isDropped(draft) ? draft.sequence : [])));
  const { entries, ...feed } = scan.result;
  return { ...feed, entries: entries.filter(({ sequence }) => !dropped.has(sequence)) };
}

const ENTRIES_PER_STEP = 100;

/** Loads shared entries in the given order. Leaves out a version that has been retracted, or is no longer the newest. */
export async function loadSharedEntries(source: CatalogSource, sequences: readonly number[]): Promise<ReceivedView[]> {
  const entries = new Map<number, ReceivedView>();
  for (let start = 0; start < sequences.length; start += ENTRIES_PER_STEP) {
    const batch = sequences.slice(start, start + ENTRIES_PER_STEP);
    await yieldToEventLoop();
    const views = await source.readShared((_, reader) => reader.describeNewest(reader.shared.loadBySequence(batch)));
    for (const entry of views ?? []) entries.set(entry.sequence, entry);
  }
  return sequences.flatMap((sequence) => entries.get(sequence) ?? []);
}

const MAX_PROPOSALS = 100;

/** Lists what the user's teammates have proposed for the project, newest first. An import's old proposals are left out. */
export async function loadOpenProposals(source: CatalogSource): Promise<ReceivedView[]> {
  const { project, client = '' } = (await source.findCache())?.connection ?? {};
  if (project === undefined) return [];
  const sequences = await source.readShared((sql) => selectProposedSequences(sql, project, MAX_PROPOSALS));
  return (await loadSharedEntries(source, sequences ?? [])).filter(
    (entry) =>
      entry.stage === 'proposed' && !isBacklog(entry) && getPersonName(entry.author ?? '') !== getPersonName(client),
  );
}
