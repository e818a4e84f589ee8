/** Applies the fixes of violations to a text, and leaves every other character as it is. */

import type { RuleViolation } from './check';
import type { LineEdit } from './checks/check-kind';
import type { TextSpan } from './syntax/lexer';

type FixableViolation = Pick<RuleViolation, 'line' | 'lineText' | 'edits'>;

export interface TextFix<Violation = unknown> {
  readonly originalText: string;
  readonly fixedText: string;
  /** In order. The offsets refer to the original text. */
  readonly edits: readonly (TextSpan & { readonly text: string })[];
  readonly fixedViolations: readonly Violation[];
}

/** Returns the edits that change something, in order. Of two edits that overlap, only the first is kept. */
function selectLineEdits(lineText: string, edits: readonly LineEdit[]): LineEdit[] {
  const selectedEdits: LineEdit[] = [];
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    const previousEdit = selectedEdits.at(-1);
    const isOverlapping =
      previousEdit !== undefined && (edit.start < previousEdit.end || edit.start === previousEdit.start);
    if (!isOverlapping && lineText.slice(edit.start, edit.end) !== edit.text) selectedEdits.push(edit);
  }
  return selectedEdits;
}

export const isFixable = ({ lineText, edits = [] }: FixableViolation): boolean =>
  selectLineEdits(lineText, edits).length > 0;

/** Matches one line. A byte order mark is captured separately, because a check's columns don't include it. */
const LINE = /(^\uFEFF)?([^\n\r]*)\r?\n?/g;

/** @returns undefined if the text's lines aren't the ones that were checked */
export function applyFixes<T extends FixableViolation>(
  originalText: string,
  violations: readonly T[],
): TextFix<T> | undefined {
  const violationsByLine = Map.groupBy(violations, ({ line }) => line);
  const edits: TextFix['edits'][number][] = [];
  const fixedViolations: T[] = [];
  let line = 0;
  for (const { 1: byteOrderMark = '', 2: lineText = '', index } of originalText.matchAll(LINE)) {
    const lineViolations = violationsByLine.get(++line);
    if (lineViolations === undefined) continue;
    if (lineViolations.some((violation) => violation.lineText !== lineText)) return undefined;

    const lineEdits = selectLineEdits(
      lineText,
      lineViolations.flatMap((violation) => violation.edits ?? []),
    );
    const offset = index + byteOrderMark.length;
    edits.push(...lineEdits.map(({ start, end, text }) => ({ start: offset + start, end: offset + end, text })));
    fixedViolations.push(
      ...lineViolations.filter((violation) => violation.edits?.some((edit) => lineEdits.includes(edit))),
    );
  }
  if (violations.some((violation) => violation.line > line)) return undefined;

  let fixedText = '';
  let copiedUpTo = 0;
  for (const { start, end, text } of edits) {
    fixedText += originalText.slice(copiedUpTo, start) + text;
    copiedUpTo = end;
  }
  fixedText += originalText.slice(copiedUpTo);
  return { originalText, fixedText, edits, fixedViolations };
}
