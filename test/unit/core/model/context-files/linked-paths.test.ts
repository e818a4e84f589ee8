/** Which text in an entry counts as a path, and where a code host link may lead. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { findLinkedPaths, findLinkFolder, toCodeHostUrl } from '../../../../../core/model/context-files/linked-paths';
import { addLinkFolder, formatFileVia, parseFileVia } from '../../../../../core/model/entry/file-via';
import { splitAtPaths } from '../../../../../core/model/entry/path-words';
import { scaled } from '../../../../support/scale';

const pathsIn = (text: string): string[] =>
  [...findLinkedPaths(`Title\n\n${text}`).values()].map(({ path, line }) => (line ? `${path}:${line}` : path));

describe('the paths in an entry', () => {
  for (const [text, ...expected] of [
    ['As in ADR 3 (docs/adr/0003-go.md), and docs/flow.svg.', 'docs/adr/0003-go.md', 'docs/flow.svg'],
    ['The guide (README.md) and its flow (docs/Order flow.png)', 'README.md', 'docs/Order flow.png'],
    ['**Source**: docs/0024-use-#-in strings.md', 'docs/0024-use-#-in strings.md'],
    ['**About**: `src/a b.ts`, src/pay/, Makefile; lib/x.go:12', 'src/a b.ts', 'src/pay', 'Makefile', 'lib/x.go:12'],
    ['**About**: `a.ts`\n\n**Code**: `a.ts`, lines 4–7', 'a.ts:4'],
    ['[a](../docs/a%20b.md#why) ![b](/img/b.png) [c](../../../c.ts#L3)', 'docs/a b.md', 'img/b.png', 'c.ts:3'],
    ['[a](../../../../docs/a.md) [b](../../../../../b.md)', 'docs/a.md', 'b.md'],
    ['[a](../docs/flow(2).png) [b](/docs/b%20%281%29.md)', 'docs/flow(2).png', 'docs/b (1).md'],
    ['<img width="9" src="../img/a b.png"> <a href=../docs/a.md>A</a>', 'img/a b.png', 'docs/a.md'],
    ['[a][ref]\n\n[ref]: <docs/a.md>', 'docs/a.md'],
    ['A[^1] b[^2]\n\n[^1]: Measured in May.\n[^2]: See docs/a.md', 'docs/a.md'],
    ['[Update]: Ask the team first.\n\n[a]: Makefile "Targets"\n[b]: LICENSE', 'Makefile', 'LICENSE'],
    ['and/or, TCP/IP, (e.g.), (Node.js), Node.js/React.js, example.org/a.html, (shop/0198a2), 1/2.5'],
    ['`config/a.yml:3`, `go.mod`, `id`, `cat a/b.c` and\n\n```\nimport `b/c.js`\n```', 'config/a.yml:3', 'go.mod'],
    ['[a](../../x) [b](a/../../x) [c](%2e%2e/x) [d](//host/x) [e](C:\\x) [f](command:a) [g](file:///x) [h](#top)'],
    ['**About**: ../x, a\\..\\..\\x, ~/x, src/*.ts, `a/.. /x`\n\n**Source**: https://a.example/x.md'],
  ] as const)
    it(JSON.stringify(text), () => assert.deepEqual(pathsIn(text), expected));

  for (const [file, href, expected] of [
    ['entries/decisions/a.md', 'b.md#why', '.context/entries/decisions/b.md'],
    ['entries/decisions/pay é/a.md', './img/b%20c.png', '.context/entries/decisions/pay é/img/b c.png'],
    ['entries/decisions/a.md', '../learnings/b.md', '.context/entries/learnings/b.md'],
    ['entries/decisions/a.md', '../../TASKS.md', '.context/TASKS.md'],
    ['DECISIONS.md', 'LEARNINGS.md', '.context/LEARNINGS.md'],
    ['entries/decisions/a.md', 'docs/b.md', 'docs/b.md'],
    ['entries/decisions/a.md', '../docs/b.md', 'docs/b.md'],
  ] as const)
    it(`leads from ${file} to ${href}, for a reader who has only the version`, () => {
      const content = `Title\n\n[a](${href}) [b](/README.md) [c](https://a.example/x.md) [d](#top)`;
      const linkFolder = findLinkFolder(content, `.context/${file}`, (path) => path === expected);
      for (const filesUrl of [undefined, 'https://host.example/a/']) {
        const via = parseFileVia(addLinkFolder(formatFileVia({ filesUrl }), linkFolder));
        assert.equal(via?.filesUrl, filesUrl);
        assert.deepEqual(
          [...findLinkedPaths(content, via?.linkFolder).values()].map(({ path }) => path),
          [expected, 'README.md'],
        );
      }
    });

  it('splits prose at a path, but not at a word that is also a folder', () => {
    const targets = new Map([
      ['a/b.md', 1],
      ['billing', 2],
    ]);
    assert.deepEqual(splitAtPaths('billing (a/b.md).', targets), [['billing ('], ['a/b.md', 1], [').']]);
  });

  it("never leads out of the project's folder on the code host", async () => {
    const parts = [
      '..',
      '.',
      '/',
      '\\',
      '%2e',
      '%2f',
      '%',
      'a',
      '.md',
      '[a](',
      ')',
      '(',
      '**About**: ',
      '\n',
      '?',
      '#',
      '`',
    ];
    const filesUrl = 'https://host.example/org/repo/blob/HEAD/app/';
    const isConfined = (chosen: readonly string[]): boolean =>
      [...findLinkedPaths(chosen.join('')).values()].every((path) =>
        new URL(toCodeHostUrl(filesUrl, path)).href.startsWith(filesUrl),
      );
    await fc.assert(fc.property(fc.array(fc.constantFrom(...parts), { maxLength: 20, size: 'max' }), isConfined), {
      numRuns: scaled(1_000, 100_000),
    });
  });

  it('accepts only an HTTPS folder as the code host, and drops one that is too long to send', () => {
    const via = { repository: 'ab12', filesUrl: 'https://host.example/a/' };
    assert.deepEqual(parseFileVia(formatFileVia(via)), via);
    for (const url of [
      'http://a.example/',
      'command:a/',
      'https://u@a.example/',
      'https://a.example/?a=/',
      'https://a.example/#/',
    ])
      assert.deepEqual(parseFileVia(`file at ${url}`), { repository: undefined, filesUrl: undefined }, url);
    assert.equal(formatFileVia({ ...via, filesUrl: via.filesUrl.padEnd(250, 'a/') }), 'file in repository ab12');
  });
});
