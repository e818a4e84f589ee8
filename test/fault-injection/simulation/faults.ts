/**
 * Periodically injects faults during the safety phase, choosing from the fault classes that are enabled for the seed.
 */

import { allMembers, type ConfigurationChange } from '../../../hub/cluster/raft/configuration';
import type { World } from './world';

const EXTRA_SERVERS = 2;

type Fault = (world: World) => void;

const ids = (world: World): number[] => [...world.servers.keys()];

function someServer(world: World) {
  return world.random.oneOf(world.everyone);
}

/** Temporarily cuts the connections for which `separates` returns true. */
function cutWhere(world: World, separates: (from: number, to: number) => boolean): void {
  for (const from of ids(world))
    for (const to of ids(world)) if (from !== to && separates(from, to)) world.network.block(from, to);
  world.after(world.random.between(300, 3_000), () => world.network.heal());
}

function crash(world: World, id: number, powerCut: boolean): void {
  const server = world.server(id);
  server.stop(powerCut);
  world.after(world.random.between(20, 2_500), () => server.start());
}

function changeMembers(world: World): void {
  const { random } = world;
  const leader = world.leader();
  const status = leader?.core?.status();
  if (leader === undefined || status === undefined) return;
  const node = random.between(1, world.setup.servers + EXTRA_SERVERS);
  if (!world.servers.has(node)) world.add(node);
  const kinds: ConfigurationChange['kind'][] = allMembers(status.configuration).includes(node)
    ? ['remove', 'add-learner', 'add-voter']
    : ['add-learner', 'add-voter'];
  const change = { kind: random.oneOf(kinds) ?? 'add-voter', node };
  if (survives(status.configuration.voters, change)) leader.changeMembers(change);
}

/**
 * Follows the same rule as the hub: remove one voter at a time, and always keep at least two. Otherwise, the remaining
 * voters may need votes from removed servers. The removed servers would refuse to vote because their logs are longer,
 * and wouldn't start an election because they know that they were removed.
 */
function survives(voters: readonly number[], { kind, node }: ConfigurationChange): boolean {
  return kind === 'add-voter' || !voters.includes(node) || voters.length >= 3;
}

const FAULTS: Readonly<Record<string, Fault>> = {
  halves: (world) => {
    const left = new Set(ids(world).filter(() => world.random.chance(0.5)));
    cutWhere(world, (from, to) => left.has(from) !== left.has(to));
  },
  isolatedLeader: (world) => {
    const leader = world.leader()?.id;
    cutWhere(world, (from, to) => from === leader || to === leader);
  },
  oneWay: (world) => {
    const victim = someServer(world)?.id;
    const inbound = world.random.chance(0.5);
    cutWhere(world, (from, to) => (inbound ? to : from) === victim);
  },
  bridge: (world) => {
    const bridge = someServer(world)?.id;
    const left = new Set(ids(world).filter(() => world.random.chance(0.5)));
    cutWhere(world, (from, to) => from !== bridge && to !== bridge && left.has(from) !== left.has(to));
  },
  kills: (world) =>
    crash(world, world.random.chance(0.5) ? (world.leader()?.id ?? 1) : (someServer(world)?.id ?? 1), false),
  powerCuts: (world) =>
    crash(world, world.random.chance(0.5) ? (world.leader()?.id ?? 1) : (someServer(world)?.id ?? 1), true),
  allPowerCut: (world) => {
    if (world.random.chance(0.3)) for (const id of ids(world)) crash(world, id, true);
  },
  fullDisk: (world) => {
    const journal = someServer(world)?.journal;
    if (journal === undefined) return;
    journal.full = true;
    world.after(world.random.between(100, 1_500), () => (journal.full = false));
  },
  syncErrors: (world) => {
    const server = someServer(world);
    if (server?.journal === undefined) return;
    server.journal.nextSyncFails = true;
    world.after(world.random.between(500, 2_500), () => server.start());
  },
  slowDisk: (world) => {
    const journal = someServer(world)?.journal;
    if (journal === undefined) return;
    journal.slow = true;
    world.after(world.random.between(200, 2_000), () => (journal.slow = false));
  },
  membership: changeMembers,
  transfers: (world) => {
    const target = someServer(world)?.id ?? 1;
    world.leader()?.act((core) => core.transferLeadership(target));
  },
};

export function injectFault(world: World): void {
  const enabled = Object.entries(world.setup.faults).flatMap(([name, on]) =>
    on && FAULTS[name] !== undefined ? [name] : [],
  );
  const name = world.random.oneOf(enabled);
  if (name === undefined) return;
  world.trace(() => `fault: ${name}`);
  world.count(name);
  FAULTS[name]?.(world);
}
