/** The feed in a team, and on a machine, where version 0.3.0 and this version are both in use. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';
import { hasTerminal } from '../support/terminal';

interface Listing {
  readonly entries: readonly { readonly title: string }[];
}

const listTitles = async (folder: Folder, ...args: string[]): Promise<string[]> =>
  (await folder.json<Listing>(...args)).entries.map(({ title }) => title).sort();

const share = async (folder: Folder, title: string): Promise<string> =>
  /#(\d+)/.exec(await folder.print('add', 'convention', title, '--share'))?.[1] ?? '';

story('the feed next to version 0.3.0 (needs a terminal)', () => {
  const SECRET = 'Zanzibar';
  let hub: HubProcess;
  /** Each folder is used with both versions. */
  let web: Record<'old' | 'current', Folder>;
  let shop: typeof web;

  before(async function () {
    if (!hasTerminal) this.skip();
    const program = unpackReleasedProgram('1f1beb0');
    hub = await startHub();
    const start = async (user: string, project: string): Promise<typeof web> => {
      const old = await startProject(await joinTeam(hub, user, program), project, program);
      return { old, current: openFolder(old.cwd, old.env) };
    };
    web = await start('lena', 'web');
    shop = await start('dev', 'shop');
  });
  after(async () => {
    if (hasTerminal) await hub.stop();
    removeTempDirs();
  });

  it('continues from what 0.3.0 has listed', async () => {
    await share(web.old, 'Listed before the upgrade');
    await shop.old.print('list');
    await share(web.old, 'Unread at the upgrade');
    assert.deepEqual(await listTitles(shop.current, 'feed'), ['Unread at the upgrade']);
  });

  it('shows each entry once, whichever version shares or receives it', async () => {
    const rows: string[] = [];
    const expectedTitles = ['Unread at the upgrade'];
    for (const author of ['old', 'current'] as const) {
      for (const receiver of ['old', 'current'] as const) {
        expectedTitles.push(`From ${author} through ${receiver}`);
        await share(web[author], `From ${author} through ${receiver}`);
        // In 0.3.0, this overwrites its own record of what was read.
        await shop[receiver].print('list');
        const output = await shop.current.look('feed');
        rows.push(...Array.from(output.matchAll(/^ {2}#\d+ +convention +web +(.+)$/gm), ([, title = '']) => title));
      }
    }
    assert.deepEqual(rows.sort(), expectedTitles.sort());
    for (const folder of [shop.old, shop.current, web.old, web.current])
      assert.deepEqual(await listTitles(folder, 'list'), [...expectedTitles, 'Listed before the upgrade'].sort());
  });

  it('brings a flag from 0.3.0 to the owner, and the answer back', async () => {
    const number = await share(web.current, 'Cache for an hour');
    await shop.old.print('flag', number, 'wrong', 'Too long');
    assert.match(await web.current.print('feed'), /marked this wrong: Too long/);
    await web.current.print('review', 'confirm', number);
    assert.doesNotMatch(await shop.old.print('list'), /Too long/);
  });

  it('never shows retracted text again, whichever version retracts it or receives the retraction', async () => {
    for (const [author, receiver] of [
      ['old', 'current'],
      ['current', 'old'],
    ] as const) {
      const [, number = ''] =
        /#(\d+)/.exec(await web[author].print('share', 'learning', `${SECRET} by ${author}`)) ?? [];
      await shop.current.print('flag', number, 'wrong');
      for (const { current } of [shop, web]) assert.ok((await current.print('feed')).includes(SECRET));
      await web[author].print('retract', number);
      await shop[receiver].print('sync');
      for (const { old, current } of [web, shop]) {
        const commands = [
          ['feed'],
          ['feed', '--markdown', '--since', '7d'],
          ['status'],
          ['review'],
          ['list', '--all'],
          ['search', SECRET],
          ['show', number],
        ];
        for (const args of commands) assert.ok(!(await current.run(...args)).stdout.includes(SECRET), args.join(' '));
        await old.print('sync');
        assert.ok(!(await old.print('list', '--all')).includes(SECRET));
      }
    }
    const home = path.dirname(shop.current.cwd);
    const files = fs.readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    assert.deepEqual(
      files.filter(({ parentPath, name }) => fs.readFileSync(path.join(parentPath, name)).includes(SECRET)),
      [],
    );
  });
});
