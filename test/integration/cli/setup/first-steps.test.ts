/** Tests the advice and output that new users see when they run their first commands. */

import assert from 'node:assert/strict';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { invited, newMachine, operate } from '../../../support/people';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';

describe("a new user's first commands", () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('join suggests a command that connects a new project', async () => {
    const env = userEnv(tempDir('ctx-home'));
    const cwd = tempDir('ctx-project');
    const { stderr } = succeeded(await runCommand(['join', await invited(hub, 'ada')], { cwd, env }));
    const advice = /run this in its directory: ctx (.+)/.exec(stderr)?.[1] ?? '';
    const { stdout } = succeeded(await runCommand(advice.split(' '), { cwd, env }));
    assert.match(stdout, /Registered project \S+ as client ada@/);
  });

  it('join with a replaced CI token suggests asking for a new one', async () => {
    const invite = async (): Promise<string> =>
      (await operate<{ line: string }>(hub, 'invite', '--repository', 'shop', '--address', hub.address)).line;
    const replaced = await invite();
    await invite();
    const { code, stderr } = await newMachine().run('shop', 'join', replaced);
    assert.equal(code, 77);
    assert.match(stderr, /Ask a hub operator for a new token/);
    assert.doesNotMatch(stderr, /connection register/);
  });

  it('share with an ID as its argument suggests --id', async () => {
    const project = await newProject('shop');
    await connect(project, hub);
    const { code, stderr } = await project.ctx(['share', '0198a2']);
    assert.equal(code, 64);
    assert.match(stderr, /ctx share --id 0198a2$/m);
  });

  it('search outside a project suggests joining a hub', async () => {
    const home = tempDir('ctx-home');
    const { code, stderr } = await runCommand(['search', 'money'], { cwd: home, env: userEnv(home) });
    assert.equal(code, 78);
    assert.match(stderr, /ctx init.*ctx join/);
  });

  it("search doesn't repeat a decision's title as its matching line", async () => {
    const project = await newProject('shop');
    succeeded(await project.ctx(['add', 'decision', 'Store money as integer cents', ...DECISION_FIELDS]));
    const { stdout } = succeeded(await project.ctx(['search', 'money']));
    assert.match(stdout, /^[^\n]*Store money as integer cents\n +Context: [^\n]*\n$/);
  });
});
