/** Counts the entries that a log received in recent intervals, without reading every line. */

import { type LogReader, parseLineTail } from '../store/log-reader';

export interface CountedPeriod {
  readonly headSequence: number;
  /** The end of the last interval. */
  readonly endMs: number;
  readonly intervalMs: number;
  readonly intervalCount: number;
}

/**
 * Returns the number of entries per interval, oldest first. Marks aren't counted.
 * @throws HubError if the log cannot be read
 */
export async function countRecentEntries(
  log: Pick<LogReader, 'readAfter' | 'marks'>,
  { headSequence, endMs, intervalMs, intervalCount }: CountedPeriod,
): Promise<readonly number[]> {
  const counts = new Array<number>(intervalCount).fill(0);
  /** Returns the index of the interval that a time falls in, or -1 if it is before the first. */
  const getIntervalAt = (receivedAt: string): number => {
    const intervalsAgo = Math.max(0, Math.floor((endMs - Date.parse(receivedAt)) / intervalMs));
    return Math.max(-1, intervalCount - 1 - intervalsAgo);
  };
  const readInterval = async (sequence: number): Promise<number> => {
    const [line] = await log.readAfter(sequence - 1, 1);
    return line === undefined ? -1 : getIntervalAt(parseLineTail(line).received_at);
  };
  const addCount = (index: number, count: number): void => {
    if (index >= 0) counts[index] = Math.max(0, (counts[index] ?? 0) + count);
  };

  // Lines are in order of arrival, so a range whose ends fall in one interval needs no further reads.
  const bisect = async (
    afterSequence: number,
    afterIndex: number,
    lastSequence: number,
    lastIndex: number,
  ): Promise<void> => {
    if (afterIndex >= lastIndex || lastSequence - afterSequence === 1) {
      addCount(lastIndex, lastSequence - afterSequence);
      return;
    }
    const middle = Math.floor((afterSequence + lastSequence) / 2);
    const middleIndex = await readInterval(middle);
    await bisect(afterSequence, afterIndex, middle, middleIndex);
    return bisect(middle, middleIndex, lastSequence, lastIndex);
  };

  if (headSequence > 0) await bisect(0, -1, headSequence, await readInterval(headSequence));
  // The ranges included marks, so take those out again.
  for (const mark of await log.marks())
    if (mark.sequence <= headSequence) addCount(getIntervalAt(parseLineTail(mark).received_at), -1);
  return counts;
}
