/**
 * UI tests with a team hub, using the packaged VSIX: connecting, subscriptions, sharing a selection, feed paging, the
 * first-share prompt, an outage, and workspace folders on different hubs.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { formatInvitation, parseInvitation } from '../../../../core/model/protocol/invitation';
import { buildInvitationLink } from '../../../../core/model/protocol/invitation-link';
import { filesWith } from '../../../support/files-with';
import { registerClient } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { ctx, removeTempDirs, until, userEnv } from '../../../support/processes';
import { story } from '../../../support/story';
import { watchArguments } from '../support/argument-watch';
import { Driver, isIn } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort, hubDataDir } from '../support/hub';
import { continueInEditor, lastPrompt, shareEntry } from '../support/new-decision';
import { startTeamHub, type TeamHub } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const STEP_DEADLINE_MS = 300_000;
const ADDRESS_STEP = 'Connect to a Hub (1/3)';

story('a team hub', function () {
  this.timeout(STEP_DEADLINE_MS);

  let team: TeamHub;
  let bench: Workbench;
  let alpha: Driver;
  let beta: Driver;
  const windows: Driver[] = [];
  const { shots, ...setup } = uiSetup();

  const inBench = (...names: readonly string[]): string => path.join(bench.dir, ...names);
  const textOf = (...names: readonly string[]): string => fs.readFileSync(inBench(...names), 'utf8');
  const shared = (title: string): number => team.log().filter(({ content }) => content.startsWith(title)).length;

  async function open(file: string): Promise<Driver> {
    const driver = new Driver(await bench.openWindow({ open: file }), shots);
    windows.push(driver);
    await driver.ready();
    return driver;
  }

  /** Connects a project using the CLI. */
  async function connectOnTerminal(project: string): Promise<void> {
    const token = path.join(team.process.dataDir, 'admin.token');
    const args = ['connection', 'register', team.typed, '--token-file', token];
    const { code, stderr } = await ctx(args, { cwd: inBench(project), env: userEnv(bench.home) });
    assert.equal(code, 0, stderr);
  }

  let pairs = 0;
  /**
   * Shares a numbered task, then a decision with the same number.
   * @returns whether the decision arrived but the task didn't
   */
  async function tasksStayOut(): Promise<boolean> {
    pairs += 1;
    await team.share('task', `Task ${pairs} of gamma`);
    await team.share('decision', `Decision ${pairs} of gamma`);
    await alpha.row(`Decision ${pairs} of gamma`).waitFor();
    return (await alpha.row('in other projects').count()) === 0;
  }

  before(async () => {
    team = await startTeamHub();
    bench = await openWorkbench({
      ...setup,
      settings: { 'ctxHub.feed.pageSize': 10 },
      machineSettings: { 'ctxHub.localHub.port': await freePort() },
    });
    for (const name of ['alpha', 'beta', 'delta', 'epsilon']) makeProject(inBench(name));
    fs.writeFileSync(inBench('alpha', 'NOTES.md'), 'The cache ignores the environment\n');
    alpha = await open(inBench('alpha'));
    // VS Code renders only the rows that fit, and the feed shares the sidebar with the Rules view.
    await alpha.page.setViewportSize({ width: 1280, height: 1_400 });
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [at, driver] of windows.entries())
      await driver.saveScreenshot(`failed-team-${at}`).catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (team as TeamHub | undefined)?.stop();
    removeTempDirs();
  });

  it('connects with an address and token, and reports invalid input immediately', async () => {
    const { token } = await registerClient(team.process, 'delta');
    const box = alpha.page.locator('.quick-input-widget:visible');
    await alpha.openFeed();
    await alpha.clickWelcomeLink("join your team's hub");
    await alpha.answer([[ADDRESS_STEP, 'no address at all']]);
    await box.filter({ hasText: 'is not a hub address' }).waitFor();
    await alpha.page.keyboard.press('Control+A');
    await alpha.page.keyboard.insertText(team.typed);
    await alpha.page.keyboard.press('Enter');
    await alpha.answer([['Enter the project name', 'alpha']]);
    await box.locator('input[type=password]').waitFor();
    await alpha.answer([['Admin token', token]]);
    await box.filter({ hasText: "not the hub's admin token" }).waitFor();
    await alpha.screenshot('20-wrong-token');
    const files = fs.readdirSync(inBench('alpha', '.context'), { recursive: true, encoding: 'utf8' });
    assert.ok(!files.some((file) => file.endsWith('connection.jsonl')));
    await alpha.answer([['Try another token', team.process.adminToken]]);
    await alpha.connected();
    await alpha.screenshot('21-connected');
  });

  it('keeps the entered token out of settings, arguments and logs', async () => {
    const token = team.process.adminToken;
    const watch = watchArguments(token);
    await alpha.palette('Connect to a Hub');
    await alpha.answer([
      [ADDRESS_STEP, team.typed],
      ['Enter the project name', 'alpha'],
      ['Admin token', token],
    ]);
    await alpha.status(/alpha is connected to 127/);
    const { looks, seen } = watch.end();
    assert.ok(looks > 10, `looked ${looks} times`);
    assert.deepEqual(seen, []);
    assert.deepEqual(
      filesWith(team.process.dataDir, token),
      ['admin.token'],
      'the scan finds the token in its own file',
    );
    assert.deepEqual(filesWith(bench.dir, token), []);
  });

  it('shares the selected text from the editor context menu', async () => {
    await alpha.openFile('NOTES.md');
    await alpha.page.keyboard.press('Control+A');
    const line = alpha.page.locator('.editor-instance .view-line').first();
    await alpha.contextMenu(line, 'ctx Hub', 'Share');
    await alpha.choose('Learning');
    await shareEntry(alpha, 'Caches are keyed by what they read', 'A release had the staging address');
    await alpha.toasts('Shared as #1').waitFor();
    assert.match(
      textOf('alpha/.context/LEARNINGS.md'),
      /Caches are keyed by what they read[\s\S]*`NOTES.md`, line 1\n\n````markdown\nThe cache ignores the environment\n/,
    );
    const [entry] = team.log();
    assert.equal(entry?.origin, 'alpha');
    assert.match(entry.content, /^Caches are keyed by what they read\n/);
  });

  it('adds the selected text to a convention, in its only prompt', async () => {
    await alpha.contextMenu(alpha.page.locator('.editor-instance .view-line').first(), 'ctx Hub', 'Share');
    await alpha.choose('Convention');
    await alpha.answer([['The selected code goes with it: NOTES.md, line 1.', 'Name what a cache reads']]);
    await until('it is shared', () => shared('Name what a cache reads') === 1, 30_000);
    assert.match(team.log().at(-1)?.content ?? '', /`NOTES.md`, line 1\n\n````markdown\nThe cache ignores/);
    await alpha.clearToasts();
  });

  it('sets up AI agents on request', async () => {
    await alpha.palette('Set Up AI Agents');
    await until('AGENTS.md says so', () => fs.existsSync(inBench('alpha', 'AGENTS.md')));
    assert.match(textOf('alpha', 'AGENTS.md'), /search_team_knowledge/);
  });

  it('checks off the completed steps of the walkthrough', async () => {
    await alpha.palette('Open Walkthrough', 'Welcome');
    await alpha.choose('Get Started with ctx Hub');
    for (const step of ['share', 'agents'])
      await alpha.page.locator(`.complete[data-done-step-id="ctx-hub.ctx-hub#start#${step}"]`).first().waitFor();
    await alpha.palette('Close All Editors', 'View');
  });

  it('receives only subscribed types, and backfills after resubscribing', async () => {
    await alpha.feedMenu('Set Up', 'Choose Subscriptions');
    await alpha.page.locator('.quick-input-list .monaco-list-row', { hasText: 'Tasks' }).waitFor();
    await alpha.screenshot('22-subscriptions');
    await alpha.toggle('Tasks');
    // Entries that were sent before the subscription changed may still arrive.
    await until('tasks stay out', async () => tasksStayOut(), 60_000);
    await alpha.screenshot('22-without-tasks');
    await alpha.feedMenu('Set Up', 'Choose Subscriptions');
    await alpha.toggle('Tasks');
    await alpha.row('in other projects').waitFor();
  });

  it('reports having no subscriptions, and still shares entries', async () => {
    await alpha.feedMenu('Set Up', 'Choose Subscriptions');
    await alpha.toggle('Decisions', 'Learnings', 'Conventions', 'Tasks');
    await alpha.page.locator('.sidebar', { hasText: 'No subscriptions' }).waitFor();
    await alpha.newEntry('Task');
    await alpha.answer([['What needs to be done?', 'Subscribe to something']]);
    await until('it is shared', () => shared('Subscribe to something') === 1, 30_000);
    await alpha.screenshot('23-nothing-subscribed');
    await alpha.feedMenu('Set Up', 'Choose Subscriptions');
    await alpha.toggle('Decisions', 'Learnings', 'Conventions', 'Tasks');
    await alpha.row('Decision 1 of gamma').waitFor();
  });

  it('shows one page of entries and loads more on request', async () => {
    const titles = Array.from({ length: 12 }, (_, at) => `Convention number ${at + 1}`);
    await team.share('convention', ...titles);
    await alpha.row('Convention number 12').waitFor();
    await alpha.row('Load more').waitFor();
    assert.equal(await alpha.row('Convention number 2').count(), 0, 'the page size is 10');
    await alpha.screenshot('24-load-more');
    await alpha.clickRow('Load more');
    await alpha.page.locator('.sidebar .monaco-list-row[aria-label$="Convention number 1"]').waitFor();
    await alpha.row('Decision 1 of gamma').waitFor();
    assert.equal(await alpha.row('Load more').count(), 0);
  });

  it('copies a received entry into the project with a new ID', async () => {
    const copied = (): boolean => textOf('alpha/.context/DECISIONS.md').includes('] Decision 1 of gamma\n');
    const yes = 'Copy into DECISIONS.md';
    await alpha.contextMenu(alpha.row('Decision 1 of gamma'), 'Copy into This Project');
    await alpha.choose(yes);
    await until('the copy is there', copied);
    const [theirs] = team.log().filter(({ content }) => content === 'Decision 1 of gamma');
    assert.ok(theirs);
    assert.equal(textOf('alpha/.context/DECISIONS.md').includes(theirs.id), false);
    assert.equal(shared('Decision 1 of gamma'), 1, 'a copy is not shared');
  });

  it('confirms the hub before the first share over a connection made outside this window', async () => {
    await connectOnTerminal('beta');
    beta = await open(inBench('beta'));
    await beta.connected();
    await beta.newEntry('Task');
    await lastPrompt(beta).getByText(`shared with everyone on the hub at ${team.typed}.`).waitFor();
    await beta.page.keyboard.insertText('Kept to ourselves');
    await continueInEditor(beta);
    await beta.page.locator('.monaco-editor.focused .view-line', { hasText: /Kept\sto\sourselves/ }).waitFor();
    await beta.page.keyboard.press('Shift+Alt+S');
    await beta.dialog(`Share with the hub at ${team.typed}?`).waitFor();
    await beta.screenshot('25-first-share');
    await beta.clickDialog('Cancel');
    // The prompt names the hub itself.
    await beta.newEntry('Task');
    await beta.answer([['What needs to be done?', 'Meant for all']]);
    await until('it is shared', () => shared('Meant for all') === 1, 30_000);
    assert.equal(shared('Kept to ourselves'), 0);
    assert.match(textOf('beta/.context/TASKS.md'), /Kept to ourselves/);
  });

  it('Share Existing Entries reports an outage, then sends each entry once', async () => {
    await team.stop();
    await beta.newEntry('Convention');
    await beta.answer([['What is the convention?', 'Pending entries are sent once']]);
    await beta.toasts('queued until the hub is back').waitFor();
    await beta.status(/1 queued/);
    await beta.screenshot('26-outage');
    const shareEntries = async (): Promise<void> => {
      await beta.newEntry('Existing Entries');
      // The checklist offers the entries that were never shared. Pending entries are sent without it.
      await beta.page.locator('.quick-input-list .monaco-list-row', { hasText: 'Kept to ourselves' }).waitFor();
      await beta.page.keyboard.press('Escape');
    };
    await shareEntries();
    await beta.toasts('1 entry is still queued').waitFor();
    await team.startAgain();
    await shareEntries();
    await beta.connected();
    await until('it is shared', () => shared('Pending entries are sent once') === 1, 30_000);
    assert.equal(shared('Pending entries are sent once'), 1);
    await beta.toasts('queued until the hub is back').waitFor({ state: 'detached' });
    await beta.clearToasts();
  });

  it('T02: connects two workspace folders to different hubs and shares each entry with the right one', async () => {
    const file = inBench('both.code-workspace');
    fs.writeFileSync(file, JSON.stringify({ folders: [{ path: 'delta' }, { path: 'epsilon' }] }));
    const both = await open(file);
    // The workbench starts before reading the workspace file, and occasionally never loads its folders.
    if (!(await isIn(both.row('epsilon'), 'visible', 30_000))) {
      await both.page.reload({ waitUntil: 'commit' });
      await both.ready();
      await both.row('epsilon').waitFor();
    }
    await both.palette('Connect to a Hub');
    await both.choose('delta');
    await both.answer([[ADDRESS_STEP, await invited(team.process, 'dora')]]);
    await both.dialog(`Join the hub at ${team.typed}?`).waitFor();
    await both.screenshot('28-join');
    await both.clickDialog('Join');
    await both.status(/delta is connected to /);
    await both.palette('Start Sharing on This Machine');
    await both.choose('epsilon');
    await both.status(/epsilon is connected to 127/);
    for (const folder of ['delta', 'epsilon']) {
      await both.newEntry('Task');
      await both.choose(folder);
      await both.page.locator('.quick-input-title', { hasText: `Share a Task from ${folder}` }).waitFor();
      await both.answer([['What needs to be done?', `Only for the hub of ${folder}`]]);
    }
    const local = (): string => {
      const log = path.join(hubDataDir(bench.home), 'entries.jsonl');
      return fs.existsSync(log) ? fs.readFileSync(log, 'utf8') : '';
    };
    await until('both are shared', () => shared('Only for the hub of delta') === 1 && local() !== '', 30_000);
    assert.match(local(), /Only for the hub of epsilon/);
    assert.doesNotMatch(local(), /Only for the hub of delta/);
    assert.equal(shared('Only for the hub of epsilon'), 0);
    await both.screenshot('27-two-folders');
    // When the user switches hubs, the extension warns that shared entries stay on the old hub.
    await both.palette('Connect to a Hub');
    await both.choose('epsilon');
    await both.answer([[ADDRESS_STEP, team.typed]]);
    await both.toasts(`epsilon now shares with ${team.typed}. Entries already shared with 127.0.0.1`).waitFor();
    assert.equal(shared('Only for the hub of epsilon'), 0);
    await both.screenshot('27-moved');
    await both.clickToast('epsilon now shares with', 'Share 1 Entry with the New Hub');
    await until('the new hub has it', () => shared('Only for the hub of epsilon') === 1, 30_000);
    // Search doesn't prompt for a project.
    await both.palette('Search ADRs, Entries and Guides');
    await both.page.locator('.quick-input-widget input[placeholder^="Search entries"]').waitFor();
    await both.page.keyboard.insertText('only for the hub');
    for (const folder of ['delta', 'epsilon'])
      await both.page
        .locator('.quick-input-list .monaco-list-row', { hasText: `hub of ${folder}` })
        .first()
        .waitFor();
    await both.page.keyboard.press('Escape');
  });

  it('joins a hub from a link after confirming the address and the project, and opens the web UI signed in', async () => {
    makeProject(inBench('zeta'));
    fs.writeFileSync(inBench('zeta', '.context/project.yml'), 'name: template\norigin: git.example/acme/template\n');
    const zeta = await open(inBench('zeta'));
    const invitation = parseInvitation(await invited(team.process, 'emil'));
    const addresses = [...invitation.addresses, `127.0.0.3:${team.process.port}`];
    await zeta.openLink(buildInvitationLink(formatInvitation({ ...invitation, addresses })));
    await zeta.dialog(`Join the hub at ${addresses.join(', ')}?`).waitFor();
    await zeta.clickDialog('Join');
    await zeta.choose('zeta');
    await zeta.status(/zeta is connected to /);
    assert.match(textOf('zeta', '.context/project.yml'), /^name: zeta$/m);
    await team.share('decision', 'Browsers can read this too');
    const opened = zeta.page.context().waitForEvent('page');
    await zeta.palette('Open Web UI');
    await (await opened).getByText('Browsers can read this too').first().waitFor();
  });
});
