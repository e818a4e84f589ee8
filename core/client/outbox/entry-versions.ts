/** Tracks the shared and queued versions of a project's entries and rules. */

import { isAdoptionEntry } from '../../entry/adoption-id';
import { isRuleEntryId } from '../../entry/rule-id';
import { buildVersionChains } from '../../entry/version-chains';
import { sha256Hex } from '../../machine/files/sha256';
import type { HubFolder } from '../state/hub-folder';
import { Outbox } from './outbox';
import { readLedger, type SharedRecord } from './share-ledger';

/** A shared or queued version. A queued version has no sequence number yet. */
export type EntryVersion = Omit<SharedRecord, 'sequence'> & Partial<Pick<SharedRecord, 'sequence'>>;

/** Each entry's versions, oldest first, indexed by the ID of every version. */
export type VersionIndex = ReadonlyMap<string, readonly EntryVersion[]>;

export async function readVersions(folder: HubFolder): Promise<VersionIndex> {
  const sharedRecords = [...(await readLedger(folder)).values()].sort((a, b) => a.sequence - b.sequence);
  const versions = new Map<string, EntryVersion>(sharedRecords.map((record) => [record.id, record]));
  for (const entry of await new Outbox(folder).listPending()) {
    const { id, type, supersedes } = entry;
    versions.set(id, { id, type, supersedes, sha256: sha256Hex(entry.content), entry });
  }
  return buildVersionChains(versions.values());
}

/** Whether a version is a rule or an adoption report. These come from rule files instead of entry files. */
export const comesFromRuleFiles = (version: Pick<EntryVersion, 'id' | 'supersedes'>): boolean =>
  isRuleEntryId(version.id) || isAdoptionEntry(version);

/**
 * Returns advice for a user whose text isn't based on the newest version.
 * @param fetchCommand set if the clone lacks history, which may be the only reason
 */
export function formatOverwriteAdvice(id: string, fetchCommand?: string): string {
  const advice = `Merge or rebase to get the newer version, then run "ctx share --changed". To overwrite it for all readers: ctx share --id ${id} --replace`;
  return fetchCommand === undefined
    ? advice
    : `This clone lacks history that may show otherwise. To fetch it, run "${fetchCommand}". ${advice}`;
}
