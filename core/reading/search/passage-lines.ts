/**
 * Widens the sentences that match a search to the text that explains them, and lays that out in lines, for
 * `passage.ts`. A "line" is a paragraph, a list item, a table's row or a line of code. A "row" is a row of the
 * terminal, so a long line takes several.
 */

import { getAt } from '../../base/get-at';
import { escapeLine, toSingleLine } from '../../model/entry/untrusted-text';
import { splitSentences } from '../../model/fields/plain';
import { type Sentence, toLabel } from './sentences';
import { GAP, markGaps, type TableCompleter } from './table-rows';

export interface PassageLine {
  /** Escaped. It starts with its indentation and its list marker. */
  readonly text: string;
  /** Code must not be wrapped, because people copy it. */
  readonly isCode: boolean;
}

/** About this much text fits in an indented row of a terminal with 100 columns. */
const ROW_LENGTH = 90;

export const countRows = ({ length }: string): number => Math.ceil(length / ROW_LENGTH);

const sumRows = (lines: readonly PassageLine[]): number => lines.reduce((sum, { text }) => sum + countRows(text), 0);

/** A longer text without a stop is data rather than a sentence. */
const MAX_SENTENCE_LENGTH = 500;

/** Shortens one line of text to the sentences that fit. The first stays whole, because its end may reverse its start. */
export function fitSentences(text: string, maxLength: number): string {
  const cutLength = Math.max(maxLength, MAX_SENTENCE_LENGTH);
  const line = toSingleLine(text, cutLength);
  if (line.length < maxLength) return line;

  const [first = '', ...others] = splitSentences(line);
  if (first.length >= cutLength) return first.replace(/ \S{0,30}…$/, ' …');
  let end = first.length;
  for (const sentence of others) {
    const sentenceEnd = line.indexOf(sentence, end) + sentence.length;
    if (sentenceEnd > maxLength || sentence.endsWith('…')) break;
    end = sentenceEnd;
  }
  return line.slice(0, end);
}

export const fitToRows = (text: string, rows: number): string => fitSentences(text, rows * ROW_LENGTH);

interface Range {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

/** Adds what the sentences can't be understood without: the words that introduce a list, and a table's header. */
function addContext(sentences: readonly Sentence[]): Sentence[] {
  const withContext = new Set<Sentence>();
  for (const sentence of sentences) {
    for (const leadIn of sentence.leadIns) withContext.add(leadIn);
    if (sentence.header !== undefined) withContext.add(sentence.header);
    withContext.add(sentence);
  }
  return [...withContext];
}

/** Joins the sentences of each source line, and adds a label wherever another section starts. */
function toLines(shown: readonly Sentence[]): PassageLine[] {
  const margin = Math.min(...shown.map(({ indent }) => indent));
  const lines: PassageLine[] = [];
  for (const [index, { text, block, headings, isCode, startsLine, indent, marker }] of shown.entries()) {
    const previous = shown[index - 1];
    if (previous !== undefined && previous.headings !== headings)
      lines.push({ text: toLabel(headings.at(-1) ?? ''), isCode: false });
    const continued = previous?.block === block && !startsLine ? lines.pop() : undefined;
    const opening = continued === undefined ? ' '.repeat(indent - margin) + marker : `${continued.text} `;
    lines.push({ text: opening + text, isCode });
  }
  return lines;
}

/** @param chosen the range's sentences, unless a table's rows were exchanged */
function layOut(
  sentences: readonly Sentence[],
  { start, end }: Range,
  chosen: readonly Sentence[] = sentences.slice(start, end),
): PassageLine[] {
  const lines = toLines(markGaps(addContext(chosen), sentences));
  // Mark where a code block is cut, so that a part of a script can't pass for all of it.
  const splitsCode = (index: number): boolean =>
    sentences[index]?.isCode === true &&
    sentences[index].block === sentences[index - 1]?.block &&
    lines.some(({ isCode }) => isCode);
  const omission = { text: GAP, isCode: true };
  if (splitsCode(start)) {
    const firstCodeIndex = lines.findIndex(({ isCode }) => isCode);
    lines.splice(firstCodeIndex, 0, omission);
  }
  return splitsCode(end) ? [...lines, omission] : lines;
}

/** Whether a sentence is in a subsection below these headings. An entry's fields, such as its status, aren't. */
const isInSubsection = ({ headings, isInField }: Sentence, parents: readonly string[]): boolean =>
  !isInField && headings.length > parents.length && parents.every((name, level) => headings[level] === name);

/** A range of sentences that grows within its section, for as long as it fits. */
class Widening {
  private range: Range;
  private readonly headings: readonly string[] | undefined;

  constructor(
    private readonly sentences: readonly Sentence[],
    first: number,
    private readonly maxRows: number,
  ) {
    this.range = { start: first, end: first + 1 };
    this.headings = sentences[first]?.headings;
  }

  /** @param matchEnd the end of the sentences that match */
  run(matchEnd: number): Range {
    const { sentences } = this;
    // Take the match and the rest of its block.
    while (this.range.end < matchEnd) if (!this.extendTo(this.range.end + 1)) break;
    if (this.finishBlock() && this.isDangling()) this.growDown({ includesSubsections: false });

    // The command often comes before the sentence that matches, and its introduction before that.
    const isBelowCode = sentences[this.findBlockStart(this.range.start) - 1]?.isCode === true;
    if (isBelowCode && sentences[this.range.end]?.isCode !== true) for (let step = 0; step < 3; step++) this.growUp();

    // Grow in both directions within the section, and then into its subsections.
    let hasGrown = true;
    while (hasGrown) {
      const hasGrownDown = this.growDown({ includesSubsections: false });
      const hasGrownUp = this.growUp();
      hasGrown = hasGrownDown || hasGrownUp;
    }
    do hasGrown = this.growDown({ includesSubsections: true });
    while (hasGrown);

    const { start, end } = this.range;
    if (!this.isDangling()) return this.range;
    // Drop a dangling last line. If that is part of the match, add the line that it introduces instead.
    return { start, end: end > matchEnd ? end - 1 : end + 1 };
  }

  /** Whether the range ends with a table's header, or with words that introduce what follows. */
  private isDangling(): boolean {
    const [last, next] = this.sentences.slice(this.range.end - 1, this.range.end + 1);
    if (last === undefined || next?.headings !== last.headings) return false;
    return next.header === last || (!last.isCode && last.text.endsWith(':'));
  }

  /**
   * Adds the next paragraph, item or code block, or as much of it as fits.
   * @returns whether all of it fits
   */
  private growDown({ includesSubsections }: { readonly includesSubsections: boolean }): boolean {
    const { headings = [] } = this;
    const next = this.sentences[this.range.end];
    if (next === undefined) return false;
    if (next.headings !== headings && !(includesSubsections && isInSubsection(next, headings))) return false;
    if (!this.extendTo(this.range.end + 1) || !this.finishBlock()) return false;
    return this.isDangling() ? this.growDown({ includesSubsections }) : true;
  }

  /** Adds the paragraph, item or code block above. Of code, it adds all or nothing, unless it has started in it. */
  private growUp(): boolean {
    const { start, end } = this.range;
    const previous = this.sentences[start - 1];
    if (previous === undefined || previous.headings !== this.headings) return false;
    const isDivisible = !previous.isCode || previous.block === this.sentences[start]?.block;
    return (
      this.accept({ start: this.findBlockStart(start - 1), end }) ||
      (isDivisible && this.accept({ start: start - 1, end }))
    );
  }

  /** Extends the range to the end of its last block, and returns whether all of that fits. */
  private finishBlock(): boolean {
    const { sentences } = this;
    const isSameBlock = (): boolean =>
      sentences[this.range.end]?.block === sentences[this.range.end - 1]?.block &&
      sentences[this.range.end]?.headings === sentences[this.range.end - 1]?.headings;
    while (isSameBlock()) if (!this.extendTo(this.range.end + 1)) return false;
    return true;
  }

  private findBlockStart(index: number): number {
    const { block, headings } = this.sentences[index] ?? {};
    return this.sentences.findIndex((sentence) => sentence.block === block && sentence.headings === headings);
  }

  private extendTo(end: number): boolean {
    return this.accept({ start: this.range.start, end });
  }

  /** Switches to a range if its lines fit, and returns whether they do. */
  private accept(range: Range): boolean {
    const rows = sumRows(layOut(this.sentences, range));
    if (rows <= this.maxRows) this.range = range;
    return rows <= this.maxRows;
  }
}

/** Finds the first short code block below a range, in its section or a subsection, with the words that introduce it. */
function findCommand(sentences: readonly Sentence[], { start, end }: Range): Range | undefined {
  const { headings = [] } = sentences[start] ?? {};
  const index = sentences.findIndex(
    (sentence, position) =>
      position >= end && (sentence.isCode || (sentence.headings !== headings && !isInSubsection(sentence, headings))),
  );
  const first = sentences[index];
  if (first === undefined || (first.headings !== headings && !isInSubsection(first, headings))) return undefined;
  const hasIntroduction = sentences[index - 1]?.headings === first.headings;
  return {
    start: hasIntroduction ? index - 1 : index,
    end: sentences.findLastIndex(({ block }) => block === first.block) + 1,
  };
}

/**
 * Widens a match and lays it out. If prose fills the rows before they reach a command, which the reader probably came
 * for, the prose is shortened and the command is added after a gap.
 */
function layOutWithCommand(
  sentences: readonly Sentence[],
  matching: Range,
  maxRows: number,
  tables: TableCompleter,
): PassageLine[] {
  const widen = (rows: number): Range => new Widening(sentences, matching.start, rows).run(matching.end);
  const range = widen(maxRows);
  const fitsRows = (shown: readonly Sentence[]): boolean => sumRows(layOut(sentences, range, shown)) <= maxRows;
  const chosen = tables.complete(sentences.slice(range.start, range.end), fitsRows);
  const lines = layOut(sentences, range, chosen);

  const command = chosen.some(({ isCode, header }) => isCode || header !== undefined)
    ? undefined
    : findCommand(sentences, range);
  if (command === undefined) return lines;

  const { headings } = getAt(sentences, command.start);
  const gap = headings === sentences[range.start]?.headings ? GAP : toLabel(headings.at(-1) ?? '');
  const commandLines = [{ text: gap, isCode: false }, ...layOut(sentences, command)];
  const shorter = widen(maxRows - sumRows(commandLines));
  const result = [...layOut(sentences, shorter), ...commandLines];
  const fits = sumRows(commandLines) <= maxRows / 2 && sumRows(result) <= maxRows;
  return fits && shorter.end >= matching.end && shorter.end <= command.start ? result : lines;
}

/**
 * Returns the lines around the sentences that match.
 * @param matching consecutive sentences of one section
 */
export function widenPassage(
  sentences: readonly Sentence[],
  matching: readonly Sentence[],
  maxRows: number,
  tables: TableCompleter,
): PassageLine[] {
  const [first] = matching;
  if (first === undefined) return [];
  const start = sentences.indexOf(first);
  return layOutWithCommand(sentences, { start, end: start + matching.length }, maxRows, tables).map(
    ({ text, isCode }) => {
      const indentation = /^ */.exec(text)?.[0] ?? '';
      const isWhole = isCode && countRows(text) <= maxRows;
      return { text: isWhole ? escapeLine(text) : indentation + fitToRows(text, maxRows), isCode };
    },
  );
}
