/** A project's tree of guides. */

import assert from 'node:assert/strict';
import { buildGuideTree, findFrontPage, type GuideFolder } from '../../../../core/guides/guide-tree';

const toGuides = (titles: Record<string, string>) => Object.entries(titles).map(([path, title]) => ({ path, title }));

const print = ({ indexes, folders, pages }: GuideFolder<{ title: string }>): unknown[] => [
  ...indexes.map(({ title }) => title),
  ...folders.map((folder) => ({ [`${folder.name} ${folder.count}`]: print(folder) })),
  ...pages.map(({ title }) => title),
];

describe('a tree of guides', () => {
  it('starts each folder with its README, keeps numbered pages in order, and joins folders that have nothing else', () => {
    const guides = toGuides({
      'a.md': 'B',
      'z/index.md': 'A',
      'site/docs/10-z.md': 'Ten',
      'site/docs/2-y.md': 'Two',
      'site/docs/index.md': 'Docs',
      'README.md': 'Shop',
    });
    assert.deepEqual(print(buildGuideTree(guides)), ['Shop', { 'site/docs 3': ['Docs', 'Two', 'Ten'] }, 'A', 'B']);
  });

  it('adds as much of the path as tells repeated titles apart', () => {
    const paths = ['o.md', 'api/o.md', 'a/ops/o.md', 'b/ops/o.md', 'db/1.md', 'db/2.md'];
    const tree = buildGuideTree(paths.map((path) => ({ path, title: 'Overview' })));
    assert.deepEqual(JSON.stringify(print(tree)).match(/Overview[^"]*/g), [
      'Overview (a/ops)',
      'Overview (api)',
      'Overview (b/ops)',
      'Overview (db/1.md)',
      'Overview (db/2.md)',
      'Overview',
    ]);
  });

  it("opens with the README, or else the site's front page", () => {
    const find = (...paths: string[]) => findFrontPage(paths.map((path) => ({ path, title: '' })))?.path;
    assert.equal(find('docs/index.md', 'readme.rst'), 'readme.rst');
    assert.equal(find('api/README.md', 'docs/index.md'), 'docs/index.md');
    assert.equal(find('api/README.md', 'docs/setup.md'), undefined);
  });
});
