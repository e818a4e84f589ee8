import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { buildNoteText } from '../../../../../core/reading/page/build-note';
import { escapeHtml, printHtml } from '../../../../support/print-html';

const toHtml = (text: string, format: 'markdown' | undefined): string =>
  printHtml(buildNoteText({ text, format }), ({ code, language }) => `<pre>${escapeHtml(`${language}:${code}`)}</pre>`);

const ALLOWED_TAG = /^(?:p|br|strong|em|del|code|pre|a|span|[ou]l|li|input|blockquote|div|table|thead|tbody|t[rhd])$/;
const PIECES = [
  ...['# ', '\n===\n', '\n---\n', '\n', '\n\n', '> ', '- ', '```', '```mermaid\n', '**', 'ada replied', '|a|\n|-|\n'],
  ...['<script>', '</div>', '<h1>', '<img src=x onerror=1>', '<!-- a -->', '![a](https://x.test/a.png)', '![b][c]'],
  ...['[c]: data:image/png;base64,AA', '[a](command:x)', '[a](javascript:1)', '\u001b[2J', '\u202E', ':::note\n'],
];

describe("a note's text", () => {
  it('is shown as written without a format', () => {
    assert.equal(toHtml('__init__.py\n- <b>', undefined), '<p>__init__.py\n- &#60;b&#62;</p>');
  });

  for (const [markdown, html] of [
    ['a\n**b**', '<p>a\n<strong>b</strong></p>'],
    ['- a\n- b', '<ul><li>a</li><li>b</li></ul>'],
    ['```sh\nnever closed', '<pre>sh:never closed</pre>'],
    ['```mermaid\ngraph\n```', '<pre>:graph</pre>'],
    ['# of retries\n\n> ## a\n\n---', '<p># of retries</p><blockquote><p>## a</p></blockquote><p>---</p>'],
    ['<!-- a -->\n\n[b]: c', '<p>&#60;!-- a --&#62;</p><p>[b]: c</p>'],
  ] as const)
    it(`formats ${JSON.stringify(markdown)}`, () => assert.equal(toHtml(markdown, 'markdown'), html));

  it('has no heading, image, script, command or control character', async () => {
    const texts = fc.array(fc.constantFrom(...PIECES), { maxLength: 12 }).map((pieces) => pieces.join(''));
    await fc.assert(
      fc.property(texts, (text) => {
        const html = toHtml(text, 'markdown');
        for (const [, tag = ''] of html.matchAll(/<(\w+)/g)) assert.match(tag, ALLOWED_TAG);
        assert.doesNotMatch(html, /href="(?!https:)|<pre>mermaid:|[\u001b\u202E]/);
      }),
    );
  });

  for (const piece of ['[', '[a](', '![', '*a', '> ', '- ', '`', '<', '\\[', '[[a]'])
    it(`shows what follows 10,000 characters of ${piece}`, () => {
      assert.match(toHtml(`${piece.repeat(10_000).slice(0, 9_999)}last`, 'markdown'), /last/);
    });

  for (const mark of ['- ', '1. ', '> ', '> - '])
    it(`is shown as written if ${mark}is nested deeper than anyone writes`, () => {
      assert.doesNotMatch(toHtml(`${mark.repeat(12)}a\n\n`.repeat(10), 'markdown'), /too complex/);
      assert.match(toHtml(`${mark.repeat(60)}a`, 'markdown'), /too complex/);
    });
});
