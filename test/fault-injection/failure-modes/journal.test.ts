/**
 * FM-37, client side: a collector's journal stores every entry as a complete line, resumes after any interruption, and
 * can be imported into a hub.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { entryKey, type StoredEntry } from '../../../core/model/entry/entry';
import { hubCommand, logEntries, logFile, startInCopy } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, tempDir, until, type Running } from '../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../support/projects';
import { scaled } from '../../support/scale';

const TYPES = ['decision', 'learning', 'convention', 'task'] as const;

describe('FM-37: journal', function () {
  this.timeout(scaled(180_000, 1_200_000));
  let hub: HubProcess;
  let collector: CliProject;
  let journal: string;
  let minted: number;

  beforeEach(async () => {
    hub = await startHub();
    collector = await newProject('collector');
    await connect(collector, hub);
    journal = path.join(tempDir('ctx-journal'), 'journal.jsonl');
    minted = 0;
  });
  afterEach(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function publish(project: string, count: number, given?: string): Promise<void> {
    const { token } = await registerClient(hub, project);
    const session = await openSession({ address: hub.address, token });
    try {
      for (let i = 0; i < count; i++) {
        const id = given ?? `${project}-${++minted}`;
        const type = TYPES[minted % 4] ?? 'task';
        const meta = { display_name: 'Ada', tool: 'test' };
        const content = `Title of ${id}\n\nBody with "quotes" and \u2028.`;
        await session.publish([{ id, type, content, timestamp: '2026-01-31T09:30:00+01:00', meta }]);
      }
    } finally {
      await session.close();
    }
  }

  const listen = (): Running => collector.start(['connection', 'listen', '--journal', journal]);
  const lines = (): string[] =>
    fs.existsSync(journal) ? fs.readFileSync(journal, 'utf8').split('\n').slice(0, -1) : [];
  const kept = (): StoredEntry[] => lines().map((line) => JSON.parse(line) as StoredEntry);
  const complete = (): Promise<unknown> =>
    until('the journal is the log', () => lines().length >= logEntries(hub.dataDir).length, 30_000);
  async function ended(listener: Running): Promise<void> {
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
  }

  it('records the exact log lines of every type and project, regardless of subscriptions', async () => {
    succeeded(await collector.ctx(['connection', 'subscribe', 'decision']));
    await publish('alpha', 6);
    const listener = listen();
    await publish('beta', 6);
    await publish('collector', 2);
    await complete();
    await ended(listener);
    assert.deepEqual(kept(), logEntries(hub.dataDir));
    assert.equal(fs.statSync(journal).mode & 0o077, 0);
  });

  it('resumes without duplicates after repeated kill -9 and a torn last line, and can be imported in full', async () => {
    const rounds = scaled(3, 60);
    let killed = 0;
    for (let round = 0; round < rounds; round++) {
      const listener = listen();
      const before = lines().length;
      await Promise.all([
        publish('alpha', 8),
        until('some are kept', () => lines().length > before + (round % 8), 30_000),
      ]);
      listener.process.kill('SIGKILL');
      if ((await listener.finished).signal === 'SIGKILL') killed++;
      fs.appendFileSync(journal, '{"id":"torn","type":"deci');
    }
    assert.equal(killed, rounds);
    const listener = listen();
    await publish('beta', 1);
    await complete();
    await ended(listener);
    const before = logEntries(hub.dataDir);
    assert.deepEqual(kept(), before);

    const fresh = await startHub();
    const imported = await hubCommand(fresh.dataDir, 'import', journal, '--json');
    assert.equal(imported.code, 0, imported.stderr);
    const facts = (entries: readonly StoredEntry[]): unknown[] =>
      entries.map(({ id, type, content, origin, client, timestamp, meta }) => ({
        id,
        type,
        content,
        origin,
        client,
        timestamp,
        meta,
      }));
    assert.deepEqual(facts(logEntries(fresh.dataDir)), facts(before));
    await fresh.kill9();
  });

  it('resumes a journal that is far too large to read into memory', async () => {
    await publish('alpha', 2);
    const first = listen();
    await complete();
    await ended(first);
    const before = fs.readFileSync(journal);
    // Enlarge the journal by adding padding at the start, so that the end of the file is unchanged. The padding is
    // sparse and uses no disk space.
    const years = 300 * 1024 * 1024;
    fs.truncateSync(journal, 0);
    fs.truncateSync(journal, years);
    fs.appendFileSync(journal, `\n${before.toString('utf8')}`);
    const { size } = fs.statSync(journal);
    const second = listen();
    await publish('alpha', 1);
    const added = fs.readFileSync(logFile(hub.dataDir)).subarray(before.length);
    await until('it is kept', () => fs.statSync(journal).size === size + added.length, 30_000);
    await ended(second);
    const end = Buffer.alloc(added.length);
    const fd = fs.openSync(journal, 'r');
    fs.readSync(fd, end, 0, end.length, size);
    fs.closeSync(fd);
    assert.deepEqual(end, added);
  });

  it('keeps entries that a restored hub lost, and does not duplicate those it sends again', async () => {
    const listener = listen();
    await publish('alpha', 4);
    await complete();
    const backup = path.join(tempDir('ctx-backup'), 'copy');
    const { port } = hub;
    const copied = await hubCommand(hub.dataDir, 'backup', backup);
    assert.equal(copied.code, 0, copied.stderr);
    await publish('alpha', 3);
    await complete();
    await hub.kill9();
    hub = await startInCopy({ dataDir: backup, args: ['--port', String(port)] });
    await listener.says(/The hub was restored/, 40_000);
    await publish('beta', 1);
    // IDs are unique only within a project.
    await publish('beta', 1, 'alpha-1');
    await until('the new ones are kept', () => lines().length === 9, 30_000);
    await ended(listener);
    // Listen again from the same position, to check that a restart doesn't cause duplicates either.
    const again = listen();
    await publish('beta', 1);
    await until('the newest is kept', () => lines().length === 10, 30_000);
    await ended(again);
    const ids = kept().map(entryKey);
    assert.equal(new Set(ids).size, ids.length);
    assert.equal((await hubCommand(hub.dataDir, 'import', journal, '--json')).code, 0);
    assert.deepEqual(logEntries(hub.dataDir).map(entryKey).toSorted(), ids.toSorted());
  });

  it('exits with 73 if another collector has the journal, and with 65 if the file is not a journal, leaving it unchanged', async () => {
    const listener = listen();
    await publish('alpha', 1);
    await complete();
    const second = await collector.ctx(['connection', 'listen', '--journal', journal]);
    assert.equal(second.code, 73, second.stderr);
    assert.match(second.stderr, /journal/);
    await ended(listener);
    const other = path.join(path.dirname(journal), 'notes.txt');
    fs.writeFileSync(other, 'my notes\n');
    const refused = await collector.ctx(['connection', 'listen', '--journal', other]);
    assert.equal(refused.code, 65, refused.stderr);
    assert.equal(fs.readFileSync(other, 'utf8'), 'my notes\n');
  });
});
