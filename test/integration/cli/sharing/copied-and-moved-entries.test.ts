/** A copied entry must not replace the original on the hub, and a moved entry must not be retired. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { openEditorCheckout } from '../../../../extension/project/open-checkout';
import { clone, commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, DECISION_FIELDS, logOf, newProject, succeeded } from '../../../support/projects';

const TITLE = 'Keep prices in cents';

describe('a shared entry file', () => {
  let hub: HubProcess;
  let count = 0;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  /** Creates a project whose CI job has shared one decision. */
  async function setUp({ hasId = true } = {}) {
    const name = `shop${++count}`;
    const project = await newProject(name);
    git(project, 'init', '-q');
    succeeded(await project.ctx(['init', '--one-file-per-entry']));
    succeeded(await project.ctx(['add', 'decision', TITLE, ...DECISION_FIELDS]));
    const folder = project.file('entries/decisions');
    const file = path.join(folder, fs.readdirSync(folder)[0] ?? '');
    if (!hasId) fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/<!--.*-->/, ''));
    const invited = await project.ctx(['hub', 'invite', '--repository', name, '--data-dir', hub.dataDir, '--json']);
    const { line } = JSON.parse(succeeded(invited).stdout) as { line: string };
    const merge = async (): Promise<Finished> => {
      commit(project);
      const job = clone(project);
      succeeded(await job.ctx(['join', line]));
      return job.ctx(['share', '--merged']);
    };
    succeeded(await merge());
    const readVersions = () => logOf(hub).filter(({ origin, type }) => origin === name && type === 'decision');
    return { project, file, merge, readVersions, shared: readVersions() };
  }

  function write({ dir }: CliProject, name: string, text: string): string {
    const file = path.join(dir, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
    return file;
  }

  it('is not replaced by a copy with its ID, by any route', async () => {
    const { project, file, merge, readVersions, shared } = await setUp();
    await connect(project, hub);
    const text = fs.readFileSync(file, 'utf8').replace(TITLE, 'Send mail from a queue');
    const { id = '' } = shared.find(({ content }) => content.includes(TITLE)) ?? {};
    for (const name of ['entries/learnings/mail.md', 'entries/decisions/mail.md']) {
      const copy = write(project, `.context/${name}`, text);
      for (const words of [
        ['doctor'],
        ['list'],
        ['status'],
        ['share', '--changed'],
        ['share', '--id', id, '--replace'],
      ]) {
        const { stdout, stderr } = await project.ctx(words);
        assert.match(stdout + stderr, /mail\.md.* the same ID/, words.join(' '));
      }
      // The editor shares the entry at the cursor this way.
      const checkout = await openEditorCheckout(projectPaths(project.dir), project.env);
      const { outcomes } = await checkout.change({ kind: 'share', ids: [id], isDeliberate: true }, { ask: () => true });
      assert.match(outcomes[0]?.kind === 'refused' ? outcomes[0].error.message : '', /the same ID/);
      const { code, stderr } = await merge();
      assert.deepEqual([code, readVersions()], [65, shared]);
      assert.match(stderr, /mail\.md.* the same ID/);
      fs.rmSync(copy);
    }
    write(project, '.context/entries/decisions/mail.md', text.replace(/<!--.*-->/, ''));
    succeeded(await merge());
    const added = readVersions().slice(shared.length);
    assert.deepEqual(
      added.map(({ supersedes }) => supersedes),
      [undefined],
    );
  });

  for (const hasId of [true, false]) {
    it(`is retired when deleted, but not when moved, ${hasId ? 'with' : 'without'} an ID comment`, async () => {
      const { project, file, merge, readVersions, shared } = await setUp({ hasId });
      const text = fs.readFileSync(file, 'utf8');
      fs.rmSync(file);
      const names = ['.context/entries/payments/cents.md', 'docs/adr/cents.md'];
      if (hasId) names.push('.context/entries/decisions/README.md', '.context/entries/decisions/cents.txt');
      for (const name of names) {
        const moved = write(project, name, text);
        const { code, stderr } = await merge();
        assert.deepEqual([code, readVersions()], [65, shared], name);
        assert.ok(stderr.includes(`was moved to ${name}`), stderr);
        fs.rmSync(moved);
      }
      const sorted = write(project, '.context/entries/decisions/payments/cents.md', text);
      succeeded(await merge());
      assert.deepEqual(readVersions(), shared);
      fs.rmSync(sorted);
      write(project, 'README.md', `We used to say: ${TITLE}\n`);
      succeeded(await merge());
      assert.match(readVersions().at(-1)?.content ?? '', /Retired/);
    });
  }

  it('is named by list, doctor and the job if it is in a folder that ctx does not read', async () => {
    const { project, file, merge } = await setUp();
    write(project, '.context/entries/payments/new.md', fs.readFileSync(file, 'utf8').replace(/<!--.*-->/, ''));
    assert.match((await project.ctx(['list'])).stderr, /payments.new\.md is not read/);
    assert.match((await project.ctx(['doctor'])).stdout, /payments.new\.md is not read/);
    assert.match(succeeded(await merge()).stderr, /payments.new\.md is not read/);
  });
});
