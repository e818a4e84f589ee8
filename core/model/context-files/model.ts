/** The result of parsing a `.context` file. Offsets are in UTF-16 code units of the text as read, including a BOM. */

import type { EntryType } from '../entry/entry';
import type { Field, Span } from '../fields/fields';
import type { Sha256 } from '../protocol/log-line';
import type { Conflict } from './conflict-markers';

export type TaskState = 'open' | 'done' | 'skipped';

export interface ContextEntry {
  readonly type: EntryType;
  /** The one-line title, without the date, ID comment, checkbox or `#tags`. */
  readonly title: string;
  /** The date from the heading (`YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS`) or from a task's `#added:` tag. */
  readonly date: string | undefined;
  /** The ID from the `ctx:id` comment. An entry without that comment gets a derived ID. */
  readonly id: string | undefined;
  /** From the start of the heading or bullet to the end of the last line, excluding the line ending. */
  readonly span: Span;
  readonly titleSpan: Span;
  readonly fields: readonly Field[];
  /** The heading of the section that contains the convention or task. */
  readonly section: string | undefined;
  readonly state: TaskState | undefined;
  /** A task's tags, without `#`. */
  readonly tags: readonly string[];
  /** The normalized content for sharing (docs/reference/protocol/entries.md#content). */
  readonly content: string;
  /** Only the entry's own text, which is `content` without the link definitions from elsewhere in the file. */
  readonly ownContent: string;
  /**
   * The content with the titles in references, and with all text up to the next heading, as a hub may have it (see
   * `TextForms`). Only for comparing, never for sending.
   */
  readonly legacyContent: string;
  /** Text inside the span that deleting the entry must leave, such as link definitions that other entries use. */
  readonly keptSpans: readonly Span[];
  /** Visible text below the file's last entry, starting with its `---`. It isn't part of the entry. */
  readonly footer: Span | undefined;
}

export interface ContextSection {
  readonly title: string;
  readonly level: number;
  /** From the section's heading to the end of its content. */
  readonly span: Span;
  readonly titleSpan: Span;
}

export interface ContextDocument {
  readonly type: EntryType;
  readonly entries: readonly ContextEntry[];
  readonly sections: readonly ContextSection[];
  /** Unresolved Git conflicts. Nothing in the file is shared until the conflicts are resolved. */
  readonly conflicts: readonly Conflict[];
}

export type ProblemCode =
  | 'missing-field'
  | 'misspelled-field'
  | 'placeholder'
  | 'malformed-heading'
  | 'duplicate-id'
  | 'unclosed-comment'
  | 'unclosed-fence'
  | 'conflict'
  | 'loose-section'
  | 'skipped-entry'
  | 'not-read';

export interface Problem {
  readonly code: ProblemCode;
  readonly message: string;
  readonly span: Span;
}

/** A new entry from a user or agent, before it is rendered as Markdown. */
export interface EntryInput {
  readonly type: EntryType;
  readonly id: string;
  readonly title: string;
  /** The creation time in the local time zone, as `YYYY-MM-DD-HHMMSS`. */
  readonly date: string;
  /** Standard fields have lowercase names, such as `context`. Custom fields may keep their capitalization. */
  readonly fields: Readonly<Record<string, string>>;
  /** Markdown that is written as it is, above the fields. It may have labeled paragraphs of its own. */
  readonly body?: string | undefined;
  /** Whether the body is the entry's whole text, such as a file. It gets no default status. */
  readonly isWholeText?: boolean | undefined;
  readonly section?: string | undefined;
  readonly priority?: string | undefined;
}

/** A text edit that replaces `span` with `text`. */
export interface Splice {
  readonly span: Span;
  readonly text: string;
}

/** Hashes the parts, prefixed by the scheme name, and returns the first 32 hex digits. */
const hashId = (scheme: string, parts: readonly string[], sha256: Sha256): string =>
  scheme + sha256('hex', parts.join('\n')).slice(0, 32);

export const isDerivedId = (id: string): boolean => /^h1-[0-9a-f]{32}$/.test(id);
export const isRevisionId = (id: string): boolean => /^r1-[0-9a-f]{32}$/.test(id);

/**
 * Derives the ID of an entry that has no `ctx:id` comment. The same file yields the same ID on every machine
 * (docs/reference/protocol/client-files.md#project-directory).
 * @param heading see `getEntryHeading` in parse.ts
 */
export const deriveId = (project: string, type: EntryType, heading: string, sha256: Sha256): string =>
  hashId('h1-', ['ctx-derived-id.v1', project, type, heading.normalize('NFC')], sha256);

/**
 * Derives the ID of an edited entry. Making the same edit to the same version yields the same ID on every machine, so
 * the edit is published only once even when teammates share a repository. Reverting to earlier text also creates a new
 * version.
 */
export const deriveRevisionId = (
  { supersedes, type, content }: { readonly supersedes: string; readonly type: EntryType; readonly content: string },
  sha256: Sha256,
): string => hashId('r1-', ['ctx-revision-id.v1', supersedes, type, content], sha256);
