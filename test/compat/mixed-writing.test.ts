/** Writing, editing and deleting in a team, and in one folder, where version 0.3.0 is also in use. */

import assert from 'node:assert/strict';
import { commit, clone, git } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { type Finished, removeTempDirs } from '../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';
import { story } from '../support/story';
import { replacingEditor } from '../support/text-editor';

story('writing next to version 0.3.0 (needs a POSIX shell)', () => {
  let hub: HubProcess;
  let program: string;
  /** The author uses both versions. The teammate, who has a clone, and the reader use only 0.3.0. */
  let [author, teammate, reader] = [] as CliProject[] as [CliProject, CliProject, CliProject];

  const runOld = ({ dir, env }: CliProject, ...args: string[]): Promise<Finished> =>
    runCommand(args, { cwd: dir, env, program });
  const connectOld = async (project: CliProject, ...args: string[]): Promise<Finished> =>
    succeeded(
      await runOld(project, 'connection', 'register', hub.address, '--token-file', hub.adminTokenFile, ...args),
    );
  const edit = (id: string, from: string, to: string): Promise<Finished> =>
    runCommand(['edit', id, '--share'], { cwd: author.dir, env: { ...author.env, ...replacingEditor(from, to) } });

  async function listOld(project: CliProject): Promise<string[]> {
    succeeded(await runOld(project, 'sync'));
    const { stdout } = succeeded(await runOld(project, 'list', 'decision', '--json'));
    const { entries } = JSON.parse(stdout) as { entries: { title: string; standing?: string }[] };
    return entries.map(({ title, standing }) => (standing === 'past' ? `${title} (retired)` : title)).sort();
  }

  /**
   * Shares everything with 0.3.0, in both clones.
   * @returns the number of lines that this added to the log
   */
  async function shareAllWithOld(): Promise<number> {
    const count = logOf(hub).length;
    for (const project of [author, teammate])
      for (const option of ['--changed', '--merged']) await runOld(project, 'share', option);
    return logOf(hub).length - count;
  }

  before(async function () {
    if (process.platform === 'win32') this.skip();
    program = unpackReleasedProgram('1f1beb0');
    hub = await startHub({ program });
    author = await newProject('billing');
    reader = await newProject('shop');
    git(author, 'init', '-q');
    await connect(author, hub);
    await connectOld(reader);
  });
  after(async () => {
    if (process.platform !== 'win32') await hub.stop();
    removeTempDirs();
  });

  it('shares one-sentence entries that 0.3.0 shows once and does not send again', async () => {
    for (const id of ['stripe', 'kafka', 'zanzibar'])
      succeeded(await author.ctx(['add', 'decision', `Use ${id}`, '-m', 'It is cheap.', '--id', id, '--share']));
    // Git's times are whole seconds, and `--merged` takes a commit from the same second as an edit to be newer.
    commit({ ...author, env: { ...author.env, GIT_COMMITTER_DATE: new Date(Date.now() - 60_000).toISOString() } });
    teammate = clone(author);
    await connectOld(teammate, '--client', 'bob@desk');
    for (const project of [author, teammate, reader])
      assert.deepEqual(await listOld(project), ['Use kafka', 'Use stripe', 'Use zanzibar']);
    assert.equal(await shareAllWithOld(), 0);
  });

  it('edits and deletes, and a stale clone undoes neither', async () => {
    succeeded(await edit('stripe', 'Use stripe', 'Use Adyen'));
    succeeded(await author.ctx(['delete', 'kafka', '--share']));
    commit(author);
    git(teammate, 'fetch', '-q');
    assert.equal(await shareAllWithOld(), 0);
    git(teammate, 'merge', '-q');
    assert.equal(await shareAllWithOld(), 0);
    assert.deepEqual(await listOld(reader), ['Use Adyen', 'Use kafka (retired)', 'Use zanzibar']);
  });

  it('never brings back text that 0.3.0 retracted', async () => {
    succeeded(await runOld(author, 'retract', 'zanzibar'));
    assert.equal((await edit('zanzibar', 'cheap', 'fast')).code, 65);
    succeeded(await author.ctx(['share', '--type', 'decision']));
    succeeded(await author.ctx(['delete', 'zanzibar', '--share', '--yes']));
    commit(author);
    assert.equal(await shareAllWithOld(), 0);
    assert.ok(!logOf(hub).some(({ content }) => content.includes('Use zanzibar')));
    assert.deepEqual(await listOld(reader), ['Use Adyen', 'Use kafka (retired)']);
  });
});
