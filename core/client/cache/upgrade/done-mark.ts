/** Until 0.14.0, reading a mention took it off "For you". Those mentions count as done, so that they don't come back. */

import type { ReadMark } from '../../../model/entry/read-mark';

interface OldMark extends ReadMark {
  readonly startedAt?: number | undefined;
  readonly upToByProject?: Readonly<Record<string, number>> | undefined;
}

/**
 * Copies a mark before it moves on. It can't be turned into a list of mentions yet, because this project's cache may
 * lack some that were read in another.
 * @param writeTime that of the mark's file
 */
export function toDoneMark({ upTo, beyond, startedAt, upToByProject }: OldMark, writeTime: Date | undefined) {
  return { upTo, beyond, startedAt, upToByProject, writtenAt: writeTime?.toISOString() };
}
