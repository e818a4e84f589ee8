/** Compares a project's files with their shared versions. Edits are only detected here, never shared automatically. */
import { isDerivedId } from '../../markdown/model';
import { setStatusField } from '../../markdown/metadata-fields';
import { REMOVED_STATUS } from '../../review/verdicts';
import type { EntryType, PublishedEntry } from '../../entry/entry';
import { sha256Hex } from '../../machine/files/sha256';
import { computeSimilarity } from '../../search/query';
import { getEntryStatus } from '../../entry/status';
import type { HubFolder } from '../state/hub-folder';
import { type BranchHistory, type TextHistory } from '../history/entry-history';
import { isBehindDefaultBranch } from '../../git/default-branch';
import { readImportHistory } from '../project/import-history';
import { toPublishedEntry, type LocalEntry, readLocalEntries } from '../project/local-entries';
import { findMovedEntries, type MissingEntry } from './moved-entries';
import { isCommittedAfter, VersionHistory } from './version-base';
import {
  comesFromRuleFiles,
  toVersionedEntry,
  readVersions,
  type EntryVersion,
  type VersionIndex,
  wasRetracted,
} from '../outbox/entry-versions';

export interface NamedEntry {
  readonly type: EntryType;
  readonly title: string;
  /** The entry's ID in the local file. */
  readonly id: string;
  /**
   * The version to share if this branch is treated as authoritative. The field is absent if there is nothing to share.
   */
  readonly versionOnMerge?: PublishedEntry | undefined;
  /** The ID of the newest shared version, if a title change gave the entry a new ID. */
  readonly supersedes?: string;
  /** Set for an unshared guideline from a file such as `AGENTS.md`. Most are of no use to other projects. */
  readonly isLocalGuideline?: boolean;
}

interface ChangedEntry extends NamedEntry {
  readonly state: LocalEntry['entry']['state'];
  /** The new version, ready to be sent. */
  readonly nextVersion: PublishedEntry;
}

export interface LocalChanges {
  /** Entries whose local text is newer than the hub's. */
  readonly changed: readonly ChangedEntry[];
  /**
   * Edited entries that aren't based on the newest version, because that version came from another branch or machine.
   */
  readonly contested: readonly NamedEntry[];
  /** Entries that were deleted locally but are still shared. */
  readonly removed: readonly NamedEntry[];
  /** Entries whose local text matches an older version, as can happen on another branch or in a stale clone. */
  readonly behind: readonly NamedEntry[];
  readonly unshared: readonly NamedEntry[];
  /**
   * Entries whose shared version is withheld by the hub, and whose local text either differs from that version or can't
   * be compared with it.
   */
  readonly retracted: readonly NamedEntry[];
  /** One message for each merge conflict, duplicate ID or moved entry that keeps something from being shared. */
  readonly conflicts: readonly string[];
}

const findTextHistory = (chain: readonly EntryVersion[], branch: BranchHistory | undefined): TextHistory | undefined =>
  chain.map(({ id }) => branch?.texts.get(id)).find((texts) => texts !== undefined);

/**
 * Compares an entry with its newest version. Returns nothing if the entry is unchanged, was retracted or was never
 * shared.
 */
function compareWithNewest(localEntry: LocalEntry, versions: VersionIndex, now: Date) {
  const chain = versions.get(localEntry.id) ?? [];
  const newestVersion = chain.at(-1);
  const entry = toPublishedEntry(localEntry, now);
  const sha256 = sha256Hex(entry.content);
  if (newestVersion === undefined || newestVersion.sha256 === sha256 || wasRetracted(chain, sha256)) return [];
  const isOlderVersion = chain.some((version) => version.sha256 === sha256);
  return [{ localEntry, entry, chain, newestVersion, isOlderVersion }];
}

/**
 * The minimum title similarity that counts as a rename. An entry without an ID comment gets a new ID when its title
 * changes, which would otherwise look like a deletion.
 */
const MIN_RENAME_SIMILARITY = 0.5;

export async function findLocalChanges(folder: HubFolder, project: string, now: Date): Promise<LocalChanges> {
  const versions = await readVersions(folder);
  const allEntries = await readLocalEntries(folder.project, project);
  const shareableEntries = allEntries.filter(({ blocker }) => blocker === undefined);
  const presentChains = new Set(allEntries.map(({ id }) => versions.get(id)));
  // Deleted entries can't be detected reliably while a file has a merge conflict or a duplicate ID.
  const blockedTypes = new Set(
    allEntries.filter(({ blocker }) => blocker !== undefined).map(({ entry }) => entry.type),
  );
  // `rule-changes.ts` and `adoption-changes.ts` handle the other chains.
  const entryChains = [...new Set(versions.values())].filter((chain) => !chain.some(comesFromRuleFiles));
  const missingChains = entryChains.filter(
    (chain) =>
      !presentChains.has(chain) && chain.at(-1)?.redacted !== true && !chain.some(({ type }) => blockedTypes.has(type)),
  );
  const differences = shareableEntries.flatMap((localEntry) => compareWithNewest(localEntry, versions, now));
  const history = new VersionHistory(folder, project);
  let behindDefaultCheck: Promise<boolean> | undefined;
  /**
   * Whether this checkout may override the newest version. The default branch may override a draft from another branch,
   * but an old checkout must not override a correction.
   */
  const mayOverride = async ({ type }: Pick<EntryVersion, 'type'>, newestVersion: EntryVersion): Promise<boolean> => {
    const branch = await history.readHistory(type);
    if (branch === undefined || !isCommittedAfter(newestVersion, branch.lastCommitMs)) return false;
    return !(await (behindDefaultCheck ??= isBehindDefaultBranch(folder.project.root)));
  };

  const changedEntries: ChangedEntry[] = [];
  const contestedEntries: NamedEntry[] = [];
  const behindEntries: NamedEntry[] = [];
  const retractedEntries: NamedEntry[] = [];
  for (const difference of differences) {
    const { localEntry, entry, chain, newestVersion, isOlderVersion } = difference;
    if (await history.isReformatted(entry, chain)) continue;
    const { type, title, state } = localEntry.entry;
    const namedEntry = { type, title, id: localEntry.id };
    const branch = await history.readHistory(type);
    // After a retraction, new text is shared only if the user explicitly specifies the entry's ID.
    const nextVersion = newestVersion.redacted === true ? undefined : toVersionedEntry(entry, versions, true);
    // The entry was deleted and later restored.
    const isRestored =
      newestVersion.sha256 === sha256Hex(setStatusField(entry.content, REMOVED_STATUS)) &&
      isCommittedAfter(newestVersion, branch?.lastCommitMs);
    // The hub may already have this exact version but be withholding it from readers.
    if (nextVersion === undefined || versions.has(nextVersion.id)) retractedEntries.push(namedEntry);
    else if ((await history.findBase(entry, chain)) !== 'older')
      changedEntries.push({ ...namedEntry, state, nextVersion });
    else if (isOlderVersion)
      behindEntries.push({ ...namedEntry, versionOnMerge: isRestored ? nextVersion : undefined });
    else
      contestedEntries.push({
        ...namedEntry,
        versionOnMerge: (await mayOverride(entry, newestVersion)) ? nextVersion : undefined,
      });
  }

  const neverSharedEntries = new Set(shareableEntries.filter(({ id }) => !versions.has(id)));
  const absentEntries: NamedEntry[] = [];
  const missingEntries: (MissingEntry & { readonly id: string })[] = [];
  for (const chain of missingChains) {
    const newestVersion = chain.at(-1);
    if (newestVersion === undefined) continue;
    const { id, type, entry } = newestVersion;
    const branch = await history.readHistory(type);
    const textHistory = findTextHistory(chain, branch);
    // Without Git history, the only evidence that an entry was once in this file is that this machine shared it.
    if (textHistory === undefined && (branch !== undefined || entry === undefined)) continue;
    const content = textHistory && setStatusField(textHistory.content, REMOVED_STATUS);
    // The deletion has already been shared.
    if (content !== undefined && newestVersion.sha256 === sha256Hex(content)) continue;
    if ((await history.readNewestText(chain))?.endsWith(REMOVED_STATUS) === true) continue;
    const title = textHistory?.title ?? entry?.content.split('\n', 1)[0] ?? id;
    const successor = isDerivedId(chain[0]?.id ?? id)
      ? [...neverSharedEntries].find(
          (localEntry) =>
            localEntry.entry.type === type && computeSimilarity(localEntry.entry.title, title) >= MIN_RENAME_SIMILARITY,
        )
      : undefined;
    if (successor === undefined) {
      const finalVersion = content === undefined ? undefined : { id, type, content, timestamp: now.toISOString() };
      const isShareable =
        textHistory !== undefined &&
        !wasRetracted(chain, sha256Hex(textHistory.content)) &&
        ((await history.findBase({ id, type, content: textHistory.content }, chain)) !== 'older' ||
          (await mayOverride(newestVersion, newestVersion)));
      if (textHistory !== undefined && getEntryStatus({ type, content: textHistory.content }) !== 'past')
        missingEntries.push({
          type,
          title,
          id,
          ids: chain.flatMap((version) => [version.id, version.supersedes ?? version.id]),
        });
      absentEntries.push({
        type,
        title,
        id,
        versionOnMerge: finalVersion && isShareable ? toVersionedEntry(finalVersion, versions, true) : undefined,
      });
    } else {
      neverSharedEntries.delete(successor);
      const { state } = successor.entry;
      const nextVersion = { ...toPublishedEntry(successor, now), supersedes: id };
      const renamedEntry = { type, title: successor.entry.title, id: successor.id };
      if ((await history.findBase(nextVersion, chain)) !== 'older')
        changedEntries.push({ ...renamedEntry, state, nextVersion });
      else
        contestedEntries.push({
          ...renamedEntry,
          supersedes: id,
          versionOnMerge: (await mayOverride(nextVersion, newestVersion)) ? nextVersion : undefined,
        });
    }
  }
  const importHistory = await readImportHistory(folder.project);
  const unsharedEntries = [...neverSharedEntries].map((localEntry) => {
    const { type, title, state = 'open' } = localEntry.entry;
    const isInactive = state !== 'open' || getEntryStatus(localEntry.entry) === 'past';
    const isLocalGuideline = type === 'convention' && importHistory.has(localEntry.id);
    return {
      type,
      title,
      id: localEntry.id,
      isLocalGuideline,
      versionOnMerge: isInactive ? undefined : toPublishedEntry(localEntry, now),
    };
  });
  const moveMessages = await findMovedEntries(folder.project, project, missingEntries);
  const movedIds = new Set([...moveMessages.keys()].map(({ id }) => id));
  const deletedEntries = absentEntries.filter(({ id }) => !movedIds.has(id));
  const conflicts = [...new Set(allEntries.flatMap(({ blocker }) => blocker?.message ?? [])), ...moveMessages.values()];
  return {
    changed: changedEntries,
    contested: contestedEntries,
    removed: deletedEntries,
    behind: behindEntries,
    unshared: unsharedEntries,
    retracted: retractedEntries,
    conflicts,
  };
}
