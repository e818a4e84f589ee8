/**
 * Recognizes retracted text that a folder got only through Git. The folder knows that version's ID, which is derived
 * from its text and from the version before it. No I/O.
 */

import { sha256Hex } from '../../machine/files/sha256';
import { deriveVersionId } from '../outbox/build-version';
import type { EntryVersion } from '../outbox/entry-versions';
import { createWithheldRecord } from '../outbox/share-ledger';
import { listForms } from '../project/legacy-text';
import type { ItemFacts } from './project-item';

/**
 * Returns an item's versions. If the item has the text of an earlier version that this folder never received, they
 * include that version, as they would if the folder had received it.
 * @param unseenIds see `listUnseenIds`
 */
export function recognizeUnseenVersion(item: ItemFacts, unseenIds: ReadonlySet<string>): readonly EntryVersion[] {
  const { id, type, content, versions } = item;
  // A placeholder has no hash.
  const placeholderIds = new Set(versions.flatMap((version) => (version.sha256 === '' ? version.id : [])));
  if (content === undefined || unseenIds.size + placeholderIds.size === 0) return versions;
  for (const text of listForms({ ...item, content }))
    for (const [index, base] of versions.slice(0, -1).entries()) {
      const versionId = deriveVersionId({ id, type, content: text }, base.id);
      if (!unseenIds.has(versionId) && !placeholderIds.has(versionId)) continue;
      const recognized = { ...createWithheldRecord(versionId), type, sha256: sha256Hex(text), supersedes: base.id };
      return versions.filter((version) => version.id !== versionId).toSpliced(index + 1, 0, recognized);
    }
  return versions;
}
