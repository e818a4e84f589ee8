/** The test runner in scripts/ never reports a failure as a pass, and names the files that passed only on a rerun. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type Finished, run } from '../support/processes';

const formatRunner = (firstJob: string): string => `
  import { runStage } from './scripts/runner/scheduler.mjs';
  import { mocha } from './scripts/runner/suites.mjs';
  import { close } from './scripts/runner/summary.mjs';
  const jobs = [${firstJob} { name: 'suite', run: () => mocha('suite', process.argv.slice(1)) }];
  close(await runStage({ name: 'stage', jobs }));`;

/** Defines `isFirstRun` in a test file. */
const PRELUDE = `
  const isFirstRun = !require('node:fs').existsSync(__filename + '.ran');
  require('node:fs').appendFileSync(__filename + '.ran', 'x');`;

const PASSES = `it('passes', () => {});`;
const FAILS_ONCE = `it('is unreliable', () => { if (isFirstRun) throw new Error('too slow'); });`;

describe('the test runner', () => {
  const folders: string[] = [];
  afterEach(() => {
    for (const folder of folders.splice(0)) fs.rmSync(folder, { recursive: true });
  });

  async function runTests(
    tests: readonly string[],
    { parent = 'dist-test', strict = '', firstJob = '' } = {},
  ): Promise<Finished & { readonly runCounts: number[] }> {
    const folder = fs.mkdtempSync(path.join(parent, 'runner-'));
    folders.push(folder);
    const files = tests.map((test, index) => {
      const file = path.join(folder, `${index}.js`);
      fs.writeFileSync(file, `${PRELUDE}\ndescribe('file ${index}', () => { ${test} });`);
      return file;
    });
    const patterns = files.map((file) => path.relative('dist-test', file));
    const finished = await run(
      [process.execPath, '--input-type=module', '--eval', formatRunner(firstJob), ...patterns],
      {
        cwd: process.cwd(),
        env: { ...process.env, CTX_TEST_STRICT: strict },
      },
    ).finished;
    return { ...finished, runCounts: files.map((file) => fs.statSync(`${file}.ran`).size) };
  }

  it('reruns only the failed file, and lists it as flaky if it passes', async () => {
    const { code, stdout, runCounts } = await runTests([PASSES, FAILS_ONCE]);
    assert.deepEqual([code, runCounts], [0, [1, 2]], stdout);
    assert.match(stdout, /^Flaky files.*\n\| test\/runner-\w+\/1\.ts \(file 1 is unreliable: too slow\)$/m);
    assert.match(stdout, /\n2 passed, 0 failed\n$/);
  });

  it('fails if the rerun fails, or skips the failed test', async () => {
    const { code, stdout, runCounts } = await runTests([
      `it('is broken', () => { throw new Error('wrong'); });`,
      `it('gives up', function () { if (isFirstRun) throw new Error('wrong'); this.skip(); });`,
    ]);
    assert.deepEqual([code, runCounts], [1, [2, 2]], stdout);
    assert.match(stdout, /No flaky files\.\n\n0 passed, 2 failed\n$/);
  });

  it('runs the files that an uncaught error kept Mocha from starting', async () => {
    const throwsLate = `it('throws after it has passed', (done) => {
      setImmediate(() => { done(); if (isFirstRun) throw new Error('late'); });
    });`;
    const { code, stdout } = await runTests([throwsLate, `it('is broken', () => { throw new Error('wrong'); });`]);
    assert.equal(code, 1, stdout);
    assert.match(stdout, /\n1 passed, 1 failed\n$/);
  });

  it('fails if a test has .only, which would leave out the other files', async () => {
    const { code, stdout } = await runTests([PASSES, `it.only('is being debugged', () => {});`]);
    assert.equal(code, 1, stdout);
  });

  it('runs the remaining jobs and fails, if a job throws', async () => {
    const { code, stdout } = await runTests([PASSES], {
      firstJob: `{ name: 'setup', run: () => { throw new Error('no browser'); } },`,
    });
    assert.equal(code, 1, stdout);
    assert.match(stdout, /^\| FAILED {2}setup: Error: no browser$/m);
    assert.match(stdout, /\n1 passed, 1 failed\n$/);
  });

  it('never reruns a unit test', async () => {
    const { code, stdout, runCounts } = await runTests([FAILS_ONCE], { parent: 'dist-test/unit' });
    assert.deepEqual([code, runCounts], [1, [1]], stdout);
  });

  it('fails if Mocha exits without a result', async () => {
    const { code, stdout } = await runTests([PASSES, `it('exits', () => process.exit(0));`]);
    assert.equal(code, 1, stdout);
    assert.match(stdout, /FAILED {2}suite: no result/);
  });

  it("restores V8's flags before a hub writes its code cache, which would otherwise be rejected", async () => {
    const script = `
      const { cachedDataVersionTag } = require('node:v8');
      const atStart = cachedDataVersionTag();
      require('./test/support/optimize-less.cjs').optimizeLess();
      console.log(cachedDataVersionTag() === atStart);
      process.once('exit', () => console.log(cachedDataVersionTag() === atStart));`;
    const { stdout } = await run([process.execPath, '--eval', script], { cwd: process.cwd() }).finished;
    assert.equal(stdout, 'false\ntrue\n');
  });

  it('fails a suite that only skips in strict mode', async () => {
    const { stdout } = await runTests([`it.skip('needs a program', () => {});`], { strict: '1' });
    assert.match(stdout, /FAILED {2}suite: none of its tests could run[^]*0 passed, 1 failed, 1 skipped\n$/);
  });
});
