/**
 * References from one entry to another: `**Replaces**: (shop/0198a2)` and `**Status**: Superseded by (0198a2) on …`.
 * In an entry's content, they have no title, because a copied title would remain visible after a retraction and would
 * reach users who aren't allowed to read the referenced project. Only files have one (`reference-titles.ts`).
 * Stored text may have the title before the parentheses, and that form is parsed too.
 */

import { toPlainTitle, toSingleLine } from '../entry/untrusted-text';
import { buildLabelPattern } from '../fields/labels';
import { REPLACES_MARKER, COPY_MARKER } from '../fields/markers';
import { getField } from '../fields/parse';
import { parseRecordContent } from '../fields/record-content';
import { removeReferenceTitles } from '../fields/reference-titles';

export interface EntryReference {
  /** Absent if the referenced entry is in the same project. */
  readonly origin?: string | undefined;
  readonly id: string;
  /** Written to the file, unless the entry is another project's: not everyone with the file may read that project. */
  readonly title?: string | undefined;
}

/** Matches `(0198a2)` or `(shop/0198a2)`, and captures the project and the ID. */
const REFERENCE = String.raw`\((?:([a-z0-9][\w.-]*)/)?([\w.:-]+)\)`;
const ANY_REFERENCE = new RegExp(REFERENCE, 'g');
/** A reference without a title before it. */
const BARE_REFERENCE = new RegExp(String.raw`(?<=^|; )${REFERENCE}`, 'g');
/** A reference with no title on either side. A title after it looks like `"Use SQLite"` or `<!-- "Use SQLite" -->`. */
const UNTITLED_REFERENCE = new RegExp(`${BARE_REFERENCE.source}(?! (?:<!-- )?["“])`, 'g');
/** Matches the `shop #12` in `**Copied from**: shop #12`. */
const COPIED_KEY = new RegExp(String.raw`(?<=${buildLabelPattern('Copied from')} )[a-z0-9][\w.-]* #\d+`, 'g');
const SUPERSEDED_BY = 'Superseded by ';
/** The maximum number of lookups for one entry. The limit is needed because the entry's text may be untrusted. */
const MAX_RESOLVED_REFERENCES = 10;

const MAX_TITLE_LENGTH = 100;
/** Matches what could be taken for Markdown, HTML or a task's tag. */
const MARKUP = /[\\`*~[\]<>]|(?<=<)!|#(?=[a-z])/gi;

/** Quotes a title so that no version of ctx finds another reference in it. */
function quoteTitle(title: string): string {
  const text = toPlainTitle(title, MAX_TITLE_LENGTH)
    .replaceAll(/["“”]/g, "'")
    .replaceAll(MARKUP, String.raw`\$&`)
    .replaceAll(/\(([\w.:/-]+)\)/g, String.raw`\($1\)`);
  return `"${text}"`;
}

export function formatReference({ origin, id, title }: EntryReference): string {
  if (origin !== undefined) return `(${origin}/${id})`;
  return title === undefined ? `(${id})` : `(${id}) ${quoteTitle(title)}`;
}

/** Formats the start of a replaced entry's status. */
export const formatSupersededStatus = (successor: EntryReference): string => SUPERSEDED_BY + formatReference(successor);

const parseReferences = (text: string, pattern: RegExp): EntryReference[] =>
  [...text.matchAll(pattern)].map(([, origin, id = '']) => ({ origin, id }));

/** The entries that this content replaces. */
export const findReplacedReferences = (content: string): readonly EntryReference[] =>
  parseReferences(getField(content, 'replaces') ?? '', ANY_REFERENCE);

/** The entry in whose favor this content was retired. A title, which may have parentheses, may precede it. */
export function findSuccessorReference(content: string): EntryReference | undefined {
  const status = content.includes(SUPERSEDED_BY) ? getField(content, 'status') : undefined;
  if (status?.startsWith(SUPERSEDED_BY) !== true) return undefined;
  const [target = ''] = status.slice(SUPERSEDED_BY.length).split(/ on \d{4}-\d{2}-\d{2}/, 1);
  return parseReferences(target, BARE_REFERENCE)[0] ?? parseReferences(target, ANY_REFERENCE).at(-1);
}

/** Whether the entry's status is a reference, without a copied title, to one of these entries in its own project. */
export function isSupersededBy(content: string, ids: readonly string[]): boolean {
  const status = content.includes(SUPERSEDED_BY) ? getField(content, 'status') : undefined;
  return ids.some((id) => status?.startsWith(SUPERSEDED_BY + formatReference({ id })) === true);
}

/** Shown in place of a reference. The text is the same whether the entry is missing or the reader may not see it. */
const UNAVAILABLE_ENTRY = 'an unavailable entry';
/** Parentheses after any other text may be part of a copied title. */
const REFERENCE_PREFIXES = ['', '; ', SUPERSEDED_BY];

/** Removes the title that stored text may have before a reference. */
function removeCopiedTitle(textBefore: string, title: string): string {
  const copy = `${title} `;
  return textBefore.endsWith(copy) ? textBefore.slice(0, -copy.length) : textBefore;
}

/**
 * Returns the offset after the quoted title that stored text may have behind a reference, if it is there. Any other
 * quotation isn't skipped, because agents may get it.
 */
function skipSharedTitle(value: string, offset: number, title: string): number {
  const quoted = quoteTitle(title);
  const sharedTitle = [` ${quoted}`, ` <!-- ${quoted} -->`].find((form) => value.startsWith(form, offset));
  return offset + (sharedTitle?.length ?? 0);
}

/**
 * Splits the value of a `Replaces` or `Status` field into text and referenced entries, so that a UI can show links.
 * @param resolve returns `undefined` for an entry that the reader may not see
 * @returns `undefined` if the field has no references
 */
export function splitAtReferences<T extends { readonly title: string }>(
  fieldName: string,
  value: string,
  resolve: (reference: EntryReference) => T | undefined,
): readonly (string | T)[] | undefined {
  if (fieldName !== 'Replaces' && (fieldName !== 'Status' || !value.startsWith(SUPERSEDED_BY))) return undefined;

  const parts: (string | T)[] = [];
  let consumedOffset = 0;
  const matches = [...value.matchAll(ANY_REFERENCE)].slice(0, MAX_RESOLVED_REFERENCES);
  for (const { 0: referenceText, 1: origin, 2: id = '', index } of matches) {
    const textBefore = value.slice(consumedOffset, index);
    const endOffset = index + referenceText.length;
    const target = resolve({ origin, id });
    if (target !== undefined) {
      parts.push(removeCopiedTitle(textBefore, target.title), target);
      consumedOffset = skipSharedTitle(value, endOffset, target.title);
    } else if (REFERENCE_PREFIXES.includes(textBefore)) {
      parts.push(textBefore, UNAVAILABLE_ENTRY);
      consumedOffset = endOffset;
    }
  }
  if (consumedOffset === 0) return undefined;

  parts.push(value.slice(consumedOffset));
  return parts.filter((part) => part !== '');
}

/**
 * Returns a pattern for the text before a successor's reference. An entry can have an earlier status line below the
 * current one. In a record, such a line is only prose.
 */
const getStatusPrefix = (content: string): string =>
  parseRecordContent(content) === undefined ? SUPERSEDED_BY : `^${buildLabelPattern('Status')} ${SUPERSEDED_BY}`;

/** The field values that contain references. */
function listReferenceTexts(content: string): readonly string[] {
  const replacesValue = getField(content, 'replaces');
  const statusValues = content.match(new RegExp(`(?<=${getStatusPrefix(content)}).+`, 'gm')) ?? [];
  return replacesValue === undefined ? statusValues : [replacesValue, ...statusValues];
}

/** Returns all references, with or without a title. */
export const findReferences = (content: string): readonly EntryReference[] =>
  listReferenceTexts(content)
    .flatMap((text) => parseReferences(text, ANY_REFERENCE))
    .slice(0, MAX_RESOLVED_REFERENCES);

/** Returns the references that have no title before them. {@link insertReferenceTitles} can add their titles. */
export const findUntitledReferences = (content: string): readonly EntryReference[] =>
  listReferenceTexts(content)
    .flatMap((text) => parseReferences(text, BARE_REFERENCE))
    .slice(0, MAX_RESOLVED_REFERENCES);

export interface ReferenceTitle {
  readonly title: string;
  /** What people call a record, such as `shop/ADR-57`. It takes the place of the ID, which is only a hash. */
  readonly name?: string | undefined;
}

/**
 * Adds titles to the references, for display only.
 * @param findTitle for an entry that the reader may not see, returns `undefined` to keep the reference, or `unavailable`
 *   to say so in its place
 */
export function insertReferenceTitles(
  content: string,
  findTitle: (reference: EntryReference) => ReferenceTitle | 'unavailable' | undefined,
): string {
  const titlesByReference = new Map(
    findUntitledReferences(content).map((reference) => [formatReference(reference), findTitle(reference)]),
  );
  if (titlesByReference.size === 0) return content;

  const addTitles = (text: string): string =>
    text.replaceAll(BARE_REFERENCE, (reference) => {
      const found = titlesByReference.get(reference);
      if (found === 'unavailable') return UNAVAILABLE_ENTRY;
      const { title, name } = found ?? {};
      if (title === undefined) return reference;
      return `${toSingleLine(title)} ${name === undefined ? reference : `(${name})`}`;
    });

  const values = new RegExp(String.raw`(?<=${buildLabelPattern('Replaces')} |${getStatusPrefix(content)}).+`, 'gm');
  return removeReferenceTitles(content).replaceAll(values, addTitles);
}

/** {@link findQuotedKeys} finds nothing unless the content contains one of these markers. */
export const QUOTE_MARKERS: readonly string[] = [REPLACES_MARKER, SUPERSEDED_BY, COPY_MARKER];

/** Returns the forms in which {@link findQuotedKeys} identifies an entry, such as `shop/0198a2` and `shop #12`. */
export function getQuoteKeys({
  origin = '',
  id,
  sequence,
}: EntryReference & { readonly sequence?: number | undefined }): string[] {
  const keys = [`${origin}/${id}`];
  if (sequence !== undefined) keys.push(`${origin} #${sequence}`);
  return keys;
}

/**
 * Finds the entries whose text ctx copied into this content. The copied text is either a title in a reference or a
 * whole entry that was copied into the project.
 * @param project the project that the content belongs to
 */
export function findQuotedKeys(content: string, project: string): readonly string[] {
  // A formatter may have moved a title to the next line.
  const titledReferences = listReferenceTexts(content.replaceAll(/\)\s+(?=["“<])/g, ') ')).flatMap((text) =>
    parseReferences(text.replaceAll(UNTITLED_REFERENCE, ''), ANY_REFERENCE),
  );
  const copiedKeys = content.match(COPIED_KEY) ?? [];
  return [...titledReferences.flatMap(({ origin = project, id }) => getQuoteKeys({ origin, id })), ...copiedKeys];
}
