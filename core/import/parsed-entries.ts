/** What is read from a file in another form, for our files and for the person who imports it. */
import type { FoundDate } from '../markdown/dates';
import type { Draft } from '../markdown/model';

/** May lack an id, a date and a section. */
export interface ParsedEntry extends Pick<Draft, 'type' | 'title' | 'fields' | 'body' | 'section'> {
  /** Identifies the entry within its file, unless that part of the file changes. */
  readonly key: string;
  /** Only if the file contains it. */
  readonly id?: string | undefined;
  readonly date?: FoundDate | undefined;
  /** Whether it was written in the form of our files, and says itself what it wants to say. */
  readonly isOwnForm?: boolean;
}

/** Text that did not become an entry. */
export interface SkippedText {
  readonly what: string;
  readonly text: string;
  /** Comments and settings of other programs, which no reader sees and nobody misses. */
  readonly isMachinery?: boolean;
}

export interface ParsedEntries {
  readonly entries: readonly ParsedEntry[];
  readonly left: readonly SkippedText[];
}
