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

const LABELS = new RegExp(String.raw`^([ \t]*)${buildLabelPattern()}[ \t]*`, 'gm');

/**
 * Finds the fields in a span of the text. Each runs from its label to the next label, or to the end of the span.
 * @param skippedBlocks sorted blocks, such as code, in which a label is only text
 * @param mayBeIndented whether a label inside a list item is accepted too
 */
export function findFields(text: string, span: Span, skippedBlocks: readonly Span[], mayBeIndented = false): Field[] {
  let blockIndex = 0;
  const labels = [...text.slice(span.start, span.end).matchAll(LABELS)].filter(({ 1: indent, index }) => {
    const start = span.start + index;
    while ((skippedBlocks[blockIndex]?.end ?? Infinity) < start) blockIndex++;
    return (mayBeIndented || indent === '') && start < (skippedBlocks[blockIndex]?.start ?? Infinity);
  });
  return labels.map(({ 0: label, 2: writtenName = '', index }, position) => {
    const name = writtenName.replace(/:$/, '');
    const start = span.start + index;
    const next = labels[position + 1];
    const field = text.slice(start, next === undefined ? span.end : span.start + next.index).trimEnd();
    const value = field.slice(label.length).replaceAll(/\r\n?/g, '\n').trim();
    return {
      name,
      key: toFieldKey(name),
      value,
      valueStart: start + label.length,
      span: { start, end: start + field.length },
    };
  });
}
