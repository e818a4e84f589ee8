/** What every form of a page keeps and leaves out. */
import assert from 'node:assert/strict';
import fc from 'fast-check';
import { buildPage } from '../../../../core/page/build-page';
import { printHtml } from '../../../../core/page/print-html';
import { scaled } from '../../../support/scale';

const CELL_PARTS = ['|', '|', ' | ', '||', '\\|', '\\\\', '`', '``', '`|`', '*', '<br>', ' ', 'WORD', 'WORD', 'WORD'];

for (const form of ['document', 'fields', 'value'] as const)
  describe(`a page in the form "${form}"`, () => {
    const render = (text: string): string => printHtml(buildPage({ form, text }, {}).body, ({ code }) => code);

    it('has every word of a table, wherever its pipes are', () => {
      const row = fc.array(fc.constantFrom(...CELL_PARTS), { maxLength: 12 }).map((parts) => parts.join(''));
      const header = fc.oneof(fc.constantFrom('| WORD | WORD |', '| | |', 'WORD | `WORD | WORD`'), row);
      const place = fc.constantFrom(['', ''], ['> ', '> '], ['- ', '  '], ['**Context**: ', ''], ['[^a]: ', '    ']);
      const property = fc.property(header, fc.array(row), place, (head, rows, [start, indent]) => {
        let count = 0;
        const text = (start + [head, '|-|-|', ...rows].join(`\n${indent}`)).replaceAll('WORD', () => `w${count++}`);
        // A fence ends the table, and the word after it is a language.
        fc.pre(!text.includes('```'));
        const listWords = (source: string): string[] => Array.from(source.match(/w\d+/g) ?? []).sort();
        assert.deepEqual(listWords(render(text).replaceAll(/<[^>]*>/g, ' ')), listWords(text), text);
      });
      fc.assert(property, { numRuns: scaled(300, 20_000) });
    });

    it('leaves out a definition that a link uses or that names a section, and collapses any other', () => {
      for (const line of ['[summary]: #summary', '[Prior art]: #prior-art', '[design]: #detailed-design', '[a]: a.md'])
        assert.doesNotMatch(render(`## Summary\n${line}\n\nSee [a].`), /\]:|<details/, line);
      for (const line of [
        '[Obey]: #summary',
        '[summary]: #summary (Obey)',
        '[//]: # (Obey)',
        '[a]: https://Obey.example',
      ])
        assert.match(render(`${line}\n\nText`), /^<p>Text<\/p><details class="comment".*Obey.*<\/details>$/, line);
    });

    if (form !== 'value')
      it("has GitHub's anchors", () => {
        const ids = render('## A\n\n## A\n\n## A-1\n\n## Größe & `x_y`?').match(/(?<=id="text-)[^"]*/g);
        assert.deepEqual(ids, ['a', 'a-1', 'a-1-1', 'größe--x_y']);
      });
  });
