/** What counts as unread, which `ctx status`, `ctx feed` and the editor must agree on. */

import assert from 'node:assert/strict';
import { loadReadMark } from '../../../../core/client/cache/read-marks';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { loadUserFeed, markAsRead, markReadUpTo } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ANONYMOUS_READER } from '../../../../core/model/entry/read-mark';
import { FeedModel } from '../../../../extension/feed/model/feed-model';
import { type FeedPage, loadFeedPage } from '../../../../extension/feed/model/feed-page';
import { writeProjectFile } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject } from '../../../support/projects';
import { story } from '../../../support/story';
import { createTwoClones, json, output } from '../../../support/two-clones';

story('unread entries', () => {
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let web: CliProject;

  async function loadPage(user: CliProject, importLimits = new Map<string, number>()): Promise<FeedPage> {
    await output(user, 'sync');
    const [project, client] = user === web ? ['web', 'eve@web'] : ['shop', user === team.ada ? 'ada@shop' : 'bob@shop'];
    const paths = projectPaths(user.dir);
    const mark = (await loadReadMark(paths, user.env)) ?? assert.fail();
    return loadFeedPage(new Catalog({ paths, project, env: user.env }), {
      ...new FeedModel(50).getQuery(''),
      mark,
      reader: { ...ANONYMOUS_READER, project, client },
      importLimits,
    });
  }

  /** Lists the editor's rows since the last test, after checking that the editor and the CLI count the same. */
  async function listNews(user: CliProject, unreadCount: number): Promise<string[]> {
    const { items, unread } = await loadPage(user);
    const status = await json<{ unread: number }>(user, 'status');
    assert.deepEqual([unread.length, status.unread], [unreadCount, unreadCount]);
    const { upTo } = (await loadReadMark(projectPaths(user.dir), user.env)) ?? assert.fail();
    return items
      .filter((item) => item.sequence > upTo && ('count' in item || item.news?.successor === undefined))
      .map((item) => ('count' in item ? `${item.count} imported` : item.title));
  }

  const getLastId = (): string => logOf(hub).at(-1)?.id ?? '';

  function writeRecords(folder: string, count: number): void {
    for (let number = 1; number <= count; number++) {
      const text = `# Rule ${number} of ${folder}\n\n## Decision\n\nWe do it in way ${number} of ${folder}.\n`;
      writeProjectFile(team.ada, `docs/${folder}/000${number}-way.md`, text);
    }
  }

  before(async () => {
    [hub, web] = await Promise.all([startHub(), newProject('web')]);
    team = await createTwoClones(hub, 'shop');
    await connect(web, hub, ['--client', 'eve@web']);
  });
  beforeEach(async () => {
    for (const user of [web, team.bob]) {
      await output(user, 'sync');
      await markReadUpTo(projectPaths(user.dir), user.env, logOf(hub).length);
    }
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('shows a replacement as one row, also after it was read', async () => {
    await output(team.ada, 'add', 'decision', 'Wait a minute', '-m', 'Banks.', '--replaces', team.id, '--share');
    assert.deepEqual(await listNews(web, 1), ['Wait a minute']);
    await markAsRead(projectPaths(web.dir), web.env, (await loadPage(web)).unread);
    assert.deepEqual(await listNews(web, 0), ['Wait a minute']);
    assert.doesNotMatch(await output(web, 'feed'), /Payment timeout/);
  });

  it('shows a later edit of the replaced entry', async () => {
    const text = team.ada.read('DECISIONS.md').replace('thirty seconds.', 'thirty seconds. Undo this in production.');
    writeProjectFile(team.ada, '.context/DECISIONS.md', text);
    await output(team.ada, 'share', '--changed');
    assert.deepEqual(await listNews(web, 1), ['Payment timeout']);
  });

  it('shows a retirement to a filter that leaves out its replacement', async () => {
    await output(team.ada, 'add', 'decision', 'Use XML', '-m', 'It is there.', '--share');
    await output(team.ada, 'add', 'learning', 'XML is slow', '-m', 'We saw.', '--replaces', getLastId(), '--share');
    assert.deepEqual(await listNews(web, 1), ['XML is slow']);
    assert.match(await output(web, 'feed', 'decision'), /\[replaced\] Use XML/);
  });

  it("shows a retirement that its successor doesn't mention", async () => {
    await output(team.ada, 'add', 'decision', 'Use faxes', '-m', 'They work.', '--share');
    await output(team.ada, 'review', 'retire', getLastId(), '--by', '2');
    assert.deepEqual(await listNews(web, 1), ['Use faxes']);
  });

  it('lists a task everywhere, but counts it only in its own project', async () => {
    await output(team.ada, 'add', 'task', 'Rotate the key', '--share');
    assert.deepEqual(await listNews(web, 0), ['Rotate the key']);
    assert.deepEqual(await listNews(team.bob, 1), ['Rotate the key']);
    const { entries } = await json<{ entries: { title: string; unread: boolean }[] }>(web, 'feed');
    assert.deepEqual(
      entries.map(({ title, unread }) => [title, unread]),
      [['Rotate the key', false]],
    );
  });

  it("asks the author's teammates about a proposal, until it is decided", async () => {
    const listProposals = async (user: CliProject): Promise<string[] | undefined> => {
      await output(user, 'sync');
      const catalog = new Catalog({
        paths: projectPaths(user.dir),
        project: user === web ? 'web' : 'shop',
        env: user.env,
      });
      const feed = await loadUserFeed(catalog, { limit: 0, listsProposals: true });
      return feed?.proposals.map(({ title }) => title);
    };
    await output(
      team.ada,
      'add',
      'decision',
      'Drop checks',
      '-m',
      'Nobody pays so.',
      '--status',
      'Proposed',
      '--share',
    );
    const lists = [await listProposals(team.bob), await listProposals(team.ada), await listProposals(web)];
    assert.deepEqual(lists, [['Drop checks'], [], []]);
    await output(team.ada, 'accept', getLastId());
    assert.deepEqual(await listProposals(team.bob), []);
  });

  it('shows an import of undated records as one row that has its entries, and a later record as news', async () => {
    writeRecords('adr', 7);
    await output(team.ada, 'import', 'docs/adr', '--yes', '--share');
    assert.deepEqual(await listNews(web, 0), ['7 imported']);
    const day = logOf(hub).at(-1)?.received_at.slice(0, 10) ?? '';
    const [row] = (await loadPage(web, new Map([[`shop ${day}`, 5]]))).items;
    assert.equal(row !== undefined && 'count' in row && row.entries.length, 5);
    writeRecords('adr', 8);
    await output(team.ada, 'import', 'docs/adr', '--yes', '--share');
    assert.deepEqual(await listNews(web, 1), ['Rule 8 of adr', '7 imported']);
  });

  it('keeps an import on a branch in one row when it is merged', async () => {
    commit(team.ada);
    git(team.ada, 'switch', '-qc', 'records');
    writeRecords('decisions', 6);
    await output(team.ada, 'import', 'docs/decisions', '--yes', '--share');
    const [row] = await listNews(web, 0);
    assert.match(row ?? '', /^\d+ imported$/);
    commit(team.ada);
    git(team.ada, 'switch', '-q', 'main');
    git(team.ada, 'merge', '-q', 'records');
    git(team.ada, 'push', '-q');
    const draftCount = logOf(hub).length;
    await output(team.ada, 'sync');
    assert.equal(logOf(hub).length, draftCount + 6);
    assert.deepEqual(await listNews(web, 0), [row]);
  });
});
