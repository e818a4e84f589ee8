/**
 * Cluster configurations, membership changes and quorum calculations. In this folder, "thesis" means Diego Ongaro's
 * "Consensus: Bridging Theory and Practice". This file follows its chapter 4.
 */

/** A node ID. IDs start at 1. */
export type NodeId = number;

/** The cluster membership. All lists are sorted and have no duplicates. */
export interface Configuration {
  readonly voters: readonly NodeId[];
  /** Nodes that receive the log but don't vote (thesis §4.2.1). */
  readonly learners: readonly NodeId[];
}

/** A single-server change, which guarantees that old and new majorities overlap (thesis §4.1, figure 4.3). */
export interface ConfigurationChange {
  readonly kind: 'add-voter' | 'add-learner' | 'remove';
  readonly node: NodeId;
  /** Application data, such as the server's address. */
  readonly context?: Uint8Array;
}

export const EMPTY_CONFIGURATION: Configuration = { voters: [], learners: [] };

const sortIds = (...ids: readonly NodeId[]): readonly NodeId[] => ids.toSorted((a, b) => a - b);

/** All servers that receive the log. */
export const allMembers = ({ voters, learners }: Configuration): readonly NodeId[] => sortIds(...voters, ...learners);

/**
 * @returns the configuration after a committed change
 * @throws if no voter would be left
 */
export function applyConfigurationChange(
  configuration: Configuration,
  { kind, node }: ConfigurationChange,
): Configuration {
  const updateIds = (ids: readonly NodeId[], shouldInclude: boolean): readonly NodeId[] => {
    const otherIds = ids.filter((id) => id !== node);
    return shouldInclude ? sortIds(...otherIds, node) : sortIds(...otherIds);
  };

  const voters = updateIds(configuration.voters, kind === 'add-voter');
  if (voters.length === 0) throw new Error('removed all voters');
  return { ...configuration, voters, learners: updateIds(configuration.learners, kind === 'add-learner') };
}

export type VoteResult = 'won' | 'lost' | 'pending';

const getMajority = (size: number): number => Math.floor(size / 2) + 1;

/** Returns the highest index that a majority has acknowledged (thesis §3.5), or Infinity if there are no voters. */
export function quorumIndex({ voters }: Configuration, getMatchIndex: (id: NodeId) => number): number {
  const matchIndexes = voters.map(getMatchIndex).sort((a, b) => b - a);
  return matchIndexes[getMajority(voters.length) - 1] ?? Infinity;
}

export function quorumVote({ voters }: Configuration, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const grantedCount = voters.filter((id) => votes.get(id) === true).length;
  const missingCount = voters.filter((id) => !votes.has(id)).length;
  const majority = voters.length === 0 ? 0 : getMajority(voters.length);
  if (grantedCount >= majority) return 'won';
  return grantedCount + missingCount >= majority ? 'pending' : 'lost';
}
