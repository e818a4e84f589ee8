/**
 * Tests getting started on a single machine. ctx must never ask for information that it can detect, and every command
 * that it suggests must work.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../../support/cluster-processes';
import { ctx, removeTempDirs, tempDir, userEnv, type Finished } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { story } from '../../../support/story';

story('onboarding', () => {
  const home = tempDir('ctx-first');
  const env = userEnv(home);
  let port: number;
  const inFolder = (name: string, ...args: readonly string[]): Promise<Finished> => {
    const cwd = path.join(home, name);
    fs.mkdirSync(cwd, { recursive: true });
    return ctx(args, { cwd, env });
  };

  before(async () => {
    [port = 0] = await freePorts(1);
    env['CTX_HUB_PORT'] = String(port);
  });
  after(removeTempDirs);

  it('ctx explains how to get a hub if there is none', async () => {
    succeeded(await inFolder('shop', 'init'));
    const { code, stderr } = await inFolder('shop', 'connection', 'register');
    assert.equal(code, 64);
    assert.match(stderr, /ctx join <invitation>.*ctx hub start --daemon/);
  });

  it('a project connects to the local hub without an address or a token', async () => {
    succeeded(await inFolder('.', 'hub', 'start', '--daemon', '--port', String(port)));
    assert.match((await inFolder('.', 'hub', 'people')).stdout, /no users yet/);
    const { stdout } = succeeded(await inFolder('shop', 'connection', 'register'));
    assert.match(stdout, new RegExp(`^Registered project shop .* at 127\\.0\\.0\\.1:${port}$`, 'm'));
    succeeded(await inFolder('shop', 'connection', 'register', `localhost:${port}`));
  });

  it('a second start reports where the hub is running', async () => {
    const { code, stderr } = await inFolder('.', 'hub', 'start', '--daemon', '--port', '0');
    assert.equal(code, 73);
    assert.match(stderr, new RegExp(`already running .*, on 127\\.0\\.0\\.1:${port} `));
  });

  it('the user who runs the hub needs no invitation', async () => {
    const { stdout } = await inFolder('.', 'hub', 'people');
    const [, name = ''] = /^(\S+) +writer +active +\S+ +- +shop +-$/m.exec(stdout) ?? [];
    assert.notEqual(name, '', stdout);
    assert.match((await inFolder('.', 'hub', 'role', name, 'reader')).stderr, /is not a user/);
  });

  it('an empty list of inactive users explains why it is empty', async () => {
    assert.match((await inFolder('.', 'hub', 'people', '--unused', '90d')).stdout, /^No users .* 90d/);
  });

  it('in a small project, one shared word does not make entries similar', async () => {
    const add = (title: string): Promise<Finished> =>
      inFolder('shop', 'add', 'learning', title, '--context', 'a', '--lesson', title, '--application', 'b');
    succeeded(await add('The payment provider repeats its callbacks'));
    assert.doesNotMatch(succeeded(await add('Payment pages load slowly on old phones')).stdout, /Similar/);
  });

  it('"ctx init --share" connects a second folder of the same project without warning about other clients', async () => {
    const folder = path.join(home, 'elsewhere', 'shop');
    fs.mkdirSync(folder, { recursive: true });
    const { stdout, stderr } = succeeded(await ctx(['init', '--share'], { cwd: folder, env }));
    assert.match(stdout, /^Registered project shop /m);
    assert.doesNotMatch(stderr, /already|different (project|repository)/);
  });

  it(`"ctx init --share" in an existing project doesn't say that it changed nothing`, async () => {
    succeeded(await inFolder('existing', 'init'));
    const { stdout, stderr } = succeeded(await inFolder('existing', 'init', '--share'));
    assert.match(stdout, /^Registered project existing /m);
    assert.doesNotMatch(stderr, /No files were changed/);
  });

  it('ctx suggests starting a stopped local hub, and the suggestion works', async () => {
    succeeded(await inFolder('.', 'hub', 'stop'));
    const added = await inFolder('shop', 'add', 'convention', 'Dates are written as 2026-01-31', '--share');
    assert.equal(added.code, 75);
    const [, advice = ''] = /Start the local hub: ctx (hub start [-\w ]+)/.exec(added.stderr) ?? [];
    assert.match(advice, /--daemon/, added.stderr);
    succeeded(await inFolder('.', ...advice.trim().split(' ')));
    succeeded(await inFolder('shop', 'connection', 'publish'));
    succeeded(await inFolder('.', 'hub', 'stop'));
    assert.match((await inFolder('shop', 'register')).stderr, /Start the local hub/);
    // The first command shows entries from other projects.
    assert.match(succeeded(await inFolder('new', 'init', '--share')).stdout, /Dates are written as 2026-01-31/);
    succeeded(await inFolder('.', 'hub', 'stop'));
  });
});
