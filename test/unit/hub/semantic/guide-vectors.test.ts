/** Which sections of the stored guides get a vector, and which pages a query finds. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { listSectionTexts } from '../../../../core/reading/search/section-texts';
import { GuideIndex } from '../../../../hub/guides/guide-index';
import { GuideVectors } from '../../../../hub/semantic/guide-vectors';
import { MAX_SCANNED_SECTIONS, TextVectors } from '../../../../hub/semantic/text-vectors';
import { DIMENSIONS, toStoredVector } from '../../../../hub/semantic/vectors';
import { removeTempDirs, tempDir } from '../../../support/processes';

const QUERY = Float32Array.from({ length: DIMENSIONS }, (_, index) => Number(index === 0));

/** The number after "rank" in a text says how similar it is to the query. */
function createHub() {
  const folder = tempDir();
  const store = new GuideIndex(folder);
  const vectors = new TextVectors(new Map());
  const guides = new GuideVectors(folder, vectors);
  const publish = async (project: string, documents: Record<string, string>): Promise<boolean> => {
    const changed = Object.entries(documents).map(([file, document]) => ({
      path: file,
      title: file,
      document,
      lineMap: [],
      hash: document,
    }));
    await store.apply(project, { changed, removed: [] });
    return guides.update(project);
  };
  const embed = (limit = Infinity): void => {
    for (let count = 0; count < limit && vectors.pendingCount > 0; count++) {
      const { hash, text } = vectors.takePending() ?? assert.fail();
      const components = new Int8Array(DIMENSIONS);
      components.set([Number(/rank (\d+)/.exec(text)?.[1] ?? 0), 127]);
      vectors.set(hash, toStoredVector(components));
    }
  };
  const find = (projects: string[], candidates: { project: string; path: string }[] = []) =>
    guides.findSimilar(QUERY, { projects, candidates });
  return { folder, vectors, guides, publish, embed, find };
}

const toPages = (first: number, count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`p${first + index}`, `The rank ${first + index}`]));

describe("the guides' vectors", () => {
  after(removeTempDirs);

  it('come from the opening and the first 40 sections, without code, addresses or other languages', () => {
    const document = `---\ndescription: On call\n---\nSee [the rota](https://example.org/a).\n\n## **Pager**\n\n\`\`\`sh\n# not a heading\n\`\`\`\nCall us.\n\nLater\n-----\n${'word '.repeat(500)}`;
    const [opening, pager, later, ...others] = listSectionTexts('Outages', document);
    assert.deepEqual(
      [opening, pager, others],
      [
        { text: 'Outages\ndescription: On call See the rota .', line: 1 },
        { text: 'Outages - Pager\nCall us.', line: 6 },
        [],
      ],
    );
    assert.equal(later?.text.length, 'Outages - Later\n'.length + 600);
    assert.equal(listSectionTexts('Long', '## Step\n'.repeat(100)).length, 41);
    assert.deepEqual(listSectionTexts('Zeit', 'Wir speichern die Zeit immer in UTC.\n\n## Docker\n'), []);
  });

  it('give a page the similarity and the line of its best section, once all of them have one', async () => {
    const { publish, embed, find } = createHub();
    await publish('shop', { a: 'The rank 1\n\n## One\n\nThe rank 127\n\n## Two\n\nThe rank 2' });
    const ask = () => find(['shop'], [{ project: 'shop', path: 'a' }]);
    embed(2);
    assert.deepEqual([ask().candidates, ask().indexing], [[undefined], true]);
    embed();
    assert.deepEqual([ask().candidates, ask().indexing], [[{ similarity: 0.707, line: 3 }], false]);
  });

  it("give the same answer whatever projects the reader can't read", async () => {
    const { publish, embed, find } = createHub();
    await publish('shop', toPages(1, 7));
    embed();
    const alone = find(['shop']);
    assert.deepEqual(
      alone.related.map((page) => page.path),
      ['p7', 'p6', 'p5', 'p4', 'p3'],
    );
    await publish('vault', toPages(100, 9));
    embed(8);
    assert.deepEqual(find(['shop']), alone);
  });

  it('only reorder the candidates of a reader who has too many sections to scan', async () => {
    const { publish, embed, find } = createHub();
    const sections = '## Step\n'.repeat(40);
    const names = Array.from({ length: MAX_SCANNED_SECTIONS / 40 }, (_, index) => `p${index}`);
    await publish('manual', Object.fromEntries(names.map((name) => [name, `The rank 1\n${sections}`])));
    await publish('shop', toPages(1, 2));
    embed();
    const { candidates, related } = find(['manual', 'shop'], [{ project: 'shop', path: 'p1' }]);
    assert.deepEqual([candidates[0]?.line, related], [1, []]);
    assert.equal(find(['shop']).related.length, 2);
  });

  it('are awaited while an unknown index is built again, and outdated only by a changed page', async () => {
    const { guides, publish } = createHub();
    guides.awaitUpdate('shop');
    assert.equal(guides.isWaiting, true);
    assert.equal(await publish('shop', toPages(1, 2)), false);
    guides.awaitUpdate('shop');
    assert.equal(guides.isWaiting, false);
    assert.equal(await publish('shop', toPages(1, 3)), false);
    assert.equal(await publish('shop', { p1: 'The other text' }), true);
  });

  it('outlast a file that is half written, but not one that is deleted', async () => {
    const { folder, guides, publish } = createHub();
    await publish('shop', toPages(1, 2));
    fs.truncateSync(path.join(folder, 'shop'), 40);
    guides.update('shop');
    assert.equal(guides.listHashes().length, 2);
    fs.rmSync(path.join(folder, 'shop'));
    guides.update('shop');
    assert.deepEqual(guides.listHashes(), []);
  });
});
