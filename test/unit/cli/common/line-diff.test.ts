/** The diff that dry runs, rule updates and MCP tools print. */

import assert from 'node:assert/strict';
import { formatLineDiff } from '../../../../cli/common/line-diff';

describe('formatLineDiff', () => {
  for (const [title, oldText, newText, expected] of [
    ['nothing for equal texts', 'a\na\n', 'a\na\n', ''],
    ['a new file', '', 'a\n\n', '  + a\n  + \n'],
    ['a removed file', 'a\n', '', '  - a\n'],
    ['a repeated line once', 'a\n', 'a\na\n', '  + a\n'],
    ['a changed line ending', 'a\r\nb', 'a\nb\n', '  - a\n  - b\n  + a\n  + b\n'],
    ['no unchanged line between two changes', 'a\nb\nc\n', 'x\nb\ny\n', '  - a\n  + x\n  - c\n  + y\n'],
  ] as const) {
    it(`prints ${title}`, () => {
      assert.equal(formatLineDiff(oldText, newText), expected);
    });
  }

  it('prints everything from the first change to the last if there are too many to compare', () => {
    const toText = (line: string): string => `start\n${`${line}\nsame\n`.repeat(5_000)}end\n`;
    const toDiff = (sign: string, line: string): string =>
      `${`  ${sign} ${line}\n  ${sign} same\n`.repeat(4_999)}  ${sign} ${line}\n`;
    assert.equal(formatLineDiff(toText('old'), toText('new')), toDiff('-', 'old') + toDiff('+', 'new'));
  });
});
