/** Tests that reading many lines one by one costs about as much as reading them together. */

import assert from 'node:assert/strict';
import type { Disk } from '../../../../hub/data-dir/disk';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { ProjectLines } from '../../../../hub/engine/project-lines';
import { parseStoredEntry } from '../../../../hub/store/log-reader';
import { entry, publish } from '../../../support/entries';
import { seeded, SimulatedDisk } from '../../../support/simulated-disk';

const FOLDER = '/srv/data';
const COUNT = 1000;
const ENTRIES = Array.from({ length: COUNT }, (_, index) => entry(`e-${index}`));

describe('reading scattered lines', () => {
  let engine: LogEngine;
  let readBytes = 0;

  function countReads(disk: Disk): Disk {
    const open: Disk['open'] = async (path, mode) => {
      const file = await disk.open(path, mode);
      const read: typeof file.read = (buffer, position) => {
        readBytes += buffer.length;
        return file.read(buffer, position);
      };
      return { ...file, read };
    };
    return { ...disk, open };
  }

  function mark(id: string, kind: 'outdated' | 'redacted'): Promise<unknown> {
    const { origin, type, client, timestamp } = entry(id);
    const line = { id: `${kind}-${id}`, origin, client, timestamp, content: kind };
    return engine.propose({ kind: 'mark', mark: { ...line, mark: { kind, origin, type, ids: [id] } } });
  }

  function assertReadOnce(): void {
    const logBytes = engine.durableEnd().length;
    assert.ok(readBytes > 0 && readBytes <= logBytes, `read ${readBytes} bytes of a log with ${logBytes}`);
  }

  beforeEach(async () => {
    const disk = new SimulatedDisk(undefined, seeded(1));
    disk.poke('/srv', 'folder');
    engine = await openFileEngine({ folder: FOLDER, disk: countReads(disk), warn: () => undefined });
    await engine.propose(publish(...ENTRIES));
    readBytes = 0;
  });
  afterEach(() => engine.close());

  it('reads the log once for all marks', async () => {
    await Promise.all(ENTRIES.map(({ id }) => mark(id, 'outdated')));
    readBytes = 0;
    assert.equal((await engine.marks()).length, COUNT);
    assertReadOnce();
  });

  it('reads the log once to find every version, newest first', async () => {
    for (const version of ENTRIES.toReversed()) assert.equal((await engine.find(version))?.id, version.id);
    assertReadOnce();
  });

  it('reads the log once for a batch of duplicates', async () => {
    await engine.propose(publish(...ENTRIES));
    assertReadOnce();
  });

  it("reads the log once for a project's versions", async () => {
    const projectLines = new ProjectLines(engine);
    const { origin } = entry('e-0');
    const counts = await projectLines.count(origin);
    readBytes = 0;
    const ids: string[] = [];
    for await (const { id } of projectLines.listVersions(origin, counts)) ids.push(id);
    assert.deepEqual(
      ids,
      ENTRIES.map(({ id }) => id),
    );
    assertReadOnce();
  });

  it('finds a line that was added after its neighbor was read', async () => {
    await engine.find(entry(`e-${COUNT - 1}`));
    await engine.propose(publish(entry('new')));
    assert.equal((await engine.find(entry('new')))?.sequence, COUNT + 1);
  });

  it('never serves erased text that it has read before', async () => {
    const readContent = async (): Promise<string> =>
      parseStoredEntry((await engine.find(entry('e-5'))) ?? assert.fail('no line')).content;
    assert.match(await readContent(), /Title of e-5/);
    await mark('e-5', 'redacted');
    assert.match(await readContent(), /^ +$/);
  });
});
