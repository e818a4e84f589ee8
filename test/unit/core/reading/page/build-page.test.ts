/** What every form of a page keeps and leaves out. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { buildPage } from '../../../../../core/reading/page/build-page';
import { printHtml } from '../../../../support/print-html';
import { scaled } from '../../../../support/scale';

const CELL_PARTS = ['|', '|', ' | ', '||', '\\|', '\\\\', '`', '``', '`|`', '*', '<br>', ' ', 'WORD', 'WORD', 'WORD'];

for (const form of ['document', 'fields', 'rule'] as const)
  describe(`a page in the form "${form}"`, () => {
    const render = (text: string): string => printHtml(buildPage({ form, text }, {}).body, ({ code }) => code);

    it('has every word of a table, wherever its pipes are', async () => {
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
      await fc.assert(property, { numRuns: scaled(300, 20_000) });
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

    it("has GitHub's anchors", () => {
      const ids = render('## A\n\n## A\n\n## A-1\n\n## Größe & `x_y`?').match(/(?<=id="text-)[^"]*/g);
      assert.deepEqual(ids, ['a', 'a-1', 'a-1-1', 'größe--x_y']);
    });
  });

describe("a site generator's note", () => {
  const render = (text: string): string =>
    printHtml(buildPage({ form: 'document', text }, {}).body, ({ code }) => `<pre>${code}</pre>`);
  const toCallout = (kind: string, title: string, body: string): string =>
    `<div class="callout callout-${kind}" role="note"><p class="callout-title">${title}</p>${body}</div>`;

  it('is a callout with Markdown in it', () => {
    for (const [text, kind, title] of [
      ['!!! warning\n    One\n\n    *Two*', 'warning', 'Warning'],
      ['!!!info "On call?"\n\n\tOne\n\n\t*Two*', 'note', 'Info: On call?'],
      ['???+ Danger "Stop"\n    One\n\n    *Two*', 'caution', 'Danger: Stop'],
      ['!!! tip "Tip"\n    One\n\n    *Two*', 'tip', 'Tip'],
      [':::tip\nOne\n\n*Two*\n:::', 'tip', 'Tip'],
      ['::: warning Use `ctx`\n\nOne\n\n*Two*\n\n:::', 'warning', 'Warning: Use <code>ctx</code>'],
      [':::note[Later]\nOne\n\n*Two*\n:::', 'note', 'Note: Later'],
      ['::::{admonition} Who decides\nOne\n\n*Two*\n::::', 'note', 'Note: Who decides'],
    ] as const)
      assert.equal(
        render(`${text}\n\nAfter`),
        `${toCallout(kind, title, '<p>One</p><p><em>Two</em></p>')}<p>After</p>`,
        text,
      );
  });

  it('can hold another note', () => {
    const expected = toCallout('note', 'Note', toCallout('tip', 'Tip', '<p>One</p>'));
    assert.equal(render('::::note\n:::tip\nOne\n:::\n::::'), expected);
    assert.equal(render('!!! note\n    !!! tip\n        One'), expected);
  });

  it('stays as written if it is only a sentence or is in a code block', () => {
    for (const text of ['!!! Do not deploy', '/// Returns the sum.', ':::-) Done'])
      assert.equal(render(text), `<p>${text}</p>`);
    assert.equal(render('```\n:::tip\nOne\n:::\n```'), '<pre>:::tip\nOne\n:::</pre>');
  });

  it('keeps every word, and lets no markup through', async () => {
    const start = fc.constantFrom('!!! note', '??? tip', ':::note', '::::{tip}', ':::', '::::', '', '    ', '\t', '- ');
    const rest = fc.constantFrom('', ' WORD', ' "WORD"', ' "WORD" WORD', '[WORD]', ' <script>WORD');
    const property = fc.property(fc.array(fc.tuple(start, rest)), (lines) => {
      let count = 0;
      const source = lines.map((parts) => parts.join('')).join('\n');
      const text = source.replaceAll('WORD', () => `w${count++}`);
      const html = printHtml(buildPage({ form: 'document', text }, {}).body, ({ code }) => code.replaceAll('<', ''));
      assert.deepEqual(
        html
          .replaceAll(/<[^>]*>/g, ' ')
          .toLowerCase()
          .match(/w\d+/g),
        text.match(/w\d+/g),
        text,
      );
      assert.doesNotMatch(html, /<script/);
    });
    await fc.assert(property, { numRuns: scaled(300, 20_000) });
  });
});
