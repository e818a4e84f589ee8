/** The `skip` setting: the parts of a project in which a pattern's matches are ignored. */

import { lazy } from '../../base/lazy';
import { findCommentsAndStrings, type TextSpan } from '../syntax/lexer';
import { findTestModules, isTestPath } from '../syntax/test-code';
import type { Regex, RegexMatch } from './regex';

export const SKIP_TARGETS = ['tests', 'generated', 'comments', 'strings'] as const;
export type SkipTarget = (typeof SKIP_TARGETS)[number];

/** Why a match isn't a violation. */
export type SkipReason = SkipTarget | 'unless';

/** How many matching lines, or files for `require`, were skipped. Includes old matches. */
export type SkipCounts = Readonly<Partial<Record<SkipReason, number>>>;

export function addSkipCounts(total: SkipCounts, counts: SkipCounts = {}): SkipCounts {
  const sums = { ...total };
  for (const reason of Object.keys(counts) as SkipReason[]) sums[reason] = (total[reason] ?? 0) + (counts[reason] ?? 0);
  return sums;
}

interface SkippedSpan extends TextSpan {
  readonly reason: SkipTarget;
}

/** Classifies the parts of a file. Nothing is computed until a check has a match and asks. */
export interface FileRegions {
  /** Returns the reason to skip the whole file, if there is one. */
  readonly skipsFile: (skipTargets: readonly SkipTarget[]) => SkipTarget | undefined;
  /** Returns the skipped spans. Each list is sorted. */
  readonly getSpans: (target: SkipTarget) => readonly SkippedSpan[];
  /** @param line one-based */
  readonly getLineStart: (line: number) => number;
  /** Whether a line contains nothing but a comment. */
  readonly isCommentLine: (line: number) => boolean;
}

/** The usual ways to start a comment line, for languages that the lexer doesn't know. */
const COMMENT_PREFIX = /^\s*(?:\/\/|\/?\*|#|--|;|%|<!--|\(\*)/;

/**
 * How many matches are examined one by one. Each search can scan the rest of the text, so examining all of them could
 * take quadratic time.
 */
export const MAX_SEARCHES = 32;

/** Returns the index of the first span that ends after an offset. */
function findSpanIndex(spans: readonly TextSpan[], offset: number): number {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((spans[middle]?.end ?? 0) <= offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

function findSpanAt<T extends TextSpan>(spans: readonly T[], offset: number): T | undefined {
  const span = spans[findSpanIndex(spans, offset)];
  return span !== undefined && span.start <= offset ? span : undefined;
}

export function createFileRegions(
  path: string,
  text: string,
  getLines: () => readonly string[],
  isGenerated: () => boolean,
): FileRegions {
  const getLexResult = lazy(() => ({ spans: findCommentsAndStrings(path, text) }));
  const selectSpans = (kind: string, reason: SkipTarget): SkippedSpan[] =>
    (getLexResult().spans ?? []).filter((span) => span.kind === kind).map(({ start, end }) => ({ start, end, reason }));
  const spanGetters: Record<SkipTarget, () => readonly SkippedSpan[]> = {
    tests: lazy(() => findTestModules(path, text).map((span) => ({ ...span, reason: 'tests' as const }))),
    generated: () => [],
    comments: lazy(() => selectSpans('comment', 'comments')),
    strings: lazy(() => selectSpans('string', 'strings')),
  };

  const getLineStarts = lazy(() => {
    const starts = [0];
    for (const line of getLines()) starts.push((starts.at(-1) ?? 0) + line.length + 1);
    return starts;
  });
  const getLineStart = (line: number): number => getLineStarts()[line - 1] ?? 0;

  return {
    skipsFile: (skipTargets) =>
      skipTargets.find(
        (target) => (target === 'tests' && isTestPath(path)) || (target === 'generated' && isGenerated()),
      ),
    getSpans: (target) => spanGetters[target](),
    getLineStart,
    isCommentLine: (line) => {
      const lineText = getLines()[line - 1] ?? '';
      if (getLexResult().spans === undefined) return COMMENT_PREFIX.test(lineText);
      const span = findSpanAt(spanGetters.comments(), getLineStart(line) + Math.max(0, lineText.search(/\S/)));
      return span !== undefined && span.end >= getLineStart(line) + lineText.trimEnd().length;
    },
  };
}

/** A line, or the whole text, and where it starts in the file. */
interface Excerpt {
  readonly text: string;
  readonly offset: number;
}

/** Replaces the characters of the skipped spans with NUL, which keeps all offsets. */
function maskSpans({ text, offset }: Excerpt, spans: readonly TextSpan[]): string {
  const parts: string[] = [];
  let position = 0;
  for (let index = findSpanIndex(spans, offset); index < spans.length && position < text.length; index++) {
    const { start = 0, end = 0 } = spans[index] ?? {};
    const skippedText = text.slice(Math.max(0, start - offset), end - offset);
    parts.push(text.slice(position, Math.max(0, start - offset)), skippedText.replaceAll(/[^\n]/g, '\0'));
    position = end - offset;
  }
  return parts.join('') + text.slice(position);
}

/**
 * Finds the first match at or after an offset that isn't skipped. A match is skipped if its first visible character is
 * in a skipped span, so a pattern for a call can include the call's string arguments.
 * @returns the match, or why the first match was skipped if all of them were, or undefined if nothing matches
 */
export function findUnskippedMatch(
  regex: Regex,
  excerpt: Excerpt,
  spanLists: readonly (readonly SkippedSpan[])[],
  startOffset = 0,
): RegexMatch | SkipTarget | undefined {
  const { text, offset } = excerpt;
  let firstSkipReason: SkipTarget | undefined;
  let position = startOffset;
  for (let searchCount = 0; searchCount < MAX_SEARCHES; searchCount++) {
    const match = regex.findFrom(text, position);
    if (match === undefined) return firstSkipReason;
    const start = offset + match.start + Math.max(0, text.slice(match.start, match.end).search(/\S/));
    const span = spanLists.map((spans) => findSpanAt(spans, start)).find((candidate) => candidate !== undefined);
    if (span === undefined) return match;
    firstSkipReason ??= span.reason;
    position = span.end - offset;
  }

  // There are too many skipped matches to step over one by one, so blank out the skipped spans and search once more.
  const maskedText = spanLists.reduce(
    (partlyMaskedText, spans) => maskSpans({ text: partlyMaskedText, offset }, spans),
    text,
  );
  const match = regex.findFrom(maskedText, position);
  // The groups would contain the masked text.
  return match === undefined ? firstSkipReason : { ...match, getGroup: undefined };
}
