/** Hubs whose database has gone back in time repeat what only takes away, and undo nothing that was changed since. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { hubCommand, published, publishEach } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { type MirrorNode, MirrorNodes } from '../../support/mirror-nodes';
import { invited, newMachine, operate } from '../../support/people';
import { isPostgresHere } from '../../support/postgres-server';
import { removeTempDirs, until } from '../../support/processes';
import { joinTeam } from '../../support/team';

interface Person {
  readonly name: string;
  readonly role: string;
  readonly removed_at?: string;
  readonly access?: object;
}

describe('hubs whose database is older than they last saw (needs PostgreSQL)', function () {
  this.timeout(180_000);
  let nodes: MirrorNodes;
  let first: MirrorNode;
  let second: MirrorNode;
  let third: MirrorNode;

  const readStatus = async ({ dataDir }: MirrorNode): Promise<string> => (await hubCommand(dataDir, 'status')).stdout;

  async function readRoles(node: MirrorNode): Promise<Record<string, string>> {
    const { people } = await operate<{ people: Person[] }>(node.hub, 'people');
    const users = people.filter(
      ({ removed_at, name }) => removed_at === undefined && /^(?:ada|bob|cy|dee)$/.test(name),
    );
    return Object.fromEntries(
      users.map(({ name, role, access }) => [name, access ? `${role} ${JSON.stringify(access)}` : role]),
    );
  }

  async function readServed(node: MirrorNode, token = nodes.token): Promise<string> {
    const session = await openSession({ address: node.hub.address, token });
    const { entries } = await session.syncPage({}).finally(() => session.close());
    return entries
      .filter(({ mark }) => mark === undefined)
      .map(({ id }) => id)
      .join(' ');
  }

  /** Stops a node once it has seen all changes. */
  async function stopWhenCurrent(node: MirrorNode): Promise<void> {
    const roles = JSON.stringify(await readRoles(first));
    const served = await readServed(first);
    const isCurrent = async () =>
      JSON.stringify(await readRoles(node)) === roles && (await readServed(node)) === served;
    await until('the node is current', isCurrent);
    await node.stop();
  }

  beforeEach(async function () {
    if (!isPostgresHere) this.skip();
    nodes = await MirrorNodes.start('PostgreSQL', { args: ['--no-rate-limit'] });
    [first, second, third] = nodes.all;
    for (const name of ['ada', 'bob', 'cy']) await joinTeam(first.hub, name);
    await first.run('role', 'ada', 'operator');
  });
  afterEach(() => (nodes as MirrorNodes | undefined)?.close());
  after(removeTempDirs);

  it('repeat removals, revocations, demotions, limits, hides and erasures before they serve anyone', async () => {
    const job = await registerClient(first.hub, 'job');
    await publishEach(
      first.hub,
      nodes.token,
      ['erased', 'hidden', 'unhidden', 'kept'].map((id) => published(id)),
    );
    const restoreDatabase = await nodes.copyDatabase();
    await publishEach(first.hub, nodes.token, [published('late')]);
    for (const command of [
      'role ada reader',
      'remove bob',
      'client grant cy --types decision',
      'role cy operator',
      `client revoke ${job.clientId}`,
      'redact reader/erased',
      'redact reader/late',
      'hide reader/hidden',
      'hide reader/unhidden',
      'unhide reader/unhidden',
    ])
      await first.run(...command.split(' '));
    await Promise.all(nodes.all.map((node) => node.stop()));
    await restoreDatabase();

    await first.restart();
    assert.deepEqual(await readRoles(first), { ada: 'reader', cy: 'writer {"types":["decision"]}' });
    await assert.rejects(readServed(first, job.token), { code: 'unauthenticated' });
    await publishEach(first.hub, nodes.token, [published('late')]).catch(() => undefined);
    assert.equal(await readServed(first), 'unhidden kept');

    await first.restart();
    const status = await readStatus(first);
    assert.match(status, /^Problem.*database is older/m);
    for (const part of [
      /made ada a reader/,
      /removed bob/,
      /limited what cy reads/,
      /revoked/,
      /erased or hidden 3 entries/,
      /ctx hub mirror --resume/,
    ])
      assert.match(status, part);
    assert.match(await first.run('status', '--dismiss'), /healthy/);
    await first.restart();
    assert.match(await readStatus(first), /healthy/);
  });

  for (const isReversed of [false, true])
    it(`reach the same result if the hub that knows ${isReversed ? 'most' : 'least'} returns first`, async () => {
      const restoreDatabase = await nodes.copyDatabase();
      await first.run('role', 'ada', 'writer');
      await stopWhenCurrent(second);
      await first.run('role', 'ada', 'reader');
      await first.run('remove', 'bob');
      await Promise.all([first.stop(), third.stop()]);
      await restoreDatabase();

      for (const node of isReversed ? [first, second] : [second, first]) await node.restart();
      assert.deepEqual(await readRoles(first), { ada: 'reader', cy: 'writer' });
      await until('both agree', async () => (await readRoles(second))['ada'] === 'reader');
    });

  it('reach the same result, and report no failure, if they all return at once', async () => {
    const jobs = await Promise.all(['one', 'two', 'three'].map((name) => registerClient(first.hub, name)));
    await invited(first.hub, 'dee');
    await publishEach(first.hub, nodes.token, [published('erased'), published('hidden'), published('kept')]);
    const restoreDatabase = await nodes.copyDatabase();
    for (const { clientId } of jobs) await first.run('client', 'revoke', clientId);
    for (const command of ['remove bob', 'remove dee', 'redact reader/erased', 'hide reader/hidden', 'role ada writer'])
      await first.run(...command.split(' '));
    await stopWhenCurrent(second);
    await first.run('role', 'ada', 'reader');
    await stopWhenCurrent(third);
    await first.stop();
    await restoreDatabase();

    await Promise.all(nodes.all.map((node) => node.restart()));
    for (const node of nodes.all) {
      const status = await readStatus(node);
      assert.match(status, /^Problem.*database is older/m);
      assert.doesNotMatch(status, /It has not/);
      assert.equal(await readServed(node), 'kept');
    }
    assert.deepEqual(await readRoles(first), { ada: 'reader', cy: 'writer' });
  });

  it('undo nothing that was changed after the failover, even days later', async () => {
    await publishEach(first.hub, nodes.token, [published('hidden')]);
    const restoreDatabase = await nodes.copyDatabase();
    for (const command of ['role ada reader', 'remove bob', 'client grant cy --types decision', 'hide reader/hidden'])
      await first.run(...command.split(' '));
    await stopWhenCurrent(second);
    await Promise.all([first.stop(), third.stop()]);
    await restoreDatabase();

    await first.restart();
    for (const command of ['role ada operator', 'client grant cy --all', 'unhide reader/hidden'])
      await first.run(...command.split(' '));
    await joinTeam(first.hub, 'dee');
    await second.restart();
    assert.deepEqual(await readRoles(second), { ada: 'operator', cy: 'writer', dee: 'writer' });
    assert.equal(await readServed(second), 'hidden');
  });

  it('leave access that was widened after the failover, also for a user whose changes were not lost', async () => {
    await first.run('role', 'ada', 'reader');
    await first.run('client', 'grant', 'cy', '--types', 'decision');
    const restoreDatabase = await nodes.copyDatabase();
    await first.run('remove', 'bob');
    await stopWhenCurrent(second);
    await Promise.all([first.stop(), third.stop()]);
    await restoreDatabase();

    await first.restart();
    await first.run('role', 'ada', 'operator');
    await first.run('client', 'grant', 'cy', '--all');
    for (const node of [second, third]) {
      await node.restart();
      assert.deepEqual(await readRoles(node), { ada: 'operator', cy: 'writer' });
    }
  });

  it("remove only the old machine of a user who was invited again on a hub that didn't know", async () => {
    const oldMachine = await joinTeam(first.hub, 'dee');
    await stopWhenCurrent(second);
    const restoreDatabase = await nodes.copyDatabase();
    await first.run('remove', 'dee');
    await Promise.all([first.stop(), third.stop()]);
    await restoreDatabase();

    await second.restart();
    const newMachine = await joinTeam(second.hub, 'dee');
    await first.restart();
    assert.match(await readStatus(first), /It has again removed dee@/);
    assert.equal((await newMachine.run('feed')).stderr, '');
    assert.match((await oldMachine.run('feed')).stderr, /removed|revoked/);
  });

  it('reject an invitation that was used, and accept an unused one', async () => {
    const join = async (invitation: string) => (await newMachine().run('.', 'join', invitation)).code;
    const used = await invited(first.hub, 'dee');
    const unused = await invited(first.hub, 'dee');
    const restoreDatabase = await nodes.copyDatabase();
    assert.equal(await join(used), 0);
    await Promise.all(nodes.all.map((node) => node.stop()));
    await restoreDatabase();

    await first.restart();
    assert.match(await readStatus(first), /It has again ended an invitation for dee/);
    assert.notEqual(await join(used), 0);
    assert.equal(await join(unused), 0);
    const { people } = await operate<{ people: (Person & { machines: unknown[] })[] }>(first.hub, 'people');
    assert.equal(people.find(({ name }) => name === 'dee')?.machines.length, 1);
  });

  it("name a redaction that they can't repeat, because its exact record is damaged", async () => {
    const restoreDatabase = await nodes.copyDatabase();
    await publishEach(first.hub, nodes.token, [published('late')]);
    await first.run('redact', 'reader/late');
    await Promise.all(nodes.all.map((node) => node.stop()));
    await restoreDatabase();
    const auditFile = path.join(first.dataDir, 'audit.jsonl');
    fs.writeFileSync(auditFile, fs.readFileSync(auditFile, 'utf8').replaceAll(/("event":"mark_state").*/g, '$1'));

    await first.restart();
    assert.match(await readStatus(first), /It has not .*ctx hub redact reader\/late/);
  });

  it("say so if they can't repeat a limit without granting something", async () => {
    await first.run('client', 'grant', 'cy', '--types', 'decision');
    const restoreDatabase = await nodes.copyDatabase();
    await first.run('client', 'grant', 'cy', '--types', 'learning');
    await Promise.all(nodes.all.map((node) => node.stop()));
    await restoreDatabase();

    await first.restart();
    assert.equal((await readRoles(first))['cy'], 'writer {"types":["decision"]}');
    assert.match(await readStatus(first), /It has not limited what cy reads \(.*ctx hub client grant/);
  });

  it('leave a hub alone that was only stopped while access was widened', async () => {
    await first.run('role', 'ada', 'reader');
    await stopWhenCurrent(second);
    await first.run('role', 'ada', 'operator');
    await second.restart();
    assert.equal((await readRoles(second))['ada'], 'operator');
    assert.match(await readStatus(second), /healthy/);
  });

  it('disable nothing and say so, if the audit log is gone or damaged', async () => {
    const restoreDatabase = await nodes.copyDatabase();
    await first.run('remove', 'bob');
    await stopWhenCurrent(second);
    await Promise.all([first.stop(), third.stop()]);
    await restoreDatabase();
    fs.rmSync(path.join(first.dataDir, 'audit.jsonl'));
    fs.writeFileSync(
      path.join(second.dataDir, 'audit.jsonl'),
      '{"at":"2027-01-01T00:00:00Z","event":"access_state","hub',
    );

    for (const node of [first, second]) {
      await node.restart();
      assert.deepEqual(await readRoles(node), { ada: 'operator', bob: 'writer', cy: 'writer' });
      assert.match(await readStatus(node), /^Problem.*database is older.*nothing left to repeat/m);
    }
  });
});
