/** Hub and process metrics in the Prometheus text format. They contain no names or entry content. */

import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { ErrorCode } from '../../core/base/errors';
import type { ClusterNode } from '../cluster/open';
import type { LogEngine } from '../engine/log-engine';
import { ALERTS, type Alerts } from '../monitoring/alerts';

export class Metrics {
  private readonly registry = new Registry();
  private readonly requests = new Counter(this.buildOptions('requests_total', 'Requests received.'));
  private readonly errors = new Counter({
    ...this.buildOptions('errors_total', 'Requests that failed, by error code.'),
    labelNames: ['code'],
  });
  private readonly rejectedEntries = new Counter({
    ...this.buildOptions('refused_entries_total', 'Rejected entries, by error code.'),
    labelNames: ['code'],
  });
  private readonly publishLatency = new Histogram({
    ...this.buildOptions('publish_seconds', 'Publish latency, until the entries are stored or rejected.'),
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
  });

  constructor() {
    collectDefaultMetrics({ register: this.registry });
  }

  readonly countEvent = (event: 'request' | 'error' | 'refused entry', code: ErrorCode = 'internal'): void => {
    if (event === 'request') this.requests.inc();
    else if (event === 'error') this.errors.inc({ code });
    else this.rejectedEntries.inc({ code });
  };

  /** Registers a metric whose value is read on every scrape. */
  addMetric(name: string, help: string, read: () => number | Promise<number>): void {
    const MetricClass = name.endsWith('_total') ? Counter : Gauge;
    new MetricClass({
      ...this.buildOptions(name, help),
      async collect() {
        const value = await read();
        this.reset();
        this.inc(value);
      },
    });
  }

  addAlertMetrics(alerts: Alerts): void {
    new Gauge({
      ...this.buildOptions('trouble', '1 if this alert is active, otherwise 0.'),
      labelNames: ['name'],
      collect() {
        for (const name of Object.keys(ALERTS)) this.set({ name }, 0);
        for (const { name } of alerts.list()) this.set({ name }, 1);
      },
    });
  }

  /** Registers this node's cluster metrics, including its replication lag. */
  addClusterMetrics({ identity, members }: ClusterNode): void {
    let membersPromise: ReturnType<typeof members> | undefined;
    // Share one lookup across all metrics in a scrape.
    const listPeers = (): ReturnType<typeof members> =>
      (membersPromise ??= members().finally(() => (membersPromise = undefined)));
    const readNodeMetric = async (field: 'term' | 'lag' | 'sync_ms'): Promise<number> =>
      (await listPeers()).find(({ node }) => node === identity.node)?.[field] ?? 0;
    this.addMetric('nodes', 'Nodes in the cluster.', async () => (await listPeers()).length);
    this.addMetric(
      'nodes_reachable',
      'Nodes that this node can reach, including itself.',
      async () => (await listPeers()).filter(({ reachable }) => reachable).length,
    );
    this.addMetric('raft_term', 'Current Raft term.', () => readNodeMetric('term'));
    this.addMetric('lag_entries', 'Entries by which this node lags the most up-to-date node.', () =>
      readNodeMetric('lag'),
    );
    this.addMetric('sync_seconds', 'Durable write latency.', async () => (await readNodeMetric('sync_ms')) / 1_000);
  }

  withTiming(propose: LogEngine['propose'], onPublished: (ms: number) => void): LogEngine['propose'] {
    return async (command) => {
      if (command.kind !== 'publish') return propose(command);
      const startMs = performance.now();
      try {
        return await propose(command);
      } finally {
        const elapsedMs = performance.now() - startMs;
        this.publishLatency.observe(elapsedMs / 1_000);
        onPublished(elapsedMs);
      }
    };
  }

  render(): Promise<string> {
    return this.registry.metrics();
  }

  private buildOptions(name: string, help: string): { name: string; help: string; registers: Registry[] } {
    return { name: `ctx_hub_${name}`, help, registers: [this.registry] };
  }
}
