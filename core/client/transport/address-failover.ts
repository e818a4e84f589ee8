/** Opens a session using the first of a hub's addresses that responds, within one overall timeout. */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../base/errors';
import { asHubError } from '../../machine/files/file-errors';
import type { Env } from '../../machine/files/platform';
import { getWaitMs } from '../../machine/wait-setting';
import { parseHubAddress } from '../../model/protocol/hub-address';
import type { ProjectPaths } from '../project/project-directory';
import { updateConnection, type Connection } from '../state/connection-file';
import { type HubSession, openSession } from './hub-session';
import { openWithRenewal } from './sign-in-renewal';

export const listAddresses = ({ hub_addr, peers = [] }: Pick<Connection, 'hub_addr' | 'peers'>) => [
  ...new Set([hub_addr, ...peers]),
];

/** Normalizes addresses, and drops those that can't be parsed. */
export function filterUsableAddresses(addresses: readonly string[]): readonly string[] {
  const usableAddresses: string[] = [];
  for (const text of addresses) {
    try {
      usableAddresses.push(parseHubAddress(text).text);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
    }
  }
  return usableAddresses;
}

/**
 * The time within which connection attempts to all addresses are started. The time is short so that a node without a
 * leader can still report the missing leader before the overall timeout.
 */
const ATTEMPT_WINDOW_MS = 1_000;

/** How long a client that has reached a node without a leader looks for a better one before it accepts that node. */
const LEADER_SEARCH_MS = 750;
/** On a slow network or machine, the search lasts this many times as long as the first node took to respond. */
const LEADER_SEARCH_FACTOR = 3;

type Credentials = Pick<Connection, 'token' | 'trust' | 'move'> & {
  readonly hub_id?: string;
  readonly acceptsOldHub?: boolean | undefined;
};

interface RaceOptions {
  /** The timeout for each request in the session. */
  readonly timeoutMs: number;
  readonly openTimeoutMs: number;
  /** If set, a session with a node that has no leader doesn't win the race, and is handed to this function. */
  readonly onLeaderless?: (session: HubSession) => void;
  readonly signal: AbortSignal | undefined;
  readonly onFailure?: ((error: HubError) => void) | undefined;
}

const createLeaderlessError = ({ address }: HubSession): HubError =>
  new HubError('no_leader', `The node at ${address} has no leader, or has fallen behind.`);

/** Tries the next address when an attempt fails or is slow. A slow attempt keeps running and may still finish first. */
async function raceAddresses(
  addresses: readonly string[],
  { token, trust, hub_id: hubId, move, acceptsOldHub }: Credentials,
  { timeoutMs, openTimeoutMs: raceTimeoutMs, onLeaderless, signal, onFailure }: RaceOptions,
): Promise<HubSession> {
  signal?.throwIfAborted();
  const deadline = performance.now() + raceTimeoutMs;
  const staggerMs = Math.min(ATTEMPT_WINDOW_MS, raceTimeoutMs / 2) / addresses.length;
  const raceController = new AbortController();
  const attemptSignal = AbortSignal.any([raceController.signal, signal].filter((source) => source !== undefined));

  const failures: HubError[] = [];
  const openAddress = async (address: string): Promise<HubSession> => {
    attemptSignal.throwIfAborted();
    try {
      const openTimeoutMs = Math.max(1, deadline - performance.now());
      const session = await openSession({
        address,
        token,
        trust,
        hubId,
        move,
        acceptsOldHub,
        signal: attemptSignal,
        timeoutMs,
        openTimeoutMs,
      });
      if (onLeaderless !== undefined && session.isLeaderless && !raceController.signal.aborted) {
        onLeaderless(session);
        throw createLeaderlessError(session);
      }
      // Two addresses may respond at the same time.
      if (raceController.signal.aborted) session.terminate();
      raceController.abort(new HubError('going_away', 'Another address responded first.'));
      return session;
    } catch (error) {
      failures.push(asHubError(error));
      onFailure?.(asHubError(error));
      throw error;
    }
  };

  let nextAttemptStart: Promise<unknown> = Promise.resolve();
  const attempts = addresses.map((address) => {
    const attempt = nextAttemptStart.then(() => openAddress(address));
    const staggerDelay = nextAttemptStart.then(() => delay(staggerMs, undefined, { signal: attemptSignal }));
    nextAttemptStart = Promise.race([attempt, staggerDelay]).catch(() => undefined);
    return attempt;
  });

  return Promise.any(attempts).catch(() => {
    // Cancel the timer that is still pending.
    raceController.abort();
    // An error returned by a hub is more informative than an "unreachable" error.
    throw failures.find(({ code }) => code !== 'unreachable') ?? failures[0] ?? asHubError(signal?.reason);
  });
}

/** Lists the addresses that may lead to a session's other nodes, including those that the client hasn't saved yet. */
export function listOtherNodes({ address, hello }: HubSession, addresses: readonly string[]): readonly string[] {
  const nodes = filterUsableAddresses(hello.cluster);
  // An address that isn't a node's own may be a load balancer, which sends each new connection to another node.
  const retries = nodes.length > 1 && !nodes.includes(address) ? nodes.map(() => address) : [];
  return [...retries, ...new Set([...addresses, ...nodes].filter((other) => other !== address))];
}

/** Opens a session with a node that doesn't report a missing leader, if one responds in time. */
export async function openNodeWithLeader(
  addresses: readonly string[],
  credentials: Credentials,
  options: Omit<RaceOptions, 'onFailure'>,
): Promise<HubSession | undefined> {
  if (addresses.length === 0) return undefined;
  const { onLeaderless = (session) => session.terminate() } = options;
  return raceAddresses(addresses, credentials, { ...options, onLeaderless }).catch(() => undefined);
}

/**
 * Opens a session with the first node that responds and has a leader. If none has, the node with the most entries still
 * serves reads, and waits for an election when it gets a write.
 */
export async function openFirstReachable(
  addresses: readonly string[],
  credentials: Credentials,
  timeoutMs: number,
  signal?: AbortSignal,
  onFailure?: (error: HubError) => void,
): Promise<HubSession> {
  const startMs = performance.now();
  const options = { timeoutMs, openTimeoutMs: timeoutMs, signal };
  let session = await raceAddresses(addresses, credentials, { ...options, onFailure });
  if (!session.isLeaderless) return session;
  onFailure?.(createLeaderlessError(session));

  const onLeaderless = (otherSession: HubSession): void => {
    if (otherSession.hello.head.sequence <= session.hello.head.sequence) return otherSession.terminate();
    session.terminate();
    session = otherSession;
  };

  const elapsedMs = performance.now() - startMs;
  // Only the first address shows how fast the network is. The time to reach a later one includes waiting for silent
  // addresses.
  const responseMs = session.address === addresses[0] ? elapsedMs : 0;
  const searchMs = Math.max(LEADER_SEARCH_MS, LEADER_SEARCH_FACTOR * responseMs);
  const betterSession = await openNodeWithLeader(
    listOtherNodes(session, addresses),
    { ...credentials, hub_id: session.hello.hub },
    { ...options, onLeaderless, openTimeoutMs: Math.min(searchMs, (timeoutMs - elapsedMs) / 2) },
  );
  if (betterSession !== undefined) session.terminate();
  return betterSession ?? session;
}

interface ProjectSessionOptions {
  readonly paths: ProjectPaths;
  readonly env: Env;
  /** Receives a warning if the sign-in could not be renewed. */
  readonly warn?: ((message: string) => void) | undefined;
  readonly acceptsOldHub?: boolean;
  /** Set if the timeout is what remains of a longer task's time, so that the wait setting must not raise it. */
  readonly hasDeadline?: boolean;
}

/**
 * Like {@link openFirstReachable}, but for a project. Also renews the sign-in, and saves the hub's addresses.
 * @param timeoutMs applies unless the wait setting is longer
 * @param failedAddress an address to try last
 */
export async function openProjectSession(
  { paths, env, warn, acceptsOldHub, hasDeadline = false }: ProjectSessionOptions,
  connection: Connection,
  timeoutMs: number,
  signal?: AbortSignal,
  failedAddress?: string,
): Promise<HubSession> {
  const addresses = listAddresses(connection).sort((a, b) => Number(a === failedAddress) - Number(b === failedAddress));
  const onRenewalFailed = ({ message }: HubError): void => warn?.(message);
  const waitMs = hasDeadline ? timeoutMs : getWaitMs(env, timeoutMs);
  const session = await openWithRenewal({ env, signal, onRenewalFailed }, connection, () =>
    openFirstReachable(addresses, { ...connection, acceptsOldHub }, waitMs, signal),
  );
  await saveAdvertisedAddresses(paths, env, connection, session);
  return session;
}

/** The maximum number of advertised addresses to save. */
const MAX_ADDRESSES = 32;

/** Saves the hub's advertised addresses, so that the project can fail over when a node goes down. */
export async function saveAdvertisedAddresses(
  paths: ProjectPaths,
  env: Env,
  connection: Connection,
  { hello }: Pick<HubSession, 'hello'>,
): Promise<Connection> {
  const savedAddresses = listAddresses(connection);
  const advertisedAddresses = filterUsableAddresses(hello.cluster);
  if (advertisedAddresses.every((address) => savedAddresses.includes(address))) return connection;
  // Put the newest addresses first, so that they aren't crowded out by the addresses of removed nodes.
  const peers = [...new Set([...advertisedAddresses, ...savedAddresses])].filter(
    (address) => address !== connection.hub_addr,
  );
  // The addresses are used only for failover, so don't fail the session if they can't be saved, as on a full disk.
  return updateConnection(paths, env, connection, { peers: peers.slice(0, MAX_ADDRESSES) }).catch(
    onHubError(() => connection),
  );
}
