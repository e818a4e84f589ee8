/** Lists a project's entries for its home page, and finds those that mention one of them. */

import { compareNaturally } from '../../core/base/compare-naturally';
import { isIndexPage } from '../../core/base/index-page';
import { lazy } from '../../core/base/lazy';
import type { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { toCachedEntry, CACHED_ENTRY_COLUMNS } from '../../core/machine/cache-db/queries';
import type { Sqlite } from '../../core/machine/database/sqlite';
import type { StoredEntry } from '../../core/model/entry/entry';
import { formatEntryName } from '../../core/model/entry/entry-name';
import { parseFileVia } from '../../core/model/entry/file-via';
import { getStateLabel } from '../../core/model/entry/stage';
import { toPlainTitle, toSingleLine } from '../../core/model/entry/untrusted-text';
import { listReplacementChain } from '../../core/model/lifecycle/replacement-chain';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import type { ChainRow, IndexRow, IndexRows } from '../../core/model/protocol/web-api';
import { Mentions } from '../../core/reading/code-links/mentions';
import { countOvertaking, toForgotten } from '../../core/reading/review/log-findings';
import { extractSummary } from '../../core/reading/search/excerpts';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { CURRENT_CONDITION, READER_CTE, toLimitParams } from './index-queries';

/**
 * Limits on what is loaded of one project. Queries run one at a time, so a huge project would hold up other readers.
 */
const MAX_INDEXED_ENTRIES = 10_000;
const MAX_INDEXED_CHARS = 64 * 1024 * 1024;
/** How much text stays in memory, apart from that of the project that was read last. */
const MAX_CACHED_CHARS = 16 * 1024 * 1024;
/** Limits the work of finding mentions. It is enough to check a few lines in each of several thousand records. */
const MAX_MENTION_WORK = 3_000_000;
const LOAD_BATCH_SIZE = 100;

interface IndexedProject {
  /** Changes when the project does, and so shows whether this cached copy is still valid. */
  readonly stateKey: string;
  /** In the order of {@link sortForIndex}. */
  readonly entries: readonly ReceivedView[];
  readonly getRows: () => readonly IndexRow[];
  /** How many entries weren't loaded, because of the limits. */
  readonly omitted: number;
  /** The characters of text that were loaded. */
  readonly length: number;
}

interface ProjectReader {
  readonly sql: Sqlite;
  readonly reader: ReadFilter;
  readonly entries: EntryReader;
}

/** Puts numbered records first, by number, and then the other entries, newest first. */
function sortForIndex(entries: readonly ReceivedView[]): ReceivedView[] {
  const records = entries.filter(({ label }) => label !== undefined);
  records.sort((a, b) => compareNaturally(a.label ?? '', b.label ?? ''));

  const others = entries.filter(({ label }) => label === undefined);
  others.sort((a, b) => compareNaturally(b.date ?? '', a.date ?? '') || b.number - a.number);
  return [...records, ...others];
}

/** Returns the folder that a record is listed under. For `adr/0001/README.md` that is `adr`, as for `adr/0001.md`. */
function getFolder(path = ''): string {
  const recordSegmentCount = isIndexPage(path) ? 2 : 1;
  return path.split('/').slice(0, -recordSegmentCount).join('/');
}

function toIndexRow(entry: ReceivedView): IndexRow {
  const { sequence, number, kind, stage, label, path, title, date = '', successor, held, doubt, rejection } = entry;
  return {
    sequence,
    number,
    kind,
    stage,
    ...(stage === 'draft' && { state: getStateLabel(entry) }),
    label,
    date,
    held,
    doubt,
    rejection,
    title: toPlainTitle(title),
    folder: label === undefined ? undefined : toSingleLine(getFolder(path)),
    successor: successor?.project === entry.origin ? formatEntryName(successor) : undefined,
  };
}

const toSummarizedRow = (entry: ReceivedView): IndexRow => ({
  ...toIndexRow(entry),
  summary: entry.kind === 'decision' ? extractSummary(entry.content) : undefined,
});

function loadProject({ sql, reader, entries }: ProjectReader, project: string, stateKey: string): IndexedProject {
  // List the entries with the decisions first, so that the limits leave out other entries before them.
  const query = `${READER_CTE} select sequence from entries indexed by by_kind
    where origin = ? and ${CURRENT_CONDITION} order by type = 'decision' desc, sequence desc`;
  const sequences = sql.all(query, ...toLimitParams(reader), project).map(({ sequence }) => sequence);

  // Load them in batches, until a limit is reached.
  const loaded: ReceivedView[] = [];
  let length = 0;
  while (loaded.length < Math.min(sequences.length, MAX_INDEXED_ENTRIES) && length < MAX_INDEXED_CHARS) {
    const batch = JSON.stringify(sequences.slice(loaded.length, loaded.length + LOAD_BATCH_SIZE));
    const rowsQuery = `select ${CACHED_ENTRY_COLUMNS} from entries where sequence in (select value from json_each(?))`;
    for (const row of sql.all(rowsQuery, batch)) {
      const entry = entries.describe(toCachedEntry(row));
      loaded.push(entry);
      length += entry.content.length;
    }
  }

  // An entry is dormant if all its drafts have expired or been withdrawn, or if it was mistaken for a record.
  const listed = sortForIndex(loaded.filter(({ dormant }) => dormant !== true));
  const getRows = lazy(() => listed.map(toSummarizedRow));
  return { stateKey, entries: listed, getRows, omitted: sequences.length - loaded.length, length };
}

const listHeldFiles = ({ entries }: ProjectReader, project: string): readonly unknown[] =>
  Object.entries(entries.getHeldFiles()).filter(([key]) => key.startsWith(`${project}/`));

/** Caches each project as a reader sees it, because a visitor opens many of its records in a row. */
export class ProjectIndex {
  /** The least recently used comes first. */
  private readonly projects = new Map<string, IndexedProject>();

  /**
   * Empties the cache. Call this whenever the log gets a mark (a line that redacts, hides or flags entries). The cache
   * has the entries' text, so a retracted text would otherwise stay in memory.
   */
  clear(): void {
    this.projects.clear();
  }

  list(view: ProjectReader, project: string): IndexRows {
    const { getRows, omitted } = this.load(view, project);
    const held = listHeldFiles(view, project).length;
    return { rows: getRows(), omitted, ...(held > 0 && { held }) };
  }

  /** Sets `forgotten` on a proposal that later records have long overtaken. */
  markForgotten<E extends ReceivedView>(view: ProjectReader, entry: E): E {
    if (entry.stage !== 'proposed' || entry.path === undefined) return entry;
    const later = countOvertaking(entry, this.load(view, entry.origin).entries);
    return { ...entry, forgotten: toForgotten(later, Date.parse(entry.date ?? ''), Date.now()) };
  }

  /** Lists the entries of the same project that mention an entry, except those in its chain of replacements. */
  listMentioning(view: ProjectReader, version: StoredEntry): IndexRows {
    const { entries, omitted } = this.load(view, version.origin);
    const { number } = view.entries.describeVersion(version);
    const target = entries.find((entry) => entry.number === number);
    const chain = new Set(listChainRows(view.entries, version).map((link) => link.number));
    if (target === undefined) return { rows: [], omitted };

    const mentioning = new Mentions(entries, parseFileVia(version.meta?.via)).listMentioning(target, MAX_MENTION_WORK);
    const rows = mentioning.entries.filter((entry) => !chain.has(entry.number)).map(toIndexRow);
    return { rows, omitted: omitted + mentioning.unchecked };
  }

  private load(view: ProjectReader, project: string): IndexedProject {
    const key = JSON.stringify([project, toLimitParams(view.reader)]);
    // The day is part of the state, because a draft expires.
    const stateQuery = `select count(*), max(sequence), date() from entries indexed by by_origin where origin = ?`;
    const stateKey = JSON.stringify([view.sql.all(stateQuery, project), listHeldFiles(view, project)]);
    const cached = this.projects.get(key);
    const indexed = cached?.stateKey === stateKey ? cached : loadProject(view, project, stateKey);

    this.projects.delete(key);
    this.evictOldest();
    // Don't cache an empty project, because a reader can ask for any name.
    if (indexed.length > 0) this.projects.set(key, indexed);
    return indexed;
  }

  /** Drops the least recently used projects, until the rest fit in the cache. */
  private evictOldest(): void {
    let cachedLength = [...this.projects.values()].reduce((sum, { length }) => sum + length, 0);
    for (const [key, { length }] of this.projects) {
      if (cachedLength <= MAX_CACHED_CHARS) break;
      this.projects.delete(key);
      cachedLength -= length;
    }
  }
}

/** Lists an entry's chain of replacements, oldest first. A link names its successors only where the chain forks. */
export function listChainRows({ shared: { lifecycles } }: EntryReader, version: StoredEntry): readonly ChainRow[] {
  const lifecycle = lifecycles.find(version);
  const chain = lifecycle === undefined ? [] : listReplacementChain(lifecycles, lifecycle);
  return chain.map(({ project: origin, id, number = 0, label, title, stage, date, successors }) => ({
    number,
    label,
    stage,
    date,
    title: toPlainTitle(title),
    sequence: lifecycles.find({ origin, id })?.versions.at(-1)?.sequence ?? number,
    successor: successors.length === 0 ? undefined : successors.map((next) => formatEntryName(next)).join(', '),
  }));
}
