/**
 * Recognizes retracted text that a folder got only through Git. The folder knows only that version's ID, which is
 * derived from its text and from the ID of the version before it.
 *
 * Such a version is "unseen": the hub withheld it before this folder could receive it. To test a text, the functions
 * here derive the ID that the text would have, and look for that among the unseen IDs.
 */

import { sha256Hex } from '../../machine/files/sha256';
import type { EntryType } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { isPlaceholder } from '../../model/entry/shared-versions';
import { listPossibleIds } from './build-version';
import type { EntryVersion } from './entry-versions';
import { createWithheldRecord } from './share-ledger';

interface VersionedEntry {
  readonly id: string;
  readonly type: EntryType;
  /** Oldest first. */
  readonly versions: readonly EntryVersion[];
}

export interface Unseen {
  readonly ids: ReadonlySet<string>;
  readonly salts: Salts;
}

/**
 * Lists the IDs of withheld versions that this folder never received, and can't connect to any entry. The ledger has a
 * placeholder with the sequence number 0 for each.
 */
export function findUnseen(chains: Iterable<readonly EntryVersion[]>, salts: Salts): Unseen {
  const placeholders = [...chains]
    .filter(([first]) => first?.sequence === 0)
    .flat()
    .filter(({ sequence }) => sequence === 0);
  return { ids: new Set(placeholders.map(({ id }) => id)), salts };
}

/**
 * Returns an entry's versions. If `content` is the text of a retracted version that this folder never received, that
 * version is included. It is found by deriving the ID that the text would have after each possible predecessor.
 */
export function recognizeUnseenVersion(
  { id, type, versions }: VersionedEntry,
  content: string,
  { ids: unseenIds, salts }: Unseen,
): readonly EntryVersion[] {
  if (versions.length < 2) return versions;
  const candidateIds = new Set([...unseenIds, ...versions.filter(isPlaceholder).map((old) => old.id)]);
  if (candidateIds.size === 0) return versions;

  const parentIds = [...versions.slice(0, -1).map((version) => version.id), ...unseenIds];
  for (const supersedes of parentIds) {
    const possibleIds = listPossibleIds({ id, type, content }, supersedes, salts);
    const unseenId = possibleIds.find((possibleId) => candidateIds.has(possibleId));
    if (unseenId === undefined) continue;

    const recognized = { ...createWithheldRecord(unseenId), type, sha256: sha256Hex(content), supersedes };
    const index = versions.findIndex((version) => version.id === unseenId);
    return index === -1 ? versions.toSpliced(-1, 0, recognized) : versions.with(index, recognized);
  }
  return versions;
}

/**
 * Returns an entry's versions, including the unseen ones that a branch has had.
 * @param committedTexts the entry's text in each commit, newest first
 */
export function recognizeCommittedVersions(
  entry: VersionedEntry,
  committedTexts: readonly string[],
  unseen: Unseen,
): readonly EntryVersion[] {
  let { versions } = entry;
  for (const text of new Set(committedTexts.toReversed()))
    versions = recognizeUnseenVersion({ ...entry, versions }, text, unseen);
  return versions;
}

/**
 * Whether a branch has had an unseen version that came after the last of these versions.
 * @param committedTexts the entry's text in each commit, newest first
 */
export function hasUnseenSuccessor(
  { id, type, versions }: VersionedEntry,
  committedTexts: readonly string[],
  { ids: unseenIds, salts }: Unseen,
): boolean {
  const base = versions.at(-1);
  const texts = [...new Set(committedTexts)];
  const isUnseen = (content: string, parentId: string): boolean =>
    listPossibleIds({ id, type, content }, parentId, salts).some((possibleId) => unseenIds.has(possibleId));
  if (texts.some((text) => isUnseen(text, base?.id ?? id))) return true;

  // After several unseen versions, only the last one may have been committed. Then only the commits show the order.
  const baseIndex = texts.findIndex((text) => sha256Hex(text) === base?.sha256);
  const laterTexts = baseIndex === -1 ? [] : texts.slice(0, baseIndex);
  return laterTexts.some((text) => [...unseenIds].some((parentId) => isUnseen(text, parentId)));
}
