/** Entries that version 0.4.0 wrote, imported or shared, when it still sent all text up to the next heading. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { clone, commit, edit, git } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { type Finished, removeTempDirs } from '../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { writeFiles } from '../support/rule-project';
import { runCommand } from '../support/run-command';
import { story } from '../support/story';
import { replacingEditor } from '../support/text-editor';
import { json, output } from '../support/two-clones';

const HIDDEN_ENTRY = '<!--\n## [2025-03-02] Close the office\n\nNot announced.\n-->\n\n';
const DECISIONS = `# Decisions\n\n## [2025-03-03] Use UTC\n\nSee the [standard][time].\n\n---\n\n${HIDDEN_ENTRY}## [2025-03-01] Use tabs\n\nThey are shorter.\n\n---\n\nAsk the platform team.\n\n[time]: https://example.org/time\n`;

story('entry boundaries next to version 0.4.0 (needs a POSIX shell)', () => {
  let hub: HubProcess;
  let [ada, bob] = [] as CliProject[] as [CliProject, CliProject];
  let utcId: string;

  const runOld = async ({ dir, env }: CliProject, ...args: string[]): Promise<Finished> =>
    succeeded(await runCommand(args, { cwd: dir, env, program: unpackReleasedProgram('43802b8') }));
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
    hub = await startHub();
    ada = await newProject('billing');
    git(ada, 'init', '-q');
    await runOld(ada, 'connection', 'register', hub.address, '--token-file', hub.adminTokenFile);
    writeFiles(ada, {
      '.context/DECISIONS.md': DECISIONS,
      '.context/CONVENTIONS.md': '## Style\n\n- Follow the [guide]\n\n[guide]: https://example.org/guide\n',
    });
    await runOld(ada, 'share', '--type', 'decision,convention');
    utcId = logOf(hub).find(({ content }) => content.includes('Close the office'))?.id ?? '';
    assert.notEqual(utcId, '');
    commit(ada);
    bob = clone(ada);
    await connect(bob, hub, ['--client', 'bob@desk']);
  });
  after(async () => {
    if (process.platform !== 'win32') await hub.stop();
    removeTempDirs();
  });

  it('count as unchanged in both clones, and the author learns how to retract hidden text', async () => {
    for (const project of [ada, bob]) {
      assert.deepEqual(await listStates(project), ['shared', 'shared', 'shared']);
      await output(project, 'share', '--id', utcId);
    }
    await assertNothingIsSent();
    for (const command of ['status', 'sync'])
      assert.match(await output(ada, command), new RegExp(`commented-out.*0\\.4\\.0.*move.*ctx retract ${utcId}`));
  });

  it("let a teammate's edit leave the footer out, and the author's file is then behind", async () => {
    edit(bob, 'DECISIONS.md', 'shorter', 'smaller');
    assert.deepEqual(await listStates(bob), ['shared', 'edited', 'shared']);
    await output(bob, 'share', '--changed');
    assert.equal(logOf(hub).at(-1)?.content, 'Use tabs\n\nThey are smaller.');
    assert.deepEqual(await listStates(ada), ['shared', 'behind', 'shared']);
    commit(bob);
    git(ada, 'pull', '-q', bob.dir, 'HEAD');
  });

  it('are not sent back and forth when 0.4.0 adds the footer again', async () => {
    await runOld(ada, 'share', '--id', logOf(hub).at(-1)?.supersedes ?? '', '--replace');
    assert.match(logOf(hub).at(-1)?.content ?? '', /smaller.*platform team/s);
    for (const project of [ada, bob]) assert.deepEqual(await listStates(project), ['shared', 'shared', 'shared']);
    await assertNothingIsSent();
  });

  it('count as retracted until the hidden text is moved', async () => {
    await runOld(ada, 'retract', utcId);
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

  it('keep the copy of their title until an edit changes the title', async () => {
    const args = ['add', 'decision', 'Use Stripe', '-m', 'It is cheap.', '--id', 'pay'];
    const runEdit = async (from: string, to: string): Promise<Finished> =>
      succeeded(await runCommand(['edit', 'pay'], { cwd: ada.dir, env: { ...ada.env, ...replacingEditor(from, to) } }));
    await runOld(ada, ...args);
    assert.match(await output(ada, ...args), /Already in/);
    await runEdit('cheap', 'fast');
    assert.match(ada.read('DECISIONS.md'), /\*\*Decision\*\*: Use Stripe/);
    await runEdit('# Use Stripe', '# Use Adyen');
    assert.match(ada.read('DECISIONS.md'), /Use Adyen\n\n.*\n\nIt is fast\.\n\n\*\*Status\*\*: Accepted\n\n---/);
  });

  it('are imported again only if they were read incorrectly', async () => {
    const project = await newProject('shop');
    writeFiles(project, {
      'docs/adr/0001-go.md': '# Use Go\n\nDate: 2024-01-01\n\n## Context\n\nIt is fast.\n',
      '.context/decisions/right.md':
        '# Right\n\n## [2025-01-01] Use cents\n\n**Rationale**: See [this](../a.md).\n**Context**: Floats.\n',
      '.context/decisions/wrong.md':
        '# Wrong\n\n## [2025-01-02] Pick\n\n**A**: x\n\n**Pros**: a\n\n**B**: y\n\n**Pros**: b\n',
    });
    await runOld(project, 'import', '--yes');
    const [, ...rest] = project.read('DECISIONS.md').split('\n---\n');
    assert.equal(rest.length, 2);
    await output(project, 'import', '--changed');
    const [first = '', ...newRest] = fs.readFileSync(project.file('DECISIONS.md'), 'utf8').split('\n---\n');
    assert.deepEqual(newRest, rest);
    assert.match(first, /A\*\*: x\n\n\*\*Pros\*\*: a\n\n\*\*B\*\*: y\n\n\*\*Pros\*\*: b/);
  });
});
