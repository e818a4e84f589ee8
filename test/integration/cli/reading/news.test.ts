/** Plays a team's day. After each step, `ctx feed`, the editor, the web UI and agents agree about what is news. */

import assert from 'node:assert/strict';
import { DAY_MS } from '../../../../core/base/units';
import { loadReadMark } from '../../../../core/client/cache/read-marks';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { markReadUpTo, markVersionRead } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import type { EntryList } from '../../../../core/model/protocol/web-api';
import { FeedModel } from '../../../../extension/feed/model/feed-model';
import { loadFeedPage } from '../../../../extension/feed/model/feed-page';
import type { EntryRow } from '../../../../extension/feed/model/feed-rows';
import { type AgentClient, startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { MirroredRepository } from '../../../support/mirrored-repository';
import { removeTempDirs } from '../../../support/processes';
import { logOf, succeeded } from '../../../support/projects';
import { formatAdr, writeFiles } from '../../../support/record-repository';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

/** Every title is "Go by" and one word, which the lists in this test use. */
const listWords = (text: string): string[] => [...new Set(text.match(/(?<=Go by )\w+/g))].sort();
const listTitles = (rows: readonly EntryRow[]): string[] => listWords(rows.map(({ entry }) => entry.title).join());

function formatRecord(number: number, word: string, daysOld: number, status = 'Accepted'): Record<string, string> {
  const date = new Date(Date.now() - daysOld * DAY_MS).toISOString().slice(0, 10);
  const text = formatAdr(`${number}. Go by ${word}`, status).replace('2025-01-05', date);
  return { [`docs/adr/000${number}-${word}.md`]: text };
}

story("a day's news", () => {
  let hub: HubProcess;
  let adaHome: Folder;
  let reader: Folder;
  let page: PageVisitor;
  let agent: AgentClient;
  let shop: MirroredRepository;
  let ada: Folder;
  const news = new Set<string>();

  async function loadEditor(): Promise<FeedModel> {
    const paths = projectPaths(reader.cwd);
    const mark = (await loadReadMark(paths, reader.env)) ?? assert.fail();
    const model = new FeedModel(50);
    model.setReadState('web', { mark, reader: { project: 'web', client: '', followedProjects: [], changedRules: [] } });
    const catalog = new Catalog({ paths, project: 'web', env: reader.env });
    model.setPage('web', await loadFeedPage(catalog, model.getQuery('web')));
    // A burst starts folded.
    const groupRows = model.listGroups(new Date()).groups.flatMap(({ rows }) => rows);
    for (const row of groupRows) if (row.kind === 'burst') model.addPage(row.name);
    model.setPage('web', await loadFeedPage(catalog, model.getQuery('web')));
    return model;
  }

  const readToday = (feed: string): string[] =>
    listWords(/^Today\n(?: +(?:#|\S*ADR-|Reason).*\n)*/m.exec(feed)?.[0] ?? '');

  /** @param added what has become news in this step */
  async function expectNews(added: readonly string[], unread: readonly string[]): Promise<void> {
    for (const word of added) news.add(word);
    await reader.print('sync');
    const editor = await loadEditor();
    const { rows } = (await page.get('/v1/entries')).body as EntryList;
    const { entries } = await reader.json<{ entries: { title: string; news_at?: string }[] }>('feed', '--since', '1d');
    const timeline = rows.map(({ title }) => title.join('')).filter((title) => title.startsWith('Go by'));
    const today = editor.listGroups(new Date()).groups.find(({ period }) => period === 'Today');
    const listed = {
      feed: readToday(await reader.print('feed', '--since', '1d')),
      json: listWords(entries.flatMap(({ title, news_at }) => (news_at === undefined ? [] : title)).join()),
      editor: listTitles([...editor.unreadGroup.rows, ...(today?.rows ?? []).filter((row) => row.kind === 'entry')]),
      web: listWords(rows.flatMap(({ title, news_at }) => (news_at === undefined ? [] : title.join(''))).join()),
      'top of the timeline': listWords(timeline.slice(0, news.size).join()),
      agent: listWords(await agent.call('recent_team_knowledge', { days: 1 })),
    };
    for (const [surface, words] of Object.entries(listed)) assert.deepEqual(words, [...news].sort(), surface);
    const unreadFeed = await reader.print('feed');
    assert.equal(unreadFeed.startsWith('Nothing'), unread.length === 0, unreadFeed);
    assert.deepEqual(unread.length === 0 ? [] : readToday(unreadFeed), unread, 'unread in the feed');
    assert.deepEqual(listTitles(editor.rows.filter((row) => row.unread)), unread, 'unread in the editor');
    const status = await reader.json<{ unread: number }>('status');
    assert.deepEqual([status.unread, editor.countUnread()], [unread.length, unread.length]);
  }

  const readAll = (): Promise<void> => markReadUpTo(projectPaths(reader.cwd), reader.env, logOf(hub).length);

  async function merge(files: Readonly<Record<string, string>>, repository = shop): Promise<void> {
    writeFiles(repository.maintainer, files);
    await repository.merge(hub);
  }

  function startBranch(name: string): void {
    git(ada, 'add', '-A');
    git(ada, 'commit', '-q', '--allow-empty', '-m', 'Work');
    git(ada, 'fetch', '-q');
    git(ada, 'switch', '-qc', name, 'origin/main');
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    adaHome = await joinTeam(hub, 'ada');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
    page = await visitPage(hub.address, (await registerClient(hub, 'browser')).token);
    agent = await startAgent({ dir: reader.cwd, env: reader.env });
  });
  after(async () => {
    await agent.close();
    await hub.stop();
    removeTempDirs();
  });

  it('has nothing of a small new mirror, however recent its records are', async () => {
    shop = await MirroredRepository.create('shop');
    writeFiles(shop.maintainer, { ...formatRecord(1, 'cart', 700), ...formatRecord(2, 'mule', 600) });
    writeFiles(shop.maintainer, formatRecord(3, 'van', 0));
    shop.push();
    succeeded(await shop.add(hub));
    await expectNews([], []);
    assert.deepEqual(listTitles((await loadEditor()).rows), ['cart', 'mule', 'van']);
    ada = await shop.connect(adaHome);
  });

  it('has a record that was merged after six weeks of review', async () => {
    await merge(formatRecord(4, 'rail', 42));
    await expectNews(['rail'], ['rail']);
  });

  it("shows a newcomer that record under Today, and the mirror's old ones apart", async () => {
    const feed = await (await joinTeam(hub, 'nora')).print('feed');
    assert.match(feed, /^Nothing unread[^]*^Today\n.*Go by rail\nImported\n[^]*Go by mule/m);
  });

  it('keeps that record, unread, while a draft would replace it, and when the draft is withdrawn', async () => {
    startBranch('air');
    await ada.print('add', 'decision', 'Go by air', '-m', 'It is quick.', '--adr', '--replaces', 'ADR-4', '--share');
    await expectNews(['air'], ['air', 'rail']);
    await markVersionRead(projectPaths(reader.cwd), reader.env, logOf(hub).length);
    await markVersionRead(projectPaths(reader.cwd), reader.env, logOf(hub).length - 1);
    await expectNews([], []);
    await ada.print('withdraw', 'ADR-5');
    news.delete('air');
    await expectNews([], []);
  });

  it('has the draft retirement of an old record, until it is withdrawn', async () => {
    startBranch('no-mules');
    await ada.print('review', 'retire', 'ADR-2', 'The mule has left');
    await expectNews(['mule'], ['mule']);
    assert.match(await reader.print('feed'), /\[draft retirement\] Go by mule/);
    await ada.print('withdraw', 'ADR-2');
    news.delete('mule');
    await expectNews([], []);
    assert.match(await reader.print('feed', '--since', '1d'), /Go by mule/, 'it is part of the import again');
  });

  it('has a merged retirement, with its reason', async () => {
    await shop.maintainer.print('review', 'retire', 'ADR-2', 'The mule has left');
    await merge({});
    await expectNews(['mule'], ['mule']);
    assert.match(await reader.print('feed'), /\[retired\] Go by mule\n +Reason: The mule has left\n/);
    await readAll();
  });

  it('has an old record that an entry in .context replaces', async () => {
    await shop.maintainer.print('add', 'learning', 'Go by foot', '-m', 'Carts are slow.', '--replaces', 'ADR-1');
    // Only the new entry says that it replaces the record.
    git(shop.maintainer, 'checkout', '-q', 'docs');
    await merge({});
    await expectNews(['foot', 'cart'], ['foot']);
    await readAll();
  });

  it('keeps each record of a chain of replacements', async () => {
    await shop.maintainer.print('add', 'decision', 'Go by sea', '-m', 'It is cheap.', '--adr', '--replaces', 'ADR-4');
    await merge({});
    await shop.maintainer.print('add', 'decision', 'Go by bike', '-m', 'It is green.', '--adr', '--replaces', 'ADR-5');
    await merge({});
    await expectNews(['sea', 'bike'], ['bike']);
    await readAll();
  });

  it('keeps a share when a new mirror repeats it', async () => {
    const yard = await MirroredRepository.create('yard');
    const clone = await yard.connect(adaHome);
    await clone.print('add', 'decision', 'Go by crane', '-m', 'It is strong.', '--share');
    yard.push(clone);
    succeeded(await yard.add(hub));
    await expectNews(['crane'], ['crane']);
    await readAll();
  });

  it("has an old record that a project without a mirror shares, but not that project's first import", async () => {
    const depot = await startProject(adaHome, 'depot');
    await depot.print('add', 'learning', 'Go by night', '-m', 'The roads are empty.', '--share');
    writeFiles(depot, { ...formatRecord(1, 'sled', 900), ...formatRecord(2, 'raft', 800) });
    commit(depot);
    await depot.print('import', 'docs/adr', '--yes', '--share');
    await expectNews(['night'], ['night']);
    writeFiles(depot, formatRecord(3, 'tram', 42));
    commit(depot);
    await depot.print('share', '--id', 'ADR-3');
    await expectNews(['tram'], ['night', 'tram']);
  });

  it('has nothing of a first share of several records, even if they have no old dates', async () => {
    const dock = await startProject(adaHome, 'dock');
    writeFiles(dock, { ...formatRecord(1, 'ferry', 3), ...formatRecord(2, 'barge', 2) });
    commit(dock);
    await dock.print('import', 'docs/adr', '--yes', '--share');
    await expectNews([], ['night', 'tram']);
  });

  it("tells an agent's first session the news that applies", async () => {
    const { stdout } = succeeded(await runCommand(['agent', '--hook'], { cwd: reader.cwd, env: reader.env }));
    assert.deepEqual(listWords(stdout), ['bike', 'crane', 'foot', 'night', 'tram']);
  });
});
