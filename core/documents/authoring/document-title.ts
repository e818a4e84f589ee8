/**
 * Finds the title of a document that a user turns into an entry: in its heading, its front matter, its first line or
 * its file's name. Start at `splitTitle`. The document may be an ADR, or a "note" from an app such as Obsidian, whose
 * title is often only in its file's name.
 */

import type { HeadingBlock } from '../../base/blocks';
import { removeHtmlComments } from '../../model/context-files/comments';
import { removeHeadingDate } from '../../model/context-files/entry-headings';
import { splitContent } from '../../model/context-files/entry-input';
import { isPlaceholder } from '../../model/context-files/fields';
import { listHeadings } from '../../model/context-files/nest-body';
import { buildOutline } from '../../model/context-files/outline';
import { escapeTitle, unescapeTitle } from '../../model/context-files/render';
import { normalizeContent } from '../../model/entry/entry';
import { readLabelKey } from '../../model/fields/labels';
import { toTitle } from '../guides/page-title';
import { toFallbackTitle } from '../guides/parse-guide';
import { type RecordParts, splitRecord } from '../records/formats/decision-record';
import { classifyFieldName, normalizeFieldName } from '../records/formats/field-names';
import type { LabeledPart } from '../records/formats/labels';
import { getName } from '../records/paths';
import { readTitle } from '../records/title';
import { joinParagraphs, readHead } from './entry-parts';
import type { UnwrappedText } from './front-matter-appendix';

/** The heading that opens a document. */
export interface Opening {
  readonly heading: HeadingBlock;
  /** As it is written in a `#` heading. */
  readonly title: string;
  /** From an ID comment in the heading, or directly below it. */
  readonly id: string | undefined;
  /** All other text. What was above the heading comes first. */
  readonly body: string;
  /** Whether a later heading has the same rank or a higher one. */
  readonly hasSibling: boolean;
}

export interface TitledText {
  /** Empty if there is none. */
  readonly title: string;
  readonly body: string;
  /** Where the title comes from, if the author may not have meant it as one. */
  readonly guess?: 'section' | 'first line' | 'file name' | undefined;
}

/** Lines that note apps and sites put above a title. */
const DECORATIONS = [
  /^$/,
  /^[-*_=]{3,}$/, // Horizontal rule
  /^#[^\s#]/, // Tag
  /^[<>|{%]/, // HTML, quote, table or template
  /^\[?!\[/, // Image or badge
  /^\[\[/, // Wiki link
  /^\[[^[\]]*\]\(/, // Link
  /^[\d\s:./-]+$/, // Date or time
  /^import\b.*['"];?$/, // MDX import
  /::\s/, // Property, as in "up:: Index"
];
/** Matches a line with a note's property, such as `Tags: ops` or `**Created**: 2024-03-04`. */
const NOTE_LABEL =
  /^\W*(?:tags?|date|created|updated|status|authors?|sources?|links?|related|up|parent|type|topics?|aliases)\W{0,3}:/i;
/** A longer first line is a paragraph. */
const MAX_LINE_TITLE_LENGTH = 100;
/** Matches a line that starts a list, code or a formula, or that leads on to the next one, as in "Steps:". */
const BLOCK_START = /^\s*(?:[-*+]\s|\d{1,3}[.)]\s|[`~$]{2})|[:,]$/;
/** Names such as "my notes 2", "tmp1a" or a hash say nothing about the text. Scripts and editors give them to files. */
const GENERIC_NAME =
  /^(?:(?:my|new|notes?|drafts?|untitled|te?mp|tests?|doc|document|file|text|entry|body|input|stdin|index|readme|adr|decision|learning|convention|task|copy|\d+|[a-z])(?: |$))*$|^te?mp|^[\da-f ]{30,}$/;
/** Sections of notes and postmortems. The ADR reader knows those of decisions. */
const NOTE_SECTION =
  /^(?:description|definitions?|details|notes?|resources|links|references|sources|usage|examples?|basics|intro|steps|symptoms?|(?:root )?cause|fix|timeline|what happened|agenda|attendees)$/;

/** Matches a first line that starts with a word, has no period at its end, and is followed by a blank line. */
const STANDALONE_LINE = /^[\p{L}\d].*[^.\n]\n\n/u;
/** Notes often start with a link to their source, or to the note above them. */
const ONLY_LINK = /^(?:\[[^[\]]*\]\([^\s]*\)|\[\[[^[\]]*\]\]|<?https?:\/\/\S+)$/;
const SENTENCE = /^.*\.$/;

const isDecoration = (line: string): boolean =>
  DECORATIONS.some((pattern) => pattern.test(line.trim())) || NOTE_LABEL.test(line);

/** @returns undefined if there is no heading, or if the author's prose comes first */
export function findOpening(markdown: string): Opening | undefined {
  const outline = buildOutline(markdown);
  const [heading, ...others] = listHeadings(markdown, outline);
  if (heading === undefined) return undefined;
  const above = markdown.slice(0, heading.start).trim();
  if (!removeHtmlComments(above).text.split('\n').every(isDecoration)) return undefined;

  const { title, id, end } = readHead(markdown, heading, outline.blocks);
  return {
    heading,
    title: heading.isSetext ? escapeTitle(title) : title,
    id,
    body: joinParagraphs(above, normalizeContent(markdown.slice(end))),
    hasSibling: others.some(({ level }) => level <= heading.level),
  };
}

/** Returns the title that front matter or a label states, or an empty string. */
export function readStatedTitle(parts: readonly LabeledPart[]): string {
  const text = parts.find(({ name }) => classifyFieldName(name) === 'title')?.text ?? '';
  const title = toTitle(text.trim().split('\n', 1)[0] ?? '');
  return isPlaceholder(title) || /^untitled$/i.test(title) ? '' : title;
}

/** Whether the ADR reader takes the first heading for the title, and not for a section, a link or a mere number. */
function isTitleHeading(record: RecordParts, { heading, title }: Opening): boolean {
  if (NOTE_SECTION.test(normalizeFieldName(title)) || ONLY_LINK.test(title)) return false;
  const withoutFields = { ...record, parts: [] };
  const hasWords = readTitle('', withoutFields).title !== '';
  return hasWords && readTitle('', record, heading.level).isInHeading;
}

function readHeadingTitle({ title, id, body }: Opening): TitledText {
  // A heading with an ID was copied from an entry. Its date is that entry's, and no part of the title.
  return { title: unescapeTitle(id === undefined ? title : removeHeadingDate(title)), body };
}

/**
 * Whether a file is named as a note app names it, with spaces or a capital: `Queues.md`, but not `ADR-12-queues.md`.
 */
function isNoteName(file: string): boolean {
  const name = getName(file);
  return name.includes(' ') || /^[^\p{L}\d]*\p{Lu}\D*$/u.test(name);
}

/** @returns an empty string if the name says nothing */
function readFileTitle(file: string): string {
  const stem = getName(file).replace(/\.[a-z]+$/i, '');
  const title = stem.includes(' ') ? stem : toFallbackTitle(file);
  return GENERIC_NAME.test(normalizeFieldName(title)) ? '' : title;
}

/** Whether a title has most of the words in a file's name. */
function repeatsName(title: string, name: string): boolean {
  const titleWords = new Set(normalizeFieldName(title).split(' '));
  const nameWords = normalizeFieldName(name).split(' ');
  const sharedCount = nameWords.filter((word) => titleWords.has(word)).length;
  const hasMostWords = sharedCount > nameWords.length / 2;
  // One shared word may be chance, unless it is the whole title.
  return hasMostWords && (sharedCount > 1 || titleWords.size === 1);
}

/** Chooses between the file's name and a heading that may only start a section. */
function chooseAtSection(markdown: string, opening: Opening, isTitle: boolean, file: string): TitledText {
  const fromHeading = readHeadingTitle(opening);
  const name = readFileTitle(file);
  const isSubsection = opening.heading.level > 1 && opening.hasSibling;
  if (name !== '' && !isSubsection && repeatsName(toTitle(fromHeading.title), name)) return fromHeading;
  // Many authors give the title and the sections the same `#`.
  const mayBeTitle = isTitle && opening.heading.level === 1 && !isNoteName(file);
  if (name === '' || mayBeTitle) return { ...fromHeading, guess: 'section' };
  return { title: name, body: markdown, guess: 'file name' };
}

/** Chooses between the file's name and the first line, for a text that no heading opens. */
function chooseAtLine(markdown: string, hasFrontMatter: boolean, file: string): TitledText {
  const { title: line, body = '' } = splitContent(markdown);
  const name = readFileTitle(file);
  const named: TitledText = { title: name, body: markdown, guess: 'file name' };
  // A text that starts with front matter or with a field such as "Context:" has no title line.
  if (hasFrontMatter || ['context', 'rationale', 'lesson'].includes(readLabelKey(line))) return named;

  const isTitleLine = line.length <= MAX_LINE_TITLE_LENGTH && !isDecoration(line) && !BLOCK_START.test(line);
  if (name === '') return { title: line, body, guess: isTitleLine ? undefined : 'first line' };
  if (!isTitleLine || body === '') return named;
  if (repeatsName(line, name)) return { title: line, body };

  const start = markdown.slice(0, MAX_LINE_TITLE_LENGTH + '\n\n'.length);
  return STANDALONE_LINE.test(start) && !isNoteName(file) ? { title: line, body, guess: 'first line' } : named;
}

/** Front matter wins. Below a heading or a label called "Title", a whole sentence is text, and no title. */
function findStatedTitle(settings: readonly LabeledPart[], { parts }: RecordParts): string {
  const inFrontMatter = readStatedTitle(settings);
  if (inFrontMatter !== '') return inFrontMatter;
  const inText = readStatedTitle(parts);
  return SENTENCE.test(inText) ? '' : inText;
}

/**
 * Splits a document into its title and all other text. The title is the first of these that the document has:
 *
 * 1. An opening heading that is its only `#` heading, or that has an entry's ID.
 * 2. A title that front matter or a label states, or the opening heading if that repeats it.
 * 3. Without an opening heading, the first line or the file's name (see {@link chooseAtLine}).
 * 4. An opening heading without a sibling, unless a note app has named the file.
 * 5. The opening heading or the file's name (see {@link chooseAtSection}).
 *
 * @param file its path with `/` separators, or an empty string
 */
export function splitTitle({ markdown, settings, appendix }: UnwrappedText, file: string): TitledText {
  const opening = findOpening(markdown);
  const record = splitRecord(markdown, settings);
  const statedTitle = findStatedTitle(settings, record);
  const isTitle = opening !== undefined && isTitleHeading(record, opening);
  const isOnlyTitle = isTitle && opening.heading.level === 1 && !opening.hasSibling;
  if (opening !== undefined && (isOnlyTitle || opening.id !== undefined)) return readHeadingTitle(opening);

  if (statedTitle !== '') {
    const isRepeated = opening !== undefined && repeatsName(opening.title, statedTitle);
    return isRepeated ? readHeadingTitle(opening) : { title: statedTitle, body: markdown };
  }

  const hasFrontMatter = appendix !== '';
  if (opening === undefined) return chooseAtLine(markdown, hasFrontMatter, file);
  if (isTitle && !opening.hasSibling && !isNoteName(file)) return readHeadingTitle(opening);
  return chooseAtSection(markdown, opening, isTitle, file);
}
