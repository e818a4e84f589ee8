/**
 * What `ctx import` wrote for the same source in earlier releases. Projects still have those entries, and their hashes
 * in `imported.jsonl`, so importing the source again must recognize them. Version 0.1.0 also left out a guideline's
 * headings (see `removeHeadingContext`).
 */

import type { EntryInput } from '../model/context-files/model';

export interface ImportedForms<Copy> {
  /** What 0.4.0 and earlier imported. They also rewrote the links in theme files. */
  readonly legacyInput?: EntryInput | undefined;
  /** What 0.5.0 imported. It gave every current record the status "Accepted", and dropped the number in a heading. */
  readonly previousInput?: EntryInput | undefined;
  /** What 0.7.0 imported from the whole file, by its text alone, if that may differ. See `keepUnchangedCopies`. */
  readonly earlierCopies?: readonly Copy[] | undefined;
}

/** Returns a guideline's content as version 0.2.0 wrote it, which repeated every heading. */
export const addLegacyHeading = (content: string, section: string | undefined): string =>
  section === undefined ? content : `${content}\n\nSection: ${section}`;
