/** `ctx show` for a guide, in a clone and in another project, and what the hub tells a reader who has limits. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { requestLocalHub } from '../../../../core/machine/local-hub/control-client';
import { GUIDE_LIST_PATH, GUIDE_READ_PATH } from '../../../../core/model/protocol/guide-search';
import type { EntryDetail, GuideDetail } from '../../../../core/model/protocol/web-api';
import { connectAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { sendWithToken } from '../../../support/guide-permissions';
import { HANDBOOK_FILES, HANDBOOK_URL, startHandbookHub } from '../../../support/handbook';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, registerClient } from '../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { writeFiles } from '../../../support/record-repository';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { visitPage } from '../../../support/web-ui-client';

const INCIDENTS = 'docs/ops/incidents.md';

story("a guide's page in a terminal", () => {
  let hub: HubProcess;
  let repository: Folder & { dir: string };
  let web: Folder;
  let clone: Folder;

  async function askAsReader(name: string, limits: object, guide: string): Promise<string[]> {
    const { token, clientId } = await registerClient(hub, name);
    await requestLocalHub(hub.dataDir, 'client_grant', { client_id: clientId, ...limits });
    const [page, agent] = await Promise.all([visitPage(hub.address, token), connectAgent(hub.address, token)]);
    const responses = [
      JSON.stringify(await page.get(`/v1/guide?project=shop&path=${guide}`)),
      (await sendWithToken(hub, token, GUIDE_READ_PATH, { project: 'shop', path: guide })).body,
      await agent.refusal('get_team_entries', { ids: [`shop/${guide}`] }),
    ];
    await agent.close();
    return responses;
  }

  before(async () => {
    ({ hub, repository } = await startHandbookHub());
    const ada = await joinTeam(hub, 'ada');
    web = await startProject(ada, 'web');
    const dir = path.join(tempDir(), 'shop');
    git(repository, 'clone', '-q', repository.dir, dir);
    clone = openFolder(dir, ada.env);
    git({ ...clone, dir }, 'remote', 'set-url', 'origin', HANDBOOK_URL);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('has its last change, its source, and a command or an address for each link', async () => {
    const text = await web.look('show', `shop/${INCIDENTS}`);
    assert.match(text, /^Guide from shop · docs\/ops\/incidents\.md · changed \d{4}-\d\d-\d\d/);
    for (const line of [
      'ctx show "shop/docs/ops/on-call.md#Night shifts"  # On call',
      'ctx show shop/ADR-1  # Use a queue',
      `${HANDBOOK_FILES}hr/pay.md`,
      `${HANDBOOK_FILES}docs/ops/chart.png`,
      `Source: ${HANDBOOK_FILES}${INCIDENTS}`,
    ])
      assert.ok(text.replaceAll("'", '"').includes(line), `${line} in ${text.slice(-900)}`);
    assert.match(await web.look('show', 'shop/ADR-1'), /ctx show shop\/docs\/ops\/on-call\.md {2}# On call/);
    assert.match(await clone.look('show', 'README.md'), /ctx show docs\/ops\/incidents\.md {2}# Incidents/);
  });

  it('shows the section that a heading or a line names', async () => {
    for (const folder of [web, clone])
      for (const place of ['#night-shifts', '#Night shifts', ':125', '#L125']) {
        const { stdout, stderr } = await folder.run('show', `shop/docs/ops/on-call.md${place}`);
        assert.match(stdout, /^(?![^]*dashboard)[^]*They start at ten/, place);
        assert.match(stderr, /For the whole page/);
      }
    const { stdout, stderr } = await web.run('show', 'shop/docs/ops/on-call.md#nothing');
    assert.match(stdout + stderr, /dashboard[^]*no section "nothing"\. It has #night-shifts, #swaps\./);
    assert.match(await web.print('show', 'shop/ADR-1#status'), /^(?![^]*## Context)[^]*## Status/);
  });

  it('has a link that opens the same section for a teammate', async () => {
    const message = await clone.print('show', 'docs/ops/on-call.md#Night shifts', '--link');
    assert.match(message, /^On call\nvscode:\S+\/shop\/docs\/ops\/on-call\.md\?section=night-shifts\nctx show /);
    assert.match(await web.print('show', message), /^(?![^]*dashboard)[^]*They start at ten/);
    writeFiles(clone, { 'docs/new.md': '# New\n\nNot merged yet.\n' });
    const { stdout, stderr } = await clone.run('show', 'docs/new.md', '--link');
    assert.equal(stdout, `${HANDBOOK_URL}/-/blob/HEAD/docs/new.md\n`);
    assert.match(stderr, /doesn't publish this guide/);
  });

  it("says that the hub has a later version until the clone has pulled it, but not for the user's own edit", async () => {
    const isBehind = async (): Promise<boolean> =>
      (await clone.print('show', 'docs/index.md')).includes('later version');
    const inClone = { ...clone, dir: clone.cwd };
    writeFiles(clone, { 'docs/index.md': '# Overview\n\nMy edit.\n' });
    assert.equal(await isBehind(), false);
    git(inClone, 'checkout', '-q', '.');
    writeFiles(repository, { 'docs/index.md': '# Overview\n\nWelcome back.\n' });
    commit(repository);
    await hubCommand(hub.dataDir, 'mirror', '--now');
    assert.equal(await isBehind(), true);
    git(inClone, 'pull', '-q', repository.dir);
    assert.equal(await isBehind(), false);
  });

  it('says that a guide is held back, but only to a reader who could read it', async () => {
    for (const text of await askAsReader('anyone', { origins: ['shop'] }, 'docs/ops/keys.md'))
      assert.match(text, /held/);
    for (const [name, limits] of Object.entries({ elsewhere: { origins: ['web'] }, typed: { types: ['decision'] } }))
      assert.deepEqual(
        await askAsReader(`${name}-1`, limits, 'docs/ops/keys.md'),
        await askAsReader(`${name}-2`, limits, 'docs/ops/gone.md'),
      );
  });

  it('treats a link to a page that is private, held back or missing alike', async () => {
    const page = await visitPage(hub.address, (await registerClient(hub, 'links')).token);
    const { paths } = (await page.get(`/v1/guide?project=shop&path=${INCIDENTS}`)).body as GuideDetail;
    assert.deepEqual(
      ['../../hr/pay.md', 'keys.md', 'gone.md'].map((href) => new Map(paths).get(href)),
      ['hr/pay.md', 'docs/ops/keys.md', 'docs/ops/gone.md'].map((file) => HANDBOOK_FILES + file),
    );
  });

  it("tells a reader of only decisions nothing about a record's guides or their code host", async () => {
    const { token, clientId } = await registerClient(hub, 'decisions');
    const page = await visitPage(hub.address, token);
    assert.equal(((await page.get('/v1/entries/1')).body as EntryDetail).guide_links?.[0]?.[1].title, 'On call');
    await requestLocalHub(hub.dataDir, 'client_grant', { client_id: clientId, types: ['decision'] });
    const responses = [
      ...(await Promise.all(
        ['/v1/entries/1', '/v1/entries', '/v1/entries?guides=only', '/v1/projects/shop'].map(page.get),
      )),
      ...(await Promise.all([{}, { project: 'shop' }].map((body) => sendWithToken(hub, token, GUIDE_LIST_PATH, body)))),
    ];
    assert.deepEqual(new Set(responses.map(({ status }) => status)), new Set([200]));
    assert.doesNotMatch(JSON.stringify(responses), /On call|on-call\.md|gitlab|"guide_\w+":|"count\\?":/);
  });
});
