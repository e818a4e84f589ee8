/** Tests the local cache: sharing between a machine's projects, and search. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readCursor } from '../../../../../core/client/cache/project-cache';
import { Catalog } from '../../../../../core/client/catalog/catalog';
import { projectPaths, type ProjectPaths } from '../../../../../core/client/project/project-directory';
import { writeConnection } from '../../../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../../../core/client/state/hub-folder';
import type { StoredEntry } from '../../../../../core/model/entry/entry';
import { parseAllWordsQuery, parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import type { EntryQuery } from '../../../../../core/reading/view/entry-query';
import { TEST_KEY } from '../../../../support/certificates';
import { mirrorEntries } from '../../../../support/mirror';
import { removeTempDirs, tempDir } from '../../../../support/processes';
import { keepOwn } from '../../../../support/test-project';

const HUB = { hub_addr: '127.0.0.1:9', hub_id: '11111111-1111-4111-8111-111111111111', trust: TEST_KEY.trust };
const DIGEST = `1.${'A'.repeat(22)}`;

function entry(sequence: number, origin: string, content: string, more: Partial<StoredEntry> = {}): StoredEntry {
  const at = '2026-01-31T09:30:00.000Z';
  const text = { id: `e-${sequence}`, type: 'decision', content, origin, client: 'ada@laptop' } as const;
  return { ...text, timestamp: at, received_at: at, sequence, digest: DIGEST, ...more };
}

describe('local cache', () => {
  let home: string;
  let env: Readonly<Record<string, string>>;
  beforeEach(() => {
    home = tempDir('ctx-received');
    env = { HOME: home, USERPROFILE: home };
  });
  after(removeTempDirs);

  async function project(name: string): Promise<ProjectPaths> {
    const paths = projectPaths(path.join(home, name));
    fs.mkdirSync(paths.contextDir, { recursive: true });
    await writeConnection(paths, env, { ...HUB, token: name, project: name, client: 'ada@laptop' });
    return paths;
  }

  async function found(
    paths: ProjectPaths,
    words: string,
    filter: EntryQuery = {},
    ask = parseQuery,
  ): Promise<string[]> {
    const note = (message: string): void => assert.fail(message);
    const hits = await new Catalog({ paths, project: path.basename(paths.root), env, onWarning: note }).search(
      ask(words),
      { source: 'hub', ...filter },
    );
    return hits.map(({ entry: { id } }) => id);
  }

  it('returns the same search results, in the same order, as a full scan', async () => {
    const alpha = await project('alpha');
    const asked = { cache: 11, queue: 13, token: 17 };
    const texts = Array.from({ length: 400 }, (_, at) => {
      // The first entries are short, so they don't represent the average length.
      const length = at < 200 ? 3 : 10 + ((at * 37) % 190);
      const others = Array.from({ length }, (__, word) => `w${(at * 31 + word * 17) % 997}`);
      const said = Object.entries(asked).flatMap(([word, period]) =>
        at % period === 0 ? [word, ...others, word] : [],
      );
      return entry(at + 1, `p-${at % 40}`, `Entry ${at}\n\n${[...others, ...said].join(' ')}`);
    });
    await mirrorEntries(alpha.root, env, texts);
    for (const question of ['cache', 'queue of a token', 'cache queue token']) {
      const all = searchInMemory(parseQuery(question), texts, { limit: 10 }).map(({ entry: { id } }) => id);
      assert.deepEqual(await found(alpha, question, { limit: 10 }), all, question);
    }
  });

  it("makes entries received by one project searchable by the machine's other projects, excluding their own", async () => {
    const shop = await project('shop');
    const billing = await project('billing');
    const entries = [
      entry(1, 'shop', 'Retry with jitter'),
      entry(2, 'billing', 'Retry twice'),
      entry(3, 'ci', 'Retry'),
    ];
    await mirrorEntries(shop.root, env, entries);
    for (const [paths, own] of [[shop, entries[0]] as const, [billing, entries[1]] as const])
      if (own) keepOwn(paths, own);
    assert.deepEqual(
      [(await found(shop, 'retry')).sort(), (await found(billing, 'retry')).sort()],
      [
        ['e-2', 'e-3'],
        ['e-1', 'e-3'],
      ],
    );
    assert.equal((await readCursor(billing, env))?.sequence, 3);
  });

  it('finds results despite a flood of better matches from one project, and matches substrings', async () => {
    const shop = await project('shop');
    const flood = Array.from({ length: 400 }, (_, at) => entry(at + 10, 'flood', `Retry retry retry ${at}`));
    const others = [
      entry(1, 'ci', 'When builds fail\n\nRetry them once'),
      entry(2, 'ci', 'About getUserName 100%_"x"'),
    ];
    await mirrorEntries(shop.root, env, [...others, ...flood]);
    assert.ok((await found(shop, 'retry', { limit: 10 })).includes('e-1'));
    assert.deepEqual(await found(shop, '"sernam"'), ['e-2']);
    assert.deepEqual(await found(shop, '0%_"x', {}, parseAllWordsQuery), ['e-2']);
    assert.equal((await found(shop, 'etry', {}, parseAllWordsQuery)).length, 401);
    assert.deepEqual(
      await found(shop, 'retry', { project: 'ci', types: ['decision'], since: new Date('2026-01-31') }),
      ['e-1'],
    );
    assert.deepEqual(await found(shop, 'retry', { since: new Date('2026-02-01') }), []);
  });

  it("finds a word in one entry's text, although hundreds of entries have it as a field label", async () => {
    const shop = await project('shop');
    const labeled = Array.from({ length: 400 }, (_, at) =>
      entry(at + 10, `p-${at % 9}`, `Entry ${at}\n\n**Status**: Accepted\n\n**Decision**: Review the code`),
    );
    const text = `Errors\n\n${'Some more words. '.repeat(3)}Our decision is to send a status code.`;
    await mirrorEntries(shop.root, env, [entry(1, 'ci', text), ...labeled]);
    for (const query of ['status', 'decisions', '"status"'])
      assert.deepEqual(await found(shop, query, { limit: 10 }), ['e-1'], query);
    assert.equal((await found(shop, 'status code', { limit: 10 }))[0], 'e-1');
    for (const query of ['status code', 'tatus'])
      assert.deepEqual(await found(shop, query, { limit: 10 }, parseAllWordsQuery), ['e-1'], query);
  });

  it("deletes the entries that version 0.1 stored in a project's folder, and nothing else", async () => {
    const shop = await project('shop');
    const { dir } = ensureHubFolder(shop, env);
    const ownFiles = fs.readdirSync(dir);
    fs.mkdirSync(path.join(dir, 'archive'));
    for (const name of ['archive/decisions-0000000001.jsonl', 'decisions.jsonl', 'tasks.md', 'mirror.jsonl'])
      fs.writeFileSync(path.join(dir, name), `${JSON.stringify(entry(1, 'ci', 'Retry'))}\n`);
    assert.equal(await readCursor(shop, env), undefined);
    assert.deepEqual(fs.readdirSync(dir), ownFiles);
  });
});
