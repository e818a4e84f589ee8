/** Scores entries with BM25, then selects and orders the results. Loads only as many entries as needed. */
import { type EntryType, type Flag, getTitle } from '../entry/entry';
import { type EntryKind, getEntryKind, getPreviewText } from '../entry/entry-kind';
import { type EntryStatus, getEntryStatus } from '../entry/status';
import type { Query, TermFinder } from './query';
import { splitWords } from './words';

/** The entry fields that search uses. */
export interface Searchable {
  readonly id: string;
  readonly type: EntryType;
  readonly supersedes?: string | undefined;
  /** The first line is the title. */
  readonly content: string;
  /** The source project. Absent for local entries. */
  readonly origin?: string | undefined;
  /** A date or timestamp that starts with `YYYY-MM-DD`. */
  readonly date?: string | undefined;
  readonly section?: string | undefined;
  readonly tags?: readonly string[];
  /** The ID of the newest version. */
  readonly superseded_by?: string | undefined;
  /** The cached status, if known. See `getEntryStatus`. */
  readonly standing?: EntryStatus | undefined;
  /** Set if a user flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
}

export interface SearchFilter {
  readonly types?: readonly EntryType[] | undefined;
  /** Unlike `types`, this tells rules from conventions. */
  readonly kind?: EntryKind | undefined;
  readonly project?: string | undefined;
  /** Limits results to these projects. */
  readonly origins?: ReadonlySet<string> | undefined;
  /** Limits results to this date (`YYYY-MM-DD`) or later. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** Include superseded versions, which rank lower. */
  readonly superseded?: boolean | undefined;
  readonly limit?: number | undefined;
  /**
   * The minimum fraction of the query's weight that an entry must match, from 0 to 1. The default suits ordinary
   * queries.
   */
  readonly floor?: number | undefined;
}

export interface Hit<E> {
  readonly entry: E;
  /** The relevance score. Scores are comparable only within one result set. */
  readonly score: number;
  /** The line that best matches the query. */
  readonly line: string;
}

export interface Candidate {
  readonly place: number;
  readonly score: number;
}

/** The number of hits per round. */
const TURN = 10;
/** The maximum number of hits per project in each round, so that a busy project doesn't crowd out the rest. */
const MAX_PER_PROJECT = 4;
/** Discounts each additional hit from a project, so that equally good hits are spread across projects. */
const FURTHER_FACTOR = 0.95;
/** Discounts obsolete entries, which are still useful but should rank below current ones. */
const PAST_FACTOR = 0.5;

/** Returns the searchable text outside an entry's content: its project, section and tags. */
export const getSearchLabels = ({ origin = '', section = '', tags = [] }: Searchable): string =>
  [origin, section, ...tags].join(' ');

function passes(entry: Searchable, phrases: readonly RegExp[], filter: SearchFilter): boolean {
  const { types, kind, project, origins, since, superseded = false } = filter;
  if (types?.includes(entry.type) === false) return false;
  if (kind !== undefined && getEntryKind(entry) !== kind) return false;
  if (project !== undefined && entry.origin !== project) return false;
  if (origins?.has(entry.origin ?? '') === false) return false;
  if (since !== undefined && (entry.date ?? '') < since) return false;
  if (!superseded && entry.superseded_by !== undefined) return false;
  if (phrases.length === 0) return true;
  const text = `${entry.content}\n${getSearchLabels(entry)}`;
  return phrases.every((phrase) => phrase.test(text));
}

interface Loaded<E> {
  readonly entry: E;
  readonly score: number;
}

/** A queue of one project's current or obsolete entries, highest score first. */
interface Line<E> {
  readonly origin: string | undefined;
  readonly loaded: Loaded<E>[];
  /** The number of entries already returned. */
  gone: number;
}

interface Next<E> extends Loaded<E> {
  readonly line: Line<E>;
}

/** Returns the best eligible entry. `before` holds each project's hit count in the current round. */
function nextOf<E>(lines: Iterable<Line<E>>, before: ReadonlyMap<string | undefined, number>): Next<E> | undefined {
  let found: Next<E> | undefined;
  for (const line of lines) {
    const ofProject = before.get(line.origin) ?? 0;
    const first = line.loaded[line.gone];
    if (first === undefined || ofProject >= MAX_PER_PROJECT) continue;
    const score = first.score * FURTHER_FACTOR ** ofProject;
    if (score > (found?.score ?? -1)) found = { line, entry: first.entry, score };
  }
  return found;
}

/**
 * Yields entries in rank order. Entries are loaded lazily and queued per project, so if one project has a very large
 * number of matches, the only extra cost is loading them.
 */
function* inOrder<E extends Searchable>(
  candidates: readonly Candidate[],
  load: (place: number) => E | undefined,
): Generator<Loaded<E>> {
  const queue = candidates.toSorted((a, b) => a.score - b.score || b.place - a.place);
  const lines = new Map<string, Line<E>>();
  const before = new Map<string | undefined, number>();
  let count = 0;
  for (;;) {
    const next = nextOf(lines.values(), before);
    const unread = queue.at(-1);
    if (unread !== undefined && unread.score > (next?.score ?? -1)) {
      queue.pop();
      const entry = load(unread.place);
      if (entry === undefined) continue;
      const past = getEntryStatus(entry) === 'past' || entry.flag !== undefined;
      const key = `${past} ${entry.origin ?? ''}`;
      const line = lines.get(key) ?? { origin: entry.origin, loaded: [], gone: 0 };
      lines.set(key, line);
      line.loaded.push({ entry, score: unread.score * (past ? PAST_FACTOR : 1) });
    } else if (next !== undefined) {
      yield next;
      next.line.gone++;
      before.set(next.line.origin, (before.get(next.line.origin) ?? 0) + 1);
      if (++count % TURN === 0) before.clear();
    } else if (before.size > 0) {
      // All remaining projects have reached their quota, so start the next round.
      before.clear();
    } else return;
  }
}

/** Returns the ranked hits. @param load called for only as many candidates as are needed to fill the results */
export function rank<E extends Searchable>(
  question: Query,
  candidates: readonly Candidate[],
  load: (place: number) => E | undefined,
  filter: SearchFilter,
  termsIn: TermFinder,
): Hit<E>[] {
  const { limit = Infinity } = filter;
  const hits: Hit<E>[] = [];
  if (limit <= 0) return hits;
  const accepted = (place: number): E | undefined => {
    const entry = load(place);
    return entry !== undefined && passes(entry, question.phrases, filter) ? entry : undefined;
  };
  for (const { entry, score } of inOrder(candidates, accepted)) {
    hits.push({
      entry,
      score,
      // Computed lazily, because most long result lists show only titles.
      get line() {
        return matchingLine(getPreviewText(getEntryKind(entry), entry.content), question, termsIn);
      },
    });
    if (hits.length >= limit) break;
  }
  return hits;
}

/** BM25 term frequency saturation: how quickly repeated words stop adding to a score. */
const K1 = 1.2;
/** BM25 length normalization: how much a text's length lowers its score. */
const B = 0.75;
/** The minimum corpus size assumed for term weights, because a small corpus says little about which words are rare. */
const MIN_ENTRIES = 1_000;
/** Words in an entry's title and search questions count twice. */
export const HEADLINE_BOOST = 2;

const QUESTIONS = /^\*\*Questions\*\*:.*$/m;

/** Splits content into its boosted part (the title and search questions) and the rest. */
export function splitSearchFields(content: string): readonly [telling: string, rest: string] {
  const title = getTitle(content);
  const rest = content.slice(title.length);
  const questions = rest.includes('**Questions**') ? QUESTIONS.exec(rest)?.[0] : undefined;
  return questions === undefined ? [title, rest] : [`${title}\n${questions}`, rest.replace(questions, '')];
}
/**
 * The minimum fraction of a query's weight that an entry must match. Entries below this threshold are omitted, because
 * they match only a common word in the query.
 */
const FLOOR = 0.2;

/** A term's postings, as flat pairs of entry index and term frequency. */
export type Postings = readonly number[];

/** Statistics that determine how rare a term is, including entries that aren't being scored. */
export interface CorpusStats {
  readonly entries: number;
  /** The total length in characters. */
  readonly length: number;
  /** The document frequency of each term, including scored entries. */
  readonly holding: readonly number[];
}

export const EMPTY_CORPUS_STATS: CorpusStats = { entries: 0, length: 0, holding: [] };

/**
 * Returns a term's inverse document frequency, where `entries` is the total number of entries and `holding` is the
 * number that contain the term.
 */
export function computeTermWeight(holding: number, entries: number): number {
  const all = Math.max(entries, MIN_ENTRIES);
  return Math.log(1 + (all - holding + 0.5) / (holding + 0.5));
}

/**
 * Scores the entries that match at least `floor` of the total term weight, and returns the scores by entry index.
 * @param lengths the length of each entry, by index
 */
export function scoreEntries(
  terms: readonly Postings[],
  lengths: readonly number[],
  others: CorpusStats,
  floor = FLOOR,
): Map<number, number> {
  const entries = Math.max(lengths.length, others.entries);
  const scored = lengths.reduce((sum, length) => sum + length, 0);
  const usual = others.entries > lengths.length ? others.length / others.entries : scored / lengths.length;
  const scores = new Float64Array(lengths.length);
  const held = new Float64Array(lengths.length);
  let asked = 0;
  for (const [term, postings] of terms.entries()) {
    const holding = Math.max(postings.length / 2, others.holding[term] ?? 0);
    const weight = computeTermWeight(holding, entries);
    // Ignore terms that no entry contains. Agents often add synonyms that the team doesn't use.
    if (holding > 0) asked += weight;
    for (let at = 0; at < postings.length; at += 2) {
      const place = postings[at] ?? 0;
      const count = postings[at + 1] ?? 0;
      const length = (lengths[place] ?? 0) / usual;
      scores[place] = (scores[place] ?? 0) + (weight * count * (K1 + 1)) / (count + K1 * (1 - B + B * length));
      held[place] = (held[place] ?? 0) + weight;
    }
  }
  const found = new Map<number, number>();
  for (let place = 0; place < scores.length; place++) {
    const score = scores[place] ?? 0;
    if (score > 0 && (held[place] ?? 0) >= floor * asked) found.set(place, score);
  }
  return found;
}

/** The maximum number of lines to scan per entry, because there can be many results and each can be long. */
const LINES_READ = 200;

/**
 * Returns the line with the most matching terms, choosing the first in a tie. Skips the title, which is always shown.
 */
function matchingLine(content: string, { terms, phrases }: Query, termsIn: TermFinder): string {
  let best = '';
  let limit = -1;
  for (const line of content.split('\n', LINES_READ).slice(1)) {
    // Search questions help with matching but make poor snippets.
    if (line.startsWith('**Questions')) continue;
    const held = new Set(termsIn(line)).size;
    // A phrase match outweighs all term matches combined.
    const written = phrases.filter((phrase) => phrase.test(line)).length;
    const score = held + written * (terms.length + 1);
    if (score > limit && splitWords(line).length > 0) [best, limit] = [line.trim(), score];
  }
  return best;
}
