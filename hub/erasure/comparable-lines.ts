/**
 * Reduces a text to the lines by which erased text is recognized. Hubs store hashes of the result, so a change to how
 * a line is reduced makes them forget that line.
 */
import { parseRecordContent, splitDocument } from '../../core/text/record-content';
import { REMOVED_STATUS } from '../../core/lifecycle/verdicts';

/** Shorter lines, such as "Accepted", occur in unrelated texts. Bytes treat scripts with denser characters fairly. */
const MIN_LINE_BYTES = 12;

const HEADING_OR_FENCE = /^ {0,3}(?:#{1,6}\s|```|~~~)/;
const UNDERLINE = /^(?:={3,}|-{3,})\s*$/;
const LIST_MARKERS = /^[\s>]*(?:(?:[-*+]|\d+[.)])\s+(?:\[.\]\s+)?)?/;
/** A field's value is a paragraph of its own in an ADR. Only the usual labels are dropped, since others may be secret. */
const PROSE_LABEL = /^\W*(?:status|context|decision|rationale|consequences?|lesson|application)\W{0,3}:/;
/** These are written by ctx or by a template, so many entries have the same ones. */
const BOOKKEEPING = /^\W*(?:(?:about|authors|confirmed|date|record|replaces|source)\W{0,3}:|superseded by\b)/;

/** Keeps a line's letters and digits, so that spacing, letter case and markup make no difference. */
export function reduceLine(line: string): string {
  const text = line.normalize('NFKC').toLowerCase().replace(LIST_MARKERS, '').replace(PROSE_LABEL, '');
  return BOOKKEEPING.test(text) || line.includes(REMOVED_STATUS) ? '' : text.replaceAll(/[^\p{L}\p{N}]+/gu, '');
}

/** @param content an entry's content, or a document */
export function listComparableLines(content: string): string[] {
  const { frontMatter, body } = splitDocument(parseRecordContent(content)?.document ?? content);
  const bodyLines = body
    .split('\n')
    .filter((line, index, lines) => !HEADING_OR_FENCE.test(line) && !UNDERLINE.test(lines[index + 1] ?? ''));
  return [...frontMatter.split('\n'), ...bodyLines]
    .map(reduceLine)
    .filter((line) => Buffer.byteLength(line) >= MIN_LINE_BYTES);
}

/** Lists the lines that are remembered of a version. Its title is a heading too, unless that is all that it says. */
export function listErasedLines(content: string): string[] {
  const body = parseRecordContent(content) === undefined ? content.replace(/^.*\n\n/, '') : content;
  const lines = listComparableLines(body);
  return lines.length > 0 ? lines : listComparableLines(content);
}
