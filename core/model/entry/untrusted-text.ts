/** Prepares untrusted text for users and agents by making invisible characters visible. Other text is unchanged. */

import { getStaleNote } from '../fields/parse';
import { removeEscapes, removeLinks, toVisibleText } from '../fields/plain';
import { toReadableText, parseRecordContent } from '../fields/record-content';
import { getPersonName, type Flag, REPOSITORY_CLIENT_PREFIX, type StoredEntry, utf8Length } from './entry';
import { type EntryKind, getKindInfo } from './entry-kind';

/**
 * Contexts in which writing systems and emoji need invisible characters. Each pattern examines only a few adjacent
 * characters.
 */
const LEGITIMATE_CONTEXTS = [
  // Joiners between letters in the Unicode blocks from Arabic through Sinhala. Persian and Hindi need these joiners.
  /[\u200c\u200d](?:(?<=[\u0620-\u0dff].)|(?<![\u200c\u200d].)(?=[\u0620-\u0dff]))/v,
  // Joiners within an emoji sequence, such as a family or a rainbow flag.
  /\u200d(?<=\p{Extended_Pictographic}[\ufe0e\ufe0f]?\p{Emoji_Modifier}?.)(?=\p{Extended_Pictographic})/v,
  // Variation selectors that choose text or emoji presentation, including for keycaps.
  /[\ufe0e\ufe0f](?<=\p{Extended_Pictographic}.)/v,
  /\ufe0f(?<=[#*\d].)(?=\u20e3)/v,
];

/**
 * Matches control characters, format characters (direction marks, zero-width characters and tags), separators and
 * fillers. Such characters can hide text, reorder text, or control a terminal.
 */
const INVISIBLE_CHARACTER = /[[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]--[\n\t]]/v;

/**
 * Matches invisible characters. Also matches the complete flag emoji for England, Scotland and Wales, so that the tag
 * characters inside those flags aren't escaped.
 */
const ESCAPE_CANDIDATE = new RegExp(
  `\\p{RGI_Emoji_Tag_Sequence}|(?!${LEGITIMATE_CONTEXTS.map(({ source }) => source).join('|')})${INVISIBLE_CHARACTER.source}`,
  'gv',
);

/** Whether a match of {@link ESCAPE_CANDIDATE} is a flag emoji. Any other match is a single character. */
const isFlagEmoji = (match: string): boolean => match.length > 2;

/** A fast path for the common case of plain text. This check is ten times faster than the full pattern. */
const UNUSUAL_CHARACTER = /[^\n\t -~\xA0-\xAC\xAE-\u024F\u2010-\u2027\u2190-\u27BF]/;

/** Caches escape codes, because malicious text could consist entirely of invisible characters. */
const escapeCodeCache = new Map<string, string>();

function toEscapeCode(char: string): string {
  const code = escapeCodeCache.get(char) ?? `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`;
  escapeCodeCache.set(char, code);
  return code;
}

/** Replaces invisible characters with escape codes, except for newlines and tabs. */
export function escapeInvisible(text: string): string {
  if (!UNUSUAL_CHARACTER.test(text)) return text;
  return text.replaceAll(ESCAPE_CANDIDATE, (match) => (isFlagEmoji(match) ? match : toEscapeCode(match)));
}

/** Removes invisible characters from text that is being copied into the project. */
export function removeInvisible(text: string): string {
  if (!UNUSUAL_CHARACTER.test(text)) return text;
  return text.replaceAll(ESCAPE_CANDIDATE, (match) => (isFlagEmoji(match) ? match : ''));
}

const INVISIBLE_RUNS = new RegExp(`${INVISIBLE_CHARACTER.source}+`, 'gv');

/**
 * Removes all invisible characters, even those within emoji. This is several times faster than
 * {@link removeInvisible}, so use it for text that isn't displayed.
 */
export function removeAllInvisible(text: string): string {
  return UNUSUAL_CHARACTER.test(text) ? text.replaceAll(INVISIBLE_RUNS, '') : text;
}

/** Escapes invisible characters, including newlines and tabs, to produce a single line. */
export const escapeLine = (text: string): string => escapeInvisible(text).replaceAll(/[\n\t]/g, toEscapeCode);

/**
 * An entry from another project. Such an entry is always rendered as a trusted heading followed by the untrusted text
 * in a code fence, with invisible characters escaped. Rendering takes linear time.
 */
export type UntrustedEntry = Pick<StoredEntry, 'type' | 'sequence' | 'origin' | 'client' | 'timestamp' | 'content'> & {
  readonly kind?: EntryKind | undefined;
  readonly flag?: Flag | undefined;
  /** Starts the heading instead of the type and number, as `ADR-41` does. It must not be untrusted text. */
  readonly headingName?: string | undefined;
  /** Words for the heading, which must not contain untrusted text. */
  readonly labels?: readonly string[];
  /** Lines to put above the text, inside the fence. */
  readonly notes?: readonly string[];
};

/** The maximum length of a title in a list. */
const MAX_TITLE_LENGTH = 120;
const MAX_REASON_LENGTH = 200;
/**
 * The minimum fence length. It exceeds the usual three backticks, because entries often contain three-backtick fences.
 */
const MIN_FENCE_LENGTH = 4;
const KIB = 1024;

/** Truncates text without splitting a character or leaving a trailing joiner. */
const truncateText = (text: string, maxLength: number): string =>
  escapeInvisible(text.slice(0, maxLength).replace(/\u200D?[\uD800-\uDBFF]?$/, ''));

/** Converts text to one escaped, truncated line for use in a list. */
export function toSingleLine(text: string, maxLength = MAX_TITLE_LENGTH): string {
  const trimmedText = text.trim();
  // Truncate first, because a title can be a megabyte long.
  const prefix = trimmedText.slice(0, 10 * maxLength);
  const line = escapeLine(prefix.replaceAll(/\s+/g, ' '));
  const isWithinLimit = line.length <= maxLength && prefix.length === trimmedText.length;
  return isWithinLimit ? line : `${truncateText(line, maxLength - 1)}…`;
}

/** Returns a title as one line that keeps its code spans and emphasis, but has `OFFER_CASE` for `OFFER\_CASE`. */
export const toTitleLine = (title: string, maxLength?: number): string =>
  toSingleLine(removeEscapes(removeLinks(title)), maxLength);

/** Strips Markdown formatting from a title, for lists that show plain text. */
export const toPlainTitle = (title: string, maxLength?: number): string =>
  toSingleLine(toVisibleText(removeLinks(title)), maxLength);

export const isRepositoryClient = (client: string): boolean => client.startsWith(REPOSITORY_CLIENT_PREFIX);

/** Replaces the client name of a mirror or CI job, which means nothing to readers. */
export const formatAuthor = (client: string): string => (isRepositoryClient(client) ? 'the repository' : client);

/** Like {@link formatAuthor}, for text that names clients without their projects: `the repository shop`. */
export const nameRepositories = (text: string): string => text.replaceAll(REPOSITORY_CLIENT_PREFIX, 'the repository ');

/** Formats the name of a project or client, and replaces the characters that are invalid in it. */
export const toSafeName = (name: string): string => formatAuthor(name.replaceAll(/[^a-z0-9._@-]/g, '-'));

/** Returns the name that people know a client's user by: `ada` for `ada@laptop`, or `the repository`. */
export const formatUser = (client: string): string => toSafeName(getPersonName(client));

/** Formats an attribution line such as `Decision 12 · shop · ada@laptop · 2026-12-17`. */
function formatAttribution(entry: UntrustedEntry): string {
  const record = parseRecordContent(entry.content);
  // A record names its authors inside the fence.
  const client = record !== undefined && isRepositoryClient(entry.client) ? '' : entry.client;
  const names = [entry.origin, client].filter((name) => name !== '').map((name) => `\`${toSafeName(name)}\``);
  const day = record?.date ?? /^\d{4}-\d{2}-\d{2}/.exec(entry.timestamp)?.[0] ?? 'no date';

  const warnings = [...(entry.labels ?? [])];
  if (getStaleNote(entry.content) !== undefined) warnings.push('not confirmed');
  if (entry.flag !== undefined) warnings.push(entry.flag.kind);

  const name = entry.headingName ?? `${getKindInfo(entry.kind ?? entry.type).name} ${entry.sequence}`;
  return [name, ...names, day, ...warnings].join(' · ');
}

/** Returns a code fence longer than any backtick run in the text, so that the text can't close the fence. */
export function chooseFence(text: string): string {
  const backtickRuns = text.match(/`+/g) ?? [];
  return '`'.repeat(backtickRuns.reduce((fenceLength, run) => Math.max(fenceLength, run.length + 1), MIN_FENCE_LENGTH));
}

export function wrapInFence(text: string, language = 'text'): string {
  const fence = chooseFence(text);
  return `${fence}${language}\n${text}\n${fence}`;
}

const countOmittedKib = (text: string, shownText: string): number =>
  Math.ceil((utf8Length(text) - utf8Length(shownText)) / KIB);

/**
 * Renders an entry as fenced Markdown, followed by a blank line.
 * @param id used in a `ctx show` hint if the text is truncated to `maxBytes` of UTF-8
 * @param notes lines to put above the text, inside the fence
 */
export function renderFencedEntry(
  heading: string,
  content: string,
  id: string | number,
  maxBytes?: number,
  notes: readonly string[] = [],
): string {
  const text = escapeInvisible([...notes, toReadableText(content)].join('\n\n'));
  // A UTF-16 code unit takes at most three UTF-8 bytes.
  const isWithinLimit = maxBytes === undefined || text.length * 3 <= maxBytes || utf8Length(text) <= maxBytes;
  if (isWithinLimit) return `## ${heading}\n\n${wrapInFence(text)}\n\n`;

  const { read: fittingLength } = new TextEncoder().encodeInto(text, new Uint8Array(maxBytes));
  const shownText = truncateText(text, fittingLength);
  const truncationNote = `${countOmittedKib(text, shownText)} KiB more: \`ctx show ${id}\``;
  return `## ${heading}\n\n${wrapInFence(shownText)}\n\n${truncationNote}\n\n`;
}

/**
 * Lists the projects that have replaced an entry with one of their own. Such a replacement doesn't affect the original
 * entry's score or status, because that would let any project bury another project's entries.
 */
export const formatReplacedBy = (
  replacements: readonly { readonly project: string; readonly date: string }[] = [],
): string => replacements.map(({ project, date }) => `${project} switched to a different entry on ${date}`).join('; ');

/** Adds an ellipsis to a reason that may have been cut, because a flag stores only the start of a long note. */
function formatFlagReason(reason: string): string {
  const isCut = reason.length >= MAX_REASON_LENGTH;
  return toSingleLine(isCut ? `${reason}…` : reason, MAX_REASON_LENGTH);
}

/** Formats a flag as one line. Display the result inside a code fence, because the flag's reason is untrusted. */
export const formatFlag = ({ kind, client, reason }: Flag): string =>
  `${formatAuthor(getPersonName(client))} marked this ${kind}${reason === '' ? '' : `: ${formatFlagReason(reason)}`}`;

export function renderUntrustedEntry(entry: UntrustedEntry, maxBytes?: number): string {
  const { flag, content, sequence, notes = [] } = entry;
  const allNotes = flag === undefined ? notes : [formatFlag(flag), ...notes];
  return renderFencedEntry(formatAttribution(entry), content, sequence, maxBytes, allNotes);
}
