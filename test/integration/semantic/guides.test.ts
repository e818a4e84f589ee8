/** Finding guides and records by the meaning of their sections, with the real model. */

import assert from 'node:assert/strict';
import { Catalog } from '../../../core/client/catalog/catalog';
import { HubGuideSearch } from '../../../core/client/catalog/hub-guides';
import { readQueryAccess } from '../../../core/client/catalog/query-access';
import { projectPaths } from '../../../core/client/project/project-directory';
import { hashGuidePath } from '../../../core/machine/files/guide-path-hash';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../core/model/protocol/guide-search';
import { parseQuery } from '../../../core/reading/search/query';
import { WindowSearch } from '../../../extension/commands/search/window-search';
import type { Project } from '../../../extension/project/project';
import { changeAccess } from '../../support/access';
import { startAgent } from '../../support/agent-client';
import { filesWith } from '../../support/files-with';
import { sendWithToken } from '../../support/guide-permissions';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { MirroredRepository } from '../../support/mirrored-repository';
import { MODEL_DIR, requireModel, untilModelIs } from '../../support/model';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { writeFiles } from '../../support/record-repository';
import { story } from '../../support/story';
import { type Folder, joinTeam, startProject } from '../../support/team';
import { readVectors, searchOnHub } from './steps';

/** Neither question shares a word with its answer, and the pages' openings are about something else. */
const GUIDE_QUESTION = 'website crashed overnight';
const RECORD_QUESTION = 'daylight saving';
const FILLER = 'The team reviews this page with its owners every quarter. '.repeat(16);
const OUTAGE = 'If the site is down or the server fails after midnight, page the engineer on call.';
const formatHandbook = (holidays: string): string =>
  `# Team handbook\n\n${FILLER}\n\n## Holidays\n\n${holidays}\n\n## Outages\n\n${OUTAGE}\n`;
const FILES = {
  'docs/handbook.md': formatHandbook('Book your leave a month ahead.'),
  'docs/invoices.md': '# Invoices\n\nWe bill each customer monthly.\n',
  'docs/adr/0001-orders.md': `# 1. Model orders\n\n## Status\n\nAccepted\n\n## Context\n\n${FILLER}\n\n## Decision\n\n${FILLER}
## Clock changes\n\nClocks go forward an hour in summer time, so timestamps are in UTC.\n`,
};

story('guides by meaning (not run if the model cannot be downloaded)', () => {
  let hub: HubProcess;
  let shop: MirroredRepository;
  let token: string;
  let web: Folder;
  let clone: Folder;

  const untilAnswered = (search: () => Promise<string>): Promise<string> =>
    until(
      'the model answers in time',
      async () => {
        const text = await search();
        return !/keyword matches only|still indexing/.test(text) && (text || ' ');
      },
      90_000,
    );
  const searchIn = (folder: Folder, ...args: readonly string[]): Promise<string> =>
    untilAnswered(async () => {
      const { stdout, stderr } = succeeded(await folder.run('search', ...args));
      return stdout + stderr;
    });
  const post = (reader: string, request: object = { meaning: { entries: {} } }): Promise<string> =>
    untilAnswered(
      async () =>
        (await sendWithToken(hub, reader, GUIDE_SEARCH_PATH, { query: GUIDE_QUESTION, limit: 5, ...request })).body,
    );

  async function searchInEditor(text: string): Promise<string> {
    const paths = projectPaths(web.cwd);
    const project = { origin: 'web', paths, openCatalog: () => new Catalog({ paths, project: 'web', env: web.env }) };
    const hubGuides = new HubGuideSearch((await readQueryAccess(paths, web.env, 'guide-search')) ?? assert.fail(), {
      text,
    });
    const hits = await new WindowSearch([project as unknown as Project], {}).search(parseQuery(text), () => ({
      hubGuides,
    }));
    return [...hits.map(({ hit }) => hit.entry.title), hubGuides.getSemanticNotice()].join('\n');
  }

  before(requireModel);
  before(async () => {
    hub = await startHub({ args: ['--semantic-search', '--semantic-model', MODEL_DIR, '--no-rate-limit'] });
    shop = await MirroredRepository.create('shop');
    writeFiles(shop.maintainer, FILES);
    shop.push();
    const { stderr } = succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${shop.remote}`, '--guides', '--yes'));
    assert.doesNotMatch(stderr, /--semantic-search/);
    const bob = await joinTeam(hub, 'bob');
    const patientBob = { ...bob, env: { ...bob.env, CTX_WAIT_SECONDS: '20' } };
    web = await startProject(patientBob, 'web');
    await web.print('sync');
    clone = await shop.connect(patientBob);
    ({ token } = await registerClient(hub, 'visitor'));
    await untilModelIs(hub, 'ready');
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('finds a guide and a record by a late section, on every surface', async () => {
    const agent = await startAgent({ dir: web.cwd, env: web.env });
    try {
      for (const [query, title] of [
        [GUIDE_QUESTION, /Team handbook/],
        [RECORD_QUESTION, /Model orders/],
      ] as const) {
        const { list, text } = await searchOnHub(hub, token, query);
        const outputs = {
          terminal: await searchIn(web, query),
          editor: await untilAnswered(() => searchInEditor(query)),
          'ctx mcp': await untilAnswered(() => agent.call('search_team_knowledge', { query })),
          '/mcp': text,
          'web UI': JSON.stringify([list.rows, list.guides]),
        };
        for (const [surface, output] of Object.entries(outputs)) {
          assert.match(output, title, surface);
          assert.doesNotMatch(output, /Invoices/, surface);
        }
      }
    } finally {
      await agent.close();
    }
  });

  it("shows the most similar section, and a checkout's own file", async () => {
    assert.match(
      await searchIn(web, GUIDE_QUESTION, '--type', 'guide'),
      /shop\/docs\/handbook\.md:11\n[^]*page the engineer/,
    );
    assert.match(await searchIn(clone, GUIDE_QUESTION), / docs\/handbook\.md:11\n[^]*related[^]*page the engineer/);
  });

  it('uses only keywords for a request without `meaning`, and for a user who has turned semantic search off', async () => {
    assert.doesNotMatch(await post(token, {}), /handbook|similar|related/);
    await web.print('connection', 'semantic-search', 'off');
    assert.match(await searchIn(web, GUIDE_QUESTION), /Nothing found/);
    await web.print('connection', 'semantic-search', 'on');
  });

  it("tells a reader nothing about pages that they can't read", async () => {
    const limited = await registerClient(hub, 'limited');
    await changeAccess(hub, 'grant', limited.clientId, '--origins', 'web');
    const checkout = { project: 'shop', path_hashes: [hashGuidePath('docs/handbook.md')] };
    const request = { meaning: { entries: {} }, checkout };
    assert.ok((JSON.parse(await post(token, request)) as GuideSearchResponse).checkout_similar?.[0]);
    const withShop = await post(limited.token, request);
    assert.doesNotMatch(withShop, /handbook|similarity|shop/);
  });

  it('embeds only the section that an edit has changed, and erases the vectors of a redacted page', async () => {
    const before = await readVectors(hub);
    writeFiles(shop.maintainer, { 'docs/handbook.md': formatHandbook('Book your leave a week ahead.') });
    await shop.merge(hub);
    const edited = await until(
      'a new vector has replaced the old one',
      async () => {
        const vectors = await readVectors(hub);
        return vectors.length === before.length && vectors.some((vector) => !before.includes(vector)) && vectors;
      },
      90_000,
    );
    assert.equal(edited.filter((vector) => !before.includes(vector)).length, 1);

    succeeded(await hubCommand(hub.dataDir, 'redact', 'shop/docs/handbook.md', '--reason', 'test'));
    assert.doesNotMatch(await post(token), /handbook/);
    const countOnDisk = (): number => edited.filter((vector) => filesWith(hub.dataDir, vector).length > 0).length;
    await until('the three vectors are erased', () => countOnDisk() === edited.length - 3, 90_000);
  });
});
