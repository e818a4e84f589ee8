/** Parses, cleans and checks the input of a person or agent, to make a {@link Draft} for a file. Pure. */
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

/** Control characters except line ends and tabs. Markdown does not need them, and they can deceive a terminal. */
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

/** A rule at the end would be read as the separator between entries. */
function withoutRules(text: string): string {
  const lines = text.split('\n');
  while (lines.length > 1 && /^[ \t]*(?:-[ \t]*-[ \t]*-[-\t ]*)?$/.test(lines.at(-1) ?? '')) lines.pop();
  return lines.join('\n').trimEnd();
}

/** Returns the draft with all texts in normal form, and without empty ones. */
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

/** The title as it is read back from the file: without a task's `#tags`. */
export function getParsedTitle({ type, title }: Pick<Draft, 'type' | 'title'>): string {
  return type === 'task' ? onOneLine(separateTags(title).text) : title;
}

const invalid = (message: string): HubError => new HubError('invalid', message);

/** Names a field in messages: `--context` for people at a terminal, other names for other callers. */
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
        `The ${what} contains "${line}", which marks text of another program and can hide entries. Remove it.`,
      );
    }
  }
  const open = blocks.find((block) => isOpaque(block) && !block.closed);
  if (open === undefined) return;
  const mark = open.kind === 'code' ? 'code fence' : 'HTML comment or tag';
  throw invalid(`The ${what} opens a ${mark} that never ends. Close it.`);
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
    throw invalid(`${label('section')} is a placeholder ("${section}"). Name a section.`);
  }
}

/** Whether a file can contain the field under its own name: `**Name**: …`. */
const isFieldName = (field: string): boolean => /^\p{L}[\p{L}\p{M}\p{N} _'’/&().,–—-]{0,60}$/u.test(field);

const inWords: FieldLabel = (field) => `field "${field}"`;

/** Checks that a clean draft cannot break its file. Entries of others may lack fields. @throws HubError `invalid` */
export function checkDraftStructure(draft: Draft, label = inWords): void {
  const { type, title, fields, body, priority } = draft;
  if (!isEntryId(draft.id)) {
    throw invalid(`${label('id')} must be 1 to ${MAX_ID_LENGTH} characters of A-Z a-z 0-9 . _ : -`);
  }
  if (title === '') throw invalid(`A ${type} needs a title.`);
  for (const [field, value] of Object.entries(fields)) {
    if (!hasHeadingEntries(type) || !isFieldName(field)) {
      const known = getTypeInfo(type).fields.map(label).join(', ') || 'none';
      throw invalid(`A ${type} has no ${label(field)}. It has: ${known}.`);
    }
    checkText(label(field), value, type);
  }
  if (body !== undefined) checkText('text', body, type);
  if (priority === undefined) return;
  const tag = type === 'task' ? separateTags(title).tags.find((each) => each.startsWith('priority:')) : undefined;
  if (tag !== undefined) {
    throw invalid(`The title already has #${tag}. Leave it out, or leave out ${label('priority')}.`);
  }
  if (!/^[A-Za-z0-9_-]{1,32}$/.test(priority)) {
    throw invalid(`${label('priority')} must be one word, such as high, medium or low.`);
  }
}

/** Checks that a clean draft fits into its file, and is complete. @throws HubError `invalid` */
export function checkDraft(draft: Draft, label = inWords): void {
  checkComplete(draft, label);
  checkDraftStructure(draft, label);
}

const two = (value: number): string => String(value).padStart(2, '0');

/** Local time, `YYYY-MM-DD-HHMMSS`. */
export function formatLocalDate(now: Date): string {
  const day = `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())}`;
  return `${day}-${two(now.getHours())}${two(now.getMinutes())}${two(now.getSeconds())}`;
}

/** `[//]: # (…)`: a link definition that serves as a comment. */
const DEFINED_COMMENT = /\[[^[\]\n]*\]:[ \t]*(?:#|<>)[ \t]+["'(].*/g;

const FROM = 'copied from';

/** Removes comments. The rest of a nested comment becomes plain text. */
const asPlain = (text: string): string =>
  withoutComments(text).text.replaceAll(DEFINED_COMMENT, '').replaceAll('<!--', '<! --');

/** @throws HubError `invalid` when it would break the structure of the file */
export function copyEntryToDraft(entry: UntrustedEntry, own: Pick<Draft, 'id' | 'date'>): Draft {
  const { type, content, origin, client, sequence, timestamp } = entry;
  const { title, fields, body = '' } = parseContent(type, asPlain(withoutInvisible(content)));
  const from = `${origin} #${sequence} (${client.replace(/@.*/, '')}, ${timestamp.slice(0, 10)})`;
  // The entry may claim to be from somebody else.
  const others = Object.entries(fields).filter(([name]) => fieldKey(name) !== FROM);
  const text = hasHeadingEntries(type)
    ? { fields: { ...Object.fromEntries(others), [FROM]: from }, body }
    : { fields, body: `**Copied from**: ${from}\n\n${body}` };
  const draft = cleanDraft({ type, title, ...own, ...text });
  checkDraftStructure(draft, (field) => field);
  return draft;
}
