/** Finds code spans in a paragraph. Runs in linear time, even with unmatched backticks. */

import type { Span } from './span';

export function findCodeSpans(text: string): readonly Span[] {
  const backtickRuns = [...text.matchAll(/`+/g)];
  const nextRunByLength = new Map<number, RegExpExecArray>();
  const closingRuns = new Map<RegExpExecArray, RegExpExecArray | undefined>();
  for (const run of backtickRuns.toReversed()) {
    closingRuns.set(run, nextRunByLength.get(run[0].length));
    nextRunByLength.set(run[0].length, run);
  }
  const spans: Span[] = [];
  for (const run of backtickRuns) {
    const closingRun = closingRuns.get(run);
    if (closingRun === undefined || run.index < (spans.at(-1)?.end ?? 0)) continue;
    spans.push({ start: run.index, end: closingRun.index + closingRun[0].length });
  }
  return spans;
}
