/** How a hub serves guides. The permissions table covers read limits and clusters. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { GUIDE_SEARCH_PATH, isGuideSearchResponse } from '../../../core/model/protocol/guide-search';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { filesWith } from '../../support/files-with';
import {
  assertEveryRoute,
  createGuideReader,
  createRepositoryWithGuide,
  GUIDE,
  isWithoutGuides,
  mirrorGuides,
  sendWithToken,
} from '../../support/guide-permissions';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { story } from '../../support/story';
import { visitPage } from '../../support/web-ui-client';

story("a hub's routes for guides", () => {
  let hub: HubProcess;
  let token: string;

  const search = (body: object) => sendWithToken(hub, token, GUIDE_SEARCH_PATH, { query: 'mast', limit: 5, ...body });

  before(async () => {
    hub = await startHub({ args: ['--approve-registrations'] });
    await mirrorGuides(hub, await createRepositoryWithGuide());
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('tell a client nothing until it is approved', async () => {
    const client = await registerClient(hub, 'web');
    ({ token } = client);
    const read = await createGuideReader(hub, token);
    assert.ok(await isWithoutGuides(read));
    await requestLocalHub(hub.dataDir, 'client_approve', { client_id: client.clientId });
    await assertEveryRoute(read, /Airships/);
  });

  it('rank guides among entries, unless a filter rules them out', async () => {
    const page = await visitPage(hub.address, token);
    for (const [query, entryCount, positions] of [
      ['zeppelin mast trucks', 1, [1]],
      ['road trucks', 1, [2]],
      ['road trucks&guides=only', 0, [1]],
      ['trucks&kind=decision', 1, []],
      ['trucks&from=2000-01-01', 1, []],
      ['trucks&project=web', 0, []],
      ['', 1, []],
    ] as const) {
      const { rows, guides = [] } = (await page.get(`/v1/entries?q=${query}`)).body as EntryList;
      assert.deepEqual([rows.length, guides.map(({ position }) => position)], [entryCount, positions], query);
    }
  });

  it('accept the largest checkout, store no query, and reject bad requests', async () => {
    const checkout = { project: GUIDE.project, path_hashes: Array.from({ length: 2_000 }, () => '0123456789') };
    const response: unknown = JSON.parse((await search({ query: 'mast xylophone', checkout })).body);
    assert.ok(isGuideSearchResponse(response));
    assert.deepEqual(
      response.guides.map(({ counts }) => counts),
      [[1, 0]],
    );
    assert.deepEqual(filesWith(hub.dataDir, 'xylophon'), []);
    assert.equal((await search({ limit: 0 })).status, 400);
    assert.equal((await search({ query: 'x'.repeat(200_000) })).status, 413);
    assert.equal((await sendWithToken(hub, hub.adminToken, GUIDE_SEARCH_PATH, {})).status, 403);
  });

  it('report a lost index until a pass has rebuilt it', async () => {
    fs.rmSync(path.join(hub.dataDir, 'guides'), { recursive: true });
    assert.match((await search({})).body, /"unsearched":\["hangar"\]/);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.match((await search({})).body, /Airships/);
  });

  it("stop serving a hidden project's guides at once", async () => {
    succeeded(await hubCommand(hub.dataDir, 'hide', '--project', GUIDE.project));
    assert.doesNotMatch((await search({})).body, /Airships/);
    assert.ok(await isWithoutGuides(await createGuideReader(hub, token)));
  });
});
