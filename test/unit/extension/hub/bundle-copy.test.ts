import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { copyBundles } from '../../../../extension/hub/bundle-copy';
import { removeTempDirs, tempDir } from '../../../support/processes';

const SIZE = 16 * 1024 * 1024;

describe("the extension's copy of the CLI", () => {
  after(removeTempDirs);

  it('is written only if it differs, without loading a bundle into memory', async () => {
    const dist = tempDir();
    const home = tempDir();
    const source = path.join(dist, 'runtime.wasm');
    const copy = path.join(home, 'bin', '1.0.0', 'runtime.wasm');
    const bytes = Buffer.alloc(SIZE, 'a');
    const isRewritten = async (): Promise<boolean> => {
      const inode = fs.statSync(copy, { throwIfNoEntry: false, bigint: true })?.ino;
      const usedBytes = process.memoryUsage().arrayBuffers;
      await copyBundles(dist, home, '1.0.0');
      assert.ok(process.memoryUsage().arrayBuffers - usedBytes < SIZE / 4);
      return fs.statSync(copy, { bigint: true }).ino !== inode;
    };
    fs.writeFileSync(source, bytes);
    assert.deepEqual([await isRewritten(), await isRewritten()], [true, false]);
    fs.writeFileSync(source, bytes.fill('b', SIZE - 1));
    assert.ok(await isRewritten(), 'the last byte changed');
    for (const size of [SIZE - 1, SIZE + 1]) {
      fs.truncateSync(copy, size);
      assert.ok(await isRewritten(), `the copy has ${size} bytes`);
    }
    assert.ok(fs.readFileSync(copy).equals(bytes));
  });
});
