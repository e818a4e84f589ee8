import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { dataFiles } from '../../../../hub/data-dir/data-directory';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { copyPositions, openPositionFile } from '../../../../hub/store/position-file';
import { removeTempDirs, tempDir } from '../../../support/processes';

const AT = '2027-01-01T00:00:00.000Z';
const change = (name: string, sequence: number, count = 1) => ({
  name,
  positions: Array.from({ length: count }, (_, index) => ({ entry: `shop/${index}`, read: { sequence, at: AT } })),
});

describe("the file with users' positions", () => {
  let files = dataFiles('');
  let warnings: string[] = [];
  const open = (disk = nodeDisk) => openPositionFile(disk, files, (message) => warnings.push(message));
  const readAll = async () => [...(await open()).scan()];

  beforeEach(() => {
    files = dataFiles(tempDir('ctx-positions'));
    warnings = [];
  });
  after(removeTempDirs);

  it("grows by one user's change, whatever the others have", async () => {
    const table = await open();
    await table.add(change('ada', 1, 2_000));
    const { size, ino } = fs.statSync(files.positions);
    await table.add(change('bob', 2));
    const after = fs.statSync(files.positions);
    assert.deepEqual([after.ino, after.size - size < 200], [ino, true]);
    assert.deepEqual(await readAll(), [change('ada', 1, 2_000), change('bob', 2)]);
  });

  it("doesn't grow without end, and keeps nothing of a removed user", async () => {
    const table = await open();
    await table.add(change('bob', 1));
    for (let sequence = 1; sequence <= 20; sequence++) await table.add(change('ada', sequence, 2_000));
    assert.ok(fs.statSync(files.positions).size < 2_000_000);
    await table.forget(['bob']);
    assert.deepEqual([await readAll(), warnings], [[change('ada', 20, 2_000)], []]);
  });

  it('keeps the other lines if one is cut off or garbled, and says so once', async () => {
    const line = JSON.stringify(change('cy', 9));
    const cutLines = Array.from({ length: 10 }, (_, index) => line.slice(0, 1 + index * 9));
    for (const text of [...cutLines, line.replace('2027-', 'x'), ...(await fc.sample(fc.json(), { numRuns: 10 }))]) {
      fs.writeFileSync(files.positions, `\n${JSON.stringify(change('ada', 1))}\n${text}`);
      warnings = [];
      await (await open()).add(change('bob', 2));
      assert.deepEqual([await readAll(), warnings.length], [[change('ada', 1), change('bob', 2)], 1], text);
    }
  });

  it('stores with the next write what a full disk has refused', async () => {
    let isFull = false;
    const error = Object.assign(new Error('no space'), { code: 'ENOSPC' });
    const table = await open({
      ...nodeDisk,
      open: (...args) => (isFull ? Promise.reject(error) : nodeDisk.open(...args)),
    });
    await table.add(change('ada', 1));
    isFull = true;
    await assert.rejects(table.add(change('ada', 2)), { code: 'disk_full' });
    isFull = false;
    await table.add(change('bob', 3));
    assert.deepEqual(await readAll(), [change('ada', 2), change('bob', 3)]);
  });

  it("keeps the later positions when a backup's are restored", async () => {
    const backup = files;
    await (await open()).add(change('ada', 1, 2));
    files = dataFiles(tempDir('ctx-positions'));
    await (await open()).add(change('ada', 5));
    await copyPositions(nodeDisk, backup, files);
    assert.deepEqual(
      (await readAll())[0]?.positions.map(({ read }) => read.sequence),
      [5, 1],
    );
  });
});
