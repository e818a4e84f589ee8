/** In a mirrored project, the hub lets only the repository's versions count, whatever a client sends. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubSession, openSession, withSession } from '../../../core/client/transport/hub-session';
import { ENTRY_TYPES, type PublishedEntry } from '../../../core/entry/entry';
import { backupTarget, hubCommand, logEntries, published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { clearMirrored, reportPass, setMirrored } from '../../support/mirrored-project';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { rawSession } from '../../support/raw-session';

describe('a mirrored project on the hub', () => {
  let hub: HubProcess;
  before(async () => (hub = await startHub()));
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function connect(project: string) {
    const { token, clientId } = await registerClient(hub, project);
    const use = <T>(action: (session: HubSession) => Promise<T>): Promise<T> =>
      withSession(openSession({ address: hub.address, token }), action);
    const publish = (...entries: PublishedEntry[]) => use((session) => session.publish(entries));
    return {
      token,
      clientId,
      publish,
      /** Returns the mark that the hub reports for each entry. */
      publishMarks: async (...entries: PublishedEntry[]) =>
        (await publish(...entries)).map((result) => ('error' in result ? result.error.code : result.draft)),
      readMirrors: () => use(async (session) => (await session.status()).mirrors ?? []),
    };
  }
  const readMarks = (project: string) =>
    logEntries(hub.dataDir).flatMap(({ origin, meta }) => (origin === project ? [meta?.draft] : []));

  it('marks every type and rules as drafts, keeps a branch name, and leaves adoption reports and other projects alone', async () => {
    const [shop, web] = [await connect('shop'), await connect('web')];
    await setMirrored(hub, 'shop');
    await shop.publish(
      ...ENTRY_TYPES.map((type) => ({ ...published(type), type })),
      { ...published('rule:tests'), type: 'convention' },
      { ...published('branch'), meta: { draft: 'try-air' } },
      { ...published('adoption:web:0123456789abcdef'), type: 'learning' },
    );
    await web.publish(published('other'));
    assert.deepEqual(readMarks('shop'), ['', '', '', '', '', 'try-air', undefined]);
    assert.deepEqual(readMarks('web'), [undefined]);
  });

  it('reports the mark that a version was stored with, also for a duplicate and after the mirror is removed', async () => {
    const { publishMarks } = await connect('api');
    await publishMarks(published('before'));
    await setMirrored(hub, 'api');
    assert.deepEqual(await publishMarks(published('before'), published('during')), [undefined, '']);
    assert.deepEqual(await publishMarks(published('during')), ['']);
    await clearMirrored(hub, 'api');
    await publishMarks(published('after'));
    assert.deepEqual(readMarks('api'), [undefined, '', undefined]);
  });

  it('rejects a promotion with a reason, unless it was stored before', async () => {
    const { publish, publishMarks } = await connect('docs');
    const promotion = (id: string, tool: string): PublishedEntry => ({ ...published(id), meta: { tool } });
    await publish(promotion('old', 'ctx-merge'));
    await setMirrored(hub, 'docs');
    const promotions = [promotion('old', 'ctx-merge'), promotion('a', 'ctx-merge'), promotion('b', 'ctx-accept')];
    assert.deepEqual(await publishMarks(...promotions), [undefined, 'id_conflict', 'id_conflict']);
    assert.match(JSON.stringify(await publish(promotion('a', 'ctx-merge'))), /docs is mirrored.*once it is merged/);
  });

  it('has one publisher, which nothing but removing the mirror can replace or revoke', async () => {
    const { stdout } = succeeded(await hubCommand(hub.dataDir, 'invite', '--repository', 'app', '--json'));
    const token = (JSON.parse(stdout) as { line: string }).line.split('/').at(-1) ?? '';
    await (await openSession({ address: hub.address, token })).close();
    const { client_id } = (await setMirrored(hub, 'app')) as { client_id: string };
    await assert.rejects(openSession({ address: hub.address, token }), { code: 'unauthenticated' });
    for (const args of [
      ['invite', '--repository', 'app'],
      ['client', 'revoke', client_id],
      ['remove', 'repository@@app'],
    ])
      assert.match((await hubCommand(hub.dataDir, ...args)).stderr, /app is mirrored.*ctx hub mirror --remove app/);
    await clearMirrored(hub, 'app');
    succeeded(await hubCommand(hub.dataDir, 'invite', '--repository', 'app'));
    const { stdout: audit } = succeeded(await hubCommand(hub.dataDir, 'audit', '--json'));
    assert.match(audit, /"mirror".*"app".*"unmirror".*"app"/s);
  });

  it('tells clients the commit and whether the mirror is stale, within their read limits', async () => {
    const [own, reader, limited] = [await connect('pay'), await connect('news'), await connect('guest')];
    succeeded(await hubCommand(hub.dataDir, 'client', 'grant', limited.clientId, '--origins', 'news'));
    const listener = await rawSession(hub.address, own.token);
    await setMirrored(hub, 'pay');
    assert.equal((await listener.closed).code, 1001);
    const readPay = async ({ readMirrors }: typeof own) =>
      (await readMirrors()).find(({ project }) => project === 'pay');
    const commit = 'a'.repeat(40);
    await reportPass(hub, 'pay', true, commit);
    assert.deepEqual([(await readPay(own))?.commit, (await readPay(own))?.stale], [commit, false]);
    await reportPass(hub, 'pay', false);
    assert.deepEqual([(await readPay(own))?.commit, (await readPay(reader))?.stale], [commit, true]);
    assert.equal(await readPay(limited), undefined);
    await reportPass(hub, 'pay', true);
    assert.equal((await readPay(reader))?.stale, false);
  });

  it('restores which projects were mirrored after the backup, from the audit log alone', async () => {
    const [early, late] = [await connect('early'), await connect('late')];
    await setMirrored(hub, 'early');
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    await clearMirrored(hub, 'early');
    await setMirrored(hub, 'late');
    await hub.stop();
    const { dataDir } = hub;
    const auditFile = path.join(backup, '..', 'audit.jsonl');
    fs.copyFileSync(path.join(dataDir, 'audit.jsonl'), auditFile);
    fs.rmSync(dataDir, { recursive: true });
    succeeded(await hubCommand(dataDir, 'restore', backup, '--audit-file', auditFile, '--yes'));
    hub = await startHub({ dataDir });
    assert.deepEqual(await early.publishMarks(published('counts')), [undefined]);
    assert.deepEqual(await late.publishMarks(published('draft')), ['']);
    assert.equal((await late.readMirrors()).find(({ project }) => project === 'late')?.stale, true);
  });
});
