/**
 * Compares the scanner with a full CommonMark parser (the oracle). Both must find the same headings, code, raw HTML,
 * horizontal rules and list items.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { scanBlocks } from '../../../../core/base/blocks';
import { longLivedFixtures } from '../../../support/samples';

type Node = ReturnType<typeof fromMarkdown>['children'][number];

const KINDS: Readonly<Partial<Record<Node['type'], string>>> = {
  heading: 'heading',
  code: 'code',
  html: 'html',
  listItem: 'item',
  thematicBreak: 'rule',
};

/**
 * Formats a block's kind and position. The position excludes surrounding whitespace, which a parser may assign to
 * either adjacent block.
 */
function label(text: string, kind: string, start: number, end: number): string {
  const shown = text.slice(start, end);
  const from = start + shown.length - shown.trimStart().length;
  return `${kind} ${from}-${start + shown.trimEnd().length} ${JSON.stringify(shown.trim().slice(0, 40))}`;
}

interface Found {
  readonly kind: string;
  readonly start: number;
  readonly fenced: boolean;
  end: number;
}

/** Labels the blocks, merging code blocks that the oracle splits at each line after a container ends. */
function labels(text: string, found: readonly Found[]): string[] {
  const merged: Found[] = [];
  const indented = (block: Found): boolean => block.kind === 'code' && !block.fenced;
  for (const block of found) {
    const last = merged.at(-1);
    const joined =
      last !== undefined && indented(last) && indented(block) && text.slice(last.end, block.start).trim() === '';
    if (joined) last.end = block.end;
    else merged.push({ ...block });
  }
  return merged.map(({ kind, start, end }) => label(text, kind, start, end));
}

function expected(text: string): string[] {
  const found: Found[] = [];
  // If a list item ends inside an unclosed code block, the oracle extends the code into the next block. `limit`
  // prevents this.
  const visit = (nodes: readonly Node[], limit: number): void => {
    for (const [index, node] of nodes.entries()) {
      const kind = KINDS[node.type];
      const start = node.position?.start.offset ?? 0;
      const next = Math.min(nodes[index + 1]?.position?.start.offset ?? limit, limit);
      const end = Math.min(node.position?.end.offset ?? 0, next);
      if (kind !== undefined) found.push({ kind, start, end, fenced: /[`~]/.test(text.charAt(start)) });
      // Inline HTML does not count as a block.
      if ('children' in node && node.type !== 'paragraph' && node.type !== 'heading') {
        visit(node.children, next);
      }
    }
  };
  visit(fromMarkdown(text).children, text.length);
  return labels(text, found);
}

function actual(text: string): string[] {
  return labels(
    text,
    scanBlocks(text)
      .filter((block) => block.kind !== 'paragraph')
      .map(({ kind, start, end, ...more }) => ({ kind, start, end, fenced: 'isFenced' in more && more.isFenced })),
  );
}

const LINES = [
  '',
  '',
  '',
  'text',
  'more text',
  '# one',
  '## two ##',
  '## [2026-01-31-093000] Title',
  '#no heading',
  '#',
  '---',
  '***',
  '===',
  '--',
  '```',
  '```js',
  '~~~',
  '~~~~',
  '``` a`b',
  '<!-- note',
  '<!-- one line -->',
  '-->',
  'end -->',
  '<!-->',
  '<details>',
  '</details>',
  '<pre>',
  '</pre>',
  '<br>',
  '<custom-tag a="b">',
  '<?php',
  '?>',
  '<!DOCTYPE html>',
  '- item',
  '* star',
  '-',
  '1. one',
  '2. two',
  '10) ten',
  '- - nested',
  '- ## heading in item',
  '- ```',
  '> quote',
  '> ## heading in quote',
  '> - item in quote',
  '> ---',
  '>',
  '- [ ] task #added:2026-01-31-093000',
  '<!-- ctx:id=0190 -->',
  '| a | b |',
  '**Context**: why',
] as const;
const INDENTS = ['', '', '', '', ' ', '  ', '   ', '    ', '      ', '\t', ' \t', '\t\t'] as const;

const line = fc
  .tuple(fc.constantFrom(...INDENTS), fc.constantFrom(...LINES), fc.constantFrom('', '', '', '  ', '\t'))
  .map((parts) => parts.join(''));
const document = fc
  .tuple(fc.array(line, { maxLength: 16 }), fc.constantFrom('\n', '\r\n'), fc.boolean())
  .map(([lines, eol, ended]) => lines.join(eol) + (ended ? eol : ''));

/**
 * Cases in which the oracle, not the scanner, deviates from CommonMark. When an indented code line comes before a list
 * marker such as `2.` or a lone `-`, the oracle treats the line as a paragraph that the marker cannot interrupt. The
 * oracle also lets a lone HTML tag interrupt a paragraph in a quote or list.
 */
const ORACLE_IS_WRONG = [
  /^[ \t>*+-]*(?: {4}|\t).*(?:\r?\n[ \t>]*)+(?:(?:2\.|10\)) .*|[-*][ \t]*)$/m,
  /^[ \t]*(?:[>*-]|\d+[.)])[^]*\S[ \t]*\r?\n[ \t>-]*(?:<custom|<br|<\/pre)/m,
];

describe('blocks against a CommonMark parser', () => {
  it('finds the same blocks in long-lived files', () => {
    const files = longLivedFixtures();
    for (const { name, text } of files) assert.deepEqual(actual(text), expected(text), name);
  });

  for (const [what, text] of [
    [
      'an item that begins with a quote on its second line goes on after a blank one',
      '-\n   > - item in quote\n\n   more text',
    ],
    ['a quote ends the paragraph above it', 'above\n> quote\n> ---'],
  ] as const) {
    it(what, () => {
      assert.deepEqual(actual(text), expected(text));
    });
  }

  it('finds the same blocks in generated documents', async () => {
    await fc.assert(
      fc.property(document, (text) => {
        fc.pre(!ORACLE_IS_WRONG.some((pattern) => pattern.test(text)));
        assert.deepEqual(actual(text), expected(text));
      }),
      { numRuns: Number(process.env['CTX_ORACLE_RUNS'] ?? 2_000) },
    );
  });
});
