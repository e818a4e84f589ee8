/** User management on a single hub: hostile machines and hubs, restored backups, and floods. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { ClientRequest, IncomingMessage } from 'node:http';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import { runJoin } from '../../cli/commands/setup/join';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { deriveInvitationToken, parseInvitation } from '../../core/model/protocol/invitation';
import { crc32Hex, formatToken, requireToken } from '../../core/model/protocol/token';
import { hubCommand, published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { invited, joined, newMachine, operate, projectSession } from '../support/people';
import { copyWithModes, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { succeeded } from '../support/projects';
import { QUIET_IO } from '../support/quiet-io';
import { runCommand } from '../support/run-command';
import { scaled } from '../support/scale';

/** Sends a request with a wrong token, and waits until the hub has closed the connection. */
const guess = (port: number): Promise<void> =>
  new Promise((resolve) => {
    const socket = net.connect(port, '127.0.0.1');
    socket.on('error', () => undefined).once('close', () => resolve());
    socket.write(`GET /readyz HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nAuthorization: Bearer guess\r\n\r\n`);
    socket.resume();
  });

interface Post {
  readonly request: ClientRequest;
  readonly answer: Promise<IncomingMessage>;
}

/** Starts a request the way the web UI does. The caller writes the body. */
function post({ port }: HubProcess, path: string, cookie = ''): Post {
  const headers = { 'content-type': 'application/json', 'sec-fetch-site': 'same-origin', cookie };
  const request = https.request({ host: '127.0.0.1', port, path, method: 'POST', headers, rejectUnauthorized: false });
  const answer = new Promise<IncomingMessage>((resolve, reject) => {
    request.once('error', reject).once('response', (response) => resolve(response.resume()));
  });
  return { request, answer };
}

describe('user management on one node', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('T04: a corrupt invitation is rejected without connecting', async () => {
    const connections: net.Socket[] = [];
    const server = net.createServer((socket) => {
      connections.push(socket);
      socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as net.AddressInfo;
    const body = `127.0.0.1:${port}/${'aB3-_'.repeat(5).slice(0, 22)}.${'x'.repeat(43)}`;
    const line = `${body}.${crc32Hex(body)}`;
    const changed = Array.from(
      line,
      (character, at) => line.slice(0, at) + (character === '1' ? '2' : '1') + line.slice(at + 1),
    );
    const prefixes = Array.from(line, (_, at) => line.slice(0, at)).filter((prefix) => prefix.length > 0);
    // Run the cases in this process, because there are hundreds of them.
    const io = { ...QUIET_IO, env: userEnv(tempDir()) };
    for (const text of [...changed, ...prefixes]) {
      await assert.rejects(runJoin([text], { input: false }, io), { code: 'usage' }, text);
    }
    assert.deepEqual(connections, []);
    await newMachine().run('.', 'join', line);
    assert.notDeepEqual(connections, [], 'a whole one connects');
    server.close();
  });

  it('T03: a joining machine cannot replace another machine', async () => {
    const ada = await joined(hub, 'ada');
    const { id } = requireToken((await readJoinedHubs(ada.env))[0]?.token ?? '', 'mac', 'the token');
    const { code, trust } = parseInvitation(await invited(hub, 'mal'));
    const token = formatToken(deriveInvitationToken(code, sha256Hex));
    const session = await openSession({ address: hub.address, token, trust });
    const machine = { id, name: 'box', token_digest: sha256Hex('guess') };
    await assert.rejects(session.request({ kind: 'join', machine }, 'joined'), { code: 'forbidden' });
    await session.close();
    assert.equal((await ada.run('shop', 'connection', 'register')).code, 0);
  });

  it('T01: another hub with the same ID cannot replace the hub that a machine has joined', async () => {
    const machine = await joined(hub, 'ida');
    const folder = path.join(tempDir('ctx-impostor'), 'data');
    fs.mkdirSync(folder, { mode: 0o700 });
    fs.copyFileSync(path.join(hub.dataDir, 'hub.id'), path.join(folder, 'hub.id'));
    const impostor = await startHub({ dataDir: folder });
    assert.equal((await machine.run('.', 'join', await invited(impostor, 'ida'))).code, 0);
    const [known, other, ...more] = await readJoinedHubs(machine.env);
    assert.deepEqual([known?.hub_id, more], [other?.hub_id, []]);
    const asked = await machine.run('shop', 'connection', 'register');
    assert.equal(asked.code, 64);
    assert.match(asked.stderr, /has joined several hubs\. Specify one by address/);
    assert.equal((await machine.run('shop', 'connection', 'register', hub.address)).code, 0);
    await impostor.stop();
  });

  it('T05: maximum-length user and machine names work, even after a restart', async () => {
    const person = 'p'.repeat(64);
    for (const id of ['a'.repeat(16), 'b'.repeat(16)]) {
      const { code, trust } = parseInvitation(await invited(hub, person));
      const { address } = hub;
      const joining = await openSession({ address, token: formatToken(deriveInvitationToken(code, sha256Hex)), trust });
      const secret = id.repeat(4);
      const machine = { id, name: 'm'.repeat(64), token_digest: sha256Hex(secret) };
      await joining.request({ kind: 'join', machine }, 'joined');
      await joining.close();
      const session = await openSession({ address, token: formatToken({ kind: 'mac', id, secret }), trust });
      await session.request({ kind: 'register', project: 'shop' }, 'registered');
      await session.close();
    }
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  });

  it("T09: removing an operator's stolen laptop also revokes what the thief invited from it", async () => {
    const laptop = await joined(hub, 'kim');
    await operate(hub, 'role', 'kim', 'operator');
    await joined(hub, 'leo');
    const invite = async (name: string): Promise<string> => {
      const role = name === 'kim' ? ['--role', 'operator'] : [];
      const { code, stdout, stderr } = await laptop.run('.', 'hub', 'invite', name, '--json', ...role);
      assert.equal(code, 0, stderr);
      return (JSON.parse(stdout) as { line: string }).line;
    };
    const thieves = [newMachine(), newMachine()] as const;
    for (const [at, name] of ['kim', 'leo'].entries()) {
      assert.equal((await thieves[at]?.run('.', 'join', await invite(name)))?.code, 0);
    }
    const open = await invite('kim');
    const client = (await readJoinedHubs(laptop.env))[0]?.client ?? '';
    const others = (await Promise.all(thieves.map(({ env }) => readJoinedHubs(env)))).map(
      ([joinedHub]) => joinedHub?.client,
    );
    const first = await operate<{ removed: string[]; invited: string[] }>(hub, 'remove', client);
    assert.deepEqual([first.removed, first.invited], [[client], others], 'they are named');
    assert.equal((await newMachine().run('.', 'join', open)).code, 77);
    // Removal still works if the theft is discovered later.
    for (const other of others) await operate(hub, 'remove', other ?? '');
    for (const thief of thieves) {
      const { code, stderr } = await thief.run('shop', 'connection', 'register');
      assert.equal(code, 77);
      assert.match(stderr, /no longer accepts this machine \(\S+@\S+\).*new invitation/);
    }
  });

  it('T09: removing a user or a machine ends the tokens that it created, unless they are kept', async () => {
    const createTokens = async (name: string): Promise<string> => {
      const laptop = await joined(hub, name, '--role', 'operator');
      succeeded(await laptop.run('.', 'hub', 'invite', `${name}-bot`, '--agent'));
      succeeded(await laptop.run('.', 'hub', 'invite', '--repository', `${name}-shop`));
      return (await readJoinedHubs(laptop.env))[0]?.client ?? '';
    };
    const listActive = async (name: string): Promise<string[]> => {
      type Listed = { client: string; revoked_at?: string }[];
      const { clients, agents } = await operate<{ clients: Listed; agents: Listed }>(hub, 'client', 'list');
      const active = [...agents, ...clients].filter(({ revoked_at }) => revoked_at === undefined);
      return active.map(({ client }) => client).filter((client) => client.includes(`${name}-`));
    };
    const remove = (...args: readonly string[]) =>
      operate<Record<'tokens' | 'invited', string[]>>(hub, 'remove', ...args);

    for (const [name, isMachine, flags] of [
      ['mia', false, []],
      ['ned', true, []],
      ['oli', false, ['--invited']],
      ['pat', false, ['--keep-tokens']],
    ] as const) {
      const machine = await createTokens(name);
      const tokens = await listActive(name);
      assert.equal(tokens.length, 2);
      const result = await remove(isMachine ? machine : name, ...flags);
      const isKept = name === 'pat';
      assert.deepEqual([result.tokens, result.invited], [tokens, isKept ? ['pat-bot'] : []]);
      assert.deepEqual(await listActive(name), isKept ? tokens : []);
    }

    // A token that was replaced since is no longer the first creator's.
    await createTokens('quin');
    await operate(hub, 'invite', '--repository', 'quin-shop');
    await remove('quin');
    assert.deepEqual(await listActive('quin'), ['repository@@quin-shop']);
  });

  it('T09: names only the invitees who can still connect', async () => {
    const laptop = await joined(hub, 'olga', '--role', 'operator');
    for (const args of [['olga-bot', '--agent'], ['uma'], ['vic']])
      succeeded(await laptop.run('.', 'hub', 'invite', ...args));
    // This invitation isn't hers, so it stays open.
    await operate(hub, 'invite', 'vic');
    await operate(hub, 'remove', (await readJoinedHubs(laptop.env))[0]?.client ?? '');
    assert.deepEqual((await operate<{ invited: string[] }>(hub, 'remove', 'olga')).invited, ['vic']);
  });

  it("T09: finds a repository token's creator in the audit log if its record lacks one", async () => {
    let own = await startHub();
    const { dataDir } = own;
    succeeded(await (await joined(own, 'rex', '--role', 'operator')).run('.', 'hub', 'invite', '--repository', 'shop'));
    await own.stop();
    const file = path.join(dataDir, 'clients.json');
    const text = fs.readFileSync(file, 'utf8');
    assert.match(text, /"created_by"/);
    fs.writeFileSync(file, text.replace('"created_by"', '"unknown"'));
    own = await startHub({ dataDir });
    const { tokens } = await operate<{ tokens: string[] }>(own, 'remove', 'rex').finally(() => own.stop());
    assert.deepEqual(tokens, ['repository@@shop']);
  });

  it('T09: operators who remotely demote or remove themselves get a confirmation, and lose access', async () => {
    const laptop = await joined(hub, 'uma');
    for (const order of [
      ['role', 'uma', 'writer'],
      ['remove', 'uma'],
    ]) {
      await operate(hub, 'role', 'uma', 'operator');
      const { code, stderr } = await laptop.run('.', 'hub', ...order);
      assert.equal(code, 0, stderr);
    }
    assert.equal((await laptop.run('.', 'hub', 'people')).code, 77);
  });

  it('T09: a web UI request that an operator started before being removed has no effect', async () => {
    const laptop = await joined(hub, 'ola');
    await operate(hub, 'role', 'ola', 'operator');
    assert.equal((await laptop.run('shop', 'connection', 'register')).code, 0);
    const session = await projectSession(laptop, 'shop');
    const signIn = post(hub, '/v1/page/sign-in');
    signIn.request.end(JSON.stringify({ code: await session.requestSignInCode() }));
    await session.close();
    const cookie = (await signIn.answer).headers['set-cookie']?.[0]?.split(';')[0] ?? '';
    const order = JSON.stringify({ kind: 'person_invite', name: 'ola' });
    const complete = post(hub, '/v1/hub', cookie);
    const held = post(hub, '/v1/hub', cookie);
    complete.request.end(order);
    held.request.write(order.slice(0, 5));
    assert.equal((await complete.answer).statusCode, 200);
    await operate(hub, 'remove', (await readJoinedHubs(laptop.env))[0]?.client ?? '');
    held.request.end(order.slice(5));
    assert.equal((await held.answer).statusCode, 401);
  });

  it('T08: a remote user can retract at most 20 entries per hour', async () => {
    const machine = await joined(hub, 'pia');
    assert.equal((await machine.run('kiln', 'connection', 'register')).code, 0);
    const session = await projectSession(machine, 'kiln');
    const ids = Array.from({ length: 21 }, (_, at) => `kiln-${at}`);
    await session.publish(ids.map((id) => published(id)));
    const redact = (id: string): Promise<unknown> =>
      session.mark({ mark: 'redacted', reason: '', of: { origin: 'kiln', id } });
    for (const id of ids.slice(1)) await redact(id);
    await assert.rejects(redact('kiln-0'), { code: 'forbidden', message: /20 entries per hour/ });
    await session.close();
    await operate(hub, 'redact', 'kiln/kiln-0');
  });

  it('T08: retractions that are repeated after a restore count toward that limit', async () => {
    const machine = await joined(hub, 'quinn');
    assert.equal((await machine.run('loom', 'connection', 'register')).code, 0);
    const session = await projectSession(machine, 'loom');
    await session.publish([published('stored')]);
    const { type } = published('stored');
    const retractAgain = (id: string) => session.request({ kind: 'retract_again', id, type }, 'marked');
    for (let count = 0; count < 20; count++) await retractAgain(`lost-${count}`);
    for (const id of ['stored', 'lost-20'])
      await assert.rejects(retractAgain(id), { code: 'forbidden', message: /20 entries per hour/ });
    await session.close();
  });

  it('T10: restoring a backup brings back neither removed users nor retracted text', async () => {
    const home = path.dirname(hub.dataDir);
    const run = async (...args: readonly string[]): Promise<string> => {
      const done = await runCommand(['hub', ...args, '--data-dir', hub.dataDir], { cwd: home, env: userEnv(home) });
      assert.equal(done.code, 0, done.stderr);
      return done.stderr;
    };
    const leaver = await joined(hub, 'fay');
    const { token } = await registerClient(hub, 'billing');
    const session = await openSession({ address: hub.address, token });
    await session.publish([{ id: 'leaked', type: 'task', content: 'SESAME', timestamp: '2026-01-31T09:30:00Z' }]);
    await session.close();
    const log = (): string => fs.readFileSync(path.join(hub.dataDir, 'entries.jsonl'), 'utf8');
    await run('backup', 'kept');
    await run('redact', 'billing/leaked');
    await operate(hub, 'remove', 'fay');
    await hub.stop();
    assert.doesNotMatch(await run('restore', 'kept', '--yes'), /fay/);
    assert.match(log(), /"id":"leaked"/);
    assert.doesNotMatch(log(), /SESAME/);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    assert.notEqual((await leaver.run('shop', 'connection', 'register')).code, 0);
    await hub.stop();
    // Even without clients.json, the audit log shows who was removed.
    for (const name of ['clients.json', 'clients.known.json']) fs.rmSync(path.join(hub.dataDir, name));
    assert.doesNotMatch(await run('restore', 'kept', '--yes'), /fay/);
    assert.doesNotMatch(log(), /SESAME/);
    // Restoring a backup by copying its files would give removed users their access back, so the hub lets nobody in.
    fs.rmSync(hub.dataDir, { recursive: true });
    copyWithModes(path.join(home, 'kept'), hub.dataDir);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    assert.match(hub.process.stderr(), /restored or copied.*ctx hub confirm-access/);
    await operate(hub, 'confirm-access');
  });

  describe('T16: a restore replays only changes that still apply', () => {
    let own: HubProcess;
    let backups = 0;
    const log = (): string => fs.readFileSync(path.join(own.dataDir, 'entries.jsonl'), 'utf8');
    const restart = async (): Promise<void> => {
      own = await startHub({ dataDir: own.dataDir });
    };
    const backUp = async (): Promise<string> => {
      const folder = path.join(path.dirname(own.dataDir), `kept-${++backups}`);
      await operate(own, 'backup', folder);
      return folder;
    };
    const publish = async (id: string): Promise<void> => {
      const { token } = await registerClient(own, 'mill', 'ada@laptop');
      const session = await openSession({ address: own.address, token });
      await session.publish([published(id)]);
      await session.close();
    };

    before(async () => {
      own = await startHub();
    });

    it('does not apply a hide from before the backup to entries shared after that hide', async () => {
      await publish('first');
      await operate(own, 'hide', '--person', 'ada');
      await publish('second');
      const backup = await backUp();
      const elsewhere = path.join(tempDir('ctx-elsewhere'), 'data');
      const audit = path.join(own.dataDir, 'audit.jsonl');
      const done = await hubCommand(elsewhere, 'restore', backup, '--audit-file', audit, '--yes', '--confirm-access');
      assert.equal(done.code, 0, done.stderr);
      assert.equal(fs.readFileSync(path.join(elsewhere, 'entries.jsonl'), 'utf8'), log());
    });

    it('does not replay a hide that was undone before a second restore', async () => {
      await publish('third');
      const backup = await backUp();
      const restored = async (): Promise<void> => {
        await own.stop();
        await operate(own, 'restore', backup, '--yes');
      };
      await operate(own, 'hide', 'mill/third');
      await restored();
      assert.match(log(), /"kind":"hidden".*"third"/);
      await restart();
      await operate(own, 'show', 'mill/third');
      await restored();
      assert.doesNotMatch(log(), /"kind":"hidden".*"third"/);
    });
  });

  it('T22: a reader who registers repeatedly is rate-limited before flooding the audit log', async () => {
    const [known] = await readJoinedHubs((await joined(hub, 'rex', '--role', 'reader')).env);
    assert.ok(known);
    const session = await openSession({ address: hub.address, token: known.token, trust: known.trust });
    let done = 0;
    const register = async (): Promise<void> => {
      for (; done < 200; done++) await session.request({ kind: 'register', project: 'shop' }, 'registered');
    };
    await assert.rejects(register(), { code: 'rate_limited' });
    assert.ok(done >= 20 && done < 100, `${done} registrations`);
    await session.close();
  });

  it('T22: thousands of rejected requests from one address log at most 5 lines, and the files never exceed 100 MiB', async () => {
    const dataDir = path.join(tempDir('ctx-full-audit'), 'data');
    fs.mkdirSync(dataDir, { mode: 0o700 });
    const files = Array.from({ length: 10 }, (_, age) =>
      path.join(dataDir, `audit.jsonl${age === 0 ? '' : `.${age}`}`),
    );
    for (const file of files) {
      fs.writeFileSync(file, '', { mode: 0o600 });
      fs.truncateSync(file, 10 * 1024 * 1024);
    }
    const flooded = await startHub({ dataDir });
    const requests = scaled(2_000, 10_000);
    let left = requests;
    const lane = async (): Promise<void> => {
      while (left-- > 0) await guess(flooded.port);
    };
    // Send more requests than the hub can delay concurrently, so that it drops the rest.
    await Promise.all(Array.from({ length: 400 }, lane));
    await flooded.stop();
    const lines = fs.readFileSync(path.join(dataDir, 'audit.jsonl'), 'utf8').trim().split('\n');
    const refusals = lines
      .map((line) => JSON.parse(line) as { event: string; times?: number })
      .filter(({ event }) => event === 'refused');
    assert.equal(
      refusals.reduce((sum, { times = 0 }) => sum + times, 0),
      requests,
    );
    assert.ok(refusals.length <= 5, `${refusals.length} lines`);
    const audit = fs.readdirSync(dataDir).filter((name) => name.startsWith('audit.jsonl'));
    const bytes = audit.reduce((sum, name) => sum + fs.statSync(path.join(dataDir, name)).size, 0);
    assert.ok(bytes > 90 * 1024 * 1024 && bytes <= 100 * 1024 * 1024, `${bytes} bytes`);
  });
});
