/** The messages between the hub and its model process. */

import type { ReadFilter } from '../../core/model/protocol/read-access';
import type { SimilarEntries, SimilarFilter } from '../../core/model/protocol/semantic-search';
import type { PageQuery, SimilarPages } from '../guides/guide-meaning';
import type { ModelSource } from './model-files';

/** The process's only argument, as JSON. */
export interface ModelOptions extends ModelSource {
  readonly vectorFile: string;
  readonly guideFolder: string;
}

export type ModelCall =
  /** The next lines of the log. `isLast` is set once they reach its end. */
  | { readonly kind: 'lines'; readonly lines: Uint8Array; readonly isLast: boolean }
  | {
      readonly kind: 'query';
      readonly text: string;
      readonly reader: ReadFilter;
      readonly filters: readonly SimilarFilter[];
    }
  /** The guide store has written or deleted a project's file. Outdated vectors are erased after the next `isLast`. */
  | { readonly kind: 'guides'; readonly project: string; readonly isRebuilding: boolean }
  | { readonly kind: 'guide query'; readonly text: string; readonly query: PageQuery };

/** What each query returns. */
export interface ModelResult {
  readonly entries?: SimilarEntries;
  readonly pages?: SimilarPages;
}

export type ModelRequest = ModelCall & { readonly callId: number };

export type ModelState =
  | { readonly state: 'loading' }
  | { readonly state: 'downloading'; readonly percent: number }
  /** `pending` is the number of texts that have no vector yet. */
  | { readonly state: 'ready'; readonly pending: number }
  | { readonly state: 'failed'; readonly problem: string; readonly advice?: string | undefined };

export type ModelMessage =
  | { readonly kind: 'result'; readonly callId: number; readonly result: ModelResult }
  | { readonly kind: 'state'; readonly state: ModelState }
  | { readonly kind: 'warning'; readonly text: string };
