/** Applies the fixes of violations to a file's bytes, and leaves every other byte as it is. */
import { groupBy } from '../base/group-by';
import type { RuleViolation } from './check';
import type { LineEdit } from './check-kind';

type FixableViolation = Pick<RuleViolation, 'line' | 'lineText' | 'edits'>;

interface Codec {
  readonly decode: (bytes: Buffer) => string;
  readonly encode: (text: string) => Buffer;
  /** Whether a replacement can be written without knowing more about the file's encoding. */
  readonly canEncode?: (replacement: string, lineText: string) => boolean;
}

const createCodec = (encoding: BufferEncoding): Codec => ({
  decode: (bytes) => bytes.toString(encoding),
  encode: (text) => Buffer.from(text, encoding),
});

const CODECS: readonly Codec[] = [
  createCodec('utf8'),
  createCodec('utf16le'),
  {
    decode: (bytes) =>
      Buffer.from(bytes.subarray(0, bytes.length & ~1))
        .swap16()
        .toString('utf16le'),
    encode: (text) => Buffer.from(text, 'utf16le').swap16(),
  },
  // This keeps the bytes of any legacy encoding, and those encodings all agree on ASCII.
  {
    ...createCodec('latin1'),
    canEncode: (replacement, lineText) =>
      (replacement.match(/[^\t -~]/g) ?? []).every((char) => lineText.includes(char)),
  },
];

/** Returns the edits that change something, in order. Of two edits that overlap, only the first is kept. */
export function selectLineEdits(lineText: string, edits: readonly LineEdit[]): LineEdit[] {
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

const applyEdits = (lineText: string, edits: readonly LineEdit[]): string =>
  edits.map(({ start, text }, index) => lineText.slice(edits[index - 1]?.end ?? 0, start) + text).join('') +
  lineText.slice(edits.at(-1)?.end ?? 0);

function fixWithCodec<T extends FixableViolation>(
  bytes: Buffer,
  violations: readonly T[],
  { decode, encode, canEncode }: Codec,
) {
  const text = decode(bytes);
  if (!encode(text).equals(bytes)) return undefined;
  const byteOrderMark = /^(?:\uFEFF|\xEF\xBB\xBF)?/.exec(text)?.[0] ?? '';
  // Lines and their endings alternate.
  const linesAndEndings = text.slice(byteOrderMark.length).split(/(\r\n|[\n\r])/);
  const fixedViolations: T[] = [];
  for (const [line, lineViolations] of groupBy(violations, (violation) => violation.line)) {
    const lineText = linesAndEndings[2 * (line - 1)];
    if (lineText === undefined || lineViolations.some((violation) => violation.lineText !== lineText)) return undefined;
    const edits = selectLineEdits(
      lineText,
      lineViolations.flatMap((violation) => violation.edits ?? []),
    );
    if (canEncode !== undefined && !edits.every((edit) => canEncode(edit.text, lineText))) return undefined;
    linesAndEndings[2 * (line - 1)] = applyEdits(lineText, edits);
    fixedViolations.push(
      ...lineViolations.filter((violation) => violation.edits?.some((edit) => edits.includes(edit))),
    );
  }
  return { bytes: encode(byteOrderMark + linesAndEndings.join('')), fixedViolations };
}

/** @returns undefined if the file's encoding can't be preserved, or if its lines aren't the ones that were checked */
export function applyFixes<T extends FixableViolation>(
  bytes: Buffer,
  violations: readonly T[],
): { readonly bytes: Buffer; readonly fixedViolations: readonly T[] } | undefined {
  for (const codec of CODECS) {
    const result = fixWithCodec(bytes, violations, codec);
    if (result !== undefined) return result;
  }
  return undefined;
}
