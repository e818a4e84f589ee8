/**
 * IDs are unique only within a project. For example, `ctx import` assigns the same ID to the "Testing" section in every
 * project's AGENTS.md.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { connectAgent, startAgent } from '../../../support/agent-client';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../../support/projects';

interface Listed {
  readonly id: string;
  readonly origin?: string;
  readonly sequence?: number;
  readonly content: string;
  readonly flag?: { readonly kind: string };
}

describe('an ID used by several projects', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;
  let id: string;

  const list = async (project: CliProject): Promise<readonly Listed[]> =>
    (JSON.parse(succeeded(await project.ctx(['list', 'convention', '--json'])).stdout) as { entries: Listed[] })
      .entries;
  const flags = async (): Promise<readonly (string | undefined)[]> => {
    succeeded(await shop.ctx(['connection', 'sync']));
    return (await list(shop)).map(({ flag }) => flag?.kind);
  };

  before(async () => {
    hub = await startHub();
    shop = await newProject('shop');
    web = await newProject('web');
    for (const [project, what] of [
      [shop, 'npm test'],
      [web, 'make check'],
    ] as const) {
      await connect(project, hub);
      fs.writeFileSync(
        path.join(project.dir, 'AGENTS.md'),
        `# Guide\n\n## Testing\n\nRun \`${what}\` before a push.\n`,
      );
      succeeded(await project.ctx(['import', '--yes']));
      id = (await list(project))[0]?.id ?? '';
      succeeded(await project.ctx(['publish', '--id', `${path.basename(project.dir)}/${id}`]));
    }
    // The ledger now has a different ID for the newest version.
    succeeded(await shop.ctx(['review', 'confirm', `shop/${id}`]));
    succeeded(await shop.ctx(['connection', 'sync']));
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('is ambiguous without a project, so lists include the project', async () => {
    const entries = await list(shop);
    assert.deepEqual(
      entries.map((entry) => [entry.id, entry.origin]),
      [
        [id, undefined],
        [id, 'web'],
      ],
    );
    for (const words of [['list'], ['search', 'testing push'], ['search', 'testing push', '--hub']]) {
      const { stdout } = succeeded(await shop.ctx(words));
      assert.match(stdout, new RegExp(`^web/${id} `, 'm'));
      assert.equal(new RegExp(`^shop/${id} `, 'm').test(stdout), !words.includes('--hub'));
    }
    for (const words of [['show'], ['flag'], ['add', 'convention', 'New', '--replaces']]) {
      const refused = await shop.ctx([...words, id, ...(words[0] === 'flag' ? ['wrong'] : [])]);
      assert.equal(refused.code, 64);
      assert.ok(refused.stderr.includes(`shop/${id}, web/${id}`), refused.stderr);
    }
    assert.match(succeeded(await shop.ctx(['show', `shop/${id}`])).stdout, /npm test/);
    assert.match(succeeded(await shop.ctx(['show', `web/${id.slice(0, 8)}`])).stdout, /make check/);
    assert.match(succeeded(await shop.ctx(['show', `#${entries[1]?.sequence ?? 0}`])).stdout, /make check/);
  });

  it('lets users and agents flag a specific entry', async () => {
    succeeded(await shop.ctx(['flag', `web/${id}`, 'wrong', 'There is no make']));
    assert.deepEqual(await flags(), [undefined, 'wrong']);
    succeeded(await shop.ctx(['flag', `web/${id}`, 'none']));
    const before = shop.read('CONVENTIONS.md');
    const agent = await startAgent(shop);
    const found = await agent.call('search_team_knowledge', { query: 'testing before a push' });
    assert.match(found, /\n#1 · convention · this project[^]*\n#2 · convention · web/);
    const flag = { flag: 'outdated', reason: 'It is ninja' };
    assert.match(await agent.refusal('flag_team_entry', { id, ...flag }), new RegExp(`shop/${id}, web/${id}`));
    await agent.call('flag_team_entry', { id: '#2', ...flag });
    assert.equal(shop.read('CONVENTIONS.md'), before);
    assert.deepEqual(await flags(), [undefined, 'outdated']);
    assert.match(await agent.call('get_team_entries', { ids: [`web/${id}`] }), /make check/);
    const told = await agent.call('update_team_entry', { id: `shop/${id}`, questions: ['How do I test?'] });
    assert.match(told, /^ {2}\+ .*How do I test/m);
    await agent.close();
  });

  it('can be disambiguated by agents that use only the hub', async () => {
    const invited = succeeded(
      await shop.ctx(['hub', 'invite', 'helper', '--agent', '--json', '--data-dir', hub.dataDir]),
    );
    const { header } = JSON.parse(invited.stdout) as { header: string };
    const agent = await connectAgent(hub.address, header.replace('Authorization: Bearer ', ''));
    assert.match(await agent.call('search_team_knowledge', { query: 'make check' }), /\n#2 · convention · web/);
    const both = await agent.call('get_team_entries', { ids: [id] });
    assert.match(both, /npm test[^]*make check/);
    assert.doesNotMatch(await agent.call('get_team_entries', { ids: [`web/${id}`] }), /npm test/);
    await agent.close();
  });

  it('can be qualified with a project for retraction', async () => {
    succeeded(await web.ctx(['retract', `web/${id}`]));
    succeeded(await shop.ctx(['connection', 'sync']));
    assert.equal((await list(shop)).length, 1);
  });
});
