/** The adoption report reveals nothing that a user can't read, in the web UI and in the CLI. */

import assert from 'node:assert/strict';
import type { PublishedEntry } from '../../core/model/entry/entry';
import type { AdoptionReport } from '../../core/model/protocol/adoption-api';
import { changeAccess, listedClients } from '../support/access';
import {
  createAdoption,
  createAdoptionEntry,
  createException,
  createRuleEntry,
  publishProjects,
} from '../support/adoption-entries';
import { connectAgent } from '../support/agent-client';
import { runJson } from '../support/followed-rules';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { removeTempDirs } from '../support/processes';
import { type CliProject, connect, newProject } from '../support/projects';
import { shared } from '../support/shared-entry';
import { type PageVisitor, visitPage } from '../support/web-ui-client';

describe('access to the adoption report', () => {
  let hub: HubProcess;
  let everything: PageVisitor;
  let limited: PageVisitor;
  let limitedProject: CliProject;
  const sql = createRuleEntry('sql', 'Use TIMESTAMPTZ');
  const shopReport = createAdoptionEntry(
    'shop',
    createAdoption('platform', [sql], { exceptions: [createException('sql', 'Zebra \u001B[2J schema')] }),
  );

  const publish = (project: string, ...entries: readonly PublishedEntry[]): Promise<void> =>
    publishProjects(hub, [[project, entries]]);

  async function signIn(client: string, ...limits: readonly string[]): Promise<PageVisitor> {
    const { token, clientId } = await registerClient(hub, 'shop', client);
    if (limits.length > 0) await changeAccess(hub, 'grant', clientId, ...limits);
    return visitPage(hub.address, token);
  }

  const read = async (visitor: PageVisitor, query = ''): Promise<AdoptionReport> =>
    (await visitor.get(`/v1/rules${query}`)).body as AdoptionReport;

  before(async () => {
    hub = await startHub();
    await publish('platform', sql);
    await publish('shop', shopReport);
    everything = await signIn('ada@desk');
    limited = await signIn('bob@desk', '--origins', 'platform');
    limitedProject = await newProject('shop');
    await connect(limitedProject, hub, ['--client', 'carol@desk']);
    const carol = (await listedClients(hub)).find(({ client }) => client === 'carol@desk');
    await changeAccess(hub, 'grant', carol?.client_id ?? '', '--origins', 'platform');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('gives a limited user the same responses whether or not other projects exist', async () => {
    const queries = ['', '?source=platform&rule=sql', '?source=merger', '?project=payroll', '?rule=insiders'];
    const targets = [[], ['platform/sql'], ['merger'], ['--project', 'payroll'], ['insiders']];
    const observe = async (): Promise<unknown[]> => {
      const seen: unknown[] = [];
      for (const query of queries) seen.push(await limited.get(`/v1/rules${query}`));
      for (const target of targets) seen.push(await limitedProject.ctx(['rules', 'adoption', ...target, '--json']));
      return seen;
    };
    const before = await observe();
    assert.match(JSON.stringify(before), /Zebra/);

    const insiders = createRuleEntry('insiders', 'Tell no one');
    const gitSource = createAdoption('example.org/private', [], { kind: 'git', rules: ['hush'] });
    await publish('merger', insiders);
    await publish('silent', shared('note'));
    await publish(
      'payroll',
      ...[createAdoption('platform', [sql]), gitSource].map((item) => createAdoptionEntry('payroll', item)),
    );
    // Even a readable follower must not reveal a source that the user can't read.
    await publish('shop', createAdoptionEntry('shop', createAdoption('merger', [insiders])));

    assert.deepEqual(await observe(), before);
    const { sources } = await read(everything);
    assert.deepEqual(
      sources.map(({ source }) => source),
      ['platform', 'example.org/private', 'merger'],
    );
    assert.deepEqual(sources[0]?.not_following, ['merger', 'silent']);
  });

  it('gives the CLI and the web UI the same report, without terminal escapes', async () => {
    const { sources } = await runJson<AdoptionReport>(limitedProject, 'rules', 'adoption', 'sql');
    assert.deepEqual(sources, (await read(limited, '?rule=sql')).sources);
    const { stdout } = await limitedProject.ctx(['rules', 'adoption', 'sql']);
    assert.ok(stdout.includes('Zebra') && !stdout.includes('\u001B'), stdout);
  });

  it('requires a sign-in and access to conventions', async () => {
    assert.equal((await fetch(`http://${hub.address}/v1/rules`)).status, 401);
    assert.deepEqual(await read(await signIn('dave@desk', '--types', 'decision')), { sources: [] });
  });

  it("keeps adoption entries out of the web UI's lists and statistics, and out of /mcp", async () => {
    for (const path of ['/v1/entries', '/v1/entries?q=zebra', '/v1/overview', '/v1/projects']) {
      assert.doesNotMatch(JSON.stringify((await everything.get(path)).body), /shop|Zebra/, path);
    }
    const agent = await connectAgent(hub.address, (await registerClient(hub, 'agent')).token);
    const search = (query: string): Promise<string> => agent.call('search_team_knowledge', { query });
    assert.match(await search('timestamptz'), /Use TIMESTAMPTZ/);
    assert.doesNotMatch(await search('zebra schema'), /follows the rules/);
    await agent.close();
  });

  it('leaves out hidden and redacted entries', async () => {
    const readBoth = async (): Promise<string[]> => [
      JSON.stringify(await read(limited)),
      (await limitedProject.ctx(['rules', 'adoption', '--json'])).stdout,
    ];
    await operate(hub, 'hide', `shop/${shopReport.id}`);
    for (const text of await readBoth()) assert.doesNotMatch(text, /Zebra/);
    await operate(hub, 'unhide', `shop/${shopReport.id}`);
    for (const text of await readBoth()) assert.match(text, /Zebra/);
    await operate(hub, 'redact', 'platform/rule:sql');
    for (const text of await readBoth()) assert.doesNotMatch(text, /sql|TIMESTAMPTZ/);
  });
});
