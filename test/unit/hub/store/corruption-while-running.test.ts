/**
 * Tests corruption in a running hub. A hub that starts from a checkpoint reads the end of the log first and verifies
 * the rest in the background. Corrupt lines are never served.
 */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { Disk } from '../../../../hub/data-dir/disk';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { formatAlert } from '../../../../hub/monitoring/alerts';
import { entry, publish } from '../../../support/entries';
import { until } from '../../../support/processes';
import { seeded, SimulatedDisk } from '../../../support/simulated-disk';

const FOLDER = '/srv/data';
const LOG = `${FOLDER}/entries.jsonl`;
/** Enough entries for the background check to need several slices. */
const ENTRIES = 3000;

interface Reads {
  readonly disk: Disk;
  /** Positions at which the log was read, in order. */
  readonly at: { readonly position: number; readonly length: number }[];
}

/** Wraps the disk to record where the log is read. */
function noting(disk: SimulatedDisk): Reads {
  const at: { position: number; length: number }[] = [];
  const noted: Disk = {
    open: async (path, mode) => {
      const file = await disk.open(path, mode);
      if (!path.endsWith('entries.jsonl')) return file;
      return {
        ...file,
        read: (into, position) => {
          at.push({ position, length: into.length });
          return file.read(into, position);
        },
      };
    },
    stat: disk.stat,
    list: disk.list,
    makeFolder: disk.makeFolder,
    rename: disk.rename,
    remove: disk.remove,
    syncFolder: disk.syncFolder,
  };
  return { disk: noted, at };
}

async function open(disk: Disk, warnings: string[] = []): Promise<LogEngine> {
  return openFileEngine({
    folder: FOLDER,
    disk,
    warn: (message) => warnings.push(message),
    scheduler: () => () => undefined,
    fullVerifyBytes: 0,
  });
}

async function filled(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk(undefined, seeded(1));
  disk.poke('/srv', 'folder');
  const engine = await open(disk);
  for (let i = 0; i < ENTRIES; i += 100) {
    await engine.propose(publish(...Array.from({ length: 100 }, (_, n) => entry(`e-${i + n}`))));
  }
  await engine.close();
  return disk;
}

/** Changes one letter of an entry's title directly in the log file, even if a hub has the file open. */
async function damage(disk: SimulatedDisk, id: string): Promise<void> {
  const at = Buffer.from(disk.peek(LOG) ?? []).indexOf(`Title of ${id}\\n`);
  assert.ok(at > 0);
  const file = await disk.open(LOG, 'update');
  await file.write(Buffer.from('X'), at);
  await file.close();
}

async function damagedRange(work: Promise<unknown>): Promise<void> {
  const error = await work.catch((thrown: unknown) => thrown);
  assert.ok(error instanceof HubError);
  assert.equal(error.code, 'store_failed');
  assert.match(
    error.message,
    /entries\.jsonl is corrupt \(lines \d+ to \d+ at bytes \d+ to \d+.*ctx hub repair --quarantine/,
  );
}

describe('starting from a checkpoint', () => {
  it('reads the tail before serving, and the rest once in the background', async () => {
    const disk = await filled();
    const size = disk.peek(LOG)?.length ?? 0;
    const { disk: noted, at } = noting(disk);
    const opened = await open(noted);
    const first = at[0]?.position ?? 0;
    assert.ok(first > size * 0.95, `first the last lines, not byte ${first} of ${size}`);
    const [last] = await opened.readAfter(ENTRIES - 1, 1);
    assert.equal(last?.sequence, ENTRIES);
    await until('the rest is read', () => at.some(({ position }) => position === 0));
    await until('up to its end', () => at.some(({ position, length }) => position > 0 && position + length >= size));
    assert.deepEqual(opened.alerts(), []);
    await opened.close();
  });

  it('never serves a corrupt range that the background check has not reached yet', async () => {
    const disk = await filled();
    await damage(disk, 'e-2500');
    const warnings: string[] = [];
    const opened = await open(disk, warnings);
    await damagedRange(opened.readAfter(2500, 100));
    assert.equal(opened.alerts().length, 1);
    assert.equal(warnings.length, 1);
    await opened.close();
  });

  it('finds corruption in the background and reports it once', async () => {
    const disk = await filled();
    await damage(disk, 'e-1200');
    const warnings: string[] = [];
    const opened = await open(disk, warnings);
    await until('the damage is found', () => opened.alerts().length > 0);
    assert.match(
      opened.alerts().map(formatAlert).join(),
      /lines \d+ to \d+ .*the data changed after the hub verified it/,
    );
    assert.deepEqual(warnings, opened.alerts().map(formatAlert));
    await damagedRange(opened.readAfter(1200, 100));
    const before = await opened.readAfter(0, 1000);
    assert.equal(before[0]?.sequence, 1);
    assert.equal((await opened.readAfter(2000, 100))[0]?.sequence, 2001);
    await opened.close();
  });

  it('fails on a corrupt tail, like any other start', async () => {
    const disk = await filled();
    await damage(disk, `e-${ENTRIES - 1}`);
    await assert.rejects(open(disk), /line 3000 at byte \d+: its content does not match its hash/);
  });

  it('ignores a checkpoint from a longer, different or modified log', async () => {
    const disk = await filled();
    const { disk: noted, at } = noting(disk);
    const index = disk.peek(`${FOLDER}/entries.index`) ?? new Uint8Array(0);
    const changed = Buffer.from(index);
    changed[changed.length - 1] = (changed.at(-1) ?? 0) ^ 1;
    disk.poke(`${FOLDER}/entries.index`, changed);
    const opened = await open(noted);
    assert.ok(
      at.some(({ position }) => position === 0),
      'the whole log was read',
    );
    const again = await opened.propose(publish(entry('e-7')));
    assert.deepEqual(again, { kind: 'published', entries: [{ kind: 'duplicate', id: 'e-7', sequence: 8 }] });
    await opened.close();
  });
});

describe('corruption in a running hub', () => {
  it('is detected on the next read: other ranges and writes still work, but the next start fails', async () => {
    const disk = await filled();
    const warnings: string[] = [];
    const opened = await open(disk, warnings);
    await until('all is verified', async () => {
      await new Promise((resolve) => setImmediate(resolve));
      return (await opened.readAfter(0, Infinity)).length === ENTRIES;
    });
    await damage(disk, 'e-640');
    const page = await opened.readAfter(0, Infinity);
    assert.ok(page.length > 500 && page.length <= 640, `the page ends before the damage: ${page.length}`);
    await damagedRange(opened.readAfter(640, 100));
    await damagedRange(opened.readAfter(640, 100));
    assert.equal(opened.alerts().length, 1);
    assert.deepEqual(warnings, opened.alerts().map(formatAlert));
    assert.equal((await opened.readAfter(1000, 1))[0]?.sequence, 1001);
    const stored = await opened.propose(publish(entry('new')));
    assert.deepEqual(stored, { kind: 'published', entries: [{ kind: 'stored', id: 'new', sequence: ENTRIES + 1 }] });
    // The hub can't tell whether this is the same entry, so it neither stores the entry again nor reports a duplicate.
    const unsure = await opened.propose(publish(entry('e-640')));
    assert.ok(unsure.kind === 'published' && unsure.entries[0]?.kind === 'refused');
    assert.equal(unsure.entries[0].error.code, 'store_failed');
    await opened.close();
    assert.equal(disk.peek(`${FOLDER}/entries.index`), undefined, 'the checkpoint is gone');
    await assert.rejects(open(disk), /line 641 at byte \d+: its content does not match its hash/);
  });

  it('a log truncated while the hub runs is treated as corrupt, not as shorter', async () => {
    const disk = await filled();
    const opened = await open(disk);
    const file = await disk.open(LOG, 'update');
    await file.truncate(1000);
    await file.close();
    await assert.rejects(opened.readAfter(2000, 1), { code: 'store_failed' });
    await opened.close();
  });
});
