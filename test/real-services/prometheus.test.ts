/** A real Prometheus scrapes three nodes as the manual says, and evaluates the shipped rules with their real delays. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { makeAuthority, makePair } from '../support/certificates';
import { publishAnywhere, whoLeads } from '../support/cluster-clients';
import { type ClusterNode, freePorts, startCluster } from '../support/cluster-processes';
import { fill } from '../support/faults/fill';
import { expectHealthy } from '../support/hub-health';
import { published } from '../support/hub-log';
import { registerClient } from '../support/hub-process';
import { removeTempDirs, run, type Running, tempDir, until } from '../support/processes';
import { story } from '../support/story';
import { hasServicePrograms, SERVICES_HINT } from './programs';

/** Longer than the longest delay of the rules under test. */
const ALERT_DEADLINE_MS = 300_000;

story(`the alert rules in Prometheus${SERVICES_HINT}`, function () {
  this.timeout(2 * ALERT_DEADLINE_MS);
  let nodes: readonly ClusterNode[] = [];
  let first: ClusterNode;
  let second: ClusterNode;
  let third: ClusterNode;
  let smallDisk: string | undefined;
  let prometheus: Running | undefined;
  let prometheusAddress: string;

  /** @returns the alert name and instance of each result */
  async function query(expression: string): Promise<readonly string[]> {
    const response = await fetch(`http://${prometheusAddress}/api/v1/query?query=${encodeURIComponent(expression)}`);
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result.map(({ metric }) => `${metric['alertname'] ?? ''} ${metric['instance'] ?? ''}`.trim()).sort();
  }

  async function untilResultIs(expression: string, expected: readonly string[]): Promise<void> {
    let actual: unknown;
    const matches = async (): Promise<boolean> => {
      // Prometheus needs a moment to start.
      actual = await query(expression).catch(String);
      return isDeepStrictEqual(actual, expected.toSorted());
    };
    await until(expression, matches, ALERT_DEADLINE_MS).catch(() => assert.deepEqual(actual, expected.toSorted()));
  }

  const untilFiring = (...alerts: readonly (readonly [string, ClusterNode])[]): Promise<void> =>
    untilResultIs(
      'ALERTS{alertstate="firing"}',
      alerts.map(([name, { address }]) => `CtxHub${name} ${address}`),
    );
  const untilScraped = (upNodes: readonly ClusterNode[]): Promise<void> =>
    untilResultIs(
      'up == 1',
      upNodes.map(({ address }) => address),
    );
  const untilQuiet = (): Promise<void> => untilResultIs('ALERTS', []);

  /** Takes the configuration from the manual, and adds what differs on this machine. */
  function writeConfig(folder: string, caFile: string): void {
    const [, example = ''] =
      /```yaml\n(rule_files:[^]*?)```/.exec(fs.readFileSync('docs/hosting/running-a-hub.md', 'utf8')) ?? [];
    const config = parse(example) as { scrape_configs: object[] };
    const local = {
      static_configs: [{ targets: nodes.map(({ address }) => address) }],
      tls_config: { ca_file: caFile },
    };
    const scrape_configs = config.scrape_configs.map((job) => ({ ...job, ...local }));
    const global = { scrape_interval: '5s', evaluation_interval: '5s' };
    fs.writeFileSync(path.join(folder, 'prometheus.yml'), stringify({ ...config, global, scrape_configs }));
    fs.copyFileSync('deploy/prometheus-alerts.yaml', path.join(folder, 'prometheus-alerts.yaml'));
  }

  before(async function () {
    if (!hasServicePrograms) this.skip();
    const folder = tempDir('ctx-prometheus');
    const authority = await makeAuthority(folder, 'company');
    const { certFile, keyFile } = await makePair(folder, 'hub', { authority });
    const tokenFile = path.join(folder, 'metrics.token');
    fs.writeFileSync(tokenFile, `${'7a'.repeat(32)}\n`, { mode: 0o600 });
    const args = ['--metrics-token-file', tokenFile, '--tls-cert', certFile, '--tls-key', keyFile];
    ({ nodes } = await startCluster(3, args, (nodeFolder) => {
      if (smallDisk === undefined) execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=128m', 'tmpfs', nodeFolder]);
      smallDisk ??= nodeFolder;
      return {};
    }));
    [first, second, third] = nodes as [ClusterNode, ClusterNode, ClusterNode];
    await whoLeads(nodes);
    writeConfig(folder, authority.file);
    prometheusAddress = `127.0.0.1:${(await freePorts(1))[0]}`;
    const flags = [
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=data',
      `--web.listen-address=${prometheusAddress}`,
    ];
    prometheus = run(['prometheus', ...flags], { cwd: folder, env: { PATH: process.env['PATH'] } });
  });
  after(async () => {
    prometheus?.process.kill();
    await Promise.all([prometheus?.finished, ...nodes.map(({ hub }) => hub.kill9())]);
    if (smallDisk !== undefined) spawnSync('umount', ['-l', smallDisk]);
    removeTempDirs();
  });

  it('stays quiet through a rolling restart', async () => {
    await untilScraped(nodes);
    for (const node of nodes) {
      await node.hub.stop();
      await untilResultIs('ALERTS{alertname="CtxHubDown"}', [`CtxHubDown ${node.address}`]);
      await node.restart();
      await expectHealthy(node.hub);
      await untilScraped(nodes);
    }
    await untilQuiet();
    assert.deepEqual(await query('count_over_time(ALERTS{alertstate="firing"}[1h])'), []);
  });

  it('fires for a full disk, and clears once there is space', async () => {
    const { token } = await registerClient(second.hub, 'shop');
    const ballast = path.join(smallDisk ?? assert.fail(), 'ballast');
    fill(ballast, path.dirname(ballast), 0);
    // The node first uses up the space that it has reserved.
    let count = 0;
    const isFull = async (): Promise<boolean> => {
      await publishAnywhere([second, third], token, published(`e-${++count}`, `Big\n\n${'word '.repeat(20_000)}end`));
      return (await query('ALERTS{alertname="CtxHubDiskFull"}')).length > 0;
    };
    await until('the node has run out of space', isFull, 60_000);
    await untilFiring(['DiskFull', first]);
    fs.rmSync(ballast);
    await untilQuiet();
  });

  it('fires for a lost node', async () => {
    await third.hub.kill9();
    await untilFiring(['Down', third], ['NodeUnreachable', first], ['NodeUnreachable', second]);
  });

  it('fires for a lost quorum', async () => {
    await second.hub.kill9();
    await untilResultIs('ALERTS{alertname="CtxHubNoLeader",alertstate="firing"}', [`CtxHubNoLeader ${first.address}`]);
  });

  it('clears once the nodes are back', async () => {
    await Promise.all([second.restart(), third.restart()]);
    await untilQuiet();
  });
});
