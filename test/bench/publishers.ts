/**
 * Measures the CPU time of each side of a publishing benchmark. Clients and servers share this machine's cores, so a
 * costly client makes its server look slow.
 */

import { listRunningPids } from './children';
import { publishLoop, type PublishOne } from './loops';
import { cpuSeconds, hasProc } from './machine';
import { atMost, comparisonRow, type ComparisonSpec, type Goal, missingRow, type Row } from './report';
import type { Contender, Finished, Sample } from './rounds';

/** A busy hub should need at most half of JetStream's CPU time for each entry. */
export const JETSTREAM_CPU_GOAL = atMost(0.5);

export interface Publisher {
  readonly publish: PublishOne;
  readonly serverPids: readonly number[];
}

/** Starts a server or a cluster, and notes its processes. */
export async function startPublisher(start: () => Promise<PublishOne>): Promise<Publisher> {
  const otherPids = listRunningPids();
  const publish = await start();
  return { publish, serverPids: listRunningPids().filter((pid) => !otherPids.includes(pid)) };
}

export function toContender(name: string, { publish, serverPids }: Publisher, inFlight: number): Contender {
  const readServerSeconds = (): number => serverPids.reduce((sum, pid) => sum + cpuSeconds(pid), 0);
  const slice = async (sliceMs: number): Promise<Sample> => {
    if (!hasProc) return publishLoop(publish, inFlight, sliceMs);
    const serverBefore = readServerSeconds();
    const clientBefore = process.cpuUsage();
    const sample = await publishLoop(publish, inFlight, sliceMs);
    const { user, system } = process.cpuUsage(clientBefore);
    return { ...sample, cpu: { server: readServerSeconds() - serverBefore, client: (user + system) / 1e6 } };
  };
  return { name, slice };
}

/** Replaces each sample's wall time with one side's CPU time. */
function toCpuRounds({ rounds, failures }: Finished, side: 'server' | 'client'): Finished {
  const cpuRounds = rounds.map((round) => {
    const samples = new Map<string, Sample>();
    for (const [name, { count, cpu }] of round.samples) {
      if (cpu !== undefined) samples.set(name, { count, seconds: cpu[side] });
    }
    return { ...round, samples };
  });
  return { rounds: cpuRounds, failures };
}

/** Builds the rows that go below a comparison of rates. A ratio below 1 means that the hub's side uses less. */
export function cpuRows(finished: Finished, wanted: number, spec: ComparisonSpec, serverGoal?: Goal): Row[] {
  const { group, ours, other } = spec;
  const rows: Row[] = [];
  for (const side of ['server', 'client'] as const) {
    const goal = side === 'server' ? serverGoal : undefined;
    const name = `… ${side} CPU per entry`;
    const cpuSpec = { group, name, ours, other, unit: 'µs', durability: '', ...(goal && { goal }) };
    const row = comparisonRow(toCpuRounds(finished, side), wanted, { ...cpuSpec, measure: 'time' });
    if (row.ours !== undefined && row.other !== undefined)
      rows.push({ ...row, ours: 1e6 / row.ours, other: 1e6 / row.other });
    else
      rows.push(
        missingRow({ group, name: cpuSpec.name, against: other, note: 'it needs /proc, and a server process' }),
      );
  }
  return rows;
}
