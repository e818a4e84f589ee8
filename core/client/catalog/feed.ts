/**
 * Lists the news and the imports, newest first, for `ctx feed` and the editor. It reads the cache backward in steps,
 * and stops as soon as it has enough. An entry is listed at the log position of its news, which is the last thing that
 * has happened to it (see `lifecycle/news.ts`). Old entries that were shared in bulk are summarized as an import.
 */

import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import {
  selectEntryUpTo,
  type FeedRange,
  selectLastArrival,
  scanArrivalPages,
  selectStoredSequences,
} from '../../machine/cache-db/feed-queries';
import { type Backlog, selectBacklogs } from '../../machine/cache-db/import-queries';
import { type CachedEntry, selectRows } from '../../machine/cache-db/queries';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { Sqlite } from '../../machine/database/sqlite';
import { type EntryKind, toEntryType } from '../../model/entry/entry-kind';
import { ENTRY_TYPES } from '../../model/entry/entry-types';
import { type ArrivedEntry, getFeedSequence, toArrivedEntry } from '../../model/entry/read-mark';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { Lifecycle, Versions } from '../../model/lifecycle/lifecycle';
import type { ReceivedView } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import type { KnownArrivals, PlacedEntries } from './known-arrivals';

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
  readonly listsImports?: boolean | undefined;
  /** Lists a replaced entry next to its successor. By default, only the successor gets a row. */
  readonly listsReplaced?: boolean | undefined;
  readonly limit: number;
  /** Ends the scan before the limit. It is called after each step, with the entries so far. */
  readonly isEnough?: ((entries: readonly ArrivedEntry[]) => boolean) | undefined;
  /** SQLite blocks the thread that all extensions share, so the editor reads this many positions at a time. */
  readonly stepSize?: number | undefined;
  /** What earlier scans of the same cache have found. */
  readonly knownArrivals?: KnownArrivals | undefined;
}

export interface Feed<Entry extends ArrivedEntry = ReceivedView> {
  /** The entries that are news, and the rules, each as its newest version. */
  readonly entries: readonly Entry[];
  /** At least those that are as recent as the last entry. */
  readonly imports: readonly Backlog[];
  /** Whether more entries match than the limit allows. */
  readonly hasMore: boolean;
}

function toArrival({ versions, news }: Lifecycle): ArrivedEntry {
  const { client = '', received_at = '', ...newest } = versions.at(-1) ?? versions[0];
  return toArrivedEntry({ ...newest, client, received_at }, news);
}

/**
 * Lists the entries that the feed shows at a version's position: the version's entry, and those that it has
 * replaced.
 */
function listPlacedEntries(source: CachedVersions, versions: Versions, sequence: number): ArrivedEntry[] {
  const lifecycle = source.lifecycles.describe(versions);
  return [lifecycle, ...source.lifecycles.listPredecessors(lifecycle)]
    .filter(({ news, shown, fields }) => news !== undefined || (isRuleEntryId(shown.id) && fields.dormant !== true))
    .map(toArrival)
    .filter((entry) => getFeedSequence(entry) === sequence);
}

/** A transaction blocks the thread, so it takes no further step after this many, or once it has loaded more versions. */
const MAX_KNOWN_STEPS = 10;
const MAX_UNKNOWN_VERSIONS = 100;

/** One pass through the log, from its end. */
class FeedScan {
  private readonly arrivals: ArrivedEntry[] = [];
  private imports: readonly Backlog[] = [];

  /** Where the log ended at the first step. */
  private lastSequence: number | undefined;
  private firstStepEnd: number | undefined;
  /** How many versions the current transaction has loaded. */
  private loadedCount = 0;

  constructor(private readonly query: FeedQuery) {}

  get result(): Feed<ArrivedEntry> {
    const { arrivals, imports, query } = this;
    return { entries: arrivals.slice(0, query.limit), imports, hasMore: arrivals.length > query.limit };
  }

  /**
   * Reads as many steps as fit in one transaction. Opening the cache costs more than a step whose rows are known.
   * @returns where the next step ends, or undefined if the scan is complete
   */
  advance(sql: Sqlite, end: number): number | undefined {
    const { knownArrivals } = this.query;
    knownArrivals?.validate(sql);
    const source = new CachedVersions(sql, { nowMs: Date.now() });
    this.loadedCount = 0;

    let nextEnd = this.readStep(sql, source, end);
    if (knownArrivals === undefined) return nextEnd;
    for (let steps = 1; steps < MAX_KNOWN_STEPS; steps++) {
      if (nextEnd === undefined || this.loadedCount > MAX_UNKNOWN_VERSIONS) break;
      nextEnd = this.readStep(sql, source, nextEnd);
    }
    return nextEnd;
  }

  private readStep(sql: Sqlite, source: CachedVersions, end: number): number | undefined {
    const {
      afterSequence: start = 0,
      since,
      kinds,
      project,
      excludedProjects = [],
      limit,
      stepSize = Infinity,
    } = this.query;
    this.lastSequence ??= selectEntryUpTo(sql, end)?.sequence ?? 0;

    // Skip over imported entries, so that an import takes no steps, however long it is.
    const upToSequence = selectLastArrival(sql, Math.min(end, this.lastSequence));
    // A step starts at a multiple of its size, so that the earlier steps stay the same when the log grows.
    const previousSequence = upToSequence - 1;
    const afterSequence = Math.max(start, previousSequence - (previousSequence % stepSize));
    const types = kinds?.map(toEntryType) ?? ENTRY_TYPES;
    const range = { afterSequence, upToSequence, types, origin: project, excludedOrigins: excludedProjects };
    this.addArrivals(sql, source, range);

    const next = selectEntryUpTo(sql, afterSequence);
    const hasNext =
      next !== undefined && next.sequence > start && Date.parse(next.received_at) >= (since?.getTime() ?? 0);
    // The first step may be short, and what the feed shows shouldn't depend on that.
    this.firstStepEnd ??= upToSequence;
    const mayStop = this.firstStepEnd - afterSequence >= stepSize;
    const hasEnough = this.arrivals.length > limit || (mayStop && this.query.isEnough?.(this.arrivals) === true);
    if (hasNext && !hasEnough) return afterSequence;

    if (this.query.listsImports === true)
      this.imports = this.listImports(sql, this.lastSequence).filter(({ sequence }) => sequence > afterSequence);
    return undefined;
  }

  private listImports(sql: Sqlite, upToSequence: number): Backlog[] {
    const { afterSequence = 0, kinds, since, project, excludedProjects = [] } = this.query;
    // Rules travel as conventions, but they are never imported.
    const types = ENTRY_TYPES.filter((type) => kinds === undefined || kinds.includes(type));
    return selectBacklogs(sql, { afterSequence, upToSequence, types, receivedSince: since?.toISOString() }).filter(
      ({ origin }) => (project === undefined || origin === project) && !excludedProjects.includes(origin),
    );
  }

  /** Whether a replaced entry needs no row, because its successor's row already reports the replacement. */
  private isCovered(source: CachedVersions, { news }: ArrivedEntry): boolean {
    const { kinds, listsReplaced, isSelected } = this.query;
    const lifecycle = news?.successor && source.lifecycles.find(news.successor);
    const successor = lifecycle && toArrival(lifecycle);
    if (successor === undefined) return false;
    if (kinds !== undefined && !kinds.includes(successor.kind)) return false;
    return listsReplaced !== true || (isSelected !== undefined && !isSelected(successor));
  }

  /** Yields what the feed shows at each position, newest first. Loads only the versions that aren't known. */
  private *scanPlaces(sql: Sqlite, source: CachedVersions, range: FeedRange): Generator<PlacedEntries> {
    const { knownArrivals } = this.query;
    for (const page of knownArrivals?.listPages(sql, range) ?? scanArrivalPages(sql, range)) {
      const unknownSequences = page.filter((sequence) => knownArrivals?.find(sequence) === undefined);
      const unknownRows = unknownSequences.length === 0 ? [] : selectRows(sql, unknownSequences);
      const rows = new Map(unknownRows.map((row) => [row.entry.sequence, row]));
      this.loadedCount += rows.size;
      for (const sequence of page) {
        const row = rows.get(sequence);
        const placed = row === undefined ? knownArrivals?.find(sequence) : this.describePlace(source, row);
        if (placed !== undefined) yield placed;
      }
    }
  }

  private describePlace(source: CachedVersions, row: CachedEntry): PlacedEntries | undefined {
    const versions = source.loadVersions(row);
    if (versions === undefined) return undefined;
    const { sequence, received_at } = row.entry;
    const entries = listPlacedEntries(source, versions, sequence);
    const placed = { receivedMs: Date.parse(received_at), entries };
    this.query.knownArrivals?.add(sequence, placed, versions, source);
    return placed;
  }

  private addArrivals(sql: Sqlite, source: CachedVersions, range: FeedRange): void {
    const { kinds, since, isSelected, limit } = this.query;
    for (const { receivedMs, entries } of this.scanPlaces(sql, source, range)) {
      if (this.arrivals.length > limit || receivedMs < (since?.getTime() ?? 0)) break;
      for (const entry of entries) {
        const isWantedKind = kinds === undefined || kinds.includes(entry.kind);
        const isMatch = isWantedKind && (isSelected === undefined || isSelected(entry));
        if (isMatch && !this.isCovered(source, entry)) this.arrivals.push(entry);
      }
    }
  }
}

/** Lists the feed's rows without describing their entries, which is enough to count them. */
export async function scanFeed(source: CatalogSource, query: FeedQuery): Promise<Feed<ArrivedEntry>> {
  const scan = new FeedScan(query);
  const cache = await source.findCache();
  for (let end: number | undefined = query.upToSequence ?? Number.MAX_SAFE_INTEGER; end !== undefined;) {
    const stepEnd: number = end;
    await yieldToEventLoop();
    end = await cache?.entries.read((sql) => scan.advance(sql, stepEnd));
  }
  return scan.result;
}

export async function loadFeed(source: CatalogSource, query: FeedQuery): Promise<Feed> {
  const { entries: arrivals, ...feed } = await scanFeed(source, query);
  const sequences = arrivals.map(({ sequence }) => sequence);
  return { ...feed, entries: await loadSharedEntries(source, sequences) };
}

const ENTRIES_PER_STEP = 100;

/**
 * Loads shared entries in the given order. Leaves out a version that has been retracted, or is no longer the newest.
 */
export async function loadSharedEntries(source: CatalogSource, sequences: readonly number[]): Promise<ReceivedView[]> {
  const entries = new Map<number, ReceivedView>();
  for (let start = 0; start < sequences.length; start += ENTRIES_PER_STEP) {
    const batch = sequences.slice(start, start + ENTRIES_PER_STEP);
    await yieldToEventLoop();
    const views = await source.readShared((_, entryReader) =>
      entryReader.describeNewest(entryReader.shared.loadBySequence(batch)),
    );
    for (const entry of views ?? []) entries.set(entry.sequence, entry);
  }
  return sequences.map((sequence) => entries.get(sequence)).filter((entry) => entry !== undefined);
}

/** Lists those of the given versions that haven't been retracted or hidden. */
export async function listStoredSequences(source: CatalogSource, sequences: readonly number[]): Promise<number[]> {
  return (await source.readShared((sql) => selectStoredSequences(sql, sequences))) ?? [];
}
