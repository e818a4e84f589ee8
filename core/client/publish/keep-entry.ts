/** Keeps an entry that was never merged. For the CLI and the editor. */
import { HubError } from '../../base/errors';
import type { PublishedEntry } from '../../entry/entry';
import { getRuleEntryId, toRuleVersionId } from '../../entry/rule-id';
import { sha256, sha256Hex } from '../../machine/files/sha256';
import { deriveRevisionId } from '../../markdown/model';
import { SharedTexts } from '../changes/shared-texts';
import { VIA_NO_FILE } from '../history/provenance';
import { readVersions } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';

/**
 * Builds a version that repeats the newest one, and says that it has no file. No clone then waits for it to be merged.
 * The text stays the same, so it still matches if its branch is merged after all.
 * @throws HubError `id_conflict` if this machine lacks the newest version
 */
export async function planKeeping(folder: HubFolder, id: string): Promise<PublishedEntry> {
  const versions = (await readVersions(folder)).get(id) ?? [];
  const newest = versions.at(-1);
  const text = newest && (await SharedTexts.load(folder, [newest])).get(newest);
  if (text === undefined) {
    const advice = 'Run "ctx sync", then try again.';
    throw new HubError('id_conflict', `This machine doesn't have the newest version of entry ${id}.`, { advice });
  }
  const revision = { supersedes: text.id, type: text.type, content: text.content };
  const ruleId = getRuleEntryId(text.id);
  const newId =
    ruleId === undefined
      ? deriveRevisionId(revision, sha256)
      : toRuleVersionId(ruleId, text.id, text.content, sha256Hex);
  // Keep the text's own time. The hub then rejects it if the entry was retracted since this machine last synced.
  return { ...revision, id: newId, timestamp: text.timestamp, meta: { via: VIA_NO_FILE } };
}
