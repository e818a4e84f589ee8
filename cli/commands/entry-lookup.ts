/** Finds the local and cached entries that a command works on. */
import { requireReadableProject } from '../../core/client/query/reader-project';
import { readProjectName as registeredName } from '../../core/client/state/connection-file';
import {
  findEntriesByReference,
  loadEntriesWithReplacements,
  type ProjectEntry,
} from '../../core/client/query/load-entries';
import { loadRuleEntries } from '../../core/client/query/rule-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import type { BrowseOptions } from '../common/entry-options';
import { syncBeforeRead, warnIfNeverConnected } from '../common/sync-before-read';
import { createNoticePrinter, sanitizeLine } from '../common/output';
import { requireCurrentProject, type CommandContext } from './command-context';

type Context = Pick<CommandContext, 'io'>;

/** Returns the project's name, which is needed to derive entry IDs. */
export const resolveProjectName = (paths: ProjectPaths, { io }: Context): Promise<string> =>
  registeredName(paths, io.env, createNoticePrinter(io));

/** @returns the entries, and whether archived entries from other projects were left out */
export async function collectListing(
  types: readonly EntryType[],
  { local = false, hub = false, all = false }: BrowseOptions,
  archived: boolean,
  context: Context,
): Promise<{ readonly entries: ProjectEntry[]; readonly isPartial: boolean }> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const reader = local ? paths : await syncBeforeRead(paths, io);
  const project = await resolveProjectName(paths, context);
  const found = await loadEntriesWithReplacements(paths, {
    types,
    reader,
    project,
    archived,
    env: io.env,
    note: createNoticePrinter(io),
  });
  const entries = found.entries.filter(
    ({ source, superseded_by: newer }) =>
      (all || newer === undefined) && (local ? source === 'local' : !hub || source === 'hub'),
  );
  return { entries, isPartial: !local && found.isPartial };
}

export const collectEntries = async (...args: Parameters<typeof collectListing>): Promise<ProjectEntry[]> =>
  (await collectListing(...args)).entries;

/** Turns `shop/0198a2` into `0198a2`, for commands that accept only local entries. */
export const stripProjectPrefix = (named: string, project: string): string =>
  named.startsWith(`${project}/`) ? named.slice(project.length + 1) : named;

/**
 * Resolves an entry reference that the user typed.
 * @param includesRuleFiles also finds the rules that `ctx list rule` reads from the project's files
 * @returns the requested version and the newest version
 */
export async function resolveEntryVersions(named: string, { io }: Context, includesRuleFiles = false) {
  const { env, cwd } = io;
  const paths = await requireReadableProject(cwd, env);
  const place = { reader: await syncBeforeRead(paths, io), project: await resolveProjectName(paths, { io }), env };
  const wanted = { ...place, types: ENTRY_TYPES, archived: true, note: createNoticePrinter(io) };
  const find = async (id: string): Promise<ProjectEntry> => {
    const [found] = await findEntriesByReference([id], paths, wanted);
    if (found !== undefined) return found;
    const rules = includesRuleFiles ? (await loadRuleEntries(paths.root, place.project)).entries : [];
    const rule = rules.find((entry) => (entry.name ?? entry.id) === id);
    if (rule !== undefined) return rule;
    await warnIfNeverConnected(paths, io);
    throw new HubError('bad_data', `No entry has the ID "${sanitizeLine(id)}". Run "ctx list" to see all IDs.`);
  };
  const asked = await find(named);
  const { superseded_by: newer, origin = '' } = asked;
  return { asked, newest: newer === undefined ? asked : await find(`${origin}/${newer}`), paths, wanted };
}

/**
 * Resolves a reference to the entry's newest version.
 * @throws HubError `usage`, `bad_data`; see {@link findEntriesByReference}
 */
export const resolveEntry = async (id: string, context: Context): Promise<ProjectEntry> =>
  (await resolveEntryVersions(id, context)).newest;
