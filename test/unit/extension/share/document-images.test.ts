import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { copyImages, linkToImageCopies, restoreImageLinks } from '../../../../extension/share/document-images';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe("the images in an entry's document", () => {
  let root: string;

  before(() => {
    root = tempDir('ctx-images');
    for (const folder of ['a', 'b']) {
      fs.mkdirSync(path.join(root, folder));
      fs.writeFileSync(path.join(root, folder, 'chart.png'), folder);
    }
  });
  after(removeTempDirs);

  it('are copies beside it, and get their links back after an edit', async () => {
    const { text, images } = linkToImageCopies(root, '![One](/a/chart.png) <img src="/a/chart.png">');
    assert.equal(text, '![One](chart.png) <img src="chart.png">');
    const folder = tempDir('ctx-document');
    await copyImages(root, images, path.join(folder, 'Edit.md'));
    assert.equal(fs.readFileSync(path.join(folder, 'chart.png'), 'utf8'), 'a');
    assert.equal(restoreImageLinks('![Two](chart.png) ![](image.png)', images), '![Two](/a/chart.png) ![](image.png)');
  });

  it("never change an entry's text", () => {
    for (const original of [
      '![](/a/chart.png) ![](/b/chart.png)',
      '![](/a/chart.png) ![](chart.png)',
      '![](/a/%63hart.png)',
      '![](</a/chart.png> "Title")',
      '`![](/a/chart.png)` ![](/missing.png)',
    ]) {
      const { text, images } = linkToImageCopies(root, original);
      assert.equal(restoreImageLinks(text, images), original);
    }
  });

  it('are never files outside the project', () => {
    assert.deepEqual(linkToImageCopies(path.join(root, 'a'), '![](/../b/chart.png)').images, []);
  });
});
