/** Tracks the shared and queued versions of local entries, and builds the next version to send. */
import { isDerivedId, deriveRevisionId } from '../../markdown/model';
import type { PublishedEntry } from '../../entry/entry';
import { isAdoptionEntry } from '../../entry/adoption-id';
import { isRuleEntryId } from '../../entry/rule-id';
import { HubError } from '../../base/errors';
import { VIA_NO_FILE } from '../history/provenance';
import type { HubFolder } from '../state/hub-folder';
import { Outbox } from './outbox';
import { sha256Hex, sha256 } from '../../machine/files/sha256';
import { buildVersionChains } from '../../entry/version-chains';
import { getTextAsShared } from '../project/legacy-text';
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

/** Whether this text was retracted. Retracted text is never sent again, even if newer versions exist. */
export const wasRetracted = (chain: readonly EntryVersion[], sha256: string): boolean =>
  chain.some((version) => version.redacted === true && version.sha256 === sha256);

/**
 * Whether sending this entry might overwrite a teammate's newer version. A matching derived ID proves only that two
 * entries have the same heading.
 */
function mayOverwriteTeammate(newestVersion: EntryVersion, entry: PublishedEntry): boolean {
  const isFromOtherMachine = newestVersion.entry === undefined && newestVersion.redacted !== true;
  return isFromOtherMachine && (isDerivedId(newestVersion.id) || newestVersion.id !== entry.id);
}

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

/** Whether the newest version was retracted, and is one that this folder shared. Its user knows what has to go. */
export function isOwnRetraction(chain: readonly EntryVersion[] = []): boolean {
  const { redacted, sha256, received_at: receivedAt } = chain.at(-1) ?? {};
  return redacted === true && sha256 !== '' && receivedAt === undefined;
}

/** Returns the command that shares an entry again after its retraction. */
export const formatReshareCommand = (id: string, chain: readonly EntryVersion[] | undefined): string =>
  `ctx share --id ${id}${isOwnRetraction(chain) ? '' : ' --replace'}`;

export const formatRetractionAdvice = (id: string, chain: readonly EntryVersion[] | undefined): string =>
  `If your text is safe to share, run: ${formatReshareCommand(id, chain)}`;

/**
 * Returns a version unchanged, so that the hub recognizes it as a duplicate. Another folder's version is marked, or this
 * folder would take it for its own and might undo it.
 */
export const repeatVersion = ({ id, supersedes, entry }: EntryVersion, sameText: PublishedEntry): PublishedEntry =>
  entry ?? {
    ...sameText,
    id,
    ...(supersedes === undefined ? {} : { supersedes }),
    meta: { ...sameText.meta, via: VIA_NO_FILE },
  };

/**
 * Returns the entry as it was last sent, or a new version if the entry has changed.
 * @param shouldReplace whether to overwrite a version shared by another machine
 * @param legacyContent see `TextForms`
 */
export function toVersionedEntry(
  entry: PublishedEntry,
  versions: VersionIndex,
  shouldReplace: boolean,
  legacyContent?: string,
): PublishedEntry {
  const chain = versions.get(entry.id) ?? [];
  const newestVersion = chain.at(-1);
  if (newestVersion === undefined) return entry;
  const sharedText = getTextAsShared({ content: entry.content, legacyContent }, chain);
  const contentHash = sha256Hex(sharedText);
  // A fresh clone knows only the ID of a retracted edit, which is derived from its text.
  const legacyId =
    legacyContent &&
    deriveRevisionId({ supersedes: newestVersion.id, type: entry.type, content: legacyContent }, sha256);
  if (wasRetracted(chain, contentHash) || versions.get(legacyId ?? '')?.at(-1)?.redacted === true)
    throw new HubError('invalid', 'This text was retracted.', { advice: 'Edit the entry before sharing it again.' });
  if (!shouldReplace && newestVersion.redacted === true && !isOwnRetraction(chain)) {
    const problem = `A version of entry ${entry.id} was retracted, so yours was not sent.`;
    throw new HubError('id_conflict', problem, { advice: formatRetractionAdvice(entry.id, chain) });
  }
  if (newestVersion.sha256 === contentHash && newestVersion.type === entry.type)
    return repeatVersion(newestVersion, { ...entry, content: sharedText });
  if (!shouldReplace && mayOverwriteTeammate(newestVersion, entry)) {
    // The local text differs from a version that another machine shared, so the user must decide which one to keep.
    const problem = `Another machine has shared entry ${entry.id} with different text, so yours was not sent.`;
    throw new HubError('id_conflict', problem, { advice: formatOverwriteAdvice(entry.id) });
  }
  const { type, content } = entry;
  // A fresh clone never receives retracted versions, so refer to the ID stored in the file, which every clone knows.
  const baseId = newestVersion.redacted === true ? entry.id : newestVersion.id;
  const revisionId = deriveRevisionId({ supersedes: baseId, type, content }, sha256);
  return { ...entry, id: revisionId, supersedes: baseId, timestamp: new Date().toISOString() };
}

/** Lists the withheld versions of which this folder knows only the ID. */
export const listUnseenIds = (chains: Iterable<readonly EntryVersion[]>): ReadonlySet<string> =>
  new Set(
    [...chains].flatMap((chain) =>
      (chain[0]?.sequence === 0 ? chain : []).flatMap(({ id, sequence }) => (sequence === 0 ? id : [])),
    ),
  );
