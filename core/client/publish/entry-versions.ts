/** Which versions of an own entry the hub has or will get, and how to send the entry as it is now. */
import { isDerivedId, deriveRevisionId } from '../../markdown/model';
import type { PublishedEntry } from '../../entry/entry';
import { HubError } from '../../base/errors';
import type { HubFolder } from '../state/hub-folder';
import { Outbox } from './outbox';
import { sha256Hex, sha256 } from '../../machine/files/sha256';
import { buildVersionChains } from '../../entry/version-chains';
import { readLedger, type SharedRecord } from './share-ledger';

/** The sequence is absent while it waits. */
export type EntryVersion = Omit<SharedRecord, 'sequence'> & Partial<Pick<SharedRecord, 'sequence'>>;

/** All versions of each entry, by the id of any of them; the newest is the last. */
export type VersionIndex = ReadonlyMap<string, readonly EntryVersion[]>;

export async function readVersions(folder: HubFolder): Promise<VersionIndex> {
  const shared = [...(await readLedger(folder)).values()].sort((a, b) => a.sequence - b.sequence);
  const versions = new Map<string, EntryVersion>(shared.map((record) => [record.id, record]));
  for (const entry of await new Outbox(folder).pending()) {
    const { id, type, supersedes } = entry;
    versions.set(id, { id, type, supersedes, sha256: sha256Hex(entry.content), entry });
  }
  return buildVersionChains(versions.values());
}

/** What was taken back is never sent again, whatever is newer. */
export const wasRetracted = (chain: readonly EntryVersion[], sha256: string): boolean =>
  chain.some((version) => version.redacted === true && version.sha256 === sha256);

/** Equal derived ids only show that the headings are equal, and a colleague's version may be newer than our file. */
function isUnsure(newest: EntryVersion, entry: PublishedEntry): boolean {
  const isSeenOnly = newest.entry === undefined && newest.redacted !== true;
  return isSeenOnly && (isDerivedId(newest.id) || newest.id !== entry.id);
}

/** What to do about a text that is not based on the newest version. */
export const formatOverwriteAdvice = (id: string): string =>
  `Merge or rebase to get the newer version, then run "ctx publish --changed". To overwrite it for all readers: ctx publish --id ${id} --replace`;

/** As it was sent or, if it has changed, as a newer version. @param replace even a text of another machine */
export function toVersionedEntry(entry: PublishedEntry, versions: VersionIndex, replace: boolean): PublishedEntry {
  const chain = versions.get(entry.id) ?? [];
  const newest = chain.at(-1);
  if (newest === undefined) return entry;
  const { id, supersedes } = newest;
  const hash = sha256Hex(entry.content);
  if (wasRetracted(chain, hash))
    throw new HubError('invalid', 'This text was taken back.', { advice: 'Change it to share it again.' });
  if (!replace && newest.sha256 === '') {
    const next = `If yours is another one: "ctx connection publish --id ${entry.id} --replace".`;
    throw new HubError('id_conflict', `A text of entry ${entry.id} was taken back, so yours was not sent. ${next}`);
  }
  if (newest.sha256 === hash && newest.type === entry.type) {
    // Exactly as it was sent, so that the hub recognizes it.
    return newest.entry ?? { ...entry, id, ...(supersedes === undefined ? {} : { supersedes }) };
  }
  if (!replace && isUnsure(newest, entry)) {
    // Two people have different texts of one entry, and this machine sent neither. Only a person can choose.
    const what = `Another machine of this project has shared entry ${entry.id} with different text, so yours was not sent.`;
    throw new HubError('id_conflict', what, { advice: formatOverwriteAdvice(entry.id) });
  }
  const { type, content } = entry;
  // A new clone never hears of versions that were taken back, but it has the id that is in the file.
  const before = newest.redacted === true ? entry.id : id;
  const revision = deriveRevisionId({ supersedes: before, type, content }, sha256);
  // The hub refuses a text from before the retraction of an earlier one, of which this machine may not know yet.
  return { ...entry, id: revision, supersedes: before, timestamp: new Date().toISOString() };
}
