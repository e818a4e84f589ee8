/**
 * Links the versions of an entry. Entries are immutable, so an edit is a new entry whose `supersedes` field points to
 * the old one. The log retains every version, but only the newest is displayed. A project can supersede only its own
 * entries, so it can't hide another project's entries. No I/O.
 */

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
  const ordered = [...versions];
  for (const version of ordered) {
    const { id, supersedes = id } = version;
    const [chain = [], later = chain] = [chains.get(supersedes), chains.get(id)].filter((each) => each !== undefined);
    // After a restore, a version can arrive after its successor and connect two chains.
    if (later !== chain) {
      chain.push(...later);
      chain.sort((a, b) => ordered.indexOf(a) - ordered.indexOf(b));
      for (const each of later) chains.set(each.id, chain).set(each.supersedes ?? each.id, chain);
    }
    chain.push(version);
    chains.set(supersedes, chain).set(id, chain);
  }
  return chains;
}

/**
 * Selects the newest items from each project, dividing the available space fairly between projects.
 * @param newestFirst the items to choose from
 * @param room the maximum total size of the selected items
 */
export function selectFairShare<T extends { readonly origin: string }>(
  newestFirst: readonly T[],
  room: number,
  sizeOf: (item: T) => number = () => 1,
): ReadonlySet<T> {
  const taken = new Map<string, number>();
  const turns = newestFirst.map((item) => {
    const turn = (taken.get(item.origin) ?? 0) + sizeOf(item);
    taken.set(item.origin, turn);
    return { item, turn };
  });
  const kept = new Set<T>();
  let left = room;
  for (const { item } of turns.toSorted((a, b) => a.turn - b.turn)) {
    left -= sizeOf(item);
    if (left < 0) break;
    kept.add(item);
  }
  return kept;
}
