/** The part of `ctx share --merged` that shares changes to imported files, even if nobody has imported them again. */
import { onHubError } from '../../core/base/errors';
import { groupBy } from '../../core/base/group-by';
import type { LocalChanges, NamedEntry } from '../../core/client/changes/local-changes';
import { isCommittedAfter } from '../../core/client/changes/version-base';
import { readLastCommit } from '../../core/git/file-history';
import { setLocalMetadata, toPublishedEntry } from '../../core/client/project/local-entries';
import { isBehindDefaultBranch } from '../../core/git/default-branch';
import { readVersions, toVersionedEntry, type VersionIndex } from '../../core/client/outbox/entry-versions';
import type { HubFolder } from '../../core/client/state/hub-folder';
import type { ImportedEntry, ImportResult } from './import-sources';
import { reimport } from './stale-imports';

/**
 * Updates the working tree from the imported files. An entry that is gone from its source gets a warning for readers
 * instead of being retired, because it is still in `.context`, which is the source of truth.
 */
export async function refreshImports(folder: HubFolder, project: string, signal: AbortSignal): Promise<ImportResult> {
  const result = await reimport(folder.project, false, signal);
  const versions = await readVersions(folder);
  for (const entry of result.removedEntries.filter(({ id }) => versions.has(id))) {
    const warning = { 'not confirmed': `Removed from ${entry.source}.` };
    await setLocalMetadata(folder.project, entry, warning, { project, signal });
  }
  return result;
}

/** Lists the new guidelines in files whose other guidelines are all shared, and which are thus meant for everyone. */
function findGuidelinesToShare(entries: readonly ImportedEntry[], versions: VersionIndex): ReadonlySet<string> {
  const entriesPerFile = [...groupBy(entries, ({ source }) => source).values()];
  const fullySharedGroups = entriesPerFile.filter((fileEntries) => {
    const existingEntries = fileEntries.filter(({ addedEntry }) => !addedEntry.added);
    return existingEntries.length > 0 && existingEntries.every(({ addedEntry }) => versions.has(addedEntry.id));
  });
  return new Set(fullySharedGroups.flat().map(({ addedEntry }) => addedEntry.id));
}

/** Adjusts which of the local changes the job shares, given what {@link refreshImports} has read. */
export async function includeImportChanges(
  folder: HubFolder,
  changes: LocalChanges,
  { entries }: ImportResult,
): Promise<LocalChanges> {
  const { root } = folder.project;
  const versions = await readVersions(folder);
  const importedById = new Map(entries.map((entry) => [entry.addedEntry.id, entry]));
  let isBehindPromise: Promise<boolean> | undefined;

  // What an earlier job imported was never committed, so the history of `.context` can't tell which text is newer. The
  // date of the source's last commit can.
  const overrideIfNewer = async (withheldEntry: NamedEntry): Promise<NamedEntry> => {
    const [entry, newestVersion] = [importedById.get(withheldEntry.id), versions.get(withheldEntry.id)?.at(-1)];
    if (withheldEntry.versionOnMerge !== undefined || entry === undefined || newestVersion === undefined)
      return withheldEntry;
    const commit = await readLastCommit(root, [`:(literal)${entry.source}`]).catch(onHubError(() => undefined));
    if (!isCommittedAfter(newestVersion, commit?.timeMs)) return withheldEntry;
    if (await (isBehindPromise ??= isBehindDefaultBranch(root))) return withheldEntry;
    return {
      ...withheldEntry,
      versionOnMerge: toVersionedEntry(toPublishedEntry(entry.addedEntry, new Date()), versions, true),
    };
  };
  const overrideEntries = async (withheldEntries: readonly NamedEntry[]): Promise<readonly NamedEntry[]> => {
    const results = [];
    for (const entry of withheldEntries) results.push(await overrideIfNewer(entry));
    return results;
  };

  const guidelineIds = findGuidelinesToShare(entries, versions);
  return {
    ...changes,
    contested: await overrideEntries(changes.contested),
    behind: await overrideEntries(changes.behind),
    unshared: changes.unshared.map((entry) =>
      guidelineIds.has(entry.id) ? { ...entry, isLocalGuideline: false } : entry,
    ),
  };
}
