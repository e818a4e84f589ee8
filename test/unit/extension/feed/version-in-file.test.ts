/** The left side of a conflict's diff is the user's file with the teammate's text in it. */
import assert from 'node:assert/strict';
import { parseContext } from '../../../../core/markdown/parse';
import { putVersionInFile } from '../../../../extension/feed/version-in-file';

const FILES = {
  decision: '# D\n\n## [2026-01-02] Old\n\n<!-- ctx:id=a -->\n\n**Context**: Mine\n\n---\n\n## Next\n\nText\n',
  learning: '# L\n\n## [2026-01-02] Old\n\nMine\n\n## [2026-01-01] Next\n\nText\n',
  convention: '# C\n\n* Old <!-- ctx:id=a -->\n\n  Mine\n* Next\n',
  task: '# T\n\n- [ ] Old #priority:high <!-- ctx:id=a -->\n\n  Mine\n- [ ] Next\n',
} as const;

describe('a version in its file', () => {
  for (const [type, lfText] of Object.entries(FILES) as [keyof typeof FILES, string][])
    for (const text of [lfText, lfText.replaceAll('\n', '\r\n')])
      it(`changes only the text of a ${type}, with ${text === lfText ? 'LF' : 'CRLF'}`, () => {
        const entry = parseContext(type, text).entries[0] ?? assert.fail();
        assert.equal(putVersionInFile(text, entry, entry.content), text);
        const theirs = entry.content.replace('Old', 'New').replace('Mine', 'Theirs');
        assert.equal(putVersionInFile(text, entry, theirs), text.replace('Old', 'New').replace('Mine', 'Theirs'));
      });
});
