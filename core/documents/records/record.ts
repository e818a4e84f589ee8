/**
 * The types for decision records. In this folder, a "record" is always such a document: an ADR (architecture decision
 * record) or an RFC. A "log" is one file with many of them, such as `DECISIONS.md`.
 *
 * `readRecords` takes a project's `FileTree`, and returns a `RecordCollection` of `DecisionRecord`s.
 */

import { classifyStatusText, type DeclaredStage } from '../../model/fields/status';

/** The commit that added a file. */
export interface FileOrigin {
  /** `YYYY-MM-DD`. */
  readonly day?: string | undefined;
  readonly author?: string | undefined;
}

/** A project's files in a working tree or a commit. Paths are relative to the project, with `/` separators. */
export interface FileTree {
  readonly paths: readonly string[];
  /** Whether a file or folder exists. Needed only if `paths` has nothing but the documents and settings. */
  exists?(path: string): boolean;
  /** Each function returns a file's bytes, or throws a `HubError` that says why it can't. */
  read(files: readonly string[], maxBytes: number): Promise<ReadonlyMap<string, () => Uint8Array>>;
  /** Asked only about the records that state no date or no author. */
  findOrigins?(files: readonly string[]): Promise<ReadonlyMap<string, FileOrigin>>;
}

export interface RecordLocation {
  readonly path: string;
  /** Identifies a record in a log such as `DECISIONS.md`. Empty for a record that has a file of its own. */
  readonly key: string;
}

/** A record's text, and the facts that were read from it, such as its status. A wrong fact never changes the text. */
export interface DecisionRecord extends RecordLocation {
  /** What its team calls it, without padding: `ADR-41`, `RFC-7` or `ADR-PAY-12`. */
  readonly label: string | undefined;
  /** Without the record's number. */
  readonly title: string;
  /** One short line that `classifyStatusText` reads correctly. A record without a status is current. */
  readonly status: string | undefined;
  /** `YYYY-MM-DD`: the day that it states, or else the day on which it was added. */
  readonly date: string | undefined;
  /** The people that it names, or else the author of the commit that added it. */
  readonly authors: readonly string[];
  /** The files, folders and globs that it applies to. */
  readonly about: readonly string[];
  /** Where its relative links lead, from the project's root. */
  readonly links: readonly string[];
  readonly replaces: readonly RecordLocation[];
  readonly replacedBy: readonly RecordLocation[];
  /** What was decided, in a sentence or two on one line. Empty if the record only restates its title. */
  readonly summary: string;
  /** The whole file as Markdown with LF line ends, including its front matter, but without its title and comments. */
  readonly document: string;
  /** Set if a mark or its folder keeps it from readers. See `private-pages.ts`. */
  readonly isPrivate?: true;
  /**
   * The facts that differ in the texts which a hub may have stored or erased for this record (see `addFormerReadings`).
   * They only serve to recognize those texts, and must never be shared.
   */
  readonly formerReadings?: readonly Partial<DecisionRecord>[];
}

export const getRecordStage = ({ status = '', replacedBy }: DecisionRecord): DeclaredStage =>
  replacedBy.length > 0 ? 'obsolete' : (classifyStatusText(status) ?? 'current');

/** Something to tell the user about a file or folder. */
export interface RecordNote {
  readonly path: string;
  /** Whole sentences. */
  readonly message: string;
}

export interface SkippedFile extends RecordNote {
  /** Set if it may be a record, but can't be read. A template or an index isn't an error. */
  readonly isError: boolean;
  readonly isTemplate?: boolean;
  readonly isExplanation?: boolean;
}

/** The files that were considered as records, by what became of them. */
export interface RecordFiles {
  /** The files that were taken for records, including any that can't be read. */
  readonly taken: readonly string[];
  /** Those that may be records, but were left out. */
  readonly doubtful: readonly string[];
  /** The pages that are named like a log, but only explain what records are. See `explanation.ts`. */
  readonly explanations: readonly string[];
}

export interface RecordCollection {
  /** Sorted by path. */
  readonly records: readonly DecisionRecord[];
  /** The folders and logs that contain the records. */
  readonly folders: readonly string[];
  /** The folders that may contain records, but were left out. Naming one in the settings includes it. */
  readonly doubtful: readonly RecordNote[];
  readonly skipped: readonly SkippedFile[];
  readonly files: RecordFiles;
  /** Guesses that the user should check, such as a status that ctx doesn't know. */
  readonly notes: readonly RecordNote[];
}
