/**
 * Tests that on a new machine, it takes only two commands to install ctx from a repository URL and start sharing
 * entries.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePorts } from '../../support/cluster-processes';
import { removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { fullScale } from '../../support/scale';

/** The target duration on an otherwise idle machine. */
const GOAL_MS = 90_000;

const readNpmSetting = (name: string): string =>
  execFileSync('npm', ['config', 'get', name], { encoding: 'utf8' }).trim();

describe('npm install -g git+file:///…', function () {
  this.timeout(300_000);
  after(removeTempDirs);

  it('after "ctx init --share", a second project finds the first project\'s entries', async function () {
    if (process.platform === 'win32') this.skip();
    const place = tempDir('ctx-git');
    const prefix = path.join(place, 'prefix');
    // The home folder is new, so point npm to this machine's settings and cache, to avoid a request for each package.
    const own = {
      CTX_HUB_PORT: String((await freePorts(1))[0]),
      npm_config_prefer_offline: 'true',
      npm_config_cache: readNpmSetting('cache'),
      npm_config_userconfig: readNpmSetting('userconfig'),
    };
    const env = userEnv(place, own);
    const run = (program: string, args: readonly string[], cwd = place): string =>
      execFileSync(program, args, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
    const ctx = (folder: string, ...args: readonly string[]): string => {
      const cwd = path.join(place, folder);
      fs.mkdirSync(cwd, { recursive: true });
      return run(path.join(prefix, 'bin', 'ctx'), args, cwd);
    };

    const start = performance.now();
    run('npm', ['install', '--global', '--prefix', prefix, `git+${pathToFileURL(process.cwd()).href}`]);
    const installed = performance.now();
    assert.match(ctx('shop', 'init', '--share'), /^Registered project shop /m);
    const took = performance.now() - start;
    console.log(`      installed after ${Math.round(installed - start)} ms, connected after ${Math.round(took)} ms`);
    try {
      ctx('shop', 'add', 'convention', 'Prices are integers in cents', '--share');
      ctx('billing', 'init', '--share');
      ctx('billing', 'sync');
      assert.match(ctx('billing', 'search', 'prices'), /Prices are integers in cents/);
    } finally {
      ctx('shop', 'hub', 'stop');
    }
    // Only the campaign measures time, because it has the machine to itself.
    if (fullScale) assert.ok(took < GOAL_MS, `it took ${Math.round(took)} ms`);
  });
});
