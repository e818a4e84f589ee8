import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { createImageReader } from '../../../../extension/feed/pages/page-images';
import { removeTempDirs, tempDir } from '../../../support/processes';

function writeFile(name: string, content: string | Buffer): string {
  const file = path.join(tempDir(), name);
  fs.writeFileSync(file, content);
  return file;
}

describe("a page's images", () => {
  after(removeTempDirs);

  it('are only image files, and say why one is missing', () => {
    const files = [
      writeFile('a.PNG', 'a'),
      writeFile('.env', 'secret'),
      writeFile('b.png', 'version https://git-lfs.github.com/spec/v1'),
      path.join(tempDir(), 'deleted.png'),
    ];
    assert.deepEqual(files.map(createImageReader()), [
      { uri: 'data:image/png;base64,YQ==' },
      { problem: 'not a supported image' },
      { problem: 'not downloaded from Git LFS' },
      { problem: "can't be read" },
    ]);
  });

  it('share one limit, even if the text repeats an image', () => {
    const readImage = createImageReader();
    const file = writeFile('a.png', Buffer.alloc(9 * 1024 ** 2));
    assert.ok('uri' in readImage(file));
    assert.deepEqual(readImage(file), { problem: 'too large to show' });
  });
});
