/** The page's words about a cluster and about hubs that share a database. Not run where there is no Chromium or Chrome. */
import assert from 'node:assert/strict';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { CHROME, launchChrome } from '../support/chrome';
import { whoLeads } from '../support/cluster-clients';
import { sharedCluster } from '../support/cluster-processes';
import { type HubProcess, startHub } from '../support/hub-process';
import { isPostgresHere, PostgresServer } from '../support/postgres-server';
import { ctx, until, userEnv } from '../support/processes';

describe("the page of several hubs' operator", function () {
  this.timeout(180_000);
  const cluster = sharedCluster(3);
  let browser: Browser | undefined;

  before(async function () {
    if (CHROME === undefined) return this.skip();
    browser = await launchChrome();
  });
  after(() => browser?.close());

  async function openScreen({ dataDir, port }: Pick<HubProcess, 'dataDir' | 'port'>): Promise<Page> {
    const home = path.dirname(dataDir);
    const place = { cwd: home, env: userEnv(home) };
    const { stderr } = await ctx(['hub', 'open', '--no-browser', '--data-dir', dataDir], place);
    const page = await browser?.newPage();
    assert.ok(page !== undefined);
    await page.clock.install();
    await page.goto(`http://ctx-hub.localhost:${port}/join#${/[0-9A-Z]{5}-[0-9A-Z]{5}/.exec(stderr)?.[0] ?? ''}`);
    await page.getByRole('link', { name: 'Hub' }).click();
    return page;
  }

  it('names the leader of a cluster; after its kill -9, the next one and who is away; and says when nothing can be shared', async () => {
    const leader = await whoLeads(cluster.nodes);
    const [own, third] = cluster.nodes.filter((node) => node !== leader);
    assert.ok(own !== undefined && third !== undefined);
    const page = await openScreen(own.hub);
    /** The page asks by itself every 15 seconds; its clock is put forward so that the test need not wait for that. */
    const says = (name: string | RegExp): Promise<unknown> =>
      until(
        `the page says ${String(name)}`,
        async () => {
          await page.clock.fastForward(15_000);
          const shown = page.getByRole('heading', { name }).waitFor({ timeout: 1_000 });
          return shown.then(() => true).catch(() => false);
        },
        60_000,
      );
    await says(new RegExp(`^3 nodes in step at #\\d+, ${leader.address} leads$`));
    await leader.hub.kill9();
    const next = await whoLeads([own, third]);
    await says(`2 of 3 nodes, ${next.address} leads`);
    await page.getByText(`${leader.address} is away. One more, and sharing stops.`).waitFor();
    await third.hub.kill9();
    await says('Nothing can be shared: no leader');
  });

  it('says in which database the entries are', async function () {
    if (!isPostgresHere) return this.skip();
    const server = await PostgresServer.start();
    const env = { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: server.url('page') };
    const hub = await startHub({ env, deadlineMs: 60_000 });
    const page = await openScreen(hub);
    await page.getByRole('heading', { name: 'All is well' }).waitFor();
    await page.getByText(/The entries are in PostgreSQL/).waitFor();
    await hub.stop();
    await server.stop();
  });
});
