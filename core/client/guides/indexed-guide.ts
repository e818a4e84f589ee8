/** What is known about a working tree's guides without reading their files. */

import type { Guide, GuideName } from '../../documents/guides/guide';
import type { OmissionCount } from '../../documents/guides/page-summary';
import type { Reason } from '../../documents/guides/reasons';
import type { SkippedFile } from '../../documents/records/record';
import type { TermTable } from '../../reading/search/term-table';
import type { WatchedPath } from '../records/watched-paths';

export interface IndexedGuide extends GuideName {
  /** The length of the text that is searched, in characters. */
  readonly length: number;
  /** A search needs the text of few guides, so it is decoded on demand. See {@link toGuide}. */
  readonly readJson: () => string;
}

export interface GuideIndex {
  readonly guides: readonly IndexedGuide[];
  /** Has a row for each guide. */
  readonly readTerms: () => TermTable;
  readonly skipped: readonly SkippedFile[];
  readonly omissions: readonly OmissionCount[];
  /** Pairs of a page and why it is left out. Only `ctx show` needs them, so they are decoded on demand. */
  readonly readReasonsJson: () => string;
  /** Messages about invalid settings, and about limits that were reached. */
  readonly warnings: readonly string[];
  /** The files that all of this was read from. */
  readonly files: readonly WatchedPath[];
}

/** Called while so many guides are read that the user has to wait. The last call has `done` equal to `total`. */
export type ProgressListener = (done: number, total: number) => void;

export const readReasons = ({ readReasonsJson }: GuideIndex): ReadonlyMap<string, Reason> =>
  new Map(JSON.parse(readReasonsJson()) as [string, Reason][]);

export const toGuide = ({ readJson }: IndexedGuide): Guide => JSON.parse(readJson()) as Guide;
