/** Finds code spans in a paragraph. Runs in linear time, even with unmatched backticks. */
import type { Span } from './model';

export function findCodeSpans(text: string): readonly Span[] {
  const runs = [...text.matchAll(/`+/g)];
  const nextOfLength = new Map<number, RegExpExecArray>();
  const closers = new Map<RegExpExecArray, RegExpExecArray | undefined>();
  for (const run of runs.toReversed()) {
    closers.set(run, nextOfLength.get(run[0].length));
    nextOfLength.set(run[0].length, run);
  }
  const spans: Span[] = [];
  for (const run of runs) {
    const closer = closers.get(run);
    if (closer === undefined || run.index < (spans.at(-1)?.end ?? 0)) continue;
    spans.push({ start: run.index, end: closer.index + closer[0].length });
  }
  return spans;
}
