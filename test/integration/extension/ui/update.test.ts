/** Updates the extension from a copy that has an older version number. Nothing that the copy set up may depend on its folder. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { freePort, readHub } from '../support/hub';
import { shareEntry } from '../support/new-decision';
import { CURRENT_VERSION, OLD_VERSION, packageOldExtension } from '../support/old-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const DEADLINE_MS = 60_000;

story('updating the extension', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;

  const getBinDir = (): string => path.join(bench.home, '.ctx', 'bin');
  /** The user has no other ctx, and has put the extension's launcher on the PATH. */
  const getProject = (name = 'shop') => ({
    dir: path.join(bench.dir, name),
    env: userEnv(bench.home, { PATH: `${getBinDir()}:/usr/bin:/bin` }),
  });
  function runShell(command: string, name?: string): string {
    const { dir, env } = getProject(name);
    return execFileSync('/bin/sh', ['-c', command], { cwd: dir, env, input: '', encoding: 'utf8', stdio: 'pipe' });
  }
  const readDriver = (): string => git(getProject(), 'config', '--default=', 'merge.ctx.driver');

  async function open(): Promise<void> {
    window = new Driver(await bench.openWindow({ open: getProject().dir }), shots);
    await window.ready();
    await window.openFeed();
  }

  before(async () => {
    const machineSettings = { 'ctxHub.localHub.port': await freePort() };
    const vsix = packageOldExtension(tempDir('ctx-vsix'));
    bench = await openWorkbench({ ...setup, vsix, machineSettings });
    git({ ...getProject(), dir: bench.dir }, 'init', '-q', 'shop');
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('update-failed');
  });
  after(async () => {
    await bench.close();
    removeTempDirs();
  });

  it('sets up a hub, agents and the merge driver with the old version', async () => {
    await open();
    await window.clickWelcome('Share a Decision');
    await shareEntry(window, 'Keep prices in cents', 'Floats lost a cent per order.');
    await window.toasts('Shared as #1').waitFor();
    assert.equal(readHub(bench.home)?.version, OLD_VERSION);
    assert.match(readDriver(), /merge-file/);
    runShell("ctx add rule logger 'Use the logger' --globs '*.js' --forbid console");
    runShell('ctx agent install claude cursor');
    commit(getProject());
    for (const branch of ['one', 'two']) {
      git(getProject(), 'switch', '-qc', branch, 'main');
      runShell(`ctx add decision 'Decision ${branch}' -m 'A reason.'`);
      commit(getProject());
    }
  });

  it('restarts the hub after the update, without the old folders', async () => {
    await window.page.close({ runBeforeUnload: true });
    bench.install(setup.vsix);
    fs.rmSync(path.join(bench.dir, 'extensions', `ctx-hub.ctx-hub-${OLD_VERSION}`), { recursive: true });
    await open();
    await window.clickToast(`The local hub is running version ${OLD_VERSION}`, 'Restart Hub');
    await until('the new hub runs', () => readHub(bench.home)?.version === CURRENT_VERSION, DEADLINE_MS);
    await window.connected();
    // The extension removes this copy once it has been unused for a week.
    fs.rmSync(path.join(getBinDir(), OLD_VERSION), { recursive: true });
  });

  it('merges entries', () => {
    git(getProject(), 'merge', '-q', '--no-edit', 'one');
    assert.equal(runShell('ctx list decision').match(/Decision (?:one|two)/g)?.length, 2);
  });

  it("runs the agents' server and hooks", async () => {
    const { dir, env } = getProject();
    const agent = await startAgent({ dir, env }, '2025-11-25', { command: ['ctx'] });
    const found = await agent.call('search_team_knowledge', { query: 'prices' }).finally(() => agent.close());
    assert.match(found, /Keep prices in cents/);
    const readHooks = (file: string): string[] =>
      fs.readFileSync(path.join(dir, file), 'utf8').match(/(?<=")ctx agent --hook[^"]*/g) ?? [];
    fs.writeFileSync(path.join(dir, 'a.js'), 'console.log(1);\n');
    const stopHook = readHooks('.claude/settings.json').find((command) => command.includes('--stop')) ?? '';
    assert.match(runShell(stopHook), /Use the logger/);
    assert.equal(readHooks('.cursor/hooks.json').length, 3);
    assert.match(runShell('ctx doctor'), /^ok +agents/m);
  });

  it('shares with a second project', async () => {
    fs.mkdirSync(getProject('billing').dir);
    runShell("ctx init --share && ctx add convention 'Invoices are immutable' --share", 'billing');
    assert.match(runShell('ctx search prices', 'billing'), /Keep prices in cents/);
    await window.row('Invoices are immutable').waitFor();
  });

  it('installs a missing merge driver, as in a fresh clone, when an entry is written', async () => {
    git(getProject(), 'config', '--remove-section', 'merge.ctx');
    await window.palette('Share a Decision');
    await window.answer([
      ['Enter a title', 'Use UTC'],
      ['It will be shared with', 'Clocks differ.'],
    ]);
    await until('the driver is installed', () => readDriver().includes('merge-file'), DEADLINE_MS);
  });

  it("keeps the launcher working after an update of VS Code has removed the editor's Node.js", () => {
    const launcher = path.join(bench.dir, 'ctx');
    const text = fs.readFileSync(path.join(getBinDir(), 'ctx'), 'utf8');
    fs.writeFileSync(launcher, text.replace(/^program=.*/m, 'program=/removed/node'), { mode: 0o755 });
    const output = runShell(`PATH='${path.dirname(process.execPath)}' '${launcher}' --version`);
    assert.ok(output.includes(CURRENT_VERSION), output);
  });
});
