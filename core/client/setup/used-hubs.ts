/**
 * Lists the hubs that this machine uses, whether it joined them or connected projects with the admin token.
 *
 * `move-hub.ts` uses the list to decide which tokens a server at a new address may get. A hub's ID alone proves
 * nothing, because anyone can copy it.
 */

import type { Env } from '../../machine/files/platform';
import type { PublicAddress } from '../../model/protocol/public-address';
import { type ConnectedProject, listConnectedProjects } from '../state/connected-projects';
import { isMoveOf, listHubNames, readHubMoves } from '../state/hub-moves';
import { type JoinedHub, readJoinedHubs } from '../state/joined-hubs';
import { listAddresses } from '../transport/address-failover';

/** The addresses that a token is already sent to. */
interface Route extends PublicAddress {
  readonly token: string;
}

export interface UsedHub {
  readonly hubId: string;
  /** The hub's keys and certified addresses, past and present. */
  readonly names: readonly string[];
  /** How each of the joins and projects below reaches the hub today. */
  readonly routes: readonly Route[];
  readonly joins: readonly JoinedHub[];
  readonly projects: readonly ConnectedProject[];
}

export const mergeHubs = (first: UsedHub, second: UsedHub): UsedHub => ({
  hubId: first.hubId,
  names: [...new Set([...first.names, ...second.names])],
  routes: [...first.routes, ...second.routes],
  joins: [...first.joins, ...second.joins],
  projects: [...first.projects, ...second.projects],
});

export async function listUsedHubs(env: Env): Promise<readonly UsedHub[]> {
  const moves = await readHubMoves(env);
  let hubs: readonly UsedHub[] = [];
  // Adds a route, and merges it with the hubs that have the same ID and one of the same keys or addresses.
  const add = (hubId: string, route: Route, users: Pick<UsedHub, 'joins' | 'projects'>): void => {
    // The other addresses are only the hub's own claims, so they can't vouch for it.
    const routeNames = listHubNames({ trust: route.trust, addresses: route.addresses.slice(0, 1) });
    const names = moves.find((move) => isMoveOf(move, hubId, routeNames))?.names ?? routeNames;
    const sameHubs = hubs.filter((hub) => hub.hubId === hubId && hub.names.some((name) => names.includes(name)));
    const merged = [...sameHubs, { hubId, names, routes: [route], ...users }].reduce(mergeHubs);
    hubs = [...hubs.filter((hub) => !sameHubs.includes(hub)), merged];
  };

  for (const join of await readJoinedHubs(env)) add(join.hub_id, join, { joins: [join], projects: [] });
  for (const project of await listConnectedProjects(env)) {
    const { connection } = project;
    if (connection.own_hub === true) continue;
    const route = { trust: connection.trust, addresses: listAddresses(connection), token: connection.token };
    add(connection.hub_id, route, { joins: [], projects: [project] });
  }
  return hubs;
}
