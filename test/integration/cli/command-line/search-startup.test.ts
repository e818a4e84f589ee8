/** A search doesn't initialize the large packages that it has no use for. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { Profiler } from 'node:inspector';
import path from 'node:path';
import { git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ctx, removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { connect, newProject, succeeded } from '../../../support/projects';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';

const TITLE = 'Store timestamps in UTC';

/** The bundle wraps each module in a function that is named after its file, so V8's coverage lists those that ran. */
async function listSearchPackages({ cwd, env }: Pick<Folder, 'cwd' | 'env'>): Promise<string[]> {
  const folder = tempDir('ctx-coverage');
  const coverageEnv = { ...env, NODE_OPTIONS: '', NODE_V8_COVERAGE: folder, CTX_CODE_CACHE: '' };
  assert.ok(succeeded(await ctx(['search', 'timestamps'], { cwd, env: coverageEnv })).stdout.includes(TITLE));
  const report = fs.readFileSync(path.join(folder, fs.readdirSync(folder)[0] ?? ''), 'utf8');
  return (JSON.parse(report) as Profiler.TakePreciseCoverageReturnType).result
    .flatMap(({ functions }) => functions.filter(({ ranges }) => ranges[0]?.count !== 0))
    .flatMap(({ functionName }) => /node_modules\/([^/]+)/.exec(functionName)?.[1] ?? []);
}

async function assertLeanSearch(folder: Pick<Folder, 'cwd' | 'env'>): Promise<void> {
  let packages: string[] = [];
  // A session validates the hub's messages with zod.
  await until('a search needs no session', async () => {
    packages = await listSearchPackages(folder);
    return !packages.includes('ws');
  });
  assert.deepEqual(
    ['stemmer', 'zod', 're2js'].filter((name) => packages.includes(name)),
    ['stemmer'],
  );
}

describe('a search loads neither zod nor re2js', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('in a plain clone', async () => {
    const clone = openFolder(tempDir('ctx-clone'), userEnv(tempDir('ctx-user')));
    git(clone, 'init', '-q');
    fs.mkdirSync(path.join(clone.cwd, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(clone.cwd, 'docs/adr/0001-utc.md'), `# 1. ${TITLE}\n\n## Status\n\nAccepted\n`);
    fs.writeFileSync(path.join(clone.cwd, 'README.md'), '# Shop\n\nOrders have timestamps.\n');
    await assertLeanSearch(clone);
  });

  it('in a connected project', async () => {
    const shop = await newProject('shop');
    await connect(shop, hub);
    succeeded(await shop.ctx(['add', 'decision', TITLE, '-m', 'No clock changes', '--share']));
    succeeded(await shop.ctx(['search', 'timestamps']));
    await assertLeanSearch({ cwd: shop.dir, env: shop.env });
  });

  it('for a teammate who has joined the hub', async () => {
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    succeeded(await web.run('add', 'decision', TITLE, '-m', 'No clock changes', '--share'));
    succeeded(await web.run('search', 'timestamps'));
    await assertLeanSearch(web);
  });
});
