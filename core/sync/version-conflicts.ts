/**
 * Detects conflicts between queued versions and versions on the hub. On the hub, the last version to arrive wins. No
 * I/O.
 */
import type { PublishedEntry } from '../entry/entry';
import { buildVersionChains } from '../entry/version-chains';

export interface KnownVersion {
  readonly id: string;
  readonly supersedes?: string | undefined;
  readonly sequence: number;
  readonly redacted?: boolean | undefined;
}

export type HubVersion = PublishedEntry & { readonly sequence: number };

export interface VersionConflict {
  /** Queued entries that aren't based on the hub's newest version. `root` is the ID of the first version. */
  readonly outdated: readonly { readonly entry: PublishedEntry; readonly newer: HubVersion; readonly root: string }[];
  /**
   * Queued entries that fill a gap that a hub restore left before the newest version. The newest version must be resent
   * after these entries.
   */
  readonly gaps: readonly { readonly entries: readonly PublishedEntry[]; readonly newer: HubVersion }[];
}

/**
 * Finds conflicts with the hub's versions.
 * @param ledger supplies the versions that the hub withholds or that the client hasn't read yet
 */
export function findVersionConflicts(
  queued: readonly PublishedEntry[],
  onHub: readonly HubVersion[],
  ledger: readonly KnownVersion[],
): VersionConflict {
  const stored = new Map(onHub.map((version) => [version.id, version]));
  const recorded = new Map(ledger.map((version) => [version.id, version]));
  const all = new Map([...ledger, ...onHub, ...queued].map((version) => [version.id, version]));
  const chains = buildVersionChains(all.values());
  const ancestry = (id: string): ReadonlySet<string> => {
    const ids = new Set([id]);
    // The set grows during this loop.
    for (const each of ids) ids.add(all.get(each)?.supersedes ?? each);
    return ids;
  };

  const outdated = new Map<string, VersionConflict['outdated'][number]>();
  const gaps = new Map<unknown, VersionConflict['gaps'][number]>();
  for (const entry of queued.filter(({ id }) => !stored.has(id))) {
    const chain = chains.get(entry.id) ?? [];
    const bases = ancestry(entry.id);
    // A version created after a retraction references the first version's ID, so retracted versions also count as valid
    // base versions.
    const seen = chain.flatMap(({ id }) => {
      const record = recorded.get(id);
      const isBase = bases.has(id) || record?.redacted === true;
      return isBase && record !== undefined ? record.sequence : [];
    });
    const baseSequence = Math.max(0, ...seen, stored.get(entry.supersedes ?? '')?.sequence ?? 0);
    const [newer] = chain
      .flatMap(({ id }) => (bases.has(id) ? [] : (stored.get(id) ?? [])))
      .filter(({ sequence }) => sequence > baseSequence)
      .sort((a, b) => b.sequence - a.sequence);
    const parent = outdated.get(entry.supersedes ?? '');
    if (parent !== undefined) outdated.set(entry.id, { ...parent, entry });
    else if (newer === undefined || newer.content === entry.content) gaps.delete(chain);
    else if (ancestry(newer.id).has(entry.id))
      gaps.set(chain, { entries: [...(gaps.get(chain)?.entries ?? []), entry], newer });
    else outdated.set(entry.id, { entry, newer, root: [...bases].at(-1) ?? entry.id });
  }
  return { outdated: [...outdated.values()], gaps: [...gaps.values()] };
}
