/** A project's tree of guides. */

import assert from 'node:assert/strict';
import { findWrapper, listFoldersAbove, toFolderTitle } from '../../../../../core/documents/guides/guide-folders';
import {
  buildGuideTree,
  buildSiteTree,
  findFrontPage,
  type GuideFolder,
} from '../../../../../core/documents/guides/guide-tree';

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

  it('skips a folder that only wraps the guides, and lists the rest of the repository apart', () => {
    const guides = toGuides({
      'README.md': 'Shop',
      'source/a.md': 'A',
      'source/ops/b.md': 'B',
      'source/ops/c.md': 'C',
      'tools/d.md': 'D',
    });
    assert.deepEqual(buildSiteTree(guides).map(print), [
      ['Shop', { 'ops 2': ['B', 'C'] }, 'A'],
      [{ 'tools 1': ['D'] }],
    ]);
    const find = (...paths: string[]) => findWrapper(paths.map((path) => ({ path })));
    assert.equal(find('README.md', 'src/content/docs/a.md', 'src/content/docs/b.md'), 'src/content/docs/');
    assert.equal(find('README.md', 'runbooks/db/a.md', 'runbooks/db/b.md'), 'runbooks/');
    assert.equal(find('ops/a.md', 'ops/b.md', 'api/c.md'), '');
    assert.equal(find('a.md', 'b.md', 'docs/c.md'), '');
    assert.equal(find(), '');
  });

  it("finds a page's place in that tree", () => {
    const paths = ['docs/a.md', 'docs/ops/index.md', 'docs/ops/db/index.md', 'tools/b.md', 'README.md'];
    const guides = paths.map((path) => ({ path }));
    assert.deepEqual(
      [...paths, 'docs/ops/db/'].map((path) => listFoldersAbove(path, guides)),
      [[], ['docs/ops/'], ['docs/ops/'], ['tools/'], [], ['docs/ops/']],
    );
  });

  it('names a folder in words, and keeps its capitals and dates', () => {
    const folders = ['a/02-getting-started/', 'on_call/', 'iOS-Apps/', '2024-01-05/', '2024-plans/', '_/'];
    assert.deepEqual(folders.map(toFolderTitle), [
      'Getting started',
      'On call',
      'iOS Apps',
      '2024-01-05',
      '2024 plans',
      '_',
    ]);
  });

  it("opens with the README, or else the site's front page", () => {
    const find = (...paths: string[]) => findFrontPage(paths.map((path) => ({ path, title: '' })))?.path;
    assert.equal(find('docs/index.md', 'readme.rst'), 'readme.rst');
    assert.equal(find('api/README.md', 'docs/index.md'), 'docs/index.md');
    assert.equal(find('api/README.md', 'docs/setup.md'), undefined);
  });
});
