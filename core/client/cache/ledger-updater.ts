/** Keeps the ledger in step with the project's entries on the hub, including those that other machines shared. */

import type { Retraction } from '../../machine/cache-db/entry-cache';
import type { StoredEntry } from '../../model/entry/entry';
import { isPlaceholder } from '../../model/entry/shared-versions';
import type { WithheldVersion } from '../../model/entry/version-chains';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import { applyRetraction } from '../outbox/apply-retraction';
import { listPossibleIds } from '../outbox/build-version';
import type { Outbox } from '../outbox/outbox';
import { createWithheldRecord, isRetracted, readLedger } from '../outbox/share-ledger';
import { readSalts } from '../state/connection-file';

export class LedgerUpdater {
  /** The IDs of the entries that are already in the ledger. */
  readonly recordedIds = new Set<string>();
  private readonly erasedIds = new Set<string>();

  constructor(private readonly outbox: Outbox) {}

  async load(): Promise<void> {
    for (const record of (await this.outbox.compact()).values()) {
      // The entry that a placeholder stands for may still arrive.
      if (!isPlaceholder(record)) this.recordedIds.add(record.id);
      if (isRetracted(record)) this.erasedIds.add(record.id);
    }
  }

  async recordEntries(projectEntries: readonly StoredEntry[]): Promise<void> {
    const newEntries = projectEntries.filter(({ id }) => !this.recordedIds.has(id));
    await this.outbox.recordSeen(newEntries);
    for (const { id } of newEntries) this.recordedIds.add(id);
  }

  /**
   * Records entries that another folder has received into the shared cache. The cache links an entry past its retracted
   * predecessors, so the real parent is restored here, by finding the ID from which the entry's own was derived. The
   * hub recognizes a resent version only with that parent.
   */
  async recordCachedEntries(projectEntries: readonly StoredEntry[], retractions: readonly Retraction[]): Promise<void> {
    const retractedIds = retractions.flatMap(({ ids }) => ids);
    const salts = retractedIds.length === 0 ? [] : await readSalts(this.outbox.folder);
    const parents: WithheldVersion[] = [];
    const entries = projectEntries.map((entry) => {
      const { origin, type, sequence, supersedes } = entry;
      if (supersedes === undefined || retractedIds.length === 0) return entry;
      const id = [supersedes, ...retractedIds].find((parentId) =>
        listPossibleIds(entry, parentId, salts).includes(entry.id),
      );
      if (id === undefined || id === supersedes) return entry;
      // The parent's sequence number is unknown. Reusing the entry's keeps the parent before it.
      parents.push({ origin, type, id, sequence, supersedes });
      return { ...entry, supersedes: id };
    });
    await this.recordWithheldVersions(parents);
    await this.recordEntries(entries);
  }

  /** Records versions that this folder never received, so that the versions around them form one chain. */
  async recordWithheldVersions(projectVersions: readonly WithheldVersion[]): Promise<void> {
    const records = projectVersions
      .filter(({ id, supersedes }) => !this.recordedIds.has(id) && supersedes !== id)
      .map(({ id, type, sequence, supersedes }) => ({ ...createWithheldRecord(id), type, sequence, supersedes }));
    await this.outbox.recordRetracted(records);
  }

  /** Applies marks that have just arrived for the project's entries. */
  async applyMarks(projectMarks: readonly SequencedMark[]): Promise<void> {
    for (const { kind, ids } of projectMarks) if (kind === 'redacted' && ids.length > 0) await this.erase(ids);
    await this.outbox.recordWithheld(projectMarks.filter(({ kind }) => kind === 'hidden'));
  }

  /** Applies the cached retractions of the project's entries, which another process may have received. */
  async applyRetractions(projectRetractions: readonly Retraction[]): Promise<void> {
    const ids = projectRetractions.flatMap((retraction) => retraction.ids).filter((id) => !this.erasedIds.has(id));
    if (ids.length > 0) await this.erase(ids);
    for (const id of ids) this.erasedIds.add(id);
  }

  /**
   * Applies a restored hub's retractions that this folder has missed. That has to come before the ledger is cleared,
   * because only the ledger has the hashes of those texts.
   */
  async applyMissedRetractions(retractedIds: ReadonlySet<string>): Promise<void> {
    const ledger = await readLedger(this.outbox.folder);
    const ids = [...retractedIds].filter((id) => ledger.has(id) && !isRetracted(ledger.get(id)));
    if (ids.length > 0) await this.erase(ids);
  }

  private async erase(ids: readonly string[]): Promise<void> {
    for (const { error } of await applyRetraction(this.outbox, ids)) this.outbox.options.onNotice?.(error.message);
  }
}
