/** Finds the local and cached entries that a command works on. */
import { projectToRead } from '../../core/client/query/reader-project';
import { projectName as registeredName } from '../../core/client/state/connection-file';
import { entriesFor, knownEntries, type KnownEntry } from '../../core/client/query/load-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import type { BrowseOptions } from '../common/entry-options';
import { fetchFirst } from '../common/sync-before-read';
import { noticeTo, shown } from '../common/output';
import { projectOf, type CommandContext } from './command-context';

type Context = Pick<CommandContext, 'io'>;

/** The derived ids depend on the project's name. */
export const projectName = (paths: ProjectPaths, { io }: Context): Promise<string> =>
  registeredName(paths, io.env, noticeTo(io));

export async function gather(
  types: readonly EntryType[],
  { local = false, hub = false, all = false }: BrowseOptions,
  archived: boolean,
  context: Context,
): Promise<KnownEntry[]> {
  const { io } = context;
  const paths = projectOf(context);
  const reader = local ? paths : await fetchFirst(paths, io);
  const project = await projectName(paths, context);
  const found = await knownEntries(paths, { types, reader, project, archived, env: io.env, note: noticeTo(io) });
  return found.filter(
    ({ source, superseded_by: newer }) =>
      (all || newer === undefined) && (local ? source === 'local' : !hub || source === 'hub'),
  );
}

/** For commands that only know own entries: `shop/0198a2` is `0198a2`. */
export const withoutProject = (named: string, project: string): string =>
  named.startsWith(`${project}/`) ? named.slice(project.length + 1) : named;

/** @returns the entry that a person means, and the newest version of it */
export async function versionsNamed(named: string, { io }: Context) {
  const { env, cwd } = io;
  const paths = await projectToRead(cwd, env);
  const place = { reader: await fetchFirst(paths, io), project: await projectName(paths, { io }), env };
  const wanted = { ...place, types: ENTRY_TYPES, archived: true, note: noticeTo(io) };
  const find = async (id: string): Promise<KnownEntry> => {
    const [found] = await entriesFor([id], paths, wanted);
    if (found !== undefined) return found;
    throw new HubError('bad_data', `No entry has the id "${shown(id)}". "ctx list" shows all ids.`);
  };
  const asked = await find(named);
  const { superseded_by: newer, origin = '' } = asked;
  return { asked, newest: newer === undefined ? asked : await find(`${origin}/${newer}`), paths, wanted };
}

/** @returns the newest version @throws HubError `usage`, `bad_data`; see {@link entriesFor} */
export const entryNamed = async (id: string, context: Context): Promise<KnownEntry> =>
  (await versionsNamed(id, context)).newest;
