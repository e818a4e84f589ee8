/** A Node.js that is too old, or lacks SQLite, gets one message. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { CTX, type Finished, preloading, removeTempDirs, run, tempDir, userEnv } from '../../../support/processes';

/** Makes SQLite fail like one that was compiled without FTS5. */
const WITHOUT_FTS5 = `
  const { prototype } = require('node:sqlite').DatabaseSync;
  const { exec } = prototype;
  prototype.exec = function (sql) {
    return exec.call(this, sql.replaceAll('fts5', 'missing'));
  };`;

function runOnNode(version: string, ...args: readonly string[]): Promise<Finished> {
  const env = userEnv(tempDir(), { ...preloading('faults/other-node.cjs'), CTX_TEST_NODE_VERSION: version });
  delete env['CTX_TEST_OLDEST_NODE'];
  return run([process.execPath, ...args], { cwd: '.', env }).finished;
}

async function assertRefuses(version: string, ...args: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await runOnNode(version, ...args);
  assert.deepEqual([code, stdout], [78, ''], stderr);
  assert.match(stderr, /^ctx .*requires Node\.js 26, but .*\n$/);
  assert.ok(stderr.includes(version), stderr);
}

describe('an older or incomplete Node.js', () => {
  after(removeTempDirs);

  it('runs ctx from 24.15 on', async () => {
    for (const command of ['--version', 'feed', 'mcp', 'hub']) await assertRefuses('24.14.1', CTX, command);
    await assertRefuses('8.17.0', CTX, 'feed');
    for (const version of ['24.15.0', '26.0.0', '100.0.0-nightly1'])
      assert.equal((await runOnNode(version, CTX, '--version')).code, 0, version);
  });

  it('runs no command without SQLite and its full-text search', async () => {
    const preload = path.join(tempDir(), 'without-fts5.cjs');
    fs.writeFileSync(preload, WITHOUT_FTS5);
    for (const flag of ['--no-experimental-sqlite', `--require=${preload}`])
      for (const command of ['feed', 'hub']) {
        const { code, stdout, stderr } = await runOnNode(process.versions.node, flag, CTX, command);
        assert.deepEqual([code, stdout], [78, ''], stderr);
        assert.match(stderr, /^ctx needs SQLite with full-text search .* Install Node\.js 26 .*\n$/);
      }
  });

  it("can't build ctx before 24.15, or work on it before 26", async () => {
    await assertRefuses('24.14.1', 'scripts/bundle.mjs');
    await assertRefuses(
      '24.15.0',
      '--input-type=module',
      '--eval',
      "(await import('./scripts/prepare.mjs')).checkNode()",
    );
  });
});
