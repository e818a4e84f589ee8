/** The editor and the web UI describe a rule in the same plain words. */

import assert from 'node:assert/strict';
import type { Rule } from '../../../../../core/rules/formats/model';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { formatCheckSummary, toSummarizedRule } from '../../../../../core/rules/formats/rule-summary';
import { summarizeRule } from '../../../../../core/rules/formats/summary-fields';
import type { SummaryText } from '../../../../../core/rules/patterns/pattern-summary';

const toMarkdown = (text: SummaryText): string =>
  text.map((part) => (typeof part === 'string' ? part : `\`${part.code}\``)).join('');

function parseRule(settings: string): Rule {
  const { rule } = parseRuleFile(`---\n${settings}\n---\n# Title\n`, { file: 'a.md', name: 'a', source: undefined });
  assert.ok(rule);
  return rule;
}

function describeField(name: string, settings: string): string[] {
  const items = summarizeRule(toSummarizedRule(parseRule(settings))).find((field) => field.name === name)?.items ?? [];
  return items.flatMap(({ text, notes }) => [text, ...notes].map(toMarkdown));
}

describe("a rule's summary", () => {
  const checks = [
    [String.raw`forbid: '(?i)\bTIMESTAMP\b'`, 'Forbids `TIMESTAMP` in any letter case'],
    [String.raw`forbid: '\bTODO\d+'`, 'Forbids the pattern `\\bTODO\\d+`'],
    [String.raw`require: 'use\s+strict'`, 'Requires `use strict`'],
    [String.raw`forbidCommit: '\bWIP\b'`, 'Forbids `WIP` in commit messages'],
    ['requireChange: CHANGELOG.md', 'Requires a change to `CHANGELOG.md`'],
    ["require: { pattern: a, when: 'CREATE or REPLACE' }", 'Requires `a`', 'In files that contain `CREATE or REPLACE`'],
    ['require: { pattern: a, when: [CREATE, REPLACE] }', 'Requires `a`', 'In files that contain `CREATE` or `REPLACE`'],
    ["forbid: { pattern: a, unless: 'b; skips c' }", 'Forbids `a`', 'Unless `b; skips c` matches'],
    ['maxLines: 300', 'Maximum lines: 300'],
    [
      String.raw`forbid: { pattern: '\bfetch\(', unless: '\bapi\.fetch\b', skip: [comments], fix: 'get(', message: Ask }`,
      'Forbids `fetch(`',
      'Unless `api.fetch` matches',
      'Skips comments',
      'The fix replaces the match with `get(`',
      'Message: Ask',
    ],
    [
      "forbid: { pattern: '(^|[^-=!<>&|+*?])==($|[^-=!<>&|+*?])', fix: '${1}===${2}' }",
      'Forbids the operator `==`',
      'The fix replaces `==` with `===`',
    ],
  ] as const;
  for (const [setting, ...expected] of checks) {
    it(setting, () => assert.deepEqual(describeField('Checks', `globs: 'src/**'\n${setting}`), expected));
  }

  const fixes = [
    [String.raw`\bcost\b`, '$$cost', 'The fix replaces the match with `$cost`'],
    [String.raw`(?i)(\s)FLOAT\b`, '$1NUMERIC', 'The fix replaces `FLOAT` with `NUMERIC`'],
    [String.raw`\.only(?P<call>[(])`, '${call}', 'The fix removes `.only`'],
    [String.raw`\bTODO\b`, '$0(name)', 'The fix replaces the match with `$0(name)`, where `$0` is the whole match'],
    [String.raw`(a)=(b)`, '$2=$1', 'where `$2` is the text that matches `(b)` and `$1` is the text that matches `(a)`'],
    [String.raw`(?:x|[(])\((\w+(\d))\)`, 'y($1)', 'with `y($1)`, where `$1` is the text that matches `(\\w+(\\d))`'],
    // Quoting only whitespace would say nothing.
    [
      String.raw`(\w)\s+(;)`,
      '$1$2',
      'The fix replaces the match with `$1$2`, where `$1` is the text that matches `(\\w)` and `$2` is the text that matches `(;)`',
    ],
    // The group repeats, so the fix drops more than the text after it.
    [String.raw`(a)+b`, '$1c', 'with `$1c`, where `$1` is the text that matches `(a)`'],
  ] as const;
  for (const [pattern, fix, expected] of fixes) {
    it(`explains the fix ${fix} for ${pattern}`, () => {
      const [, note = ''] = describeField('Checks', `globs: '*.ts'\nforbid: { pattern: '${pattern}', fix: '${fix}' }`);
      assert.equal(note.slice(-expected.length), expected);
    });
  }

  it('fits a check in one line of plain text', () => {
    const {
      checks: [check],
    } = parseRule(String.raw`forbid: { pattern: '\bvar\b', fix: let }`);
    assert.ok(check);
    assert.equal(formatCheckSummary(check), 'Forbids "var". The fix replaces the match with "let"');
  });

  it('lists excluded files in words', () => {
    assert.deepEqual(describeField('Files', "globs: ['*.ts', '!vendor/**']"), ['`*.ts`, except `vendor/**`']);
  });

  it('has no severity for a rule without checks', () => {
    assert.deepEqual(describeField('Severity', "globs: '*.ts'"), []);
  });
});
