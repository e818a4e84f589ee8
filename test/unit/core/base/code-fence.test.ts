/** Everything that skips code must agree on where the code is. */

import assert from 'node:assert/strict';
import { getTextBeforeFence } from '../../../../core/base/code-fence';
import { findLinkedPaths } from '../../../../core/model/context-files/linked-paths';
import { lexEntry } from '../../../../core/model/entry/entry-tokens';
import { findRecordPath } from '../../../../core/model/entry/record-source';
import { getDeclaredStage } from '../../../../core/model/entry/status';
import { getStaleNote, getSourcePath } from '../../../../core/model/fields/parse';
import { findMisplacedSetting } from '../../../../core/rules/formats/unknown-settings';

const FENCES = {
  plain: ['```md', '```'],
  indented: ['  ```md', '  ```'],
  tildes: ['~~~', '~~~~'],
  'around a shorter fence': ['````md\n```', '````'],
  'around the other kind of fence': ['~~~\n```', '~~~'],
  'around a fence with a language': ['```\n```js', '```'],
  'around a deeply indented fence': ['```\n     ```', '```'],
};

describe('fenced code', () => {
  for (const [name, [opening, closing]] of Object.entries(FENCES)) {
    const quote = (line: string): string => `A title\n\nAn example:\n\n${opening}\n${line}\n${closing}\n\n`;

    it(`is an example, and the text after it is not: ${name}`, () => {
      const readers: [string, (text: string) => boolean][] = [
        ['**Status**: Superseded', (content) => getDeclaredStage({ content }) === 'obsolete'],
        ['**Status**: Done', (content) => getDeclaredStage({ content, type: 'task' }) === 'obsolete'],
        ['**Not confirmed**: gone', (content) => getStaleNote(content) !== undefined],
        ['**Source**: docs/a.md', (content) => getSourcePath(content) !== undefined],
        ['**Source**: docs/a.md', (content) => findRecordPath({ type: 'decision', content }) !== undefined],
        ['[guide](docs/a.md)', (content) => findLinkedPaths(content).size > 0],
        ['**Steps**: - one', (content) => lexEntry(content).some(({ type }) => type === 'list')],
        ['forbid: "x"', (content) => findMisplacedSetting(content.split('\n'), 0, true) !== undefined],
      ];
      for (const [line, isRead] of readers)
        assert.deepEqual([isRead(quote(line)), isRead(quote('code') + line)], [false, true], line);
      assert.equal(getDeclaredStage({ content: `${quote('## Options')}**Status**: Rejected\n\n## End` }), 'obsolete');
      assert.equal(getTextBeforeFence(quote('code')).trim(), 'A title\n\nAn example:');
    });
  }

  it('does not start at a code span of three backticks', () => {
    const text = 'A title\n\n```a``` is a span\n\n**Status**: Superseded';
    assert.equal(getDeclaredStage({ content: text }), 'obsolete');
    assert.equal(getTextBeforeFence(text), text);
  });

  it("is displayed as code if it starts on a field's line", () => {
    const tokens = lexEntry('**Example**: ```md\n**Steps**: - one\n**More**: ```\n```\n\n**Steps**: - two');
    assert.deepEqual(
      tokens
        .filter(({ type }) => type === 'code' || type === 'list')
        .map((token) => 'text' in token && String(token.text)),
      ['**Steps**: - one\n**More**: ```', false],
    );
  });
});
