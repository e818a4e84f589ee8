/** Tracks the shared and queued versions of a project's entries and rules. */

import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { isRevisionId } from '../../model/context-files/model';
import { isAdoptionEntry } from '../../model/entry/adoption-id';
import { formatEntryName } from '../../model/entry/entry-name';
import { isRuleEntryId, getRuleEntryId } from '../../model/entry/rule-id';
import { getFirstNumber } from '../../model/entry/shared-versions';
import { buildVersionChains } from '../../model/entry/version-chains';
import type { HubFolder } from '../state/hub-folder';
import { Outbox } from './outbox';
import { readLedger, type SharedRecord } from './share-ledger';

/** A shared or queued version. A queued version has no sequence number yet. */
export type EntryVersion = Omit<SharedRecord, 'sequence'> & Partial<Pick<SharedRecord, 'sequence'>>;

/** Each entry's versions, oldest first, indexed by the ID of every version. */
export type VersionIndex = ReadonlyMap<string, readonly EntryVersion[]>;

export async function readQueuedVersions(folder: HubFolder): Promise<EntryVersion[]> {
  const pendingEntries = await new Outbox(folder).listPending();
  return pendingEntries.map((entry) => {
    const { id, type, supersedes } = entry;
    return { id, type, supersedes, sha256: sha256Hex(entry.content), entry };
  });
}

/** A queued version takes the place of a shared one with the same ID. */
export function buildVersionIndex(shared: readonly SharedRecord[], queued: readonly EntryVersion[]): VersionIndex {
  const versions = new Map<string, EntryVersion>();
  for (const version of shared.toSorted((a, b) => a.sequence - b.sequence)) versions.set(version.id, version);
  for (const version of queued) versions.set(version.id, version);
  return buildVersionChains(versions.values());
}

export async function readVersions(folder: HubFolder): Promise<VersionIndex> {
  const ledger = await readLedger(folder);
  return buildVersionIndex([...ledger.values()], await readQueuedVersions(folder));
}

/** @throws HubError if {@link readVersions} would. This is faster, because it verifies no line of the ledger. */
export async function assertVersionsReadable(folder: HubFolder): Promise<void> {
  await readRegularFile(folder.ledger.file);
  await readQueuedVersions(folder);
}

type VersionLink = Pick<EntryVersion, 'id' | 'supersedes'>;

/**
 * Returns all versions of a version's entry. A rejected version isn't in the index, so its predecessor is tried too.
 */
const findChain = ({ id, supersedes }: VersionLink, index: VersionIndex): readonly EntryVersion[] =>
  index.get(id) ?? index.get(supersedes ?? id) ?? [];

/** Returns the ID that a version's entry has in its file. */
export const findEntryId = (version: VersionLink, index: VersionIndex): string =>
  getRuleEntryId(version.id) ?? findChain(version, index)[0]?.id ?? version.id;

/**
 * Names a version's entry by its number.
 * @param fallback names an entry that isn't shared. The default is safe even if the title is a secret.
 */
export function nameVersion(version: VersionLink, index: VersionIndex, fallback = findEntryId(version, index)): string {
  return formatEntryName({ number: getFirstNumber(findChain(version, index)) }, fallback);
}

/** Names a version at the start of a log line, without reading the other versions. `ctx status` gives its number. */
export function describeVersion({ id, supersedes = id }: VersionLink): string {
  if (!isRevisionId(id)) return `Entry ${id}`;
  return isRevisionId(supersedes) ? 'An edit' : `An edit of entry ${supersedes}`;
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
