import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseRulesConfig } from '../../../../../core/rules/formats/config';
import { assertFast } from '../../../../support/rules';

const CONFIG = `sources:
  - platform
  - { name: security, git: 'https://example.org/a.git', ref: main, folder: ./rules/, only: [a, b] }
folders:
  - .cursor/rules
exceptions:
  - rule: platform/timestamptz
    reason: The schema is frozen
    paths: '**/legacy/**'
    until: 2030-01-31
index:
  lines: 40
`;

describe('rules.yml', () => {
  const variants = {
    'as written': CONFIG,
    'with CRLF and a BOM': `\uFEFF${CONFIG.replaceAll('\n', '\r\n')}`,
    'with tabs': CONFIG.replaceAll('\n    ', '\n\t  ').replaceAll('\n  ', '\n\t'),
    'in other letter case': CONFIG.replaceAll(/sources|reason|platform|lines/g, (word) => word.toUpperCase()),
    'with an unquoted glob and a Windows path': CONFIG.replace("'**/legacy/**'", '**/legacy/**').replace('r/r', 'r\\r'),
  };
  for (const [name, text] of Object.entries(variants)) {
    it(`is read ${name}`, () => {
      const { config, problems } = parseRulesConfig(text);
      assert.deepEqual(problems, []);
      assert.deepEqual(JSON.parse(JSON.stringify(config)), {
        sources: [
          { name: 'platform', project: 'platform', only: [], line: 2 },
          {
            name: 'security',
            git: 'https://example.org/a.git',
            ref: 'main',
            folder: 'rules',
            only: ['a', 'b'],
            line: 3,
          },
        ],
        folders: [{ path: '.cursor/rules', line: 5 }],
        exceptions: [
          {
            rule: 'platform/timestamptz',
            reason: 'The schema is frozen',
            paths: ['**/legacy/**'],
            until: '2030-01-31',
            line: 7,
          },
        ],
        indexLines: 40,
      });
    });
  }

  it('reports each mistake with its line', () => {
    const cases = [
      ['- platform', '- ../x', 2],
      ['- platform', '- security', 3],
      ['folders', 'folder', 4],
      ['.cursor/rules', '../rules', 5],
      ['.cursor/rules', '/etc', 5],
      ['The schema is frozen', '', 7],
      ['The schema is frozen', 'Frozen: see the wiki', 8],
      ['paths', 'pahts', 9],
      ['**/legacy/**', '{a', 9],
      ['2030-01-31', '2030-02-30', 10],
      ['index:', '<<<<<<< HEAD\nindex:', 11],
      ['40', 'many', 12],
    ] as const;
    for (const [from, to, line] of cases) {
      const { problems } = parseRulesConfig(CONFIG.replace(from, to));
      assert.deepEqual(
        problems.map((problem) => problem.line),
        [line],
        to,
      );
    }
  });

  it("doesn't apply an invalid exception, but keeps everything else", () => {
    const { config } = parseRulesConfig(CONFIG.replace('paths', 'pahts'));
    assert.deepEqual([config.exceptions.length, config.sources.length, config.folders.length], [0, 2, 1]);
  });

  it('rejects oversized and deeply nested files quickly', () => {
    assertFast(() => {
      for (const text of ['#'.repeat(200_000), `folders: [${'a,'.repeat(51)}]`, `sources: ${'['.repeat(20_000)}`]) {
        assert.notDeepEqual(parseRulesConfig(text).problems, []);
      }
    });
  });

  it('never throws', async () => {
    const edit = fc.tuple(
      fc.nat(CONFIG.length),
      fc.nat(4),
      fc.constantFrom(...'\n\t -:[]{}*&!|?#\'"'.split(''), '\n---\n'),
    );
    await fc.assert(
      fc.property(fc.array(edit, { maxLength: 4 }), (edits) => {
        const text = edits.reduce(
          (rest, [at, length, insert]) => rest.slice(0, at) + insert + rest.slice(at + length),
          CONFIG,
        );
        for (const { line } of parseRulesConfig(text).problems) assert.ok(line >= 1 && line <= text.split('\n').length);
      }),
      { numRuns: 300 },
    );
  });

  it('rejects a mapping in the place of any scalar', () => {
    const scalars =
      /platform$|security|'http.*?'|main|\.\/rules\/|(?<=\[)a|\.cursor.*|platform\/.*|The .*|'\*.*|2030.*|40/gm;
    const matches = [...CONFIG.matchAll(scalars)];
    assert.equal(matches.length, 12);
    for (const { 0: scalar, index } of matches) {
      const text = `${CONFIG.slice(0, index)}{ a: b }${CONFIG.slice(index + scalar.length)}`;
      assert.equal(parseRulesConfig(text).problems[0]?.severity, 'error', scalar);
    }
  });
});
