/**
 * Entry types, validation and content normalization (docs/reference/protocol/entries.md#entry). Clients validate an
 * entry before sending it, and hubs validate it again before storing it.
 */

import { HubError, getErrorMessage } from '../../base/errors';
import {
  MAX_CLIENT_LENGTH,
  MAX_CONTENT_BYTES,
  MAX_ID_LENGTH,
  MAX_META_VALUE_BYTES,
  MAX_PROJECT_LENGTH,
} from '../../base/limits';
import { tryParseJson } from '../../base/try-parse-json';
import { ENTRY_TYPES, type EntryType } from './entry-types';

export { ENTRY_TYPES, type EntryType };

export const META_KEYS = ['display_name', 'host', 'tool', 'via', 'draft', 'source_hash', 'resent'] as const;
type MetaKey = (typeof META_KEYS)[number];
/**
 * Client-reported metadata, which is untrusted text. `draft` marks a version that isn't in effect until it is merged.
 * Its value is the name of the branch, or is empty if that is unknown. For `source_hash`, see `hashSource`, and for
 * `resent`, see `isResent`. The other keys are informational.
 */
export type EntryMeta = Readonly<Partial<Record<MetaKey, string>>>;

/** An entry in the form sent by a client. */
export interface PublishedEntry {
  readonly id: string;
  readonly type: EntryType;
  /** Normalized content. See {@link normalizeContent}. */
  readonly content: string;
  /** An RFC 3339 timestamp, stored as sent. */
  readonly timestamp: string;
  /** If set, the origin must match the token's project, or the hub rejects the entry with `origin_mismatch`. */
  readonly origin?: string;
  readonly meta?: EntryMeta;
  /** The ID of the entry that this one replaces. */
  readonly supersedes?: string;
  /** Set when the user overrode the secret scanner's warning. The hub doesn't store this field. */
  readonly allow_secret?: true;
  /** Set only in the outbox, and never sent. It is `false` if the version has no new text from a file. */
  readonly queued_from?: QueuedSource | false;
}

/** Where a queued version's text was when it was queued. */
export interface QueuedSource {
  /** From the project's root, with `/` separators. */
  readonly file: string;
  /** The hash of the whole file. */
  readonly sha256: string;
  /** Set for an ADR or a rule: the hash of the file without its formatting, comments and status. */
  readonly wording?: string | undefined;
  /** `HEAD` if no branch was checked out. Absent outside a repository. */
  readonly branch?: string | undefined;
  readonly commit?: string | undefined;
}

/** A published entry after the hub has set its origin and client, but before it has a sequence number. */
export interface StampedEntry extends Omit<PublishedEntry, 'allow_secret' | 'queued_from'> {
  readonly origin: string;
  readonly client: string;
}

/** The kinds of marks that can be applied to log entries. */
export const MARK_KINDS = ['redacted', 'hidden', 'shown', 'outdated', 'wrong', 'unflagged'] as const;
export type MarkKind = (typeof MARK_KINDS)[number];
/** The marks that any reader of an entry may set. */
export const FLAG_KINDS = ['outdated', 'wrong'] as const satisfies readonly MarkKind[];
export type FlagKind = (typeof FLAG_KINDS)[number];
export const isFlagKind = (kind: string): kind is FlagKind => (FLAG_KINDS as readonly string[]).includes(kind);
/** The kind of a mark that sets a flag or clears the current one. */
export type FlagChange = FlagKind | 'unflagged';
export const changesFlag = (kind: Mark['kind']): kind is FlagChange => kind === 'unflagged' || isFlagKind(kind);
/** Whether a mark is a flag, an answer or a reply. A note doesn't change which entries readers get. */
export const isNoteKind = (kind: Mark['kind']): kind is FlagChange | 'reply' => kind === 'reply' || changesFlag(kind);

/** How a reply's text is read. A reply without a format is plain text. */
export type ReplyFormat = 'markdown';

/** What a reply says about its entry besides its text: about a proposal, or about another project's task. */
export const STANCES = ['agree', 'object', 'done', 'reopen'] as const;
export type Stance = (typeof STANCES)[number];
export const isVote = (stance: Stance | undefined): boolean => stance === 'agree' || stance === 'object';
export const parseStance = (value: unknown): Stance | undefined => STANCES.find((stance) => stance === value);

/** A mark set by a reader to report that an entry is outdated or wrong. */
export interface Flag {
  readonly kind: FlagKind;
  readonly client: string;
  /** Untrusted text. */
  readonly reason: string;
}

export type LineType = EntryType | 'mark';

/** The line of a flag, an answer or a reply whose text was erased. */
export interface ErasedNote {
  readonly origin: string;
  readonly id: string;
  /** What it did, and to which version. Absent for a reply, and if that version was erased too. */
  readonly was?:
    | {
        readonly kind: FlagChange;
        readonly version: string;
        readonly client: string;
        readonly at: string;
        readonly resent?: Resend | undefined;
      }
    | undefined;
}

/**
 * A "mark" is a line in the hub's log that changes how earlier entries are shown: it redacts, hides, unhides, flags
 * or replies to them. It applies to entries of a single project and type, and is sent only to clients that may read
 * those entries.
 */
export interface Mark {
  readonly kind: MarkKind | 'reply';
  readonly origin: string;
  readonly type: EntryType;
  /** A reply has one: that of the version that it is on. */
  readonly ids: readonly string[];
  /** The sequence numbers of the entries, or of the notes, in the same order. Set by the hub. */
  readonly sequences?: readonly number[];
  /** The lines of the notes that a `redacted` mark erases. Its `ids` are then empty. */
  readonly notes?: readonly ErasedNote[];
  /** Set on a mark without text that repeats the effect of an erased note. */
  readonly restates?: { readonly sequence: number; readonly at: string };
  /** In a `hidden` or `shown` mark without `ids`, the versions whose text the log lacks. It applies when they arrive. */
  readonly awaited?: readonly string[];
  /** In a `hidden` or `shown` mark, the ID that each version supersedes, or ''. A restore may lose the version itself. */
  readonly parents?: readonly string[];
  /** In a `hidden` or `shown` mark without `ids`, the IDs of the lines of the notes that it hides or unhides. */
  readonly note_ids?: readonly string[];
  /** In a `hidden` or `shown` mark, the user whose entries the operator has selected. Readers don't get it. */
  readonly person?: string;
  /** Only for a reply. */
  readonly format?: ReplyFormat | undefined;
  /** Only for a reply. One without a text has this word as its content. */
  readonly stance?: Stance | undefined;
  /**
   * In a reply that only the hub writes and no user sees, the ID of the line of a stance that its user has changed. If the
   * new stance is erased or hidden, this stays, so that the old one doesn't count again.
   */
  readonly outdates?: string | undefined;
  /** Set on a note that an earlier log had, and that came back after a restore or with an import. */
  readonly resent?: Resend | undefined;
  /**
   * In a `shown` mark with `note_ids`, the version that readers get those notes on. Their own versions stay hidden.
   */
  readonly moved_to?: string;
}

export interface Resend {
  /** When a hub first received the note. */
  readonly at: string;
  /** Set on a flag or an answer that changes nothing, because the log already had what came after it. */
  readonly overtaken?: true;
}

/** A mark as a line has it. See `mark-form.ts`. */
export interface StoredMark extends Omit<Mark, 'format' | 'stance' | 'outdates'> {
  readonly kind: MarkKind;
  readonly reply?: {
    readonly to: string;
    readonly format?: string;
    readonly stance?: string;
    readonly outdates?: string;
  };
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

function isErasedNote(value: unknown): value is ErasedNote {
  if (!isObject(value) || typeof value['id'] !== 'string') return false;
  const { was } = value;
  if (was === undefined) return true;
  if (!isObject(was) || !changesFlag(was['kind'] as MarkKind)) return false;
  return ['version', 'client', 'at'].every((field) => typeof was[field] === 'string');
}

/** Whether a value is a valid mark. Ignores unknown fields, but rejects unknown kinds. */
export function isMark(value: unknown): value is StoredMark {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, origin, type, ids, notes = [], restates, reply, resent } = value as Readonly<Record<string, unknown>>;
  const hasValidNotes = Array.isArray(notes) && notes.every(isErasedNote);
  const isValidRestatement =
    isObject(restates) && Number.isSafeInteger(restates['sequence']) && typeof restates['at'] === 'string';
  return (
    hasValidNotes &&
    (restates === undefined || isValidRestatement) &&
    (reply === undefined || (isObject(reply) && typeof reply['to'] === 'string')) &&
    (resent === undefined || (isObject(resent) && typeof resent['at'] === 'string')) &&
    (MARK_KINDS as readonly unknown[]).includes(kind) &&
    typeof origin === 'string' &&
    typeof type === 'string' &&
    isEntryType(type) &&
    Array.isArray(ids) &&
    ids.every((id) => typeof id === 'string')
  );
}

/** An entry in the log. The key order matches the order on disk. */
export interface StoredEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly content: string;
  /** The base64url hash of the JSON-encoded content. Absent when the entry is stored outside the log. */
  readonly content_sha256?: string;
  /** See `deriveNonce`. */
  readonly nonce?: string;
  readonly origin: string;
  readonly client: string;
  readonly timestamp: string;
  readonly received_at: string;
  readonly sequence: number;
  readonly meta?: EntryMeta;
  readonly supersedes?: string;
  /** Only in a reader's copy of a version whose earlier ones are all hidden: what the entry keeps of the first. */
  readonly first?: { readonly sequence: number; readonly client: string } | undefined;
  /** Present only in lines of type `mark`, which annotate entries and aren't entries themselves. */
  readonly mark?: StoredMark;
  readonly digest: string;
}

/** The fields that identify an entry, plus its type. */
export type EntryName = Pick<StoredEntry, 'type' | 'origin' | 'id'>;

const ID_PATTERN = /^[A-Za-z0-9._:-]+$/;
const PROJECT_NAME_PATTERN = /^[a-z0-9][a-z0-9._-]*$/;
const CLIENT_NAME_PATTERN = /^[a-z0-9][a-z0-9._@-]*$/;
const TIMESTAMP_PATTERN =
  /^\d{4}-\d{2}-\d{2}[Tt](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?(?:[Zz]|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;
const WINDOWS_DEVICE = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/;

export const isEntryType = (value: string): value is EntryType => (ENTRY_TYPES as readonly string[]).includes(value);

export const isEntryId = (value: string): boolean => value.length <= MAX_ID_LENGTH && ID_PATTERN.test(value);

/** Returns a globally unique key for an entry. IDs alone are unique only within a project. */
export const entryKey = ({ origin, id }: { readonly origin: string; readonly id: string }): string => `${origin}/${id}`;

export function isProjectName(value: string): boolean {
  return (
    value.length <= MAX_PROJECT_LENGTH &&
    PROJECT_NAME_PATTERN.test(value) &&
    !value.includes('..') &&
    !WINDOWS_DEVICE.test(value)
  );
}

/** Sanitizes text so that it contains only the characters allowed in project and client names. */
export const sanitizeName = (text: string, maxLength: number): string =>
  text
    .normalize('NFKD')
    .replaceAll(/\p{Mark}/gu, '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, '-')
    .replaceAll(/\.{2,}/g, '.')
    .replace(/^[^a-z0-9]+/, '')
    .slice(0, maxLength)
    .replace(/(?<![^a-z0-9])[^a-z0-9]+$/, '');

/** Derives a valid project name from a folder name or a name from another system. */
export function toProjectName(text: string): string {
  const name = sanitizeName(text, MAX_PROJECT_LENGTH);
  return isProjectName(name) ? name : 'project';
}

export function isClientName(value: string): boolean {
  return value.length <= MAX_CLIENT_LENGTH && CLIENT_NAME_PATTERN.test(value) && !value.includes('..');
}

/** The start of a mirror's or CI job's client name. The project's name follows. */
export const REPOSITORY_CLIENT_PREFIX = 'repository@@';

/** Returns the user part of a client name: `ada` for `ada@laptop`. */
export const getPersonName = (client: string): string => /^([^@]+)@(?!@)/.exec(client)?.[1] ?? client;

/** Returns a client name's `user@machine` prefix. For example, `ada@laptop.shop-fix` becomes `ada@laptop`. */
export const toUserAndMachine = (client: string): string => /^[^@]*@[^.]*/.exec(client)?.[0] ?? client;

const DAYS_IN_MONTH = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/**
 * Whether the date exists in the calendar. This check is needed because `Date` parses September 31 as October 1.
 * @param text starts with `YYYY-MM-DD`
 */
export function isCalendarDay(text: string): boolean {
  const year = Number(text.slice(0, 4));
  const month = Number(text.slice(5, 7));
  const day = Number(text.slice(8, 10));
  const isLeapDay = month === 2 && day === 29 && year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return isLeapDay || (day >= 1 && day <= (DAYS_IN_MONTH[month - 1] ?? 0));
}

export const isTimestamp = (value: string): boolean =>
  value.length <= 40 && TIMESTAMP_PATTERN.test(value) && isCalendarDay(value);

const utf8Encoder = new TextEncoder();

export const utf8Length = (text: string): number => utf8Encoder.encode(text).length;

/**
 * Normalizes content: LF line endings, with no byte order mark, leading blank lines or trailing whitespace. Idempotent.
 */
export function normalizeContent(text: string): string {
  return (text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text)
    .replace(/^(?:[\uFEFF \t\n]*\n)?\uFEFF*/, '')
    .trimEnd();
}

export function getTitle(content: string): string {
  const end = content.indexOf('\n');
  return end === -1 ? content : content.slice(0, end);
}

function fail(code: 'invalid' | 'too_large', message: string): never {
  throw new HubError(code, message);
}

/**
 * Validates entry content.
 * @throws HubError `too_large` above 1 MiB of UTF-8; `invalid` if it is empty, isn't normalized, isn't valid Unicode or
 * contains NUL
 */
export function checkContent(content: string): void {
  // A UTF-16 code unit takes at most three UTF-8 bytes, so most content can pass without being encoded.
  const mayBeTooLarge = content.length * 3 > MAX_CONTENT_BYTES;
  if (mayBeTooLarge && utf8Length(content) > MAX_CONTENT_BYTES) {
    fail('too_large', `The content is larger than ${MAX_CONTENT_BYTES} bytes. Shorten it or share a link instead.`);
  }
  if (content === '') fail('invalid', 'The content is empty. Write at least a title line.');
  if (!content.isWellFormed()) fail('invalid', 'The content is not valid Unicode: it contains a lone surrogate.');
  if (content.includes('\0')) fail('invalid', 'The content contains a NUL character.');
  if (content !== normalizeContent(content)) {
    fail('invalid', 'The content is not normalized. Use LF line endings and remove leading and trailing blank lines.');
  }
}

/**
 * Validates metadata.
 * @throws HubError `invalid` if a value exceeds 256 bytes, spans lines or isn't valid Unicode
 */
export function checkMeta(meta: EntryMeta): void {
  for (const [key, value] of Object.entries(meta)) {
    if (utf8Length(value) > MAX_META_VALUE_BYTES || /[\n\r\0]/.test(value) || !value.isWellFormed()) {
      fail(
        'invalid',
        `meta.${key} must be a single line of valid Unicode, at most ${MAX_META_VALUE_BYTES} bytes long.`,
      );
    }
  }
}

/**
 * Validates the constraints that TypeScript types can't express.
 * @throws HubError `invalid` or `too_large`, identifying the field
 */
export function checkPublishedEntry(entry: PublishedEntry): void {
  if (!isEntryId(entry.id)) {
    fail('invalid', `The ID must be 1 to ${MAX_ID_LENGTH} characters from A-Z a-z 0-9 . _ : -`);
  }
  if (!isTimestamp(entry.timestamp)) {
    fail('invalid', `Entry ${entry.id}: the timestamp must be RFC 3339, such as 2026-01-31T09:30:00Z.`);
  }
  if (entry.supersedes !== undefined && !isEntryId(entry.supersedes)) {
    fail('invalid', `Entry ${entry.id}: supersedes must be an entry ID.`);
  }
  if (entry.supersedes === entry.id) fail('invalid', `Entry ${entry.id}: an entry cannot supersede itself.`);
  if (entry.meta !== undefined) checkMeta(entry.meta);
  checkContent(entry.content);
}

// Parsing entries from a hub log, rejected list, outbox or ledger.

/** The result of parsing a line: an entry, an error, or `foreign` if the entry belongs to another project. */
export type EntryLine = PublishedEntry | 'foreign' | HubError;

/** Extracts the entry, which is either the whole line or its `entry` field. */
function extractEntry(line: Record<string, unknown>, origin: string, location: string): PublishedEntry | 'foreign' {
  const fields = isObject(line['entry']) ? line['entry'] : line;
  if (fields['origin'] !== undefined && fields['origin'] !== origin) return 'foreign';

  const { id, type, content, timestamp, meta, supersedes } = fields as unknown as PublishedEntry;
  const entry = {
    id,
    type,
    content,
    timestamp,
    ...(meta === undefined ? {} : { meta }),
    ...(supersedes === undefined ? {} : { supersedes }),
  };

  try {
    if (!isEntryType(type)) throw new HubError('bad_data', `"${String(type)}" is not an entry type.`);
    checkPublishedEntry(entry);
  } catch (error) {
    const reason = getErrorMessage(error);
    throw new HubError('bad_data', `${location} is not a valid entry: ${reason}`, { cause: error });
  }
  return entry;
}

/**
 * Parses a JSON Lines file of entries.
 * @param file the file name, for error messages
 * @param origin the project that would publish the entries
 * @returns the entries, excluding any that a later line lists as removed from the outbox
 */
export function parseEntryLines(text: string, file: string, origin: string): readonly EntryLine[] {
  const entriesByKey = new Map<string, EntryLine>();
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const location = `${file}, line ${index + 1},`;
    try {
      const value = tryParseJson(line);
      if (value === undefined) throw new HubError('bad_data', `${location} is not valid JSON.`);
      if (!isObject(value)) throw new HubError('bad_data', `${location} is not an entry.`);
      // An outbox line such as `{"settled": "<id>"}` says that the entry has left the queue.
      if (typeof value['settled'] === 'string') entriesByKey.delete(value['settled']);
      // If another machine sent the entry, its ledger line has neither a `content` field nor an `entry` field.
      else if ('content' in value || 'entry' in value) {
        const entry = extractEntry(value, origin, location);
        entriesByKey.set(entry === 'foreign' ? location : entry.id, entry);
      }
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      entriesByKey.set(location, error);
    }
  }
  return [...entriesByKey.values()];
}
