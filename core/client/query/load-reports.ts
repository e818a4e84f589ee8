/** Loads the flags and replacements of all entries, for a process that displays them repeatedly. */
import { ENTRY_TYPES, entryKey } from '../../entry/entry';
import type { EntryReports, ProjectReplacement } from '../../entry/entry-warnings';
import type { Env } from '../../machine/files/platform';
import { toProjectReplacements, type VersionName } from '../../review/lifecycle';
import type { ProjectPaths } from '../project/project-directory';
import { queryEntries } from './load-entries';

export type ReportLookup = (entry: VersionName) => Pick<EntryReports, 'flag' | 'replaced_for'>;

export async function loadReports(paths: ProjectPaths, project: string, env: Env): Promise<ReportLookup> {
  const scope = {
    types: ENTRY_TYPES,
    project,
    env,
    includesArchived: false,
    needsLineNumbers: false,
    includesLocal: false,
    onWarning: () => undefined,
  };
  const replacementsByKey = new Map<string, readonly ProjectReplacement[]>();
  const { flags } = await queryEntries(paths, scope, (_, __, { source }) => {
    // An entry in this project's files replaces another project's entry here, even if it isn't shared.
    for (const versions of source.listClaimed()) {
      const replacements = toProjectReplacements(source.lifecycles.describe(versions));
      for (const id of source.listIds(versions))
        replacementsByKey.set(entryKey({ origin: versions[0].origin, id }), replacements);
    }
    return [];
  });
  return (entry) => ({ flag: flags[entryKey(entry)], replaced_for: replacementsByKey.get(entryKey(entry)) ?? [] });
}
