/**
 * A hub never changes an entry: the new version is another entry, which names the old one in `supersedes`. The log keeps
 * both, and readers show the newest. A project can supersede only its own entries, so nobody can hide those of another
 * project. Pure.
 */

interface Version {
  readonly id: string;
  readonly supersedes?: string | undefined;
}

/**
 * Finds all versions of each entry. The last one counts, even if two people have changed the same one.
 * @param versions of one project, in the order of the log
 * @returns by the id of any version, also of one that is only named
 */
export function buildVersionChains<V extends Version>(versions: Iterable<V>): ReadonlyMap<string, readonly V[]> {
  const chains = new Map<string, V[]>();
  const ordered = [...versions];
  for (const version of ordered) {
    const { id, supersedes = id } = version;
    const [chain = [], later = chain] = [chains.get(supersedes), chains.get(id)].filter((each) => each !== undefined);
    // After a restore, a version can arrive after its successor, and then joins two chains.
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
 * @param newestFirst the items to choose from
 * @param room total size of the items that may stay
 * @returns the items that stay: the newest of each project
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
