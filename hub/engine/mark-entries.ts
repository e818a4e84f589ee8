/** Marks entries: takes them back, hides them, shows them again, or flags them. */
import { randomUUID } from 'node:crypto';
import { canRead, type ReadFilter } from '../../core/protocol/read-access';
import { changesFlag, checkContent, entryKey, isEntryType, type Mark, normalizeContent } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { MAX_MARK_IDS } from '../../core/base/limits';
import { isRedactedLine } from '../../core/protocol/log-line';
import { getPersonName } from '../../core/protocol/roles';
import type { MarkRequest } from '../../core/protocol/requests';
import { getQuoteKeys } from '../../core/review/references';
import type { MarkedEntry, MarkReport } from '../../core/protocol/responses';
import { createUnknownEntryError } from '../state/hub-state';
import type { Withdrawn } from '../store/import';
import { type LogLine, readPages, StoredLine, parseLineTail } from '../store/log-reader';
import { executeCommand, type LogEngine } from './log-engine';
import { LogSummary } from './log-summary';

type Selection = MarkRequest['of'];

export interface MarkAuthor {
  /** The client that the log names for the mark. */
  readonly client: string;
  /** Entries that it may read. To others, the answer is as if they did not exist. */
  readonly readable: ReadFilter;
  /** Absent for an operator, who may mark everything that is readable. */
  readonly own?: {
    readonly project: string;
    /** Whether this client, or another client of the same person, wrote the entries of the given client. */
    readonly wrote: (client: string) => boolean;
  };
  /** Called with the number of texts that are about to be taken back. It may refuse with a HubError. */
  readonly redacting?: (count: number) => void;
}

/** On the hub's own machine. */
export const OPERATOR: MarkAuthor = { client: 'operator', readable: {} };

/** Whether the client belongs to this person, or is the given client itself. */
export const isClientOf = (client: string, person: string): boolean =>
  client === person || getPersonName(client) === person;

interface FoundEntry extends MarkedEntry {
  readonly isRedacted: boolean;
}

/** @returns undefined for a line that is no entry, or is not selected by anything except the id */
function entryIn(line: LogLine, { origin, person, since, type }: Selection): FoundEntry | undefined {
  if (!isEntryType(line.type) || (type !== undefined && line.type !== type)) return undefined;
  if (origin !== undefined && line.origin !== origin) return undefined;
  const stored = new StoredLine(line.bytes);
  const { id, sequence, bytes, parts } = stored;
  const { client, received_at } = parseLineTail(stored);
  if (person !== undefined && !isClientOf(client, person)) return undefined;
  if (since !== undefined && Date.parse(received_at) < Date.parse(since)) return undefined;
  return { id, origin: line.origin, type: line.type, client, sequence, isRedacted: isRedactedLine(bytes, parts) };
}

/** So often it looks for entries that were shared meanwhile. */
const MAX_ROUNDS = 5;
/** An answer names so many entries, and counts the others. */
const NAMED_ENTRIES = 100;
/** An operator may shorten an id as git does, but not so much that a slip of the finger names another entry. */
const SHORTEST_ID = 6;

/** Reads the whole log, which only operators can ask for. */
async function scan(engine: LogEngine, of: Selection, isWanted: (entry: FoundEntry) => boolean = () => true) {
  const found: FoundEntry[] = [];
  for await (const lines of readPages(engine)) {
    found.push(...lines.flatMap((line) => entryIn(line, of) ?? []).filter(isWanted));
  }
  return found;
}

interface Search {
  readonly engine: LogEngine;
  readonly summary: LogSummary;
  readonly marker: MarkAuthor;
}

const isVisible = ({ readable, own }: MarkAuthor, entry: FoundEntry): boolean =>
  canRead(readable, entry) || own?.wrote(entry.client) === true;

/** The entries that an order names, in the order of the log. With an id, all versions of that entry. */
async function find(search: Search, of: Selection): Promise<readonly FoundEntry[]> {
  const { engine, summary, marker } = search;
  await engine.caughtUp();
  const isSeen = (entry: FoundEntry): boolean => isVisible(marker, entry);
  if (of.id === undefined) return scan(engine, of, isSeen);
  const first = await entryWith(search, of.origin, of.id);
  if (first === undefined) return [];
  const { origin } = first;
  const found: FoundEntry[] = [];
  for (const key of await summary.versionsOf(entryKey(first))) {
    const line = await engine.find({ origin, id: key.slice(origin.length + 1) });
    const entry = line && entryIn(line, of);
    if (entry !== undefined && isSeen(entry)) found.push(entry);
  }
  return found.sort((a, b) => a.sequence - b.sequence);
}

/** Finds the readable entries that still contain a copy of the title or text of these. */
async function findCopiesOnHub({ engine, summary, marker }: Search, originals: readonly FoundEntry[]) {
  const copies: FoundEntry[] = [];
  for (const name of await summary.copiesOf(originals.flatMap(getQuoteKeys))) {
    const line = await engine.find(name);
    const entry = line && entryIn(line, {});
    if (entry !== undefined && !entry.isRedacted && isVisible(marker, entry)) copies.push(entry);
    if (copies.length === NAMED_ENTRIES) break;
  }
  return copies.sort((a, b) => a.sequence - b.sequence);
}

/** @throws HubError `invalid` if the beginning of an id fits several entries */
async function entryWith({ engine, summary, marker }: Search, origin: string | undefined, id: string) {
  const exact = origin === undefined ? undefined : await engine.find({ origin, id });
  if (exact !== undefined || marker.own !== undefined) return exact;
  const begins = id.toLowerCase();
  const isNamed = (entry: FoundEntry): boolean =>
    entry.id === id || (id.length >= SHORTEST_ID && entry.id.toLowerCase().startsWith(begins));
  const named = (await scan(engine, { origin }, isNamed)).filter((entry) => isVisible(marker, entry));
  const first = named.find((entry) => entry.id === id) ?? named[0];
  if (first === undefined || first.id === id) return first;
  const versions = await summary.versionsOf(entryKey(first));
  const others = named.filter((entry) => !versions.has(entryKey(entry)));
  if (others.length === 0) return first;
  const names = [first, ...others].slice(0, 5).map((entry) => `${entryKey(entry)} (${entry.type}, ${entry.client})`);
  const why = `Several entries begin with ${origin ?? ''}/${id}. Nothing was marked. Give more of the id: ${names.join(', ')}`;
  throw new HubError('invalid', why);
}

function checkMarker({ own }: MarkAuthor, { mark, of }: MarkRequest): void {
  if (own === undefined || changesFlag(mark)) return;
  if (mark !== 'redacted') throw new HubError('forbidden', 'Only an operator of the hub may hide and show entries.');
  if (of.origin === own.project && of.id !== undefined) return;
  throw new HubError('forbidden', 'A client takes back its own entries. An operator can take back all: ctx hub redact');
}

type About = Omit<Mark, 'kind'>;

/** Groups the entries for the marks: each mark names entries of one project and type, and not too many. */
function marksFor(entries: readonly FoundEntry[]): readonly About[] {
  const marks: (About & { readonly ids: string[] })[] = [];
  for (const { origin, type, id } of entries) {
    const last = marks.findLast((mark) => mark.origin === origin && mark.type === type);
    if (last !== undefined && last.ids.length < MAX_MARK_IDS) last.ids.push(id);
    else marks.push({ origin, type, ids: [id] });
  }
  return marks;
}

async function propose(
  engine: LogEngine,
  order: MarkRequest,
  { client, own }: MarkAuthor,
  about: About,
): Promise<void> {
  const { mark: kind, reason } = order;
  const content = normalizeContent(reason) || kind;
  checkContent(content);
  const timestamp = new Date().toISOString();
  const origin = own?.project ?? about.origin;
  const mark = { id: randomUUID(), origin, client, timestamp, content, mark: { kind, ...about } };
  await executeCommand(engine, { kind: 'mark', mark }, 'marked');
}

async function flag(engine: LogEngine, order: MarkRequest, marker: MarkAuthor): Promise<MarkReport> {
  const { origin, type, id } = order.of;
  if (origin === undefined || type === undefined || id === undefined) {
    throw new HubError('invalid', `Name one entry to mark it ${order.mark}: its project, type and id.`);
  }
  // Gives the same answer as for an id that does not exist.
  if (!canRead(marker.readable, { origin, type })) throw createUnknownEntryError(origin, id);
  await propose(engine, order, marker, { origin, type, ids: [id] });
  return { count: 1, entries: [], others: [] };
}

const named = (entries: readonly FoundEntry[]): readonly MarkedEntry[] =>
  entries
    .slice(0, NAMED_ENTRIES)
    .map(({ id, type, origin, client, sequence }) => ({ id, type, origin, client, sequence }));

/** Skips entries that already have the mark, so that a request can be repeated. @throws HubError */
export async function markEntries(
  engine: LogEngine,
  hidden: ReadonlySet<number>,
  order: MarkRequest,
  marker: MarkAuthor,
  summary = new LogSummary(engine),
): Promise<MarkReport> {
  checkMarker(marker, order);
  const { mark, of } = order;
  if (changesFlag(mark)) return flag(engine, order, marker);
  const mayMark = ({ client }: FoundEntry): boolean => marker.own?.wrote(client) ?? true;
  const done = new Set<number>();
  const isDone = ({ sequence, isRedacted }: FoundEntry): boolean =>
    isRedacted || done.has(sequence) || (mark !== 'redacted' && hidden.has(sequence) === (mark === 'hidden'));
  // Somebody may share a new version meanwhile, but must not hold up the answer for ever.
  for (let rounds = 1; ; rounds++) {
    const found = await find({ engine, summary, marker }, of);
    if (found.length === 0) throw noEntries(of);
    const mine = found.filter(mayMark);
    if (mine.length === 0) {
      const why = 'Other people wrote this entry. They can take it back, or an operator: ctx hub redact';
      throw new HubError('forbidden', why);
    }
    const open = mine.filter((entry) => !isDone(entry));
    if (open.length === 0 || rounds > MAX_ROUNDS) {
      const report = {
        count: mine.length,
        entries: named(mine),
        others: named(found.filter((entry) => !mayMark(entry))),
      };
      if (mark !== 'redacted') return report;
      return { ...report, copies: named(await findCopiesOnHub({ engine, summary, marker }, found)) };
    }
    if (mark === 'redacted') marker.redacting?.(open.length);
    for (const about of marksFor(open)) await propose(engine, order, marker, about);
    for (const { sequence } of open) done.add(sequence);
  }
}

function noEntries({ origin, id, person }: Selection): HubError {
  if (id !== undefined) return createUnknownEntryError(origin ?? '', id);
  const whose = [origin && `of project ${origin}`, person && `by ${person}`].filter(Boolean).join(' ');
  return new HubError('invalid', `This hub has no entries ${whose}.`);
}

/** Repeats the marks of another log of this hub after a restore. @returns the number of marked entries */
export async function reapplyWithdrawals(engine: LogEngine, withdrawn: Withdrawn): Promise<number> {
  const found = (await scan(engine, {})).filter(({ isRedacted }) => !isRedacted);
  let count = 0;
  for (const mark of ['redacted', 'hidden'] as const) {
    const open = found.filter((entry) => withdrawn.get(entryKey(entry)) === mark);
    const order = { mark, reason: 'As before the restore', of: {} };
    for (const about of marksFor(open)) await propose(engine, order, OPERATOR, about);
    count += open.length;
  }
  return count;
}
