/** `ctx hub peer add|remove|list`, `ctx hub stepdown`, and `ctx hub recover` after the loss of a majority. */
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

/** A change may have to wait for an election, for the new node's answer and for a commit. */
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
    each.reachable ? (each.why ?? 'ok') : `unreachable: ${each.why ?? 'no answer'}`,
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
  const lost = file.lost === undefined ? '' : `\n${file.lost}: use it only if there is no other.`;
  return `Node ${file.joined.node} (${file.address}), ${dataDir}:
its Raft log ends at term ${raft.term}, index ${raft.index}; its entries.jsonl ends at sequence ${sequence}.${lost}
To choose one of the remaining nodes, stop them all and run this command on each. Recover the node with the highest term; if several
have it, the one with the highest index. It has the most acknowledged entries, even if another node has a higher sequence.
With --force, this node becomes a cluster of its own. Anything that only the lost nodes had is lost: entries, registered clients and
revoked tokens. Nodes of the old cluster cannot rejoin: empty their data directories and add them again.
To recover this node: ctx hub recover --force --data-dir ${dataDir}`;
}

const recover = ({ io, flags, dataDir, answer, locked }: CommandRun<CommandFlags<never, 'force'>>): Promise<void> =>
  locked(async () => {
    if (flags.force !== true) throw new HubError('usage', warning(dataDir, await readDataExtent(nodeDisk, dataDir)));
    const done = await recoverCluster(dataDir, (message) => io.stderr(`ctx: ${message}\n`), new Date());
    const text =
      `Node ${done.node} (${done.address}) is now a cluster of its own. Its log ends at sequence ${done.sequence}; ` +
      `${done.rescued} of these entries were not known to be committed.\n` +
      `A copy of the earlier state is in ${done.copy}.\n` +
      'Start it as before, then add nodes with empty data directories: ctx hub peer add <address>\n';
    answer('cluster_recovered', done, text);
  });

const HELP = {
  list: '\nExample:\n  $ ctx hub peer list\n',
  add: '\nExample:\n  $ ctx hub peer add 10.0.0.4:9900    start the node there first\n',
  remove: '\nExamples:\n  $ ctx hub peer remove 10.0.0.2:9900\n  $ ctx hub peer remove 2             by its number\n',
  stepdown: '\nExample:\n  $ ctx hub stepdown\n',
  recover:
    '\nExamples:\n  $ ctx hub recover            show where the log ends, to compare nodes\n  $ ctx hub recover --force\n',
};

export function addPeerCommands(hub: Command, context: HubCommandContext): void {
  const peer = hub.command('peer').description('manage the nodes of a cluster');
  addHubCommand(peer, context, 'list', 'show the state of every node', HELP.list, async ({ dataDir, answer }) => {
    const peers = await requestPeers(dataDir);
    answer('hub_peers', { peers }, formatPeerTable(peers));
  });
  const adding = 'add a node; it can vote once it has caught up';
  addHubCommand(peer, context, 'add <address>', adding, HELP.add, (run, address = '') =>
    change(run, 'peer_add', { address: parseHubAddress(address).text }),
  );
  addHubCommand(peer, context, 'remove <node>', 'remove a node, by number or address', HELP.remove, (run, node = '') =>
    change(run, 'peer_remove', { peer: /^\d+$/.test(node) ? node : parseHubAddress(node).text }),
  );
  addHubCommand(hub, context, 'stepdown', 'let another node lead the cluster', HELP.stepdown, (run) =>
    change(run, 'stepdown', {}),
  );
  const what = 'after the loss of a majority, continue with this node alone';
  addHubCommand(hub, context, 'recover', what, HELP.recover, recover).option(
    '--force',
    'recover this node; without this flag, only show where its log ends',
  );
}
