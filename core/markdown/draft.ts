/** Parses, cleans and validates user or agent input to produce a {@link Draft}. No I/O. */
import { type EntryType, isEntryId, normalizeContent } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import { HubError } from '../base/errors';
import { type UntrustedEntry, withoutInvisible } from '../entry/untrusted-text';
import { MAX_ID_LENGTH } from '../base/limits';
import { scanBlocks } from './blocks';
import { withoutComments } from './comments';
import { toDraftFieldName, fieldKey, findFields, isPlaceholder, toLf } from './fields';
import type { Draft } from './model';
import { isOpaque, parseRegionMarker } from './outline';
import { hasHeadingEntries } from './parse';
import { separateTags } from './tags';

/**
 * Control characters other than newlines and tabs. These characters aren't needed in Markdown and can be used to spoof
 * terminal output.
 */
const CONTROL = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F-\u009F\u2028\u2029]/g;

const cleaned = (text: string): string => normalizeContent(toLf(text.toWellFormed()).replaceAll(CONTROL, ''));

const onOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

const unlessEmpty = (text: string): string | undefined => (text === '' ? undefined : text);

/** Parses an entry in its published form (PROTOCOL.md, "Content"): title, blank line, fields or body. */
export function parseContent(
  type: EntryType,
  content: string,
): Pick<Draft, 'title' | 'fields'> & { readonly body: string | undefined } {
  const text = cleaned(content);
  const [title = ''] = text.split('\n', 1);
  const opaque = scanBlocks(text).filter(isOpaque);
  const found = hasHeadingEntries(type) ? findFields(text, { start: title.length, end: text.length }, opaque) : [];
  const body = normalizeContent(text.slice(title.length, found[0]?.span.start ?? text.length));
  const fields: Record<string, string> = {};
  for (const { name, value } of found) {
    const key = toDraftFieldName(name);
    fields[key] = fields[key] === undefined ? value : `${fields[key]}\n\n${value}`;
  }
  return { title: onOneLine(title), fields, body: unlessEmpty(body) };
}

/** Strips trailing horizontal rules, which would be parsed as entry separators. */
function withoutRules(text: string): string {
  const lines = text.split('\n');
  while (lines.length > 1 && /^[ \t]*(?:-[ \t]*-[ \t]*-[-\t ]*)?$/.test(lines.at(-1) ?? '')) lines.pop();
  return lines.join('\n').trimEnd();
}

/** Normalizes a draft's text and drops empty values. */
export function cleanDraft(draft: Draft): Draft {
  const { title, fields, body = '', section = '' } = draft;
  const filled = Object.entries(fields)
    .map(([name, value]) => [toDraftFieldName(name), withoutRules(cleaned(value).trim())] as const)
    .filter(([, value]) => value !== '');
  return {
    ...draft,
    title: onOneLine(cleaned(title)),
    fields: Object.fromEntries(filled),
    body: unlessEmpty(cleaned(body)),
    section: unlessEmpty(onOneLine(cleaned(section))),
  };
}

/** Returns the title that parsing will yield once the draft is written to the file, without a task's `#tags`. */
export function getParsedTitle({ type, title }: Pick<Draft, 'type' | 'title'>): string {
  return type === 'task' ? onOneLine(separateTags(title).text) : title;
}

const invalid = (message: string): HubError => new HubError('invalid', message);

/** Formats a field name for error messages, such as `--context` in the CLI. */
type FieldLabel = (field: string) => string;

function checkText(what: string, text: string, type: EntryType): void {
  const blocks = scanBlocks(text);
  if (hasHeadingEntries(type)) {
    const heading = blocks.find(
      (block) => block.kind === 'heading' && !block.setext && block.level <= 2 && block.depth === 0,
    );
    if (heading !== undefined) {
      const line = text.slice(heading.start, heading.end);
      throw invalid(`The ${what} contains the heading "${line}", which would end the entry. Use ### or deeper.`);
    }
    const marker = blocks.find((block) => parseRegionMarker(block, text) !== undefined);
    if (marker !== undefined) {
      const line = text.slice(marker.start, marker.end);
      throw invalid(
        `The ${what} contains "${line}", which marks a region managed by another tool and can hide entries. Remove it.`,
      );
    }
  }
  const open = blocks.find((block) => isOpaque(block) && !block.closed);
  if (open === undefined) return;
  const mark = open.kind === 'code' ? 'code fence' : 'HTML comment or tag';
  throw invalid(`The ${what} has an unclosed ${mark}. Close it.`);
}

function checkComplete(draft: Draft, label: FieldLabel): void {
  const { type, title, fields, section } = draft;
  if (isPlaceholder(getParsedTitle(draft))) throw invalid(`A ${type} needs a meaningful title, not "${title}".`);
  const missing = getTypeInfo(type).required.filter((field) => fields[field] === undefined);
  if (missing.length > 0) {
    throw invalid(`A ${type} needs ${missing.map(label).join(', ')}. Write a sentence for each.`);
  }
  const [name, value = ''] = Object.entries(fields).find(([, each]) => isPlaceholder(each)) ?? [];
  if (name !== undefined) throw invalid(`${label(name)} is a placeholder ("${value}"). Write a sentence.`);
  if (section !== undefined && isPlaceholder(section)) {
    throw invalid(`${label('section')} is a placeholder ("${section}"). Specify a section name.`);
  }
}

/** Whether a name is valid in a `**Name**: …` field. */
const isFieldName = (field: string): boolean => /^\p{L}[\p{L}\p{M}\p{N} _'’/&().,–—-]{0,60}$/u.test(field);

const inWords: FieldLabel = (field) => `field "${field}"`;

/**
 * Checks that a cleaned draft can't break its file's structure. Fields are optional, as copied entries may lack them.
 * @throws HubError `invalid`
 */
export function checkDraftStructure(draft: Draft, label = inWords): void {
  const { type, title, fields, body, priority } = draft;
  if (!isEntryId(draft.id)) {
    throw invalid(`${label('id')} must be 1 to ${MAX_ID_LENGTH} characters from A-Z a-z 0-9 . _ : -`);
  }
  if (title === '') throw invalid(`A ${type} needs a title.`);
  for (const [field, value] of Object.entries(fields)) {
    if (!hasHeadingEntries(type) || !isFieldName(field)) {
      const known = getTypeInfo(type).fields.map(label).join(', ') || 'none';
      throw invalid(`A ${type} has no ${label(field)}. Valid fields: ${known}.`);
    }
    checkText(label(field), value, type);
  }
  if (body !== undefined) checkText('text', body, type);
  if (priority === undefined) return;
  const tag = type === 'task' ? separateTags(title).tags.find((each) => each.startsWith('priority:')) : undefined;
  if (tag !== undefined) {
    throw invalid(`The title already has #${tag}. Remove the tag or omit ${label('priority')}.`);
  }
  if (!/^[A-Za-z0-9_-]{1,32}$/.test(priority)) {
    throw invalid(`${label('priority')} must be one word, such as high, medium or low.`);
  }
}

/** Checks that a cleaned draft is well formed and complete. @throws HubError `invalid` */
export function checkDraft(draft: Draft, label = inWords): void {
  checkComplete(draft, label);
  checkDraftStructure(draft, label);
}

const two = (value: number): string => String(value).padStart(2, '0');

/** Formats a date in local time as `YYYY-MM-DD-HHMMSS`. */
export function formatLocalDate(now: Date): string {
  const day = `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())}`;
  return `${day}-${two(now.getHours())}${two(now.getMinutes())}${two(now.getSeconds())}`;
}

/** Matches a link definition used as a comment: `[//]: # (…)`. */
const DEFINED_COMMENT = /\[[^[\]\n]*\]:[ \t]*(?:#|<>)[ \t]+["'(].*/g;

const FROM = 'copied from';

/** Removes comments. If comments are nested, whatever is left over becomes plain text. */
const asPlain = (text: string): string =>
  withoutComments(text).text.replaceAll(DEFINED_COMMENT, '').replaceAll('<!--', '<! --');

/**
 * Converts another project's entry to a local draft.
 * @throws HubError `invalid` if it would break the file's structure
 */
export function copyEntryToDraft(entry: UntrustedEntry, own: Pick<Draft, 'id' | 'date'>): Draft {
  const { type, content, origin, client, sequence, timestamp } = entry;
  const { title, fields, body = '' } = parseContent(type, asPlain(withoutInvisible(content)));
  const from = `${origin} #${sequence} (${client.replace(/@.*/, '')}, ${timestamp.slice(0, 10)})`;
  // Drop any existing "Copied from" field, which could be forged.
  const others = Object.entries(fields).filter(([name]) => fieldKey(name) !== FROM);
  const text = hasHeadingEntries(type)
    ? { fields: { ...Object.fromEntries(others), [FROM]: from }, body }
    : { fields, body: `**Copied from**: ${from}\n\n${body}` };
  const draft = cleanDraft({ type, title, ...own, ...text });
  checkDraftStructure(draft, (field) => field);
  return draft;
}
