/** Search works even if Node's built-in SQLite has no FTS5. If the cache cannot be opened, ctx reports the error. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { connectAgent } from '../../../support/agent-client';
import { published, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { ctx, type Finished, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';

/**
 * A script that makes any Node version behave like Node 22.15, in which `node:sqlite` loads but lacks FTS5. The script
 * records each process that tries to use FTS5.
 */
const WITHOUT_FTS5 = `
const Module = require('node:module');
class DatabaseSync {
  exec(sql) {
    if (!/fts5/i.test(sql)) return;
    require('node:fs').appendFileSync(__filename + '.log', process.pid + '\\n');
    throw Object.assign(new Error('no such module: fts5'), { code: 'ERR_SQLITE_ERROR' });
  }
  prepare() {
    return { all: () => [{ user_version: 0 }], run() {} };
  }
  close() {}
}
const load = Module._load;
Module._load = (name, ...rest) => (name === 'node:sqlite' ? { DatabaseSync } : load(name, ...rest));
`;

describe('SQLite without FTS5', () => {
  let preload: string;
  let hub: HubProcess;
  let token: string;
  let project: CliProject;

  const limitedEnv = (): Record<string, string> => ({ NODE_OPTIONS: `--require ${JSON.stringify(preload)}` });
  const affectedProcesses = (): readonly number[] =>
    fs.readFileSync(`${preload}.log`, 'utf8').trim().split('\n').map(Number);
  const search = (...args: readonly string[]): Promise<Finished> =>
    ctx(['search', ...args], { cwd: project.dir, env: { ...project.env, ...limitedEnv() } });
  const cacheFile = (): string => {
    const folder = path.join(project.env['CTX_HOME'] ?? path.join(project.env['HOME'] ?? '', '.ctx'), 'received');
    return path.join(folder, fs.readdirSync(folder).find((name) => name.endsWith('.db')) ?? 'missing');
  };

  before(async () => {
    preload = path.join(tempDir(), 'without-fts5.cjs');
    fs.writeFileSync(preload, WITHOUT_FTS5);
    hub = await startHub({ env: limitedEnv() });
    ({ token } = await registerClient(hub, 'shop'));
    await publishEach(hub, token, [published('utc', 'Dates are in UTC')]);
    project = await newProject('billing');
    await connect(project, hub);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('the CLI receives and finds entries, even with an empty file left by a failed attempt', async () => {
    assert.match(succeeded(await search('dates')).stdout, /Dates are in UTC/);
    assert.ok(affectedProcesses().some((pid) => pid !== hub.process.process.pid));
    fs.truncateSync(cacheFile());
    assert.match(succeeded(await search('dates')).stdout, /Dates are in UTC/);
  });

  it('the hub builds and searches its index', async () => {
    const agent = await connectAgent(hub.address, token);
    assert.match(await agent.call('search_team_knowledge', { query: 'dates' }), /Dates are in UTC/);
    assert.ok(affectedProcesses().includes(hub.process.process.pid ?? 0));
  });

  it('a search fails instead of finding nothing if the cache cannot be opened', async () => {
    succeeded(await search('dates'));
    const file = cacheFile();
    fs.rmSync(file);
    fs.mkdirSync(file);
    const { code, stderr } = await search('dates');
    assert.notEqual(code, 0);
    assert.ok(stderr.includes(file), stderr);
    assert.doesNotMatch(stderr, /Nothing found/);
    succeeded(await search('dates', '--local'));
  });
});
