/** An identifier or a filter means the same to the CLI, `ctx mcp`, the hub's `/mcp` and the web API. */

import assert from 'node:assert/strict';
import { openSession } from '../../../../core/client/transport/hub-session';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import type { EntryList } from '../../../../core/model/protocol/web-api';
import { type AgentClient, connectAgent, startAgent } from '../../../support/agent-client';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, start, until } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';
import { recordContent } from '../../../support/record-content';
import { runCommand } from '../../../support/run-command';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

/** Its days start at 10:00 UTC. */
const TZ = 'Pacific/Kiritimati';
const UUID = '019c1f6e-7a00-7000-8000-0123456789ab';

const toEntry = (id: string, word: string, more: Partial<PublishedEntry> = {}): PublishedEntry => ({
  id,
  type: 'decision',
  content: `Parcels by ${word}`,
  timestamp: '2025-01-01T09:00:00.000Z',
  ...more,
});

const ENTRIES = {
  shop: [
    toEntry(UUID, 'rail'),
    toEntry('first-way', 'horse'),
    toEntry('second-way', 'truck', { supersedes: 'first-way' }),
    toEntry('record', '', { content: recordContent({ title: 'Parcels by sea' }) }),
    toEntry('rule:no-drones', 'foot', { type: 'convention' }),
    toEntry('rule:no-drones:0123456789abcdef', 'bike', { type: 'convention', supersedes: 'rule:no-drones' }),
    toEntry('same-id', 'air', { timestamp: '2025-03-09T09:59:00.000Z' }),
  ],
  'pay-desk': [
    toEntry('same-id', 'post', { type: 'learning', timestamp: '2025-03-09T10:01:00.000Z' }),
    toEntry('1', 'tube', { timestamp: '2025-03-10T00:01:00.000Z' }),
  ],
};

/** The last word of an entry's title, and the entry's identifiers. */
const IDENTIFIERS: readonly (readonly [string | undefined, readonly string[]])[] = [
  ['rail', ['1', '#1', ' #1 ', '# 1', '#01', '(#1)', 'shop #1', 'shop#1', 'shop/1', 'Shop/#1']],
  ['rail', [UUID, `shop/${UUID}`, `(SHOP/${UUID})`]],
  ['truck', ['#2', '#3', 'second-way']],
  ['sea', ['ADR-11', 'adr 011', 'Shop/ADR-11', 'docs/adr/0011-sessions.md', 'shop/docs/adr/0011-sessions.md:3']],
  ['bike', ['no-drones', 'No-Drones', 'rule:no-drones', 'shop/no-drones', 'shop/rule:no-drones', '#5']],
  ['air', ['shop/same-id']],
  ['post', ['pay-desk/same-id']],
  [undefined, ['(same-id)', '#99', 'web #2', 'web/no-drones', '#']],
];

/** The web API has no `since`. Its `from` is a day of the overview's chart, in UTC. */
const FILTERS: readonly (readonly [filter: Record<string, string>, words: string, webWords?: string])[] = [
  [{ project: 'pay-desk' }, 'post tube'],
  [{ project: 'Pay-Desk' }, 'post tube'],
  [{ project: 'Pay Desk', type: 'decision' }, 'tube'],
  [{ project: '', type: 'learning' }, 'post'],
  [{ project: 'web' }, ''],
  // The old entries "bike" and "truck" were rewritten today.
  [{ since: '2025-03-09' }, 'air bike post truck tube'],
  [{ since: '2025-03-10' }, 'bike post truck tube', 'bike truck tube'],
];

const listWords = (text: string): string[] => [...new Set(text.match(/(?<=Parcels by )\w+/g))];

describe('identifiers and filters on every surface', () => {
  let hub: HubProcess;
  let reader: CliProject;
  let page: PageVisitor;
  const agents = new Map<string, AgentClient>();

  async function listOnWeb(params: Record<string, string>): Promise<string> {
    const { status, body } = await page.get(`/v1/entries?${new URLSearchParams(params).toString()}`);
    assert.equal(status, 200);
    return (body as EntryList).rows.map(({ title }) => title.join('')).join('\n');
  }

  before(async () => {
    hub = await startHub({ env: { TZ } });
    for (const [project, entries] of Object.entries(ENTRIES)) {
      const { token } = await registerClient(hub, project);
      const session = await openSession({ address: hub.address, token });
      await session.publish(entries);
      await session.close();
    }
    reader = await newProject('reader');
    await connect(reader, hub);
    succeeded(await reader.ctx(['sync']));
    const { token } = await registerClient(hub, 'visitor');
    page = await visitPage(hub.address, token);
    await until('the index is complete', async () => !((await page.get('/v1/entries')).body as EntryList).incomplete);
    agents.set('ctx mcp', await startAgent({ dir: reader.dir, env: { ...reader.env, TZ } }));
    agents.set('/mcp', await connectAgent(hub.address, token));
  });
  after(async () => {
    for (const agent of agents.values()) await agent.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [word, identifiers] of IDENTIFIERS)
    it(`finds ${word ?? 'nothing'} for ${identifiers.join(', ')}`, async () => {
      for (const id of identifiers) {
        const { stdout } = await runCommand(['show', id], { cwd: reader.dir, env: reader.env });
        const texts = new Map([['ctx show', stdout]]);
        for (const [name, agent] of agents)
          texts.set(name, (await agent.attempt('get_team_entries', { ids: [id] })).text);
        // In a search, a bare number is a word, and a text without words lists every entry.
        if (!/^(?:\d+|#)$/.test(id)) texts.set('web API', await listOnWeb({ q: id }));
        for (const [name, text] of texts) assert.equal(listWords(text)[0], word, `${name}: ${id}`);
      }
    });

  it("names an agent's unknown arguments in the answer of every tool, also if the call fails", async () => {
    for (const [name, agent] of agents) {
      const found = await agent.call('search_team_knowledge', { query: 'parcels', author: 'ada', 'a\nb': 1 });
      assert.notDeepEqual(listWords(found), [], name);
      assert.match(found, /^Ignored unknown arguments: "author", "a b"\. This tool takes query, /m, name);
      assert.doesNotMatch(await agent.call('search_team_knowledge', { query: 'parcels' }), /unknown argument/, name);
      for (const tool of await agent.tools()) {
        const { text } = await agent.attempt(tool.name, { description: 'Lost?' });
        assert.match(text, /Ignored unknown argument: "description"/, `${name}: ${tool.name}`);
      }
    }
  });

  it('counts a rewritten entry on the web, but not for the days between its versions', async () => {
    assert.equal(((await page.get('/v1/entries?from=2025-03-10')).body as EntryList).total, 3);
    for (const q of ['parcels', ''])
      assert.deepEqual(listWords(await listOnWeb({ q, from: '2025-03-10', to: '2025-03-10' })), ['tube']);
  });

  for (const [query, filter, names] of [
    ['rail', { since: '2025-03-09', type: 'decision' }, ['since']],
    ['rail', { project: 'pay-desk', type: 'learning' }, ['type', 'project']],
    ['zeppelin', { since: '2025-03-09' }, []],
  ] as const)
    it(`names the filters that leave out "${query}": ${names.join(', ') || 'none'}`, async () => {
      const flags = Object.entries(filter).flatMap(([name, value]) => [`--${name}`, value]);
      const search = (...more: string[]) =>
        runCommand(['search', query, ...flags, ...more], { cwd: reader.dir, env: reader.env });
      const texts = new Map([['ctx search', (await search()).stderr]]);
      for (const [name, agent] of agents)
        texts.set(name, await agent.call('search_team_knowledge', { query, ...filter }));
      const params = new URLSearchParams({ q: query, ...filter }).toString().replace('since', 'from');
      texts.set('web API', ((await page.get(`/v1/entries?${params}`)).body as EntryList).filter_notice ?? '');

      for (const [name, text] of texts)
        assert.deepEqual(text.match(/(?<=")(?:since|type|project)(?=")/g) ?? [], names, name);
      const json = JSON.parse((await search('--json')).stdout) as { excluded_by?: string[] };
      assert.deepEqual(json.excluded_by ?? [], names);
    });

  for (const [filter, words, webWords = words] of FILTERS)
    it(`filters by ${JSON.stringify(filter)}`, async () => {
      const toWords = (text: string): string => listWords(text).sort().join(' ');
      const flags = Object.entries(filter).flatMap(([name, value]) => [`--${name}`, value]);
      const search = start(['search', 'parcels', ...flags], { cwd: reader.dir, env: { ...reader.env, TZ } });
      assert.equal(toWords((await search.finished).stdout), words, 'ctx search');
      for (const [name, agent] of agents)
        assert.equal(toWords(await agent.call('search_team_knowledge', { query: 'parcels', ...filter })), words, name);
      const { since: from, ...others } = filter;
      for (const q of ['parcels', ''])
        assert.equal(toWords(await listOnWeb({ q, ...others, ...(from && { from }) })), webWords, `web API: ${q}`);
    });
});
