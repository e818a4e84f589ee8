/**
 * Switches this machine and all its projects to a hub's new address. The entry point is `followHub`, at the end.
 *
 * The machine knows a hub from its "joins" (the invitations that it has accepted) and from its connected projects. Each
 * of those has a "route": the addresses, trust value and token with which it reaches the hub. A `UsedHub` groups them.
 */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Env } from '../../machine/files/platform';
import { findLocalHub, localAddress } from '../../machine/local-hub/control-client';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { getWaitMs } from '../../machine/wait-setting';
import type { PublicAddress } from '../../model/protocol/public-address';
import type { Hello } from '../../model/protocol/responses';
import { CERTIFICATE_AUTHORITY, type Trust } from '../../model/protocol/token';
import type { BatchOutcome } from '../../model/sync/outbox-batches';
import { pruneCaches } from '../cache/cache-lifecycle';
import { catchUp } from '../cache/catch-up';
import type { ConnectedProject } from '../state/connected-projects';
import { readFolderConnection, writeConnection } from '../state/connection-file';
import { readDataFile } from '../state/departed-hub';
import type { HubFolder } from '../state/hub-folder';
import { isMoveOf, listHubNames, readHubMoves, saveHubMove } from '../state/hub-moves';
import { updateSavedHubs } from '../state/joined-hubs';
import { filterUsableAddresses } from '../transport/address-failover';
import { openSession } from '../transport/hub-session';
import { type IdentifiedServer, identifyServer } from './identify-server';
import { listUsedHubs, mergeHubs, type UsedHub } from './used-hubs';

/** Short, because an old address is usually dead, and the user is waiting. */
const OLD_ADDRESS_TIMEOUT_MS = 1_500;

export interface MoveOptions {
  readonly env: Env;
  readonly signal: AbortSignal;
  /** Asks whether to trust a server that hasn't proven to be the hub of these projects. */
  readonly confirm: (server: IdentifiedServer, projectDirs: readonly string[]) => Promise<boolean>;
}

/** A plain address, which says that the hub has moved, or what an invitation or a public address says about a hub. */
export interface MoveTarget {
  readonly addresses: readonly string[];
  readonly trust?: Trust;
  /** Set if this machine has just joined the hub. */
  readonly hub_id?: string;
}

interface MovedProject {
  readonly dir: string;
  /** How many entries the hub lacked. */
  readonly sentCount: number;
  /** Why the project couldn't sync at the new address. */
  readonly error?: HubError | undefined;
}

export interface MoveResult {
  readonly address: string;
  readonly hubId: string;
  readonly client: string;
  /** False if this machine already used this hub, and nothing was changed. */
  readonly hasMoved: boolean;
  readonly projects: readonly MovedProject[];
  /** The directories of projects that were not moved, because they may belong to another hub with the same ID. */
  readonly leftBehind: readonly string[];
  /** The addresses at which an old copy of the hub still accepts entries, with its data directory if it is local. */
  readonly oldCopies: readonly { readonly address: string; readonly dataDir: string | undefined }[];
  /** Whether this machine has a sign-in that the hub still accepts. */
  readonly isSignedIn: boolean;
  /** Whether the sign-in has expired. If so, follow the hub again after signing in, to finish any move. */
  readonly isExpired: boolean;
}

export const describeLeftBehind = (dir: string): string =>
  `${dir} was not moved, because the hub doesn't accept its token. If it belongs there, connect it again.`;

/** A server, and the tokens that it may be given. */
interface Endpoint {
  readonly address: string;
  readonly trust: Trust;
  readonly tokens: readonly string[];
  /** Set for a hub on this machine. */
  readonly dataDir?: string;
}

/** Lists the tokens to try: those of the joins, newest first, and then those of the projects. */
function listTokens({ joins, projects }: UsedHub): readonly string[] {
  const joinTokens = joins.toReversed().map(({ token }) => token);
  const projectTokens = projects.map(({ connection }) => connection.token);
  return [...new Set([...joinTokens, ...projectTokens])];
}

/** Lists the hub's projects, except the read-only one in `~/.ctx`, which has no name. */
const listNamedProjects = ({ projects }: UsedHub): readonly ConnectedProject[] =>
  projects.filter(({ connection }) => connection.project !== '');

const listFolders = (hub: UsedHub): readonly HubFolder[] =>
  listNamedProjects(hub)
    .map(({ folder }) => folder)
    .filter((folder) => folder !== undefined);

function createRejectionError(address: string, cause?: HubError): HubError {
  const problem = `The hub at ${address} doesn't accept this machine's tokens. They were revoked, or are newer than its backup.`;
  const advice = 'Ask a hub operator for a new invitation, then run: ctx join <invitation>';
  return new HubError('unauthenticated', problem, { cause, step: 'auth', advice });
}

/**
 * Opens a session to read the server's `hello`. Tries each token, because a hub that was restored from a backup doesn't
 * know the newest ones.
 */
async function fetchHello(hubId: string, { address, trust, tokens }: Endpoint, timeoutMs: number, signal: AbortSignal) {
  let rejection: HubError | undefined;
  for (const token of tokens) {
    const session = await openSession({ address, token, trust, hubId, timeoutMs, signal }).catch(
      onHubError(
        (error) => {
          rejection ??= error;
        },
        'unauthenticated',
        'sign_in_expired',
      ),
    );
    session?.terminate();
    if (session !== undefined) return session.hello;
  }
  if (rejection?.code === 'sign_in_expired') throw rejection;
  throw createRejectionError(address, rejection);
}

/** Whether two responses come from the same process, or from nodes of the same cluster. */
function isSameDeployment(a: Hello, b: Hello): boolean {
  if (a.instance === b.instance) return true;
  const areClusters = a.cluster.length > 1 && b.cluster.length > 1;
  return areClusters && a.cluster.some((address) => b.cluster.includes(address));
}

const listDataDirs = ({ projects }: UsedHub, env: Env): readonly string[] => {
  const tokenFiles = projects.map(({ connection }) => connection.admin_token_file).filter((file) => file !== undefined);
  const dirs = [defaultDataDir(env), ...tokenFiles.map((file) => path.dirname(file))];
  return [...new Set(dirs.map((dir) => path.resolve(dir)))];
};

/** Contacts the hub at the addresses used so far, and in this machine's data directories. Lists those that respond. */
async function probeOldAddresses(hub: UsedHub, { env, signal }: MoveOptions) {
  const endpoints = new Map<string, Endpoint>();
  // A route's addresses are its own server's claims, so they get only the tokens that were stored with them.
  for (const { addresses, trust, token } of hub.routes)
    for (const address of addresses) {
      const key = `${address}/${trust}`;
      const earlierTokens = endpoints.get(key)?.tokens ?? [];
      endpoints.set(key, { address, trust, tokens: [...new Set([token, ...earlierTokens])] });
    }

  for (const dataDir of listDataDirs(hub, env)) {
    const localHub = await findLocalHub(dataDir).catch(onHubError(() => undefined));
    if (localHub?.kind !== 'running' || !hub.names.includes(localHub.file.trust)) continue;
    const address = localAddress(localHub.file);
    const { trust } = localHub.file;
    endpoints.set(`${address}/${trust}`, { address, trust, tokens: listTokens(hub), dataDir });
  }

  const probes = [...endpoints.values()].map((endpoint) =>
    fetchHello(hub.hubId, endpoint, OLD_ADDRESS_TIMEOUT_MS, signal).then(
      (hello) => [{ address: endpoint.address, trust: endpoint.trust, dataDir: endpoint.dataDir, hello }],
      onHubError(() => []),
    ),
  );
  return (await Promise.all(probes)).flat();
}

/** Leaves one item for the hub in the list of joined hubs: the latest, which has the newest token. */
function moveJoins({ joins }: UsedHub, { addresses, trust }: PublicAddress, env: Env): Promise<void> {
  const tokens = joins.map(({ token }) => token);
  return updateSavedHubs(env, (hubs) => {
    const latest = hubs.findLast(({ token }) => tokens.includes(token));
    const keptHubs = hubs.filter((hub) => hub === latest || !tokens.includes(hub.token));
    return keptHubs.map((hub) => (hub === latest ? { ...hub, addresses, trust } : hub));
  });
}

/** Saves a project's redirected connection, so that running editors follow too, and then syncs it at the new address. */
async function moveProject(
  folder: HubFolder,
  hello: Hello | undefined,
  { env, signal }: MoveOptions,
): Promise<MovedProject> {
  const dir = folder.project.root;
  try {
    const connection = await readFolderConnection(folder);
    if (connection !== undefined) await writeConnection(folder.project, env, connection);
    let sentCount = 0;
    // The `duplicate` field is also set for a new entry that had to be sent twice, so compare the positions instead.
    const onShared = ({ sharedResults }: BatchOutcome): void => {
      const headBeforeSync = hello?.head.sequence ?? 0;
      sentCount += sharedResults.filter(({ sequence }) => sequence > headBeforeSync).length;
    };
    const { snapshot } = await catchUp(dir, { env, signal, onShared, log: () => undefined });
    return { dir, sentCount, error: snapshot.outbox > 0 ? snapshot.outboxError : undefined };
  } catch (error) {
    return onHubError((hubError) => ({ dir, sentCount: 0, error: hubError }))(error);
  }
}

/** A move that was saved while the sign-in had expired hasn't met the hub yet, or resent any entries. */
const hasUnfinishedMove = async ({ hubId, names }: UsedHub, env: Env): Promise<boolean> =>
  (await readHubMoves(env)).some((move) => isMoveOf(move, hubId, names) && move.instance === undefined);

/**
 * Saves a new trust value in each project's worktree link. The queued entries of a removed worktree are found through
 * its link, which identifies the hub by that value too, so an outdated link would no longer match the hub.
 */
async function updateWorktreeLinks({ projects }: UsedHub, trust: Trust): Promise<void> {
  for (const { link, backup, folder } of projects) {
    if (link === undefined || link.trust === trust) continue;
    for (const copy of [backup, folder]) {
      if (copy === undefined || !fs.existsSync(copy.worktreeLink.file)) continue;
      await copy.worktreeLink.replace([{ ...link, trust }], { isLockHeld: false });
    }
  }
}

/**
 * Moves one hub: checks that the new address accepts this machine, looks for old copies that still run, saves the move,
 * and then updates the worktree links, the list of joined hubs and each project.
 * @param keepsWorkingRoutes whether to change nothing if every project already reaches this hub, there or locally
 */
async function moveTo(
  hub: UsedHub,
  target: PublicAddress,
  { keepsWorkingRoutes }: { readonly keepsWorkingRoutes: boolean },
  options: MoveOptions,
): Promise<MoveResult> {
  const { env, signal } = options;
  const [address = ''] = target.addresses;

  // Check that the new address accepts this machine. If the sign-in has expired, `hello` is undefined and the move
  // continues: the hub evidently knows this machine, and the sign-in can be renewed only at the new address.
  const endpoint = { address, trust: target.trust, tokens: listTokens(hub) };
  const isAtTarget = hub.routes.every((route) => route.trust === target.trust && route.addresses.includes(address));
  const hello = await fetchHello(hub.hubId, endpoint, getWaitMs(env, REQUEST_TIMEOUT_MS), signal).catch(
    onHubError((error) => {
      // There is nothing to move, and a plain address isn't enough to sign in with.
      if (isAtTarget && !keepsWorkingRoutes) throw error;
      return undefined;
    }, 'sign_in_expired'),
  );

  // Whatever responds at an old address is either this same hub, or an old copy that is still running.
  const responders = hello === undefined ? [] : await probeOldAddresses(hub, options);
  const sameHub = responders.filter((responder) => hello !== undefined && isSameDeployment(responder.hello, hello));
  const latestJoin = hub.joins.at(-1);
  const result = {
    address,
    hubId: hub.hubId,
    client: (latestJoin ?? hub.projects[0]?.connection)?.client ?? '',
    isSignedIn: hello !== undefined && latestJoin?.sign_in !== undefined,
    isExpired: hello === undefined,
    leftBehind: [],
    oldCopies: responders.filter((responder) => !sameHub.includes(responder)),
  };

  // With `keepsWorkingRoutes`, stop if no route has to change. A route to a hub on this machine may stay, so that an
  // owner who accepts an invitation keeps using loopback, which survives a change of network.
  const keptRoutes = sameHub.filter(
    (responder) => responder.dataDir !== undefined || target.addresses.includes(responder.address),
  );
  const isKept = (route: PublicAddress): boolean =>
    keptRoutes.some((kept) => kept.trust === route.trust && route.addresses.includes(kept.address));
  const needsNoChange =
    hello === undefined
      ? isAtTarget
      : result.oldCopies.length === 0 && hub.routes.every(isKept) && !(await hasUnfinishedMove(hub, env));
  if (keepsWorkingRoutes && needsNoChange) return { ...result, hasMoved: false, projects: [] };

  // Save the move, and then update everything that refers to the hub.
  const addresses = [...new Set([...target.addresses, ...filterUsableAddresses(hello?.cluster ?? [])])];
  await saveHubMove(env, {
    id: randomUUID(),
    hub_id: hub.hubId,
    addresses,
    trust: target.trust,
    names: [...new Set([...hub.names, ...listHubNames({ trust: target.trust, addresses: [address] })])],
    instance: hello?.instance,
    data_dir: sameHub.find(({ dataDir }) => dataDir !== undefined)?.dataDir,
  });
  await updateWorktreeLinks(hub, target.trust);
  if (latestJoin !== undefined) await moveJoins(hub, { addresses, trust: target.trust }, env);

  const projects: MovedProject[] = [];
  for (const folder of listFolders(hub)) projects.push(await moveProject(folder, hello, options));
  // Behind a proxy, the entries have been downloaded into a new cache.
  await pruneCaches(env).catch(onHubError(() => undefined));
  return { ...result, hasMoved: true, projects };
}

/** Identifies the first of the servers that responds. */
async function identifyFirst({ addresses, trust, hub_id: joinedId }: MoveTarget, { env, signal }: MoveOptions) {
  const hubs = (await listUsedHubs(env)).filter(({ hubId }) => joinedId === undefined || hubId === joinedId);
  const isFirstUse = joinedId !== undefined && hubs.length === 1 && hubs.flatMap(listNamedProjects).length === 0;
  if (hubs.length === 0 || isFirstUse) return undefined;

  // Without a pinned key, the other addresses of a hub that was just joined may be a stranger's.
  const candidates = joinedId !== undefined && trust === CERTIFICATE_AUTHORITY ? addresses.slice(0, 1) : addresses;

  let failure: unknown;
  for (const address of candidates) {
    const server = await identifyServer(address, trust, hubs, signal).catch(
      onHubError((error) => {
        failure ??= error;
      }),
    );
    if (server !== undefined) return server;
  }
  if (failure instanceof HubError) throw failure;
  return undefined;
}

/**
 * Lists the hubs whose tokens the server rejects. This machine may know several hubs with one ID, and one of them may
 * be a stranger's. The user has vouched for the server, but not for each of those. If a stranger's hub were merged with
 * the real one, its key or address would from then on be taken as proof of being the real hub.
 */
async function listRejectedHubs(hubs: readonly UsedHub[], { address, trust }: IdentifiedServer, signal: AbortSignal) {
  const results = hubs.map((hub) =>
    fetchHello(hub.hubId, { address, trust, tokens: listTokens(hub) }, REQUEST_TIMEOUT_MS, signal).then(
      () => [],
      onHubError(({ code }) => (code === 'sign_in_expired' ? [] : [hub]), 'unauthenticated', 'sign_in_expired'),
    ),
  );
  return (await Promise.all(results)).flat();
}

/** Merges the hubs that have one ID, apart from those that the server rejects, and moves them as one. */
async function moveHubsWithSameId(
  hubs: readonly UsedHub[],
  server: IdentifiedServer,
  move: (hub: UsedHub) => Promise<MoveResult>,
  signal: AbortSignal,
): Promise<MoveResult> {
  const unproven = hubs.length > 1 ? hubs.filter((hub) => !server.provenHubs.includes(hub)) : [];
  const rejected = await listRejectedHubs(unproven, server, signal);
  const accepted = hubs.filter((hub) => !rejected.includes(hub));
  if (accepted.length === 0) throw createRejectionError(server.address);
  const result = await move(accepted.reduce(mergeHubs));
  return { ...result, leftBehind: rejected.flatMap(listFolders).map(({ project }) => project.root) };
}

/**
 * Moves to the hub at these addresses, if this machine uses it. Nothing is sent there until the server has proven to
 * be that hub, or the user has vouched for it.
 * @returns undefined if the server isn't one of this machine's hubs
 */
export async function followHub(request: MoveTarget, options: MoveOptions): Promise<MoveResult | undefined> {
  const server = await identifyFirst(request, options);
  if (server === undefined) return undefined;

  const { provenHubs, claimedHubs } = server;
  const claimedDirs = claimedHubs.flatMap(listFolders).map(({ project }) => project.root);
  const isConfirmed = claimedHubs.length > 0 && (await options.confirm(server, claimedDirs));
  const hubs = isConfirmed ? [...claimedHubs, ...provenHubs] : provenHubs;
  if (hubs.length === 0) return undefined;

  // A pinned key is checked at every address, but a certificate authority would also vouch for a stranger's.
  const otherAddresses = server.trust === CERTIFICATE_AUTHORITY ? [] : request.addresses;
  const target = { addresses: [...new Set([server.address, ...otherAddresses])], trust: server.trust };
  const keepsWorkingRoutes = request.trust !== undefined;
  const move = (hub: UsedHub): Promise<MoveResult> => moveTo(hub, target, { keepsWorkingRoutes }, options);
  return moveHubsWithSameId(hubs, server, move, options.signal);
}

/** Lists the addresses of the hubs that this machine uses, apart from the one in a data directory. */
export async function listOtherHubAddresses(env: Env, dataDir: string): Promise<string[]> {
  const ownId = readDataFile(dataDir, 'hub.id');
  const hubs = (await listUsedHubs(env)).filter(({ hubId }) => hubId !== ownId);
  return [...new Set(hubs.flatMap(({ routes }) => routes[0]?.addresses[0] ?? []))];
}
