/** The Hub screen for clusters and PostgreSQL hubs. Skipped if Chromium or Chrome isn't installed. */

import assert from 'node:assert/strict';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { BEHIND_NOTICE } from '../../../core/model/protocol/web-api';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { publishAnywhere, whoLeads } from '../../support/cluster-clients';
import { sharedCluster } from '../../support/cluster-processes';
import { diskFaultsImpossible } from '../../support/faults/disk-faults';
import { hubCommand, published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { ctx, until, userEnv } from '../../support/processes';
import { fullScale } from '../../support/scale';
import { startStallingCluster } from '../../support/stalling-nodes';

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
    await page.getByRole('alert').getByText(BEHIND_NOTICE).waitFor();
  });

  if (fullScale)
    it('FM-69: says that a node with a full disk is behind, and why it shows no entries', async function () {
      if (diskFaultsImpossible() !== undefined) return this.skip();
      this.timeout(180_000);
      const stalling = await startStallingCluster();
      try {
        const { hub: leader } = await stalling.findLeader();
        const follower = await stalling.findFollower();
        const { token } = await registerClient(leader, 'shop');
        follower.disk.command('full /data/');
        await publishAnywhere([leader], token, published('cents', 'Prices are in cents'));
        const isBehind = async (): Promise<boolean> =>
          (await hubCommand(follower.hub.dataDir, 'status')).stdout.includes('has fallen behind');
        await until('the node is behind', isBehind, 60_000);

        const page = await openScreen(follower.hub);
        await page.getByRole('heading', { name: '2 of 3 nodes in sync' }).waitFor();
        await page.getByText(`${follower.name} is behind.`).waitFor();
        await page.getByRole('link', { name: 'Entries' }).click();
        await page.getByRole('alert').getByText('This page couldn’t be loaded completely.').waitFor();
        assert.deepEqual(await listAccessibilityViolations(page), []);
      } finally {
        await stalling.close();
      }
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
