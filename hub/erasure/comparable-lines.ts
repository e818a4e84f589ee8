/**
 * Reduces a text to the lines by which erased text is recognized. Hubs store hashes of the result, so a change to
 * `reduceLine` makes them forget lines.
 */
import { blankFencedCode } from '../../core/base/code-fence';
import { REMOVED_STATUS } from '../../core/lifecycle/verdicts';
import { isBookkeepingField, readLabelKey } from '../../core/text/labels';
import { parseRecordContent, splitDocument } from '../../core/text/record-content';

/** Shorter lines, such as "Accepted", occur in unrelated texts. Counting bytes suits Chinese and Japanese too. */
const MIN_LINE_BYTES = 12;

const HEADING = /^ {0,3}#{1,6}\s/;
const UNDERLINE = /^(?:={3,}|-{3,})\s*$/;
const FENCE = /^\s*(?:```|~~~)\S*\s*$/;
const LIST_MARKERS = /^[\s>]*(?:(?:[-*+]|\d+[.)])\s+(?:\[.\]\s+)?)?/;
/** A field's value is a paragraph of its own in an ADR. Only the usual labels are dropped, since others may be secret. */
const USUAL_LABEL = /^\W*(?:status|date|context|decision|rationale|consequences?|lesson|application)\W{0,3}:/;
/** ctx fills these with paths, IDs and days, which unrelated entries have too. */
const GENERATED_FIELDS: readonly string[] = ['about', 'confirmed', 'record', 'replaces', 'source'];

/** Keeps a line's letters and digits, so that spacing, letter case and markup make no difference. */
export const reduceLine = (line: string): string =>
  line
    .normalize('NFKC')
    .toLowerCase()
    .replace(LIST_MARKERS, '')
    .replace(USUAL_LABEL, '')
    .replaceAll(/[^\p{L}\p{N}]+/gu, '');

const isGenerated = (line: string): boolean =>
  GENERATED_FIELDS.includes(readLabelKey(line)) || line.includes(REMOVED_STATUS) || line.includes('Superseded by (');

/** @param content an entry's content, or a document */
export function listComparableLines(content: string): string[] {
  const record = parseRecordContent(content);
  const { frontMatter, body } = splitDocument(record?.document ?? content);
  // In code, `#` starts a comment.
  const isSkipped = blankFencedCode(body)
    .split('\n')
    .map(
      (line, index, lines) =>
        HEADING.test(line) || UNDERLINE.test(lines[index + 1] ?? '') || (record === undefined && isGenerated(line)),
    );
  const bodyLines = body.split('\n').filter((line, index) => isSkipped[index] !== true && !FENCE.test(line));
  return [...frontMatter.split('\n'), ...bodyLines]
    .map(reduceLine)
    .filter((line) => Buffer.byteLength(line) >= MIN_LINE_BYTES);
}

/** Lists the lines that are remembered of a version. Its title is a heading too, unless that is all that it says. */
export function listErasedLines(content: string): string[] {
  if (parseRecordContent(content) !== undefined) return listComparableLines(content);
  const body = content.replace(/^.*\n\n/, '');
  const prose = body.split('\n').filter((line) => !isBookkeepingField(readLabelKey(line)));
  return listComparableLines(listComparableLines(prose.join('\n')).length > 0 ? body : content);
}
