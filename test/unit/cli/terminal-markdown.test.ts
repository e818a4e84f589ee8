/** How `ctx show` renders Markdown in a terminal. */
import assert from 'node:assert/strict';
import { stripVTControlCharacters } from 'node:util';
import { renderTerminalMarkdown } from '../../../cli/common/terminal-markdown';
import { HOSTILE_ENTRIES } from '../../support/hostile-entries';

const render = (text: string, useColor = false): string =>
  renderTerminalMarkdown(text, { width: 30, useColor }).join('\n');

describe('Markdown in a terminal', () => {
  for (const [text, expected] of [
    ['**Status**: *Very* `new`, ~~old~~', 'Status: Very `new`, ~~old~~'],
    [
      '**Options**: - One two three four five six seven\n- [x] Done',
      'Options:\n\n• One two three four five six\n  seven\n• [x] Done',
    ],
    [
      '[It][a] ![Flow](f.png)\n\n[a]: https://a.example\n[b]: unused',
      'It (https://a.example) Image:\nFlow (f.png)\n\n[b]: unused',
    ],
    ['| a | 名前 |\n|-|-|\n| 123 | b |', 'a    名前\n───  ────\n123  b   '],
    ['| a | b |\n|-|-|\n| a rather long first cell | and another |', 'a: a rather long first cell\nb: and another'],
    [
      '| a | b | c |\n|-|-|-|\n| a rather long first cell | | yes |\n| | | |\n| short | | |',
      'a: a rather long first cell\nb:\nc: yes\n\na: short',
    ],
    ['```sql\nselect *\n\n  from a\n```\n\n> Quote', '    sql\n    select *\n\n      from a\n\n│ Quote'],
    ['<!-- For agents -->', '<!-- For agents -->'],
    ['日本語'.repeat(6), `${'日本語'.repeat(4)}日本\n語日本語`],
    ['&#27;[2J &#x202e;', '&#27;[2J &#x202e;'],
  ] as const)
    it(JSON.stringify(text), () => assert.equal(render(text), expected));

  it('adds nothing but colors to hostile text', () => {
    assert.ok(HOSTILE_ENTRIES.length > 0);
    for (const { content } of HOSTILE_ENTRIES) assert.doesNotMatch(render(content), /[^\n\t\P{Cc}]|[\u202a-\u202e]/u);
    assert.equal(stripVTControlCharacters(render('**A** b', true)), 'A b');
    assert.notEqual(render('**A** b', true), 'A b');
  });
});
