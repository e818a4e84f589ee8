/**
 * Links the versions of an entry. Entries are immutable, so an edit is a new entry whose `supersedes` field points to
 * the old one. The log retains every version, but only the newest is displayed. A project can supersede only its own
 * entries, so it can't hide another project's entries.
 */

import { entryKey, type StoredEntry } from './entry';

interface Version {
  readonly id: string;
  readonly supersedes?: string | undefined;
}

/**
 * Groups versions into chains. The last version in the log wins, even if two users edited the same earlier version.
 * @param versions one project's versions, in log order
 * @returns the chains, keyed by every version ID, including IDs that appear only in `supersedes`
 */
export function buildVersionChains<V extends Version>(versions: Iterable<V>): ReadonlyMap<string, readonly V[]> {
  const chains = new Map<string, V[]>();
  const positions = new Map<V, number>();
  for (const version of versions) {
    positions.set(version, positions.size);
    const { id, supersedes = id } = version;
    // Join the predecessor's chain, or else one that a successor has already started, or else start a new one.
    const chain = chains.get(supersedes) ?? chains.get(id) ?? [];
    const laterChain = chains.get(id) ?? chain;
    // After a restore, a version can arrive after its successor and connect two chains.
    if (laterChain !== chain) {
      chain.push(...laterChain);
      chain.sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0));
      for (const laterVersion of laterChain)
        chains.set(laterVersion.id, chain).set(laterVersion.supersedes ?? laterVersion.id, chain);
    }
    chain.push(version);
    chains.set(supersedes, chain).set(id, chain);
  }
  return chains;
}

/** A hidden or redacted version that a later one supersedes. */
export interface WithheldVersion extends Pick<StoredEntry, 'origin' | 'type' | 'id' | 'sequence'> {
  /** The nearest earlier version that readers receive, or else the first version. */
  readonly supersedes: string;
  /** Set if that is the first version, and is hidden. It may be this one itself. */
  readonly first?: StoredEntry['first'];
}

/** Links each entry that supersedes a withheld version to the version before that one. */
export function skipWithheldVersions(
  entries: readonly StoredEntry[],
  withheldVersions: readonly WithheldVersion[],
): StoredEntry[] {
  const withheldByKey = new Map(withheldVersions.map((version) => [entryKey(version), version]));
  return entries.map((entry) => {
    const { origin, supersedes: id } = entry;
    const parent = id === undefined ? undefined : withheldByKey.get(entryKey({ origin, id }));
    if (parent === undefined) return entry;
    return { ...entry, supersedes: parent.supersedes, ...(parent.first && { first: parent.first }) };
  });
}

/**
 * Selects the newest items from each project, dividing the available space fairly between projects.
 * @param items the items to choose from
 * @param maxTotalSize the maximum total size of the selected items
 */
export function selectFairShare<T extends { readonly origin: string }>(
  items: readonly T[],
  maxTotalSize: number,
  getSize: (item: T) => number = () => 1,
): ReadonlySet<T> {
  const sizeByProject = new Map<string, number>();
  const rankedItems = items.map((item) => {
    const cumulativeSize = (sizeByProject.get(item.origin) ?? 0) + getSize(item);
    sizeByProject.set(item.origin, cumulativeSize);
    return { item, cumulativeSize };
  });
  const selectedItems = new Set<T>();
  let remainingSize = maxTotalSize;
  for (const { item } of rankedItems.toSorted((a, b) => a.cumulativeSize - b.cumulativeSize)) {
    remainingSize -= getSize(item);
    if (remainingSize < 0) break;
    selectedItems.add(item);
  }
  return selectedItems;
}
