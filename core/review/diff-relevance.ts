/** What somebody who judges a change to code should read first: what entries say about it, in few lines. Pure. */
import { getTitle } from '../entry/entry';
import { chooseFence, toSingleLine } from '../entry/untrusted-text';
import { groupBy } from '../base/group-by';
import { TEXT_FILE_PATTERN } from './missing-files';
import type { ReviewFinding } from './findings';
import {
  type Hit,
  type CorpusStats,
  parseQuery,
  type Query,
  type Searchable,
  searchInMemory,
  toSearchTerms,
  computeTermWeight,
  splitWords,
} from '../search/search';

interface Subject extends Query {
  /** How much the change is about each of its words, in this order. It searches only for the first ones. */
  readonly shares: ReadonlyMap<string, number>;
  /** Those of each short line that stands alone in its messages, as a first line does; else of its file names. */
  readonly told: readonly ReadonlySet<string>[];
  readonly isProse: boolean;
  readonly isBump: boolean;
}

type Texts = readonly string[];

/** In how many of the texts each term is. */
function counted(texts: Texts): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const terms = texts.flatMap((text) => [...new Set(splitWords(text).flatMap(toSearchTerms))]);
  for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + 1);
  return counts;
}

/** Each line has a twin with other version numbers. */
function isBump(lines: Texts): boolean {
  const twins = groupBy(lines, (line) => line.replaceAll(/\bv\d[\d.]*|(?<!\d)\d+\.\d[\d.]*/g, ''));
  return twins.size > 0 && [...twins.values()].every((each) => new Set(each).size > 1);
}

/**
 * Messages, file names and lines count the same.
 * @param all files of the repository: a word in many of their names tells what the project is about, and not the change
 */
export function extractDiffTopic(files: Texts, lines: Texts, messages: string, all: Texts): Subject {
  const plain = messages.replaceAll(/https?:\S+|^[\w-]+-by:.*/gim, '');
  const said = new Set(parseQuery(plain).terms);
  const [named, written, usual] = [counted(files), counted(lines), counted(all)];
  const shareOf = (term: string): number => {
    const inLines = Math.min(1, (5 * (written.get(term) ?? 0)) / Math.max(lines.length, 20));
    const rarity = 1 - Math.log(1 + (usual.get(term) ?? 0)) / Math.log(1 + Math.max(all.length, 100));
    return (Number(said.has(term)) + Number(named.has(term)) + inLines) * rarity;
  };
  const saidOrNamed = new Set([...said, ...named.keys()]);
  const terms = [...new Set([...saidOrNamed, ...written.keys()])].filter(isWord);
  const shares = new Map(terms.map((term) => [term, shareOf(term)] as const).toSorted(([, a], [, b]) => b - a));
  const heads = plain.split(/\n\n+/).filter((text) => /^.{1,100}\n?$/.test(text));
  const told = heads.length > 0 ? heads.map((head) => new Set(counted([head]).keys())) : [saidOrNamed];
  const isProse = files.length > 0 && files.every((file) => TEXT_FILE_PATTERN.test(file));
  return { terms: [...shares.keys()].slice(0, 100), phrases: [], shares, told, isProse, isBump: isBump(lines) };
}

const isWord = (term: string): boolean => /\p{L}{2}/u.test(term);
const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** With less, too much of what is named would not be worth reading. */
const MIN_FIT = 3;

/**
 * Entries that say much of what the change says, while it says much of what their title says; the best first.
 * A convention is meant for others, but a decision for its own project, so it must fit three times as well. So must
 * every entry if only texts change: they mention many things that they do not do.
 */
export function findRelatedEntries<E extends Searchable>(
  subject: Subject,
  entries: readonly E[],
  others: CorpusStats,
): Hit<E>[] {
  const weightIf = (held: number): number => (held === 0 ? 0 : computeTermWeight(held, others.entries));
  const weights = subject.terms.map((term, at) => (subject.shares.get(term) ?? 0) * weightIf(others.holding[at] ?? 0));
  const weightIn = (of: ReadonlySet<string>): number =>
    sumOf(weights.filter((_, at) => of.has(subject.terms[at] ?? '')));
  const partOf = (of: Texts): number => 1 - of.filter((term) => !subject.shares.has(term)).length / (of.length || 1);
  const fitOf = ({ type, content }: E): number => {
    const title = parseQuery(getTitle(content)).terms.filter(isWord);
    // One word can fit by chance, and so can those of several messages, of the code, or of a bot's small print.
    if (!subject.told.some((line) => title.filter((term) => line.has(term)).length >= 2)) return 0;
    if (subject.isBump && !/version/i.test(content)) return 0;
    // In "Guide: Section", the guide fits many changes that the section does not.
    const guide = parseQuery(/^.*: /.exec(getTitle(content))?.[0] ?? '').terms;
    const section = title.filter((term) => !guide.includes(term));
    const common = weightIn(new Set(splitWords(content).flatMap(toSearchTerms))) / sumOf(weights);
    // Usual words such as "error" and "response" meet in many senses, and rare ones mostly in one.
    const plain = weightIn(new Set(title)) * Math.min(partOf(title), partOf(section)) * common;
    return plain / (type === 'decision' || subject.isProse ? 3 : 1);
  };
  const fits = new Map(entries.map((entry) => [entry, fitOf(entry)]));
  const fit = (entry: E): number => fits.get(entry) ?? 0;
  const fitting = entries.filter((entry) => fit(entry) >= MIN_FIT);
  const hits = searchInMemory(subject, fitting, { floor: 0 }, others).toSorted((a, b) => fit(b.entry) - fit(a.entry));
  // What comes after the best one mostly has only the same words.
  const enough = Math.max(2 * MIN_FIT, ...hits.map(({ entry }) => (fit(entry) * 2) / 3));
  return hits.filter(({ entry }, at) => at === 0 || fit(entry) >= enough);
}

/** An entry, and what to say of it. */
interface Touched extends Pick<Searchable, 'type' | 'origin' | 'content'> {
  readonly about: ReviewFinding<unknown>['about'];
  /** Where to read it. */
  readonly place: string;
}

/** In a code span, nothing is a link and nobody is notified. */
function code(text: string): string {
  const line = toSingleLine(text, 200);
  return line.includes('`') ? `${chooseFence(line)} ${line} ${chooseFence(line)}` : `\`${line}\``;
}

function item({ type, content, origin, about = '', place }: Touched): string {
  const title = code(getTitle(content));
  if (origin === undefined) {
    return `- This removes ${code(about)}, which the ${type} ${title} names. Does it still hold? (${code(place)})`;
  }
  return `- ${code(origin)} has the ${type} ${title}${about === '' ? '' : `: ${code(about)}`} (${code(place)})`;
}

const MAX_ITEMS = 7;

/** At most ten lines; nothing when there is nothing to say. */
export function formatDiffReview(touched: readonly Touched[]): string {
  if (touched.length === 0) return '';
  const left = touched.length - MAX_ITEMS;
  const more = left > 0 ? [`- ${left} more: \`ctx review --diff\``] : [];
  const items = [...touched.slice(0, MAX_ITEMS).map(item), ...more];
  return `**Worth reading before this is merged**\n\n${items.join('\n')}\n`;
}
