import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import * as fc from 'fast-check';
import { getExportPath, renderMarkdownExport } from '../../../../../core/client/cache/markdown-export';
import { readProjectCache, getCachePath } from '../../../../../core/client/cache/project-cache';
import { SyncClient } from '../../../../../core/client/cache/sync-client';
import type { SyncOptions } from '../../../../../core/client/cache/sync-connector';
import { Outbox } from '../../../../../core/client/outbox/outbox';
import { readLedger } from '../../../../../core/client/outbox/share-ledger';
import { deleteConnection, requireConnection } from '../../../../../core/client/state/connection-file';
import { selectNewestEntries } from '../../../../../core/machine/cache-db/queries';
import { acquireLock } from '../../../../../core/machine/files/file-lock';
import {
  ENTRY_TYPES,
  type EntryType,
  type PublishedEntry,
  type StoredEntry,
} from '../../../../../core/model/entry/entry';
import type { SyncSnapshot } from '../../../../../core/model/sync/sync-state';
import { useManualClock } from '../../../../support/clocks';
import { FakeHub } from '../../../../support/fake-hub';
import { removeTempDirs, until } from '../../../../support/processes';
import { scaled } from '../../../../support/scale';
import { shareEntry } from '../../../../support/send-entries';
import { makeProject, type TestProject, keepOwn } from '../../../../support/test-project';

let minted = 0;
const entry = (type: EntryType = 'decision', content = 'Use UTC\n\nAlways.'): PublishedEntry => ({
  id: `id-${++minted}`,
  type,
  content: `${content} ${minted}`,
  timestamp: '2026-01-31T09:30:00Z',
});

interface Watched {
  readonly client: SyncClient;
  readonly seen: StoredEntry[];
  readonly said: string[];
  readonly phase: (phase: SyncSnapshot['phase']) => Promise<SyncSnapshot>;
  /** Resolves when the client has caught up with the hub and has an empty outbox. */
  readonly settled: (hub: FakeHub) => Promise<void>;
}

type More = Partial<Pick<SyncOptions, 'random' | 'onChange' | 'exportDelayMs'>>;

function watch({ dir, env }: TestProject, more: More = {}): Watched {
  const seen: StoredEntry[] = [];
  const said: string[] = [];
  const client = new SyncClient({
    projectDir: dir,
    env,
    log: (message) => said.push(message),
    onChange: () => undefined,
    onEntries: (entries) => seen.push(...entries),
    random: () => 0,
    exportDelayMs: 10,
    ...more,
  });
  client.start();
  const phase = (wanted: string): Promise<SyncSnapshot> =>
    until(`phase ${wanted}, now ${client.snapshot().phase}`, () => {
      const now = client.snapshot();
      return now.phase === wanted && now;
    });
  const settled = async (hub: FakeHub): Promise<void> => {
    await until('in step with the hub', () => {
      const { phase: now, cursor, outbox } = client.snapshot();
      const level =
        (cursor?.sequence ?? 0) === hub.log.length && (cursor === undefined || cursor.digest === hub.head.digest);
      return now === 'live' && level && outbox === 0;
    });
  };
  return { client, seen, said, phase, settled };
}

/** Returns the entries that a project can see from other projects, in sequence order. */
async function received({ paths, env }: TestProject): Promise<StoredEntry[]> {
  const fail = (message: string): never => assert.fail(message);
  const found = await readProjectCache(paths, env, fail, (sql, view) => selectNewestEntries(sql, view, true));
  return (found ?? []).map(({ entry: stored }) => stored);
}

/** Picks the log line fields that the local cache stores. */
const mirrored = (entries: readonly StoredEntry[]): readonly object[] =>
  entries.map((stored) => Object.fromEntries(Object.entries(stored).filter(([name]) => name !== 'content_sha256')));

/** Waits until the Markdown export contains exactly the received entries. */
async function assertShown(of: TestProject): Promise<void> {
  const entries = await received(of);
  for (const type of ENTRY_TYPES) {
    const file = getExportPath(of.paths, type).replace(/jsonl$/, 'md');
    const ofType = entries.filter((candidate) => candidate.type === type);
    const text = ofType.length === 0 ? undefined : renderMarkdownExport(type, ofType).toString();
    const shown = (): string | undefined => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : undefined);
    await until(`${file} is up to date`, () => shown() === text);
  }
}

const ids = (entries: readonly { id: string }[]): string[] => entries.map(({ id }) => id);

describe('sync client', () => {
  let hub: FakeHub;
  let project: TestProject;
  let open: Watched[] = [];
  const stopClock = useManualClock();
  const start = (more?: More): Watched => {
    const watched = watch(project, more);
    open.push(watched);
    return watched;
  };

  beforeEach(async () => {
    hub = new FakeHub();
    project = makeProject('alpha');
    await project.connect({ hub_addr: await hub.listen() });
  });
  afterEach(async () => {
    mock.restoreAll();
    await Promise.all(open.map(({ client }) => client.close()));
    open = [];
    await hub.close();
  });
  after(removeTempDirs);

  it('sends nothing to a hub that is too old, and connects by itself after the upgrade', async () => {
    hub.version = '0.12.0';
    await project.connect({ hub_addr: hub.address, guides_machine: 'server' });
    const queued = entry();
    await shareEntry(project.dir, queued, { env: project.env });
    let refusal: SyncSnapshot['lastError'];
    const watched = start({ onChange: ({ lastError }) => (refusal ??= lastError) });
    assert.equal((await until('the hub is refused', () => refusal)).subcode, 'hub_too_old');
    assert.deepEqual(hub.requests, []);
    assert.equal((await requireConnection(project.paths, project.env)).guides_machine, undefined);

    hub.version = '1.0.0';
    await watched.settled(hub);
    assert.deepEqual(ids(hub.log), [queued.id]);
  });

  it('a local entry that arrives during an export does not stay in the export', async () => {
    const exportDir = path.dirname(getExportPath(project.paths, 'decision'));
    hub.append('beta', entry());
    const { settled } = start();
    await settled(hub);
    await assertShown(project);
    const lock = await acquireLock(path.join(exportDir, '.lock'));
    fs.rmSync(path.join(exportDir, '.gitignore'));
    hub.append('beta', entry());
    // The export lists the local entries, writes this file, and then waits for the lock.
    await until('the export has started', () => fs.existsSync(path.join(exportDir, '.gitignore')));
    await new Outbox(project.folder).add([entry()]);
    await until('the hub has the local entry', () => hub.log.length === 3);
    await settled(hub);
    await lock.release();
    await assertShown(project);
  });

  it("an export that waited for a long time, as on a sleeping laptop, doesn't delay the next one", async () => {
    const exportDir = path.dirname(getExportPath(project.paths, 'decision'));
    const lockFile = path.join(exportDir, '.lock');
    const ignoreFile = path.join(exportDir, '.gitignore');
    fs.mkdirSync(exportDir, { recursive: true });
    const lock = await acquireLock(lockFile);
    hub.append('beta', entry());
    const { settled } = start({ exportDelayMs: undefined });
    await settled(hub);
    await until('the export has started', () => fs.existsSync(ignoreFile));
    const now = performance.now.bind(performance);
    mock.method(performance, 'now', () => now() + 3_600_000);
    await lock.release();
    await assertShown(project);
    await until('the export has finished', () => !fs.existsSync(lockFile));
    hub.append('beta', entry());
    await settled(hub);
    await assertShown(project);
  });

  it('saves valid addresses that the hub advertises for the next start, and ignores invalid ones', async () => {
    const other = new FakeHub();
    const named = await other.listen();
    hub.cluster = [hub.address, named, 'ftp://nonsense', 'user:pass@x', named];
    const first = start();
    await first.settled(hub);
    await until('they are kept', async () => {
      const { peers } = await requireConnection(project.paths, project.env);
      return peers?.join() === named;
    });
    await first.client.close();
    await hub.close();
    // The first address no longer works, so the client can connect only if it remembers the second address.
    const second = start();
    await second.phase('live');
    assert.equal(second.client.snapshot().address, named);
    await second.client.close();
    await other.close();
  });

  it('caches entries from other projects, records local ones, and reports each entry once', async () => {
    hub.append('beta', entry(), entry('learning'));
    const own = entry();
    keepOwn(project.paths, own);
    hub.append('alpha', own);
    const { settled, seen } = start();
    await settled(hub);
    hub.append('gamma', entry('task'));
    await settled(hub);
    const others = hub.log.filter(({ origin }) => origin !== 'alpha');
    assert.deepEqual(seen, others);
    assert.deepEqual(await received(project), mirrored(others));
    assert.deepEqual(
      [...(await readLedger(project.folder)).keys()],
      ids(hub.log.filter(({ origin }) => origin === 'alpha')),
    );
  });

  it('removes retracted and hidden entries, and restores unhidden ones', async () => {
    for (let i = 0; i < 20; i++) hub.append('beta', entry());
    const { settled, said, client } = start();
    await settled(hub);
    const [old, ...others] = hub.log;
    const last = others.pop();
    assert.ok(old !== undefined && last !== undefined);
    const archived = async (): Promise<readonly object[]> => received(project);
    assert.deepEqual(await archived(), mirrored(hub.log));
    hub.mark('redacted', old, last);
    await settled(hub);
    assert.deepEqual(await archived(), mirrored(others));
    const kept = [...fs.readFileSync(getCachePath(project.env, await requireConnection(project.paths, project.env)))];
    assert.ok(!Buffer.from(kept).includes(last.content), 'not even in free parts of the file');
    await assertShown(project);
    const hidden = others[1];
    assert.ok(hidden !== undefined);
    hub.mark('hidden', hidden);
    await settled(hub);
    assert.ok(!(await archived()).some((candidate) => (candidate as StoredEntry).id === hidden.id));
    // A retracted entry's content is blank on the next read.
    const blank = (stored: StoredEntry): StoredEntry => ({ ...stored, content: ' '.repeat(stored.content.length) });
    hub.log = hub.log.map((stored) => ([old.id, last.id].includes(stored.id) ? blank(stored) : stored));
    hub.mark('shown', hidden);
    await until('it is there again', async () =>
      (await archived()).some((candidate) => (candidate as StoredEntry).id === hidden.id),
    );
    await settled(hub);
    assert.deepEqual(await archived(), mirrored(others));
    await client.close();
    assert.deepEqual(
      said.filter((line) => line.includes('skipped')),
      [],
    );
  });

  it('reports no error for the queued entries when it reconnects for an unhidden one', async () => {
    hub.append('beta', entry());
    const hidden = hub.log[0] ?? assert.fail();
    hub.mark('hidden', hidden);
    const { settled, said, client } = start();
    await settled(hub);
    const outbox = new Outbox(project.folder);
    // While another process has this lock, the client is in the middle of sending.
    const lock = await acquireLock(outbox.folder.sendLock);
    await outbox.add([entry()]);
    await until('the entry is queued', () => client.snapshot().outbox === 1);

    hub.mark('shown', hidden);
    await until('it is there again', async () => (await received(project)).length === 1);
    assert.deepEqual([client.snapshot().outboxError, said], [undefined, []]);
    await lock.release();
    await settled(hub);
  });

  it('reports no entry twice when entries are unhidden, even after a restart', async () => {
    for (let i = 0; i < 10; i++) hub.append('beta', entry());
    const { settled, seen, client } = start();
    await settled(hub);
    const [hidden] = hub.log;
    assert.ok(hidden);
    hub.mark('hidden', hidden);
    hub.mark('shown', hidden);
    hub.append('beta', entry());
    await settled(hub);
    const told = hub.log.filter(({ mark }) => mark === undefined);
    assert.deepEqual(ids(seen), ids(told));
    assert.deepEqual(await received(project), mirrored(told));
    await client.close();
    hub.mark('shown', hidden);
    const next = start();
    await next.settled(hub);
    assert.deepEqual(next.seen, []);
  });

  it('resumes from its cursor after a restart, without duplicates or gaps', async () => {
    hub.append('beta', entry(), entry());
    const first = start();
    await first.settled(hub);
    await first.client.close();
    hub.append('beta', entry());
    const second = start();
    await second.settled(hub);
    assert.deepEqual(ids(second.seen), ids(hub.log.slice(2)));
    assert.deepEqual(await received(project), mirrored(hub.log));
  });

  it('starts once its files are usable again: automatically after a delay, or immediately on request', async () => {
    for (const [random, isAsked] of [
      [0.1, false],
      [1_000, true],
    ] as const) {
      const { file } = project.folder.outbox;
      fs.rmSync(file, { force: true });
      fs.mkdirSync(file);
      const { phase, client, settled } = start({ random: () => random });
      assert.equal((await phase('stopped')).lastError?.code, 'cannot_create');
      fs.rmdirSync(file);
      if (isAsked) client.flush();
      await settled(hub);
      await client.close();
    }
  });

  it('skips the backoff if it is asked to send during an attempt that then fails, but not during a session', async () => {
    hub.refuseUpgrade = 503;
    const { client, settled, phase } = start({
      random: () => 1_000,
      onChange: (snapshot) => {
        if (snapshot.phase === 'waiting') hub.refuseUpgrade = undefined;
      },
    });
    client.flush();
    await settled(hub);
    client.flush();
    hub.cutAll();
    assert.ok(((await phase('waiting')).retryInMs ?? 0) > 0);
  });

  it('survives a disconnect at every byte that the hub sends', async () => {
    for (let i = 0; i < 5; i++) hub.append('beta', entry());
    for (let bytes = 0, step = scaled(97, 7); bytes < 3_000; bytes += step) {
      hub.cutAfterBytes = bytes;
      const watcher = watch(project);
      await watcher.settled(hub);
      await watcher.client.close();
    }
    assert.deepEqual(await received(project), mirrored(hub.log));
  });

  it('ignores entries that the hub repeats', async () => {
    hub.repeats = true;
    for (let i = 0; i < 7; i++) hub.append('beta', entry());
    const { settled, seen } = start();
    await settled(hub);
    assert.deepEqual(ids(seen), ids(hub.log));
    assert.deepEqual(await received(project), mirrored(hub.log));
  });

  it('sends pending entries, and entries that another process queues while it is connected', async () => {
    const early = entry();
    const late = entry();
    await new Outbox(project.folder).add([early]);
    const { settled, client } = start();
    await settled(hub);
    await new Outbox(project.folder).add([late]);
    await until('sent', () => hub.log.length === 2);
    await settled(hub);
    assert.deepEqual(ids(hub.log), [early.id, late.id]);
    assert.equal(client.snapshot().outbox, 0);
    assert.equal((await readLedger(project.folder)).get(late.id)?.sequence, 2);
  });

  it('honors rate_limited by sending nothing before the retry time', async () => {
    hub.refusals.push({ code: 'rate_limited', retryAfterMs: 400 });
    await new Outbox(project.folder).add([entry()]);
    const { settled } = start();
    await settled(hub);
    const [asked = 0, again = 0, ...more] = hub.published;
    assert.ok(again - asked >= 400 && more.length === 0, `came back after ${Math.round(again - asked)} ms`);
  });

  it('honors rate_limited even if the previous request just changed the outbox', async () => {
    // On a slow disk, many small batches would hold up the hub's next response until the request times out.
    hub.pageEntries = 64;
    hub.refusals.push(undefined, { code: 'rate_limited', retryAfterMs: 1_000 });
    await new Outbox(project.folder).add(Array.from({ length: 65 }, () => entry()));
    const { settled, said } = start();
    await settled(hub);
    const [, asked = 0, again = 0, ...more] = hub.published;
    assert.ok(again - asked >= 1_000 && more.length === 0, `came back after ${Math.round(again - asked)} ms`);
    assert.equal(said.filter((message) => message.includes('1 entry is still queued (rate_limited)')).length, 1);
  });

  it('backs off when the hub rejects requests without a retry time', async () => {
    hub.refusals.push(...Array.from({ length: 50 }, () => ({ code: 'rate_limited', retryAfterMs: 0 }) as const));
    await new Outbox(project.folder).add([entry()]);
    const began = performance.now();
    start({ random: () => 0.5 });
    await until('asked four times', () => hub.publishes >= 4);
    assert.ok(performance.now() - began >= 1_700, 'after 250, 500 and 1,000 ms');
  });

  it('removes a rejected entry from the outbox with its reason, and sends the rest', async () => {
    const good = entry();
    const conflicting = entry();
    hub.append('alpha', { ...conflicting, content: 'something else' });
    await new Outbox(project.folder).add([conflicting, good]);
    const { settled, said } = start();
    await settled(hub);
    const rejected = await new Outbox(project.folder).listRejected();
    assert.deepEqual(
      rejected.map((rejection) => [rejection.entry.id, rejection.error.code]),
      [[conflicting.id, 'id_conflict']],
    );
    assert.ok(said.some((message) => message.includes(conflicting.id)));
    assert.ok(ids(hub.log).includes(good.id));
  });

  it('splits a rejected batch, so that one bad entry does not block the others', async () => {
    hub.refusals.push({ code: 'invalid' }, { code: 'invalid' });
    const waiting = [entry(), entry(), entry()];
    await new Outbox(project.folder).add(waiting);
    const { settled } = start();
    await settled(hub);
    assert.deepEqual(ids(hub.log), ids(waiting.slice(1)));
    assert.deepEqual(
      (await new Outbox(project.folder).listRejected()).map((rejection) => rejection.entry.id),
      [waiting[0]?.id],
    );
  });

  it('reports a hub restore, resyncs, and resends local entries without duplicates', async () => {
    const own = [entry(), entry(), entry()];
    hub.append('beta', entry());
    await new Outbox(project.folder).add(own);
    const { settled, said, seen } = start();
    await settled(hub);
    const before = hub.log.length;
    hub.restore(2);
    hub.append('gamma', entry());
    await until('own entries are back', () => own.every(({ id }) => ids(hub.log).includes(id)));
    await settled(hub);
    assert.equal(new Set(ids(hub.log)).size, hub.log.length);
    assert.equal(hub.log.length, before + 1);
    assert.deepEqual(await received(project), mirrored(hub.log.filter(({ origin }) => origin !== 'alpha')));
    assert.equal(said.filter((message) => message.includes('restored')).length, 1);
    assert.ok(seen.length >= 2);
  });

  it('does not wait for a stale log position when a response arrives after a hub restore', async () => {
    const one = start();
    hub.append('beta', entry('decision'));
    await one.settled(hub);
    hub.append('beta', entry('decision'));
    hub.restore(0);
    await one.settled(hub);
    assert.deepEqual(
      (await received(project)).map(({ id }) => id),
      [],
    );
  });

  it('does not mistake a cluster node that lags behind a local entry for a different history', async () => {
    hub.append('beta', entry('learning'));
    await shareEntry(project.dir, entry('decision'), { env: project.env });
    hub.cluster = [hub.address];
    hub.heldAt = 1;
    const { settled, said, phase } = start();
    await until('it listens', () => hub.listeners === 1);
    hub.holdAt(Infinity);
    await phase('live');
    await settled(hub);
    assert.deepEqual(
      said.filter((message) => message.includes('restored')),
      [],
    );
  });

  it('rejects a different hub with the same address and key, and caches nothing from it', async () => {
    hub.append('beta', entry());
    const { settled, client } = start();
    await settled(hub);
    const before = await received(project);
    hub.cutAll();
    hub.id = '22222222-2222-4222-8222-222222222222';
    hub.restore(0);
    hub.append('gamma', entry());
    await until('it is refused', () => client.snapshot().lastError?.code === 'wrong_hub');
    assert.deepEqual(await received(project), before);
  });

  it("receives only subscribed types, backfills an added type in order, and deletes a removed type's file", async () => {
    const all = ENTRY_TYPES.flatMap((type) => [entry(type), entry(type)]);
    hub.append('beta', ...all);
    const { hub_addr } = { hub_addr: hub.address };
    await project.connect({ hub_addr, types: ['decision'] });
    const { settled } = start();
    await settled(hub);
    const ofTypes = (...types: EntryType[]): StoredEntry[] => hub.log.filter(({ type }) => types.includes(type));
    assert.deepEqual(await received(project), mirrored(ofTypes('decision')));
    await project.connect({ hub_addr, types: ['decision', 'task', 'learning'] });
    await until('filled in', async () => (await received(project)).length === 6);
    hub.append('beta', entry('task'));
    await settled(hub);
    assert.deepEqual(await received(project), mirrored(ofTypes('decision', 'task', 'learning')));
    await project.connect({ hub_addr, types: ['task'] });
    await until('gone', () => !fs.existsSync(getExportPath(project.paths, 'decision')));
    await until('only the tasks are left', async () => (await received(project)).length === ofTypes('task').length);
    assert.deepEqual(await received(project), mirrored(ofTypes('task')));
    await project.connect({ hub_addr, types: [] });
    await until('gone', () => !fs.existsSync(getExportPath(project.paths, 'task')));
    await until('live without a subscription', () => open[0]?.client.snapshot().phase === 'live');
  });

  it('applies project and age filters, and resyncs when they change', async () => {
    const now = Date.now();
    const days = (count: number): string => new Date(now - count * 24 * 3_600_000).toISOString();
    for (const origin of ['beta', 'gamma']) hub.append(origin, entry(), entry('task'));
    hub.log = hub.log.map((stored, at) => ({ ...stored, received_at: days([40, 20, 40, 20][at] ?? 0) }));
    const { hub_addr } = { hub_addr: hub.address };
    const expect = async (fits: (entry: StoredEntry) => boolean, more: object): Promise<void> => {
      await project.connect({ hub_addr, ...more });
      const wanted = (): readonly object[] => mirrored(hub.log.filter(fits));
      const same = async (): Promise<boolean> => JSON.stringify(await received(project)) === JSON.stringify(wanted());
      await until(`the mirror has what ${JSON.stringify(more)} asks for`, same);
      hub.append('beta', entry());
      hub.append('gamma', entry('task'));
      await until('and what comes later', same);
    };
    const { said } = start();
    await expect(() => true, {});
    await expect(({ origin }) => origin === 'gamma', { origins: ['gamma'] });
    await expect(({ received_at }) => received_at >= days(30), { days: 30 });
    await expect(({ origin, received_at }) => origin === 'beta' && received_at >= days(30), {
      origins: ['beta'],
      days: 30,
    });
    await expect(() => true, {});
    assert.deepEqual(said, []);
  });

  it('repairs changed, deleted or planted Markdown export files, and never reads them', async () => {
    hub.append('beta', entry(), entry(), entry('learning'));
    const first = start();
    await first.settled(hub);
    await first.client.close();
    const [decisions, learnings, tasks] = (['decision', 'learning', 'task'] as const).map((type) =>
      getExportPath(project.paths, type),
    ) as [string, string, string];
    const changes = [
      () => fs.appendFileSync(decisions, '{"id":"planted"}\n'),
      () => fs.rmSync(learnings),
      () => fs.writeFileSync(tasks.replace(/jsonl$/, 'md'), 'planted'),
      () => fs.rmSync(path.dirname(decisions), { recursive: true }),
    ];
    for (const change of changes) {
      change();
      const next = start();
      await next.settled(hub);
      assert.deepEqual(await received(project), mirrored(hub.log));
      await assertShown(project);
      assert.deepEqual([fs.existsSync(tasks), next.said], [false, []]);
      await next.client.close();
    }
  });

  it('with two concurrent clients, both report every entry and it is cached once, even after one stops', async () => {
    hub.append('beta', entry());
    const first = start();
    const second = start();
    for (let round = 0; round < 3; round++) {
      await Promise.all([first.settled(hub), second.settled(hub)]);
      hub.append('beta', entry());
    }
    await Promise.all([first.settled(hub), second.settled(hub)]);
    assert.deepEqual(await received(project), mirrored(hub.log));
    for (const { seen } of [first, second]) assert.equal(new Set(ids(seen)).size, seen.length);
    await first.client.close();
    hub.append('beta', entry());
    await second.settled(hub);
    assert.deepEqual(await received(project), mirrored(hub.log));
  });

  it('rebuilds a cache file from the hub if it is deleted or corrupted while in use', async () => {
    hub.append('beta', entry(), entry());
    const { settled } = start();
    await settled(hub);
    const file = getCachePath(project.env, await requireConnection(project.paths, project.env));
    for (const harm of [() => fs.rmSync(file), () => fs.writeFileSync(file, 'x'.repeat(9_000))]) {
      harm();
      hub.append('beta', entry());
      // Let the sync client read first, because only the first reader to hit the corruption is notified.
      await settled(hub);
      assert.deepEqual(await received(project), mirrored(hub.log));
    }
  });

  it("after a rename, treats entries that are not in the project's files as entries from other projects", async () => {
    hub.append('alpha', entry());
    hub.append('beta', entry());
    const first = start();
    await first.settled(hub);
    await first.client.close();
    await project.connect({ hub_addr: hub.address, project: 'beta' });
    await start().settled(hub);
    assert.deepEqual(
      (await received(project)).map(({ origin }) => origin),
      ['alpha', 'beta'],
    );
  });

  it('drops a half-open connection within the heartbeat timeout and reconnects (FM-11)', async () => {
    // This interval is shorter than the default, so the test also shows that the client uses the hub's.
    hub.heartbeatMs = 6_000;
    const clock = stopClock();
    const { settled, seen } = start();
    await settled(hub);
    hub.freeze();
    hub.append('beta', entry());
    await clock.advance(hub.heartbeatMs);
    assert.deepEqual(seen, []);
    await clock.advance(hub.heartbeatMs);
    await settled(hub);
    assert.deepEqual(ids(seen), ids(hub.log));
  });

  it('stays connected to an idle hub that responds to pings', async () => {
    const clock = stopClock();
    const phases: string[] = [];
    const { settled, client } = start({ onChange: ({ phase }) => phases.push(phase) });
    await settled(hub);
    for (let second = 0; second < 120; second++) {
      await clock.advance(1_000);
      // Let the ping and its response cross the loopback connection.
      await new Promise(setImmediate);
    }
    assert.ok(!phases.includes('waiting'), phases.join());
    assert.equal(client.snapshot().lastError, undefined);
    assert.equal(hub.sessions, 1);
  });

  it('stops permanently when the token is revoked, and reports what to do', async () => {
    const { settled, phase, client } = start();
    await settled(hub);
    hub.closeAll(4401);
    const { lastError } = await phase('stopped');
    assert.equal(lastError?.code, 'unauthenticated');
    assert.match(lastError.message, /register/);
    assert.equal(client.snapshot().retryInMs, undefined);
  });

  it('stops with instructions when not connected, and detects a later registration', async () => {
    await deleteConnection(project.paths, project.env);
    const { phase, settled } = start();
    assert.equal((await phase('stopped')).lastError?.code, 'config');
    await project.connect({ hub_addr: hub.address });
    await settled(hub);
  });

  describe('any interleaving of entries, shares, disconnects, hub and client restarts, backups and duplicates', () => {
    const act = fc.oneof(
      { weight: 6, arbitrary: fc.record({ kind: fc.constant('others'), type: fc.constantFrom(...ENTRY_TYPES) }) },
      { weight: 4, arbitrary: fc.record({ kind: fc.constant('share'), type: fc.constantFrom(...ENTRY_TYPES) }) },
      { weight: 2, arbitrary: fc.record({ kind: fc.constant('cut') }) },
      { weight: 2, arbitrary: fc.record({ kind: fc.constant('cutAfter'), bytes: fc.nat(3_000) }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('restore'), lost: fc.integer({ min: 1, max: 4 }) }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('repeat') }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('life') }) },
      { weight: 2, arbitrary: fc.record({ kind: fc.constant('settle') }) },
      {
        weight: 1,
        arbitrary: fc.record({
          kind: fc.constant('types'),
          types: fc.uniqueArray(fc.constantFrom(...ENTRY_TYPES), { minLength: 1 }),
        }),
      },
    );

    it('the cache converges to the hub for subscribed types, and every local entry is on the hub once', async function () {
      this.timeout(scaled(120_000, 1_200_000));
      await fc.assert(
        fc.property(fc.array(act, { maxLength: 25 }), async (acts) => {
          const theHub = new FakeHub();
          const its = makeProject('alpha');
          const hub_addr = await theHub.listen();
          await its.connect({ hub_addr });
          let types: readonly EntryType[] = ENTRY_TYPES;
          let now = watch(its);
          const shared = new Map<string, PublishedEntry>();
          try {
            for (const step of acts as readonly ({ kind: string } & Record<string, unknown>)[]) {
              if (step.kind === 'others') theHub.append('beta', entry(step['type'] as EntryType));
              if (step.kind === 'share') {
                const mine = entry(step['type'] as EntryType);
                shared.set(mine.id, mine);
                await new Outbox(its.folder).add([mine]);
              }
              if (step.kind === 'cut') theHub.cutAll();
              if (step.kind === 'cutAfter') theHub.cutAfterBytes = step['bytes'] as number;
              if (step.kind === 'restore') theHub.restore(Math.max(0, theHub.log.length - (step['lost'] as number)));
              if (step.kind === 'repeat') theHub.repeats = !theHub.repeats;
              if (step.kind === 'life') {
                await now.client.close();
                now = watch(its);
              }
              if (step.kind === 'settle') await now.settled(theHub);
              if (step.kind === 'types') {
                types = step['types'] as EntryType[];
                await its.connect({ hub_addr, types: [...types] });
              }
            }
            theHub.cutAfterBytes = undefined;
            // A file watcher may be slow to report a subscription change, but a new client always reads the current
            // subscription.
            await now.client.close();
            now = watch(its);
            await now.settled(theHub);
            await until('own entries are on the hub', () =>
              [...shared.keys()].every((id) => theHub.log.some((line) => line.id === id)),
            );
            await now.settled(theHub);
            const wanted = theHub.log.filter(({ origin, type }) => origin !== 'alpha' && types.includes(type));
            assert.deepEqual(await received(its), mirrored(wanted));
            await assertShown(its);
            assert.equal(new Set(ids(theHub.log)).size, theHub.log.length);
            for (const [id, mine] of shared) {
              const stored = theHub.log.filter((line) => line.id === id);
              assert.deepEqual([stored.length, stored[0]?.content, stored[0]?.origin], [1, mine.content, 'alpha']);
            }
            assert.deepEqual(await new Outbox(its.folder).listRejected(), []);
          } finally {
            await now.client.close();
            await theHub.close();
          }
        }),
        { numRuns: scaled(12, 1_000) },
      );
    });
  });

  it('sharing stores an entry on the hub and its sequence number in the ledger, and is idempotent', async () => {
    const mine = entry();
    const outcome = await shareEntry(project.dir, mine, { env: project.env });
    assert.deepEqual(outcome, { kind: 'shared', id: mine.id, sequence: 1, duplicate: false });
    const again = await shareEntry(project.dir, mine, { env: project.env });
    assert.deepEqual(again, { kind: 'shared', id: mine.id, sequence: 1, duplicate: true });
    assert.equal(await new Outbox(project.folder).count(), 0);
  });
});
