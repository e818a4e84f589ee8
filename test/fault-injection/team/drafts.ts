/** What may count for readers: the default branch decides, and whatever else is shared about a decision or rule is a draft. */

import { isRemoval, isSameText, type Text } from './texts';

/** What a clone knows about one entry on the default branch, as of its last fetch. */
export interface Merged {
  readonly text: Text | undefined;
  /** The entry's text in each commit that has it. */
  readonly history: readonly Text[];
  /** The same, without the commits of merged branches. */
  readonly line: readonly Text[];
}

export const isMerged = (text: Text, merged: Merged): boolean =>
  isRemoval(text) ? merged.text === undefined && merged.history.length > 0 : isSameText(text, merged.text);

/** Returns the drafts that no version that counts has followed. */
export const listOpenDrafts = <V extends { readonly isDraft: boolean }>(versions: readonly V[]): readonly V[] =>
  versions.slice(versions.findLastIndex(({ isDraft }) => !isDraft) + 1);

const countRuns = (texts: readonly Text[], text: Text | undefined): number =>
  texts.filter((other, index) => isSameText(other, text) && !isSameText(texts[index - 1], text)).length;

/**
 * A clone that hasn't fetched for a while also has the text that a draft goes back to. Only commits with the versions
 * in between tell the two apart, because a simulation is too fast for their times to do so.
 */
export function mayBeStale(draft: Text, finals: readonly Text[], { history, line }: Merged): boolean {
  const last = finals.at(-1);
  if (isRemoval(draft) || !finals.slice(0, -1).some((old) => isSameText(old, draft))) return false;
  if (countRuns(history, last) === 0) return true;
  return countRuns(finals, last) > 1 && countRuns(line, draft) <= countRuns(finals, draft);
}
