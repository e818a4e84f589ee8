/**
 * Finds "stale" imports: entries whose source file, such as `AGENTS.md` or an ADR, has changed since the last import.
 * It finds them with a dry run of the import.
 */

import type { Checkout } from '../../core/client/operations/checkout';
import type { ImportResult } from '../../core/client/operations/import-entries';
import { readImportHistory } from '../../core/client/project/import-history';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { ProjectStates } from '../../core/client/share-states/project-states';
import { isGuidelineFile } from '../../core/documents/records/formats/source-locations';
import type { StaleSource } from '../../core/integrations/import/stale-source';
import { formatLocalDate } from '../../core/model/context-files/entry-input';
import { compareStrings } from '../../core/model/context-files/fields';

const NOTHING_IMPORTED: ImportResult = {
  entries: [],
  removedEntries: [],
  conflicts: [],
  skippedSources: [],
  notices: [],
  quietItems: new Set(),
};

/**
 * Imports again from the files that were imported before, and from new decision records next to them.
 * @param checkout without one, this is a dry run
 */
export async function reimport(paths: ProjectPaths, signal: AbortSignal, checkout?: Checkout): Promise<ImportResult> {
  const history = await readImportHistory(paths);
  if (history.size === 0) return NOTHING_IMPORTED;
  // The parsers are slow to load, and `ctx status` gets here in every project.
  const { findImportedFiles } = await import('./source-files');
  const { readSources } = await import('./read-sources');
  const isDryRun = checkout === undefined;
  const options = { now: formatLocalDate(new Date()), dryRun: isDryRun, project: checkout?.project, signal };
  const files = await findImportedFiles(paths, history);
  // Dates aren't compared, so only entries that will be written need them.
  const input = { files, ...(await readSources(paths, files, { ...options, skipCommitDates: isDryRun })) };
  if (checkout !== undefined) return checkout.import(input);
  const { previewImport } = await import('../../core/client/operations/import-entries');
  return previewImport(paths, input, options);
}

/** Counts the added, changed, removed and conflicting entries of each source file that has any. */
export function listStaleSources({ entries, removedEntries, conflicts }: ImportResult): readonly StaleSource[] {
  const changes = [
    ...entries.filter(({ addedEntry }) => addedEntry.added).map(({ source }) => ({ source, kind: 'added' })),
    ...entries.filter(({ addedEntry }) => addedEntry.updated).map(({ source }) => ({ source, kind: 'changed' })),
    ...removedEntries.map(({ source }) => ({ source, kind: 'removed' })),
    ...conflicts.map((source) => ({ source, kind: 'conflicts' })),
  ];
  changes.sort((a, b) => compareStrings(a.source, b.source));
  return [...Map.groupBy(changes, ({ source }) => source)].map(([source, sourceChanges]) => {
    const countChanges = (kind: keyof StaleSource): number =>
      sourceChanges.filter((change) => change.kind === kind).length;
    return {
      source,
      added: countChanges('added'),
      changed: countChanges('changed'),
      removed: countChanges('removed'),
      conflicts: countChanges('conflicts'),
    };
  });
}

/** Checks the sources without writing anything. */
export const findStaleSources = async (paths: ProjectPaths, signal: AbortSignal): Promise<readonly StaleSource[]> =>
  listStaleSources(await reimport(paths, signal));

/**
 * Keeps only the guideline files if the hub mirrors the repository. The mirror reads the decision records directly, so
 * outdated imports of them need no attention.
 */
export const omitRecords = (sources: readonly StaleSource[], isMirrored: boolean): readonly StaleSource[] =>
  sources.filter(({ source }) => !isMirrored || isGuidelineFile(source));

/**
 * Leaves out the entries that are behind the hub because their source file has changed. After such a change is merged,
 * a CI job imports and shares it, but commits nothing. So pulling wouldn't update these entries, as it does others that
 * are behind. The user has to import them again.
 */
export async function omitStaleImports(
  paths: ProjectPaths,
  states: ProjectStates,
  staleSources: readonly StaleSource[],
): Promise<ProjectStates> {
  const changedSources = new Set(
    staleSources.filter(({ changed, removed }) => changed + removed > 0).map(({ source }) => source),
  );
  if (changedSources.size === 0) return states;

  const history = await readImportHistory(paths);
  const hasChangedSource = (id: string): boolean => changedSources.has(history.get(id)?.source ?? '');
  const items = states.items.filter(({ id, state }) => !(state === 'behind' && hasChangedSource(id)));
  return { ...states, items };
}
