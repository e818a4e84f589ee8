/**
 * Reads the text of an entry that was made from a record, which is an ADR or an RFC. `formatRecordContent` writes that
 * text (docs/reference/protocol/entries.md#adrs). It has a title, then facts such as `**Status**:
 * Accepted`, each a field of one line, and then the document: the text of the record's file. Each line of the document
 * starts with `>`, so that none of them is taken for a field.
 */

import type { Span } from './fields';

export const DOCUMENT_LABEL = '**Document**:';
export const AUTHOR_SEPARATOR = '; ';

const DOCUMENT_START = `\n\n${DOCUMENT_LABEL}\n`;
const FIELD =
  /^\*\*(Status|Replaces|About|Record|Date|Authors|Decision|Links|Source|Confirmed|Not confirmed)\*\*: (.+)$/;
/** Matches a record's label, such as `ADR-41`. It is strict, because ctx prints a label as if it were trusted text. */
const LABEL = /^\p{L}[\p{L}\d]{0,11}(?:-[\p{L}\d.]{1,14}){1,3}$/u;
/** Most labels match this, which is far quicker to compile. */
const PLAIN_LABEL = /^[A-Z]{1,12}-\d{1,14}$/;

/** All of it is untrusted text. */
export interface RecordContent {
  readonly title: string;
  readonly label: string | undefined;
  readonly path: string;
  readonly date: string | undefined;
  readonly authors: readonly string[];
  readonly summary: string;
  /** Every field except the document, by name. */
  readonly fields: ReadonlyMap<string, string>;
  readonly documentSpan: Span;
  /** Computed on each use, because most callers need only the facts. */
  readonly document: string;
}

function parse(content: string): RecordContent | undefined {
  const start = content.indexOf(DOCUMENT_START);
  if (start === -1) return undefined;
  const end = content.lastIndexOf('\n\n**Source**: ');
  if (end <= start) return undefined;

  const [title = '', ...paragraphs] = (content.slice(0, start) + content.slice(end)).split('\n\n');
  const fields = new Map<string, string>();
  for (const paragraph of paragraphs) {
    const [, name, value = ''] = FIELD.exec(paragraph) ?? [];
    if (name === undefined || fields.has(name)) return undefined;
    fields.set(name, value);
  }

  const quotedLines = content.slice(start + DOCUMENT_START.length - 1, end);
  if (title.includes('\n') || /\n(?!>)/.test(quotedLines)) return undefined;

  const label = fields.get('Record');
  return {
    title,
    label: label !== undefined && (PLAIN_LABEL.test(label) || LABEL.test(label)) ? label : undefined,
    path: fields.get('Source') ?? '',
    date: /^\d{4}-\d\d-\d\d$/.exec(fields.get('Date') ?? '')?.[0],
    authors: fields.get('Authors')?.split(AUTHOR_SEPARATOR) ?? [],
    summary: fields.get('Decision') ?? '',
    fields,
    documentSpan: { start: start + DOCUMENT_START.length, end },
    get document() {
      return quotedLines.replaceAll(/\n> ?/g, '\n').slice(1);
    },
  };
}

/** The last result, cached because describing an entry asks about the same text many times in a row. */
let lastParsed: { readonly content: string; readonly record: RecordContent | undefined } | undefined;

/** @returns undefined for any other entry, including an imported copy of a record */
export function parseRecordContent(content: string): RecordContent | undefined {
  if (lastParsed?.content !== content) lastParsed = { content, record: parse(content) };
  return lastParsed.record;
}

/** Returns those of the named fields that a record has, as paragraphs. */
export const renderRecordFields = ({ fields }: RecordContent, names: readonly string[]): string[] =>
  names.filter((name) => fields.has(name)).map((name) => `**${name}**: ${fields.get(name) ?? ''}`);

/** The fields that say whether a record still applies. */
const LIFECYCLE_FIELDS = ['Status', 'Replaces', 'Confirmed', 'Not confirmed'];

/** Returns any entry as plain text for a reader. For a record, that is its facts and then its document as written. */
export function toReadableText(content: string): string {
  const record = parseRecordContent(content);
  if (record === undefined) return content;
  const facts = renderRecordFields(record, ['Record', ...LIFECYCLE_FIELDS, 'Authors', 'Source']);
  return [record.title, facts.join('\n'), record.document].join('\n\n').trimEnd();
}

/** Lists the fields that a page shows beside the document. A status that the document states isn't repeated. */
export function listPageFields({ fields }: RecordContent): string[] {
  // Matches a status that ctx wrote, which starts with "Retired", or with "Superseded by" and an ID in parentheses.
  const isSetByCtx = /^(?:Retired\b|Superseded by .*\))/.test(fields.get('Status') ?? '');
  return [...LIFECYCLE_FIELDS, 'Source'].filter((name) => fields.has(name) && (name !== 'Status' || isSetByCtx));
}

/** Matches YAML front matter between `---` lines, or TOML between `+++` lines. The second group is its text. */
const FRONT_MATTER = /^(---|\+\+\+)[ \t]*\n(?!\n)([^]*?)\n\1[ \t]*(?:\n|$)/;

/** Splits a document into its front matter, without the lines around that, and the rest. */
export function splitDocument(document: string): { readonly frontMatter: string; readonly body: string } {
  const [block = '', , frontMatter = ''] = FRONT_MATTER.exec(document) ?? [];
  return { frontMatter, body: document.slice(block.length) };
}

/** Returns the document for a Markdown renderer, which would take front matter for a rule and a heading. */
export function toPageMarkdown({ document }: RecordContent): string {
  const { frontMatter, body } = splitDocument(document);
  return frontMatter === '' ? body : `${frontMatter.replaceAll(/^/gm, '    ')}\n\n${body}`;
}

/** Returns a record's document without its front matter, or undefined for any other entry. */
export function getRecordBody(content: string): string | undefined {
  const record = parseRecordContent(content);
  return record && splitDocument(record.document).body;
}

/** Returns a record with another text in place of its document, for display. */
export function replaceDocument(content: string, document: string): string {
  const span = parseRecordContent(content)?.documentSpan;
  if (span === undefined) return content;
  return `${content.slice(0, span.start)}> ${document.replaceAll('\n', '\n> ')}${content.slice(span.end)}`;
}

/** Returns any entry's title and text. A record's text has neither its facts nor its front matter. */
export function toProse(content: string): string {
  const record = parseRecordContent(content);
  return record === undefined ? content : `${record.title}\n\n${splitDocument(record.document).body}`;
}
