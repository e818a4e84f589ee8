/** Tests ADRs that replace each other, from the import to a reader in another repository. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, git } from '../../../support/git';
import { type CliProject, newProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

function write(project: CliProject, name: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(project.dir, name)), { recursive: true });
  fs.writeFileSync(path.join(project.dir, name), text);
}

const writeRecord = (project: CliProject, name: string, title: string, status = 'Accepted'): void =>
  write(
    project,
    name,
    `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Decision\n\nJobs run at night.\n`,
  );

const CRON = 'docs/adr/0001-cron.md';
const QUEUE = 'docs/adr/0002-queue.md';

async function listRecords(project: CliProject, ...filters: string[]): Promise<string[]> {
  const { entries } = await json<{ entries: { title: string; stage: string; successor?: { title: string } }[] }>(
    project,
    ...['list', 'decision', ...filters],
  );
  return entries
    .filter(({ title }) => title !== 'Payment timeout')
    .map(({ title, stage, successor }) => `${title}: ${stage} ${successor?.title ?? ''}`.trim())
    .sort();
}

const findChanges = async (project: CliProject): Promise<unknown[]> =>
  (await json<{ changes: unknown[] }>(project, 'import', '--changed', '--dry-run')).changes;

describe('imported records that replace each other (needs Git)', () => {
  const team = useDraftTeam();
  const readAsReader = (): Promise<string[]> => listRecords(team.reader, '--project', team.project);
  const REPLACED = ['Cron: obsolete Queue', 'Queue: current'];

  it('retire the old one for everyone, also if only the new file is imported', async () => {
    const { ada, bob } = await team.setUp();
    writeRecord(ada, CRON, 'Cron');
    await output(ada, 'import', 'docs/adr', '--share');
    writeRecord(ada, QUEUE, 'Queue', 'Accepted\n\nSupersedes ADR 1');
    assert.match(await output(ada, 'import', QUEUE, '--share'), /Updated decision .*: Cron/);
    assert.deepEqual(await readAsReader(), REPLACED);
    assert.deepEqual(await listRecords(ada, '--local'), REPLACED);
    assert.match(await output(ada, 'import', CRON), /Added 0 entries, 1 already imported/);
    commit(ada);
    git(ada, 'push', '-q');
    git(bob, 'pull', '-q');
    assert.deepEqual(await listRecords(bob, '--local'), REPLACED);
    assert.deepEqual(await findChanges(bob), []);
  });

  it('wait for a proposal to be accepted, and are undone with their source', async () => {
    const { ada } = await team.setUp();
    const importAs = async (oldStatus: string, newStatus: string): Promise<string[]> => {
      writeRecord(ada, CRON, 'Cron', oldStatus);
      writeRecord(ada, QUEUE, 'Queue', newStatus);
      await output(ada, 'import', 'docs/adr', '--share');
      assert.deepEqual(await listRecords(ada, '--local'), await readAsReader());
      return readAsReader();
    };
    assert.deepEqual(await importAs('Superseded by ADR 2', 'Proposed\n\nSupersedes ADR 1'), [
      'Cron: current',
      'Queue: proposed',
    ]);
    assert.deepEqual(await importAs('Accepted', 'Accepted\n\nSupersedes ADR 1'), REPLACED);
    assert.deepEqual(await importAs('Accepted', 'Rejected\n\nSupersedes ADR 1'), ['Cron: current', 'Queue: obsolete']);
  });

  it("don't share an old record that the user never shared or named", async () => {
    const { ada } = await team.setUp();
    writeRecord(ada, CRON, 'Cron');
    await output(ada, 'import', CRON);
    writeRecord(ada, QUEUE, 'Queue', 'Supersedes ADR 1');
    await output(ada, 'import', QUEUE, '--share');
    assert.deepEqual(await readAsReader(), ['Queue: current']);
  });

  it('refer to the entry that a renamed file has kept, and to no deleted entry', async () => {
    const shop = await newProject('renamed');
    writeRecord(shop, 'docs/adr/0001-jobs.md', 'Cron');
    await output(shop, 'import', 'docs/adr');
    fs.renameSync(path.join(shop.dir, 'docs/adr/0001-jobs.md'), path.join(shop.dir, CRON));
    await output(shop, 'import', 'docs/adr');
    writeRecord(shop, QUEUE, 'Queue', 'Supersedes ADR 1');
    await output(shop, 'import', '--changed');
    assert.deepEqual(await listRecords(shop), REPLACED);

    writeRecord(shop, 'docs/adr/0003-events.md', 'Events');
    const { entries } = await json<{ entries: { id: string }[] }>(shop, 'import', 'docs/adr/0003-events.md');
    await output(shop, 'delete', entries[0]?.id ?? '', '--yes');
    writeRecord(shop, QUEUE, 'Queue', 'Superseded by ADR 3');
    assert.match(await output(shop, 'import', '--changed'), /"ADR 3" matches no other record/);
  });

  it('stay as an earlier version imported them, until one of them changes or the user asks', async () => {
    for (const request of [['import', 'docs/adr'], undefined]) {
      const shop = await newProject(`upgraded-${request?.length ?? 0}`);
      writeRecord(shop, CRON, 'Cron');
      writeRecord(shop, QUEUE, 'Queue', 'Supersedes ADR 1');
      // Without the other file, nothing is linked.
      await output(shop, 'import', QUEUE);
      fs.renameSync(path.join(shop.dir, QUEUE), path.join(shop.dir, 'away'));
      await output(shop, 'import', CRON);
      fs.renameSync(path.join(shop.dir, 'away'), path.join(shop.dir, QUEUE));
      assert.match(await output(shop, 'import', '--changed'), /docs\/adr: Some records here replace each other/);
      assert.deepEqual(await findChanges(shop), []);
      if (request === undefined) fs.appendFileSync(path.join(shop.dir, CRON), '\nIt is old.\n');
      await output(shop, ...(request ?? ['import', '--changed']));
      assert.deepEqual(await listRecords(shop), REPLACED);
      assert.deepEqual(await findChanges(shop), []);
    }
  });

  it('are found in .decisions and in the folder that .adr-dir names', async () => {
    const shop = await newProject('found');
    writeRecord(shop, '.decisions/0001-cron.md', 'Cron');
    writeRecord(shop, 'notes/why/0001-queue.md', 'Queue');
    write(shop, '.adr-dir', 'notes/why\n');
    write(shop, 'api/.adr-dir', 'gone\n');
    assert.match(await output(shop, 'import', '--yes'), /api\/\.adr-dir: It names the folder "api\/gone\/"/);
    assert.deepEqual(await listRecords(shop), ['Cron: current', 'Queue: current']);
  });
});
