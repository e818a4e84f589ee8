/** What may count for readers: the default branch decides, and whatever else is shared about a decision is a draft. */
import { isRemoval, isSameText, type Text } from './texts';

/** What a clone knows about one entry on the default branch, as of its last fetch. */
export interface Merged {
  readonly text: Text | undefined;
  /** The entry's text in each commit that has it. */
  readonly history: readonly Text[];
}

export const isMerged = (text: Text, merged: Merged): boolean =>
  isRemoval(text) ? merged.text === undefined && merged.history.length > 0 : isSameText(text, merged.text);

/** Returns the drafts that no version that counts has followed. */
export const listOpenDrafts = <V extends { readonly isDraft: boolean }>(versions: readonly V[]): readonly V[] =>
  versions.slice(versions.findLastIndex(({ isDraft }) => !isDraft) + 1);
