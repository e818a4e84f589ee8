/** Runs the `quorum` cases, which evaluate the `committed` and `vote` commands for a set of voters. */

import { EMPTY_CONFIGURATION, quorumIndex, quorumVote } from '../../../../hub/cluster/raft/configuration';
import { type Case, valuesOf } from './data-driven';

const RESULTS = { won: 'VoteWon', lost: 'VoteLost', pending: 'VotePending' } as const;

/** Maps values to voters in order of first appearance. `_` means unknown. */
function byVoter(ids: readonly number[], values: readonly string[]): Map<number, string> {
  const named = [...new Set(ids)];
  return new Map(
    named.flatMap((id, at): [number, string][] => {
      const value = values[at];
      return value === undefined || value === '_' ? [] : [[id, value]];
    }),
  );
}

export function runQuorumCase({ command }: Case): string[] {
  const ids = valuesOf(command, 'cfg').map(Number);
  const configuration = { ...EMPTY_CONFIGURATION, voters: ids.toSorted((a, b) => a - b) };
  if (command.name === 'vote') {
    const given = byVoter(ids, valuesOf(command, 'votes'));
    const votes = new Map([...given].map(([id, value]) => [id, value === 'y']));
    return [RESULTS[quorumVote(configuration, votes)]];
  }
  if (command.name !== 'committed') return [`unknown command: ${command.name}`];
  const indexes = new Map([...byVoter(ids, valuesOf(command, 'idx'))].map(([id, value]) => [id, Number(value)]));
  const index = quorumIndex(configuration, (id) => indexes.get(id) ?? 0);
  const shown = index === Infinity ? '∞' : String(index);
  if (ids.length === 0) return [`<empty majority quorum>${shown}`];
  return [...plot(configuration.voters, indexes), shown];
}

/** Draws a bar for each voter. A bar's length is the number of voters with a lower index. */
function plot(ids: readonly number[], indexes: ReadonlyMap<number, number>): string[] {
  const width = ids.length;
  const indexOf = (id: number): number => indexes.get(id) ?? 0;
  const lines = ids.map((id) => {
    const lower = ids.filter((other) => indexOf(other) < indexOf(id)).length;
    const bar = indexes.has(id) ? `${'x'.repeat(lower)}>${' '.repeat(width - lower)}` : `?${' '.repeat(width)}`;
    return `${bar} ${String(indexOf(id)).padStart(5)}    (id=${id})`;
  });
  return [`${' '.repeat(width)}    idx`, ...lines];
}
