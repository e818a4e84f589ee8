/** Queries the local cache by number, ID, recency or search terms. */
import type { EntryType, StoredEntry } from '../../entry/entry';
import type { EntryKind } from '../../entry/entry-kind';
import type { Cursor } from '../../protocol/log-line';
import type { EntryStatus } from '../../entry/status';
import type { SearchFilter, CorpusStats, Query } from '../../search/search';
import type { SqlRow, Sqlite, SqlValue } from '../database/sqlite';
import { joinWithOr, buildMatchExpression, lookUpTerms, type TermLookup } from './full-text-index';
import { parseStoredEntry } from './entry-cache';
import { REPLACING_CONDITION } from './schema';

export interface CachedEntry {
  readonly entry: StoredEntry;
  /** The ID of the entry's newest version. */
  readonly newest: string | undefined;
  readonly standing: EntryStatus | undefined;
}

const FOUND = 'line, newest, standing';

type Versioned = Pick<StoredEntry, 'id' | 'origin' | 'sequence' | 'supersedes'>;

/** Defines which cached entries a project sees. */
export interface CacheView {
  /** The sequence numbers of the project's own entries, which are read from its files instead. */
  readonly own: readonly number[];
  /** The sequence numbers of the project's own shared rules. These rules are searchable, but aren't reported as new. */
  readonly ownRules?: readonly number[];
  readonly types: readonly EntryType[];
}

const list = (values: readonly unknown[]): string => values.map(() => '?').join(', ');

/** Selects the versions of rules. Their IDs share a prefix, so the query reads only indexes. */
export const RULE_SEQUENCES = `select sequence from entries where id >= 'rule:' and id < 'rule;' union all
  select sequence from entries indexed by changes where supersedes is not null and supersedes glob 'rule:*'`;

/** Builds a condition that tells rules from conventions. For any other kind, the entry's type is enough. */
export function buildKindCondition(kind: EntryKind | undefined, column = 'sequence'): string {
  if (kind !== 'rule' && kind !== 'convention') return 'true';
  // The unary plus keeps SQLite from running the outer query once per rule.
  return `+${column} ${kind === 'rule' ? 'in' : 'not in'} (${RULE_SEQUENCES})`;
}

const NOT_OWN = 'sequence not in (select value from json_each(?))';
const seen = ({ types }: CacheView): string => `${NOT_OWN} and type in (${list(types)})`;
const seenValues = ({ own, types }: CacheView): readonly SqlValue[] => [JSON.stringify(own), ...types];

const foundIn = ({ line, newest, standing }: SqlRow): CachedEntry => ({
  entry: parseStoredEntry(line),
  newest: (newest as string | null) ?? undefined,
  standing: (standing as EntryStatus | null) ?? undefined,
});

/** Selects the newest entries of each type, which are the entries included in the export. */
const COPIED = 'copied cross join entries using (sequence, type, origin)';

/**
 * Selects entries in log order.
 * @param isAll whether to include older entries that aren't in the export (see {@link selectExportedSequences})
 */
export function selectNewestEntries(sql: Sqlite, view: CacheView, isAll = false): CachedEntry[] {
  const text = `select ${FOUND} from ${isAll ? 'entries' : COPIED} where ${seen(view)} order by sequence`;
  return sql.all(text, ...seenValues(view)).map(foundIn);
}

/** Whether there are entries that {@link selectNewestEntries} leaves out by default, other than older versions. */
export function hasArchivedEntries(sql: Sqlite, view: CacheView): boolean {
  const isCopied = 'select 1 from copied where copied.type = entries.type and copied.sequence = entries.sequence';
  const text = `select 1 from entries where ${seen(view)} and not exists (${isCopied}) and newest is null limit 1`;
  return sql.all(text, ...seenValues(view)).length > 0;
}

/** Selects the newest version of each entry that replaces another entry. */
export function selectReplacingEntries(sql: Sqlite, view: CacheView): CachedEntry[] {
  const text = `select ${FOUND} from entries indexed by replacing where ${REPLACING_CONDITION} and newest is null`;
  return sql.all(`${text} and ${seen(view)} order by sequence`, ...seenValues(view)).map(foundIn);
}

/** Looks up the ID of an entry's newest version, given the ID of any version. */
export function selectNewestId(sql: Sqlite, { origin, id }: Pick<StoredEntry, 'origin' | 'id'>): string {
  const [row] = sql.all('select newest from entries where id = ? and +origin = ?', id, origin);
  return String(row?.['newest'] ?? id);
}

/** Selects the sequence numbers of a type's exported entries, in file order. Only newest versions are exported. */
export function selectExportedSequences(sql: Sqlite, { own }: CacheView, type: EntryType): readonly number[] {
  const older = `select 1 from entries indexed by replacing where ${REPLACING_CONDITION} and sequence = copied.sequence and newest > ''`;
  const copied = `select sequence from copied where type = ? and ${NOT_OWN} and not exists (${older}) order by sequence`;
  const [row] = sql.all(`select json_group_array(sequence) all_of_type from (${copied})`, type, JSON.stringify(own));
  return JSON.parse(String(row?.['all_of_type'])) as readonly number[];
}

/** Selects entries as their stored JSON lines. */
export const selectLines = (sql: Sqlite, sequences: readonly number[]): readonly string[] =>
  sql
    .all('select line from json_each(?) cross join entries on sequence = value', JSON.stringify(sequences))
    .map(({ line }) => String(line));

/** Creates a function that returns an entry's 1-based line number in the export, or 0 if the entry isn't exported. */
export function createExportLineLookup(sql: Sqlite, view: CacheView): (entry: StoredEntry) => number {
  const lines = view.types.flatMap((type) =>
    selectExportedSequences(sql, view, type).map((each, at) => [each, at + 1] as const),
  );
  const places = new Map(lines);
  return ({ sequence }) => places.get(sequence) ?? 0;
}

/**
 * Selects recent entries from each project in turn, newest first.
 * @param which a SQL condition whose parameters are in `values`
 */
function selectNewestRoundRobin(sql: Sqlite, which: string, values: readonly SqlValue[], limit: number): StoredEntry[] {
  const turns = `select sequence, row_number() over (partition by origin order by sequence desc) turn
    from entries where ${which}`;
  const chosen = `select sequence from (${turns}) order by turn, sequence desc limit ?`;
  const text = `select line from entries where sequence in (${chosen}) order by sequence desc`;
  return sql.all(text, ...values, limit).map(({ line }) => parseStoredEntry(line));
}

export const selectNewestPerProject = (sql: Sqlite, view: CacheView, limit: number): StoredEntry[] =>
  selectNewestRoundRobin(sql, seen(view), seenValues(view), limit);

export interface NewEntries {
  /**
   * The new entries, excluding superseded versions. They are selected in the same way as in
   * {@link selectNewestPerProject}.
   */
  readonly entries: readonly StoredEntry[];
  /** The total number of new entries. */
  readonly count: number;
}

/**
 * Selects entries after a cursor.
 * @param told the last position reported. If it's from another log, all entries are new.
 */
export function selectEntriesSince(sql: Sqlite, view: CacheView, told: Cursor | undefined, limit: number): NewEntries {
  const last = told && sql.all('select line from entries where sequence = ?', told.sequence)[0];
  const [end] = sql.all('select max(sequence) last from entries');
  const isOther =
    last === undefined
      ? Number(end?.['last']) < (told?.sequence ?? 0)
      : parseStoredEntry(last['line']).digest !== told?.digest;
  const after = isOther ? 0 : (told?.sequence ?? 0);
  const news = `${seen(view)} and sequence > ?`;
  const values = [...seenValues({ ...view, own: [...view.own, ...(view.ownRules ?? [])] }), after];
  const count = Number(sql.all(`select count(*) n from entries where ${news}`, ...values)[0]?.['n']);
  return { entries: selectNewestRoundRobin(sql, `${news} and newest is null`, values, limit), count };
}

/**
 * Selects the entries that match a reference. Numbers take precedence over IDs, so that an entry can't hijack another
 * entry's number.
 * @param named a number, an ID or an ID prefix, optionally qualified with the project, as in `shop/0198a2`
 */
export function selectEntriesByReference(sql: Sqlite, view: CacheView, named: string): readonly CachedEntry[] {
  const [id = '', origin] = named.split('/').reverse();
  const find = (what: string, ...values: SqlValue[]): CachedEntry[] =>
    sql
      .all(`select ${FOUND} from entries where ${what} and ${seen(view)}`, ...values, ...seenValues(view))
      .map(foundIn)
      .filter(({ entry }) => origin === undefined || entry.origin === origin);
  const byNumber = /^\d{1,15}$/.test(id) ? find('sequence = ?', Number(id)) : [];
  if (byNumber.length > 0) return byNumber;
  const exact = find('id = ?', id);
  return exact.length > 0 ? exact : find('id >= ? and id < ?', id, `${id}\uFFFF`);
}

type Named = Pick<StoredEntry, 'id'>;

/**
 * Returns the IDs of any given entries whose ID is also used in another project.
 * @param own the project's local entries
 */
export function selectAmbiguousIds(sql: Sqlite, view: CacheView, own: readonly Named[], received: readonly Named[]) {
  // Find duplicate IDs using only the index.
  const twice = 'select value from json_each(?) where (select count(*) from entries where entries.id = value) > 1';
  const text = `select id from entries where id in (select value from json_each(?)) and ${NOT_OWN} union
    select id from entries where id in (${twice}) group by id having count(distinct origin) > 1`;
  const [ownIds = '', ids = ''] = [own, received].map((all) => JSON.stringify(all.map(({ id }) => id)));
  return new Set(sql.all(text, ownIds, JSON.stringify(view.own), ids).map(({ id }) => id));
}

/** Selects entries that may belong to the project, because they have a matching origin or ID. */
export function selectPossiblyLocalEntries(
  sql: Sqlite,
  names: readonly string[],
  ids: readonly string[],
  after: number,
): { readonly named: readonly Versioned[]; readonly others: readonly StoredEntry[] } {
  const named = `select id, origin, sequence, supersedes from entries where origin in (${list(names)}) and sequence > ? order by sequence`;
  const others = `select line from entries where id in (select value from json_each(?)) and origin not in (${list(names)})`;
  return {
    named: sql.all(named, ...names, after).map(({ supersedes, ...row }) => ({
      ...(row as unknown as Versioned),
      ...(supersedes === null ? {} : { supersedes: String(supersedes) }),
    })),
    others: sql.all(others, JSON.stringify(ids), ...names).map(({ line }) => parseStoredEntry(line)),
  };
}

/** Selects one project's entries, excluding the given IDs. */
export function selectProjectEntries(sql: Sqlite, origin: string, without: ReadonlySet<string>): StoredEntry[] {
  const found = sql.all('select sequence, id from entries where origin = ? order by sequence', origin);
  return found
    .filter(({ id }) => !without.has(String(id)))
    .flatMap(({ sequence }) => sql.all('select line from entries where sequence = ?', sequence ?? null))
    .map(({ line }) => parseStoredEntry(line));
}

/** The minimum number of candidates scored per query. Scoring more candidates than this doesn't change the results. */
const MIN_SCORED = 50;
/**
 * The number of candidates scored per requested hit. Extra candidates are needed because some are superseded and others
 * come from a project that has reached its quota.
 */
const SCORED_FOR_A_HIT = 3;
/** If a term occurs in more than this many entries, the term isn't selective and its matches are slow to rank. */
const MANY = 15_000;
/** The maximum number of entries to rank that match only one search term. */
const FEW = MANY / 5;
/** The number of entries ranked per query. Each project's candidates are chosen from these entries. */
const RANKED = 300;
/**
 * The maximum number of ranking rounds. Each round excludes the projects that dominated the previous round's results.
 */
const ROUNDS = 3;

/**
 * Builds expressions that match any two of the terms. The terms are split in half recursively instead of being listed
 * as pairs, because SQLite reads a term again each time the expression mentions it.
 */
function twoOf(terms: readonly string[]): readonly string[] {
  if (terms.length < 2) return [];
  const halves = [terms.slice(0, terms.length >> 1), terms.slice(terms.length >> 1)];
  return [`(${halves.map(joinWithOr).join(' AND ')})`, ...halves.flatMap(twoOf)];
}

/**
 * Builds the match expressions for ranking, strictest first. An entry must contain a selective term, because common
 * terms alone make poor hits. Unless that term is very rare, the entry must also contain a second term, which counts
 * toward its rank. For example, if the terms from rarest to most common are zebra, look, error and response, the first
 * expression is `(zebra OR look OR error) AND (zebra OR (look AND error) OR response)`.
 */
function matchesFor(terms: readonly TermLookup[]): readonly string[] {
  const known = terms.filter(({ count }) => count > 0).sort((a, b) => a.count - b.count);
  /**
   * Takes terms in order of rarity until their combined entry count would exceed `limit`. Always takes at least one.
   */
  const rarest = (limit: number, from = 0): string[] => {
    let sum = 0;
    const some = known.slice(from).filter(({ count }, at) => ((sum += count) <= limit && count < MANY) || at === 0);
    return some.map(({ match }) => match);
  };
  const telling = rarest(MANY);
  const common = rarest(2 * MANY, telling.length);
  if (common.length === 0) return telling.length === 0 ? [] : [joinWithOr(telling)];
  const rare = (known[0]?.count ?? 0) > FEW ? [] : rarest(FEW);
  return [
    `${joinWithOr(telling)} AND ${joinWithOr([...rare, ...twoOf(telling.slice(rare.length)), ...common])}`,
    joinWithOr(telling),
  ];
}

/** Returns the best matches' sequence numbers as JSON. Ranking the matches accounts for most of a search's time. */
function rank(sql: Sqlite, match: string, filter: SearchFilter, { own }: CacheView, without: string[], limit: number) {
  const { since, until } = filter;
  const values: SqlValue[] = [buildMatchExpression(match, filter, without)];
  let which = `words match ? and ${buildKindCondition(filter.kind, 'rowid')}`;
  if (own.length > 0) {
    which += ' and rowid not in (select value from json_each(?))';
    values.push(JSON.stringify(own));
  }
  if (since !== undefined || until !== undefined) {
    which += ' and rowid in (select sequence from entries where written between ? and ?)';
    values.push(since ?? '', until ?? '~');
  }
  const best = `select rowid sequence from words where ${which} order by bm25(words, 2, 1, 1) limit ?`;
  const [row] = sql.all(`select json_group_array(sequence) ranked, count(*) n from (${best})`, ...values, limit);
  return { sequences: String(row?.['ranked']), isAll: Number(row?.['n']) < limit };
}

/**
 * Selects the top-ranked entries from the projects that haven't been excluded, and stops once it has enough entries.
 */
const FIRST_OF = `select sequence, origin from json_each(?) cross join entries on sequence = value
  where origin not in (select value from json_each(?)) limit ?`;

/** Adds the best matches. If most of them come from a few projects, also adds the best matches from other projects. */
function addFairlyBest(
  found: Set<number>,
  sql: Sqlite,
  match: string,
  filter: SearchFilter,
  view: CacheView,
  room: number,
): void {
  const limit = Math.max(room, RANKED);
  const without: string[] = [];
  let ranked = rank(sql, match, filter, view, without, limit);
  for (let round = 0; round < ROUNDS; round++) {
    const others = (): readonly SqlRow[] => sql.all(FIRST_OF, ranked.sequences, JSON.stringify(without), room);
    let best = others();
    if (best.length < room && !ranked.isAll) {
      ranked = rank(sql, match, filter, view, without, limit);
      best = others();
    }
    const counts = new Map<string, number>();
    for (const { sequence, origin } of best as readonly Versioned[]) {
      found.add(sequence);
      counts.set(origin, (counts.get(origin) ?? 0) + 1);
    }
    const busy = [...counts].filter(([, count]) => count > room / 3).map(([origin]) => origin);
    if (best.length < room || busy.length === 0) break;
    without.push(...busy);
  }
}

/**
 * Finds entries that contain every part of the search phrases as a substring. This requires a full scan, so it runs
 * last.
 */
function withPhrases(sql: Sqlite, { phrases }: Query, view: CacheView, room: number): CachedEntry[] {
  const parts = phrases.flatMap(({ source }) => source.split(String.raw`\s+`));
  // LIKE ignores case only for ASCII, and JSON escapes some characters, so replace non-ASCII and escaped characters
  // with wildcards.
  const plain = parts.map((part) => part.replaceAll(/[^ -~]|[\\"%_]./gu, '%'));
  const text = `select ${FOUND} from entries where ${seen(view)} ${plain.map(() => 'and line like ?').join(' ')}
    order by sequence desc limit ?`;
  return sql.all(text, ...seenValues(view), ...plain.map((part) => `%${part}%`), room).map(foundIn);
}

/** Selects the candidates to score for a query, along with each term's document frequency. */
export function selectSearchCandidates(sql: Sqlite, question: Query, filter: SearchFilter, view: CacheView) {
  const { phrases } = question;
  const terms = lookUpTerms(sql, question.terms);
  const holding = terms.map(({ count }) => count);
  const wanted = { ...filter, types: filter.types?.filter((type) => view.types.includes(type)) ?? view.types };
  const { limit = Infinity } = filter;
  const room = Math.min(Math.max(MIN_SCORED, limit * SCORED_FOR_A_HIT), Number.MAX_SAFE_INTEGER);
  const best = new Set<number>();
  for (const match of matchesFor(terms)) if (best.size < room) addFairlyBest(best, sql, match, wanted, view, room);
  const found = sql
    .all(`select ${FOUND} from entries where sequence in (select value from json_each(?))`, JSON.stringify([...best]))
    .map(foundIn);
  const isWritten = ({ entry }: CachedEntry): boolean => phrases.every((phrase) => phrase.test(entry.content));
  if (phrases.length > 0 && found.filter(isWritten).length < limit) {
    const known = new Set(found.map(({ entry }) => entry.sequence));
    found.push(...withPhrases(sql, question, view, room).filter(({ entry }) => !known.has(entry.sequence)));
  }
  const [totals] = sql.all('select entries, length from totals');
  const others: CorpusStats = { entries: Number(totals?.['entries']), length: Number(totals?.['length']), holding };
  return { found, others };
}
