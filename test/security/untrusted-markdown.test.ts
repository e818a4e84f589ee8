/**
 * Uses an independent CommonMark parser to check that untrusted text is displayed inside a code fence, where its
 * Markdown has no effect.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { marked } from 'marked';
import type { StoredEntry } from '../../core/model/entry/entry';
import { renderUntrustedEntry, escapeInvisible } from '../../core/model/entry/untrusted-text';
import { toMessageText } from '../../extension/common/safe-text';
import { toHoverMarkdown } from '../../extension/feed/pages/hover-markdown';
import { layOutEntry } from '../../extension/feed/pages/page-layout';
import type { EntryLinks } from '../../extension/feed/pages/page-sections';
import { HOSTILE_ENTRIES } from '../support/hostile-entries';
import { blocksOf, nodesOf, textOf } from '../support/markdown';
import { printArticle } from '../support/print-html';
import { scaled } from '../support/scale';

const entryOf = (content: string): StoredEntry => ({
  id: 'a',
  type: 'decision',
  content,
  origin: 'beta',
  client: 'ada@laptop',
  sequence: 7,
  digest: '7.x',
  timestamp: '2026-01-01T11:00:00Z',
  received_at: '2026-01-01T10:00:00.000Z',
});

/** Fragments that are combined into hostile Markdown. */
const PARTS = [
  ...['`', '``', '```', '````````', '~~~', '**', '[', ']', '(', ')', '](', '<', '>', '<b>', '!', '\\', '&amp;', '|'],
  ...['command:x', 'https://e.example', '-', '#', ' ', '    ', '\t', '\n', '\n\n', 'a', '1.', ':', '[x]: y', '- '],
  ...['> ', '<!--', '-->', '\u000b', '\u0085', '\u2028', '\u200d', '\ufeff'],
  ...['[a](https://e.example/', '![a](', '"', '&#10;', '&#91;', '**A**: '],
  ...['\n\n| a | b |\n|-|-|\n', '\\|', '`![a](b)`', '<other:a>', 'www', '&#46;', '&#58;', '.', '//'],
];

/** What only a page reads. */
const PAGE_PARTS = [
  ...['<details open>', '</details>', '<table><td align="x onclick=y">', '</td>', '</article>', '</main>', '<script>'],
  ...[
    '<a href="command:x">a</a>',
    '<a href=javascript:x>',
    "<a name='\"><b'>",
    '<img src=a onerror=b>',
    '<svg>',
    '<b ',
  ],
  ...[
    '<img src="https://e.example/" width=\'1"\'>',
    '<p style="a" class="note">',
    '<iframe src=a>',
    '<form>',
    '<base>',
  ],
  ...[' ADR-1 ', '[^1]', '\n[^1]: ', '\n> [!NOTE]\n> ', '\n## "', '[a](#"x)', '\n```mermaid "\n', '- [x] '],
];

const HARMLESS_TAG =
  /^<\/?(?:h[2-6]|div|span|small|p|a|b|bdi|strong|em|del|sup|code|pre|[ou]l|li|blockquote|[bh]r|t\w+|details|summary|input)(?: (?:(?:class|id|href|title|align|start|role|scope|tabindex|aria-label)="[^"]*"|type="checkbox" disabled|checked|open))*>$/;

/** Markdown node types that do more than display text. External links are allowed if the reader can see the URL. */
const ACTING = ['html', 'image', 'imageReference', 'linkReference', 'definition'];

function checkDocument(content: string): void {
  const document = `${toHoverMarkdown(layOutEntry(entryOf(content)))}\n\nThe end`;
  for (const type of ACTING) assert.deepEqual(nodesOf(document, type), [], content);
  for (const link of nodesOf(document, 'link')) assert.match(link.url ?? '', /^https:/, content);
  // VS Code also reads tables and bare URLs, which CommonMark doesn't have. Its hovers use this parser.
  void marked.walkTokens(marked.lexer(document), (token) => {
    assert.ok(!['html', 'image', 'def'].includes(token.type), content);
    if (token.type === 'link') assert.match(String(token.href), /^(?:https?|mailto):/, content);
  });
  // Untrusted text must not end the document early or swallow what follows it.
  const last = blocksOf(document).at(-1);
  assert.match(last === undefined ? '' : textOf(last), /^The end$/, content);
}

/** Checks that the Markdown has only our heading and a code block with the original text. */
function checkInert(content: string): void {
  const [heading, code, ...more] = blocksOf(renderUntrustedEntry(entryOf(content)));
  assert.deepEqual([heading?.type, code?.type, more], ['heading', 'code', []], content);
  assert.equal(heading && textOf(heading), 'Decision 7 · beta · ada@laptop · 2026-01-01');
  assert.equal(code?.value, escapeInvisible(content));
}

describe('untrusted Markdown', function () {
  this.timeout(scaled(300_000, 1_800_000));

  it('neutralizes all known attacks', () => {
    for (const { content } of HOSTILE_ENTRIES) checkInert(content);
  });

  it('stays inert for any combination of Markdown fragments', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...PARTS), { maxLength: 40 }), (chosen) => checkInert(chosen.join(''))),
      { numRuns: scaled(200, 20_000) },
    );
  });

  it('does not render an invalid name as Markdown', () => {
    const [heading] = blocksOf(renderUntrustedEntry({ ...entryOf('x'), origin: 'a`\n# [x](y)', client: '<b>' }));
    assert.equal(heading && textOf(heading), 'Decision 7 · a-----x--y- · -b- · 2026-01-01');
  });

  it('an editor document renders lists, code and links, and notes a clock that was ahead', () => {
    const source = [
      'Keep `this` *title*',
      '',
      '**Context**: see [the guide](https://docs.example/a_b "Read it") and [ours](docs/x.md).',
      '1. First',
      '2. Second\n   - [x] done',
      '',
      '| a | b |\n|---|---|\n| 1 \\| 2 | 3 |',
      '',
      '```sql\nselect 1;\n```',
    ].join('\n');
    const document = toHoverMarkdown(layOutEntry(entryOf(source)));
    const found = (type: string): readonly string[] => nodesOf(document, type).map(textOf);
    assert.deepEqual(found('heading'), ['Keep this title']);
    assert.deepEqual(found('inlineCode'), ['this']);
    assert.deepEqual(found('link'), ['the guide']);
    assert.deepEqual(found('code'), ['select 1;']);
    assert.equal(found('listItem').length, 3);
    assert.match(document, /^\| 1 \\\| 2 \| 3 \|$/m);
    assert.match(document, /^> ⚠ The author's clock was 60 minutes ahead of the hub's.$/m);
  });

  it('an editor document never lets the text of a code span out', () => {
    for (const text of ['![a](https://e.example/a.png)', '[a](command:x)', '<img src=a>']) {
      for (const source of [
        `| a | b |\n|-|-|\n| \`a\\|${text}\` | c |`,
        `| a | b |\n|-|-|\n| \`a\\\\\\|${text}\` | c |`,
        `| a | b |\n|-|-|\n| [a](x 'a\\|${text}') | c |`,
        `\`\`${text} \` a\`\`<other:a>`,
        `www&#46;e.example/\` ${text} a\``,
        `www\\.e.example/\` ${text} a\``,
        `http&#58;//e.example/\` ${text} a\``,
        `http:\\//e.example/\` ${text} a\``,
      ])
        for (const content of [`Title\n\n${source}`, source]) checkDocument(content);
    }
  });

  it("an entry's page has only harmless elements, and no link that runs a command", async () => {
    // Every path leads to an image, and every citation to a record.
    const cited = { id: 'b', type: 'decision', origin: 'beta', title: '"><b onclick=x>' } as const;
    const pathLink = { href: '#path', tooltip: cited.title, title: cited.title, readImage: () => ({ uri: 'data:,' }) };
    const links: EntryLinks = {
      resolve: () => cited,
      getHref: () => '#entry',
      paths: new Map(['a', 'b', 'y'].map((file) => [file, pathLink])),
      findCited: () => pathLink,
    };
    const checkPage = (content: string, pageLinks: EntryLinks = {}): void => {
      const article = layOutEntry(entryOf(content), pageLinks);
      for (const [tag] of printArticle(article).matchAll(/<[^>]*>?/g)) {
        if (/^<img src="data:," alt="[^"]*"(?: width="[\w%]+")?>$/.test(tag)) continue;
        assert.match(tag, HARMLESS_TAG, content);
        if (tag.includes(' href=')) assert.match(tag, /^<a href="(?:https:|#)/, content);
      }
    };
    const checkText = (text: string): void => {
      checkDocument(`Title\n\n${text}`);
      const document = `---\nname: ${text.split('\n', 1)[0]}\n---\n${text}`.replaceAll(/^/gm, '> ');
      checkPage(text);
      checkPage(`Title\n\n${text}`);
      checkPage(`Title\n\n**Record**: ADR-2\n\n**Document**:\n${document}\n\n**Source**: adr/2.md`, links);
    };
    for (const { content } of HOSTILE_ENTRIES) checkPage(content);
    for (const part of PAGE_PARTS) checkText(part);
    const texts = fc
      .array(fc.constantFrom(...PARTS, ...PAGE_PARTS), { maxLength: 40 })
      .map((chosen) => chosen.join(''));
    await fc.assert(fc.property(texts, checkText), { numRuns: scaled(200, 20_000) });
  });

  it('an editor document stays inert and shows all of the text', async () => {
    for (const { content } of HOSTILE_ENTRIES) checkDocument(content);
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...PARTS), { maxLength: 40 }), (chosen) => checkDocument(chosen.join(''))),
      { numRuns: scaled(200, 20_000) },
    );
  });
});

describe('an editor notification', () => {
  it('never becomes a link', () => {
    assert.equal(toMessageText('see\n[here](command:x)'), 'see [here] (command:x)');
  });
});
