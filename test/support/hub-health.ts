/** Asserts what a hub tells its operator: in `ctx hub status`, `/healthz`, `/readyz` and `/metrics`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { sendHttpRequest } from '../../core/machine/local-hub/control-client';
import type { StatusInfo } from '../../core/model/protocol/responses';
import { splitTrust } from '../../core/model/protocol/token';
import type { AlertName } from '../../hub/monitoring/alerts';
import { hubCommand } from './hub-log';
import type { HubProcess } from './hub-process';
import { until } from './processes';

type Hub = Pick<HubProcess, 'address' | 'dataDir' | 'adminTokenFile'>;

interface Health {
  readonly alerts: readonly AlertName[];
  readonly ready: boolean;
  /** The values of other metrics, without the `ctx_hub_` prefix. */
  readonly metrics?: Readonly<Record<string, number>>;
}

const DEADLINE_MS = 30_000;
/** Alerts about a nearly or completely full disk that depend on the test machine, or on what was logged last. */
const INCIDENTAL_ALERTS: readonly string[] = ['disk_low', 'hub_log'];

async function readChannels({ address, dataDir, adminTokenFile }: Hub, { alerts, metrics = {} }: Health) {
  const isRelevant = (name: string): boolean => !INCIDENTAL_ALERTS.includes(name) || alerts.includes(name as AlertName);
  const { code, stdout } = await hubCommand(dataDir, 'status', '--exit-code', '--json');
  const { troubles = [] } = (JSON.parse(stdout) as { status?: StatusInfo }).status ?? {};
  const { token, trust } = splitTrust(fs.readFileSync(adminTokenFile, 'utf8').trim());
  const [healthz, readyz, { body: exposition }] = await Promise.all([
    sendHttpRequest(address, '/healthz', { trust, timeoutMs: DEADLINE_MS }),
    sendHttpRequest(address, '/readyz', { trust, timeoutMs: DEADLINE_MS }),
    sendHttpRequest(address, '/metrics', { trust, timeoutMs: DEADLINE_MS, token }),
  ]);
  const health = JSON.parse(healthz.body) as { degraded: boolean; troubles: string[] };
  const metricAlerts = [...exposition.matchAll(/^ctx_hub_trouble\{name="(\w+)"\} 1$/gm)].map(([, name = '']) => name);
  const readMetric = (name: string): number => Number(new RegExp(`^ctx_hub_${name} (.+)$`, 'm').exec(exposition)?.[1]);
  return {
    status: troubles
      .map(({ name }) => name)
      .filter(isRelevant)
      .sort(),
    exitCodeMatches: code === Math.min(1, troubles.length),
    healthz: health.troubles.filter(isRelevant).sort(),
    degradedMatches: healthz.status === 200 && health.degraded === health.troubles.length > 0,
    readyz: readyz.status,
    metricAlerts: metricAlerts.filter(isRelevant).sort(),
    metrics: Object.fromEntries(['write_fault', ...Object.keys(metrics)].map((name) => [name, readMetric(name)])),
  };
}

/** Waits until every channel reports this health. */
export async function expectHealth(hub: Hub, health: Health): Promise<void> {
  const alerts = health.alerts.toSorted();
  const expected = {
    status: alerts,
    exitCodeMatches: true,
    healthz: alerts,
    degradedMatches: true,
    readyz: health.ready ? 200 : 503,
    metricAlerts: alerts,
    metrics: { write_fault: health.ready ? 0 : 1, ...health.metrics },
  };
  let actual: unknown;
  const matches = async (): Promise<boolean> => {
    actual = await readChannels(hub, health);
    return isDeepStrictEqual(actual, expected);
  };
  await until('every channel agrees', matches, DEADLINE_MS).catch((error: unknown) => {
    assert.deepEqual(actual ?? error, expected);
  });
}

export async function expectHealthy(...hubs: readonly Hub[]): Promise<void> {
  for (const hub of hubs) await expectHealth(hub, { alerts: [], ready: true });
}

/** Asserts that the hub is reported as not running, and that no probe gets a response if it ever had an address. */
export async function expectDown({ address, dataDir }: Pick<Hub, 'dataDir'> & Partial<Hub>): Promise<void> {
  assert.equal((await hubCommand(dataDir, 'status', '--exit-code')).code, 3);
  if (address === undefined) return;
  for (const route of ['/healthz', '/readyz', '/metrics'])
    await assert.rejects(sendHttpRequest(address, route, { timeoutMs: DEADLINE_MS }));
}
