/** Which tests `npm test`, `npm test -- --changed` and the shards of `.ci/run` choose. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { BUDGET_SECONDS, listLeftOutParts } from '../../scripts/tests/main-tier.mts';
import { hasGit, removeTempDirs, tempDir, userEnv } from '../support/processes';

type Script = 'ci' | 'test';

const MAIN_STORY = 'test/integration/cli/sharing/share-and-receive.test.ts';

const runScript = (cwd: string, script: Script, ...args: string[]): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, [`scripts/tests/${script}.mjs`, ...args, '--list'], { cwd, encoding: 'utf8' });

function list(cwd: string, script: Script, ...args: string[]): string[] {
  const { status, stdout, stderr } = runScript(cwd, script, ...args);
  assert.equal(status, 0, stderr);
  return stdout.split('\n').slice(0, -1).sort();
}

const listShards = (cwd: string, count: number): string[][] =>
  Array.from({ length: count }, (_, index) => list(cwd, 'ci', '--shard', `${index + 1}/${count}`));

function write(dir: string, files: Record<string, string>): void {
  for (const [file, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(dir, file)), { recursive: true });
    fs.writeFileSync(path.join(dir, file), text);
  }
}

/** Creates a checkout that has the real scripts, and these sources and tests. */
function createCheckout(files: Record<string, string>): string {
  const dir = tempDir('ctx-selection');
  fs.cpSync('scripts', path.join(dir, 'scripts'), { recursive: true });
  write(dir, { '.ci/times.json': '{}', ...files });
  return dir;
}

describe('.ci/run', () => {
  after(removeTempDirs);

  it("runs each check and test of a whole run in exactly one of the workflow's shards", () => {
    const workflow = parse(fs.readFileSync('.github/workflows/ci.yml', 'utf8')) as {
      jobs: { full: { strategy: { matrix: { shard: number[] } }; steps: { run?: string }[] } };
    };
    assert.ok(workflow.jobs.full.steps.some(({ run }) => run?.startsWith('.ci/run --all --shard ')));
    const { shard } = workflow.jobs.full.strategy.matrix;
    const whole = list('.', 'ci', '--all');
    for (const part of ['lint', 'actionlint', 'extension', MAIN_STORY]) assert.ok(whole.includes(part), part);
    for (const part of whole) assert.ok(!part.startsWith('test/') || fs.existsSync(part), `${part} doesn't exist`);
    const sharded = shard.flatMap((index) => list('.', 'ci', '--all', '--shard', `${index}/${shard.length}`));
    assert.deepEqual(sharded.sort(), [...new Set(whole)]);
  });

  it('balances by recorded times, runs a file that has none, and ignores the time of a deleted file', () => {
    const dir = createCheckout({
      '.ci/times.json': JSON.stringify({ 'security/long.test.js': 9000, 'security/deleted.test.js': 9000 }),
      'test/security/long.test.ts': '',
      'test/security/new.test.ts': '',
    });
    const shards = listShards(dir, 3);
    assert.deepEqual(shards[0], ['test/security/long.test.ts']);
    assert.deepEqual(shards.flat().sort(), list(dir, 'ci'));
    assert.deepEqual(
      shards.flat().filter((part) => part.includes('security')),
      ['test/security/long.test.ts', 'test/security/new.test.ts'],
    );
  });

  it('includes the tests of npm test, which are unit and conformance tests and the main job', () => {
    const whole = list('.', 'ci');
    const quick = list('.', 'test');
    assert.ok(quick.includes('test/unit/layers.test.ts'));
    assert.deepEqual(
      quick.filter((part) => !whole.includes(part)),
      [],
    );
    assert.deepEqual(
      quick.filter((part) => !/^test\/(?:unit|integration\/conformance)\//.test(part)),
      [MAIN_STORY],
    );
  });

  it('leaves only the listed parts to --all, and keeps the checks, the main job and the first and last release', () => {
    const main = list('.', 'ci');
    const leftOut = listLeftOutParts().map((part) => part.replace(/^(.*)\.js$/, 'test/$1.ts'));
    assert.deepEqual([...main, ...leftOut].sort(), list('.', 'ci', '--all'));
    const required = [
      ...['lint', 'types', 'format', 'actionlint', 'tour', 'two-windows'],
      'test/integration/web/taking-part.test.ts',
      'test/packaging/install/npm-pack.test.ts',
      'test/compat/released-data-21d5981.test.ts',
      'test/compat/released-data-newest.test.ts',
    ];
    for (const part of required) assert.ok(main.includes(part), part);
  });

  it('fails at once if its recorded times exceed its budget', () => {
    const dir = createCheckout({
      '.ci/times.json': JSON.stringify({ 'security/long.test.js': BUDGET_SECONDS }),
      'test/security/long.test.ts': '',
    });
    const { status, stdout } = spawnSync(process.execPath, ['scripts/tests/ci.mjs'], { cwd: dir, encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stdout, /its budget is[^]*\n0 passed, 1 failed\n$/);
  });

  it('rejects an invalid shard', () => {
    for (const shard of ['0/8', '9/8', '3', '1/99999'])
      assert.equal(runScript('.', 'ci', '--shard', shard).status, 64, shard);
  });
});

describe('npm test -- --changed (needs Git)', () => {
  let dir: string;
  const git = (...args: string[]): Buffer =>
    execFileSync('git', ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', ...args], {
      cwd: dir,
      env: userEnv(dir),
      stdio: 'pipe',
    });

  beforeEach(function () {
    if (!hasGit) this.skip();
    dir = createCheckout({
      'core/cents.ts': '',
      'core/price.ts': "import { cents } from './cents';",
      'test/support/shop.ts': '',
      'test/unit/price.test.ts': "import { price } from '../../core/price';",
      'test/unit/types.test.ts': "import type { Price } from '../../core/price';",
      'test/unit/manual.test.ts': "read('docs/prices.md');",
      'test/integration/cli/late-refunds.test.ts': '',
      'test/integration/cli/orders.test.ts': "import { shop } from '../../support/shop';",
      'test/integration/web/cart.test.ts': '',
      'test/integration/extension/feed.test.ts': '',
    });
    git('init', '--initial-branch=main');
    git('add', '.');
    git('commit', '-m', 'Start');
  });
  afterEach(removeTempDirs);

  for (const [kind, file, expected] of [
    ['import a module indirectly', 'core/cents.ts', [MAIN_STORY, 'test/unit/price.test.ts']],
    ['are named after a command', 'cli/refund-command.ts', ['test/integration/cli/late-refunds.test.ts', MAIN_STORY]],
    ['use a helper', 'test/support/shop.ts', ['test/integration/cli/orders.test.ts']],
    ['read a page', 'docs/prices.md', ['test/unit/manual.test.ts']],
    ['are new', 'test/unit/new.test.ts', ['test/unit/new.test.ts']],
  ] as const)
    it(`chooses the tests that ${kind}`, () => {
      write(dir, { [file]: 'changed' });
      assert.deepEqual(list(dir, 'test', '--changed'), expected);
    });

  it("includes a branch's commits and the old names of its files, unless it is given another base", () => {
    git('switch', '--create', 'topic');
    git('mv', 'core/price.ts', 'core/cost.ts');
    git('commit', '-m', 'Rename');
    assert.deepEqual(list(dir, 'test', '--changed'), [MAIN_STORY, 'test/unit/price.test.ts']);
    assert.match(runScript(dir, 'test', '--changed', 'HEAD').stderr, /Nothing has changed since HEAD/);
    assert.equal(runScript(dir, 'test', '--changed', 'unknown').status, 64);
  });

  it('says what it left out', () => {
    write(dir, { 'core/cents.ts': 'changed', 'hub/web-ui/a.tsx': '', 'extension/a.ts': '', 'deploy/a.conf': '' });
    const { stdout, stderr } = runScript(dir, 'test', '--changed');
    assert.doesNotMatch(stdout, /web|extension/);
    assert.match(stderr, /^Left out.* unit \(2 of 3 files\),.* cli,/m);
    assert.match(stderr, /^ {2}npm run test:extension\n {2}npm test -- --only web$/m);
    assert.match(stderr, /No tests were found.*\n {2}deploy\/a\.conf\n$/);
  });
});
