/** Cluster commands: `ctx hub peer`, `ctx hub stepdown` and `ctx hub recover`. */

import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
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
  const formatCell = (value: number | undefined, unit = ''): string => (value === undefined ? '-' : `${value}${unit}`);
  const rows = peers.map((peer) => [
    String(peer.node),
    peer.address,
    peer.role ?? (peer.voter ? '-' : 'learner'),
    formatCell(peer.term),
    formatCell(peer.sequence),
    formatCell(peer.lag),
    formatCell(peer.sync_ms, ' ms'),
    formatCell(peer.round_trip_ms, ' ms'),
    peer.free_bytes === undefined ? '-' : `${Math.floor(peer.free_bytes / MIB)} MiB`,
    peer.version ?? '-',
    peer.reachable ? (peer.why ?? 'ok') : `unreachable: ${peer.why ?? 'no response'}`,
  ]);
  const header = ['NODE', 'ADDRESS', 'ROLE', 'TERM', 'SEQUENCE', 'LAG', 'DISK', 'NETWORK', 'FREE', 'VERSION', 'STATE'];
  return formatTable(header, rows);
}

async function changeCluster({ dataDir, printResult }: CommandRun, action: string, parameters: object): Promise<void> {
  const response = await requestLocalHub(dataDir, action, parameters, ADMIN_TIMEOUT_MS);
  const { message } = z.object({ message: z.string() }).parse(response);
  printResult('cluster_changed', { message }, `${message}\n`);
}

function formatRecoveryWarning(dataDir: string, { file, raftPosition, sequence }: DataExtent): string {
  const lossWarning = file.lost === undefined ? '' : `\n${file.lost}: use this node only as a last resort.`;
  return `Node ${file.joined.node} (${file.address}), ${dataDir}:
its Raft log ends at term ${raftPosition.term}, index ${raftPosition.index}; its entries.jsonl ends at sequence ${sequence}.${lossWarning}
To choose a node, stop all remaining nodes and run this command on each. Pick the highest term, and break ties by the highest index.
That node has the most acknowledged entries, even if another node has a higher sequence number.
With --force, this node becomes a single-node cluster. Entries, registrations and revocations that only the lost nodes had are lost.
The old nodes can't rejoin as they are: empty their data directories and add them again.
To recover this node: ctx hub recover --force --data-dir ${shellQuote(dataDir)}`;
}

const recover = ({
  io,
  flags,
  dataDir,
  printResult,
  withLock,
}: CommandRun<CommandFlags<never, 'force'>>): Promise<void> =>
  withLock(async () => {
    if (flags.force !== true)
      throw new HubError('usage', formatRecoveryWarning(dataDir, await readDataExtent(nodeDisk, dataDir)));
    const recovery = await recoverCluster(dataDir, (message) => io.stderr(`ctx: ${message}\n`), new Date());
    const text =
      `Node ${recovery.node} (${recovery.address}) is now a single-node cluster. Its log ends at sequence ${recovery.sequence}; ` +
      `${recovery.rescued} of these entries were not known to be committed.\n` +
      `A copy of the previous state is in ${recovery.copy}.\n` +
      'Start it as before, then add nodes with empty data directories: ctx hub peer add <address>\n';
    printResult('cluster_recovered', recovery, text);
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
  const peerCommand = hub.command('peer').description('Manage cluster nodes');
  addHubCommand(
    peerCommand,
    context,
    'list',
    'Show the status of every node',
    HELP.list,
    async ({ dataDir, printResult }) => {
      const peers = await requestPeers(dataDir);
      printResult('hub_peers', { peers }, formatPeerTable(peers));
    },
  );

  addHubCommand(peerCommand, context, 'add <address>', 'Add a node to the cluster', HELP.add, (run, address = '') =>
    changeCluster(run, 'peer_add', { address: parseHubAddress(address).text }),
  );
  addHubCommand(
    peerCommand,
    context,
    'remove <node>',
    'Remove a node by number or address',
    HELP.remove,
    (run, node = '') =>
      changeCluster(run, 'peer_remove', { peer: /^\d+$/.test(node) ? node : parseHubAddress(node).text }),
  );

  addHubCommand(hub, context, 'stepdown', 'Transfer leadership to another node', HELP.stepdown, (run) =>
    changeCluster(run, 'stepdown', {}),
  );
  addHubCommand(hub, context, 'recover', 'Recover a cluster that has lost its majority', HELP.recover, recover).option(
    '--force',
    'Turn this node into a single-node cluster',
  );
}
