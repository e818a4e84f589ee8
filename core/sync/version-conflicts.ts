/** Detects conflicts between queued versions and versions on the hub. On the hub, the last version to arrive wins. */

import type { PublishedEntry } from '../entry/entry';
import { buildVersionChains } from '../entry/version-chains';
import { isWithdrawal } from '../lifecycle/draft-ends';
import { isDraft } from '../lifecycle/lifecycle';
import { isRemoval } from '../lifecycle/verdicts';

export interface KnownVersion {
  readonly id: string;
  readonly supersedes?: string | undefined;
  readonly sequence: number;
  readonly redacted?: boolean | undefined;
}

export type HubVersion = PublishedEntry & { readonly sequence: number };

export interface VersionConflicts {
  /** Queued entries that aren't based on the hub's newest version. `rootId` is the ID of the first version. */
  readonly outdatedEntries: readonly {
    readonly entry: PublishedEntry;
    readonly newerVersion: HubVersion;
    readonly rootId: string;
  }[];
  /**
   * Queued entries that fill a gap that a hub restore left before the newest version. The newest version must be resent
   * after these entries.
   */
  readonly gaps: readonly { readonly entries: readonly PublishedEntry[]; readonly newerVersion: HubVersion }[];
}

/**
 * Finds conflicts with the hub's versions.
 * @param ledger supplies the versions that the hub withholds or that the client hasn't read yet
 */
export function findVersionConflicts(
  queuedEntries: readonly PublishedEntry[],
  hubVersions: readonly HubVersion[],
  ledger: readonly KnownVersion[],
): VersionConflicts {
  const hubVersionsById = new Map(hubVersions.map((version) => [version.id, version]));
  const ledgerById = new Map(ledger.map((version) => [version.id, version]));
  const versionsById = new Map([...ledger, ...hubVersions, ...queuedEntries].map((version) => [version.id, version]));
  const countedIds = new Set(
    [...hubVersions, ...queuedEntries].flatMap((version) => (isDraft(version) ? [] : version.id)),
  );
  const chains = buildVersionChains(versionsById.values());
  const collectAncestorIds = (id: string): ReadonlySet<string> => {
    const ids = new Set([id]);
    // The set grows during this loop.
    for (const ancestorId of ids) ids.add(versionsById.get(ancestorId)?.supersedes ?? ancestorId);
    return ids;
  };

  // The hub rejects a queued version whose ID it has with other text, but it would accept an edit of that version.
  const takenIds = new Set(
    queuedEntries.flatMap(({ id, content }) => ((hubVersionsById.get(id)?.content ?? content) === content ? [] : id)),
  );
  const outdatedById = new Map<string, VersionConflicts['outdatedEntries'][number]>();
  const gapsByChain = new Map<unknown, VersionConflicts['gaps'][number]>();
  for (const entry of queuedEntries.filter(({ id }) => !hubVersionsById.has(id))) {
    const chain = chains.get(entry.id) ?? [];
    const baseIds = collectAncestorIds(entry.id);
    // A version created after a retraction references the first version's ID, so retracted versions also count as valid
    // base versions.
    const baseSequences = chain.flatMap(({ id }) => {
      const record = ledgerById.get(id);
      const isBase = baseIds.has(id) || record?.redacted === true;
      return isBase && record !== undefined ? record.sequence : [];
    });
    const baseSequence = Math.max(0, ...baseSequences, hubVersionsById.get(entry.supersedes ?? '')?.sequence ?? 0);
    // A deletion from a branch skips the draft stage only because its sender thought that the entry had never counted.
    const isDeletion = entry.meta?.draft === undefined && isRemoval(entry.content);
    const isPromotedBase = ({ supersedes = '', content, meta }: HubVersion): boolean => {
      // Another branch's draft may have come between the two.
      const bases = [supersedes, entry.supersedes ?? '']
        .filter((id) => baseIds.has(id))
        .flatMap((id) => hubVersionsById.get(id) ?? []);
      return meta?.draft === undefined && bases.some((base) => isDraft(base) && base.content === content);
    };
    // This includes the entry itself.
    const hasCountedBase = [...baseIds].some((id) => countedIds.has(id));
    const [newerVersion] = chain
      .flatMap(({ id }) => (baseIds.has(id) ? [] : (hubVersionsById.get(id) ?? [])))
      .filter(({ sequence }) => sequence > baseSequence)
      // Making a draft count changes no text, so an edit of that draft undoes nothing.
      .filter((version) => isDeletion || !isPromotedBase(version))
      // A withdrawal has no text of its own, but after a restore, it must still follow its draft.
      .filter((version) => !isWithdrawal(version) || collectAncestorIds(version.id).has(entry.id))
      // A draft blocks neither text that counts nor an edit of such text. It does block its own resent predecessor.
      .filter((version) => !isDraft(version) || !hasCountedBase || collectAncestorIds(version.id).has(entry.id))
      .sort((a, b) => b.sequence - a.sequence);
    const outdatedParent = outdatedById.get(entry.supersedes ?? '');
    const rival = takenIds.has(entry.supersedes ?? '') ? hubVersionsById.get(entry.supersedes ?? '') : undefined;
    if (outdatedParent !== undefined) outdatedById.set(entry.id, { ...outdatedParent, entry });
    else if (rival !== undefined) outdatedById.set(entry.id, { entry, newerVersion: rival, rootId: rival.id });
    else if (newerVersion === undefined || newerVersion.content === entry.content) gapsByChain.delete(chain);
    else if (collectAncestorIds(newerVersion.id).has(entry.id))
      gapsByChain.set(chain, { entries: [...(gapsByChain.get(chain)?.entries ?? []), entry], newerVersion });
    else outdatedById.set(entry.id, { entry, newerVersion, rootId: [...baseIds].at(-1) ?? entry.id });
  }
  return { outdatedEntries: [...outdatedById.values()], gaps: [...gapsByChain.values()] };
}
