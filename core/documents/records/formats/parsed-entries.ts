/** Types for the result of parsing an imported file: its entries and any skipped text. */

import type { FoundDate } from '../../../model/context-files/dates';
import type { EntryInput } from '../../../model/context-files/model';

/** An imported entry. Unlike an input, it may lack an ID, date and section. */
export interface ParsedEntry extends Pick<EntryInput, 'type' | 'title' | 'fields' | 'body' | 'section'> {
  /** Identifies the entry within its file. The key is stable unless that part of the file changes. */
  readonly key: string;
  /** For a decision in a log, its part of the file, with its heading. */
  readonly excerpt?: string | undefined;
  /** Set only if the source file specifies an ID. */
  readonly id?: string | undefined;
  /** For a guideline, the headings above it that aren't part of its title, outermost first. */
  readonly headings?: readonly string[];
  readonly date?: FoundDate | undefined;
  /** A status that means "current" and isn't among the fields, such as the one in `stage: released`. */
  readonly currentStatus?: string | undefined;
  /** The number that was removed from the title, such as `ADR-012`. */
  readonly number?: string | undefined;
  /** Whether it is in ctx's own format. Its body is then its whole text. */
  readonly isContextFormat?: boolean;
  /** For an entry that was moved to a theme folder, what identified it before. It may have been shared with that ID. */
  readonly former?: { readonly id: string | undefined; readonly heading: string };
}

/** Text that did not become an entry. */
export interface SkippedText {
  readonly description: string;
  readonly text: string;
  /** Whether the text is a comment or tool configuration, which is safe to skip. */
  readonly isForTools?: boolean;
}

export interface ParsedEntries {
  readonly entries: readonly ParsedEntry[];
  readonly skippedTexts: readonly SkippedText[];
}

export const NO_ENTRIES: ParsedEntries = { entries: [], skippedTexts: [] };

/** Makes the entries' `key`s unique by numbering the repeated ones, since a file may contain identical entries. */
export function makeKeysUnique(entries: readonly ParsedEntry[]): readonly ParsedEntry[] {
  const countsByKey = new Map<string, number>();
  return entries.map((entry) => {
    const count = (countsByKey.get(entry.key) ?? 0) + 1;
    countsByKey.set(entry.key, count);
    return count === 1 ? entry : { ...entry, key: `${entry.key}\n${count}` };
  });
}
