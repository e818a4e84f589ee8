/** The result of parsing a `.context` file. Offsets are in UTF-16 code units of the text as read, including a BOM. */
import type { EntryType } from '../entry/entry';
import type { Sha256 } from '../protocol/log-line';

export interface Span {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

export interface ContextField {
  /** As written, such as `Context`. */
  readonly name: string;
  readonly value: string;
  readonly span: Span;
}

export type TaskState = 'open' | 'done' | 'skipped';

export interface ContextEntry {
  readonly type: EntryType;
  /** One line, without date, id comment, checkbox and `#tags`. */
  readonly title: string;
  /** From a heading (`YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS`) or a task's `#added:`. */
  readonly date: string | undefined;
  /** From its `ctx:id` comment. An entry without one gets a derived id. */
  readonly id: string | undefined;
  /** From the start of its heading or bullet to the end of its last line, without the line end. */
  readonly span: Span;
  readonly titleSpan: Span;
  readonly fields: readonly ContextField[];
  /** Heading of the section that contains the convention or task. */
  readonly section: string | undefined;
  readonly state: TaskState | undefined;
  /** Of a task, without `#`. */
  readonly tags: readonly string[];
  /** Normal form for sharing (PROTOCOL.md, section "Content"). */
  readonly content: string;
}

export interface ContextSection {
  readonly title: string;
  readonly level: number;
  /** From its heading to the end of its content. */
  readonly span: Span;
  readonly titleSpan: Span;
}

export interface ContextDocument {
  readonly type: EntryType;
  readonly entries: readonly ContextEntry[];
  readonly sections: readonly ContextSection[];
  /** Regions between git's conflict markers. Until a person settles them, nothing in the file is shared. */
  readonly conflicts: readonly Span[];
}

export type ProblemCode =
  | 'missing-field'
  | 'placeholder'
  | 'malformed-heading'
  | 'duplicate-id'
  | 'unclosed-comment'
  | 'unclosed-fence'
  | 'conflict'
  | 'not-read';

export interface Problem {
  readonly code: ProblemCode;
  readonly message: string;
  readonly span: Span;
}

/** What a person or agent entered; `render` writes it in the form of its file. */
export interface Draft {
  readonly type: EntryType;
  readonly id: string;
  readonly title: string;
  /** Local time of writing, `YYYY-MM-DD-HHMMSS`. */
  readonly date: string;
  /** Ours have a lower-case name, such as `context`; others may keep their capitals. */
  readonly fields: Readonly<Record<string, string>>;
  /** Markdown that belongs to no field: below a convention or task, or before the fields of a decision. */
  readonly body?: string | undefined;
  readonly section?: string | undefined;
  readonly priority?: string | undefined;
}

/** One change to a text: `text` replaces `span`. */
export interface Splice {
  readonly span: Span;
  readonly text: string;
}

/** A hash with the scheme's name in front: the first 32 hex digits. */
const hashId = (scheme: string, parts: readonly string[], sha256: Sha256): string =>
  scheme + sha256('hex', parts.join('\n')).slice(0, 32);

export const isDerivedId = (id: string): boolean => /^h1-[0-9a-f]{32}$/.test(id);

/**
 * The id of an entry without a `ctx:id` comment. It is the same on every machine with the same file (PROTOCOL.md,
 * "Project directory").
 * @param heading see `getEntryHeading` in parse.ts
 */
export const deriveId = (project: string, type: EntryType, heading: string, sha256: Sha256): string =>
  hashId('h1-', ['ctx-derived-id.v1', project, type, heading.normalize('NFC')], sha256);

/**
 * The id of a changed entry. It is the same on every machine that makes the same change to the same version, so that
 * people who work on the same repository publish the change as one entry. A return to an earlier text is a new version
 * too.
 */
export const deriveRevisionId = (
  { supersedes, type, content }: { readonly supersedes: string; readonly type: EntryType; readonly content: string },
  sha256: Sha256,
): string => hashId('r1-', ['ctx-revision-id.v1', supersedes, type, content], sha256);
