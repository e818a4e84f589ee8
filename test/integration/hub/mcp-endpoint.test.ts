/** Agents without ctx can search and read a hub's entries with just a URL and one header. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { connectAgent, type Revision } from '../../support/agent-client';
import { commit, git } from '../../support/git';
import { startHub, type HubProcess } from '../../support/hub-process';
import { hasGit, removeTempDirs, tempDir, until, userEnv } from '../../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../../support/projects';
import { runCommand } from '../../support/run-command';

interface Invited {
  readonly url: string;
  readonly header: string;
  readonly line: string;
}

describe('/mcp on a hub', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let invited: Invited;

  const operator = async (...args: readonly string[]): Promise<string> =>
    succeeded(await runCommand(['hub', ...args, '--data-dir', hub.dataDir], { cwd: shop.dir, env: shop.env })).stdout;
  const tokenOf = ({ header }: Invited): string => header.replace('Authorization: Bearer ', '');
  const search = async (query: string, revision?: Revision): Promise<string> => {
    const agent = await connectAgent(hub.address, tokenOf(invited), revision);
    const text = await until('the index is complete', async () => {
      const found = await agent.call('search_team_knowledge', { query });
      return found.includes('still indexing') ? undefined : found;
    });
    await agent.close();
    return text;
  };

  before(async () => {
    hub = await startHub();
    shop = await newProject('shop');
    await connect(shop, hub);
    for (const title of ['Dates are in UTC', 'Money is in cents']) {
      succeeded(await shop.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']));
    }
    invited = JSON.parse(await operator('invite', 'helper', '--agent', '--json')) as Invited;
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('searches and shows entries in both protocol revisions', async () => {
    assert.match(invited.url, /^https:\/\/.*:\d+\/mcp$/);
    for (const revision of ['2025-11-25', '2026-07-28'] as const) {
      assert.match(
        await search('dates', revision),
        /^1 entry, most relevant first[^]*decision · shop[^]*Dates are in UTC/,
      );
    }
    const agent = await connectAgent(hub.address, tokenOf(invited));
    assert.deepEqual(
      (await agent.tools()).map(({ name }) => name),
      ['search_team_knowledge', 'get_team_entries'],
    );
    const [first] = logOf(hub);
    const text = await agent.call('get_team_entries', { ids: [first?.id, '2', 'none'] });
    assert.match(text, /No entry has the ID none[^]*Dates are in UTC[^]*Money is in cents/);
    assert.match(await agent.refusal('get_team_entries', { ids: ['none'] }), /^No entries match these IDs/);
    await agent.close();
  });

  it("shows other users' marks, and omits hidden entries", async () => {
    const [dates, money] = logOf(hub);
    succeeded(await shop.ctx(['flag', dates?.id ?? '', 'outdated', 'Now local time']));
    assert.match(await search('dates UTC'), /marked this outdated: Now local time/);
    assert.match(await search('moeny'), /results for "money"[^]*Money is in cents/);
    await operator('hide', `shop/${money?.id ?? ''}`);
    for (const query of ['money cents', 'moeny', 'mone']) assert.match(await search(query), /^Nothing found/);
    await operator('show', `shop/${money?.id ?? ''}`);
  });

  it('mentions the newer version when an old one is requested', async () => {
    const file = path.join(shop.dir, '.context', 'DECISIONS.md');
    const text = fs.readFileSync(file, 'utf8');
    fs.writeFileSync(file, text.replace(/(Money is in cents[^]*?\*\*Rationale\*\*: )/, '$1Also in reports. '));
    succeeded(await shop.ctx(['publish', '--changed']));
    const [first, last] = logOf(hub).filter(({ content }) => content.startsWith('Money is in cents'));
    assert.match(await search('cents'), /^1 entry/);
    const agent = await connectAgent(hub.address, tokenOf(invited));
    const found = await agent.call('get_team_entries', { ids: [first?.id] });
    assert.ok(found.includes(`Entry ${first?.id} is an earlier version. The latest version is ${last?.id}.`), found);
    await agent.close();
  });

  it('lets any number of machines read with the same token, and none write', async () => {
    for (const name of ['one', 'two']) {
      const job = { cwd: tempDir(name), env: { ...userEnv(tempDir('ctx-job')), CTX_JOIN: invited.line } };
      assert.match(succeeded(await runCommand(['join'], job)).stdout, /as helper@agent$/m);
      assert.match(succeeded(await runCommand(['search', 'dates UTC'], job)).stdout, /Dates are in UTC/);
      assert.equal((await runCommand(['hub', 'people'], job)).code, 77);
      fs.mkdirSync(path.join(job.cwd, '.context'));
      const refused = await runCommand(['connection', 'register'], job);
      assert.equal(refused.code, 77, refused.stderr);
      assert.match(refused.stderr, /helper's token is read-only.*ctx hub invite/);
    }
  });

  it('gives a CI job the entries from other projects that are relevant to a change (needs Git)', async function () {
    if (!hasGit) this.skip();
    const job = await newProject('clone');
    git(job, 'init', '-q');
    commit(job, 'Begin');
    const rule = 'Amounts of money are integers in cents';
    succeeded(await shop.ctx(['add', 'convention', rule, '--share']));
    fs.writeFileSync(path.join(job.dir, 'money.ts'), 'export const amount = (cents: number) => Math.round(cents);\n');
    commit(job, 'Store amounts of money as integers in cents');
    succeeded(await job.ctx(['join', invited.line]));
    assert.match(succeeded(await job.ctx(['review', '--diff', 'HEAD~1', '--markdown'])).stdout, new RegExp(rule));
  });

  it('applies read limits immediately, and denies access once the agent is removed', async () => {
    await operator('client', 'grant', 'helper', '--types', 'learning');
    for (const query of ['dates UTC', 'dtaes']) assert.match(await search(query), /^Nothing found/);
    await operator('remove', 'helper');
    await assert.rejects(connectAgent(hub.address, tokenOf(invited)), /401|nauthorized/);
  });
});
