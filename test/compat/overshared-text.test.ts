/** Entries that version 0.4.0 wrote, imported or shared, when it still sent all text up to the next heading. */

import assert from 'node:assert/strict';
import { edit, git } from '../support/git';
import type { HubProcess } from '../support/hub-process';
import { type Finished, removeTempDirs } from '../support/processes';
import { type CliProject, connect, logOf, succeeded } from '../support/projects';
import { Recording } from '../support/recording';
import { runCommand } from '../support/run-command';
import { story } from '../support/story';
import { replacingEditor } from '../support/text-editor';
import { json, output } from '../support/two-clones';

const HIDDEN_ENTRY = '<!--\n## [2025-03-02] Close the office\n\nNot announced.\n-->\n\n';

story('recorded entries with the text below them (needs a POSIX shell)', () => {
  let recording: Recording<{ utcId: string }>;
  let hub: HubProcess;
  let ada: CliProject;
  let bob: CliProject;
  let utcId: string;

  async function open(name: string): Promise<void> {
    recording = await Recording.unpack(name);
    utcId = recording.values.utcId;
    hub = await recording.startHub();
    ada = recording.openProject('ada', 'billing');
    bob = recording.openProject('bob', 'billing');
    git(ada, 'clone', '-q', ada.dir, bob.dir);
    await connect(bob, hub, ['--client', 'bob@desk']);
  }
  const listStates = async (project: CliProject): Promise<string[]> => {
    await output(project, 'sync');
    const { entries } = await json<{ entries: { share_state: string }[] }>(project, 'list', '--local');
    return entries.map((entry) => entry.share_state);
  };
  async function assertNothingIsSent(): Promise<void> {
    const count = logOf(hub).length;
    for (const project of [ada, bob]) {
      for (const args of [['--changed'], ['--merged'], ['--type', 'decision,convention'], ['--id', utcId]])
        await project.ctx(['share', ...args]);
    }
    assert.equal(logOf(hub).length, count);
  }

  before(async function () {
    if (process.platform === 'win32') this.skip();
    await open('overshared-text');
  });
  after(removeTempDirs);

  it('count as unchanged in both clones, and the author learns how to retract hidden text', async () => {
    for (const project of [ada, bob]) {
      assert.deepEqual(await listStates(project), ['shared', 'shared', 'shared']);
      await output(project, 'share', '--id', utcId);
    }
    await assertNothingIsSent();
    for (const command of ['status', 'sync'])
      assert.match(await output(ada, command), new RegExp(`commented-out.*ctx retract ${utcId}.*move`));
  });

  it("let a teammate's edit leave the footer out, and the author's file is then behind", async () => {
    edit(bob, 'DECISIONS.md', 'shorter', 'smaller');
    assert.deepEqual(await listStates(bob), ['shared', 'edited', 'shared']);
    await output(bob, 'share', '--changed');
    assert.equal(logOf(hub).at(-1)?.content, 'Use tabs\n\nThey are smaller.');
    assert.deepEqual(await listStates(ada), ['shared', 'behind', 'shared']);
  });

  it('keep the copy of their title until an edit changes the title', async () => {
    const web = recording.openProject('ada', 'web');
    const args = ['add', 'decision', 'Use Stripe', '-m', 'It is cheap.', '--id', 'pay'];
    const runEdit = async (from: string, to: string): Promise<Finished> =>
      succeeded(await runCommand(['edit', 'pay'], { cwd: web.dir, env: { ...web.env, ...replacingEditor(from, to) } }));
    assert.match(await output(web, ...args), /Already in/);
    await runEdit('cheap', 'fast');
    assert.match(web.read('DECISIONS.md'), /\*\*Decision\*\*: Use Stripe/);
    await runEdit('# Use Stripe', '# Use Adyen');
    assert.match(web.read('DECISIONS.md'), /Use Adyen\n\n.*\n\nIt is fast\.\n\n\*\*Status\*\*: Accepted\n$/);
  });

  it('are imported again only if they were read incorrectly', async () => {
    const project = recording.openProject('ada', 'shop');
    const [, ...rest] = project.read('DECISIONS.md').split('\n---\n');
    assert.equal(rest.length, 2);
    await output(project, 'import', '--changed');
    const [first = '', ...newRest] = project.read('DECISIONS.md').split('\n---\n');
    assert.deepEqual(newRest, rest);
    assert.match(first, /A\*\*: x\n\n\*\*Pros\*\*: a\n\n\*\*B\*\*: y\n\n\*\*Pros\*\*: b/);
  });

  it('count as retracted until the hidden text is moved', async () => {
    await open('overshared-text-retracted');
    for (const project of [ada, bob]) {
      assert.equal((await listStates(project))[0], 'retracted');
      assert.doesNotMatch(await output(project, 'status'), /commented-out|corrected version/);
    }
    await assertNothingIsSent();
    edit(ada, 'DECISIONS.md', HIDDEN_ENTRY, '');
    await output(ada, 'share', '--id', utcId);
    assert.equal(
      logOf(hub).at(-1)?.content,
      'Use UTC\n\nSee the [standard][time].\n\n[time]: https://example.org/time',
    );
  });
});
