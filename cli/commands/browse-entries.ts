/** `ctx list` and `ctx show`, on the local and received entries. */
import path from 'node:path';
import { Option, type Command } from 'commander';
import { projectToRead } from '../../core/client/anywhere';
import { projectName as registeredName } from '../../core/client/connection-file';
import { entriesFor, knownEntries, type KnownEntry } from '../../core/client/known-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { unseen } from '../../core/client/seen-entries';
import { ENTRY_TYPES, type EntryType, isEntryType } from '../../core/entry';
import { HubError } from '../../core/errors';
import { flagText, foreignEntry, oneLine, replacedText } from '../../core/foreign-text';
import { doubtIn, type Standing, standingOf } from '../../core/standing';
import { fetchFirst } from '../shared/fetch-first';
import { addCommand, answer, jsonAnswer, type JsonFlag, noticeTo, shown, shownBlock } from '../shared/output';
import { projectOf, type CommandContext } from './context';

type Context = Pick<CommandContext, 'io'>;

export interface BrowseOptions extends JsonFlag {
  readonly local?: boolean;
  readonly hub?: boolean;
  /** Includes superseded entries. */
  readonly all?: boolean;
}

/** Accepts `decisions` and `decision`. @param others what else may stand there @throws HubError `usage` */
export function parseType(word: string, others = ''): EntryType {
  const type = word.toLowerCase().replace(/s$/, '');
  if (isEntryType(type)) return type;
  throw new HubError('usage', `"${word}" is not an entry type. The types are: ${ENTRY_TYPES.join(', ')}${others}.`);
}

export function parseLimit(limit: string): number {
  if (/^[1-9]\d{0,8}$/.test(limit)) return Number(limit);
  throw new HubError('usage', `--limit must be a whole number above 0, not "${shown(limit)}".`);
}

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

/** As in the answers with `--json`. */
export const withStanding = <E extends KnownEntry>(entry: E): E & { readonly standing: Standing } => ({
  ...entry,
  standing: standingOf(entry),
});

const MARKS = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

/** Lines for a terminal. Type, date and project have columns before the title, so that a title cannot imitate them. */
export function entryLines(entries: readonly KnownEntry[], withType: boolean): string[] {
  const originWidth = entries.reduce((width, { origin = '' }) => Math.max(width, origin.length), 0);
  return entries.map((entry) => {
    const { id, name = id, type, date = '', title, state, origin = '', flag, content, replaced_for: by } = entry;
    const standing = standingOf(entry);
    const doubt = doubtIn(content) === undefined ? undefined : 'not confirmed';
    const replaced = by && `replaced by ${[...new Set(by.map(({ project }) => project))].join(', ')}`;
    const facts = [standing === 'holds' ? undefined : standing, doubt, flag?.kind, replaced];
    const words = facts.filter((word) => word !== undefined);
    const columns = [
      name,
      ...(withType ? [type.padEnd(10)] : []),
      date.slice(0, 10).padEnd(10),
      ...(originWidth === 0 ? [] : [origin.padEnd(originWidth)]),
      `${words.map((word) => `[${word}] `).join('')}${state === undefined ? '' : MARKS[state]}${oneLine(title)}`,
    ];
    return `${columns.join('  ')}\n`;
  });
}

async function list(types: readonly EntryType[], options: BrowseOptions, { io }: Context): Promise<void> {
  const warnings: string[] = [];
  const stderr = (text: string): void => {
    warnings.push(text);
    io.stderr(text);
  };
  // The archive may contain very many old entries, so it is read only with `--all`.
  const found = await gather(types, options, options.all === true, { io: { ...io, stderr } });
  if (options.json === true) io.stdout(jsonAnswer('entries', { entries: found.map(withStanding) }));
  else {
    io.stdout(entryLines(found, types.length > 1).join(''));
    await unseen(projectOf({ io }), io.env, found, true);
  }
  // After a warning, there may be some, but not in a form that can be read.
  if (options.json !== true && found.length === 0 && warnings.length === 0)
    io.stderr('There are no entries yet. To add one, see "ctx add --help".\n');
}

/** For commands that only know own entries: `shop/0198a2` is `0198a2`. */
export const withoutProject = (named: string, project: string): string =>
  named.startsWith(`${project}/`) ? named.slice(project.length + 1) : named;

/** @returns the entry that a person means, and the newest version of it */
async function versionsNamed(named: string, { io }: Context) {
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
  return { asked, newest: newer === undefined ? asked : await find(`${origin}/${newer}`) };
}

/** @returns the newest version @throws HubError `usage`, `bad_data`; see {@link entriesFor} */
export const entryNamed = async (id: string, context: Context): Promise<KnownEntry> =>
  (await versionsNamed(id, context)).newest;

/** One line for each fact that is not `undefined`. */
function factLines(facts: Readonly<Record<string, string | undefined>>): string {
  const lines = Object.entries(facts).map(([name, value]) => value && `${`${name}:`.padEnd(10)}${shown(value)}\n`);
  return lines.join('');
}

function entryText(entry: KnownEntry, asked: KnownEntry, cwd: string): string {
  const { type, id, date, section, state, tags, content, flag, replaced_for, supersedes, superseded_by: newer } = entry;
  const note = replaced_for && replacedText(replaced_for);
  const file = `${path.relative(cwd, entry.file)}:${entry.line}`;
  if (entry.source === 'local') {
    const marks = tags.map((tag) => `#${tag}`).join(' ') || undefined;
    const facts = { type, id, date, section, state, flag: flag && flagText(flag), note, tags: marks, file };
    return `${factLines(facts)}\n${shownBlock(content)}\n`;
  }
  const { origin = '', client = '', sequence = 0 } = entry;
  const facts = {
    id,
    replaces: supersedes,
    replaced: newer && `by ${newer}`,
    asked: asked === entry ? undefined : `for ${asked.id}, an older version, which follows`,
    note,
    file: entry.line === 0 ? undefined : file,
  };
  return foreignEntry({ type, content, timestamp: date ?? '', origin, client, sequence, flag }) + factLines(facts);
}

async function show(id: string, options: JsonFlag, { io }: Context): Promise<void> {
  const { asked, newest } = await versionsNamed(id, { io });
  const members = { entry: withStanding(newest), ...(asked === newest ? {} : { asked: withStanding(asked) }) };
  const texts = [...new Set([newest, asked])].map((entry) => entryText(entry, asked, io.cwd));
  answer(options, io, 'entry', members, texts.join('\n'));
  if (options.json !== true) await unseen(await projectToRead(io.cwd, io.env), io.env, [newest, asked], true);
}

export const addSourceOptions = (command: Command): Command =>
  command
    .option('--json', 'print one line of JSON')
    .addOption(new Option('--local', "only this project's own entries").conflicts('hub'))
    .option('--hub', 'only entries of other projects')
    .option('--all', 'include archived entries and those replaced by a newer version');

export function addTo(program: Command, context: CommandContext): void {
  const help = '\nExamples:\n  $ ctx list\n  $ ctx list decision --json';
  const about = 'list entries: first those of this project, then those of others';
  addSourceOptions(addCommand(program, 'list', about, help))
    .argument('[type]', ENTRY_TYPES.join(', '))
    .action((type: string | undefined, options: BrowseOptions) =>
      list(type === undefined ? ENTRY_TYPES : [parseType(type)], options, context),
    );
  for (const noun of program.commands) {
    const type = noun.name();
    if (!isEntryType(type)) continue;
    const listing = addCommand(noun, 'list', `list ${type}s`, `\nExample:\n  $ ctx ${type} list --json`);
    addSourceOptions(listing).action((options: BrowseOptions) => list([type], options, context));
  }
  const examples = '\nExamples:\n  $ ctx show 0198a2\n  $ ctx show 12\n  $ ctx show shop/0198a2';
  addCommand(program, 'show', 'show one entry', examples)
    .argument('<id>', 'its id, the beginning of its id, or the number of a shared entry')
    .option('--json', 'print one line of JSON')
    .action((id: string, options: JsonFlag) => show(id, options, context));
}
