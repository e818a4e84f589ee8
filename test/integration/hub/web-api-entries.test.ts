/** The web UI can read every shared entry, but can't read any retracted text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { MAX_BATCH_ENTRIES } from '../../../core/base/limits';
import { openSession } from '../../../core/client/transport/hub-session';
import { addBacklogMark } from '../../../core/model/entry/backlog';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import type { EntryList, ProjectRow, EntryDetail } from '../../../core/model/protocol/web-api';
import { changeAccess } from '../../support/access';
import { filesWith } from '../../support/files-with';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { shared } from '../../support/shared-entry';
import { type PageVisitor, visitPage } from '../../support/web-ui-client';

const COUNT = 1_500;
const DAY_MS = 24 * 60 * 60 * 1_000;
const dayOf = (daysAgo: number): string => new Date(Date.now() - daysAgo * DAY_MS).toISOString();

describe('entries in the web UI', () => {
  let hub: HubProcess;
  let visitor: PageVisitor;

  const start = async (dataDir?: string): Promise<void> => {
    hub = await startHub({ args: ['--no-rate-limit'], ...(dataDir === undefined ? {} : { dataDir }) });
  };
  async function publish(project: string, entries: readonly PublishedEntry[]): Promise<void> {
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, project)).token });
    for (let at = 0; at < entries.length; at += MAX_BATCH_ENTRIES) {
      const results = await session.publish(entries.slice(at, at + MAX_BATCH_ENTRIES));
      for (const result of results) assert.ok('sequence' in result, JSON.stringify(result));
    }
    await session.close();
  }
  const visit = async (project = 'reader'): Promise<void> => {
    visitor = await visitPage(hub.address, (await registerClient(hub, project, 'ada@laptop')).token);
  };
  const list = async (query = '', from = visitor): Promise<EntryList> =>
    (await from.get(`/v1/entries${query}`)).body as EntryList;
  const titles = async (query = '', from = visitor): Promise<readonly string[]> =>
    (await list(query, from)).rows.map(({ title }) => title.join(''));
  const complete = (): Promise<EntryList> =>
    until('every entry is read', async () => {
      const found = await list();
      return found.incomplete ? undefined : found;
    });

  before(async () => {
    await start();
    // Share the entries in reverse order of their creation dates, as can happen in an import.
    const entries = Array.from({ length: COUNT }, (_, at) =>
      addBacklogMark(
        shared(`e-${at}`, { content: `Number ${at}\n\nAbout subject${at}`, timestamp: dayOf(1 + at / 10) }),
      ),
    );
    await publish('shop', entries);
    await visit();
    await complete();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('are all found in creation order, however many there are, even after a restart', async () => {
    const { total, all, types, projects } = await complete();
    assert.deepEqual([total, all, types, projects], [COUNT, COUNT, [['decision', COUNT]], [['shop', COUNT]]]);
    assert.deepEqual((await titles()).slice(0, 3), ['Number 0', 'Number 1', 'Number 2']);
    assert.deepEqual(await titles(`?after=${COUNT - 1}`), [`Number ${COUNT - 1}`]);
    for (const at of [0, 700, COUNT - 1]) assert.deepEqual(await titles(`?q=subject${at}`), [`Number ${at}`]);
    await publish('billing', [shared('late', { content: 'A clock that is wrong', timestamp: '2199-01-01T00:00:00Z' })]);
    assert.equal((await titles())[0], 'A clock that is wrong');
    const rows = (await visitor.get('/v1/projects')).body as readonly ProjectRow[];
    assert.deepEqual(
      rows.map(({ project, total: count, last_at }) => [project, count, last_at]),
      [
        ['billing', 1, dayOf(0).slice(0, 10)],
        ['shop', COUNT, dayOf(1).slice(0, 10)],
      ],
    );
    const shop = rows[1]?.weeks ?? [];
    // The newest entry is a day old, so on a Monday, last week isn't full either.
    assert.deepEqual(shop.slice(-21, -2), Array<number>(19).fill(70));
    await hub.stop();
    await start(hub.dataDir);
    await visit();
    assert.equal((await list('?q=subject700')).incomplete, false);
  });

  it('show the newest version that the reader may see, even while other versions are hidden', async () => {
    const version = (id: string, more: Partial<PublishedEntry>): PublishedEntry =>
      shared(id, { content: `Bolts, ${id}`, timestamp: dayOf(0), ...more });
    await publish('bolts', [version('one', {}), version('two', { supersedes: 'one' })]);
    await publish('bolts', [version('three', { supersedes: 'two', type: 'task' })]);
    const limited = await registerClient(hub, 'limited');
    await changeAccess(hub, 'grant', limited.clientId, '--types', 'decision');
    const other = await visitPage(hub.address, limited.token);
    const shown = async (from?: PageVisitor): Promise<readonly (readonly string[])[]> => [
      await titles('?project=bolts', from),
      await titles('?q=bolts', from),
    ];
    const whole = async (from = visitor): Promise<EntryDetail> =>
      (await from.get(`/v1/entries/${COUNT + 2}`)).body as EntryDetail;
    assert.deepEqual(await shown(), [['Bolts, three'], ['Bolts, three']]);
    assert.deepEqual(await shown(other), [['Bolts, two'], ['Bolts, two']]);
    assert.equal((await whole()).replaced_by?.title, 'Bolts, three');
    assert.equal((await whole(other)).replaced_by?.title, 'Bolts, two');
    for (const [command, count] of [
      ['hide', 0],
      ['show', 1],
    ] as const) {
      succeeded(await hubCommand(hub.dataDir, command, 'bolts/three'));
      assert.equal((await list('?project=bolts')).total, count);
    }
    assert.deepEqual(await shown(), [['Bolts, three'], ['Bolts, three']]);
    assert.deepEqual(await shown(other), [['Bolts, two'], ['Bolts, two']]);
    assert.equal((await whole()).replaced_by?.title, 'Bolts, three');
  });

  it('keep globs and identifiers intact in excerpts', async () => {
    const content = 'Lint migrations\n\n**Context**: Check `**/*.sql`, src/**/*.ts and `__init__.py` **twice**';
    await publish('globs', [shared('globs', { content, timestamp: dayOf(0) })]);
    const text = 'Check **/*.sql, src/**/*.ts and __init__.py twice';
    assert.equal((await list('?project=globs')).rows[0]?.passage.join(''), text);
    assert.equal((await list('?project=globs&q=check')).rows[0]?.passage.join(''), `Context: ${text}`);
  });

  it('have a "not found" page for browsers, and a JSON error for other clients', async () => {
    const answer = async (url: string, accept: string): Promise<string> => {
      const response = await fetch(`http://${hub.address}${url}`, { headers: { accept, connection: 'close' } });
      return `${response.status} ${response.headers.get('content-type')} ${await response.text()}`;
    };
    for (const url of ['/entries', '/e/12x', '/page/old.js'])
      assert.match(await answer(url, 'text/html,*/*'), /^404 text\/html[^]*<h1>Page not found/);
    assert.match(await answer('/entries', '*/*'), /^404 application\/json \{"error"/);
    assert.match(await answer('/v1/nothing', 'text/html'), /^404 application\/json \{"error"/);
  });

  it('are reloaded from the log if the index is corrupted or deleted while the hub is running', async () => {
    for (const harm of [(file: string) => fs.truncateSync(file, 5_000), fs.rmSync]) {
      harm(path.join(hub.dataDir, 'entries.db'));
      assert.deepEqual((await complete()).projects[0], ['shop', COUNT]);
    }
  });

  it('leave no retracted text in the index, even if the hub was killed before removing it', async () => {
    const text = 'thegardenermansleepsatnoon';
    await publish('bolts', [shared('leak', { content: `A secret\n\n${text}`, timestamp: dayOf(0) })]);
    await until('it is found', async () => (await titles(`?q=${text}`)).join() === 'A secret');
    const { dataDir } = hub;
    const held = (): readonly string[] => filesWith(dataDir, text);
    assert.ok(
      held().some((file) => file.startsWith('entries.db')),
      String(held()),
    );
    await hub.stop();
    const index = path.join(dataDir, 'entries.db');
    fs.copyFileSync(index, `${index}-before`);
    await start(dataDir);
    succeeded(await hubCommand(dataDir, 'redact', 'bolts/leak'));
    await until('it is gone', () => held().join() === 'entries.db-before');
    await hub.kill9();
    fs.renameSync(`${index}-before`, index);
    assert.equal(held().length, 1);
    await start(dataDir);
    await until('it is gone again', () => held().length === 0);
  });
});
