/** Cluster configurations, membership changes and quorum calculations (thesis chapter 4). */

/** A node ID. IDs start at 1. */
export type NodeId = number;

/** The cluster membership. All lists are sorted and have no duplicates. */
export interface Configuration {
  readonly voters: readonly NodeId[];
  /** Nodes that receive the log but don't vote (thesis §4.2.1). */
  readonly learners: readonly NodeId[];
  // We don't use joint consensus (thesis §4.3), but ctx 0.1.0 requires these fields in `meta.json` and snapshots.
  readonly outgoing: readonly [];
  readonly learnersNext: readonly [];
  readonly autoLeave: false;
}

/** A single-server change, which guarantees that old and new majorities overlap (thesis §4.1, figure 4.3). */
export interface ConfigurationChange {
  readonly kind: 'add-voter' | 'add-learner' | 'remove';
  readonly node: NodeId;
  /** Application data, such as the server's address. */
  readonly context?: Uint8Array;
}

export const EMPTY_CONFIGURATION: Configuration = {
  voters: [],
  outgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

const sorted = (...ids: readonly NodeId[]): readonly NodeId[] => ids.toSorted((a, b) => a - b);

/** All servers that receive the log. */
export const allMembers = ({ voters, learners }: Configuration): readonly NodeId[] => sorted(...voters, ...learners);

/** @returns the configuration after a committed change @throws if no voter would be left */
export function applyConfigurationChange(before: Configuration, { kind, node }: ConfigurationChange): Configuration {
  const after = (ids: readonly NodeId[], joins: boolean): readonly NodeId[] =>
    sorted(...ids.filter((id) => id !== node), ...(joins ? [node] : []));
  const voters = after(before.voters, kind === 'add-voter');
  if (voters.length === 0) throw new Error('removed all voters');
  return { ...before, voters, learners: after(before.learners, kind === 'add-learner') };
}

export type VoteResult = 'won' | 'lost' | 'pending';

const majorityOf = (size: number): number => Math.floor(size / 2) + 1;

/** Returns the highest index that a majority has acknowledged (thesis §3.5), or Infinity if there are no voters. */
export function quorumIndex({ voters }: Configuration, acknowledged: (id: NodeId) => number): number {
  const descending = voters.map(acknowledged).sort((a, b) => b - a);
  return descending[majorityOf(voters.length) - 1] ?? Infinity;
}

export function quorumVote({ voters }: Configuration, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const granted = voters.filter((id) => votes.get(id) === true).length;
  const missing = voters.filter((id) => !votes.has(id)).length;
  const needed = voters.length === 0 ? 0 : majorityOf(voters.length);
  if (granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}
