/** A reader in another repository gets the same stage, number and author on every surface. */

import assert from 'node:assert/strict';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import { hasDraftChange } from '../../../../core/model/entry/stage';
import type { EntryDetail, EntryList } from '../../../../core/model/protocol/web-api';
import { type AgentClient, connectAgent, startAgent } from '../../../support/agent-client';
import { git } from '../../../support/git';
import { hubCommand, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { visitPage } from '../../../support/web-ui-client';

const RAIL = 'Ship parcels by rail\n\nRail freight is cheapest. Trucks come next.\n\n**Status**: Accepted';
const AIR = 'Ship parcels by air\n\nAir freight is faster.\n\n**Status**: Accepted\n\n**Replaces**: (rail)';
const EDITED_RAIL = RAIL.replace('cheapest', 'greenest');
const RETIRED_RAIL = RAIL.replace('Accepted', 'Superseded by (air) on 2026-01-02');

story('reading drafts, edits and replacements', () => {
  let hub: HubProcess;
  let web: Folder;
  let tokens: Record<string, string>;
  let agents: AgentClient[];
  let page: Awaited<ReturnType<typeof visitPage>>;

  async function publish(user: string, id: string, content: string, more: Partial<PublishedEntry> = {}) {
    const entry = { id, type: 'decision', content, timestamp: new Date().toISOString(), ...more } as const;
    await publishEach(hub, tokens[user] ?? '', [entry]);
    await web.print('sync');
  }

  const askAgents = (tool: string, args: Record<string, unknown>) =>
    Promise.all(agents.map((agent) => agent.call(tool, args)));
  const readPage = async (sequence: number) => (await page.get(`/v1/entries/${sequence}`)).body as EntryDetail;
  const listTitles = async (...args: string[]) =>
    (await web.json<{ entries: { title: string }[] }>(...args)).entries.map(({ title }) => title.slice(16));

  before(async () => {
    hub = await startHub();
    const register = async (user: string) => [user, (await registerClient(hub, 'shop', `${user}@laptop`)).token];
    tokens = Object.fromEntries([await register('ada'), await register('bob')]) as typeof tokens;
    web = await startProject(await joinTeam(hub, 'eve'), 'web');
    const { token } = await registerClient(hub, 'docs');
    agents = [await startAgent({ dir: web.cwd, env: web.env }), await connectAgent(hub.address, token)];
    page = await visitPage(hub.address, token);
    await publish('ada', 'rail', RAIL);
    await publish('bob', 'air', AIR, {
      meta: { draft: 'try-air', via: 'file at https://github.com/example/shop/blob/HEAD/' },
    });
  });
  after(async () => {
    await Promise.all(agents.map((agent) => agent.close()));
    await hub.stop();
    removeTempDirs();
  });

  it('labels a draft, ranks it lower, and lets it replace nothing', async () => {
    assert.match(
      await web.look('search', 'ship', 'parcels', 'freight'),
      /Ship parcels by rail\n#1 · shop [^]*\[draft\] Ship.*\n#2 · [^]*bob on the branch try-air/,
    );
    for (const text of await askAgents('search_team_knowledge', { query: 'parcels' }))
      assert.match(text, /rail · decision · shop · [\d-]+\n[^]*air · .* · draft\n.*try-air/);
    assert.match(await web.print('feed', '--since', '1d'), /#2 .*\[draft\] Ship parcels by air\n/);
    assert.match(await web.print('agent', '--include-hub'), /Decision 1 · [^]*Decision 2 · .*draft/);
    const { rows } = (await page.get('/v1/entries?q=parcels')).body as EntryList;
    assert.deepEqual(
      rows.map(({ stage }) => stage),
      ['current', 'draft'],
    );
    assert.match(await web.look('show', '2'), /Branch: https:\/\/github.com\/example\/shop\/tree\/try-air/);
    const news = await web.print('agent', '--hook', '--format', 'text');
    assert.match(news, /by rail/);
    assert.doesNotMatch(news, /by air/);
  });

  it('filters by stage and author', async () => {
    for (const command of [['list'], ['search', 'parcels']]) {
      assert.deepEqual(await listTitles(...command, '--status', 'draft'), ['air']);
      assert.deepEqual(await listTitles(...command, '--status', 'Accepted'), ['rail']);
      assert.deepEqual(await listTitles(...command, '--author', 'Bob'), ['air']);
      assert.equal((await web.run(...command, '--status', 'nonsense')).code, 64);
    }
  });

  it("lists a colleague's draft for review, with its branch", async () => {
    const shop = await startProject(await joinTeam(hub, 'kim'), 'shop');
    git(shop, 'commit', '-q', '--allow-empty', '-m', 'start');
    assert.match(await shop.print('review'), /Draft by bob on the branch try-air.*\n.*no such branch/);
    git(shop, 'update-ref', 'refs/remotes/origin/try-air', 'HEAD');
    const text = await shop.print('review');
    assert.match(text, /Draft by bob on the branch try-air/);
    assert.doesNotMatch(text, /no such branch|ctx delete/);
  });

  it('gives the text that counts first, and keeps the newest text in released JSON fields', async () => {
    await publish('bob', 'rail-2', EDITED_RAIL, { supersedes: 'rail', meta: { draft: 'green' } });
    assert.match(await web.look('show', '3'), /ada[^]*Draft edit by bob[^]*cheapest[^]*Draft text[^]*greenest/);
    const texts = [await web.print('show', '1'), ...(await askAgents('get_team_entries', { ids: ['1'] }))];
    for (const text of texts) assert.match(text, /ada[^]*Draft edit by bob[^]*cheapest[^]*Proposed text[^]*greenest/);
    for (const text of [
      await web.print('search', 'cheapest'),
      ...(await askAgents('search_team_knowledge', { query: 'cheapest' })),
    ])
      assert.match(text, /Draft edit[^]*is cheapest/);
    assert.match(await web.print('search', 'greenest'), /\(draft\) .*greenest/);
    const { entry } = await web.json<{ entry: Record<string, unknown> }>('show', '3');
    const { content, counted, sequence, number, client, author, stage } = entry;
    assert.deepEqual(
      [content, counted, sequence, number, client, author, stage],
      [
        EDITED_RAIL,
        { title: 'Ship parcels by rail', content: RAIL, standing: 'holds' },
        3,
        1,
        'bob@laptop',
        'ada@laptop',
        'current',
      ],
    );
    const detail = await readPage(3);
    assert.match(JSON.stringify(detail.fields), /cheapest/);
    assert.equal(detail.proposed_text, EDITED_RAIL);
    const [row] = await new Catalog({ paths: projectPaths(web.cwd), project: 'web', env: web.env }).getShared([3]);
    assert.deepEqual([row?.number, row?.stage, row && hasDraftChange(row)], [1, 'current', true]);
  });

  it('shows a merge as a merge, and names the successor of the obsolete entry', async () => {
    await publish('bob', 'rail-3', RETIRED_RAIL, { supersedes: 'rail-2', meta: { draft: 'try-air' } });
    assert.deepEqual(await listTitles('list', '--status', 'current'), ['rail']);
    await publish('ada', 'air-2', AIR, { supersedes: 'air' });
    assert.match(await web.print('feed', '--since', '1d'), /#2 .*\[merged\] Ship parcels by air \(replaces #1\)\n/);
    assert.match(
      await web.print('feed', '--since', '1d', '--markdown'),
      /by air.*bob.*ctx show 2`\n +`Air freight is faster\.`/,
    );
    assert.doesNotMatch(await web.look('show', '2'), /ada|edited|draft/i);
    assert.match(
      await web.print('search', 'trucks'),
      /\[obsolete\] Ship parcels by rail\n +Replaced by #2: Ship parcels by air/,
    );
    for (const text of await askAgents('search_team_knowledge', { query: 'trucks' }))
      assert.match(text, /obsolete\n.*Replaced by #2: Ship parcels by air/);
  });

  it('lists the history without hidden text', async () => {
    assert.match(
      await web.print('history', '1'),
      /#1 [^]* ada shared[^]* bob edited, as a draft on the branch green\n +- .*cheapest.*\n +\+ .*greenest[^]*Replaced by #2/,
    );
    assert.match(await web.print('history', 'air'), /\d {2}merged\n\nReplaces #1/);
    assert.match(JSON.stringify((await readPage(1)).history), /greenest/);
    succeeded(await hubCommand(hub.dataDir, 'hide', 'rail-2'));
    await web.print('sync');
    assert.equal((await web.run('history', '1')).code, 65);
    for (const text of [await web.print('history', '2', '--json'), JSON.stringify((await readPage(5)).history)]) {
      assert.match(text, /by air/);
      assert.doesNotMatch(text, /by rail/);
    }
  });

  it('checks the ID in a link', async () => {
    const link = /vscode:\S+/.exec(await web.print('show', '5', '--link'))?.[0] ?? '';
    assert.match(link, /\/2\?id=air$/);
    assert.match(await web.print('show', `See ${link}.`), /by air/);
    const { code, stdout, stderr } = await web.run('show', link.replace('=air', '=another'));
    assert.deepEqual([code === 0, stdout], [false, '']);
    assert.match(stderr, /restored/);
  });
});
