/**
 * Queries the local cache by number, ID, recency or search terms.
 *
 * The `entries` table has a row for each version, whose `newest` column is null unless a later version exists. `words`
 * is the full-text index, and `copied` lists the entries in the "export", the cache's copy as Markdown files.
 */

import { countFitting } from '../../base/count-fitting';
import { lazy } from '../../base/lazy';
import { hasRecordNumber, listPaddings } from '../../documents/records/number';
import { type EntryType, type StoredEntry, getTitle } from '../../model/entry/entry';
import type { EntryKind } from '../../model/entry/entry-kind';
import { mapEntryTypes } from '../../model/entry/entry-types';
import { parseStanding } from '../../model/entry/standing';
import type { DeclaredStage } from '../../model/fields/status';
import type { Cursor } from '../../model/protocol/log-line';
import { containsPhrases, STANDARD_LABELS } from '../../reading/search/field-labels';
import { OPTIONAL_BREAK, toTitleKey } from '../../reading/search/query';
import { MAX_PROJECT_SHARE } from '../../reading/search/rank';
import type { SearchFilter, CorpusStats, Query } from '../../reading/search/search';
import { MAX_CORRECTED_WORDS } from '../../reading/search/spelling';
import { toWordTerm } from '../../reading/search/terms';
import { splitWords } from '../../reading/search/words';
import type { SqlRow, Sqlite, SqlValue } from '../database/sqlite';
import { lookUpAlternatives } from './alternative-terms';
import { RECEIVED_TIME } from './feed-conditions';
import { joinWithOr, buildMatchExpression, lookUpTerms, quoteTerm, type TermLookup } from './full-text-index';
import { HEIRS_QUERY } from './partial-indexes';
import { REPLACING_CONDITION } from './schema';
import { parseStoredEntry } from './stored-line';

export interface CachedEntry {
  readonly entry: StoredEntry;
  /** The ID of the entry's newest version. */
  readonly newestId: string | undefined;
  readonly declaredStage: DeclaredStage | undefined;
}

export const CACHED_ENTRY_COLUMNS = 'line, newest, standing';

type EntryVersion = Pick<StoredEntry, 'id' | 'origin' | 'sequence' | 'supersedes'>;

/** Defines which cached entries a project sees. */
export interface CacheView {
  /** The sequence numbers of the project's own entries, which are read from its files instead. */
  readonly localSequences: readonly number[];
  /** The sequence numbers of the project's own shared rules. These rules are searchable, but aren't reported as new. */
  readonly localRuleSequences?: readonly number[];
  /** The part of `localSequences` that was sent from the project's folder, but is in none of its files or commits. */
  readonly unfiledSequences?: readonly number[];
  readonly types: readonly EntryType[];
  /** The projects whose entries must not crowd others out of a search's candidates. */
  readonly archivedProjects?: ReadonlySet<string>;
}

const toPlaceholders = (values: readonly unknown[]): string => values.map(() => '?').join(', ');

/**
 * Selects the versions of rules. Their IDs share a prefix, so the query reads only indexes. `;` is the character after
 * `:`, so the range has exactly the IDs that start with `rule:`.
 */
export const RULE_SEQUENCES = `select sequence from entries where id >= 'rule:' and id < 'rule;' union all
  select sequence from entries indexed by changes where supersedes is not null and supersedes glob 'rule:*'`;

/** Builds a condition that tells rules from conventions. For any other kind, the entry's type is enough. */
export function buildKindCondition(kind: EntryKind | undefined, column = 'sequence'): string {
  if (kind !== 'rule' && kind !== 'convention') return 'true';
  // The unary plus keeps SQLite from running the outer query once per rule.
  return `+${column} ${kind === 'rule' ? 'in' : 'not in'} (${RULE_SEQUENCES})`;
}

const NOT_LOCAL_CONDITION = 'sequence not in (select value from json_each(?))';
const buildViewCondition = ({ types }: CacheView): string =>
  `${NOT_LOCAL_CONDITION} and type in (${toPlaceholders(types)})`;
const getViewValues = ({ localSequences, types }: CacheView): readonly SqlValue[] => [
  JSON.stringify(localSequences),
  ...types,
];

export const toCachedEntry = ({ line, newest, standing }: SqlRow): CachedEntry => ({
  entry: parseStoredEntry(line),
  newestId: (newest as string | null) ?? undefined,
  declaredStage: parseStanding(standing),
});

/** Matches the versions that were written since a time, and the changes that arrived since then. It takes the time twice. */
const SINCE_CONDITION = `(written >= ? or (supersedes is not null and ${RECEIVED_TIME} >= ?))`;

/** Selects the newest entries of each type, which are the entries included in the export. */
const EXPORTED_ENTRIES = 'copied cross join entries using (sequence, type, origin)';

/**
 * Selects entries in log order.
 * @param includesOlder whether to include older entries that aren't in the export (see
 * {@link selectExportedSequences})
 */
export function selectNewestEntries(
  sql: Sqlite,
  view: CacheView,
  includesOlder = false,
  { project, since }: Pick<SearchFilter, 'project' | 'since'> = {},
): CachedEntry[] {
  const condition = `${buildViewCondition(view)} and ${SINCE_CONDITION}${project === undefined ? '' : ' and origin = ?'}`;
  const query = `select ${CACHED_ENTRY_COLUMNS} from ${includesOlder ? 'entries' : EXPORTED_ENTRIES} where ${condition} order by sequence`;
  const values = [...getViewValues(view), since ?? '', since ?? ''];
  if (project !== undefined) values.push(project);
  return sql.all(query, ...values).map(toCachedEntry);
}

/** Selects those of some versions that the view has, in log order. */
export function selectEntriesAt(sql: Sqlite, view: CacheView, sequences: readonly number[]): CachedEntry[] {
  const listed = '(select value sequence from json_each(?)) cross join entries using (sequence)';
  const query = `select ${CACHED_ENTRY_COLUMNS} from ${listed} where ${buildViewCondition(view)} order by sequence`;
  return sql.all(query, JSON.stringify(sequences), ...getViewValues(view)).map(toCachedEntry);
}

/** Whether there are entries that {@link selectNewestEntries} leaves out by default, other than older versions. */
export function hasOlderEntries(sql: Sqlite, view: CacheView): boolean {
  const exportedQuery = 'select 1 from copied where copied.type = entries.type and copied.sequence = entries.sequence';
  const query = `select 1 from entries where ${buildViewCondition(view)} and not exists (${exportedQuery}) and newest is null limit 1`;
  return sql.all(query, ...getViewValues(view)).length > 0;
}

/** Looks up the ID of an entry's newest version, given the ID of any version. */
export function selectNewestId(sql: Sqlite, { origin, id }: Pick<StoredEntry, 'origin' | 'id'>): string {
  const [row] = sql.all('select newest from entries where id = ? and +origin = ?', id, origin);
  return String(row?.['newest'] ?? id);
}

/** Selects the sequence numbers of a type's exported entries, in file order. Only newest versions are exported. */
export function selectExportedSequences(
  sql: Sqlite,
  { localSequences }: CacheView,
  type: EntryType,
): readonly number[] {
  const supersededQuery = `select 1 from entries indexed by replacing where ${REPLACING_CONDITION} and sequence = copied.sequence and newest > ''`;
  const sequencesQuery = `select sequence from copied where type = ? and ${NOT_LOCAL_CONDITION} and not exists (${supersededQuery}) order by sequence`;
  return selectSequences(sql, `from (${sequencesQuery})`, type, JSON.stringify(localSequences));
}

/** Selects entries as their stored JSON lines. */
export const selectLines = (sql: Sqlite, sequences: readonly number[]): readonly string[] =>
  sql
    .all('select line from json_each(?) cross join entries on sequence = value', JSON.stringify(sequences))
    .map(({ line }) => String(line));

/** Selects versions in the given order. */
export const selectRows = (sql: Sqlite, sequences: readonly number[]): CachedEntry[] =>
  sql
    .all(
      `select ${CACHED_ENTRY_COLUMNS} from json_each(?) cross join entries on sequence = value`,
      JSON.stringify(sequences),
    )
    .map(toCachedEntry);

/** Creates a function that returns an entry's 1-based line number in the export, or 0 if the entry isn't exported. */
export function createExportLineLookup(sql: Sqlite, view: CacheView): (entry: StoredEntry) => number {
  const lineNumbers = mapEntryTypes((type) =>
    lazy(() => new Map(selectExportedSequences(sql, view, type).map((sequence, index) => [sequence, index + 1]))),
  );
  return ({ type, sequence }) => {
    if (!view.types.includes(type)) return 0;
    return lineNumbers[type]().get(sequence) ?? 0;
  };
}

/**
 * Selects recent entries from each project in turn, newest first.
 * @param condition a SQL condition whose parameters are in `values`
 */
function selectNewestRoundRobin(
  sql: Sqlite,
  condition: string,
  values: readonly SqlValue[],
  limit: number,
): CachedEntry[] {
  const rankedQuery = `select sequence, row_number() over (partition by origin order by sequence desc) turn
    from entries where ${condition}`;
  const sequencesQuery = `select sequence from (${rankedQuery}) order by turn, sequence desc limit ?`;
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries where sequence in (${sequencesQuery}) order by sequence desc`;
  return sql.all(query, ...values, limit).map(toCachedEntry);
}

/** Whether a cursor is from another log than the cache's: its line has another digest, or it is beyond the end. */
function isFromOtherLog(sql: Sqlite, cursor: Cursor): boolean {
  const [cursorRow] = sql.all('select line from entries where sequence = ?', cursor.sequence);
  if (cursorRow !== undefined) return parseStoredEntry(cursorRow['line']).digest !== cursor.digest;
  const [lastRow] = sql.all('select max(sequence) last from entries');
  return Number(lastRow?.['last']) < cursor.sequence;
}

/**
 * Selects the newest versions after a cursor, from each project in turn.
 * @param reportedCursor the last position reported. If it's from another log, all entries are new.
 */
export function selectEntriesSince(
  sql: Sqlite,
  view: CacheView,
  reportedCursor: Cursor | undefined,
  limit: number,
): CachedEntry[] {
  const isCursorUsable = reportedCursor !== undefined && !isFromOtherLog(sql, reportedCursor);
  const afterSequence = isCursorUsable ? reportedCursor.sequence : 0;
  const newEntryCondition = `${buildViewCondition(view)} and sequence > ?`;
  const localSequences = [...view.localSequences, ...(view.localRuleSequences ?? [])];
  const values = [...getViewValues({ ...view, localSequences }), afterSequence];
  return selectNewestRoundRobin(sql, `${newEntryCondition} and newest is null`, values, limit);
}

/**
 * Selects the entries that match a reference. Numbers take precedence over IDs, so that an entry can't hijack another
 * entry's number.
 * @param reference a number, an ID or an ID prefix, optionally qualified with the project, as in `shop/0198a2`, or `*`
 * and the end of an ID
 */
export function selectEntriesByReference(sql: Sqlite, view: CacheView, reference: string): readonly CachedEntry[] {
  const [id = '', origin] = reference.split('/').reverse();
  const selectWhere = (condition: string, ...values: SqlValue[]): CachedEntry[] =>
    sql
      .all(
        `select ${CACHED_ENTRY_COLUMNS} from entries where ${condition} and ${buildViewCondition(view)}`,
        ...values,
        ...getViewValues(view),
      )
      .map(toCachedEntry)
      .filter(({ entry }) => origin === undefined || entry.origin === origin);
  // Given the choice, SQLite would use the index on `type`, and read every entry.
  const selectById = (condition: string, ...values: SqlValue[]): CachedEntry[] =>
    selectWhere(`sequence in (select sequence from entries indexed by by_id where ${condition})`, ...values);

  // A negative start makes `substr` count from the end of the ID.
  if (id.startsWith('*')) return selectById('substr(id, ?) = ?', 1 - id.length, id.slice(1));
  const numberMatches = /^\d{1,15}$/.test(id)
    ? selectWhere(`sequence in (select ? union all ${HEIRS_QUERY})`, Number(id), Number(id))
    : [];
  if (numberMatches.length > 0) return numberMatches;
  const exactMatches = selectWhere('id = ?', id);
  if (exactMatches.length > 0) return exactMatches;
  const prefixMatches = selectById('id >= ? and id < ?', id, `${id}\uFFFF`);
  if (prefixMatches.length > 0) return prefixMatches;
  // An entry keeps its first version's ID, even if that version is withheld.
  return selectWhere('sequence in (select sequence from entries indexed by changes where supersedes = ?)', id);
}

type EntryWithId = Pick<StoredEntry, 'id'>;

/**
 * Returns the IDs of any given entries whose ID is also used in another project.
 * @param localEntries the project's local entries
 */
export function selectAmbiguousIds(
  sql: Sqlite,
  view: CacheView,
  localEntries: readonly EntryWithId[],
  receivedEntries: readonly EntryWithId[],
) {
  // Find duplicate IDs using only the index.
  const duplicatesQuery =
    'select value from json_each(?) where (select count(*) from entries where entries.id = value) > 1';
  const receivedQuery = `select id from entries where id in (${duplicatesQuery}) group by id having count(distinct origin) > 1`;
  const localQuery =
    'select entries.id, sequence from json_each(?) cross join entries indexed by by_id on entries.id = value';
  const select = (query: string, entries: readonly EntryWithId[]): readonly SqlRow[] =>
    entries.length === 0 ? [] : sql.all(query, JSON.stringify(entries.map(({ id }) => id)));
  const localSequences = lazy(() => new Set(view.localSequences));
  const clashesWithLocal = select(localQuery, localEntries).filter(
    ({ sequence }) => !localSequences().has(Number(sequence)),
  );
  return new Set([...clashesWithLocal, ...select(receivedQuery, receivedEntries)].map(({ id }) => id));
}

/** Returns a query's only column, which is far quicker to pass as one JSON array than row by row. */
export function selectSequences(sql: Sqlite, clauses: string, ...values: readonly SqlValue[]): number[] {
  const [row] = sql.all(`select json_group_array(sequence) list ${clauses}`, ...values);
  return JSON.parse(String(row?.['list'])) as number[];
}

/** The entries that may belong to a project, because they have a matching origin or ID. */
interface PossiblyLocalEntries {
  /** The versions that have both. They are found in the indexes, because a project may have thousands. */
  readonly localSequences: readonly number[];
  readonly sameOriginVersions: readonly EntryVersion[];
  readonly sameIdEntries: readonly StoredEntry[];
}

export function selectPossiblyLocalEntries(
  sql: Sqlite,
  projectNames: readonly string[],
  ids: readonly string[],
  afterSequence: number,
): PossiblyLocalEntries {
  const byOrigin = `from entries indexed by by_origin where origin in (${toPlaceholders(projectNames)})`;
  const sameOrigin = selectSequences(sql, byOrigin, ...projectNames);
  const sameId = new Set(
    selectSequences(
      sql,
      'from json_each(?) cross join entries indexed by by_id on entries.id = value',
      JSON.stringify(ids),
    ),
  );

  // Split the project's versions by whether the ID matches too. That leaves only other projects' versions in `sameId`.
  const localSequences: number[] = [];
  const otherSequences: number[] = [];
  for (const sequence of sameOrigin) {
    const hasSameId = sameId.delete(sequence);
    if (sequence <= afterSequence) continue;
    if (hasSameId) localSequences.push(sequence);
    else otherSequences.push(sequence);
  }

  const versionsQuery =
    'select entries.id, origin, sequence, supersedes from json_each(?) cross join entries on sequence = value';
  return {
    localSequences,
    sameOriginVersions: sql.all(versionsQuery, JSON.stringify(otherSequences)).map(({ supersedes, ...row }) => ({
      ...(row as unknown as EntryVersion),
      ...(supersedes === null ? {} : { supersedes: String(supersedes) }),
    })),
    sameIdEntries: selectLines(sql, [...sameId]).map(parseStoredEntry),
  };
}

/** Selects one project's entries, excluding the given IDs. */
export function selectProjectEntries(sql: Sqlite, origin: string, excludedIds: ReadonlySet<string>): StoredEntry[] {
  const rows = sql.all('select sequence, id from entries where origin = ? order by sequence', origin);
  return rows
    .filter(({ id }) => !excludedIds.has(String(id)))
    .flatMap(({ sequence }) => sql.all('select line, supersedes from entries where sequence = ?', sequence ?? null))
    .map(({ line, supersedes }) => ({
      ...parseStoredEntry(line),
      // The line may name a version that was retracted later. The column skips that one.
      ...(typeof supersedes === 'string' && { supersedes }),
    }));
}

/** The minimum number of candidates scored per query. Scoring more candidates than this doesn't change the results. */
const MIN_CANDIDATES = 50;
/**
 * The number of candidates scored per requested hit. Extra candidates are needed because some are superseded and others
 * come from a project that has reached its quota.
 */
const CANDIDATES_PER_HIT = 3;
const getMaxCandidates = (limit: number): number =>
  Math.min(Math.max(MIN_CANDIDATES, limit * CANDIDATES_PER_HIT), Number.MAX_SAFE_INTEGER);
/** If a term occurs in more than this many entries, the term isn't selective and its matches are slow to rank. */
const MAX_SELECTIVE_COUNT = 15_000;
/** The maximum number of entries to rank that match only one search term. */
const MAX_RARE_COUNT = MAX_SELECTIVE_COUNT / 5;
/** The number of entries ranked per query. Each project's candidates are chosen from these entries. */
const RANKED_PER_QUERY = 300;
/**
 * The maximum number of ranking rounds. Each round excludes the projects that dominated the previous round's results.
 */
const MAX_ROUNDS = 3;

/**
 * Builds expressions that match any two of the terms. The terms are split in half recursively instead of being listed
 * as pairs, because SQLite reads a term again each time the expression mentions it.
 */
function matchAnyTwo(terms: readonly string[]): readonly string[] {
  if (terms.length < 2) return [];
  const middle = Math.floor(terms.length / 2);
  const halves = [terms.slice(0, middle), terms.slice(middle)];
  return [`(${halves.map(joinWithOr).join(' AND ')})`, ...halves.flatMap(matchAnyTwo)];
}

/**
 * Builds the match expressions for ranking, strictest first. An entry must contain a selective term, because common
 * terms alone make poor hits. Unless that term is very rare, the entry must also contain a second term, which counts
 * toward its rank. For example, if the terms from rarest to most common are zebra, look, error and response, the first
 * expression is `(zebra OR look OR error) AND (zebra OR (look AND error) OR response)`.
 */
function buildMatchExpressions(terms: readonly TermLookup[]): readonly string[] {
  const indexedTerms = terms.filter(({ count }) => count > 0).sort((a, b) => a.count - b.count);
  /**
   * Takes terms in order of rarity until their combined entry count would exceed `limit`. Always takes at least one.
   */
  const selectRarestTerms = (limit: number, startIndex = 0): string[] => {
    const remainingTerms = indexedTerms.slice(startIndex);
    const fittingCount = countFitting(remainingTerms, ({ count }) => count, limit);
    const rarestTerms = remainingTerms.filter(
      ({ count }, index) => index === 0 || (index < fittingCount && count < MAX_SELECTIVE_COUNT),
    );
    return rarestTerms.map(({ match }) => match);
  };

  const selectiveTerms = selectRarestTerms(MAX_SELECTIVE_COUNT);
  const commonTerms = selectRarestTerms(2 * MAX_SELECTIVE_COUNT, selectiveTerms.length);
  if (commonTerms.length === 0) return selectiveTerms.length === 0 ? [] : [joinWithOr(selectiveTerms)];

  const lowestCount = indexedTerms[0]?.count ?? 0;
  const rareTerms = lowestCount > MAX_RARE_COUNT ? [] : selectRarestTerms(MAX_RARE_COUNT);
  const pairs = matchAnyTwo(selectiveTerms.slice(rareTerms.length));
  const anySelective = joinWithOr(selectiveTerms);
  return [`${anySelective} AND ${joinWithOr([...rareTerms, ...pairs, ...commonTerms])}`, anySelective];
}

/** Builds the condition for the rows of the index that match an expression and pass the filter. */
function buildMatchCondition(
  expression: string,
  filter: SearchFilter,
  { localSequences }: CacheView,
  excludedProjects: readonly string[],
) {
  const { since, until } = filter;
  const values: SqlValue[] = [buildMatchExpression(expression, filter, excludedProjects)];
  let condition = `words match ? and ${buildKindCondition(filter.kind, 'rowid')}`;
  if (localSequences.length > 0) {
    condition += ' and rowid not in (select value from json_each(?))';
    values.push(JSON.stringify(localSequences));
  }
  if (since !== undefined || until !== undefined) {
    condition += ` and rowid in (select sequence from entries where ${SINCE_CONDITION} and written <= ?)`;
    // As text, '' sorts before every time, and '~' after.
    values.push(since ?? '', since ?? '', until ?? '~');
  }
  return { condition, values };
}

function hasCurrentMatch(sql: Sqlite, expression: string, filter: SearchFilter, view: CacheView): boolean {
  const { condition, values } = buildMatchCondition(expression, filter, view, []);
  const isCurrent = 'exists (select 1 from entries where sequence = words.rowid and newest is null)';
  return sql.all(`select 1 from words where ${condition} and ${isCurrent} limit 1`, ...values).length > 0;
}

/** Returns the best matches' sequence numbers as JSON. Ranking the matches accounts for most of a search's time. */
function rankMatches(
  sql: Sqlite,
  expression: string,
  filter: SearchFilter,
  view: CacheView,
  excludedProjects: string[],
  limit: number,
) {
  const { condition, values } = buildMatchCondition(expression, filter, view, excludedProjects);
  const rankingQuery = `select rowid sequence from words where ${condition} order by bm25(words, 2, 1, 1) limit ?`;
  const [row] = sql.all(
    `select json_group_array(sequence) ranked, count(*) n from (${rankingQuery})`,
    ...values,
    limit,
  );
  return { sequencesJson: String(row?.['ranked']), isComplete: Number(row?.['n']) < limit };
}

/**
 * Selects the top-ranked entries from the projects that haven't been excluded, and stops once it has enough entries.
 */
const TOP_RANKED_QUERY = `select sequence, origin from json_each(?) cross join entries on sequence = value
  where origin not in (select value from json_each(?)) limit ?`;

/**
 * Adds the best matches. If most of them come from a few projects, or some from archived ones, also adds the best matches
 * from other projects.
 */
function addBestMatches(
  sequences: Set<number>,
  sql: Sqlite,
  expression: string,
  filter: SearchFilter,
  view: CacheView,
  maxCandidates: number,
): void {
  const limit = Math.max(maxCandidates, RANKED_PER_QUERY);
  const excludedProjects: string[] = [];
  let ranking = rankMatches(sql, expression, filter, view, excludedProjects, limit);
  const { archivedProjects = new Set() } = view;

  for (let round = 0; round < MAX_ROUNDS;) {
    // Later rounds fill only the part of the results that is reserved for projects other than the dominant one.
    const count = round === 0 ? maxCandidates : Math.ceil((1 - MAX_PROJECT_SHARE) * maxCandidates);

    // Take the top rows from the ranking. If too few are left after the exclusions, rank again.
    const selectTopRows = (): readonly SqlRow[] =>
      sql.all(TOP_RANKED_QUERY, ranking.sequencesJson, JSON.stringify(excludedProjects), count);
    let topRows = selectTopRows();
    if (topRows.length < count && !ranking.isComplete) {
      ranking = rankMatches(sql, expression, filter, view, excludedProjects, limit);
      topRows = selectTopRows();
    }

    const countsByProject = new Map<string, number>();
    for (const { sequence, origin } of topRows as readonly EntryVersion[]) {
      sequences.add(sequence);
      countsByProject.set(origin, (countsByProject.get(origin) ?? 0) + 1);
    }

    // Stop if the matches have run out, or no project is crowding out the others.
    const dominantProjects = [...countsByProject]
      .filter(([, projectCount]) => projectCount > MAX_PROJECT_SHARE * count)
      .map(([origin]) => origin);
    const hasArchived = [...countsByProject.keys()].some((origin) => archivedProjects.has(origin));
    if (topRows.length < count || (dominantProjects.length === 0 && !hasArchived)) break;

    if (hasArchived) {
      // Archived entries rank last, so the round is repeated without them.
      excludedProjects.push(...archivedProjects);
    } else {
      excludedProjects.push(...dominantProjects);
      round++;
    }
  }
}

/** Builds an SQL expression for a text without some field labels. */
const withoutLabels = (text: string, labels: readonly string[]): string =>
  labels.reduce((expression, label) => `replace(${expression}, '**${label}**', '')`, text);

/**
 * Selects the best entries that have all terms outside their field labels. The index has the labels too, so the many
 * entries with a `**Status**` field would crowd out those about a status.
 */
function selectUnlabeledMatches(
  sql: Sqlite,
  { terms }: Query,
  lookups: readonly TermLookup[],
  filter: SearchFilter,
  view: CacheView,
  maxCandidates: number,
): number[] {
  const listTerms = (label: string): string[] =>
    splitWords(label)
      .map(toWordTerm)
      .filter((term) => terms.includes(term));
  const labels = STANDARD_LABELS.filter((label) => listTerms(label).length > 0);
  if (labels.length === 0) return [];
  const expression = lookups.map(({ match }) => match).join(' AND ');
  const { sequencesJson } = rankMatches(sql, expression, filter, view, [], MAX_SELECTIVE_COUNT);
  // A stem is a prefix of its word, except that a final "y" becomes "i", as in "summari". So leave that letter out.
  const patterns = [...new Set(labels.flatMap(listTerms))].map((term) => `%${term.replace(/i$/, '')}%`);
  const conditions = patterns.map(() => `${withoutLabels("line ->> 'content'", labels)} like ?`);
  const query = `select sequence from json_each(?) cross join entries on sequence = value
    where ${conditions.join(' and ')} limit ?`;
  return sql.all(query, sequencesJson, ...patterns, maxCandidates).map(({ sequence }) => Number(sequence));
}

/**
 * Limits on the number and length of LIKE patterns, which SQLite restricts. The patterns only narrow the candidates, so
 * the start of a long phrase is enough.
 */
const MAX_LIKE_PATTERNS = 50;
const MAX_LIKE_LENGTH = 200;

/** Converts the source of a regular expression for a literal text to a pattern that finds the text in JSON. */
function toLikePattern(source: string): string {
  const text = source.replaceAll(OPTIONAL_BREAK, '').replaceAll(/\\(.)/g, '$1').slice(0, MAX_LIKE_LENGTH);
  const jsonEscaped = text.replaceAll(/["\\]/g, '\\$&');
  const likeEscaped = jsonEscaped.replaceAll(/[!%_]/g, '!$&');
  // LIKE ignores case only for ASCII, so other letters become wildcards.
  const pattern = likeEscaped.replaceAll(/[^ -~\p{S}]/gu, '%');
  return `%${pattern}%`;
}

/**
 * Finds entries that contain every part of the search phrases as a substring. This requires a full scan, so it runs
 * last.
 */
function selectPhraseMatches(sql: Sqlite, { phrases }: Query, view: CacheView, maxCandidates: number): CachedEntry[] {
  const parts = new Set(phrases.flatMap(({ source }) => source.split(String.raw`\s+`)));
  const likePatterns = [...parts].slice(0, MAX_LIKE_PATTERNS).map(toLikePattern);
  const labels = STANDARD_LABELS.filter((label) =>
    phrases.some(({ source }) => label.toLowerCase().includes(source.toLowerCase())),
  );
  const text = withoutLabels('line', labels);
  const likeConditions = likePatterns.map(() => `and ${text} like ? escape '!'`).join(' ');
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries where ${buildViewCondition(view)} ${likeConditions}
    order by sequence desc limit ?`;
  return sql.all(query, ...getViewValues(view), ...likePatterns, maxCandidates).map(toCachedEntry);
}

/** Counts the results outside the cache that have a term, up to a limit. */
type MatchCounter = (term: string, limit: number) => number;

/**
 * Adds the best matches for the possible completions and respellings of each word that matches nothing. If there are few
 * results, also adds those for the completions of the last word. The ranking decides which spellings are real.
 */
function addAlternativeMatches(
  sequences: Set<number>,
  sql: Sqlite,
  { terms, words = [] }: Query,
  lookups: readonly TermLookup[],
  filter: SearchFilter,
  view: CacheView,
  countOtherMatches: MatchCounter,
): Pick<CorpusStats, 'knownTerms' | 'alternativeFrequencies'> {
  const { limit = Infinity } = filter;

  const unmatchedWords = words.filter(({ term }) => {
    if (countOtherMatches(term, 1) > 0) return false;
    const lookup = lookups[terms.indexOf(term)];
    return lookup === undefined || lookup.count === 0 || !hasCurrentMatch(sql, lookup.match, filter, view);
  });
  const matchedWords = words.filter((word) => !unmatchedWords.includes(word));
  const hasFewResults = (term: string): boolean =>
    sequences.size < getMaxCandidates(limit) && countOtherMatches(term, limit) < limit;
  const lastWords = matchedWords.filter(({ isLast, term }) => isLast && hasFewResults(term));

  const typedMatches = lookups.filter(({ count }) => count > 0 && count < MAX_RARE_COUNT).map(({ match }) => match);
  const alternativeFrequencies = new Map<string, number>();
  for (const word of [...unmatchedWords.slice(-MAX_CORRECTED_WORDS), ...lastWords]) {
    const alternatives = lookUpAlternatives(sql, word, lastWords.includes(word));
    if (alternatives === undefined) continue;
    for (const [term, count] of alternatives.counts) alternativeFrequencies.set(term, count);
    // The second part matches the same entries, and lets the other words count toward the rank.
    const expression = `${alternatives.match} AND ${joinWithOr([alternatives.match, ...typedMatches])}`;
    addBestMatches(sequences, sql, expression, filter, view, getMaxCandidates(limit));
  }

  return { knownTerms: new Set(matchedWords.map(({ term }) => term)), alternativeFrequencies };
}

/** Selects the records that a query names by number. Many entries contain a small number, so ranking could miss them. */
function selectNumberedRecords(sql: Sqlite, { numbers = [] }: Query, filter: SearchFilter, view: CacheView): number[] {
  const includesDecisions = filter.types === undefined || filter.types.includes('decision');
  if (numbers.length === 0 || !includesDecisions) return [];
  const expression = joinWithOr(numbers.flatMap(listPaddings).map(quoteTerm));
  const { condition, values } = buildMatchCondition(expression, { ...filter, types: ['decision'] }, view, []);
  return sql
    .all(`select line from entries where sequence in (select rowid from words where ${condition})`, ...values)
    .map(({ line }) => parseStoredEntry(line))
    .filter(({ content }) => hasRecordNumber(content, numbers))
    .map(({ sequence }) => sequence);
}

const MAX_TITLE_MATCHES = 500;

/** Selects the entries whose title is the query. A long record can rank far below others that repeat its title's words. */
function selectTitledEntries(
  sql: Sqlite,
  { titleKey }: Query,
  lookups: readonly TermLookup[],
  filter: SearchFilter,
  view: CacheView,
): number[] {
  const matches = lookups.filter(({ count }) => count !== 0).map(({ match }) => match);
  if (titleKey === undefined || matches.length === 0) return [];
  const { condition, values } = buildMatchCondition(`(telling : (${matches.join(' AND ')}))`, filter, view, []);
  const query = `select sequence, substr(line ->> 'content', 1, 500) start from entries
    where sequence in (select rowid from words where ${condition} order by rowid desc limit ${MAX_TITLE_MATCHES})`;
  return sql
    .all(query, ...values)
    .filter(({ start }) => toTitleKey(getTitle(String(start))) === titleKey)
    .map(({ sequence }) => Number(sequence));
}

/**
 * Selects the candidates to score for a query, along with each term's document frequency. It starts with the index's
 * best matches, and then adds what that ranking can miss: matches outside field labels, records named by number, exact
 * titles, other spellings, and quoted phrases.
 */
export function selectSearchCandidates(
  sql: Sqlite,
  searchQuery: Query,
  filter: SearchFilter,
  view: CacheView,
  countOtherMatches: MatchCounter = () => 0,
) {
  const { phrases } = searchQuery;
  const terms = lookUpTerms(sql, searchQuery.terms);
  const documentFrequencies = terms.map(({ count }) => count);
  const visibleTypes = filter.types?.filter((type) => view.types.includes(type)) ?? view.types;
  const viewFilter = { ...filter, types: visibleTypes };
  const { limit = Infinity } = filter;
  const maxCandidates = getMaxCandidates(limit);

  // Start with the index's best matches. A looser expression is tried only if the stricter one finds too few.
  const bestSequences = new Set<number>();
  for (const expression of buildMatchExpressions(terms)) {
    if (bestSequences.size >= maxCandidates) break;
    addBestMatches(bestSequences, sql, expression, viewFilter, view, maxCandidates);
  }

  // Add the entries that the ranking can miss.
  for (const sequence of selectUnlabeledMatches(sql, searchQuery, terms, viewFilter, view, maxCandidates))
    bestSequences.add(sequence);
  for (const sequence of selectNumberedRecords(sql, searchQuery, viewFilter, view)) bestSequences.add(sequence);
  for (const sequence of selectTitledEntries(sql, searchQuery, terms, viewFilter, view)) bestSequences.add(sequence);
  const wordStats = addAlternativeMatches(bestSequences, sql, searchQuery, terms, viewFilter, view, countOtherMatches);

  const candidates = sql
    .all(
      `select ${CACHED_ENTRY_COLUMNS} from entries where sequence in (select value from json_each(?))`,
      JSON.stringify([...bestSequences]),
    )
    .map(toCachedEntry);

  // Scan for quoted phrases only if too few of the candidates have them.
  const countPhraseMatches = (): number =>
    candidates.filter(({ entry }) => containsPhrases(entry.content, phrases)).length;
  if (phrases.length > 0 && countPhraseMatches() < limit) {
    const candidateSequences = new Set(candidates.map(({ entry }) => entry.sequence));
    const phraseMatches = selectPhraseMatches(sql, searchQuery, view, maxCandidates);
    candidates.push(...phraseMatches.filter(({ entry }) => !candidateSequences.has(entry.sequence)));
  }

  const [totals] = sql.all('select entries, length from totals');
  const corpusStats: CorpusStats = {
    entries: Number(totals?.['entries']),
    length: Number(totals?.['length']),
    documentFrequencies,
    ...wordStats,
  };
  return { candidates, corpusStats };
}
