/** Deletes one of a project's own entries or rules, and retires it for its readers. For the CLI and the editor. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../base/errors';
import type { PublishedEntry } from '../../entry/entry';
import { getRuleEntryId } from '../../entry/rule-id';
import { getEntryStatus } from '../../entry/status';
import { rethrowFileError } from '../../machine/files/file-errors';
import { sha256, sha256Hex } from '../../machine/files/sha256';
import { toLf } from '../../markdown/fields';
import { setStatusField } from '../../markdown/metadata-fields';
import { deriveRevisionId } from '../../markdown/model';
import { removeEntry } from '../../markdown/remove-entry';
import { formatDeletedRuleEntry } from '../../rules/formats/rule-entry';
import { REMOVED_STATUS } from '../../review/verdicts';
import { readItemState } from '../changes/project-states';
import { resolveRuleEntry } from '../changes/rule-states';
import { isFromOwnFile, VersionHistory } from '../changes/version-base';
import { VIA_NO_FILE } from '../history/provenance';
import type { EntryVersion } from '../outbox/entry-versions';
import { readLedger } from '../outbox/share-ledger';
import { queryGit } from '../../git/query';
import { updateLocalEntry } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';
import { assertRuleUnchanged, findLocalItem, type LocalItem, selectUnchangedEntry } from './local-item';
import { isSuperseded } from './superseded-entries';
import { isQueuedFromElsewhere, withdrawDeleted } from './withdraw-queued';

export interface Deletion {
  /** Undefined if the text is already gone from the files, so that only retiring it is left. */
  readonly item: LocalItem | undefined;
  /** Whether the last commit or the index has this text, so that it can be restored. */
  readonly isInGit: boolean;
  /** Whether it is in the outbox and was never sent. Deleting it then also drops it from there. */
  readonly isQueued: boolean;
  /** The IDs by which the entries that it replaced may refer to it. */
  readonly replacementIds: readonly string[];
  /** Whether the hub has the text. Only a retraction erases it there. */
  readonly isShared: boolean;
  /** Whether readers still see it as current. See {@link planRetirement}. */
  readonly canRetire: boolean;
}

async function hasCommittedText({ file, text }: LocalItem): Promise<boolean> {
  for (const revision of ['HEAD', '']) {
    const args = ['cat-file', 'blob', `${revision}:./${path.basename(file)}`];
    const storedText = await queryGit(path.dirname(file), args).catch(() => undefined);
    if (storedText !== undefined && toLf(storedText).includes(toLf(text).trim())) return true;
  }
  return false;
}

async function isOnlyQueued(folder: HubFolder, versions: readonly EntryVersion[]): Promise<boolean> {
  const ledger = await readLedger(folder);
  return versions.length > 0 && !versions.some(({ id }) => ledger.has(id));
}

const getRuleId = (versions: readonly EntryVersion[]): string | undefined =>
  versions.map(({ id }) => getRuleEntryId(id)).find((id) => id !== undefined);

async function isCurrentOnHub(history: VersionHistory, versions: readonly EntryVersion[]): Promise<boolean> {
  const newestVersion = versions.at(-1);
  if (newestVersion === undefined || newestVersion.redacted === true) return false;
  const ruleId = getRuleId(versions);
  if (ruleId !== undefined) return newestVersion.sha256 !== sha256Hex(formatDeletedRuleEntry(ruleId));
  const content = await history.readNewestText(versions);
  return content === undefined || getEntryStatus({ type: newestVersion.type, content }) !== 'past';
}

/**
 * Finds out what deleting would do, so that the user can be asked. Changes nothing.
 * @param id the ID of any version of an entry or rule, or `rule:` and a rule's name
 * @throws HubError `bad_data` if the project neither has nor has shared it
 */
export async function planDeletion(folder: HubFolder, project: string, id: string): Promise<Deletion> {
  const { item, versions } = await findLocalItem(folder, project, id);
  if (item === undefined && versions.length === 0)
    throw new HubError('bad_data', `This project has no entry or rule with the ID ${id}.`);
  const isQueued = await isOnlyQueued(folder, versions);
  // If it was replaced in turn, the entries before it stay obsolete.
  const isLastInLine = !isSuperseded(item?.content ?? '');
  return {
    item,
    replacementIds: isLastInLine ? [item?.id ?? id, ...versions.map((version) => version.id)] : [],
    isQueued,
    isInGit: item !== undefined && (await hasCommittedText(item)),
    isShared: !isQueued && versions.some(({ redacted }) => redacted !== true),
    canRetire: !isQueued && (await isCurrentOnHub(new VersionHistory(folder, project), versions)),
  };
}

/**
 * Removes an entry from its file, or a rule's file. Also drops what it has queued.
 * @throws HubError `locked` if it has changed since it was read
 */
export async function deleteLocalItem(folder: HubFolder, project: string, item: LocalItem): Promise<void> {
  const { id, kind, file } = item;
  const keepsQueued = await isQueuedFromElsewhere(folder, project, id);
  if (kind === 'rule') {
    await assertRuleUnchanged(folder, item);
    await fsp.unlink(file).catch(rethrowFileError('delete', file));
  } else {
    await updateLocalEntry(folder.project, kind, { project }, (entries) => {
      const match = selectUnchangedEntry(entries, item);
      return { ...match, newText: removeEntry(match.source, match.entry) };
    });
  }
  if (!keepsQueued) await withdrawDeleted(folder, id);
}

/**
 * Builds the version that tells readers that an entry or a deleted rule no longer applies. It repeats the newest shared
 * text, so an edit that was never shared stays private.
 * @returns the version for `shareEntries`, or undefined if readers don't see the entry as current
 * @throws HubError `id_conflict` if this machine lacks the newest version
 */
export async function planRetirement(
  folder: HubFolder,
  project: string,
  id: string,
  status = REMOVED_STATUS,
): Promise<PublishedEntry | undefined> {
  const { item, versions } = await findLocalItem(folder, project, id);
  const history = new VersionHistory(folder, project);
  const newestVersion = versions.at(-1);
  if (newestVersion === undefined || !(await isCurrentOnHub(history, versions))) return undefined;
  const ruleId = getRuleId(versions);
  const wasInFile =
    item !== undefined ||
    versions.some(isFromOwnFile) ||
    (await readItemState(folder, project, ruleId ?? newestVersion.id))?.state === 'deleted';
  // Otherwise, pulling the entry later would look like restoring it.
  const provenance = wasInFile ? {} : { meta: { via: VIA_NO_FILE } };
  // A rule's deletion has no text, so it can't undo a correction from another branch.
  if (ruleId !== undefined) return { ...(await resolveRuleEntry(folder, ruleId, true)), ...provenance };
  const sharedText = await history.readNewestText(versions);
  if (sharedText === undefined) {
    const advice = 'Run "ctx sync", then try again.';
    throw new HubError('id_conflict', `This machine doesn't have the newest version of entry ${id}.`, { advice });
  }
  const { id: supersedes, type, entry, received_at: receivedAt } = newestVersion;
  const revision = { supersedes, type, content: setStatusField(sharedText, status) };
  // Keep the text's own time. The hub then rejects it if the entry was retracted since this machine last synced.
  const timestamp = entry?.timestamp ?? receivedAt ?? new Date().toISOString();
  return { ...revision, id: deriveRevisionId(revision, sha256), timestamp, ...provenance };
}
