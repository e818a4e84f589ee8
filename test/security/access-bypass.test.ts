/**
 * T26: users who are restricted, removed or unapproved cannot bypass their restrictions, and operator commands actually
 * do what their output says.
 */

import assert from 'node:assert/strict';
import { openSession } from '../../core/client/transport/hub-session';
import { readable } from '../support/access';
import { hubCommand, publishEach, published } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { invited, joined, type Machine, newMachine, operate, projectSession } from '../support/people';
import { removeTempDirs } from '../support/processes';

const idsOf = async (machine: Machine, folder: string): Promise<readonly string[]> => {
  const session = await projectSession(machine, folder);
  const { entries } = await session.syncPage({});
  await session.close();
  return entries.map(({ id }) => id);
};

describe('T26: access restrictions cannot be bypassed', () => {
  let hub: HubProcess;
  let founder: Machine;

  before(async () => {
    hub = await startHub();
    founder = await joined(hub, 'ada');
    for (const project of ['shop', 'billing']) {
      assert.equal((await founder.run(project, 'connection', 'register')).code, 0);
      const session = await projectSession(founder, project);
      await session.publish([published(`01a2a54a-${project}`), published(`01b3c65d-${project}`)]);
      await session.close();
    }
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('an operator with read limits cannot invite a user with wider access, under any name', async () => {
    const limited = await joined(hub, 'otto');
    await operate(hub, 'role', 'otto', 'operator');
    await operate(hub, 'client', 'grant', 'otto', '--origins', 'billing');
    const made = await limited.run('.', 'hub', 'invite', 'greta', '--json');
    assert.equal(made.code, 0, made.stderr);
    const guest = newMachine();
    assert.equal((await guest.run('.', 'join', (JSON.parse(made.stdout) as { line: string }).line)).code, 0);
    assert.equal((await guest.run('shop', 'connection', 'register')).code, 0);
    assert.deepEqual(await idsOf(guest, 'shop'), ['01a2a54a-billing', '01b3c65d-billing']);
    const asAda = await limited.run('.', 'hub', 'invite', 'ada');
    assert.deepEqual([asAda.code, asAda.stderr.includes('ada has broader read access')], [77, true]);
    const redacted = await limited.run('.', 'hub', 'hide', 'shop/01a2a54a-shop');
    assert.match(redacted.stderr, /Entry shop\/\S+ was not found/);
  });

  it('an operator with read limits cannot invite a user whose machine the admin token registered elsewhere', async () => {
    await registerClient(hub, 'vault', 'dora@desk');
    const { clients } = await operate<{ clients: { client_id: string; client: string }[] }>(hub, 'client', 'list');
    const id = clients.find(({ client }) => client === 'dora@desk')?.client_id ?? '';
    await operate(hub, 'client', 'grant', id, '--origins', 'billing');
    const limited = await joined(hub, 'olga');
    await operate(hub, 'role', 'olga', 'operator');
    await operate(hub, 'client', 'grant', 'olga', '--origins', 'billing');
    const asDora = await limited.run('.', 'hub', 'invite', 'dora');
    assert.deepEqual([asDora.code, asDora.stderr.includes('dora has broader read access')], [77, true]);
  });

  it("a project's users and the operator are notified when another client starts sharing as that project", async () => {
    const stranger = await joined(hub, 'carl');
    const registered = await stranger.run('shop', 'connection', 'register');
    assert.match(registered.stderr, /ada .*shares? as shop and will be notified that you do too/);
    const told = await founder.run('shop', 'connection', 'sync');
    assert.match(told.stderr, /carl.* joined shop, and can now share/);
    assert.doesNotMatch((await founder.run('shop', 'connection', 'sync')).stderr, /joined shop/, 'once');
    const people = await hubCommand(hub.dataDir, 'people');
    assert.match(people.stdout, /^carl .*shop \(with ada/m);
    // A company-wide project must not flood the list with names.
    for (const name of ['r1', 'r2', 'r3', 'r4']) await registerClient(hub, 'shop', name);
    const many = await hubCommand(hub.dataDir, 'people');
    assert.match(many.stdout, /^carl .*shop \(with ada and \w+ and \w+ and others\)/m);
    const audit = await hubCommand(hub.dataDir, 'audit', '--person', 'carl');
    assert.match(audit.stdout, /register .*also="ada/);
  });

  it('an ID prefix selects an entry only if it is unambiguous, and otherwise changes nothing', async () => {
    assert.equal((await hubCommand(hub.dataDir, 'hide', 'shop/01a2a54a')).code, 0);
    assert.ok(!(await idsOf(founder, 'shop')).includes('01a2a54a-shop'));
    assert.equal((await hubCommand(hub.dataDir, 'show', 'shop/01A2A54A')).code, 0);
    assert.ok((await idsOf(founder, 'shop')).includes('01a2a54a-shop'));
    const session = await projectSession(founder, 'shop');
    await session.publish([published('01a2a54a-another')]);
    await session.close();
    const several = await hubCommand(hub.dataDir, 'redact', 'shop/01a2a54a');
    assert.deepEqual([several.code, several.stderr.includes('Several entries match')], [65, true], several.stderr);
    assert.ok((await idsOf(founder, 'shop')).includes('01a2a54a-shop'));
    assert.equal((await hubCommand(hub.dataDir, 'redact', 'shop/01a2a54a-a')).code, 0);
    assert.ok(!(await idsOf(founder, 'shop')).includes('01a2a54a-another'));
  });

  it('a client registered with the admin token can be removed by name', async () => {
    const { token } = await registerClient(hub, 'tools', 'robot@laptop');
    const other = await registerClient(hub, 'tools', 'robot@desk');
    assert.equal((await hubCommand(hub.dataDir, 'remove', 'robot@laptop')).code, 0);
    await assert.rejects(openSession({ address: hub.address, token }), { code: 'unauthenticated' });
    await (await openSession({ address: hub.address, token: other.token })).close();
    assert.equal((await hubCommand(hub.dataDir, 'remove', 'robot')).code, 0);
    await assert.rejects(openSession({ address: hub.address, token: other.token }), { code: 'unauthenticated' });
    assert.notEqual((await hubCommand(hub.dataDir, 'remove', 'robot@laptop')).code, 0);
  });

  it('a flag survives hiding, and can be cleared', async () => {
    const reader = await joined(hub, 'rita');
    assert.equal((await reader.run('web', 'connection', 'register')).code, 0);
    assert.equal((await reader.run('web', 'connection', 'sync')).code, 0);
    const flagOf = async (): Promise<string | undefined> => {
      const synced = await reader.run('web', 'connection', 'sync');
      assert.equal(synced.code, 0, synced.stderr);
      const { entries } = JSON.parse((await reader.run('web', 'list', '--hub', '--json')).stdout) as {
        entries: readonly { id: string; flag?: { kind: string } }[];
      };
      return entries.find(({ id }) => id === '01b3c65d-shop')?.flag?.kind;
    };
    assert.equal((await reader.run('web', 'flag', '01b3c65d-shop', 'outdated')).code, 0);
    assert.equal(await flagOf(), 'outdated');
    assert.equal((await hubCommand(hub.dataDir, 'hide', '--project', 'shop')).code, 0);
    assert.equal(await flagOf(), undefined);
    assert.equal((await hubCommand(hub.dataDir, 'show', '--project', 'shop')).code, 0);
    assert.equal(await flagOf(), 'outdated');
    assert.equal((await reader.run('web', 'flag', '01b3c65d-shop', 'none')).code, 0);
    assert.equal(await flagOf(), undefined);
  });

  it('when registrations require approval, the operator can invite users but the admin token cannot', async () => {
    const careful = await startHub({ args: ['--approve-registrations'] });
    const { token } = await registerClient(careful, 'alpha');
    await publishEach(careful, token, [published('secret')]);
    const admin = await openSession({ address: careful.address, token: careful.adminToken });
    for (const name of ['eve', 'tester']) {
      await assert.rejects(admin.request({ kind: 'person_invite', name }, 'invited'), { code: 'forbidden' });
    }
    await admin.close();
    const line = await invited(careful, 'ida');
    const machine = newMachine();
    assert.equal((await machine.run('.', 'join', line)).code, 0);
    assert.equal((await machine.run('web', 'connection', 'register')).code, 0);
    assert.deepEqual(await idsOf(machine, 'web'), ['secret']);
    await assert.rejects(readable(careful.address, token), /ctx hub client approve/);
    await careful.stop();
  });
});
