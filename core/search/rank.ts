/** Turns scores into an answer: which entries are shown, and in what order. Loads only as many entries as it needs. */
import { type EntryType, type Flag, getTitle } from '../entry/entry';
import { type EntryStatus, getEntryStatus } from '../entry/status';
import { type Query, type TermFinder, splitWords } from './query';

/** The members of an entry that a search uses. */
export interface Searchable {
  readonly id: string;
  readonly type: EntryType;
  /** The first line is the title. */
  readonly content: string;
  /** The other project that the entry comes from; own entries have none. */
  readonly origin?: string | undefined;
  /** `YYYY-MM-DD`, or longer. */
  readonly date?: string | undefined;
  readonly section?: string | undefined;
  readonly tags?: readonly string[];
  /** Id of its newest version. */
  readonly superseded_by?: string | undefined;
  /** If it is known; see `getEntryStatus`. */
  readonly standing?: EntryStatus | undefined;
  /** Present when somebody says that the entry is outdated or wrong. */
  readonly flag?: Flag | undefined;
}

export interface SearchFilter {
  readonly types?: readonly EntryType[] | undefined;
  readonly project?: string | undefined;
  /** Only entries of these projects. */
  readonly origins?: ReadonlySet<string> | undefined;
  /** `YYYY-MM-DD`: only entries of that day or later. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** Include superseded versions, which rank lower. */
  readonly superseded?: boolean | undefined;
  readonly limit?: number | undefined;
  /** The part of the question's weight that an entry must have, from 0 to 1. The default is for plain questions. */
  readonly floor?: number | undefined;
}

export interface Hit<E> {
  readonly entry: E;
  /** Comparable only within one answer. */
  readonly score: number;
  /** The line that matches the question best. */
  readonly line: string;
}

export interface Candidate {
  readonly place: number;
  readonly score: number;
}

/** In each turn of this many hits … */
const TURN = 10;
/** … a project gets at most this many, so that a busy one does not crowd out the others. */
const MAX_PER_PROJECT = 4;
/** Each further hit of a project counts a little less, so that equal hits come from all projects. */
const FURTHER_FACTOR = 0.95;
/** Entries that no longer apply are still useful, but come after those that do. */
const PAST_FACTOR = 0.5;

/** The texts, besides its content, that find an entry. */
export const getSearchLabels = ({ origin = '', section = '', tags = [] }: Searchable): string =>
  [origin, section, ...tags].join(' ');

function passes(entry: Searchable, phrases: readonly RegExp[], filter: SearchFilter): boolean {
  const { types, project, origins, since, superseded = false } = filter;
  if (types?.includes(entry.type) === false) return false;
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

/** Entries of one project, best first: either those that apply, or those that no longer do. */
interface Line<E> {
  readonly origin: string | undefined;
  readonly loaded: Loaded<E>[];
  /** How many of them have been returned. */
  gone: number;
}

interface Next<E> extends Loaded<E> {
  readonly line: Line<E>;
}

/** The best entry that may come next. `before` has the number of hits that each project has had in this turn. */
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
 * Best first. Entries are loaded one by one, and queue with others of their project. So a flood of entries from one
 * project costs no more than loading them.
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
      // Only projects that have had their share are left, so start the next turn.
      before.clear();
    } else return;
  }
}

/** @param load called for as many candidates as it takes to fill the answer */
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
      // Found only when needed, because most answers with many hits show only titles.
      get line() {
        return matchingLine(entry.content, question, termsIn);
      },
    });
    if (hits.length >= limit) break;
  }
  return hits;
}

/** How quickly repeated words stop adding to a score. */
const K1 = 1.2;
/** How much the length of a text lowers its score. */
const B = 0.75;
/** A few entries say little about which words are rare, so the weights assume at least this many. */
const MIN_ENTRIES = 1_000;
/** Each word of an entry's telling part counts twice. */
export const HEADLINE_BOOST = 2;

const QUESTIONS = /^\*\*Questions\*\*:.*$/m;

/** What says the most about an entry, its title and the questions that it answers; and the rest of its content. */
export function splitSearchFields(content: string): readonly [telling: string, rest: string] {
  const title = getTitle(content);
  const rest = content.slice(title.length);
  const questions = rest.includes('**Questions**') ? QUESTIONS.exec(rest)?.[0] : undefined;
  return questions === undefined ? [title, rest] : [`${title}\n${questions}`, rest.replace(questions, '')];
}
/**
 * The minimum part of a question's weight that an entry must have. Below it, the entry shares only a common word with
 * the question. In that case, no hit is a better answer.
 */
const FLOOR = 0.2;

/** For one term: the place of each entry that has it, followed by how often it does. */
export type Postings = readonly number[];

/** Entries that are not scored, but say how rare a term is. */
export interface CorpusStats {
  readonly entries: number;
  /** Number of characters. */
  readonly length: number;
  /** For each term: how many entries have it, including the scored ones among them. */
  readonly holding: readonly number[];
}

export const EMPTY_CORPUS_STATS: CorpusStats = { entries: 0, length: 0, holding: [] };

/** How much a term says that this many of all entries have. */
export function computeTermWeight(holding: number, entries: number): number {
  const all = Math.max(entries, MIN_ENTRIES);
  return Math.log(1 + (all - holding + 0.5) / (holding + 0.5));
}

/**
 * The score of every entry, by place, that has at least `floor` of the weight of all terms.
 * @param lengths of the entries, by place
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
    // An agent adds synonyms that nobody here uses. They say nothing about what is known, so they do not count.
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

/** Entries can be long, and an answer may list many of them. */
const LINES_READ = 200;

/** The line below the title that has the most of the terms, and the first such line. The title is shown anyway. */
function matchingLine(content: string, { terms, phrases }: Query, termsIn: TermFinder): string {
  let best = '';
  let limit = -1;
  for (const line of content.split('\n', LINES_READ).slice(1)) {
    // Questions find an entry, but tell nothing about it.
    if (line.startsWith('**Questions')) continue;
    const held = new Set(termsIn(line)).size;
    // A phrase counts more than all terms together.
    const written = phrases.filter((phrase) => phrase.test(line)).length;
    const score = held + written * (terms.length + 1);
    if (score > limit && splitWords(line).length > 0) [best, limit] = [line.trim(), score];
  }
  return best;
}
