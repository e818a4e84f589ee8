/** A clone that has the files of shared entries, but hasn't caught up with the hub. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject } from '../../../support/projects';
import { output } from '../../../support/two-clones';

describe('sharing imported records from a fresh clone (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;

  const writeRecord = ({ dir }: CliProject, number: number, text: string): void =>
    fs.writeFileSync(
      path.join(dir, 'docs', 'adr', `000${number}-queue.md`),
      `# ${number}. Use queue ${number}\n\n## Status\n\nAccepted\n\n## Decision\n\n${text}\n`,
    );
  const listTexts = (): string =>
    logOf(hub)
      .flatMap(({ origin, content }) => (origin === `shop${count}` ? content : []))
      .join('\n');
  const setUp = async () => {
    const ada = await newProject(`shop${++count}`);
    git(ada, 'init', '-q');
    await connect(ada, hub, ['--client', `ada@shop${count}`]);
    fs.mkdirSync(path.join(ada.dir, 'docs', 'adr'), { recursive: true });
    writeRecord(ada, 1, 'Orders wait in a queue.');
    writeRecord(ada, 2, 'Mail waits in a queue.');
    await output(ada, 'import', 'docs/adr', '--share');
    commit(ada);
    const bob = clone(ada);
    await connect(bob, hub, ['--client', `bob@shop${count}`]);
    return { ada, bob, id: logOf(hub).findLast(({ content }) => content.includes('Orders'))?.id ?? '' };
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('shares an edit with --id before the first sync', async () => {
    const { bob, id } = await setUp();
    edit(bob, 'DECISIONS.md', 'Orders wait', 'Invoices wait');
    await output(bob, 'share', '--id', id);
    assert.match(listTexts(), /Invoices wait/);
  });

  it('shares a changed record with "ctx import" before the first sync', async () => {
    const { bob } = await setUp();
    writeRecord(bob, 2, 'Letters wait in a queue.');
    await output(bob, 'import', '--changed', '--share');
    assert.match(listTexts(), /Letters wait/);
  });

  it('forgets the rejection of an edit that was queued before the first sync, once it is shared', async () => {
    const { bob, id } = await setUp();
    edit(bob, 'DECISIONS.md', 'Orders wait', 'Invoices wait');
    const { port, dataDir } = hub;
    await hub.stop();
    assert.equal((await bob.ctx(['share', '--id', id])).code, 75);
    hub = await startHub({ dataDir, args: ['--port', String(port)] });
    await bob.ctx(['sync']);
    await output(bob, 'share', '--changed');
    assert.match(listTexts(), /Invoices wait/);
    assert.doesNotMatch(await output(bob, 'status'), /Rejected/);
  });

  it("doesn't fail an import because a teammate has a newer version of a record that it left alone", async () => {
    const { ada, bob } = await setUp();
    edit(ada, 'DECISIONS.md', 'Orders wait', 'Invoices wait');
    await output(ada, 'share', '--changed');
    await output(bob, 'sync');
    writeRecord(bob, 2, 'Letters wait in a queue.');
    assert.match(await output(bob, 'import', '--changed', '--share'), /0001-queue\.md.*newer version/);
    assert.match(listTexts(), /Invoices wait[^]*Letters wait/);
  });
});
