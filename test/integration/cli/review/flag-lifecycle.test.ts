/** What keeps and what clears a flag or a replacement, and that the author, readers and the web UI agree on it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { EntryDetail, EntryList } from '../../../../core/model/protocol/web-api';
import { startAgent } from '../../../support/agent-client';
import { registerClient, startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

interface Listed {
  readonly title: string;
  readonly standing: string;
  readonly flag?: { readonly kind: string };
}

story('the life of flags and replacements', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;
  let visitor: PageVisitor;

  const run = async ({ dir, env }: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await runCommand(args, { cwd: dir, env })).stdout;
  const add = (project: CliProject, id: string, title: string, ...more: string[]): Promise<string> =>
    run(project, 'add', 'decision', title, '--id', id, ...DECISION_FIELDS, ...more, '--share');
  const edit = (title: string, addition: string): void => {
    const text = shop.read('DECISIONS.md');
    const offset = text.indexOf('**Context**: ', text.indexOf(`] ${title}`)) + '**Context**: '.length;
    fs.writeFileSync(shop.file('DECISIONS.md'), `${text.slice(0, offset)}${addition} ${text.slice(offset)}`);
  };
  const listed = async (project: CliProject, title: string): Promise<Listed | undefined> => {
    await run(project, 'sync');
    const { entries } = JSON.parse(await run(project, 'list', '--json')) as { entries: Listed[] };
    return entries.find((entry) => entry.title === title);
  };
  const search = async (words: string): Promise<EntryList> =>
    (await visitor.get(`/v1/entries?q=${encodeURIComponent(words)}`)).body as EntryList;
  /** The flag as the author, a reader and the web UI see it. */
  const flagsOf = async (title: string): Promise<readonly (string | undefined)[]> => [
    (await listed(shop, title))?.flag?.kind,
    (await listed(web, title))?.flag?.kind,
    (await search(`"${title}"`)).first?.flags[0],
  ];
  const FLAGGED = ['outdated', 'outdated', 'outdated'];
  const CLEARED = [undefined, undefined, undefined];
  const flag = async (id: string): Promise<void> => {
    await run(web, 'sync');
    await run(web, 'flag', `shop/${id}`, 'outdated', 'We use <b>v2</b>\u001b[2J');
  };

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    shop = await newProject('shop');
    web = await newProject('web');
    for (const project of [shop, web]) await connect(project, hub);
    visitor = await visitPage(hub.address, (await registerClient(hub, 'visitor')).token);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('a flag survives edits, with its author and reason, until it is cleared', async () => {
    await add(shop, 'api', 'Call the first API');
    await flag('api');
    edit('Call the first API', 'A typo.');
    await run(shop, 'share', '--changed');
    assert.deepEqual(await flagsOf('Call the first API'), FLAGGED);
    const said = /\S+ marked this outdated: We use <b>v2<\/b>\\u\{1b\}\[2J/;
    for (const project of [shop, web])
      for (const args of [['list'], ['search', 'first API'], ['show', 'shop/api']])
        assert.match(await run(project, ...args), said, args.join(' '));
    const { rows, first } = await search('first API');
    for (const found of [rows[0], first]) assert.match(found?.warnings[0]?.text ?? '', said);
    await run(web, 'flag', 'shop/api', 'none');
    assert.deepEqual(await flagsOf('Call the first API'), CLEARED);
  });

  it('repeating a flag stores nothing, unless something changed in between', async () => {
    const head = async (): Promise<number | undefined> => (await search('first API')).first?.last;
    await flag('api');
    const before = await head();
    await Promise.all([flag('api'), flag('api')]);
    assert.equal(await head(), before);
    await run(web, 'flag', 'shop/api', 'none');
    await flag('api');
    assert.deepEqual(await flagsOf('Call the first API'), FLAGGED);
  });

  it('confirming clears a flag, even with a correction on the day of the last confirmation', async () => {
    await run(shop, 'review', 'confirm', 'api');
    assert.deepEqual(await flagsOf('Call the first API'), CLEARED);
    await flag('api');
    const agent = await startAgent(shop);
    try {
      const kept = await agent.call('update_team_entry', { id: 'api', old_text: 'A typo.', new_text: 'Fine.' });
      assert.match(kept, /still flagged.*holds/);
      assert.deepEqual(await flagsOf('Call the first API'), FLAGGED);
      await agent.call('update_team_entry', { id: 'api', old_text: 'Fine.', new_text: 'Use v2.', holds: true });
    } finally {
      await agent.close();
    }
    assert.deepEqual(await flagsOf('Call the first API'), CLEARED);
  });

  it("another project's replacement is labeled, linked and ranked above the entry it replaces", async () => {
    await add(shop, 'moment', 'Format dates with moment');
    await run(web, 'sync');
    await add(web, 'temporal', 'Temporal handles all dates and times from now on', '--replaces', 'shop/moment');
    for (const project of [shop, web]) {
      await run(project, 'sync');
      assert.match(
        await run(project, 'search', 'format dates'),
        /Temporal handles[^]*\[replaced by web\] Format dates with moment\n +web switched to a different entry on/,
      );
    }
    const { rows, first } = await search('format dates');
    assert.deepEqual(
      rows.map(({ origin, warnings }) => [origin, warnings.map(({ label }) => label)]),
      [
        ['web', []],
        ['shop', ['replaced by web']],
      ],
    );
    const old = (await visitor.get(`/v1/entries/${rows[1]?.sequence}`)).body as EntryDetail;
    assert.equal(old.warnings[0]?.link?.sequence, first?.sequence);
    const [link] = first?.fields.find(({ name }) => name === 'Replaces')?.parts ?? [];
    assert.equal(typeof link === 'object' && link.title, 'Format dates with moment');
  });

  it('replacing an entry clears its flag, and retracting the replacement restores both', async () => {
    await add(shop, 'cents', 'Amounts are cents');
    await flag('cents');
    await add(shop, 'decimals', 'Prices use decimals', '--replaces', 'cents');
    assert.equal((await listed(web, 'Amounts are cents'))?.standing, 'past');
    assert.deepEqual(await flagsOf('Amounts are cents'), CLEARED);
    assert.match(await run(shop, 'retract', 'decimals'), /Current again: Amounts are cents/);
    for (const project of [shop, web]) assert.equal((await listed(project, 'Amounts are cents'))?.standing, 'holds');
    assert.deepEqual(await flagsOf('Amounts are cents'), FLAGGED);
  });

  it('retracting a replacement does not share unshared edits to the restored entry', async () => {
    await add(shop, 'floats', 'Prices use floats', '--decision', 'Round late', '--replaces', 'cents');
    edit('Amounts are cents', 'A private note.');
    assert.match(await run(shop, 'retract', 'floats'), /Current again: .*not shared yet/);
    assert.equal((await listed(shop, 'Amounts are cents'))?.standing, 'holds');
    assert.equal((await search('"private note"')).total, 0);
  });
});
