/** Tests the rules about changes and commits, and their settings. */

import assert from 'node:assert/strict';
import { checkText } from '../../../../core/rules/check';
import type { PathChange } from '../../../../core/rules/checks/change-check';
import { type BranchCommit, type ChangeEvidence, evaluateChange } from '../../../../core/rules/evaluate-change';
import { formatRuleFile, toRuleDefinition } from '../../../../core/rules/formats/format-rule';
import { parseRuleFile } from '../../../../core/rules/formats/rule-file';
import { createRuleSet, type RuleSet } from '../../../../core/rules/rule-set';

const LOCATION = { file: '.context/rules/test.md', name: 'test' };
const parse = (settings: string) => parseRuleFile(`---\n${settings}\n---\n# A rule\n`, LOCATION);

function createSet(settings: string): RuleSet {
  const { rule, problems } = parse(settings);
  assert.deepEqual(problems, []);
  assert.ok(rule);
  return createRuleSet([rule], [], '2030-01-01');
}

/** @param list such as "edit a.sql, add b.sql" */
const toChanges = (list: string): PathChange[] =>
  [...list.matchAll(/(add|edit|delete) ([^,]+)/g)].map(([, type, path]) => ({ type, path }) as PathChange);

const createCommit = (message: string, fields: Partial<BranchCommit> = {}): BranchCommit => ({
  id: message,
  message,
  authorName: 'Ada',
  authorEmail: 'ada@example.org',
  isMerge: false,
  files: ['src/a.ts'],
  ...fields,
});

const listFiles = (settings: string, change: string, more: Partial<ChangeEvidence> = {}): string[] =>
  evaluateChange(createSet(settings), { files: toChanges(change), commits: [], ...more }).violations.map(
    ({ file }) => file,
  );

const onBranch = (list: string): Partial<ChangeEvidence> => ({ branch: { files: toChanges(list), commits: [] } });

const isFlagged = (settings: string, commit: BranchCommit): boolean =>
  evaluateChange(createSet(settings), { files: [], commits: [commit] }).commitViolations.length > 0;

const FROZEN = "globs: 'db/'\nforbidChange: [edit, delete]";
const NOTE = "globs: 'src/'\nrequireChange: ['changes/*.md', CHANGELOG.md]";

describe('rules about changes and commits', () => {
  it('reads the settings as people write them, and keeps them when it formats a rule', () => {
    for (const [settings, pattern] of [
      ['forbidChange: [Delete, EDIT]', 'edit, delete'],
      ['forbid-change: edit, delete', 'edit, delete'],
      ['forbidChange:\n  - modify\n  - remove # why', 'edit, delete'],
      ['forbidChange: add', 'add'],
      ['requireChange: *.md', '*.md'],
      ['require_change:\n  - a.md\n  - b/', 'a.md, b/'],
      ['maxLines: 1,000', '1000'],
      ["max-lines: '20' # short", '20'],
      ["forbidCommit: '(?i)^wip'", '(?i)^wip'],
      [String.raw`requireCommit: '\A.+\n\n.'`, String.raw`\A.+\n\n.`],
    ] as const) {
      const [rule] = createSet(settings).rules;
      assert.ok(rule);
      assert.deepEqual(
        rule.checks.map((check) => check.pattern),
        [pattern],
        settings,
      );
      const copy = parseRuleFile(formatRuleFile(toRuleDefinition(rule)), LOCATION).rule;
      assert.deepEqual(copy && toRuleDefinition(copy), toRuleDefinition(rule));
    }
  });

  it('reports an invalid setting with its line', () => {
    for (const setting of [
      ...['', 'true', '[rename]', '[]', '[edit, { a: b }]'].map((value) => `forbidChange: ${value}`),
      ...['', 'true', "'!a.md'", '../a.md'].map((value) => `requireChange: ${value}`),
      ...['', '0', '-1', '1.5', 'many', '[1]', '1e99'].map((value) => `maxLines: ${value}`),
      ...['', "'('", "'.*'", "{ pattern: 'a' }"].flatMap((value) => [
        `forbidCommit: ${value}`,
        `requireCommit: ${value}`,
      ]),
    ]) {
      const { rule, problems } = parse(`severity: error\n${setting}`);
      assert.deepEqual([rule, problems.map(({ line }) => line)], [undefined, [3]], setting);
    }
  });

  it('lets the branch excuse a change, but never accuse it', () => {
    for (const [settings, change, branch, expected] of [
      [FROZEN, 'edit db/1, delete db/2, add db/3, edit src/a', undefined, ['db/1', 'db/2']],
      [FROZEN, 'edit db/1', 'add db/1', []],
      [FROZEN, 'delete db/1', '', []],
      [FROZEN, 'edit db/1', '', []],
      [FROZEN, 'add db/2', 'edit db/1, add db/2', []],
      ['forbidChange: add', 'add a', 'edit a', []],
      ['forbidChange: add', 'edit a', 'add a', []],
      [NOTE, 'edit src/b, delete src/a', undefined, ['src/a']],
      [NOTE, 'edit src/a, delete changes/1.md', undefined, ['src/a']],
      [NOTE, 'edit src/a, edit CHANGELOG.md', undefined, []],
      [NOTE, 'edit src/a', 'edit src/a, add changes/1.md', []],
      [NOTE, 'edit src/a, edit CHANGELOG.md', 'edit src/a', []],
      [NOTE, 'edit src/a', '', []],
      [NOTE, 'edit README.md', 'edit src/a, edit README.md', []],
    ] as const) {
      const found = listFiles(settings, change, branch === undefined ? {} : onBranch(branch));
      assert.deepEqual(found, expected, `${change} on ${branch}`);
    }
  });

  it('filters the report by path, but not the evidence', () => {
    const isSelected = (file: string): boolean => file === 'src/b';
    assert.deepEqual(listFiles(NOTE, 'edit src/a, edit src/b', { isSelected }), ['src/b']);
    assert.deepEqual(listFiles(NOTE, 'edit src/b, edit CHANGELOG.md', { isSelected }), []);
  });

  it("applies an ignore in a commit message to that commit's files only", () => {
    const evaluate = (message: string, file: string) => {
      const commits = [createCommit(`Fix\n\n${message}`, { files: [file] })];
      const found = evaluateChange(createSet(FROZEN), { files: toChanges('edit db/1, edit db/2'), commits });
      return [...found.violations.map((item) => item.file), ...found.commitIgnores.map(({ state }) => state)];
    };
    assert.deepEqual(evaluate('ctx-ignore test: a typo', 'db/1'), ['db/2', 'used']);
    for (const trailer of ['Ctx-Ignore: test: a typo', 'ctx-ignore:test: a typo', 'CTX-IGNORE : other, test: a typo'])
      assert.deepEqual(
        evaluate(trailer, 'db/1').filter((item) => item !== 'unused'),
        ['db/2', 'used'],
      );
    assert.deepEqual(evaluate('Ctx-Ignore: test', 'db/1'), ['db/1', 'db/2', 'no-reason']);
    assert.deepEqual(evaluate('ctx-ignore test', 'db/1'), ['db/1', 'db/2', 'no-reason']);
    assert.deepEqual(evaluate('ctx-ignore tset: a typo', 'db/1'), ['db/1', 'db/2', 'unused']);
    assert.deepEqual(evaluate('ctx-ignore test: a typo', 'other'), ['db/1', 'db/2', 'unused']);
    assert.deepEqual(evaluate('Explain ctx-ignore comments: they help', 'db/1'), ['db/1', 'db/2']);
  });

  it("exempts merge, fixup and bot commits from requireCommit, and ctx's update commit from every rule", () => {
    const required = "requireCommit: '^Refs: '";
    const forbidden = 'forbidCommit: Fix';
    assert.ok(
      isFlagged(required, createCommit('Fix', { authorName: 'Ada Talbot', authorEmail: 'talbot@example.org' })),
    );
    assert.ok(!isFlagged(required, createCommit('Fix\n\nRefs: 1')));
    for (const commit of [
      createCommit('Fix', { isMerge: true, files: [] }),
      ...['fixup', 'squash', 'amend'].map((prefix) => createCommit(`${prefix}! Fix`)),
      ...['dependabot[bot]', 'acme-sync-bot', 'Release_Bot', 'ci-robot'].map((authorName) =>
        createCommit('Fix', { authorName }),
      ),
      ...['bot@example.org', 'project_1_bot_2@example.org'].map((authorEmail) => createCommit('Fix', { authorEmail })),
    ]) {
      assert.deepEqual([isFlagged(required, commit), isFlagged(forbidden, commit)], [false, true]);
    }
    const update = createCommit('Fix', { authorEmail: 'ctx@noreply.invalid' });
    const isUpdateFile = (): boolean => true;
    const inUpdate = evaluateChange(createSet(`${required}\n${forbidden}`), {
      files: [],
      commits: [update],
      isUpdateFile,
    });
    assert.deepEqual(inUpdate.commitViolations, []);
    assert.deepEqual([isFlagged(required, update), isFlagged(forbidden, update)], [true, true]);
    const listAfter = (...commits: BranchCommit[]): string[] =>
      listFiles(NOTE, 'edit src/a.ts', { commits, isUpdateFile });
    assert.deepEqual([listAfter(update), listAfter(update, createCommit('More'))], [[], ['src/a.ts']]);
  });

  it('applies a commit rule with globs to the commits that change those files', () => {
    assert.ok(isFlagged('globs: src/\nforbidCommit: WIP', createCommit('WIP')));
    assert.ok(!isFlagged('globs: db/\nforbidCommit: WIP', createCommit('WIP')));
    assert.ok(!isFlagged('forbidCommit: WIP', createCommit('WIP\n\nctx-ignore test: a product name')));
  });

  it('counts a file as new if it crosses maxLines, or grows while it is over it', () => {
    const set = createSet('maxLines: 2');
    for (const [before, text, expected] of [
      ['', 'a\r\nb\r\n', []],
      ['a\nb\n', 'a\nb\nc', [true]],
      ['a\nb\nc\n', 'a\nb\nc\nd\n', [true]],
      ['a\nb\nc\n', 'x\ny\nz\n', [false]],
      ['a\nb\nc\nd\n', 'a\nb\nc\n', [false]],
      ['', 'a\nb\n// ctx-ignore test: a table\n', []],
    ] as const) {
      const { violations } = checkText(set, { path: 'a', text, previous: [before] });
      assert.deepEqual(
        violations.map(({ isNew }) => isNew),
        expected,
        text,
      );
    }
  });
});
