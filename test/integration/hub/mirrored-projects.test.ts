/** In a mirrored project, the hub lets only the repository's versions count, whatever a client sends. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubSession, openSession, withSession } from '../../../core/client/transport/hub-session';
import { ENTRY_TYPES, type PublishedEntry } from '../../../core/model/entry/entry';
import type { ProjectRow } from '../../../core/model/protocol/web-api';
import { backupTarget, hubCommand, logEntries, published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { rawSession } from '../../support/raw-session';
import { newUpstream, type Upstream } from '../../support/upstream';
import { visitPage } from '../../support/web-ui-client';

describe('a mirrored project on the hub', () => {
  let hub: HubProcess;
  before(async () => (hub = await startHub()));
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function mirror(project: string): Promise<Upstream> {
    const upstream = newUpstream(project);
    succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${upstream.dir}`, '--project', project, '--yes'));
    return upstream;
  }
  const unmirror = async (project: string) => succeeded(await hubCommand(hub.dataDir, 'mirror', '--remove', project));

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
    logEntries(hub.dataDir).flatMap(({ origin, client, meta }) =>
      origin === project && client === 'tester@here' ? [meta?.draft] : [],
    );

  it('marks every type and rules as drafts, keeps a branch name, and leaves adoption reports and other projects alone', async () => {
    const shop = await connect('shop');
    const web = await connect('web');
    await mirror('shop');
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
    await mirror('api');
    assert.deepEqual(await publishMarks(published('before'), published('during')), [undefined, '']);
    assert.deepEqual(await publishMarks(published('during')), ['']);
    await unmirror('api');
    await publishMarks(published('after'));
    assert.deepEqual(readMarks('api'), [undefined, '', undefined]);
  });

  it('rejects a promotion with a reason, unless it was stored before', async () => {
    const { publish, publishMarks } = await connect('docs');
    const promotion = (id: string, tool: string): PublishedEntry => ({ ...published(id), meta: { tool } });
    await publish(promotion('old', 'ctx-merge'));
    await mirror('docs');
    const promotions = [promotion('old', 'ctx-merge'), promotion('a', 'ctx-merge'), promotion('b', 'ctx-accept')];
    assert.deepEqual(await publishMarks(...promotions), [undefined, 'id_conflict', 'id_conflict']);
    assert.match(
      JSON.stringify(await publish(promotion('a', 'ctx-merge'))),
      /docs is mirrored.*only when it is merged/,
    );
  });

  it('has one publisher, which nothing but removing the mirror can replace or revoke', async () => {
    const { stdout } = succeeded(await hubCommand(hub.dataDir, 'invite', '--repository', 'app', '--json'));
    const token = (JSON.parse(stdout) as { line: string }).line.split('/').at(-1) ?? '';
    await (await openSession({ address: hub.address, token })).close();
    await mirror('app');
    const { clients } = JSON.parse(succeeded(await hubCommand(hub.dataDir, 'client', 'list', '--json')).stdout) as {
      clients: { client: string; client_id: string }[];
    };
    const { client_id = '' } = clients.findLast(({ client }) => client === 'repository@@app') ?? {};
    await assert.rejects(openSession({ address: hub.address, token }), { code: 'unauthenticated' });
    for (const args of [
      ['invite', '--repository', 'app'],
      ['client', 'revoke', client_id],
      ['remove', 'repository@@app'],
    ])
      assert.match((await hubCommand(hub.dataDir, ...args)).stderr, /app is mirrored.*ctx hub mirror --remove app/);
    await unmirror('app');
    succeeded(await hubCommand(hub.dataDir, 'invite', '--repository', 'app'));
    const { stdout: audit } = succeeded(await hubCommand(hub.dataDir, 'audit', '--json'));
    assert.match(audit, /"mirror".*"app".*"unmirror".*"app"/s);
  });

  it('tells clients the commit and whether the mirror is stale, within their read limits', async () => {
    const own = await connect('pay');
    const reader = await connect('news');
    const limited = await connect('guest');
    succeeded(await hubCommand(hub.dataDir, 'client', 'grant', limited.clientId, '--origins', 'news'));
    const listener = await rawSession(hub.address, own.token);
    const upstream = await mirror('pay');
    assert.equal((await listener.closed).code, 1001);
    const readPay = async ({ readMirrors }: typeof own) =>
      (await readMirrors()).find(({ project }) => project === 'pay');
    const commit = upstream.git('rev-parse', 'HEAD').trim();
    assert.deepEqual([(await readPay(own))?.commit, (await readPay(own))?.stale], [commit, false]);
    fs.renameSync(upstream.dir, `${upstream.dir}.gone`);
    await hubCommand(hub.dataDir, 'mirror', '--now');
    assert.deepEqual([(await readPay(own))?.commit, (await readPay(reader))?.stale], [commit, true]);
    assert.equal(await readPay(limited), undefined);
    await own.publish(published('listed'));
    const { body } = await (await visitPage(hub.address, reader.token)).get('/v1/projects');
    const row = (body as ProjectRow[]).find(({ project }) => project === 'pay');
    assert.equal(row?.mirror?.stale, true);
    assert.doesNotMatch(row.people.join(), /repository/);
    fs.renameSync(`${upstream.dir}.gone`, upstream.dir);
    await hubCommand(hub.dataDir, 'mirror', '--now');
    assert.equal((await readPay(reader))?.stale, false);
  });

  it('restores which projects were mirrored after the backup, from the audit log alone', async () => {
    const early = await connect('early');
    const late = await connect('late');
    await mirror('early');
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    await unmirror('early');
    await mirror('late');
    await hub.stop();
    const { dataDir } = hub;
    const auditFile = path.join(backup, '..', 'audit.jsonl');
    fs.copyFileSync(path.join(dataDir, 'audit.jsonl'), auditFile);
    fs.rmSync(dataDir, { recursive: true });
    succeeded(await hubCommand(dataDir, 'restore', backup, '--audit-file', auditFile, '--yes', '--confirm-access'));
    hub = await startHub({ dataDir });
    assert.deepEqual(await early.publishMarks(published('counts')), [undefined]);
    assert.deepEqual(await late.publishMarks(published('draft')), ['']);
    assert.equal((await late.readMirrors()).find(({ project }) => project === 'late')?.stale, true);
  });
});
