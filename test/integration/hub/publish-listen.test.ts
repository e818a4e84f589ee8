/** End-to-end hub tests with real processes, sockets and files. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, type HubSession } from '../../../core/client/transport/hub-session';
import type { StoredEntry } from '../../../core/model/entry/entry';
import { hubCommand } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';

const published = (id: string, content = `Title of ${id}`) => ({
  id,
  type: 'decision' as const,
  content,
  timestamp: '2026-01-31T09:30:00+01:00',
});

function logOf(hub: HubProcess): StoredEntry[] {
  return fs
    .readFileSync(path.join(hub.dataDir, 'entries.jsonl'), 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as StoredEntry);
}

describe('hub: publish and listen', () => {
  let hub: HubProcess;
  let sessions: HubSession[] = [];
  const session = async (token: string): Promise<HubSession> => {
    const opened = await openSession({ address: hub.address, token });
    sessions.push(opened);
    return opened;
  };

  before(async () => {
    hub = await startHub();
  });
  afterEach(async () => {
    await Promise.all(sessions.map((connection) => connection.close()));
    sessions = [];
  });
  after(async () => {
    assert.equal((await hub.stop()).code, 0);
    removeTempDirs();
  });

  it('stores an entry once, stamped with origin, client, time and sequence, and streams it to a listener', async () => {
    const alpha = await registerClient(hub, 'alpha', 'ada@laptop');
    const beta = await registerClient(hub, 'beta');
    const listener = await session(beta.token);
    const got: StoredEntry[] = [];
    await listener.listen(undefined, undefined, (push) => void got.push(...push.entries));
    const publisher = await session(alpha.token);
    const [first] = await publisher.publish([published('e-1')]);
    const [again] = await publisher.publish([published('e-1')]);
    assert.deepEqual(first, { id: 'e-1', sequence: 1, duplicate: false });
    assert.deepEqual(again, { id: 'e-1', sequence: 1, duplicate: true });
    await until('the entry arrives', () => got.length > 0);
    const [entry] = logOf(hub);
    assert.deepEqual(got, [entry]);
    assert.equal(entry?.origin, 'alpha');
    assert.equal(entry.client, 'ada@laptop');
    assert.equal(entry.timestamp, '2026-01-31T09:30:00+01:00');
    assert.match(entry.received_at, /^\d{4}-.*Z$/);
  });

  it('assigns consecutive sequence numbers within a request, and rejects different content under an existing ID', async () => {
    const { token } = await registerClient(hub, 'batches');
    const publisher = await session(token);
    const results = await publisher.publish(['b-1', 'b-2', 'b-3'].map((id) => published(id)));
    const before = logOf(hub);
    assert.deepEqual(
      results.map((result) => ('sequence' in result ? result.sequence : undefined)),
      before.slice(-3).map((entry) => entry.sequence),
    );
    assert.deepEqual(
      before.map((entry) => entry.sequence),
      before.map((_, index) => index + 1),
    );
    const [taken, fresh] = await publisher.publish([published('b-2', 'Something else'), published('b-4')]);
    assert.ok(taken !== undefined && 'error' in taken);
    assert.equal(taken.error.code, 'id_conflict');
    assert.deepEqual(fresh, { id: 'b-4', sequence: before.length + 1, duplicate: false });
    assert.deepEqual(logOf(hub).slice(0, -1), before);
  });

  it('sends a listener only the requested types, and reports the log position', async () => {
    const { token } = await registerClient(hub, 'filters');
    const publisher = await session(token);
    const listener = await session(token);
    const got: StoredEntry[] = [];
    let at = 0;
    await listener.listen(undefined, { types: ['task'] }, (push) => {
      got.push(...push.entries);
      at = push.cursor.sequence;
    });
    await publisher.publish([published('f-1'), { ...published('f-2'), type: 'task' }, published('f-3')]);
    const head = logOf(hub).length;
    await until('the listener knows of the last entry', () => at === head);
    assert.deepEqual(
      got.map((entry) => entry.id),
      ['f-2'],
    );
  });

  it('sends a new listener only the requested projects and recent entries, and reports its position', async () => {
    const writers = await Promise.all(
      ['near', 'far'].map(async (name) => session((await registerClient(hub, name)).token)),
    );
    const store = async (round: string): Promise<void> => {
      for (const [at, writer] of writers.entries()) await writer.publish([published(`${round}-${at}`)]);
    };
    await store('old');
    const last = logOf(hub).at(-1);
    assert.ok(last !== undefined);
    const { received_at, sequence } = last;
    await until('the clock moves on', () => Date.now() > Date.parse(received_at));
    const wanted = { origins: ['near'], since: new Date().toISOString() };
    const newcomer = await session((await registerClient(hub, 'newcomer')).token);
    const got: StoredEntry[] = [];
    const cursors: number[] = [];
    await newcomer.listen(undefined, wanted, ({ entries, cursor }) => {
      got.push(...entries);
      cursors.push(cursor.sequence);
    });
    await until('it knows where it is, before anything new', () => cursors.length > 0);
    assert.deepEqual([cursors, got], [[sequence], []]);
    await store('new');
    await newcomer.publish([published('own')]);
    await until('it has all', () => cursors.at(-1) === sequence + 3);
    const page = await newcomer.syncPage(wanted);
    for (const entries of [got, page.entries]) {
      assert.deepEqual(
        entries.map(({ id }) => id),
        ['new-0', 'own'],
      );
    }
    await assert.rejects(newcomer.syncPage({ since: 'yesterday' }), { code: 'invalid', message: /since/ });
  });

  it('rejects the versions that were written before a redaction, even if the client sends them (T16)', async () => {
    const publisher = await session((await registerClient(hub, 'leaky')).token);
    const publishVersion = async (id: string, supersedes: string, writtenAtMs: number): Promise<string> => {
      const timestamp = new Date(writtenAtMs).toISOString();
      const [result] = await publisher.publish([{ ...published(id), supersedes, timestamp }]);
      assert.ok(result);
      return 'error' in result ? result.error.message : 'stored';
    };
    await publisher.publish([published('leak')]);
    const queuedAtMs = Date.now() - 1_000;
    assert.equal((await hubCommand(hub.dataDir, 'redact', 'leaky/leak')).code, 0);
    assert.match(await publishVersion('edit', 'leak', queuedAtMs), /previous version leak was retracted/);
    assert.match(await publishVersion('next-edit', 'edit', queuedAtMs), /previous version edit was retracted/);
    assert.equal(await publishVersion('correction', 'leak', Date.now() + 1_000), 'stored');
    await publisher.close();
  });

  it('takes a resent version for a duplicate, even if a teammate has since retracted the one before it', async () => {
    const ada = await session((await registerClient(hub, 'resent', 'ada@laptop')).token);
    const bob = await session((await registerClient(hub, 'resent', 'bob@laptop')).token);
    const edit = { ...published('edit'), supersedes: 'first', timestamp: new Date(Date.now() - 1_000).toISOString() };
    await ada.publish([published('first')]);
    const [stored] = await bob.publish([edit]);
    await ada.mark({ mark: 'redacted', reason: '', of: { origin: 'resent', id: 'first' } });
    assert.deepEqual(await bob.publish([edit]), [{ ...stored, duplicate: true }]);
    await Promise.all([ada.close(), bob.close()]);
  });

  it('withholds hidden entries from new and lagging readers until they are unhidden (T16)', async () => {
    const publisher = await session((await registerClient(hub, 'masked')).token);
    const { head } = await publisher.status();
    await publisher.publish([published('m-1'), { ...published('m-2'), type: 'task' }]);
    const reader = await registerClient(hub, 'reader');
    const read = async (): Promise<readonly string[][]> => {
      const paging = await session(reader.token);
      const pages = [{}, { types: ['task'] }, { cursor: head }] as const;
      const got = await Promise.all(pages.map(async (wanted) => (await paging.syncPage(wanted)).entries));
      for (const cursor of [undefined, head]) {
        const listener = await session(reader.token);
        const heard: StoredEntry[] = [];
        let at = 0;
        const { sequence } = await listener.listen(cursor, undefined, ({ entries, cursor: now }) => {
          heard.push(...entries);
          at = now.sequence;
        });
        await until('it has all', () => at === sequence);
        got.push(heard);
        await listener.close();
      }
      await paging.close();
      return got.map((entries) =>
        entries.filter(({ origin, mark }) => origin === 'masked' && mark === undefined).map(({ id }) => id),
      );
    };
    const all = [['m-1', 'm-2'], ['m-2'], ['m-1', 'm-2'], ['m-1', 'm-2'], ['m-1', 'm-2']];
    assert.deepEqual(await read(), all);
    assert.match((await hubCommand(hub.dataDir, 'hide', '--project', 'masked')).stdout, /^Hid 2 entries/);
    assert.deepEqual(
      await read(),
      all.map(() => []),
    );
    assert.match((await hubCommand(hub.dataDir, 'show', '--project', 'masked')).stdout, /^Unhid 2 entries/);
    assert.deepEqual(await read(), all);
    succeeded(await hubCommand(hub.dataDir, 'redact', 'masked/m-2'));
    succeeded(await hubCommand(hub.dataDir, 'show', '--project', 'masked'));
    assert.deepEqual(
      await read(),
      all.map((ids) => ids.filter((id) => id !== 'm-2')),
    );
  });

  it('keeps each acknowledged entry once across a kill -9', async () => {
    const { token } = await registerClient(hub, 'killed');
    const publisher = await session(token);
    const [before] = await publisher.publish([published('k-1')]);
    assert.equal((await hub.kill9()).signal, 'SIGKILL');
    hub = await startHub({ dataDir: hub.dataDir });
    assert.equal(logOf(hub).filter((entry) => entry.id === 'k-1').length, 1);
    const [after] = await (await session(token)).publish([published('k-1')]);
    assert.deepEqual(after, { ...before, duplicate: true });
  });
});
