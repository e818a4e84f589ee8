/** A new status of an imported entry reaches the ADR that it came from, or ctx says that it didn't. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';
import { json } from '../../../support/two-clones';

const CRON = 'docs/adr/0001-cron.md';
const QUEUE = 'docs/adr/0002-queue.md';
const POOL = 'docs/adr/0003-pool.md';

const formatRecord = (title: string, status: string): string =>
  `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Decision\n\nJobs run at night.\n`;

const FILES = {
  [CRON]: formatRecord('1. Cron', 'Superseded by [2. Queue](0002-queue.md)'),
  [QUEUE]: `\uFEFF${formatRecord('2. Queue', 'Accepted\n\nSupersedes [1. Cron](0001-cron.md)')}`.replaceAll(
    '\n',
    '\r\n',
  ),
  [POOL]: formatRecord('3. Pool', 'Proposed'),
};
const REPLACE = ['add', 'decision', 'Streams', '-m', 'Queues are slow.', '--no-adr', '--replaces', 'ADR-2'];

const read = (project: CliProject, name: string): string => fs.readFileSync(path.join(project.dir, name), 'utf8');
const readNotes = async (project: CliProject, ...args: string[]): Promise<string> =>
  succeeded(await project.ctx(args)).stderr;
const findChanges = async (project: CliProject): Promise<unknown[]> =>
  (await json<{ changes: unknown[] }>(project, 'import', '--changed', '--dry-run')).changes;

async function importFiles(files: Readonly<Record<string, string>> = FILES): Promise<CliProject> {
  const project = await newProject('shop');
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(project.dir, name)), { recursive: true });
    fs.writeFileSync(path.join(project.dir, name), text);
  }
  succeeded(await project.ctx(['import', ...Object.keys(files)]));
  return project;
}

describe('the status of an imported entry', () => {
  after(removeTempDirs);

  for (const [args, file, status] of [
    [REPLACE, QUEUE, /Superseded by \[Streams\]\(\.\.\/\.\.\/\.context\/DECISIONS\.md\)/],
    [['retire', 'ADR-2', 'No more jobs'], QUEUE, /Deprecated[^]*No more jobs/],
    [['retire', 'ADR-3'], POOL, /Rejected/],
    [['accept', 'ADR-3'], POOL, /Accepted/],
    [['accept', 'ADR-1'], QUEUE, /Superseded by \[Cron\]/],
  ] as const) {
    it(`reaches its ADR, and leaves nothing to import: ctx ${args.join(' ')}`, async () => {
      const project = await importFiles();
      assert.ok((await readNotes(project, ...args)).includes(`Marked ${file} as `));
      assert.match(read(project, file), status);
      assert.deepEqual(await findChanges(project), []);

      const entries = project.read('DECISIONS.md');
      succeeded(await project.ctx(['import', '--changed']));
      assert.equal(project.read('DECISIONS.md'), entries);
    });
  }

  it('can be settled by accepting it, if it was never filled in', async () => {
    const project = await importFiles({
      [CRON]: formatRecord('1. Cron', '{Proposed | Accepted | Rejected}'),
    });
    assert.match(await readNotes(project, 'accept', 'ADR-1'), /as accepted/);
    assert.equal(read(project, CRON), formatRecord('1. Cron', 'Accepted'));
    assert.doesNotMatch(succeeded(await project.ctx(['list'])).stdout, /check status/);
  });

  it('says so if it reaches its ADR in English', async () => {
    const project = await importFiles({
      [CRON]: formatRecord('1. Cron', 'Godkänd'),
    });
    assert.match(await readNotes(project, 'retire', 'ADR-1'), /wrote that status in English/);
  });

  it('links to the ADR of a successor that was imported too', async () => {
    const project = await importFiles();
    await readNotes(project, 'retire', 'ADR-3', '--by', 'ADR-2');
    assert.match(read(project, POOL), /Superseded by \[Queue\]\(0002-queue\.md\)/);
    // The successor's entry can now get a `Replaces` field.
    assert.deepEqual(await findChanges(project), [{ source: QUEUE, added: 0, changed: 1, removed: 0, conflicts: 0 }]);
  });

  it('is current in its ADR again once the entry is confirmed, and a plain confirmation changes no ADR', async () => {
    const project = await importFiles({ [CRON]: formatRecord('1. Cron', 'Accepted') });
    assert.equal(await readNotes(project, 'review', 'confirm', 'ADR-1'), '');
    await readNotes(project, 'retire', 'ADR-1');
    assert.match(await readNotes(project, 'review', 'confirm', 'ADR-1'), /as accepted/);
    assert.equal(read(project, CRON), formatRecord('1. Cron', 'Accepted'));
  });

  it("doesn't hide an edit of the ADR that wasn't imported yet", async () => {
    const project = await importFiles();
    fs.appendFileSync(path.join(project.dir, QUEUE), '\r\nThey also run at noon.\r\n');
    await readNotes(project, ...REPLACE);
    assert.match(read(project, QUEUE), /Superseded by \[Streams[^]*at noon/);
    assert.equal((await findChanges(project)).length, 1);
  });

  it("says that a source is unchanged if ctx can't write its status, unless the source is gone", async () => {
    const files = {
      'docs/adr/0002-queue.adoc': '= 2. Queue\n\n== Status\n\nAccepted\n\n== Decision\n\nJobs run at night.\n',
      'AGENTS.md': '# Rules\n\n- Indent code with four spaces\n- Sort all imports by name\n',
    };
    const project = await importFiles(files);
    assert.match(await readNotes(project, ...REPLACE), /0002-queue\.adoc, which ctx didn't change\. .* isn't Markdown/);

    const { entries } = await json<{ entries: { id: string }[] }>(project, 'list', 'convention');
    assert.match(await readNotes(project, 'retire', entries[0]?.id ?? ''), /AGENTS\.md, which ctx didn't change/);
    for (const [name, text] of Object.entries(files)) assert.equal(read(project, name), text);
    fs.rmSync(path.join(project.dir, 'AGENTS.md'));
    assert.equal(await readNotes(project, 'retire', entries[1]?.id ?? ''), '');
  });

  it('reaches its ADR when an agent changes it, and the agent is told', async () => {
    const project = await importFiles();
    const agent = await startAgent(project);
    try {
      const entry = { type: 'decision', title: 'Streams', body: 'Queues are slow.', adr: false, replaces: ['ADR-2'] };
      assert.match(await agent.call('add_team_entry', entry), /Marked docs\/adr\/0002-queue\.md as superseded/);
      assert.match(await agent.call('update_team_entry', { id: 'ADR-3', holds: false }), /0003-pool\.md as rejected/);
    } finally {
      await agent.close();
    }
  });
});
