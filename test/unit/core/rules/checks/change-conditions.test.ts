/** The settings of `alsoChange` and `onlyChangedBy`. The tests use examples instead of real changes. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { compareMatchingLines } from '../../../../../core/rules/checks/changed-lines';
import { createAuthorTest } from '../../../../../core/rules/checks/exempt-authors';
import { formatFollowedFile, parseFollowedFile } from '../../../../../core/rules/formats/followed-file';
import { formatRuleFile, toRuleDefinition } from '../../../../../core/rules/formats/format-rule';
import type { Rule } from '../../../../../core/rules/formats/model';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { formatCheckSummary } from '../../../../../core/rules/formats/rule-summary';
import { compilePattern } from '../../../../../core/rules/patterns/patterns';
import { findWrongExamples } from '../../../../../core/rules/rule-examples';

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const LOCATION = { file: '.context/rules/a.md', name: 'a' };
const parse = (settings: string) => parseRuleFile(`---\nglobs: 'src/'\n${settings}\n---\n# A rule\n`, LOCATION);

function parseRule(settings: string): Rule {
  const { rule, problems } = parse(settings);
  assert.deepEqual(problems, []);
  assert.ok(rule);
  return rule;
}

describe('conditions in rules about changes', () => {
  const cases: readonly (readonly [setting: string, pass: string[], fail: string[]])[] = [
    [
      'alsoChange: { files: list.json, on: add }',
      ['edit src/a.ts', 'delete src/a.ts', 'add src/a.ts, list.json', 'add lib/a.ts'],
      ['add src/a.ts', 'src/a.ts', 'add src/a.ts, delete list.json'],
    ],
    [
      "alsoChange: { files: test/, addedLine: 'option\\(', skip: [comments] }",
      [
        'src/a.ts\n+other()',
        'src/a.ts\n-option(a)',
        'src/a.ts\n+// option(a)',
        'src/a.ts\n-option(a)\n+  option(a)',
        'src/a.ts\n-option(a)\nsrc/b.ts\n+option(a)',
        'src/a.ts\n+option(a, b)\ntest/a.ts',
      ],
      [
        'src/a.ts',
        'src/a.ts\n+option(a, b)',
        'src/a.ts\n-option(a)\n+option(b)',
        'src/a.ts\n-option(a)\n+option(a)\n+option(a)',
      ],
    ],
    [
      "alsoChange: { files: test/, addedLine: 'option\\((?P<name>\\w+)', removedLine: 'option\\((?P<name>\\w+)' }",
      [
        'src/a.ts\n-option(a, old)\n+option(a, new)',
        'src/a.ts\n-option(a)\n+option(a)\n+option(a, b)',
        'src/a.ts\n-option(a)\n-option(a, b)\n+option(a)',
        'src/a.ts\n-option(a)\n-option(a, b)\n+option(a)\nsrc/b.ts\n+option(a, b)',
      ],
      ['src/a.ts\n-option(a, old)\n+option(b, old)', 'src/a.ts\n-option(a)'],
    ],
    [
      "alsoChange: { files: NEWS, addedLine: ['env\\.(?P<name>\\w+)', 'flag\\((?P<name>\\w+)'], skip: [comments] }",
      [
        'src/a.ts\n-env.A ?? env.B\n+env.B ?? env.A',
        'src/a.ts\n-env.A; env.B\n+env.B',
        'src/a.ts\n-env.A\n+env.A // env.B',
      ],
      [
        'src/a.ts\n-env.A\n+env.A ?? env.B',
        'src/a.ts\n-env.A\n+env.A ?? flag(b)',
        `src/a.ts\n-${'env.A,'.repeat(40)}\n+${'env.A,'.repeat(40)}env.B`,
      ],
    ],
    [
      "alsoChange: { files: NEWS, removedLine: 'env\\.(?P<name>\\w+)' }",
      ['src/a.ts\n-env.A; env.B\n+env.B\n+env.A'],
      ['src/a.ts\n-env.A; env.B\n+env.A'],
    ],
    [
      "alsoChange: { files: [test/, '*.test.ts', NEWS], on: delete }",
      [
        'delete src/a.ts, delete test/a.ts',
        'delete src/a.ts, delete src/a.test.ts',
        'delete src/cart_item.py, delete test/test_cart_item.py',
        'delete src/CartItem.java, delete test/CartItemTest.java',
        'delete src/cart/index.ts, delete test/cart/empty.ts',
        'delete src/cart.service.ts, delete src/cart.service.integration.test.ts',
        'delete src/HTTP.java, delete test/HTTPTest.java',
        'delete src/unit.ts, delete src/unit.test.ts',
        'delete src/sync/barrier.rs, delete test/sync_barrier.rs',
        'delete src/shop/json/tag.py, delete test/test_json_tag.py',
        'delete src/sync/mpsc/mod.rs, delete test/sync_mpsc.rs',
        'delete src/cors/index.ts, delete src/cors/index.test.ts',
        'delete src/shop/main.py, delete test/unit/test_main.py',
        'delete src/index.ts, delete test/index.ts',
        'delete src/cors/src/index.ts, delete src/cors/test/index.test.ts',
      ],
      [
        'delete src/a.ts',
        'delete src/a.ts, delete NEWS',
        'delete src/art.ts, delete test/cart.ts',
        'delete src/a.test.ts',
        'delete src/cart.py, delete test/test_cart_item.py',
        'delete src/cart.service.ts, delete src/cart.view.test.ts',
        'delete src/cart/cart.ts, delete src/cart/price.test.ts',
        'delete src/index.ts, delete src/price.test.ts',
        'delete src/test.ts, delete test/price.ts',
        'delete src/fs/copy.rs, delete test/io_copy.rs',
        'delete src/cors/index.ts, delete src/etag/index.test.ts',
        'delete src/cors/src/index.ts, delete src/etag/src/index.test.ts',
      ],
    ],
    ...['alsoChange: { files: test/ }', 'requireChange: test/'].map((setting): [string, string[], string[]] => [
      setting,
      ['delete src/a.ts, delete test/a.ts', 'delete src/a.rs, edit src/lib.rs, delete test/a.rs'],
      [
        'edit src/a.ts, delete test/a.ts',
        'delete src/a.ts, add src/b.ts, delete test/a.ts',
        'delete src/a.ts, edit src/b.ts, delete test/b.ts',
      ],
    ]),
    [
      'alsoChange: { files: test/, addedLine: option, removedLine: option }',
      ['edit src/a.ts\n-option(a)\ndelete test/a.ts'],
      ['edit src/a.ts\n-option(a)\n+option(b)\ndelete test/a.ts'],
    ],
    ['alsoChange: { files: NEWS, addedLine: int }', ['src/a.go\n-id int\n+id    int'], ['src/a.go\n-id int\n+ids int']],
    ['alsoChange: { files: NEWS, removedLine: export }', ['src/a.ts\n+export a'], ['src/a.ts\n-export a']],
    [
      'alsoChange: [{ files: a, on: add }, { files: b, on: edit, addedLine: x }]',
      ['add src/a.ts\n+x\na', 'edit src/a.ts\n+y'],
      ['add src/a.ts, b', 'edit src/a.ts\n+x'],
    ],
    ['onlyChangedBy: bot', ['lib/a.ts'], ['add src/a.ts', 'edit src/a.ts', 'delete src/a.ts']],
    ['onlyChangedBy: { authors: [bot], on: [edit] }', ['add src/a.ts'], ['edit src/a.ts']],
  ];
  for (const [setting, pass, fail] of cases) {
    it(setting, () => {
      const rule = parseRule(`checks:\n  ${setting}\nexamples: ${JSON.stringify({ pass, fail })}`);
      assert.deepEqual(findWrongExamples(rule), []);
    });
  }

  it('counts a line during a merge only if both branches differ in it', () => {
    const condition = { type: 'add', patterns: [compilePattern('x', 'addedLine')], skip: [] } as const;
    const [merged, ...parents] = ['x1\nx2\nx3', 'x1\nx0', 'x2\r\nx0\nx9'].map((text) => ({ path: 'a', text }));
    const counts = [...compareMatchingLines(condition, merged, parents)].map(([key, { count }]) => [key, count]);
    assert.deepEqual(Object.fromEntries(counts), { x3: 1, x0: -1 });
  });

  it('matches an author by name or address, with * as the only wildcard', () => {
    const author = { authorName: 'Renovate[bot]', authorEmail: '1+renovate@example.org' };
    const matches = (text: string): boolean => createAuthorTest([text])(author);
    const exempt = [
      'renovate[bot]',
      '*[bot]',
      '1+RENOVATE@example.org',
      '*+renovate@*',
      'Renovate[bot] <*@example.org>',
    ];
    const others = ['renovate', 'renovateb', 'example.org', '[bot]*', 'renovate[bot]*[bot]'];
    assert.deepEqual([...exempt, ...others].filter(matches), exempt);
  });

  for (const [settings, summary] of [
    [
      'checks:\n  also-change:\n    files: *.md\n    On: added, edited\n    addedLine: [A-Z]\n    except_authors: Release Bot',
      'Requires a change to "*.md". If a file is added or edited. If an added line has the pattern "[A-Z]". Except for changes by "Release Bot"',
    ],
    ['alsoChange:\n  files: NEWS', 'Requires a change to "NEWS"'],
    ['onlyChangedBy:\n  - renovate[bot]\n  - Bot, Inc.', 'Only "renovate[bot]" or "Bot, Inc." may change these files'],
    ['checks:\n  maxLines: 9\n  onlyChangedBy: { authors: a, on: edit }', 'Only "a" may edit these files'],
    ['multilineForbid:\n  pattern: a\n  unless: b\n  lines: 3', 'Forbids "a" within 3 lines. Unless "b" matches'],
    ['requireCommit: a\nmessage: Say a', 'Requires "a" in commit messages. Message: Say a'],
  ] as const) {
    it(`reads ${JSON.stringify(settings)}, and keeps it in a pinned file`, () => {
      const rule = parseRule(settings);
      const source = { settings: '{}', version: '1', reviewed: true, rules: [{ rule, entryId: undefined }] };
      const { pinned } = parseFollowedFile('s', formatFollowedFile('s', source, hash), hash);
      const copy = parseRuleFile(formatRuleFile(toRuleDefinition(rule), rule.otherSettings), LOCATION);
      for (const version of [rule, pinned?.rules[0]?.rule, copy.rule])
        assert.equal(version?.checks.map(formatCheckSummary).at(-1), summary);
    });
  }

  for (const [settings, message] of [
    ['alsoChange: NEWS', /^error .*use requireChange/],
    ['alsoChange: { on: add }', /^error .*"files" setting is missing/],
    ['alsoChange: { files: a, when: b }', /^error .*Expected files, on, addedLine/],
    ['alsoChange: { files: a, addedLines: b }', /^error .*Did you mean "addedLine"/],
    ['alsoChange: { files: a, addedLine: [] }', /^error .*needs a pattern/],
    ['alsoChange: { files: a, on: rename }', /^error .*add, edit and delete/],
    ['alsoChange: { files: a, skip: tests }', /^error .*needs addedLine/],
    ['alsoChange: { files: a }\non: add', /^error .*belongs inside alsoChange/],
    ["onlyChangedBy: '*'", /^error .*name or email/],
    ['onlyChangedBy: []', /^error .*name or email/],
    ['requireChange:\n  files: a\n  on: add', /^error .*use alsoChange/],
    ['requireChange: a\nwhen: b', /^error .*Use alsoChange/],
    ['forbidChange: { exceptAuthors: bot }', /^error .*use onlyChangedBy/],
    ['forbidChange: edit\nexceptAuthors: bot', /^error .*Use onlyChangedBy/],
    ['forbid: { pattern: a, multiline: true }', /^error .*use multilineForbid/],
    [String.raw`forbid: 'a\nb'`, /^error .*Use multilineForbid/],
  ] as const) {
    it(`explains what is wrong with ${JSON.stringify(settings)}`, () => {
      const { problems } = parse(settings);
      assert.match(problems.map((problem) => `${problem.severity} ${problem.message}`).join('\n'), message);
    });
  }
});
