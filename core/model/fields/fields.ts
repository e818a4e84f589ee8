/** Finds the `**Name**: value` paragraphs in a text. */

import { buildLabelPattern, toFieldKey } from './labels';

export interface Span {
  readonly start: number;
  /** The exclusive end offset. */
  readonly end: number;
}

export interface Field {
  /** The name as written, such as `Consequences`. */
  readonly name: string;
  /** The same for every spelling, such as `consequence`. */
  readonly key: string;
  /** Everything up to the next field, with LF line endings. */
  readonly value: string;
  readonly valueStart: number;
  readonly span: Span;
}

interface Label {
  readonly name: string;
  readonly start: number;
  /** Includes the indentation before the label, and the spaces after it. */
  readonly length: number;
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

/**
 * Finds the fields in a span of the text. Each runs from its label to the next label, or to the end of the span.
 * @param skippedBlocks sorted blocks, such as code, in which a label is only text
 * @param mayBeIndented whether a label inside a list item is accepted too
 */
export function findFields(text: string, span: Span, skippedBlocks: readonly Span[], mayBeIndented = false): Field[] {
  const labels = findLabels(text, span, skippedBlocks, mayBeIndented);
  return labels.map(({ name, start, length: labelLength }, index) => {
    const end = labels[index + 1]?.start ?? span.end;
    const field = text.slice(start, end).trimEnd();
    const value = field.slice(labelLength).replaceAll(/\r\n?/g, '\n').trim();
    return {
      name,
      key: toFieldKey(name),
      value,
      valueStart: start + labelLength,
      span: { start, end: start + field.length },
    };
  });
}
