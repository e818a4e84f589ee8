/** Warns about the entries that the hub has along with text that isn't part of them, such as the file's footer. */

import type { OversharedEntry } from '../../stored-forms/shares/overshared-text';

export function describeOversharedEntry({ id, title, hasHiddenEntry }: OversharedEntry): string {
  const otherText = hasHiddenEntry ? 'a commented-out entry' : 'other text from its file, such as the footer';
  return (
    `"${title}" was shared along with ${otherText}. To erase it from the hub, run "ctx retract ${id}", move that ` +
    `text above the first entry or out of the file, and run "ctx share --id ${id}".`
  );
}

/** Returns a warning for each entry that was shared along with a commented-out one. A shared footer gets none here. */
export const describeHiddenEntries = ({
  overshared = [],
}: {
  readonly overshared?: readonly OversharedEntry[] | undefined;
}): string[] => overshared.filter(({ hasHiddenEntry }) => hasHiddenEntry).map(describeOversharedEntry);
