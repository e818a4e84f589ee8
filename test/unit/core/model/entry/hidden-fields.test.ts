import assert from 'node:assert/strict';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { setField } from '../../../../../core/model/fields/edit';
import { getField } from '../../../../../core/model/fields/parse';

describe('text that an entry hides from its readers', () => {
  const HIDDEN = [
    '<!--\n**Status**: Rejected\n-->',
    '<!--\n\n**Status**: Rejected\n\n**Replaces**: (abc)\n\n-->',
    '<!--\r\n**Superseded by**: 12\r\n-->',
    'We mail them. <!-- was:\n**Status**: Rejected\n-->',
    '<!-- Superseded by 12 -->',
    '[//]: # (Superseded by 12)',
    '**Superseded by**: <!-- its number -->',
    '<!--\n## Option A\n-->',
    '<pre>\n\n**Status**: Rejected\n\n</pre>',
    '<details>\n**Status**: Rejected\n</details>',
  ];
  for (const hidden of HIDDEN) {
    it(`doesn't count, and stays as it is: ${JSON.stringify(hidden)}`, () => {
      const layouts = [`Mail\n\n${hidden}\n\n**Status**: Proposed`, `Mail\n\n**Status**: Proposed\n\n${hidden}`];
      for (const content of layouts) {
        assert.equal(getDeclaredStage({ content }), 'proposed');
        assert.equal(getField(content, 'replaces'), undefined);
        assert.equal(setField(content, 'status', 'Accepted'), content.replace('Proposed', 'Accepted'));
      }
      assert.equal(getDeclaredStage({ content: `Mail\n\n${hidden}` }), 'current');
    });
  }

  it('stays a comment when the status directly above it changes', () => {
    for (const gap of ['\n', ' ']) {
      const content = `Mail\n\n**Status**: Proposed${gap}<!--\n**Status**: Rejected\n-->`;
      assert.equal(setField(content, 'status', 'Accepted'), content.replace('Proposed', 'Accepted'));
    }
  });

  it("doesn't mark a title", () => {
    assert.equal(getDeclaredStage({ content: 'Mail <!-- [Superseded] -->' }), 'current');
  });

  const VISIBLE = [
    'Mail\n\n<!-- never closed\n\n**Status**: Rejected',
    'Mail\n\nStart with `<!--`.\n**Status**: Rejected\nEnd with `-->`.',
    '<pre> is banned\n\n**Status**: Rejected\n\nSo is </pre>.',
    'Mail\n\n<!--\nA note.\nAnd more.\n-->\n\n> Superseded by 12',
  ];
  for (const content of VISIBLE)
    it(`doesn't hide the status in ${JSON.stringify(content)}`, () => {
      assert.equal(getDeclaredStage({ content }), 'obsolete');
    });
});
