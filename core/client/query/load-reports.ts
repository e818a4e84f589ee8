/** Loads the stages, flags and replacements of all entries, for a process that displays them repeatedly. */
import { ENTRY_TYPES, entryKey } from '../../entry/entry';
import type { EntryReports, ProjectReplacement } from '../../entry/entry-warnings';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { Env } from '../../machine/files/platform';
import { type ReaderFields, toProjectReplacements, toReaderFields, type VersionName } from '../../review/lifecycle';
import type { EntryFlags } from '../../sync/entry-flags';
import type { ProjectPaths } from '../project/project-directory';
import { queryEntries } from './load-entries';

export interface ReportIndex {
  readonly flags: EntryFlags;
  /**
   * Describes an entry as the team reads it, given any of its versions. There are no lifecycle fields for an entry whose
   * only version tells them all. See `describeVersion`.
   */
  readonly getReports: (entry: VersionName) => EntryReports & ReaderFields;
}

export async function loadReports(paths: ProjectPaths, project: string, env: Env): Promise<ReportIndex> {
  const scope = {
    types: ENTRY_TYPES,
    project,
    env,
    includesArchived: false,
    needsLineNumbers: false,
    includesLocal: false,
    onWarning: () => undefined,
  };
  const fieldsByKey = new Map<string, ReaderFields>();
  const replacementsByKey = new Map<string, readonly ProjectReplacement[]>();
  const { flags } = await queryEntries(paths, scope, (sql, _, { source }) => {
    const shared = new CachedVersions(sql);
    for (const versions of new Set([...shared.listEdited(), ...shared.listClaimed(), ...shared.listDrafts(project)])) {
      const fields = toReaderFields(shared.lifecycles.describe(versions));
      for (const version of versions) fieldsByKey.set(entryKey(version), fields);
    }
    // An entry in this project's files replaces another project's entry here, even if it isn't shared.
    for (const versions of source.listClaimed()) {
      const replacements = toProjectReplacements(source.lifecycles.describe(versions));
      for (const id of source.listIds(versions))
        replacementsByKey.set(entryKey({ origin: versions[0].origin, id }), replacements);
    }
    return [];
  });
  return {
    flags,
    getReports: (entry) => ({
      ...fieldsByKey.get(entryKey(entry)),
      flag: flags[entryKey(entry)],
      replaced_for: replacementsByKey.get(entryKey(entry)) ?? [],
    }),
  };
}
