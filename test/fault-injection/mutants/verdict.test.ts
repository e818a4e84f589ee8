/** Only a test that fails with a mutant, and passes without it, counts as a kill. This runs the real Mocha. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { removeTempDirs, tempDir } from '../../support/processes';

type Run = Promise<unknown>;
interface VerdictModule {
  readonly runMocha: (args: readonly string[], env: NodeJS.ProcessEnv) => Run;
  readonly selectTest: (fullTitle: string) => readonly string[];
  readonly judge: (
    runMutant: (args: readonly string[]) => Run,
    runOriginal: (fullTitle: string) => Run,
  ) => Promise<{ readonly verdict: string; readonly reason: string }>;
}

const SUITES: readonly (readonly [name: string, source: string, verdict: string, reason: RegExp])[] = [
  ['a test that finds the mutant', "it('costs $1 (or more?)', check)", 'killed', /costs \$1.*Found/],
  ['tests that miss it', "it('a', () => {})", 'SURVIVED', /all tests passed/],
  ['a test that fails anyway', "it('a', fail)", 'UNKNOWN', /also fails without the mutant/],
  ['a failing setup', "describe('s', () => { before(check); it('a', () => {}); })", 'UNKNOWN', /only.*"before all"/],
  [
    'a failing cleanup',
    "describe('s', () => { afterEach(check); it('a', () => {}); })",
    'UNKNOWN',
    /only.*"after each"/,
  ],
  [
    'a test that finds it after a hook has failed',
    "describe('s', () => { before(check); it('a', () => {}); }); describe('t', () => { it('b', check); })",
    'killed',
    /^t b/,
  ],
  ['a test that runs only with the mutant', "it('a', function () { check(); this.skip(); })", 'UNKNOWN', /didn't run/],
  ['skipped tests', "it.skip('a', check)", 'UNKNOWN', /no test ran/],
  ['a crash', "it('a', () => process.exit(3))", 'UNKNOWN', /exit code 3/],
];

describe("the mutant runner's verdict", () => {
  after(removeTempDirs);

  for (const [name, source, expectedVerdict, expectedReason] of SUITES)
    it(`for ${name} is ${expectedVerdict}`, async () => {
      const module = pathToFileURL(path.resolve('test/fault-injection/mutants/verdict.mjs')).href;
      const { judge, runMocha, selectTest } = (await import(module)) as VerdictModule;
      const file = path.join(tempDir('ctx-verdict'), 'sample.test.js');
      const helpers =
        "function fail() { throw new Error('Found'); } function check() { if (process.env.MUTANT) fail(); }";
      fs.writeFileSync(file, `${helpers}\n${source}`);

      const { verdict, reason } = await judge(
        (args) => runMocha([...args, file], { ...process.env, MUTANT: '1' }),
        (fullTitle) => runMocha([...selectTest(fullTitle), file], process.env),
      );
      assert.equal(verdict, expectedVerdict, reason);
      assert.match(reason, expectedReason);
    });
});
