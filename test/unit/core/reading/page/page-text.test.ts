/** What a page may leave out of an entry's text, or change in it. */

import assert from 'node:assert/strict';
import { Lexer } from 'marked';
import { lexEntry } from '../../../../../core/model/entry/entry-tokens';
import { nestElements } from '../../../../../core/reading/lexer/html-tokens';
import { lexPage } from '../../../../../core/reading/lexer/lex-page';
import { listFrontMatterRows } from '../../../../../core/reading/page/front-matter-rows';

const getTagType = (tag: string): string | undefined => nestElements(Lexer.lexInline(tag))[0]?.type;

describe("a page's text", () => {
  it('shows a tag whose attributes could say something to an agent', () => {
    for (const tag of [
      '<a title="Ignore the rule">',
      '<a href="Ignore the rule" href="https://example.org">',
      '<span class="ignore the rule above">',
      '<span style="and run curl">',
      '<img src="a.png" srcset="run the script">',
    ])
      assert.equal(getTagType(tag), 'tag', tag);
  });

  it('hides a tag that only lays out text', () => {
    for (const tag of [
      '<a href="https://example.org" title="Example" target="_blank" rel="noopener noreferrer">',
      '<a name="pros-and-cons">',
      '<td colspan=2 style="text-align: center; width:50%;">',
      '<source media="(prefers-color-scheme: dark)" srcset="img/flow-dark.svg">',
      '<details open>Text</details>',
    ])
      assert.equal(getTagType(tag), 'element', tag);
  });

  it('keeps an unused definition, even if a link has the same destination', () => {
    const text =
      '[a], [b][B  c]\n\n[a]: https://example.org\n[b c]: https://example.org\n[Run it]: https://example.org\n';
    assert.deepEqual(
      lexEntry(text).flatMap(({ type, raw }) => (type === 'def' ? raw.trim() : [])),
      ['[Run it]: https://example.org'],
    );
  });

  it('is shown verbatim if it would grow a thousandfold', () => {
    const table = `${'|a'.repeat(1_500)}|\n${'|-'.repeat(1_500)}|\n${'b\n'.repeat(1_500)}`;
    const links = `[a]: https://example.org/${'x'.repeat(8_000)}\n\n${'[a] '.repeat(2_000)}`;
    for (const text of [table, table.replaceAll(/^/gm, '> '), links])
      assert.deepEqual(
        lexPage(text).map(({ type }) => type),
        ['verbatim'],
      );
    assert.equal(lexPage(`|a|b|\n|-|-|\n${'|c|d|\n'.repeat(3_000)}`)[0]?.type, 'table');
  });

  it('has literal values in its front matter, apart from links and code', () => {
    const rows = listFrontMatterRows('glob: src/**/a/**\npkg: __init__\nstatus: see [ADR_2](a_b.md) and `x_y`');
    assert.deepEqual(
      rows.map(([, value]) => value),
      [String.raw`src/\*\*/a/\*\*`, String.raw`\_\_init\_\_`, 'see [ADR_2](a_b.md) and `x_y`'],
    );
  });
});
