/** Cluster commands: `ctx hub peer`, `ctx hub stepdown` and `ctx hub recover`. */
import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { parseHubAddress } from '../../core/protocol/hub-address';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { type PeerRow, peersResponseSchema } from '../cluster/member-status';
import { type DataExtent, readDataExtent, recoverCluster } from '../cluster/quorum-recovery';
import { nodeDisk } from '../data-dir/disk';
import {
  addHubCommand,
  type HubCommandContext,
  type CommandFlags,
  type CommandRun,
  formatTable,
} from './command-helpers';

/** The request timeout. A membership change may have to wait for an election, the new node's response and a commit. */
const ADMIN_TIMEOUT_MS = 30_000;
const MIB = 1024 * 1024;

export async function requestPeers(dataDir: string): Promise<readonly PeerRow[]> {
  return peersResponseSchema.parse(await requestLocalHub(dataDir, 'peer_list', {}, ADMIN_TIMEOUT_MS)).peers;
}

export function formatPeerTable(peers: readonly PeerRow[]): string {
  const shown = (value: number | undefined, unit = ''): string => (value === undefined ? '-' : `${value}${unit}`);
  const rows = peers.map((each) => [
    String(each.node),
    each.address,
    each.role ?? (each.voter ? '-' : 'learner'),
    shown(each.term),
    shown(each.sequence),
    shown(each.lag),
    shown(each.sync_ms, ' ms'),
    shown(each.round_trip_ms, ' ms'),
    each.free_bytes === undefined ? '-' : `${Math.floor(each.free_bytes / MIB)} MiB`,
    each.version ?? '-',
    each.reachable ? (each.why ?? 'ok') : `unreachable: ${each.why ?? 'no response'}`,
  ]);
  const head = ['NODE', 'ADDRESS', 'ROLE', 'TERM', 'SEQUENCE', 'LAG', 'DISK', 'NETWORK', 'FREE', 'VERSION', 'STATE'];
  return formatTable(head, rows);
}

async function change({ dataDir, answer }: CommandRun, action: string, parameters: object): Promise<void> {
  const changed = await requestLocalHub(dataDir, action, parameters, ADMIN_TIMEOUT_MS);
  const { message } = z.object({ message: z.string() }).parse(changed);
  answer('cluster_changed', { message }, `${message}\n`);
}

function warning(dataDir: string, { file, raft, sequence }: DataExtent): string {
  const lost = file.lost === undefined ? '' : `\n${file.lost}: use this node only as a last resort.`;
  return `Node ${file.joined.node} (${file.address}), ${dataDir}:
its Raft log ends at term ${raft.term}, index ${raft.index}; its entries.jsonl ends at sequence ${sequence}.${lost}
To choose a node, stop all remaining nodes and run this command on each. Pick the highest term, and break ties by the highest index.
That node has the most acknowledged entries, even if another node has a higher sequence number.
With --force, this node becomes a single-node cluster. Entries, registrations and revocations that only the lost nodes had are lost.
The old nodes can't rejoin as they are: empty their data directories and add them again.
To recover this node: ctx hub recover --force --data-dir ${dataDir}`;
}

const recover = ({ io, flags, dataDir, answer, locked }: CommandRun<CommandFlags<never, 'force'>>): Promise<void> =>
  locked(async () => {
    if (flags.force !== true) throw new HubError('usage', warning(dataDir, await readDataExtent(nodeDisk, dataDir)));
    const done = await recoverCluster(dataDir, (message) => io.stderr(`ctx: ${message}\n`), new Date());
    const text =
      `Node ${done.node} (${done.address}) is now a single-node cluster. Its log ends at sequence ${done.sequence}; ` +
      `${done.rescued} of these entries were not known to be committed.\n` +
      `A copy of the previous state is in ${done.copy}.\n` +
      'Start it as before, then add nodes with empty data directories: ctx hub peer add <address>\n';
    answer('cluster_recovered', done, text);
  });

const HELP = {
  list: '\nExample:\n  $ ctx hub peer list\n',
  add: '\nStart the new node first. It becomes a voter once it has caught up with the\nleader.\n\nExample:\n  $ ctx hub peer add 10.0.0.4:9900\n',
  remove: '\nExamples:\n  $ ctx hub peer remove 10.0.0.2:9900\n  $ ctx hub peer remove 2\n',
  stepdown: '\nExample:\n  $ ctx hub stepdown\n',
  recover:
    "\nWithout --force, the command changes nothing. It shows where this node's log\nends, so that you can compare the remaining nodes.\n\nExamples:\n  $ ctx hub recover\n  $ ctx hub recover --force\n",
};

export function addPeerCommands(hub: Command, context: HubCommandContext): void {
  const peer = hub.command('peer').description('Manage cluster nodes');
  addHubCommand(peer, context, 'list', 'Show the status of every node', HELP.list, async ({ dataDir, answer }) => {
    const peers = await requestPeers(dataDir);
    answer('hub_peers', { peers }, formatPeerTable(peers));
  });
  addHubCommand(peer, context, 'add <address>', 'Add a node to the cluster', HELP.add, (run, address = '') =>
    change(run, 'peer_add', { address: parseHubAddress(address).text }),
  );
  addHubCommand(peer, context, 'remove <node>', 'Remove a node by number or address', HELP.remove, (run, node = '') =>
    change(run, 'peer_remove', { peer: /^\d+$/.test(node) ? node : parseHubAddress(node).text }),
  );
  addHubCommand(hub, context, 'stepdown', 'Transfer leadership to another node', HELP.stepdown, (run) =>
    change(run, 'stepdown', {}),
  );
  addHubCommand(hub, context, 'recover', 'Recover a cluster that has lost its majority', HELP.recover, recover).option(
    '--force',
    'Turn this node into a single-node cluster',
  );
}
