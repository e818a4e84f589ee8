/** Checks that jobs which are easy to write again, and to get slightly wrong, stay in one module each. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { listSourceFiles } from '../support/source-files';

interface Job {
  readonly name: string;
  /** Matches code that does the job. */
  readonly pattern: RegExp;
  readonly owner: string;
  readonly exemptFiles?: readonly string[];
}

/** The lexer's table describes Markdown in the same way as every other language. */
const LANGUAGE_TABLE = 'core/syntax/languages.ts';

const JOBS: readonly Job[] = [
  {
    name: 'starts Git',
    pattern: /(?:exec|spawn)\w*\(\s*['`]git\b|node:child_process[^]*\b(?:find|require)Git\(/,
    owner: 'core/git/process.ts',
  },
  {
    name: 'asks Git whether a clone is shallow',
    pattern: /--is-shallow-repository/,
    owner: 'core/git/process.ts',
  },
  {
    name: 'recognizes code fences',
    pattern: /(?:[`~]|`~\]|~`\])\{3|(?:[|^]|\(\?:|sWith\(')(?:```|~~~)/,
    owner: 'core/base/code-fence.ts',
    exemptFiles: [LANGUAGE_TABLE],
  },
  {
    name: 'finds front matter',
    pattern: /(?:[=!]== |sWith\(|indexOf\(|split\()'(?:\\n)?---|\/\^[^/\n]{0,12}(?:---|-\{3)/,
    owner: 'core/markdown/front-matter.ts',
    exemptFiles: [
      LANGUAGE_TABLE,
      // These two handle the horizontal rules between entries.
      'core/markdown/insert.ts',
      'core/markdown/merge.ts',
      // Recognizes the skills that ctx wrote by their first two lines.
      'core/client/rules/checked-files.ts',
      // Finds the last line of one setting.
      'extension/language/rules/problem-diagnostics.ts',
    ],
  },
];

describe('jobs with a single implementation', () => {
  for (const { name, pattern, owner, exemptFiles = [] } of JOBS) {
    it(`only ${owner} ${name}`, () => {
      const files = listSourceFiles().filter((file) => pattern.test(fs.readFileSync(file, 'utf8')));
      assert.deepEqual(files.sort(), [owner, ...exemptFiles].sort());
    });
  }
});
