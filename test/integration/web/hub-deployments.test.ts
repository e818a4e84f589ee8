/** The Hub screen for clusters and PostgreSQL hubs. Skipped if Chromium or Chrome isn't installed. */

import assert from 'node:assert/strict';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { CHROME, launchChrome } from '../../support/chrome';
import { whoLeads } from '../../support/cluster-clients';
import { sharedCluster } from '../../support/cluster-processes';
import { type HubProcess, startHub } from '../../support/hub-process';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { ctx, until, userEnv } from '../../support/processes';

describe('the Hub screen with multiple nodes', () => {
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

  it('shows the leader, the failover after kill -9, and the loss of quorum', async () => {
    const leader = await whoLeads(cluster.nodes);
    const [own, third] = cluster.nodes.filter((node) => node !== leader);
    assert.ok(own !== undefined && third !== undefined);
    const page = await openScreen(own.hub);
    /** Waits for a heading, fast-forwarding the clock past the 15-second polling interval. */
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
    await says(new RegExp(`^3 nodes in sync at #\\d+, ${leader.address} is the leader$`));
    await leader.hub.kill9();
    const next = await whoLeads([own, third]);
    await says(`2 of 3 nodes online, ${next.address} is the leader`);
    await page.getByText(`${leader.address} is offline. If another node fails, sharing will stop.`).waitFor();
    await third.hub.kill9();
    await says('No leader: sharing is paused');
  });

  it('shows which database stores the entries', async function () {
    if (!isPostgresHere) return this.skip();
    const server = await PostgresServer.start();
    const env = { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: server.url('page') };
    const hub = await startHub({ env, deadlineMs: 60_000 });
    const page = await openScreen(hub);
    await page.getByRole('heading', { name: 'The hub is healthy' }).waitFor();
    await page.getByText(/Entries are stored in PostgreSQL/).waitFor();
    await hub.stop();
    await server.stop();
  });
});
