/** After a restore, retracted text stays erased, and the correction that followed it becomes current again. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../../support/files-with';
import { clone, commit, edit } from '../../support/git';
import { backupTarget, hubCommand, logText } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../support/processes';
import { type CliProject, connect, succeeded } from '../../support/projects';
import { joinTeam, readDecisions, startProject } from '../../support/team';
import { createTwoClones, output } from '../../support/two-clones';

const LEAK = 'thirty seconds';

describe('a corrected entry after a restore (needs Git)', () => {
  let hub: HubProcess;

  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(async () => {
    hub = await startHub();
  });
  afterEach(() => hub.stop());
  after(removeTempDirs);

  const readLog = (): string => logText(hub.dataDir).join('\n');

  async function backUp(): Promise<string> {
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    return backup;
  }

  async function restore(backup: string, { isDataLost = false } = {}): Promise<void> {
    await hub.stop();
    const dataDir = isDataLost ? tempDir('ctx-restored') : hub.dataDir;
    const auditArgs = isDataLost ? ['--audit-file', path.join(hub.dataDir, 'audit.jsonl')] : [];
    succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', '--confirm-access', ...auditArgs));
    hub = await startHub({ dataDir, args: ['--port', String(hub.port)] });
  }

  async function redact(author: CliProject, id: string): Promise<void> {
    succeeded(await hubCommand(hub.dataDir, 'redact', `shop/${id}`));
    await output(author, 'sync');
  }

  async function shareEdit(author: CliProject, id: string, oldText: string, newText: string): Promise<void> {
    edit(author, 'DECISIONS.md', oldText, newText);
    await output(author, 'share', '--id', id);
  }

  const VARIANTS = [
    { name: 'was retracted after the backup' },
    { name: 'was redacted after the backup', isRedacted: true },
    { name: 'was retracted before the data directory was lost', isDataLost: true },
    { name: 'was edited and retracted after the backup', isEdited: true },
    { name: 'was retracted before the backup', backupTime: 'after retraction' },
    { name: 'was first shared after the backup', backupTime: 'before share' },
  ];
  for (const { name, backupTime = 'after share', isRedacted, isEdited, isDataLost = false } of VARIANTS) {
    it(`resends the correction, and never the old text, of an entry that ${name}`, async () => {
      const reader = await startProject(await joinTeam(hub, 'cy'), 'web');
      let backup = backupTime === 'before share' ? await backUp() : '';
      const { ada, bob, id } = await createTwoClones(hub, 'shop');
      await output(bob, 'sync');
      await reader.print('sync');
      if (backupTime === 'after share') backup = await backUp();
      if (isEdited) {
        await shareEdit(ada, id, LEAK, `${LEAK} or so`);
        commit(ada);
      }
      const leakedFile = fs.readFileSync(ada.file('DECISIONS.md'));
      if (isRedacted) await redact(ada, id);
      else await output(ada, 'retract', id);
      if (backupTime === 'after retraction') backup = await backUp();
      await shareEdit(ada, id, isEdited ? `${LEAK} or so` : LEAK, 'a while');

      await restore(backup, { isDataLost });
      assert.doesNotMatch(await output(ada, 'sync'), /rejected/);
      assert.doesNotMatch(await output(ada, 'status'), /Retracted/);

      // Bob's clone has missed the retraction, and Ada's gets the old text back.
      await output(bob, 'sync');
      await bob.ctx(['share', '--id', id]);
      commit(ada);
      fs.writeFileSync(ada.file('DECISIONS.md'), leakedFile);
      assert.match((await ada.ctx(['share', '--id', id, '--replace'])).stderr, /This text was retracted/);

      await reader.print('sync');
      assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Give up after a while.']);
      assert.ok(!readLog().includes(LEAK));
      assert.deepEqual(filesWith(reader.env['HOME'] ?? '', LEAK), []);
    });
  }

  it('resends the correction after a second restore too', async () => {
    const { ada, id } = await createTwoClones(hub, 'shop');
    const backup = await backUp();
    await output(ada, 'retract', id);
    await shareEdit(ada, id, LEAK, 'a while');
    await restore(backup);
    await restore(backup);
    await output(ada, 'sync');
    assert.match(readLog(), /a while/);
  });

  it('still knows the file of a corrected ADR, and so does a new clone', async () => {
    const { ada } = await createTwoClones(hub, 'shop');
    await output(ada, 'add', 'decision', 'Switch vendors', '-m', 'We leave zanzibar.', '--adr', '--share');
    const backup = await backUp();
    await output(ada, 'retract', 'ADR-1');
    edit(ada, '../docs/adr/0001-switch-vendors.md', 'zanzibar', 'our vendor');
    commit(ada);
    await output(ada, 'share', 'ADR-1');

    await restore(backup);
    await output(ada, 'sync');
    const job = clone(ada);
    await connect(job, hub, ['--client', 'job@shop', '--project', 'shop']);
    for (const project of [ada, job]) {
      assert.doesNotMatch(await output(project, 'status'), /Deleted/);
      await output(project, 'share', '--merged');
    }
    assert.match(readLog(), /our vendor/);
    assert.doesNotMatch(readLog(), /Deprecated|Obsolete|Removed/i);
  });

  it('drops an edit of the retracted text that a stale clone queued after the retraction', async () => {
    const { ada, bob, id } = await createTwoClones(hub, 'shop');
    await output(bob, 'sync');
    const backup = await backUp();
    await output(ada, 'retract', id);
    await hub.stop();
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    assert.equal((await bob.ctx(['share', '--changed'])).code, 75);

    await restore(backup);
    assert.match((await bob.ctx(['sync'])).stderr, /was retracted.* wasn't shared/);
    assert.ok(!readLog().includes(LEAK));
  });

  it('resends the correction if only the audit log knows of another retracted entry', async () => {
    const { ada, id } = await createTwoClones(hub, 'shop');
    const backup = await backUp();
    await output(ada, 'retract', id);
    await shareEdit(ada, id, LEAK, 'a while');
    await output(ada, 'add', 'learning', 'Retries pile up', '-m', 'We saw it twice.', '--id', 'retries', '--share');
    await output(ada, 'retract', 'retries');

    await restore(backup, { isDataLost: true });
    await output(ada, 'sync');
    assert.match(readLog(), /a while/);
  });

  for (const isDataLost of [false, true]) {
    const source = isDataLost ? 'the audit log' : 'the replaced log';
    it(`rejects a correction that was redacted too according to ${source}, and says how to go on`, async () => {
      const { ada, id } = await createTwoClones(hub, 'shop');
      const backup = await backUp();
      await output(ada, 'retract', id);
      await shareEdit(ada, id, LEAK, 'code 1234');
      // Ada doesn't sync, so her clone still has this version to resend.
      succeeded(await hubCommand(hub.dataDir, 'redact', `shop/${id}`));

      await restore(backup, { isDataLost });
      await ada.ctx(['sync']);
      assert.doesNotMatch(readLog(), /code 1234/);
      const status = await output(ada, 'status');
      assert.match(status, new RegExp(`^Retracted\\. .* ctx share --id ${id} --replace$`, 'm'));
      edit(ada, 'DECISIONS.md', 'code 1234', 'a while');
      await output(ada, 'share', '--id', id, '--replace');
      assert.match(readLog(), /a while/);
    });
  }
});
