/** `ctx add <type> "title"` writes the entry to its file, and then shares it if asked. The local write always stays. */
import path from 'node:path';
import { Option, type Command } from 'commander';
import { v7 as uuid } from 'uuid';
import { findSimilarEntries } from '../../core/client/query/entry-search';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { addEntry } from '../../core/client/project/context-file';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { AddedEntry } from '../../core/markdown/add-drafts';
import { checkDraft, cleanDraft, formatLocalDate } from '../../core/markdown/draft';
import { withMetadataFields } from '../../core/markdown/metadata-fields';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { ERROR_CODE_INFO, getErrorMessage } from '../../core/base/errors';
import { toSingleLine } from '../../core/entry/untrusted-text';
import type { ProgramIo } from '../../core/base/program-io';
import { formatReference } from '../../core/review/references';
import { getEntryStatus } from '../../core/entry/status';
import { supersedeLocalEntries } from '../common/edit-local-entry';
import { addCommand, formatJsonOutput, sanitizeLine, sanitizeTitle } from '../common/output';
import { type AddFlags, readEntryInput } from './add-input';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntry, resolveProjectName } from './entry-lookup';
import { reportShares, shareOutcomeToJson } from './share-report';

/** An error here neither undoes the local write nor hides that it succeeded. @returns the exit code, and the answer */
async function share({ id, entry: { type, content } }: AddedEntry, root: string, options: AddFlags, io: ProgramIo) {
  const entry = { id, type, content, timestamp: new Date().toISOString(), meta: { tool: 'ctx' } };
  try {
    const { shareAddedEntry } = await import('../common/hub-operations');
    const outcome = await shareAddedEntry(
      root,
      options.allowSecret === true ? { ...entry, allow_secret: true } : entry,
      io,
    );
    return { exit: reportShares([outcome], io, options.json), json: shareOutcomeToJson(outcome) };
  } catch (error) {
    const reason = getErrorMessage(error);
    const next = `Run "ctx connection publish --id ${id}" later.`;
    io.stderr(`ctx: warning: saved locally, not shared: ${reason}\n${next}\n`);
    return { exit: ERROR_CODE_INFO.not_shared.exit, json: { id, state: 'not_shared', reason } };
  }
}

/** Says in own entries that the new one replaces them. @returns others that are similar to it */
async function compareWithOthers(
  { id, entry: { title, content } }: AddedEntry,
  replaced: readonly ProjectEntry[],
  paths: ProjectPaths,
  { io, exit }: CommandContext,
): Promise<readonly ProjectEntry[]> {
  const project = await resolveProjectName(paths, { io });
  exit.code = reportShares(await supersedeLocalEntries({ paths, project }, replaced, { id }, io), io);
  const like = await findSimilarEntries(paths, { id, title, content }, { project, env: io.env });
  return like.filter((each) => !replaced.some((old) => old.id === each.id));
}

function likeText(like: readonly ProjectEntry[]): string {
  if (like.length === 0) return '';
  const lines = like.map(
    ({ id, name = id, title, origin = 'this project' }) => `  ${name}  ${origin}  ${toSingleLine(title)}\n`,
  );
  const own = like.some((entry) => entry.source === 'local' && getEntryStatus(entry) !== 'past');
  const hint = own ? 'If it replaces one of them: ctx review retire <id> --by <id of the new one>\n' : '';
  return `Similar entries (${like.length}):\n${lines.join('')}${hint}`;
}

async function add(type: EntryType, named: string | undefined, options: AddFlags, context: CommandContext) {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const { questions, about, replaces, id: given, ...input } = await readEntryInput(type, named, options, io);
  const replaced = await Promise.all(replaces.map((each) => resolveEntry(each, context)));
  const references = replaced.map(formatReference).join('; ');
  const notes = { questions: questions.join(' '), about: about.join(', '), replaces: references };
  const written = { ...input, type, id: given ?? uuid(), date: formatLocalDate(new Date()) };
  const draft = cleanDraft(withMetadataFields(written, notes));
  checkDraft(draft, (field) => `--${field}`);
  const entry = await addEntry(paths, draft, { signal: io.signal });
  const { id, file, line, added } = entry;
  const title = sanitizeTitle(entry.entry.title);
  const say = (text: string): void => (options.json === true ? undefined : io.stdout(text));
  const where = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  say(`${added ? `Added ${type} to ${where}` : `Already in ${where}`}: ${title} (${id})\n`);
  const like = added ? await compareWithOthers(entry, replaced, paths, context) : [];
  say(likeText(like));
  const shared = options.share === true ? await share(entry, paths.root, options, io) : undefined;
  if (shared !== undefined) context.exit.code = Math.max(context.exit.code, shared.exit);
  if (options.json !== true) return;
  const others = like.map((each) => ({ id: each.id, type: each.type, title: each.title, origin: each.origin ?? null }));
  const members = { id, type, title, file, line, added, like: others, ...(shared && { share: shared.json }) };
  io.stdout(formatJsonOutput('added', members));
}

interface TypeHelp {
  readonly what: string;
  readonly flags: readonly (readonly [flag: string, help: string])[];
  readonly example: string;
}

const SECTION = (level: string): readonly [string, string] => [
  '--section <name>',
  `the "${level} Section" to add it to, created if missing (default: General)`,
];

const HELP: Readonly<Record<EntryType, TypeHelp>> = {
  decision: {
    what: 'what was decided and why',
    flags: [
      ['--context <text>', 'why a decision was necessary (required)'],
      ['--rationale <text>', 'why this and not something else (required)'],
      ['--consequence <text>', 'what follows from it (required)'],
      ['--decision <text>', 'what was decided (default: the title)'],
      ['--status <text>', 'such as Accepted (default) or Superseded'],
    ],
    example: `"Store timestamps in UTC" \\
      --context "Two services disagreed by an hour after a clock change" \\
      --rationale "UTC has no clock changes" \\
      --consequence "Local time is for display only"`,
  },
  learning: {
    what: 'what turned out differently than expected',
    flags: [
      ['--context <text>', 'what happened (required)'],
      ['--lesson <text>', 'what you learned (required)'],
      ['--application <text>', 'what to do differently from now on (required)'],
    ],
    example: `"A closed laptop keeps its sockets open" \\
      --context "Listeners hung for hours after a lid was closed" \\
      --lesson "Only a missing heartbeat tells that the other side is gone" \\
      --application "Give every long connection a heartbeat"`,
  },
  convention: {
    what: 'what everyone here does the same way',
    flags: [SECTION('##')],
    example: '"Durations in names end in their unit: timeoutMs" --section Naming',
  },
  task: {
    what: 'what to do',
    flags: [SECTION('###'), ['--priority <word>', 'such as high, medium or low']],
    example: '"Rotate the signing key" --section Security --priority high',
  },
};

const COMMON = `
Input:
  --file, --json-file and the title - read the entry from a file or standard input. Flags override its fields.
  --file       Markdown: the title, a blank line, then **Context**: … paragraphs or text
  --json-file  {"title": "…", "context": "…", …} with the names of the flags

Exit codes: 0 written; 64 wrong flags; 65 a field is missing or a placeholder, or the entry seems to contain a secret and was not shared; 73 the file cannot be written;
            75 saved here, but not shared yet (ctx shares it later)`;

const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

function addOne(parent: Command, name: string, type: EntryType, context: CommandContext): void {
  const { what, flags, example } = HELP[type];
  const details = `${COMMON}\n\nExample:\n  $ ctx ${parent.name()} ${name} ${example}`;
  const command = addCommand(parent, name, `add a ${type}: ${what}`, details);
  command.argument('[title]', 'one line; - reads the entry from standard input');
  for (const [flag, help] of flags) command.option(flag, help);
  command
    .option('--file <path>', 'read the entry from Markdown (- = standard input)')
    .addOption(new Option('--json-file <path>', 'read the entry from JSON (- = standard input)').conflicts('file'))
    .option('--question <text>', 'a question that it answers, in other words than its own; best give two', collect)
    .option('--about <file>', 'a file that it is about; "ctx review" tells when that is gone', collect)
    .option('--replaces <id>', 'an entry that it replaces; your own gets the status Superseded', collect)
    .option('--id <id>', 'entry id; adding the same entry with the same id again changes nothing')
    .option('--share', 'also share it with other projects')
    .option('--allow-secret', 'with --share: share it even if it seems to contain a secret; the hub records this')
    .option('--json', 'print one line of JSON')
    .option('--no-input', 'for scripts; this command never asks anything')
    .action((title: string | undefined, options: AddFlags) => add(type, title, options, context));
}

export function addTo(program: Command, context: CommandContext): void {
  const verb = program
    .command('add')
    .description('add a decision, learning, convention or task')
    .showHelpAfterError(`The types are: ${ENTRY_TYPES.join(', ')}. See ctx add --help.`);
  for (const type of ENTRY_TYPES) {
    addOne(verb, type, type, context);
    addOne(program.command(type).description(`add and list ${type}s`), 'add', type, context);
  }
}
