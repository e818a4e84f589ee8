/**
 * Detects conflicts between queued versions and versions on the hub, before the outbox is sent. On the hub, the last
 * version to arrive wins. So an edit that was queued offline would silently overwrite what a teammate has shared since.
 */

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

type Link = Pick<KnownVersion, 'id' | 'supersedes'>;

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

/** What is known of the versions in the outbox, on the hub and in the ledger. */
class VersionGraph {
  readonly hubVersionsById: ReadonlyMap<string, HubVersion>;
  private readonly ledgerById: ReadonlyMap<string, KnownVersion>;
  private readonly versionsById: ReadonlyMap<string, Link>;
  private readonly chains: ReadonlyMap<string, readonly Link[]>;
  /** The versions that aren't drafts. */
  private readonly finalIds: ReadonlySet<string>;

  constructor(
    queuedEntries: readonly PublishedEntry[],
    hubVersions: readonly HubVersion[],
    ledger: readonly KnownVersion[],
  ) {
    this.hubVersionsById = new Map(hubVersions.map((version) => [version.id, version]));
    this.ledgerById = new Map(ledger.map((version) => [version.id, version]));
    this.versionsById = new Map([...ledger, ...hubVersions, ...queuedEntries].map((version) => [version.id, version]));
    this.chains = buildVersionChains(this.versionsById.values());

    const finalVersions = [...hubVersions, ...queuedEntries].filter((version) => !isDraft(version));
    this.finalIds = new Set(finalVersions.map(({ id }) => id));
  }

  /** Returns the same array for all versions of an entry. */
  getChain(id: string): readonly Link[] {
    return this.chains.get(id) ?? [];
  }

  /** Lists a version and those that it is based on, newest first. */
  collectAncestorIds(id: string): ReadonlySet<string> {
    const ids = new Set([id]);
    // Iterating over a set also visits what is added to it, so this follows the links to the first version.
    for (const ancestorId of ids) ids.add(this.versionsById.get(ancestorId)?.supersedes ?? ancestorId);
    return ids;
  }

  /** Finds the hub's newest version that a queued one isn't based on, and would therefore overwrite. */
  findNewerVersion(entry: PublishedEntry): HubVersion | undefined {
    const baseIds = this.collectAncestorIds(entry.id);
    const baseSequence = this.findBaseSequence(entry, baseIds);
    // A deletion from a branch skips the draft stage only because its sender thought that the entry had never been in
    // effect.
    const isDeletion = entry.meta?.draft === undefined && isRemoval(entry.content);
    // `baseIds` includes the entry itself, so this is also true if the entry isn't a draft.
    const hasFinalBase = [...baseIds].some((id) => this.finalIds.has(id));

    let newest: HubVersion | undefined;
    for (const { id } of this.getChain(entry.id)) {
      const version = this.hubVersionsById.get(id);
      if (version === undefined || baseIds.has(id) || version.sequence <= baseSequence) continue;
      // Promoting a draft changes no text, so an edit of that draft undoes nothing.
      if (!isDeletion && this.promotesBase(version, entry, baseIds)) continue;
      // A withdrawal has no text of its own, and a draft blocks neither text that is in effect nor an edit of such
      // text. After a restore, both must still follow their own resent predecessor.
      const isHarmless = isWithdrawal(version) || (isDraft(version) && hasFinalBase);
      if (isHarmless && !this.collectAncestorIds(id).has(entry.id)) continue;

      if (newest === undefined || version.sequence > newest.sequence) newest = version;
    }
    return newest;
  }

  /** Returns the highest sequence number among the versions that a queued entry is based on, or 0. */
  private findBaseSequence(entry: PublishedEntry, baseIds: ReadonlySet<string>): number {
    let baseSequence = this.hubVersionsById.get(entry.supersedes ?? '')?.sequence ?? 0;
    for (const { id } of this.getChain(entry.id)) {
      const ledgerVersion = this.ledgerById.get(id);
      // A version that follows a retraction references the first version's ID, so retracted versions are bases too.
      const isBase = baseIds.has(id) || ledgerVersion?.redacted === true;
      if (isBase && ledgerVersion !== undefined) baseSequence = Math.max(baseSequence, ledgerVersion.sequence);
    }
    return baseSequence;
  }

  /** Whether a version only merges or accepts a draft that the queued entry is based on, without changing its text. */
  private promotesBase(version: HubVersion, entry: PublishedEntry, baseIds: ReadonlySet<string>): boolean {
    if (version.meta?.draft !== undefined) return false;
    // Another branch's draft may have come between the two.
    return [version.supersedes ?? '', entry.supersedes ?? ''].some((id) => {
      const base = this.hubVersionsById.get(id);
      return base !== undefined && baseIds.has(id) && isDraft(base) && base.content === version.content;
    });
  }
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
  const graph = new VersionGraph(queuedEntries, hubVersions, ledger);

  // The hub rejects a queued version whose ID it has with other text, but it would accept an edit of that version.
  const sameIdVersions = new Map<string, HubVersion>();
  for (const { id, content } of queuedEntries) {
    const hubVersion = graph.hubVersionsById.get(id);
    if (hubVersion !== undefined && hubVersion.content !== content) sameIdVersions.set(id, hubVersion);
  }

  const outdatedById = new Map<string, VersionConflicts['outdatedEntries'][number]>();
  const gapsByChain = new Map<unknown, VersionConflicts['gaps'][number]>();
  for (const entry of queuedEntries) {
    if (graph.hubVersionsById.has(entry.id)) continue;
    const chain = graph.getChain(entry.id);
    const outdatedParent = outdatedById.get(entry.supersedes ?? '');
    const sameIdVersion = sameIdVersions.get(entry.supersedes ?? '');
    const newerVersion = graph.findNewerVersion(entry);

    if (outdatedParent !== undefined) {
      outdatedById.set(entry.id, { ...outdatedParent, entry });
    } else if (sameIdVersion !== undefined) {
      outdatedById.set(entry.id, { entry, newerVersion: sameIdVersion, rootId: sameIdVersion.id });
    } else if (newerVersion === undefined || newerVersion.content === entry.content) {
      gapsByChain.delete(chain);
    } else if (graph.collectAncestorIds(newerVersion.id).has(entry.id)) {
      const earlierEntries = gapsByChain.get(chain)?.entries ?? [];
      gapsByChain.set(chain, { entries: [...earlierEntries, entry], newerVersion });
    } else {
      const rootId = [...graph.collectAncestorIds(entry.id)].at(-1) ?? entry.id;
      outdatedById.set(entry.id, { entry, newerVersion, rootId });
    }
  }
  return { outdatedEntries: [...outdatedById.values()], gaps: [...gapsByChain.values()] };
}
