/**
 * Client helpers for test clusters: publish to any available node, find the leader, and wait for the logs to converge.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import type { PublishedEntry } from '../../core/model/entry/entry';
import type { StatusInfo } from '../../core/model/protocol/responses';
import type { ClusterNode } from './cluster-processes';
import { logFile, published } from './hub-log';
import { until } from './processes';

export async function statusOf(node: Pick<ClusterNode, 'address' | 'hub'>, timeoutMs = 2_000): Promise<StatusInfo> {
  const session = await openSession({ address: node.address, token: node.hub.adminToken, timeoutMs });
  try {
    return await session.status();
  } finally {
    session.terminate();
  }
}

/** Whether the node itself works, whatever it reports about other nodes, or about access after a restore. */
const hasOnlyPeerAlerts = ({ troubles = [] }: StatusInfo): boolean =>
  troubles.every(({ name }) => name.startsWith('node_') || name === 'access_unconfirmed');

/** Waits until there is a leader, and returns it. */
export function whoLeads<N extends Pick<ClusterNode, 'address' | 'hub'>>(
  nodes: readonly N[],
  deadlineMs = 30_000,
): Promise<N> {
  return until(
    'there is a leader',
    async () => {
      for (const node of nodes) {
        const status = await statusOf(node).catch(() => undefined);
        if (status?.role === 'leader' && hasOnlyPeerAlerts(status)) return node;
      }
      return undefined;
    },
    deadlineMs,
  );
}

/**
 * Tries each node in order until one acknowledges the entry, like a client with an outbox.
 * @returns the entry's sequence number
 */
export async function publishAnywhere(
  nodes: readonly Pick<ClusterNode, 'address'>[],
  token: string,
  entry: PublishedEntry,
  first = 0,
  deadlineMs = 30_000,
): Promise<number> {
  let last: unknown;
  const end = performance.now() + deadlineMs;
  for (let at = first; performance.now() < end; at++) {
    const node = nodes[at % nodes.length];
    try {
      const session = await openSession({ address: node?.address ?? '', token, timeoutMs: 5_000 });
      try {
        const [result] = await session.publish([entry]);
        if (result !== undefined && 'sequence' in result) return result.sequence;
        last = result;
      } finally {
        session.terminate();
      }
    } catch (error) {
      last = error;
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  assert.fail(`${entry.id} was acknowledged nowhere: ${String(last)}`);
}

/** Waits until the logs of all nodes are identical. */
export async function sameLogs(nodes: readonly Pick<ClusterNode, 'dataDir'>[], deadlineMs = 30_000): Promise<Buffer> {
  const [first, ...rest] = nodes;
  assert.ok(first !== undefined);
  return until(
    'all logs are the same bytes',
    () => {
      const bytes = fs.readFileSync(logFile(first.dataDir));
      return bytes.length > 0 && rest.every(({ dataDir }) => fs.readFileSync(logFile(dataDir)).equals(bytes))
        ? bytes
        : undefined;
    },
    deadlineMs,
  );
}

/**
 * Makes the leader accept an entry that no other node receives, then kills the leader. The other nodes keep running, so
 * the old leader must discard the entry when it restarts.
 * @returns the old leader, which is not running
 */
export async function takenInVain(nodes: readonly ClusterNode[], token: string, id: string): Promise<ClusterNode> {
  const leader = await whoLeads(nodes);
  const others = nodes.filter((node) => node !== leader);
  const session = await openSession({ address: leader.address, token });
  await Promise.all(others.map(({ hub }) => hub.kill9()));
  await assert.rejects(session.publish([published(id)]), { code: 'no_leader', outcome: 'unknown' });
  session.terminate();
  await leader.hub.kill9();
  await Promise.all(others.map((node) => node.restart()));
  await publishAnywhere(others, token, published(`instead-of-${id}`));
  return leader;
}

export const rejectedFile = ({ dataDir }: Pick<ClusterNode, 'dataDir'>): string =>
  path.join(dataDir, 'entries.jsonl.rejected');

/** Returns the IDs in a node's discarded entries file. Throws on an incomplete line. */
export function rejectedIds(node: Pick<ClusterNode, 'dataDir'>): readonly string[] {
  const file = rejectedFile(node);
  const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
  assert.ok(text === '' || text.endsWith('\n'), `${file} ends with half a line`);
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => (JSON.parse(line) as { id: string }).id);
}
