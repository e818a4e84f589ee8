/**
 * The part of the after-merge CI job that handles imported files. If a merge has changed `AGENTS.md` or an ADR that was
 * imported earlier, the job imports it again and shares the result, even if no user has run the import.
 */

import { onHubError } from '../../core/base/errors';
import type { ImportEvidence } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import type { ImportedEntry, ImportResult } from '../../core/client/operations/import-entries';
import { readVersionIds, type VersionIds } from '../../core/client/outbox/outbox-view';
import { readImportHistory } from '../../core/client/project/import-history';
import type { ProjectItem } from '../../core/client/share-states/project-item';
import { isCommittedAfter, type TextAge } from '../../core/client/share-states/version-base';
import type { HubFolder } from '../../core/client/state/hub-folder';
import { readCommittedFile } from '../../core/machine/git/committed-files';
import { hasShallowHistory, listDatedCommits } from '../../core/machine/git/file-history';
import type { EntryInput } from '../../core/model/context-files/model';
import { reimport } from './stale-imports';

/**
 * Updates the working tree from the imported files. An entry that is gone from its source gets a warning for readers
 * instead of being retired, because it is still in `.context`, which is the source of truth.
 */
export async function refreshImports(
  checkout: Checkout,
  folder: HubFolder,
  signal: AbortSignal,
): Promise<ImportResult> {
  const result = await reimport(checkout.paths, signal, checkout);
  const versions = await readVersionIds(folder);
  const updates = result.removedEntries
    .filter(({ id }) => versions.has(id))
    .map(({ id, source }) => ({ id, fields: { 'not confirmed': `Removed from ${source}.` } }));
  await checkout.change({ kind: 'update', updates, isLocal: true });
  return result;
}

/** Lists the new guidelines in files whose other guidelines are all shared, and which are thus meant for everyone. */
function findGuidelinesToShare(entries: readonly ImportedEntry[], versions: VersionIds): ReadonlySet<string> {
  const entriesPerFile = [...Map.groupBy(entries, ({ source }) => source).values()];
  const fullySharedGroups = entriesPerFile.filter((fileEntries) => {
    const existingEntries = fileEntries.filter(({ addedEntry }) => !addedEntry.added);
    return existingEntries.length > 0 && existingEntries.every(({ addedEntry }) => versions.has(addedEntry.id));
  });
  return new Set(fullySharedGroups.flat().map(({ addedEntry }) => addedEntry.id));
}

/** Leaves out the ID and the date, which may depend on the project and on Git. */
const getWording = ({ type, title, body, fields }: EntryInput): string => JSON.stringify([type, title, body, fields]);

/** Whether a commit's copy of an entry's source says the same about that entry as the working tree does. */
async function hasSameEntry({ project, askGit }: HubFolder, commit: string, { source, input }: ImportedEntry) {
  const text = await askGit(readCommittedFile, project.root, commit, source).catch(onHubError(() => undefined));
  if (text === undefined) return false;
  const { convertSourceText } = await import('./read-sources');
  const inputs = convertSourceText(project.root, source, Buffer.from(text));
  return inputs.some((earlierInput) => getWording(earlierInput) === getWording(input));
}

/**
 * What an earlier job imported was never committed, so the history of `.context` can't tell which text is newer. That
 * of the source can. A file such as `AGENTS.md` has many entries, and a change to one of them doesn't renew the others.
 */
async function dateSource(folder: HubFolder, entry: ImportedEntry, item: ProjectItem): Promise<TextAge> {
  const version = item.versions.at(-1);
  if (version === undefined) return 'older';

  const { root } = folder.project;
  // A record's text also changes when another record replaces it.
  const pathspecs = [entry.source, ...(entry.linkedSources ?? [])].map((source) => `:(literal)${source}`);
  const commits = await folder.askGit(listDatedCommits, root, ['--first-parent', 'HEAD'], pathspecs);
  const laterCommits = commits.filter(({ committedAtMs }) => isCommittedAfter(version, committedAtMs));
  const first = laterCommits.at(-1);
  if (first === undefined) return 'older';
  if (first.parent !== undefined) return (await hasSameEntry(folder, first.parent, entry)) ? 'older' : 'newer';
  if (!(await hasShallowHistory(root, folder.askGit))) return 'newer';

  // A shallow clone's oldest commit seems to add every file, so only the changes since then are certain.
  const isUnchanged = laterCommits.length === 1 || (await hasSameEntry(folder, first.hash, entry));
  return isUnchanged ? 'unknown' : 'newer';
}

async function findPrivateSources(
  { project }: HubFolder,
  { skippedSources }: ImportResult,
): Promise<ReadonlyMap<string, string>> {
  const sourcesById = new Map<string, string>();
  if (skippedSources.length === 0) return sourcesById;
  const { isSkippedAsPrivate } = await import('./read-sources');
  const sources = new Set(skippedSources.filter(isSkippedAsPrivate).map(({ source }) => source));
  for (const [id, { source }] of await readImportHistory(project)) if (sources.has(source)) sourcesById.set(id, source);
  return sourcesById;
}

/** Tells the job what to share, given what {@link refreshImports} has read. */
export async function readImportEvidence(folder: HubFolder, result: ImportResult): Promise<ImportEvidence> {
  const entriesById = new Map(result.entries.map((entry) => [entry.addedEntry.id, entry]));
  return {
    sharedGuidelineIds: findGuidelinesToShare(result.entries, await readVersionIds(folder)),
    privateSources: await findPrivateSources(folder, result),
    async dateSource(item) {
      const entry = entriesById.get(item.id);
      return entry === undefined ? 'older' : dateSource(folder, entry, item);
    },
  };
}
