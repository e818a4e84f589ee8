import type { EntryType } from '../../entry/entry';
import type { EntryVersion } from '../outbox/entry-versions';

/** An entry or rule, with its shared and queued versions. */
export interface TrackedItem {
  /** The ID in the file, or if no file has the entry, that of the newest version. */
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  /** The file's text, in the form that would be shared. Undefined if no file has the item. */
  readonly content: string | undefined;
  /** See `TextForms`. */
  readonly legacyContent?: string | undefined;
  readonly date?: string | undefined;
  /** Oldest first. */
  readonly versions: readonly EntryVersion[];
}
