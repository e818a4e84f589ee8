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

type IoContext = Pick<CommandContext, 'io'>;

/** Returns the project's name, which is needed to derive entry IDs. */
export const resolveProjectName = (paths: ProjectPaths, { io }: IoContext): Promise<string> =>
  registeredName(paths, io.env, createNoticePrinter(io));

/** @returns the entries, and whether archived entries from other projects were left out */
export async function collectListing(
  types: readonly EntryType[],
  { local: isLocalOnly = false, hub: isHubOnly = false, all: includesSuperseded = false }: BrowseOptions,
  includesArchived: boolean,
  context: IoContext,
): Promise<{ readonly entries: ProjectEntry[]; readonly isPartial: boolean }> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const readerPaths = isLocalOnly ? paths : await syncBeforeRead(paths, io);
  const project = await resolveProjectName(paths, context);
  const listing = await loadEntriesWithReplacements(paths, {
    types,
    reader: readerPaths,
    project,
    includesArchived,
    env: io.env,
    onWarning: createNoticePrinter(io),
  });
  const entries = listing.entries.filter(
    ({ source, superseded_by: newerId }) =>
      (includesSuperseded || newerId === undefined) &&
      (isLocalOnly ? source === 'local' : !isHubOnly || source === 'hub'),
  );
  return { entries, isPartial: !isLocalOnly && listing.isPartial };
}

export const collectEntries = async (...args: Parameters<typeof collectListing>): Promise<ProjectEntry[]> =>
  (await collectListing(...args)).entries;

/** Turns `shop/0198a2` into `0198a2`, for commands that accept only local entries. */
export const stripProjectPrefix = (reference: string, project: string): string =>
  reference.startsWith(`${project}/`) ? reference.slice(project.length + 1) : reference;

/**
 * Resolves an entry reference that the user typed.
 * @param includesRuleFiles also finds the rules that `ctx list rule` reads from the project's files
 * @returns the requested version and the newest version
 */
export async function resolveEntryVersions(reference: string, { io }: IoContext, includesRuleFiles = false) {
  const { env, cwd } = io;
  const paths = await requireReadableProject(cwd, env);
  const readerScope = {
    reader: await syncBeforeRead(paths, io),
    project: await resolveProjectName(paths, { io }),
    env,
  };
  const scope = { ...readerScope, types: ENTRY_TYPES, includesArchived: true, onWarning: createNoticePrinter(io) };
  const findEntry = async (id: string): Promise<ProjectEntry> => {
    const [match] = await findEntriesByReference([id], paths, scope);
    if (match !== undefined) return match;
    const rules = includesRuleFiles ? (await loadRuleEntries(paths.root, readerScope.project)).entries : [];
    const rule = rules.find((entry) => (entry.name ?? entry.id) === id);
    if (rule !== undefined) return rule;
    await warnIfNeverConnected(paths, io);
    throw new HubError('bad_data', `No entry has the ID "${sanitizeLine(id)}". Run "ctx list" to see all IDs.`);
  };
  const requestedEntry = await findEntry(reference);
  const { superseded_by: newerId, origin = '' } = requestedEntry;
  return {
    requestedEntry,
    newestEntry: newerId === undefined ? requestedEntry : await findEntry(`${origin}/${newerId}`),
    paths,
    scope,
  };
}

/**
 * Resolves a reference to the entry's newest version.
 * @throws HubError `usage`, `bad_data`; see {@link findEntriesByReference}
 */
export const resolveEntry = async (id: string, context: IoContext): Promise<ProjectEntry> =>
  (await resolveEntryVersions(id, context)).newestEntry;
