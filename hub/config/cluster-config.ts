/** Validates the cluster flags and builds a node's cluster configuration. */

import path from 'node:path';
import { parseDuration } from '../../core/base/duration';
import { HubError } from '../../core/base/errors';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { isLoopbackHost, parseHubAddress } from '../../core/model/protocol/hub-address';

export type ClusterFlags = Readonly<
  Partial<Record<'peers' | 'advertise' | 'clusterSecretFile' | 'raftKeepEntries' | 'maxAuthAge', string>>
>;

/**
 * The maximum number of members, including learners. More nodes would slow down every write without improving safety.
 */
export const MAX_NODES = 7;
/** The number of Raft log entries retained before the watermark, so that slightly lagging followers can catch up. */
const DEFAULT_KEEP_ENTRIES = 1_000;

const MIN_SECRET_CHARACTERS = 32;

export const parseMaxAuthAge = (text = '10m'): number => parseDuration(text, '--max-auth-age');

function readClusterSecret(file: string): string {
  const secret = readSmallFile(file).trim();
  if (secret.length >= MIN_SECRET_CHARACTERS) return secret;
  const problem = `${file} must contain a secret of at least ${MIN_SECRET_CHARACTERS} characters, identical on all nodes`;
  throw new HubError('config', `${problem}. Generate one with: openssl rand -hex 32`);
}

/**
 * Explains why other machines may be unable to reach this node. The result is only a hint, because the node may be
 * behind a tunnel or proxy.
 */
export function getUnreachableHint(host: string, address: string, peers: readonly string[]): string | undefined {
  const getHost = (text: string): string => parseHubAddress(text).host;
  const advertisedHost = getHost(address);
  if (isLoopbackHost(advertisedHost)) {
    const remotePeer = peers.find((peer) => !isLoopbackHost(getHost(peer)));
    if (remotePeer === undefined) return undefined;
    return `${remotePeer} cannot reach this node at ${address} from another machine. Set --advertise and --host to this machine's network address.`;
  }
  if (!isLoopbackHost(host)) return undefined;
  return (
    `listening on ${host} only, but the other nodes connect to ${address}. Use --host ${advertisedHost} or --host 0.0.0.0, ` +
    'unless a tunnel or proxy on this machine forwards connections.'
  );
}

/** Parses a node's address. The wildcard address is rejected, because other nodes can't connect to it. */
export function parseNodeAddress(text: string): string {
  const { text: address, host } = parseHubAddress(text);
  if (host !== '0.0.0.0' && host !== '::') return address;
  const message = `Other nodes cannot connect to "${text}". Use one of that machine's network addresses.`;
  throw new HubError('usage', message);
}

export type ClusterConfig = Readonly<NonNullable<ReturnType<typeof parseClusterConfig>>>;

export function parseClusterConfig(flags: ClusterFlags, cwd: string) {
  const { peers, advertise, clusterSecretFile, raftKeepEntries = DEFAULT_KEEP_ENTRIES, maxAuthAge } = flags;
  if (clusterSecretFile === undefined) {
    if (peers === undefined) return undefined;
    throw new HubError('usage', 'A cluster node requires --cluster-secret-file, with the same secret on all nodes.');
  }

  const advertisedAddress = advertise === undefined ? undefined : parseNodeAddress(advertise);
  const listedPeers = (peers ?? '').split(',').filter((peer) => peer.trim() !== '');
  const addresses = new Set(listedPeers.map(parseNodeAddress));
  if (addresses.size > 0 && advertisedAddress !== undefined) addresses.add(advertisedAddress);
  if (addresses.size > MAX_NODES) throw new HubError('usage', `A cluster can have at most ${MAX_NODES} nodes.`);

  const keepEntries = Number(raftKeepEntries);
  if (!Number.isSafeInteger(keepEntries) || keepEntries < 1) {
    throw new HubError('usage', '--raft-keep-entries must be a positive integer.');
  }

  const sortedAddresses: readonly string[] = [...addresses].sort();
  return {
    /** The address that other nodes use to reach this node. Needed only on the first start. */
    advertise: advertisedAddress,
    /** The addresses of all nodes in the new cluster. Needed only on the first start. */
    peers: sortedAddresses,
    secret: readClusterSecret(path.resolve(cwd, clusterSecretFile)),
    keepEntries,
    /**
     * After this long without a leader, the node rejects all client tokens, because it may have missed a revocation.
     */
    maxAuthAgeMs: parseMaxAuthAge(maxAuthAge),
  };
}
