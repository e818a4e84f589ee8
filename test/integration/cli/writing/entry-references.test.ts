/**
 * Shared entries refer to each other only by ID. Titles are written to the project's files and looked up for display,
 * and retracting an entry lists its copies.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { QuotingEntry } from '../../../../core/client/operations/find-quoting-entries';
import { changeAccess, listedClients } from '../../../support/access';
import { startAgent } from '../../../support/agent-client';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { visitPage } from '../../../support/web-ui-client';

describe('references between entries', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;
  let guest: CliProject;

  const run = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;
  const add = (project: CliProject, id: string, title: string, ...more: string[]): Promise<string> =>
    run(project, 'add', 'convention', title, '--id', id, ...more);
  const retract = async (project: CliProject, id: string): Promise<readonly QuotingEntry[]> =>
    (JSON.parse(await run(project, 'retract', id, '--json')) as { copies: QuotingEntry[] }).copies;
  const log = (): string => fs.readFileSync(path.join(hub.dataDir, 'entries.jsonl'), 'utf8');

  before(async () => {
    hub = await startHub();
    shop = await newProject('shop');
    web = await newProject('web');
    guest = await newProject('guest');
    for (const [index, project] of [shop, web, guest].entries())
      await connect(project, hub, ['--client', `user${index}@desk`]);
    const client = (await listedClients(hub)).find(({ project }) => project === 'guest');
    await changeAccess(hub, 'grant', client?.client_id ?? '', '--origins', 'web');
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('shows a title only to users who may read it, and only until it is retracted', async () => {
    // The web UI's overview lists only decisions.
    const decide = (project: CliProject, id: string, title: string, ...more: string[]): Promise<string> =>
      run(project, 'add', 'decision', title, '-m', 'Agreed.', '--id', id, '--share', ...more);
    await decide(shop, 'old', 'Pangolin rule');
    await decide(shop, 'new', 'Rewritten rule', '--replaces', 'old');
    await decide(web, 'ours', 'Web rule', '--replaces', 'shop/new');
    assert.match(
      shop.read('DECISIONS.md'),
      /Replaces\*\*: \(old\) "Pangolin rule"\n[^]*by \(new\) "Rewritten rule" on /,
    );
    assert.match(await run(shop, 'show', 'new'), /Replaces\*\*: Pangolin rule \(old\)/);
    assert.match(await run(shop, 'show', 'old'), /Superseded by Rewritten rule \(new\) on /);
    assert.match(await run(web, 'show', 'shop/new'), /Replaces\*\*: Pangolin rule \(old\)/);
    await run(shop, 'sync');
    assert.match(await run(shop, 'review'), /web switched to a different entry/);
    assert.match(await run(guest, 'show', 'web/ours'), /Replaces\*\*: \(shop\/new\)/);
    const agent = await startAgent(web);
    const text = await agent.call('get_team_entries', { ids: ['ours'] }).finally(agent.close);
    assert.match(text, /Replaces\*\*: Rewritten rule \(shop\/new\)/);

    const { token, clientId } = await registerClient(hub, 'visitor');
    const page = async (): Promise<string> => {
      const visitor = await visitPage(hub.address, token);
      const url = `/v1/entries/${logOf(hub).at(-1)?.sequence}`;
      await until('the entry is indexed', async () => (await visitor.get(url)).status === 200);
      return JSON.stringify([await visitor.get(url), await visitor.get('/v1/overview')]);
    };
    assert.match(await page(), /Rewritten rule \(shop\/new\)[^]*replaces “Rewritten rule”/);
    await changeAccess(hub, 'grant', clientId, '--origins', 'web');
    assert.doesNotMatch(await page(), /Rewritten/);

    assert.match(await run(shop, 'retract', 'old'), / {2}shop\/new: .*DECISIONS\.md:\d+\nTo clean an entry, remove /);
    assert.doesNotMatch(log(), /Pangolin/);
    assert.deepEqual(await retract(shop, 'new'), []);
    await run(web, 'sync');
    assert.doesNotMatch(log() + web.read('DECISIONS.md') + (await run(web, 'show', 'ours')), /Rewritten/);
  });

  it('does not share the title of a local entry that replaces a shared one', async () => {
    await add(shop, 'public', 'Public rule', '--share');
    await add(shop, 'private', 'Aardvark rule', '--replaces', 'public');
    succeeded(await shop.ctx(['share', '--changed']));
    assert.doesNotMatch(log(), /Superseded by \(private\)/);
    succeeded(await shop.ctx(['share', '--id', 'public']));
    assert.match(logOf(hub).at(-1)?.content ?? '', /Superseded by \(private\)/);
    assert.doesNotMatch(log(), /Aardvark/);
  });

  it('shows the current title once, whichever title the file has', async () => {
    await add(shop, 'tabs', 'Indent with tabs', '--share');
    await add(shop, 'spaces', 'Indent with two blanks', '--share');
    await run(shop, 'review', 'retire', 'tabs', '--by', 'spaces');
    assert.match(shop.read('CONVENTIONS.md'), /Superseded by \(spaces\) "Indent with two blanks" on /);
    fs.writeFileSync(shop.file('CONVENTIONS.md'), shop.read('CONVENTIONS.md').replace('two blanks <', 'spaces <'));
    await run(shop, 'share', '--id', 'spaces');
    await run(web, 'sync');
    for (const project of [shop, web]) {
      assert.match(await run(project, 'show', 'shop/tabs'), /Superseded by Indent with spaces \(spaces\) on /);
      assert.doesNotMatch(await run(project, 'search', 'blanks', '--json'), /Indent with tabs/);
    }
  });

  it('lists a full copy in another project, but not to a user who may not read that project', async () => {
    await add(guest, 'original', 'Tapir rule', '--share');
    const copy = `Tapir rule\n\n**Copied from**: guest #${logOf(hub).at(-1)?.sequence} (ada, 2026-01-31)`;
    for (const project of [shop, web]) await run(project, 'publish', 'convention', copy);
    const copies = await retract(guest, 'original');
    assert.deepEqual(
      copies.map(({ origin }) => origin),
      ['web'],
    );
  });
});
