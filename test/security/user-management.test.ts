/** User management on each kind of hub: a change made through one process applies to all processes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { projectPaths } from '../../core/client/project/project-directory';
import { requireConnection } from '../../core/client/state/connection-file';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { type HubSession, openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { readHubFile } from '../../core/machine/local-hub/hub-file';
import type { MarkKind } from '../../core/model/entry/entry';
import {
  INVITATION_CODE,
  formatInvitation,
  deriveInvitationToken,
  parseInvitation,
} from '../../core/model/protocol/invitation';
import type { PersonInfo } from '../../core/model/protocol/responses';
import { formatToken, withTrust } from '../../core/model/protocol/token';
import { onEachLayout } from '../support/deployments';
import { filesWith } from '../support/files-with';
import { hubCommand, publishEach, published } from '../support/hub-log';
import { type HubProcess, registerClient } from '../support/hub-process';
import { invited, joined, type Machine, newMachine, operate, projectSession } from '../support/people';
import { type Finished, tempDir, until } from '../support/processes';
import { runCommand } from '../support/run-command';
import { fullScale } from '../support/scale';

const people = async (hub: HubProcess): Promise<readonly PersonInfo[]> =>
  (await operate<{ people: readonly PersonInfo[] }>(hub, 'people')).people;

const share = (machine: Machine, folder: string, title: string): Promise<Finished> =>
  machine.run(folder, 'add', 'convention', title, '--section', 'Team', '--share');

/** Returns the contents of all files under a folder. */
function textsIn(folder: string): string {
  return fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => fs.readFileSync(path.join(file.parentPath, file.name), 'latin1'))
    .join('\n');
}

/** Reads a file, or returns an empty string if it is missing. Some of the files exist only on Linux. */
const textIn = (file: string): string => (fs.existsSync(file) ? fs.readFileSync(file, 'latin1') : '');

const codeOf = (error: unknown): string => (error instanceof HubError ? error.code : String(error));

/** Returns a joined machine's token. */
async function tokenOf({ env }: Machine): Promise<string> {
  const [hub] = await readJoinedHubs(env);
  assert.ok(hub);
  return withTrust(hub.token, hub.trust);
}

onEachLayout('people', (layout) => {
  const first = (): HubProcess => layout().hubs[0];
  const last = (): HubProcess => layout().hubs.at(-1) ?? first();

  it('T03: an invitation adds one machine across all nodes, and a second attempt is told when it was used', async () => {
    const line = await invited(first(), 'ada');
    const elsewhere = formatInvitation({ ...parseInvitation(line), addresses: [last().address] });
    const one = newMachine();
    const other = newMachine();
    const done = await Promise.all([one.run('.', 'join', line), other.run('.', 'join', elsewhere)]);
    assert.deepEqual(done.map(({ code }) => code).toSorted(), [0, 77], done.map(({ stderr }) => stderr).join(''));
    const [winner, loser] = done[0].code === 0 ? [one, done[1]] : [other, done[0]];
    assert.match(loser.stderr, /was used on 20\d\d-\d\d-\d\d \d\d:\d\d UTC from 127\.0\.0\.1/);
    assert.equal((await winner.run('.', 'join', line)).code, 0, 'a lost answer can be asked for again');
    assert.equal((await people(last())).find(({ name }) => name === 'ada')?.machines.length, 1);
  });

  it('T05, T08: projects connect without a secret, entries carry the user name, and roles are enforced', async () => {
    const [writer, reader] = await Promise.all([joined(first(), 'bob'), joined(last(), 'cyd', '--role', 'reader')]);
    for (const folder of ['shop', 'billing']) {
      const done = await writer.run(folder, 'connection', 'register');
      assert.equal(done.code, 0, done.stderr);
    }
    assert.equal((await share(writer, 'shop', 'Prices are integers')).code, 0);
    assert.equal((await reader.run('web', 'connection', 'register')).code, 0);
    assert.equal((await reader.run('web', 'connection', 'sync')).code, 0);
    const { entries } = JSON.parse((await reader.run('web', 'list', '--all', '--json')).stdout) as {
      entries: readonly { origin: string | null; client?: string }[];
    };
    assert.match(entries.find(({ origin }) => origin === 'shop')?.client ?? '', /^bob@/);
    const refused = await share(reader, 'web', 'Readers write');
    assert.notEqual(refused.code, 0);
    assert.match(refused.stderr, /cyd has the reader role/);
    assert.equal((await reader.run('web', 'hub', 'people', '--addr', last().address)).code, 77);
    const session = await openSession({ address: first().address, token: first().adminToken });
    await assert.rejects(session.register('shop', { client: 'bob@desk' }), { code: 'forbidden' });
    await session.close();
  });

  it('T08: readers cannot mark entries, writers can flag entries and retract their own, and operators can do everything', async () => {
    const roles = ['reader', 'writer', 'operator'] as const;
    const colleague = await joined(first(), 'zoe');
    const machines = await Promise.all(roles.map((role) => joined(last(), `a-${role}`, '--role', role)));
    for (const machine of [colleague, ...machines]) {
      assert.equal((await machine.run('mill', 'connection', 'register')).code, 0);
    }
    const theirs = await projectSession(colleague, 'mill');
    const found: Record<string, readonly string[]> = {};
    for (const [at, role] of roles.entries()) {
      const machine = machines[at] ?? colleague;
      const own = `own-${role}`;
      const other = `zoe-${role}`;
      await theirs.publish([published(other)]);
      const session = await projectSession(machine, 'mill');
      const mark = async (kind: MarkKind, id: string, from = session): Promise<string> => {
        const order = { mark: kind, reason: '', of: { origin: 'mill', type: 'decision', id } } as const;
        return from.mark(order).then(({ count }) => `${count}`, codeOf);
      };
      const outside = await openSession({ address: last().address, token: await tokenOf(machine) });
      found[role] = [
        await session.publish([published(own)]).then(() => 'ok', codeOf),
        await mark('outdated', other),
        await mark('redacted', own),
        await mark('hidden', other),
        await mark('shown', other),
        await mark('hidden', other, outside),
        await mark('redacted', other),
      ];
      for (const connection of [session, outside]) await connection.close();
    }
    await theirs.close();
    const no = 'forbidden';
    assert.deepEqual(found, {
      reader: [no, no, no, no, no, no, no],
      writer: ['ok', '1', '1', no, no, no, no],
      operator: ['ok', '1', '1', '1', '1', '1', '1'],
    });
  });

  it('T10: restoring a backup elsewhere with the audit log brings back neither retracted text nor removed users', async () => {
    const hub = first();
    const { token } = await registerClient(hub, 'cave');
    await publishEach(hub, token, [published('leaked', 'Say SESAME')]);
    await joined(hub, 'kim');
    const folder = tempDir('ctx-restored');
    const backup = path.join(folder, 'backup');
    const dataDir = path.join(folder, 'data');
    await operate(hub, 'backup', backup, ...layout().backupFlags);
    assert.notDeepEqual(filesWith(backup, 'SESAME'), []);
    await operate(hub, 'redact', 'cave/leaked');
    await operate(hub, 'remove', 'kim');
    const audit = path.join(hub.dataDir, 'audit.jsonl');
    const restored = await hubCommand(dataDir, 'restore', backup, '--audit-file', audit, '--yes', '--confirm-access');
    assert.equal(restored.code, 0, restored.stderr);
    assert.doesNotMatch(restored.stderr, /kim/);
    assert.deepEqual(filesWith(dataDir, 'SESAME'), []);
    assert.match((await hubCommand(dataDir, 'verify')).stdout, /: intact, /);
  });

  it('T09: a removed user loses access everywhere within a second, along with their machines, guests and invitations', async () => {
    const name = 'eve';
    const friend = 'mal';
    const machines = await Promise.all([joined(first(), name), joined(last(), name), joined(first(), name)]);
    await operate(first(), 'role', name, 'operator');
    const guest = newMachine();
    const made = await machines[0].run('.', 'hub', 'invite', friend, '--json');
    assert.equal(made.code, 0, made.stderr);
    assert.equal((await guest.run('.', 'join', (JSON.parse(made.stdout) as { line: string }).line)).code, 0);
    const lines = await Promise.all([first(), last()].map((hub) => invited(hub, name, '--role', 'operator')));
    const machineTokens = await Promise.all([...machines, guest].map(tokenOf));
    const openLines = lines.map((line) => {
      const { code, trust } = parseInvitation(line);
      return withTrust(formatToken(deriveInvitationToken(code, sha256Hex)), trust);
    });
    const registering = await openSession({ address: first().address, token: machineTokens[0] ?? '' });
    const { token: projectToken } = await registering.request({ kind: 'register', project: 'web' }, 'registered');
    const tokens = [...machineTokens, ...openLines, withTrust(projectToken, parseInvitation(lines[0] ?? '').trust)];
    const open = await Promise.all(
      layout().hubs.flatMap(({ address }) =>
        tokens.map((token) =>
          until('it is known there', () => openSession({ address, token }).catch(() => undefined), 30_000),
        ),
      ),
    );

    const left = new Set([registering, ...open]);
    for (const session of left) void session.closed.then(() => left.delete(session));
    const operator = await openSession({ address: last().address, token: last().adminToken });
    const start = performance.now();
    const { removed } = await operator.request({ kind: 'person_remove', name, invited: true }, 'removed');
    const onSameNode = open.filter(({ address }) => address === operator.address);
    assert.ok(onSameNode.length > 0);
    for (const session of onSameNode)
      await assert.rejects(session.status(), 'the node that confirmed the removal serves no further request');
    await until('their connections are closed', () => left.size === 0);
    const took = performance.now() - start;
    assert.deepEqual(removed.toSorted(), [name, friend]);
    // Only the campaign measures time, because it has the machine to itself.
    if (fullScale) assert.ok(took < 1_000, `${open.length} sessions were closed only after ${Math.round(took)} ms`);
    await operator.close();

    for (const { address } of layout().hubs) {
      for (const token of tokens) await assert.rejects(openSession({ address, token }), { code: 'unauthenticated' });
    }
    const late = await Promise.all(lines.map((line) => newMachine().run('.', 'join', line)));
    assert.deepEqual(
      late.map(({ code }) => code),
      [77, 77],
    );
    const { env } = machines[0];
    const again = await runCommand(['hub', 'invite', name, '--data-dir', first().dataDir], { cwd: '.', env });
    assert.match(again.stderr, new RegExp(`${name} was removed on`), 'a name is never given twice');
  });

  it('T06: no hub or machine secret is left exposed', async () => {
    const machine = await joined(first(), 'dan');
    assert.equal((await machine.run('shop', 'connection', 'register')).code, 0);
    const known = layout().hubs.flatMap(({ dataDir, process: running }) => [
      textsIn(dataDir),
      running.stdout() + running.stderr(),
      ...['environ', 'cmdline'].map((name) => textIn(`/proc/${running.process.pid}/${name}`)),
    ]);
    // Like its control token, a hub's own reader token is only in `hub.json`, and ends with the process.
    assert.deepEqual(
      known.join('\n').match(/ctx_(?:cli|mac|inv)_[0-9a-f]{16}_[0-9a-f]{64}\w*/g),
      layout().hubs.map(({ dataDir }) => readHubFile(dataDir)?.reader_token),
    );
    assert.doesNotMatch(textsIn(machine.env['HOME'] ?? ''), /ctx_(?:cli|mac|inv)_/);
    for (const text of [...known, textsIn(machine.env['HOME'] ?? '')]) assert.doesNotMatch(text, INVITATION_CODE);
  });

  it('T22: the audit log records who did what, and can be filtered by user', async () => {
    const line = await invited(first(), 'gus');
    assert.equal((await newMachine().run('.', 'join', line)).code, 0);
    await operate(first(), 'role', 'gus', 'reader');
    await assert.rejects(invited(first(), 'control'), /is reserved/);
    await operate(first(), 'remove', 'gus');
    for (const hub of layout().hubs) {
      const { lines, other_nodes } = await operate<{
        lines: readonly { event: string; by?: string }[];
        other_nodes: readonly string[];
      }>(hub, 'audit', '--person', 'gus');
      assert.deepEqual(
        lines.map(({ event, by }) => `${by} ${event}`),
        ['control invite', 'gus join', 'control role', 'control remove'],
        `of the whole hub, asked at ${hub.address}`,
      );
      assert.deepEqual(other_nodes, []);
    }
  });

  it('T08: a user can retract at most 20 entries per hour across all nodes', async () => {
    const machine = await joined(first(), 'pia');
    assert.equal((await machine.run('kiln', 'connection', 'register')).code, 0);
    const { token, trust } = await requireConnection(
      projectPaths(path.join(machine.env['HOME'] ?? '', 'kiln')),
      machine.env,
    );
    const open = (hub: HubProcess): Promise<HubSession> =>
      until('it is known there', () =>
        openSession({ address: hub.address, token: withTrust(token, trust) }).catch(() => undefined),
      );
    const sessions = [await open(first()), await open(last())] as const;
    const ids = Array.from({ length: 21 }, (_, at) => `kiln-${at}`);
    await sessions[0].publish(ids.map((id) => published(id)));
    const redact = (id: string, at: 0 | 1): Promise<unknown> =>
      sessions[at].mark({ mark: 'redacted', reason: '', of: { origin: 'kiln', id } });
    for (const [at, id] of ids.slice(1).entries()) await redact(id, at % 2 === 0 ? 0 : 1);
    for (const at of [0, 1] as const) {
      await assert.rejects(redact('kiln-0', at), { code: 'forbidden', message: /20 entries per hour/ });
    }
    for (const session of sessions) await session.close();
  });

  it("T11: a user's last-seen date is the same on every node, even after all nodes restart", async () => {
    const machine = await joined(first(), 'ivy');
    assert.equal((await machine.run('shop', 'connection', 'register')).code, 0);
    assert.equal((await machine.run('shop', 'connection', 'sync')).code, 0);
    const days = (): Promise<readonly string[]> =>
      Promise.all(
        layout().hubs.map((hub) =>
          until('ivy was seen', async () => (await people(hub)).find(({ name }) => name === 'ivy')?.last_seen, 30_000),
        ),
      );
    const before = await days();
    assert.match(before[0] ?? '', /^20\d\d-\d\d-\d\d$/);
    assert.deepEqual(new Set(before).size, 1, before.join());
    await layout().restart();
    assert.deepEqual(await days(), before);
  });
});
