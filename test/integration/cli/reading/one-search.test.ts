/** The terminal, both MCP servers, the editor and the web UI give the same results, and agents can read a section. */

import assert from 'node:assert/strict';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { HubGuideSearch } from '../../../../core/client/catalog/hub-guides';
import { readQueryAccess } from '../../../../core/client/catalog/query-access';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { openSession } from '../../../../core/client/transport/hub-session';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../../core/model/protocol/guide-search';
import type { EntryList } from '../../../../core/model/protocol/web-api';
import { parseQuery } from '../../../../core/reading/search/query';
import { WindowSearch } from '../../../../extension/commands/search/window-search';
import type { Project } from '../../../../extension/project/project';
import { type AgentClient, connectAgent, startAgent } from '../../../support/agent-client';
import { git } from '../../../support/git';
import { sendWithToken } from '../../../support/guide-permissions';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { MirroredRepository } from '../../../support/mirrored-repository';
import { removeTempDirs, until } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

const UUID = '019c1f6e-7a00-7000-8000-0123456789ab';
const FILLER = 'Other words follow here.\n\n'.repeat(200);

/** The last word of every title is in capitals. Only a note about another entry has a colon before it. */
const LEARNINGS = [
  'Parcels get wet RAIN',
  'Lost parcels give a 404 LOST',
  ...Array.from({ length: 10 }, (_, index) => `Parcels ${'are heavy '.repeat(index)}NOTE${'ABCDEFGHIJ'[index] ?? ''}`),
];
const FILES = {
  'docs/adr/0001-rail.md': formatAdr('1. Ship parcels by RAIL', 'Superseded by [2](0002-sea.md)', 'Use trains.'),
  'docs/adr/0002-sea.md': `${formatAdr('2. Ship by SEA', 'Accepted', 'Parcels go by boat.')}\n## Notes\n\n${FILLER}## Ferries\n\nA ferry leaves at noon.\n`,
  'pay/docs/adr/0001-cash.md': formatAdr('1. Take no CASH', 'Accepted', 'Cards only.'),
  'docs/labels.md': '# Printer HELP\n\n## Print a label\n\nSelect the label, and then print it.\n',
  'docs/desk.md': `# The front DESK\n\n${'We print a label for parcels. '.repeat(2)}\n`,
  'docs/long.md': `# Warehouse BOOK\n\n## Notes\n\n${FILLER.repeat(8)}## Forklifts\n\nA forklift needs a license.\n`,
};

/** Each query, and its first results. */
const QUERIES: readonly (readonly [string, string])[] = [
  ['how do I print a label', 'HELP DESK'],
  ['parcels', ''],
  ['parcels by train', 'SEA RAIL'],
  ['parcles', ''],
  ['"get wet"', 'RAIN'],
  ['the front desk', 'DESK'],
  ['shop/docs/long.md', 'BOOK'],
  ['ADR-2', 'SEA'],
  ['shop/docs/adr/0002-sea.md', 'SEA'],
  ['#5', 'NOTEC'],
  ['depot #5', 'NOTEC'],
  ['5', 'NOTEC'],
  ['404', 'LOST'],
  [UUID, 'RAIN'],
  [`depot/${UUID}`, 'RAIN'],
  ['note-4x', 'NOTEC'],
  ['#99', ''],
];

const listWords = (text: string): string[] =>
  [...text.matchAll(/(?<!: .*) ([A-Z]{3,5})(?:$| {2}shop\/)/gm)].map(([, word = '']) => word);

describe('one search on every surface', () => {
  let hub: HubProcess;
  let shop: MirroredRepository;
  let token: string;
  let web: Folder;
  let page: PageVisitor;
  const agents = new Map<string, AgentClient>();

  async function searchOnWeb(q: string): Promise<string> {
    const { rows, guides = [] } = (await page.get(`/v1/entries?${new URLSearchParams({ q }).toString()}`))
      .body as EntryList;
    const titles = rows.map(({ title }) => title.join(''));
    for (const { position, title } of guides) titles.splice(position - 1, 0, title.join(''));
    return titles.join('\n');
  }

  async function searchInEditor(text: string): Promise<string> {
    const paths = projectPaths(web.cwd);
    const project = { origin: 'web', paths, openCatalog: () => new Catalog({ paths, project: 'web', env: web.env }) };
    const access = await readQueryAccess(paths, web.env, 'guide-search');
    const hits = await new WindowSearch([project as unknown as Project], {}).search(parseQuery(text), () => ({
      hubGuides: access && new HubGuideSearch(access, { text }),
    }));
    return hits.map(({ hit }) => hit.entry.title).join('\n');
  }

  before(async () => {
    hub = await startHub();
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'depot')).token });
    const timestamp = new Date().toISOString();
    await session.publish(
      LEARNINGS.map((content, index) => ({
        id: index === 0 ? UUID : `note-${index}x`,
        type: 'learning',
        content,
        timestamp,
      })),
    );
    await session.close();
    shop = await MirroredRepository.create('shop');
    writeFiles(shop.maintainer, FILES);
    shop.push();
    succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${shop.remote}`, '--guides', '--yes'));
    const bob = await joinTeam(hub, 'bob');
    web = await startProject(bob, 'web');
    await web.print('sync');
    ({ token } = await registerClient(hub, 'visitor'));
    page = await visitPage(hub.address, token);
    await until('the index is complete', async () => !((await page.get('/v1/entries')).body as EntryList).incomplete);
    agents.set('ctx mcp', await startAgent({ dir: web.cwd, env: web.env }));
    agents.set('/mcp', await connectAgent(hub.address, token));
  });
  after(async () => {
    for (const agent of agents.values()) await agent.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [query, start] of QUERIES)
    it(`agrees on ${query}`, async () => {
      const all = listWords(await web.print('search', query, '--limit', '20'));
      assert.ok(all.join(' ').startsWith(start) && (all.length === 0) === (query === '#99'), all.join(' '));
      assert.deepEqual(listWords(await searchOnWeb(query)), all, 'web UI');
      assert.deepEqual(listWords(await searchInEditor(query)), all, 'editor');
      const best = listWords(await web.print('search', query));
      assert.deepEqual(best, all.slice(0, Math.max(1, Math.min(best.length, 5))));
      for (const [name, agent] of agents) {
        const ask = async (limit?: number) =>
          listWords((await agent.call('search_team_knowledge', { query, limit })).replaceAll('ADR-1: ', ''));
        // Only people get a weak second or third result.
        const short = await ask();
        assert.deepEqual(
          [short, await ask(20)],
          [best.length > 3 ? best : best.slice(0, Math.max(1, short.length)), all],
          name,
        );
      }
    });

  it("shows a mirrored guide's day everywhere", async () => {
    const day = git(shop.maintainer, 'log', '-1', '--format=%cs').trim();
    const { guides = [] } = (await page.get('/v1/entries?q=forklift')).body as EntryList;
    const json = await web.json<{ guides: { changed?: string }[] }>('search', 'forklift');
    assert.deepEqual([guides[0]?.changed, json.guides[0]?.changed], [day, day]);
    for (const [name, agent] of agents)
      assert.ok((await agent.call('search_team_knowledge', { query: 'forklift' })).includes(`changed ${day}`), name);
  });

  it('abridges a large guide only for a client that asks for that', async () => {
    const request = async (abridge?: boolean) => {
      const { body } = await sendWithToken(hub, token, GUIDE_SEARCH_PATH, { query: 'forklift', limit: 5, abridge });
      return (JSON.parse(body) as GuideSearchResponse).guides[0] ?? assert.fail(body);
    };
    const whole = await request();
    const part = await request(true);
    assert.ok(whole.document.length > 40_000 && part.document.length < 25_000 && part.document.includes('forklift'));
    assert.deepEqual(
      [whole.abridged, part.abridged?.length],
      [undefined, `${whole.title}\n\n${whole.document}`.length],
    );
  });

  it('gives agents IDs that they can read, also if a project has two records with one number', async () => {
    for (const [name, agent] of agents)
      for (const [query, id] of [
        ['boat', /^shop\/ADR-2$/],
        ['wet', /^#1$/],
        ['cards', /^#\d+$/],
        ['trains', /^#\d+$/],
      ] as const) {
        const [, shownId = ''] = /text\n(\S+) · /.exec(await agent.call('search_team_knowledge', { query })) ?? [];
        assert.match(shownId, id, name);
        assert.ok((await agent.call('get_team_entries', { ids: [shownId] })).toLowerCase().includes(query), name);
      }
  });

  it('offers agents the section of a long guide or record, and returns it with the outline', async () => {
    for (const [name, agent] of agents)
      for (const [query, id, otherId] of [
        ['forklift', 'shop/docs/long.md#forklifts', 'shop/docs/long.md#Forklifts'],
        ['ferry', 'shop/ADR-2#ferries', 'shop/docs/adr/0002-sea.md#ferries'],
      ] as const) {
        assert.ok((await agent.call('search_team_knowledge', { query })).includes(id), name);
        const text = await agent.call('get_team_entries', { ids: [id] });
        assert.match(text, new RegExp(`A ${query} [^]*#notes\\n`), name);
        assert.doesNotMatch(text, /Other words/, name);
        assert.equal(await agent.call('get_team_entries', { ids: [otherId] }), text, name);
        assert.match(await agent.call('get_team_entries', { ids: [`${id}x`] }), /Other words[^]*no section/, name);
      }
  });
});
