/** What somebody who judges a change to code should read first: what entries say about it, in few lines. Pure. */
import { titleOf } from '../entry';
import { fenceFor, oneLine } from '../foreign-text';
import type { Finding } from './findings';
import {
  type Hit,
  type Others,
  parseQuestion,
  type Question,
  type Searchable,
  searchAmong,
  termsOf,
  weightOf,
  wordsOf,
} from '../search/search';

interface Subject extends Question {
  /** How much the change is about each of its words, in this order. It searches only for the first ones. */
  readonly shares: ReadonlyMap<string, number>;
  /** Those of short lines that stand alone in its messages, as the first line of each does; else of its file names. */
  readonly told: ReadonlySet<string>;
}

type Texts = readonly string[];

/** In how many of the texts each term is. */
function counted(texts: Texts): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const terms = texts.flatMap((text) => [...new Set(wordsOf(text).flatMap(termsOf))]);
  for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + 1);
  return counts;
}

/**
 * Messages, file names and lines count the same.
 * @param all files of the repository: a word in many of their names tells what the project is about, and not the change
 */
export function subjectOf(files: Texts, lines: Texts, messages: string, all: Texts): Subject {
  const plain = messages.replaceAll(/https?:\S+|^[\w-]+-by:.*/gim, '');
  const said = new Set(parseQuestion(plain).terms);
  const [named, written, usual] = [counted(files), counted(lines), counted(all)];
  const shareOf = (term: string): number => {
    const inLines = Math.min(1, (5 * (written.get(term) ?? 0)) / Math.max(lines.length, 20));
    const rarity = 1 - Math.log(1 + (usual.get(term) ?? 0)) / Math.log(1 + Math.max(all.length, 100));
    return (Number(said.has(term)) + Number(named.has(term)) + inLines) * rarity;
  };
  const told = new Set([...said, ...named.keys()]);
  const terms = [...new Set([...told, ...written.keys()])].filter(isWord);
  const shares = new Map(terms.map((term) => [term, shareOf(term)] as const).toSorted(([, a], [, b]) => b - a));
  const headed = new Set(counted(plain.split(/\n\n+/).filter((text) => /^.{1,100}\n?$/.test(text))).keys());
  return { terms: [...shares.keys()].slice(0, 100), phrases: [], shares, told: headed.size > 0 ? headed : told };
}

const isWord = (term: string): boolean => /\p{L}{2}/u.test(term);
const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** With less, too much of what is named would not be worth reading. */
const MIN_FIT = 0.2;

/**
 * Entries that say much of what the change says, while it says much of what their title says; the best first.
 * A convention is meant for others, but a decision for its own project, so it must fit three times as well.
 */
export function about<E extends Searchable>(subject: Subject, entries: readonly E[], others: Others): Hit<E>[] {
  const weightIf = (held: number): number => (held === 0 ? 0 : weightOf(held, others.entries));
  const weights = [...subject.shares.values()].map((share, at) => share * weightIf(others.holding[at] ?? 0));
  const partOf = (of: Texts): number => 1 - of.filter((term) => !subject.shares.has(term)).length / (of.length || 1);
  const fitOf = ({ type, content }: E): number => {
    const title = parseQuestion(titleOf(content)).terms.filter(isWord);
    // One word can fit by chance, and so can those that are only in the code or in what a bot says of every change.
    if (title.filter((term) => subject.told.has(term)).length < 2) return 0;
    // In "Guide: Section", the guide fits many changes that the section does not.
    const guide = parseQuestion(/^.*: /.exec(titleOf(content))?.[0] ?? '').terms;
    const section = title.filter((term) => !guide.includes(term));
    const text = new Set(wordsOf(content).flatMap(termsOf));
    const common = sumOf(weights.filter((_, at) => text.has(subject.terms[at] ?? ''))) / sumOf(weights);
    return (Math.min(partOf(title), partOf(section)) * common) / (type === 'decision' ? 3 : 1);
  };
  const fitting = entries.filter((entry) => fitOf(entry) >= MIN_FIT);
  const hits = searchAmong(subject, fitting, { floor: 0 }, others).toSorted((a, b) => fitOf(b.entry) - fitOf(a.entry));
  // What comes after the best one mostly has only the same words.
  return hits.filter(({ entry }, at) => at === 0 || fitOf(entry) >= 2 * MIN_FIT);
}

/** An entry, and what to say of it. */
interface Touched extends Pick<Searchable, 'type' | 'origin' | 'content'> {
  readonly about: Finding<unknown>['about'];
  /** Where to read it. */
  readonly place: string;
}

/** In a code span, nothing is a link and nobody is notified. */
function code(text: string): string {
  const line = oneLine(text, 200);
  return line.includes('`') ? `${fenceFor(line)} ${line} ${fenceFor(line)}` : `\`${line}\``;
}

function item({ type, content, origin, about = '', place }: Touched): string {
  const title = code(titleOf(content));
  if (origin === undefined) {
    return `- This removes ${code(about)}, which the ${type} ${title} names. Does it still hold? (${code(place)})`;
  }
  return `- ${code(origin)} has the ${type} ${title}${about === '' ? '' : `: ${code(about)}`} (${code(place)})`;
}

const MOST_ITEMS = 7;

/** At most ten lines; nothing when there is nothing to say. */
export function changeText(touched: readonly Touched[]): string {
  if (touched.length === 0) return '';
  const left = touched.length - MOST_ITEMS;
  const more = left > 0 ? [`- ${left} more: \`ctx review --diff\``] : [];
  const items = [...touched.slice(0, MOST_ITEMS).map(item), ...more];
  return `**Worth reading before this is merged**\n\n${items.join('\n')}\n`;
}
