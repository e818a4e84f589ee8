/** The index of local entries can be deleted at any time without changing an answer. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { createHubFolder, ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { parseQuery, searchInMemory } from '../../../../core/reading/search/search';
import { findBestLine } from '../../../../core/reading/search/snippet';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { scaled } from '../../../support/scale';

const WORDS = 'cache queue retry token parcel freight timeout max_retries C++ Zertifikatsverwaltung und'.split(' ');
const QUERIES = ['retry timeout', 'parce', 'frieght', '"queue retry"', 'maxRetries', 'verwaltung', 'item7'];
/** More than a search takes as candidates. */
const ENTRY_COUNT = 80;

const formatText = (number: number, variant: number): string =>
  Array.from(
    { length: 3 + ((number + variant) % 9) },
    (_, at) => WORDS[(number * (at + 1) + variant) % WORDS.length],
  ).join(' ');
const formatContent = (number: number, variant: number): string =>
  `Item${number} ${WORDS[number % 7]}\n\n${formatText(number, variant)}\n\n**Status**: ${variant % 4 === 3 ? 'Obsolete' : 'Accepted'}`;

function createProject() {
  const home = tempDir('ctx-user');
  const root = tempDir('shop');
  const paths = projectPaths(root);
  const env = userEnv(home);
  const variants = new Map(Array.from({ length: ENTRY_COUNT }, (_, number) => [number, number % 5]));
  fs.mkdirSync(paths.contextDir);
  const folder = ensureHubFolder(paths, env);
  const save = (): void => {
    const entries = [...variants].map(([number, variant]) =>
      formatContent(number, variant).replace('\n\n', `\n\n<!-- ctx:id=e${number} -->\n\n`),
    );
    fs.writeFileSync(paths.files.decision, entries.map((entry) => `## [2026-01-02-120000] ${entry}\n\n`).join(''));
  };
  save();
  let linkCount = 0;
  /** A process remembers its index by the path, so another link to the same home acts as a new process. */
  const openCatalog = (isNewProcess: boolean): Catalog => {
    const link = path.join(path.dirname(home), `${path.basename(home)}-${++linkCount}`);
    if (isNewProcess) fs.symlinkSync(home, link, 'junction');
    return new Catalog({ paths, project: 'shop', env: isNewProcess ? userEnv(link) : env });
  };
  return { paths, folder, variants, save, openCatalog, indexDir: path.join(home, '.ctx', 'index') };
}

async function ask(catalog: Catalog): Promise<unknown> {
  const answers: unknown[] = [
    (await catalog.list()).entries,
    await catalog.get(['e7', '1', 'e79'], { requiresFullId: true }),
  ];
  for (const text of QUERIES) {
    const hits = await catalog.search(parseQuery(text), { limit: 5 });
    answers.push(hits.map((hit) => [hit.entry.id, hit.score, findBestLine(hit)]));
  }
  return answers;
}

const readIndexes = (dir: string): string =>
  fs.readdirSync(dir).reduce((text, name) => text + fs.readFileSync(path.join(dir, name), 'utf8'), '');

describe('the index of local entries', () => {
  after(removeTempDirs);

  it('gives the answers of a project without one, after any edits, shares and damage', async () => {
    const step = fc.record({
      kind: fc.constantFrom('edit', 'edit', 'delete', 'share', 'retract', 'check out', 'truncate'),
      number: fc.constantFrom(0, 7, 14, 79, 80),
      variant: fc.nat(7),
      isNewProcess: fc.boolean(),
    });
    const property = fc.property(fc.array(step, { minLength: 4, maxLength: 7 }), async (steps) => {
      const { paths, folder, variants, save, openCatalog, indexDir } = createProject();
      await createHubFolder(folder);
      await ask(openCatalog(true));
      for (const [index, { kind, number, variant, isNewProcess }] of steps.entries()) {
        const id = `e${number}`;
        const outbox = new Outbox(folder);
        if (kind === 'delete') variants.delete(number);
        if (kind === 'edit' || kind === 'check out') variants.set(number, variant);
        if (kind === 'check out') fs.rmSync(paths.files.decision);
        if (['edit', 'delete', 'check out'].includes(kind)) save();
        if (kind === 'retract') await outbox.recordWithheld([{ kind: 'redacted', ids: [id] }]);
        if (kind === 'truncate')
          for (const name of fs.readdirSync(indexDir)) fs.truncateSync(path.join(indexDir, name), 900 * variant);
        const content = formatContent(number, variants.get(number) ?? variant);
        if (kind === 'share')
          await outbox.recordSeen([{ id, type: 'decision', content, timestamp: '', sequence: index + 1 }]);
        const answers = await ask(openCatalog(isNewProcess));
        fs.renameSync(indexDir, `${indexDir}-kept`);
        assert.deepEqual(answers, await ask(openCatalog(true)), kind);
        fs.rmSync(indexDir, { recursive: true });
        fs.renameSync(`${indexDir}-kept`, indexDir);
      }
    });
    await fc.assert(property, { numRuns: scaled(4, 200) });
  });

  it('ranks as a search of every entry does', async () => {
    const catalog = createProject().openCatalog(true);
    const { entries } = await catalog.list();
    for (const text of QUERIES) {
      const expected = searchInMemory(parseQuery(text), entries, { limit: 5 });
      const hits = await catalog.search(parseQuery(text), { limit: 5 });
      assert.ok(expected.length > 0, text);
      assert.deepEqual(
        hits.map(({ entry }) => entry.id),
        expected.map(({ entry }) => entry.id),
        text,
      );
      if (expected[0]?.via === undefined)
        assert.deepEqual(
          hits.map(({ score }) => score),
          expected.map(({ score }) => score),
          text,
        );
    }
  });

  it('scores a few long entries from their counts, unless a count is too high to store', async () => {
    const { paths, openCatalog } = createProject();
    const sections = [3, 40, 400].map(
      (count) => `## [2026-01-02-120000] Item${count}\n\n${'retry '.repeat(count)}${'parcel '.repeat(3_000)}\n\n`,
    );
    fs.writeFileSync(paths.files.decision, sections.join(''));
    const query = parseQuery('retry');
    const { entries, corpusStats } = await openCatalog(true).findCandidates([query], {});
    assert.equal(corpusStats.termCounts?.size, 2);
    assert.deepEqual(
      searchInMemory(query, entries, {}, corpusStats).map(({ score }) => score),
      searchInMemory(query, entries).map(({ score }) => score),
    );
  });

  it("notices an edit that keeps the file's size and modification time", async () => {
    const { paths, openCatalog } = createProject();
    const file = paths.files.decision;
    const time = new Date('2026-01-02T12:00:00Z');
    fs.utimesSync(file, time, time);
    await ask(openCatalog(true));
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Item7 ', 'Otter '));
    fs.utimesSync(file, time, time);
    assert.equal((await openCatalog(true).search(parseQuery('otter')))[0]?.entry.id, 'e7');
  });

  it('is private, and keeps neither the text nor the words of a retracted entry', async () => {
    const { folder, openCatalog, indexDir } = createProject();
    await ask(openCatalog(true));
    assert.match(readIndexes(indexDir), /Item14 [^]*item14|item14[^]*Item14 /);
    if (process.platform !== 'win32') assert.equal(fs.statSync(indexDir).mode & 0o077, 0);
    await createHubFolder(folder);
    await new Outbox(folder).recordWithheld([{ kind: 'redacted', ids: ['e14'] }]);
    for (const isNewProcess of [false, true]) {
      const [hit] = await openCatalog(isNewProcess).search(parseQuery('item14'));
      assert.deepEqual([hit?.entry.id, hit?.entry.share_state], ['e14', 'retracted']);
      assert.doesNotMatch(readIndexes(indexDir), /item14/i);
    }
  });

  it("isn't needed if it can't be written", async () => {
    const { openCatalog, indexDir } = createProject();
    fs.writeFileSync(indexDir, '');
    assert.equal((await openCatalog(true).search(parseQuery('item7')))[0]?.entry.id, 'e7');
  });
});
