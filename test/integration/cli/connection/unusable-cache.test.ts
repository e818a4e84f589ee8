/** If the cache cannot be opened, ctx says so, and local entries still work. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { published, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';

describe('an unusable cache', () => {
  let hub: HubProcess;
  let project: CliProject;

  const search = (...args: readonly string[]): Promise<Finished> => project.ctx(['search', ...args]);
  const cacheFile = (): string => {
    const folder = path.join(project.env['CTX_HOME'] ?? path.join(project.env['HOME'] ?? '', '.ctx'), 'received');
    return path.join(folder, fs.readdirSync(folder).find((name) => name.endsWith('.db')) ?? 'missing');
  };

  before(async () => {
    hub = await startHub();
    const { token } = await registerClient(hub, 'shop');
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
    fs.truncateSync(cacheFile());
    assert.match(succeeded(await search('dates')).stdout, /Dates are in UTC/);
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
