/** Prepares untrusted text for people and agents: invisible characters become visible, and nothing else changes. */
import { getTypeInfo } from './entry-types';
import { type Flag, type StoredEntry, utf8Length } from './entry';
import { getStaleNote } from './status';

/** Places where scripts and emoji need invisible characters. Each pattern checks only a few neighbouring characters. */
const BELONGS = [
  // Between letters, to join or separate them, in the scripts from Arabic to Sinhala: Persian and Hindi need this.
  /[\u200c\u200d](?:(?<=[\u0620-\u0dff].)|(?<![\u200c\u200d].)(?=[\u0620-\u0dff]))/v,
  // Between two emoji that form one, such as a family or a rainbow flag.
  /\u200d(?<=\p{Extended_Pictographic}[\ufe0e\ufe0f]?\p{Emoji_Modifier}?.)(?=\p{Extended_Pictographic})/v,
  // To choose between text and emoji form, also for keycaps.
  /[\ufe0e\ufe0f](?<=\p{Extended_Pictographic}.)/v,
  /\ufe0f(?<=[#*\d].)(?=\u20e3)/v,
];

/**
 * Control and format characters (direction, zero width, tags), separators and fillers: they can hide or reorder text,
 * or control a terminal.
 */
const INVISIBLE = /[[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]--[\n\t]]/v;

/** Also matches whole flags that contain tags (England, Scotland, Wales), so that their tags do not match alone. */
const SHOWN = new RegExp(
  `\\p{RGI_Emoji_Tag_Sequence}|(?!${BELONGS.map(({ source }) => source).join('|')})${INVISIBLE.source}`,
  'gv',
);

/** Most texts are plain. This check recognizes them ten times as fast. */
const UNUSUAL = /[^\n\t -~\xA0-\xAC\xAE-\u024F\u2010-\u2027\u2190-\u27BF]/;

/** A cache, because a hostile text may contain only invisible characters. */
const codes = new Map<string, string>();

function codeOf(char: string): string {
  const code = codes.get(char) ?? `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`;
  codes.set(char, code);
  return code;
}

/** Shows invisible characters as codes; line feeds and tabs stay. */
export function escapeInvisible(text: string): string {
  return !UNUSUAL.test(text) ? text : text.replaceAll(SHOWN, (found) => (found.length > 2 ? found : codeOf(found)));
}

/** Removes invisible characters, for text that is copied into the project. */
export function withoutInvisible(text: string): string {
  return !UNUSUAL.test(text) ? text : text.replaceAll(SHOWN, (found) => (found.length > 2 ? found : ''));
}

const INVISIBLE_RUNS = new RegExp(`${INVISIBLE.source}+`, 'gv');

/** Removes every invisible character, also from emoji. Several times as fast, for text that nobody will read. */
export function withoutAnyInvisible(text: string): string {
  return UNUSUAL.test(text) ? text.replaceAll(INVISIBLE_RUNS, '') : text;
}

/** Returns one line: shows line feeds and tabs as codes too. */
export const escapeLine = (text: string): string => escapeInvisible(text).replaceAll(/[\n\t]/g, codeOf);

/**
 * The only form in which people and agents see text of other projects: our own heading, then all foreign text in a
 * fence, without invisible characters. Pure; linear in the length of the text.
 */
export type UntrustedEntry = Pick<StoredEntry, 'type' | 'sequence' | 'origin' | 'client' | 'timestamp' | 'content'> & {
  readonly flag?: Flag | undefined;
};

/** For a title in a list. */
const MAX_TITLE_LENGTH = 120;
const MAX_REASON_LENGTH = 200;
/** Markdown about Markdown often contains shorter fences. */
const MIN_FENCE_LENGTH = 4;
const KIB = 1024;

/** The start of a visible text, without half a character or a trailing joiner at its end. */
const beginning = (text: string, length: number): string =>
  escapeInvisible(text.slice(0, length).replace(/\u200D?[\uD800-\uDBFF]?$/, ''));

/** One visible line for a list, which shows type, project and age in separate fields. */
export function toSingleLine(text: string, maxLength = MAX_TITLE_LENGTH): string {
  const whole = text.trim();
  // A title can be a megabyte long.
  const start = whole.slice(0, 10 * maxLength);
  const line = escapeLine(start.replaceAll(/\s+/g, ' '));
  const fits = line.length <= maxLength && start.length === whole.length;
  return fits ? line : `${beginning(line, maxLength - 1)}…`;
}

const CODE = /`([^`\n]{1,200})`/g;
/** Not the stars of `2 * 3` or of a path such as `src/**` + `/*.ts`. */
const EMPHASIS = /(?<![\w*/])(\*{1,3})(?![\s*/])([^*\n]{0,200}[^\s*/])\1(?![\w*/])/g;

/** A title without the marks of Markdown, which lists do not render. */
export const toPlainTitle = (title: string, maxLength?: number): string =>
  toSingleLine(title.replaceAll(CODE, '$1').replaceAll(EMPHASIS, '$2'), maxLength);

/** `Decision 12 · shop · ada@laptop · 2026-12-17`. Characters that are not allowed in names are replaced. */
function provenance(entry: UntrustedEntry): string {
  const names = [entry.origin, entry.client].map((name) => `\`${name.replaceAll(/[^a-z0-9._@-]/g, '-')}\``);
  const day = /^\d{4}-\d{2}-\d{2}/.exec(entry.timestamp)?.[0] ?? 'no date';
  const doubts = [
    ...(getStaleNote(entry.content) === undefined ? [] : ['not confirmed']),
    ...(entry.flag === undefined ? [] : [entry.flag.kind]),
  ];
  return [`${getTypeInfo(entry.type).name} ${entry.sequence}`, ...names, day, ...doubts].join(' · ');
}

/** A Markdown fence that is longer than any run of backticks in the text, so that the text cannot end it. */
export function chooseFence(text: string): string {
  const runs = text.match(/`+/g) ?? [];
  return '`'.repeat(runs.reduce((longest, run) => Math.max(longest, run.length + 1), MIN_FENCE_LENGTH));
}

export function wrapInFence(text: string, language = 'text'): string {
  const fence = chooseFence(text);
  return `${fence}${language}\n${text}\n${fence}`;
}

const kibBeyond = (text: string, shown: string): number => Math.ceil((utf8Length(text) - utf8Length(shown)) / KIB);

/**
 * Renders any entry as Markdown, with an empty line at the end.
 * @param id for `ctx show`, which shows the whole text if it is longer than `maxBytes` in UTF-8
 */
export function renderFencedEntry(heading: string, content: string, id: string | number, maxBytes?: number): string {
  const text = escapeInvisible(content);
  // A UTF-16 code unit has at most three bytes in UTF-8.
  const fits = maxBytes === undefined || text.length * 3 <= maxBytes || utf8Length(text) <= maxBytes;
  const shown = fits ? text : beginning(text, new TextEncoder().encodeInto(text, new Uint8Array(maxBytes)).read);
  const more = fits ? [] : [`${kibBeyond(text, shown)} KiB more: \`ctx show ${id}\``, ''];
  return [`## ${heading}`, '', wrapInFence(shown), '', ...more, ''].join('\n');
}

/** It changes neither the entry's rank nor its standing: otherwise every project could put others' entries away. */
export const formatReplacedBy = (by: readonly { readonly project: string; readonly date: string }[] = []): string =>
  by.map(({ project, date }) => `${project} has replaced this for itself on ${date}`).join('; ');

/** One line, to be shown inside a fence, because the reason is untrusted text. */
export const formatFlag = ({ kind, client, reason }: Flag): string =>
  `${kind}, says ${client}${reason === '' ? '' : `: ${toSingleLine(reason, MAX_REASON_LENGTH)}`}`;

export function renderUntrustedEntry(entry: UntrustedEntry, maxBytes?: number): string {
  const { flag, content, sequence } = entry;
  const text = flag === undefined ? content : `${formatFlag(flag)}\n\n${content}`;
  return renderFencedEntry(provenance(entry), text, sequence, maxBytes);
}
