/** Finds the `**Name**: value` fields in a text. Each starts a line, or follows another field on its line. */

import { buildLabelPattern, toFieldKey } from './labels';
import { findLaterLabels } from './shared-line';
import type { Span } from './span';

export type { Span };

export interface Field {
  /** The name as written, such as `Consequences`. */
  readonly name: string;
  /** The same for every spelling, such as `consequence`. */
  readonly key: string;
  /** Everything up to the next field, with LF line endings. */
  readonly value: string;
  readonly valueStart: number;
  readonly span: Span;
  /** The separator between it and the field before it on its line. */
  readonly gapBefore?: Span;
  readonly gapAfter?: Span;
  /** The separator before a label in another form, such as `Date:`. That is no field, but a change must keep it. */
  readonly gapInValue?: Span;
}

interface Label {
  readonly name: string;
  readonly start: number;
  /** Includes the indentation before the label, and the spaces after it. */
  readonly length: number;
  readonly gapBefore?: Span;
  gapInValue?: Span;
}

/** Matches a label at the start of a line. Captures the indentation, and then (in `buildLabelPattern`) the name. */
const LABELS = new RegExp(String.raw`^([ \t]*)${buildLabelPattern()}[ \t]*`, 'gm');

function findLabels(text: string, span: Span, skippedBlocks: readonly Span[], mayBeIndented: boolean): Label[] {
  const labels: Label[] = [];
  let blockIndex = 0;
  for (const match of text.slice(span.start, span.end).matchAll(LABELS)) {
    const [label, indent, writtenName = ''] = match;
    const start = span.start + match.index;

    // Labels and blocks are both in order, so a block that ends before this label can't contain a later one.
    let block = skippedBlocks[blockIndex];
    while (block !== undefined && block.end < start) block = skippedBlocks[++blockIndex];
    const isInBlock = block !== undefined && block.start <= start;

    if (isInBlock || (indent !== '' && !mayBeIndented)) continue;
    labels.push({ name: writtenName.replace(/:$/, ''), start, length: label.length });
  }
  return labels;
}

/** Matches a label that entries have, at an offset. */
const LATER_LABEL = new RegExp(String.raw`${buildLabelPattern()}[ \t]*`, 'y');

/** Lists a line's first label and those that follow it. */
function listLineLabels(text: string, first: Label, end: number): Label[] {
  const labels = [first];
  let previous = first;
  for (const { gap } of findLaterLabels(text, { name: first.name, valueStart: first.start + first.length }, end)) {
    LATER_LABEL.lastIndex = gap.end;
    const [label, writtenName = ''] = LATER_LABEL.exec(text) ?? [];
    if (label === undefined) previous.gapInValue ??= gap;
    else {
      previous = { name: writtenName.replace(/:$/, ''), start: gap.end, length: label.length, gapBefore: gap };
      labels.push(previous);
    }
  }
  return labels;
}

export interface FieldOptions {
  /** Whether a label inside a list item is accepted too. */
  readonly mayBeIndented?: boolean;
  /** Whether only the label at the start of a line counts. */
  readonly isOnePerLine?: boolean;
}

/**
 * Finds the fields in a span of the text. Each runs from its label to the next label, or to the end of the span.
 * @param skippedBlocks sorted blocks, such as code, in which a label is only text
 */
export function findFields(
  text: string,
  span: Span,
  skippedBlocks: readonly Span[],
  { mayBeIndented = false, isOnePerLine = false }: FieldOptions = {},
): Field[] {
  const firstLabels = findLabels(text, span, skippedBlocks, mayBeIndented);
  const labels = isOnePerLine
    ? firstLabels
    : firstLabels.flatMap((label, index) => listLineLabels(text, label, firstLabels[index + 1]?.start ?? span.end));

  return labels.map(({ name, start, length: labelLength, gapBefore, gapInValue }, index) => {
    const next = labels[index + 1];
    const gapAfter = next?.gapBefore;
    const field = text.slice(start, gapAfter?.start ?? next?.start ?? span.end).trimEnd();
    const value = field.slice(labelLength).replaceAll(/\r\n?/g, '\n').trim();
    return {
      name,
      key: toFieldKey(name),
      value,
      valueStart: start + labelLength,
      span: { start, end: start + field.length },
      ...(gapBefore && { gapBefore }),
      ...(gapAfter && { gapAfter }),
      ...(gapInValue && { gapInValue }),
    };
  });
}

export const sharesLine = ({ gapBefore, gapAfter }: Field): boolean => (gapBefore ?? gapAfter) !== undefined;
