/** A guideline's code becomes checks that match that code, and fixes that produce the code it asks for. */
import assert from 'node:assert/strict';
import { buildRuleFile } from '../../../../core/client/rules/create-rule';
import { checkText } from '../../../../core/rules/check';
import { createRuleSet } from '../../../../core/rules/rule-set';
import { createCodeCheck, type SuggestedCheck, suggestChecks } from '../../../../extension/rules/guideline-checks';
import { findGuidelineAt } from '../../../../extension/rules/guideline-files';
import { toDraftDefinition } from '../../../../extension/rules/suggestions';

function findViolations({ check }: Pick<SuggestedCheck, 'check'>, text: string) {
  const { rule } = buildRuleFile('draft', toDraftDefinition({ title: 'Draft', body: '', globs: [] }, [check]));
  return checkText(createRuleSet([rule], [], ''), { path: 'a.ts', text }).violations;
}

describe('the checks that a guideline suggests', () => {
  const cases: readonly (readonly [guideline: string, expected: string])[] = [
    ['Use `logger.info`, never `console.log`.', 'console.log>logger.info, console.log'],
    ['Never use `console.log`; use `logger.info` instead.', 'console.log>logger.info, console.log'],
    ["Don't call `a()` or `b()`. Use `c` or `d`.", 'a(), b()'],
    ['Prefer `const` over `let`', 'let>const, let'],
    ['Use `dayjs` instead of `moment`', 'moment>dayjs, moment'],
    ['Replace `assertEquals` with `assertThat`', 'assertEquals>assertThat, assertEquals'],
    ['Never: use `var` in `src/`', 'var'],
    ['No `eval` in `handlers`', 'eval'],
    ['`goto` is strictly forbidden', 'goto'],
    ['Use `npm ci`, not `npm install`', 'npm install'],
    ['NEVER use console.log, e.g. in handlers', 'console.log'],
    ['Run `npm test` before committing', ''],
    ["Don't forget to call `close()`", ''],
    ['Do not remove `use strict`', ''],
    ['Never skip `await`', ''],
    ['Remove `debugger`', 'debugger'],
    ["Don't edit `package-lock.json`; run `npm install`", ''],
    ["Don't use `yarn`, run `npm ci`", 'yarn'],
    ['Never run `sudo`', 'sudo'],
    ['Keep pull requests small', ''],
  ];
  for (const [guideline, expected] of cases) {
    it(guideline, () => {
      const checks = suggestChecks(guideline).filter(({ isDiscouraged }) => isDiscouraged);
      const labels = checks.map(({ code, replacement }) => (replacement ? `${code}>${replacement}` : code));
      assert.equal(labels.join(', '), expected);
    });
  }

  const fixes = [
    ['Use `logger.info`, never `console.log`', 'console.log(1)', 'logger.info(1)'],
    ['Use `log.debug()`, not `print()`', 'print("a")', 'log.debug("a")'],
    ['Use `===`, not `==`', 'if (a == b && c !== d)', 'if (a === b && c !== d)'],
    ['Use `api.fetch`, not `fetch`', 'await fetch(url)', 'await api.fetch(url)'],
    ['Use `$1.get`, not `ajax`', 'ajax(url)', '$1.get(url)'],
  ] as const;
  for (const [guideline, before, after] of fixes) {
    it(`fix ${before}, and accept the result`, () => {
      const [suggestion] = suggestChecks(guideline);
      assert.ok(suggestion);
      const [edit] = findViolations(suggestion, before)[0]?.edits ?? [];
      assert.equal(edit && before.slice(0, edit.start) + edit.text + before.slice(edit.end), after);
      assert.deepEqual(findViolations(suggestion, after), []);
    });
  }

  it('look in comments and strings only for code that belongs there', () => {
    const count = (code: string, text: string): number => findViolations({ check: createCodeCheck(code) }, text).length;
    assert.equal(count('console.log', '// console.log\nf("console.log")'), 0);
    assert.equal(count('any', 'f("any time")\nlet a: any'), 1);
    assert.equal(count('@ts-ignore', '// @ts-ignore'), 1);
    assert.equal(count('moment', "import 'moment' // a moment"), 1);
  });

  it('are valid for any punctuation', () => {
    for (let code = 33; code < 127; code++) {
      const mark = String.fromCharCode(code);
      for (const suggestion of suggestChecks(`Use \`${mark}${mark}\`, never \`${mark}\` or \`a${mark}\``))
        findViolations(suggestion, mark);
    }
  });
});

describe('the guideline at the cursor', () => {
  const lines = [
    '# API',
    '',
    '## Python',
    '',
    '- Use `a`, never',
    '  `b`.',
    '',
    '  It is slow.',
    '- Be brief',
    '',
    "## Don't",
    '',
    '1. Call `eval`',
  ];
  const find = (line: number) => findGuidelineAt('api/AGENTS.md', lines.join('\r\n'), line)?.draft;

  it('is found on each of its lines, and keeps its reason and its folder', () => {
    for (const line of [5, 6, 8])
      assert.deepEqual(find(line), { title: 'Use `a`, never `b`.', body: 'It is slow.', globs: ['api/**'] });
    assert.equal(find(9)?.title, 'Be brief');
  });

  it('keeps a prohibition in its heading', () => {
    assert.equal(find(13)?.title, "Don't: Call `eval`");
  });

  it('is missing on headings and blank lines', () => {
    assert.deepEqual([1, 3, 10, 11].map(find), [undefined, undefined, undefined, undefined]);
  });
});
