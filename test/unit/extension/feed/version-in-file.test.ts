/** The left side of a conflict's diff is the user's file with the teammate's text in it. */

import assert from 'node:assert/strict';
import { parseContext } from '../../../../core/model/context-files/parse';
import { toRecordFile, putVersionInFile } from '../../../../extension/feed/entries/version-in-file';

const FILES = {
  decision: '# D\n\n## [2026-01-02] Old\n\n<!-- ctx:id=a -->\n\n**Context**: Mine\n\n---\n\n## Next\n\nText\n',
  learning: '# L\n\n## [2026-01-02] Old\n\nMine\n\n## [2026-01-01] Next\n\nText\n',
  convention: '# C\n\n* Old <!-- ctx:id=a -->\n\n  Mine\n* Next\n',
  task: '# T\n\n- [ ] Old #priority:high <!-- ctx:id=a -->\n\n  Mine\n- [ ] Next\n',
} as const;

describe('a version in its file', () => {
  it("has a record's front matter and heading where the file has them", () => {
    const content =
      'Use UTC\n\n**Record**: ADR-1\n\n**Document**:\n> ---\n> a: b\n> ---\n>\n> Theirs\n\n**Source**: adr/1-utc.md';
    const file = '---\na: b\n---\n\n# 1. Use UTC\n\nMine\n';
    assert.equal(toRecordFile(content, file), file.replace('Mine', 'Theirs'));
  });

  for (const [type, lfText] of Object.entries(FILES) as [keyof typeof FILES, string][])
    for (const text of [lfText, lfText.replaceAll('\n', '\r\n')])
      it(`changes only the text of a ${type}, with ${text === lfText ? 'LF' : 'CRLF'}`, () => {
        const entry = parseContext(type, text).entries[0] ?? assert.fail();
        assert.equal(putVersionInFile(text, entry, entry.content), text);
        const theirs = entry.content.replace('Old', 'New').replace('Mine', 'Theirs');
        assert.equal(putVersionInFile(text, entry, theirs), text.replace('Old', 'New').replace('Mine', 'Theirs'));
      });
});
