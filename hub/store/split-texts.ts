/** Finds the texts in a file of log lines that the hub can't rely on to be whole. */

import { findStringEnd, LF } from '../../core/model/protocol/log-line';
import { CONTENT_PREFIX } from './integrity/interrupted-writes';

/** Yields each line's text, and the fields before and after it. A line may be torn, or have lost its newline. */
export function* splitTexts(bytes: Buffer) {
  for (let field = bytes.indexOf(CONTENT_PREFIX); field !== -1;) {
    const start = field + CONTENT_PREFIX.length;
    const newline = bytes.indexOf(LF, start);
    const lineEnd = newline === -1 ? bytes.length : newline;
    const closingQuote = findStringEnd(bytes.subarray(0, lineEnd), start);
    const end = closingQuote === -1 ? lineEnd : closingQuote;

    const head = bytes.toString('latin1', Math.max(0, bytes.lastIndexOf('{"id":"', field)), field);
    yield { start, end, head, tail: bytes.toString('latin1', end, lineEnd) };
    field = bytes.indexOf(CONTENT_PREFIX, start);
  }
}
