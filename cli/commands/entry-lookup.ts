/** Finds the local and cached entries that a command works on. */
import { requireReadableProject } from '../../core/client/query/reader-project';
import { readProjectName as registeredName } from '../../core/client/state/connection-file';
import { lookUpEntries, type FoundEntry } from '../../core/client/query/find-entry';
import { loadEntriesWithReplacements, type ProjectEntry } from '../../core/client/query/load-entries';
import { addRuleShareFields } from '../../core/client/query/share-fields';
import { findProject, type ProjectPaths } from '../../core/client/project/project-directory';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { userHome } from '../../core/machine/files/platform';
import type { ListFilter } from '../../core/machine/cache-db/queries';
import { describeRenumberedLink, parseEntryLink } from '../../core/protocol/entry-link';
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
  filter?: ListFilter,
) {
  const { io } = context;
  const paths = isLocalOnly ? requireCurrentProject(context) : await requireReadableProject(io.cwd, io.env);
  const readerPaths = isLocalOnly ? paths : await syncBeforeRead(paths, io);
  const project = await resolveProjectName(paths, context);
  const scope = {
    types,
    reader: readerPaths,
    project,
    includesArchived,
    includesUnfiled: !isLocalOnly && !isHubOnly,
    filter,
    env: io.env,
    onWarning: createNoticePrinter(io),
  };
  const listing = await loadEntriesWithReplacements(paths, scope);
  const entries = listing.entries.filter(
    ({ source, superseded_by: newerId }) =>
      (includesSuperseded || newerId === undefined) &&
      (isLocalOnly ? source === 'local' : !isHubOnly || source === 'hub'),
  );
  return { entries, isPartial: !isLocalOnly && listing.isPartial, paths, scope };
}

export const collectEntries = async (...args: Parameters<typeof collectListing>): Promise<ProjectEntry[]> =>
  (await collectListing(...args)).entries;

export function createUnknownIdError(id: string): HubError {
  const isWords = /^\p{L}[\p{L} ]*$/u.test(id) && /[^a-f]/.test(id);
  const idAdvice = /^#?\d+$/.test(id)
    ? 'You may not have access to it, or this project\'s subscription may leave it out. See "ctx connection status".'
    : 'Run "ctx list" to see all IDs.';
  const advice = isWords ? `To find it by its text, run "ctx search ${id}".` : idAdvice;
  return new HubError('bad_data', `No entry has the ID "${sanitizeLine(id)}". ${advice}`);
}

/**
 * Resolves any identifier that ctx prints: `12`, `#12`, an ID or part of one, `shop/019c`, `web/no-console` or
 * `rule:no-console`. Syncs first, and works outside a project.
 * @returns the requested version, the newest version, and for a rule that is in effect here, its file
 * @throws HubError `usage` if several entries match, `bad_data` if none does
 */
async function resolveEntryVersions(reference: string, { io }: IoContext) {
  const { env, cwd } = io;
  const paths = await requireReadableProject(cwd, env);
  const readerScope = {
    reader: await syncBeforeRead(paths, io),
    project: await resolveProjectName(paths, { io }),
    env,
  };
  const scope = {
    ...readerScope,
    types: ENTRY_TYPES,
    includesArchived: true,
    includesUnfiled: true,
    onWarning: createNoticePrinter(io),
  };
  const requireEntry = async (id: string): Promise<FoundEntry> => {
    const [match] = await lookUpEntries([id], paths, scope);
    if (match !== undefined) return match;
    await warnIfNeverConnected(paths, io);
    throw createUnknownIdError(id);
  };
  const { entry: match, ruleFile } = await requireEntry(reference);
  const { superseded_by: newerId, origin = '' } = match;
  const newestMatch = newerId === undefined ? match : (await requireEntry(`${origin}/${newerId}`)).entry;
  const [newestEntry = newestMatch] = await addRuleShareFields([newestMatch], paths, scope);
  return { requestedEntry: newerId === undefined ? newestEntry : match, newestEntry, ruleFile, paths, scope };
}

/** Like {@link resolveEntryVersions}, but also accepts a link, which asks for the newest version on any joined hub. */
export async function resolveEntryOrLink(reference: string, { io }: IoContext) {
  const link = parseEntryLink(reference);
  if (link === undefined) return resolveEntryVersions(reference, { io });
  const { findLinkedProject } = await import('../../core/client/query/entry-links');
  const currentProject = findProject(io.cwd, userHome(io.env));
  const { root } = await findLinkedProject(link, currentProject ? [currentProject] : [], io.env);
  const versions = await resolveEntryVersions(String(link.sequence), { io: { ...io, cwd: root } });
  const { id, first_id: firstId } = versions.requestedEntry;
  if (link.id !== undefined && link.id !== id && link.id !== firstId)
    throw new HubError('bad_data', describeRenumberedLink(link.sequence), { advice: `Try: ctx show ${link.id}` });
  return { ...versions, requestedEntry: versions.newestEntry };
}

/** Returns the number that a link to an entry uses. @throws HubError `bad_data` if the entry isn't on the hub */
export function requireEntryNumber({ sequence, shared_as, id, share_state: state }: ProjectEntry): number {
  const number = state === 'retracted' ? undefined : (sequence ?? shared_as?.at(-1));
  if (number !== undefined) return number;
  const advice =
    state === 'pending' ? 'It is queued. To send it, run: ctx sync' : `To share it, run: ctx share --id ${id}`;
  throw new HubError('bad_data', `This entry isn't on the hub, so it has no link. ${sanitizeLine(advice)}`);
}

/** Resolves an identifier to the entry's newest version. See {@link resolveEntryVersions}. */
export const resolveEntry = async (id: string, context: IoContext): Promise<ProjectEntry> =>
  (await resolveEntryVersions(id, context)).newestEntry;
