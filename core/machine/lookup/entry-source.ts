/** Where the resolver looks for entries: a client's files and cache, or the hub's index. */

import type { EntryView } from '../../reading/view/entry-view';
import type { RecordReference } from '../../reading/view/record-reference';

/** The versions of local entries. The file has the first version's ID, but ctx prints later ones too. */
export type LocalVersions = Pick<ReadonlyMap<string, readonly { readonly id: string }[]>, 'get'>;

export interface RuleFiles {
  readonly entries: readonly EntryView[];
  /** The project behind each followed source. */
  readonly originsBySource: ReadonlyMap<string, string>;
}

/** It returns only what the reader may see, so that not even an error reveals another entry. */
export interface EntrySource {
  /** Loads at least the entries that the references mean. See `selectEntriesByReference` for their forms. */
  readonly loadEntries: (references: readonly string[]) => Promise<readonly EntryView[]>;
  readonly loadRecords: (reference: RecordReference) => Promise<readonly EntryView[]>;
  /** The reader's own project. A reader on the hub has none. */
  readonly checkout?: {
    readonly project: string;
    readonly loadVersions: () => Promise<LocalVersions | undefined>;
    /** Loads the records that the hub has, and this checkout doesn't. Without a project, it loads those of all. */
    readonly loadRecordsElsewhere: (reference: RecordReference) => Promise<readonly EntryView[]>;
    readonly loadRules: () => Promise<RuleFiles>;
    /** Resolves a path from the user's folder. */
    readonly toProjectPath: (file: string) => string;
  };
}
