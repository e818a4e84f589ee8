/** How `ctx show` renders Markdown in a terminal. */

import assert from 'node:assert/strict';
import { stripVTControlCharacters } from 'node:util';
import * as fc from 'fast-check';
import { renderTerminalMarkdown, renderTerminalTitle } from '../../../cli/common/terminal-markdown';
import type { TerminalStyle } from '../../../cli/common/terminal-style';
import { HOSTILE_ENTRIES } from '../../support/hostile-entries';

const render = (text: string, useColor = false): string =>
  renderTerminalMarkdown(text, { width: 30, useColor }).join('\n');

describe('Markdown in a terminal', () => {
  for (const [text, expected] of [
    ['**Cost:** 1 · **Time**: 2', 'Cost: 1 · Time: 2'],
    ['**Note**: Use **A**: b', 'Note: Use **A**: b'],
    ['**Status**: *Very* `new`, ~~old~~', 'Status: *Very* `new`, ~~old~~'],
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
    ["grep '[0-9](\\.[0-9]+)' f", "grep '[0-9](\\.[0-9]+)' f"],
    [`| ${'h'.repeat(40)} |\n|-|\n| a |\n| b |`, `${'h'.repeat(40)}:\n  a\n\nb`],
    ['* * * * * backup.sh', '* * * * * backup.sh'],
    ['- [ ] See [it](a.md), **now**', '• [ ] See it (a.md), **now**'],
    ['<!-- For agents -->', '<!-- For agents -->'],
    ['日本語'.repeat(6), `${'日本語'.repeat(4)}日本\n語日本語`],
    ['&#27;[2J &#x202e;', '&#27;[2J &#x202e;'],
  ] as const)
    it(JSON.stringify(text), () => assert.equal(render(text), expected));

  it('adds nothing but colors to hostile text', () => {
    assert.ok(HOSTILE_ENTRIES.length > 0);
    for (const { content } of HOSTILE_ENTRIES) assert.doesNotMatch(render(content), /[^\n\t\P{Cc}]|[\u202a-\u202e]/u);
    assert.equal(stripVTControlCharacters(render('**A** b', true)), '**A** b');
    assert.notEqual(render('**A** b', true), '**A** b');
  });

  const PIECES = [
    ...[
      '*',
      '**',
      '_',
      '__',
      '~',
      '~~',
      '`',
      '``',
      '\\',
      ' ',
      ' ',
      ' ',
      '\nand ',
      '<',
      '>',
      '&amp;',
      '&#42;',
      '#',
      '!',
    ],
    ...[
      "'*.tmp'",
      '__init__.py',
      '*/5',
      '~900',
      'a',
      'rm',
      '名',
      'é',
      'git@example.org',
      'www.example.org',
      '<b>',
      '<!--',
    ],
    ...['https://example.org/a_b*c', 'list[0](x)', '[', ']', '$HOME', '\\\nand ', '"', '-', '=', '1.'],
  ];
  const textOf = (pieces: readonly string[]) =>
    fc.array(fc.constantFrom(...pieces), { maxLength: 14 }).map((parts) => `Run ${parts.join('')}`.trim());
  const styles = fc.record({ width: fc.integer({ min: 20, max: 100 }), useColor: fc.boolean() });
  const show = (text: string, style: TerminalStyle): string =>
    stripVTControlCharacters(renderTerminalMarkdown(text, style).join('\n'));
  const squeeze = (text: string): string => text.replaceAll(/\s/g, '');
  const OPTIONS = { seed: 1, numRuns: 1_500 };

  it('keeps every character of a paragraph, and adds none', async () => {
    await fc.assert(
      fc.property(textOf(PIECES), styles, (text, style) => {
        assert.equal(squeeze(show(text, style)), squeeze(text));
        const line = text.replaceAll('\n', '');
        assert.equal(show(line, { ...style, width: Infinity }), line);
      }),
      OPTIONS,
    );
  });

  it('keeps every character of a table cell, even with a pipe in code or more cells than columns', async () => {
    const cell = textOf([...PIECES.filter((piece) => !/[\n`\\]/.test(piece)), ' `a | b` ']);
    await fc.assert(
      fc.property(fc.array(cell, { minLength: 1, maxLength: 4 }), styles, (cells, style) => {
        const shown = squeeze(show(`| X | Y |\n|-|-|\n| ${cells.join(' | ')} |`, style)).replaceAll(/^XY─+|[XY]:/g, '');
        assert.equal(shown, squeeze((cells[0] ?? '') + cells.slice(1).join('|')));
      }),
      OPTIONS,
    );
  });

  it('lets no text control the terminal', async () => {
    const controls = [
      '\u001B[2J',
      '\u001B]8;;x\u0007',
      '\u009B',
      '\r',
      '\b',
      '\u202E',
      '&#27;',
      '&#x9b;',
      '&#13;',
      '%1B',
    ];
    const marks = [
      '\n',
      '\n\n',
      '```',
      '|',
      '\n|-|-|\n',
      '[a](',
      '![',
      '](x.md "',
      '")',
      ')',
      '[a]',
      '[a]: ',
      '# ',
      '> ',
      '- ',
    ];
    await fc.assert(
      fc.property(textOf([...PIECES.slice(0, 16), ...controls, ...marks]), styles, (text, style) => {
        const output = [...renderTerminalMarkdown(text, style), ...renderTerminalTitle(text, style)].join('\n');
        const colors = style.useColor ? ['1', '2', '3', '22', '23', '36', '39'].map((code) => `\u001B[${code}m`) : [];
        assert.doesNotMatch(
          colors.reduce((rest, color) => rest.replaceAll(color, ''), output),
          /[^\n\t\P{Cc}]|\p{Cf}/u,
        );
      }),
      OPTIONS,
    );
  });
});
