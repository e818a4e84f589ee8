/** Finds the entries relevant to a code change and summarizes them for reviewers. */

import { getTitle } from '../../model/entry/entry';
import { chooseFence, toSingleLine } from '../../model/entry/untrusted-text';
import {
  type Hit,
  type CorpusStats,
  extractQueryTerms,
  type Query,
  type SearchableEntry,
  searchInMemory,
  toSearchTerms,
  computeTermWeight,
  splitWords,
} from '../search/search';
import type { ReviewFinding } from './findings';
import { TEXT_FILE_PATTERN } from './missing-files';

interface DiffTopic extends Query {
  /** The weight of each term in the change, highest first. Only the top terms are used for searching. */
  readonly termWeights: ReadonlyMap<string, number>;
  /**
   * The terms in each short standalone line of the commit messages, such as a subject line. File names are used as a
   * fallback.
   */
  readonly headlineTerms: readonly ReadonlySet<string>[];
  readonly isProse: boolean;
  readonly isVersionBump: boolean;
}

type Texts = readonly string[];

/** Counts how many of the texts contain each term. */
function countTextsPerTerm(texts: Texts): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const terms = texts.flatMap((text) => [...new Set(splitWords(text).flatMap(toSearchTerms))]);
  for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + 1);
  return counts;
}

/** Matches `v2` and `1.2.3`. */
const VERSION_NUMBER = /\bv\d[\d.]*|(?<!\d)\d+\.\d[\d.]*/g;

/** Whether the change is a version bump, meaning that the old and new lines differ only in their numbers. */
function isVersionBump(lines: Texts): boolean {
  const linesByTemplate = Map.groupBy(lines, (line) => line.replaceAll(VERSION_NUMBER, ''));
  return linesByTemplate.size > 0 && [...linesByTemplate.values()].every((group) => new Set(group).size > 1);
}

/** Matches a URL, or a line such as `Signed-off-by: Ada`. */
const URL_OR_TRAILER = /https?:\S+|^[\w-]+-by:.*/gim;

/**
 * Extracts the topic of a change, weighting commit messages, file names and changed lines equally.
 * @param allFiles every file in the repository, used to discount terms that appear in many file names and so describe
 * the project rather than the change
 */
export function extractDiffTopic(files: Texts, lines: Texts, commitMessages: string, allFiles: Texts): DiffTopic {
  const messageText = commitMessages.replaceAll(URL_OR_TRAILER, '');
  const messageTerms = new Set(extractQueryTerms(messageText));
  const fileTermCounts = countTextsPerTerm(files);
  const lineTermCounts = countTextsPerTerm(lines);
  const repositoryTermCounts = countTextsPerTerm(allFiles);

  // A term gets 1 for being in a message, 1 for being in a file's name, and up to 1 for being in a fifth of the lines.
  const weighTerm = (term: string): number => {
    const messageWeight = messageTerms.has(term) ? 1 : 0;
    const fileWeight = fileTermCounts.has(term) ? 1 : 0;
    const lineWeight = Math.min(1, (5 * (lineTermCounts.get(term) ?? 0)) / Math.max(lines.length, 20));
    const rarity =
      1 - Math.log(1 + (repositoryTermCounts.get(term) ?? 0)) / Math.log(1 + Math.max(allFiles.length, 100));
    return (messageWeight + fileWeight + lineWeight) * rarity;
  };
  const messageAndFileTerms = new Set([...messageTerms, ...fileTermCounts.keys()]);
  const terms = [...new Set([...messageAndFileTerms, ...lineTermCounts.keys()])].filter(isWord);
  const termWeights = new Map(terms.map((term) => [term, weighTerm(term)] as const).toSorted(([, a], [, b]) => b - a));

  const headlines = messageText.split(/\n\n+/).filter((text) => /^.{1,100}\n?$/.test(text));
  const headlineTerms =
    headlines.length > 0
      ? headlines.map((headline) => new Set(countTextsPerTerm([headline]).keys()))
      : [messageAndFileTerms];

  const isProse = files.length > 0 && files.every((file) => TEXT_FILE_PATTERN.test(file));
  return {
    terms: [...termWeights.keys()].slice(0, 100),
    phrases: [],
    termWeights,
    headlineTerms,
    isProse,
    isVersionBump: isVersionBump(lines),
  };
}

const isWord = (term: string): boolean => /\p{L}{2}/u.test(term);
const sum = (numbers: readonly number[]): number => numbers.reduce((total, value) => total + value, 0);

/** The minimum relevance score. A lower threshold produces too many false positives. */
const MIN_RELEVANCE = 3;

/**
 * Returns the entries that match the change, most relevant first. An entry must contain the change's main terms, and
 * the change must contain the terms in the entry's title. Decisions need three times the score of conventions, because
 * a decision usually applies only to its own project. The same higher threshold applies to documentation-only changes,
 * which mention many topics without affecting them.
 */
export function findRelatedEntries<E extends SearchableEntry>(
  topic: DiffTopic,
  entries: readonly E[],
  corpusStats: CorpusStats,
): Hit<E>[] {
  const getCorpusWeight = (documentFrequency: number): number =>
    documentFrequency === 0 ? 0 : computeTermWeight(documentFrequency, corpusStats.entries);
  const weights = topic.terms.map(
    (term, index) => (topic.termWeights.get(term) ?? 0) * getCorpusWeight(corpusStats.documentFrequencies[index] ?? 0),
  );
  const sumWeights = (terms: ReadonlySet<string>): number =>
    sum(weights.filter((_, index) => terms.has(topic.terms[index] ?? '')));
  const getMatchedFraction = (terms: Texts): number =>
    1 - terms.filter((term) => !topic.termWeights.has(term)).length / (terms.length || 1);

  const computeRelevance = ({ type, content }: E): number => {
    const titleTerms = extractQueryTerms(getTitle(content)).filter(isWord);
    // Require two matching words on the same line. A single word can match by chance, and so can words scattered across
    // commit messages, code or bot boilerplate.
    if (!topic.headlineTerms.some((lineTerms) => titleTerms.filter((term) => lineTerms.has(term)).length >= 2))
      return 0;
    if (topic.isVersionBump && !/version/i.test(content)) return 0;

    // In a title like "Guide: Section", the prefix matches many changes that are unrelated to the section.
    const prefixTerms = extractQueryTerms(/^.*: /.exec(getTitle(content))?.[0] ?? '');
    const sectionTerms = titleTerms.filter((term) => !prefixTerms.includes(term));
    const contentOverlap = sumWeights(new Set(splitWords(content).flatMap(toSearchTerms))) / sum(weights);
    // Common words such as "error" and "response" have many meanings, while rare words usually have one.
    const baseScore =
      sumWeights(new Set(titleTerms)) *
      Math.min(getMatchedFraction(titleTerms), getMatchedFraction(sectionTerms)) *
      contentOverlap;
    return baseScore / (type === 'decision' || topic.isProse ? 3 : 1);
  };

  const relevanceByEntry = new Map(entries.map((entry) => [entry, computeRelevance(entry)]));
  const getRelevance = (entry: E): number => relevanceByEntry.get(entry) ?? 0;
  const relevantEntries = entries.filter((entry) => getRelevance(entry) >= MIN_RELEVANCE);
  const hits = searchInMemory(topic, relevantEntries, { minMatchFraction: 0 }, corpusStats).toSorted(
    (a, b) => getRelevance(b.entry) - getRelevance(a.entry),
  );

  // Results that score far below the top result usually have nothing in common with the change except vocabulary.
  const minRelevance = Math.max(2 * MIN_RELEVANCE, ...hits.map(({ entry }) => (getRelevance(entry) * 2) / 3));
  return hits.filter(({ entry }, index) => index === 0 || getRelevance(entry) >= minRelevance);
}

/** An entry to mention in the review. */
interface RelatedEntry extends Pick<SearchableEntry, 'type' | 'origin' | 'content'> {
  readonly about: ReviewFinding<unknown>['about'];
  /** Where to read the entry. */
  readonly location: string;
}

/** Wraps text in a code span, which disables links and @-mentions. */
export function formatCodeSpan(text: string): string {
  const line = toSingleLine(text, 200);
  return line.includes('`') ? `${chooseFence(line)} ${line} ${chooseFence(line)}` : `\`${line}\``;
}

function formatItem({ type, content, origin, about = '', location }: RelatedEntry): string {
  const title = formatCodeSpan(getTitle(content));
  if (origin === undefined) {
    return `- This removes ${formatCodeSpan(about)}, which the ${type} ${title} mentions. Does it still apply? (${formatCodeSpan(location)})`;
  }
  return `- ${formatCodeSpan(origin)} has the ${type} ${title}${about === '' ? '' : `: ${formatCodeSpan(about)}`} (${formatCodeSpan(location)})`;
}

const MAX_ITEMS = 7;

/** Formats the review comment in at most ten lines. Returns '' if there is nothing to report. */
export function formatDiffReview(entries: readonly RelatedEntry[]): string {
  if (entries.length === 0) return '';
  const omittedCount = entries.length - MAX_ITEMS;
  const overflowItems = omittedCount > 0 ? [`- ${omittedCount} more: \`ctx review --diff\``] : [];
  const items = [...entries.slice(0, MAX_ITEMS).map(formatItem), ...overflowItems];
  return `**Worth reading before you merge**\n\n${items.join('\n')}\n`;
}
