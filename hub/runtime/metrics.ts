/** Hub and process metrics in the Prometheus text format. They contain no names or entry content. */
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { ErrorCode } from '../../core/base/errors';
import type { ClusterNode } from '../cluster/open';
import { ALERTS, type Alerts } from '../monitoring/alerts';
import type { LogEngine } from '../engine/log-engine';

export class Metrics {
  private readonly registry = new Registry();
  private readonly requests = new Counter(this.named('requests_total', 'Requests received.'));
  private readonly errors = new Counter({
    ...this.named('errors_total', 'Requests that failed, by error code.'),
    labelNames: ['code'],
  });
  private readonly refused = new Counter({
    ...this.named('refused_entries_total', 'Rejected entries, by error code.'),
    labelNames: ['code'],
  });
  private readonly publishing = new Histogram({
    ...this.named('publish_seconds', 'Publish latency, until the entries are stored or rejected.'),
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
  });

  constructor() {
    collectDefaultMetrics({ register: this.registry });
  }

  readonly count = (event: 'request' | 'error' | 'refused entry', code: ErrorCode = 'internal'): void => {
    if (event === 'request') this.requests.inc();
    else (event === 'error' ? this.errors : this.refused).inc({ code });
  };

  /** Registers a metric whose value is read on every scrape. */
  follow(name: string, help: string, read: () => number | Promise<number>): void {
    const Kind = name.endsWith('_total') ? Counter : Gauge;
    new Kind({
      ...this.named(name, help),
      async collect() {
        const value = await read();
        this.reset();
        this.inc(value);
      },
    });
  }

  followAlerts(alerts: Alerts): void {
    new Gauge({
      ...this.named('trouble', '1 if this alert is active, otherwise 0.'),
      labelNames: ['name'],
      collect() {
        for (const name of Object.keys(ALERTS)) this.set({ name }, 0);
        for (const { name } of alerts.list()) this.set({ name }, 1);
      },
    });
  }

  /** Registers this node's cluster metrics, including its replication lag. */
  followCluster({ identity, members }: ClusterNode): void {
    let asked: ReturnType<typeof members> | undefined;
    const own = async (member: 'term' | 'lag' | 'sync_ms'): Promise<number> => {
      // Share one lookup across all metrics in a scrape.
      const all = await (asked ??= members().finally(() => (asked = undefined)));
      return all.find(({ node }) => node === identity.node)?.[member] ?? 0;
    };
    this.follow('raft_term', 'Current Raft term.', () => own('term'));
    this.follow('lag_entries', 'Entries by which this node lags the most up-to-date node.', () => own('lag'));
    this.follow('sync_seconds', 'Durable write latency.', async () => (await own('sync_ms')) / 1_000);
  }

  timed(propose: LogEngine['propose'], published: (ms: number) => void): LogEngine['propose'] {
    return async (command) => {
      if (command.kind !== 'publish') return propose(command);
      const start = performance.now();
      try {
        return await propose(command);
      } finally {
        const elapsedMs = performance.now() - start;
        this.publishing.observe(elapsedMs / 1_000);
        published(elapsedMs);
      }
    };
  }

  text(): Promise<string> {
    return this.registry.metrics();
  }

  private named(name: string, help: string): { name: string; help: string; registers: Registry[] } {
    return { name: `ctx_hub_${name}`, help, registers: [this.registry] };
  }
}
