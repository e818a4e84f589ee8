/**
 * Crash-point tests for offline operations on a data directory: repair, backup and truncating a torn tail (FM-22,
 * FM-25, FM-29).
 */

import assert from 'node:assert/strict';
import { HubError } from '../../../core/base/errors';
import type { Disk, DiskFile, OpenMode } from '../../../hub/data-dir/disk';
import { backUpData, backUpLines } from '../../../hub/store/backup';
import { inspectDataDirectory } from '../../../hub/store/integrity/diagnose';
import type { LogLine } from '../../../hub/store/log-reader';
import { entry, publish } from '../../support/entries';
import type { SimulatedDisk } from '../../support/simulated-disk';
import { atEachOperation } from './crash-points';
import {
  diskWith,
  FILES,
  FOLDER,
  linesOf,
  NO_BYTES,
  openOn,
  quarantine,
  refusal,
  stoppedStore,
  textOf,
} from './stopped-stores';

const MAX_MS = 120_000;

/** Opens the store and returns its content. */
async function served(disk: SimulatedDisk): Promise<readonly string[]> {
  const opened = await openOn(disk);
  const lines = await opened.readAfter(0, Infinity);
  await opened.close();
  return lines.map(({ bytes }) => textOf(bytes));
}

const saved = (disk: SimulatedDisk, part: string): string =>
  disk.files.map((name) => (name.includes(part) ? textOf(disk.peek(name)) : '')).join('');

describe('repair, backup and startup crash points', () => {
  it('repair --quarantine: keeps valid and quarantined lines, and finishes when run again', async function () {
    this.timeout(MAX_MS);
    const files = await stoppedStore(12);
    const lines = linesOf(files);
    const changed = lines[9]?.replace('Title', 'Totle') ?? '';
    const bad = lines.with(3, 'garbage').with(9, changed).toSpliced(6, 1);
    const damaged = new Map([...files, [FILES.entries, Buffer.from(`${bad.join('\n')}\n`)]]);
    const good = lines.filter((_, i) => i !== 3 && i !== 6 && i !== 9);
    const happened = await atEachOperation({
      files: damaged,
      work: quarantine,
      check: async (disk, finished) => {
        const before = await refusal(disk);
        assert.ok(!finished || before === undefined, `repaired, and refused: ${before?.message}`);
        if (!finished) await quarantine(disk);
        assert.deepEqual(await served(disk), good);
        for (const moved of ['garbage\n', `${changed}\n`]) assert.ok(saved(disk, 'quarantine').includes(moved));
        const { gaps } = JSON.parse(textOf(disk.peek(FILES.meta))) as { gaps: { first: number; last: number }[] };
        assert.deepEqual(
          gaps.map(({ first, last }) => [first, last]),
          [
            [4, 4],
            [7, 7],
            [10, 10],
          ],
        );
        assert.deepEqual((await inspectDataDirectory({ disk, folder: FOLDER })).problems, []);
      },
    });
    assert.ok(happened >= 100, `${happened} faults`);
  });

  it('redact: succeeds only once the content is erased from every file, and resumes on restart', async function () {
    this.timeout(MAX_MS);
    const secret = entry('e-4', { content: `Title of 4\n\n${'A long secret. '.repeat(90)}end` });
    const running = diskWith(new Map());
    const engine = await openOn(running);
    for (const id of ['e-1', 'e-2', 'e-3']) await engine.propose(publish(entry(id)));
    await engine.propose(publish(secret, entry('e-5')));
    await engine.close();
    const files = new Map(running.files.map((name) => [name, running.peek(name) ?? NO_BYTES]));
    // Put two copies of the entry in other files: one complete and one torn.
    files.set(`${FILES.entries}.rejected`, Buffer.from(`${JSON.stringify({ ...secret, reason: 'x' })}\n`));
    files.set(`${FILES.entries}.partial-1`, Buffer.from(linesOf(files)[3]?.slice(0, 300) ?? ''));
    const { origin, client, timestamp, type, id } = secret;
    const mark = { kind: 'redacted', origin, type, ids: [id] } as const;
    const happened = await atEachOperation({
      files,
      work: async (disk) => {
        const opened = await openOn(disk);
        const result = await opened.propose({
          kind: 'mark',
          mark: { id: 'm-1', content: 'Why', origin, client, timestamp, mark },
        });
        assert.equal(result.kind, 'marked');
        if (!disk.isDead) assert.doesNotMatch(textOf(disk.peek(FILES.entries)), /secret/, 'before the answer');
        await opened.close();
      },
      check: async (disk, finished) => {
        const lines = await served(disk);
        const isMarked = lines.some((line) => line.includes('"type":"mark"'));
        assert.ok(isMarked || !finished, 'a mark that was answered is there');
        assert.equal(lines.length, isMarked ? 6 : 5);
        const left = disk.files.filter((name) => textOf(disk.peek(name)).includes('secret'));
        assert.deepEqual(left.length > 0, !isMarked, left.join());
        assert.deepEqual((await inspectDataDirectory({ disk, folder: FOLDER })).problems, []);
      },
    });
    assert.ok(happened >= 50, `${happened} faults`);
  });

  it('backup: is either complete and verified or unusable, and never changes the original', async function () {
    this.timeout(MAX_MS);
    const files = await stoppedStore(12);
    const target = '/srv/copy';
    const { watermark } = JSON.parse(textOf(files.get(FILES.meta))) as {
      watermark: { sequence: number; length: number; digest: string };
    };
    const happened = await atEachOperation({
      files,
      work: async (disk) => {
        await backUpData({ disk, folder: FOLDER, target, watermark });
      },
      check: async (disk, finished) => {
        const isThere = disk.peek(`${target}/meta.json`) !== undefined;
        assert.ok(isThere || !finished, 'a backup that was reported is there');
        if (isThere) {
          assert.deepEqual((await inspectDataDirectory({ disk, folder: target })).problems, []);
          assert.equal(textOf(disk.peek(`${target}/entries.jsonl`)), textOf(files.get(FILES.entries)));
        }
        assert.deepEqual(await served(disk), linesOf(files));
      },
    });
    assert.ok(happened >= 50, `${happened} faults`);
  });

  it('backup: omits content that is redacted during the copy', async function () {
    this.timeout(MAX_MS);
    const files = await stoppedStore(5);
    const target = '/srv/copy';
    const { origin, client, timestamp, type, id } = entry('e-3');
    const about = { kind: 'redacted', origin, type, ids: [id] } as const;
    const mark = { id: 'm-1', content: 'Why', origin, client, timestamp, mark: about };
    for (let at = 0, isOver = false; !isOver; at++) {
      const disk = diskWith(files);
      const engine = await openOn(disk);
      let opened = 0;
      // Redact the entry just before the backup opens its next file.
      const open = async (file: string, mode: OpenMode): Promise<DiskFile> => {
        if (opened++ === at) assert.equal((await engine.propose({ kind: 'mark', mark })).kind, 'marked');
        return disk.open(file, mode);
      };
      await backUpData({
        disk: Object.assign(Object.create(disk) as Disk, { open }),
        folder: FOLDER,
        target,
        watermark: engine.durableEnd(),
      });
      // The last file is meta.json.
      isOver = opened === at + 1;
      assert.equal(textOf(disk.peek(`${target}/entries.jsonl`)).includes('Title of 3'), isOver, `file ${at}`);
      assert.deepEqual((await inspectDataDirectory({ disk, folder: target })).problems, []);
      await engine.close();
    }
  });

  it('database backup: omits content that is redacted after it was read', async () => {
    const disk = diskWith(await stoppedStore(5));
    const engine = await openOn(disk);
    const { origin, client, timestamp, type, id } = entry('e-3');
    const about = { kind: 'redacted', origin, type, ids: [id] } as const;
    async function* lines(): AsyncGenerator<readonly LogLine[]> {
      yield await engine.readAfter(0, Infinity);
      await engine.propose({
        kind: 'mark',
        mark: { id: 'm-1', content: 'Why', origin, client, timestamp, mark: about },
      });
    }
    const { hubId, clients, marks } = engine;
    const to = { disk, target: '/srv/copy', key: undefined, now: new Date(0) };
    await backUpLines({ ...to, format: 3, hubId, clients: clients.table, lines: lines(), marks });
    assert.doesNotMatch(textOf(disk.peek('/srv/copy/entries.jsonl')), /Title of 3/);
    await engine.close();
  });

  it('backup: deletes the partial copy after a nonfatal disk error', async () => {
    const files = await stoppedStore(3);
    const { watermark } = JSON.parse(textOf(files.get(FILES.meta))) as {
      watermark: { sequence: number; length: number; digest: string };
    };
    const target = '/srv/copy';
    for (const what of ['eio', 'enospc'] as const) {
      for (let at = 2; at < 8; at++) {
        const disk = diskWith(files);
        disk.restart({ at, what });
        const failed = await backUpData({ disk, folder: FOLDER, target, watermark }).catch((e: unknown) => e);
        if (disk.happened.length === 0) continue;
        assert.ok(failed instanceof HubError, `${what} at ${at}`);
        assert.deepEqual(
          disk.files.filter((name) => name.startsWith(target)),
          [],
          `${what} at ${at}`,
        );
      }
    }
  });

  it('startup: truncates a torn tail only after saving it', async function () {
    this.timeout(MAX_MS);
    const running = diskWith(new Map());
    const engine = await openOn(running);
    for (let i = 0; i < 5; i++) await engine.propose(publish(entry(`e-${i}`)));
    const files = new Map(running.files.map((name) => [name, running.peek(name) ?? NO_BYTES]));
    const lines = linesOf(files);
    const tail = `${lines[4]?.slice(0, 150)}\0\0\0\0`;
    const torn = new Map([...files, [FILES.entries, Buffer.from(`${lines.join('\n')}\n${tail}`)]]);
    const happened = await atEachOperation({
      files: torn,
      work: async (disk) => (await openOn(disk)).close(),
      check: async (disk) => {
        assert.deepEqual(await served(disk), lines);
        assert.ok(saved(disk, 'partial-').includes(tail), 'the tail is kept');
      },
    });
    assert.ok(happened >= 50, `${happened} faults`);
  });
});
