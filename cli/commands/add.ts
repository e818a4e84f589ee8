/** `ctx add`: writes an entry to its file and optionally shares it. The local write is never rolled back. */

import path from 'node:path';
import { Option, type Command } from 'commander';
import { ERROR_CODE_INFO, getErrorMessage, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import {
  type AddedItem,
  type ChangeResult,
  type NewEntry,
  requireAddedEntry,
} from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { chooseProjectRoot, type ProjectPaths, projectPaths } from '../../core/client/project/project-directory';
import { findReadableProject } from '../../core/client/records/find-project';
import { readConnection } from '../../core/client/state/connection-file';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { getDeclaredStage } from '../../core/entry/status';
import { toTitleLine } from '../../core/entry/untrusted-text';
import type { EntryReference } from '../../core/lifecycle/references';
import type { Prompter } from '../../core/machine/terminal/prompter';
import { createPrompter } from '../../core/machine/terminal/prompts';
import { hasExplanation } from '../../core/markdown/completeness';
import { readDraftParts } from '../../core/markdown/draft';
import { isPlaceholder } from '../../core/markdown/fields';
import { hasHeadingEntries } from '../../core/markdown/parse';
import { capitalize, renderField } from '../../core/text/labels';
import type { EntryView } from '../../core/view/entry-view';
import { openCommandCheckout } from '../common/open-checkout';
import {
  addCommand,
  collectValues,
  createNoticePrinter,
  formatJsonOutput,
  sanitizeLine,
  sanitizeTitle,
} from '../common/output';
import { warnIfIgnored } from '../common/warn-if-ignored';
import { resolveAboutPaths } from './about-paths';
import { type AddFlags, readEntryInput } from './add-input';
import { addInEditor, addWithPrompts, type EditableEntry } from './add-interactive';
import { asksForAdr, choosePlace } from './add-place';
import { type CommandContext, requireCurrentProject } from './command-context';
import { requireReference } from './own-item';
import { reportHeld, reportShares, reportSuperseded, shareOutcomeToJson } from './share-report';
import { SUMMARIES } from './summaries';

/** Returns the command that shares a new entry later. A record's ID is only a hash, and its number may be in several logs. */
const formatShareCommand = ({ id, record }: AddedItem): string =>
  sanitizeLine(shellCommand`ctx share --id ${record?.path ?? id}`);

/**
 * Shares the new entry, and the retirement of those that it replaces. A failure is only a warning, because the entry is
 * already saved.
 * @returns the exit code and JSON result
 */
async function shareNewEntry(entry: AddedItem, checkout: Checkout, options: AddFlags, io: ProgramIo) {
  const { id } = entry;
  try {
    const result = await checkout.change(
      { kind: 'share', ids: [id], isAddition: true },
      { allowsSecret: options.allowSecret },
    );
    const [outcome, ...retirements] = result.outcomes;
    const exitCodes = [
      reportShares(outcome === undefined ? [] : [outcome], io, options.json),
      reportShares(
        retirements.filter(({ kind }) => kind === 'refused'),
        io,
      ),
    ];
    reportHeld(result, io);
    return { exitCode: Math.max(...exitCodes), json: outcome && shareOutcomeToJson(outcome) };
  } catch (error) {
    const reason = getErrorMessage(error);
    const advice = `Run "${formatShareCommand(entry)}" later.`;
    io.stderr(`ctx: warning: saved locally, not shared: ${reason}\n${advice}\n`);
    return { exitCode: ERROR_CODE_INFO.not_shared.exit, json: { id, state: 'not_shared', reason } };
  }
}

/** Finds entries that the new one may replace, apart from those that it does. */
async function findSimilar(
  { id, entry: { title, content } }: AddedItem,
  replacedEntries: readonly EntryReference[],
  { catalog }: Checkout,
): Promise<readonly EntryView[]> {
  const similarEntries = await catalog.findSimilar({ id, title, content });
  return similarEntries.filter((similarEntry) => !replacedEntries.some((replaced) => replaced.id === similarEntry.id));
}

function formatSimilarEntries(similarEntries: readonly EntryView[]): string {
  if (similarEntries.length === 0) return '';
  const lines = similarEntries.map(
    ({ id, name = id, label = name, title, origin = 'this project' }) =>
      `  ${label}  ${origin}  ${toTitleLine(title)}\n`,
  );
  const hasCurrentLocalEntry = similarEntries.some(
    (entry) => entry.source !== 'hub' && getDeclaredStage(entry) !== 'obsolete',
  );
  const hint = hasCurrentLocalEntry
    ? 'If the new entry replaces one of these: ctx review retire <id> --by <new id>\n'
    : '';
  return `Similar entries (${similarEntries.length}):\n${lines.join('')}${hint}`;
}

const formatOption = (field: string): string => (field === 'body' ? '-m' : `--${field}`);
const formatTemplateField = (field: string): string => (field === 'body' ? 'a paragraph' : `**${capitalize(field)}**`);

/**
 * Creates the entry from the options. Opens the editor with `--edit`, and prompts if there is only a title.
 * @returns the entry, and the prompter if the user has been asked for anything
 */
async function createFromInput(input: NewEntry & EditableEntry, checkout: Checkout, options: AddFlags, io: ProgramIo) {
  const formatLabel = options.edit === true ? formatTemplateField : formatOption;
  const terminal = createPrompter(options, io);
  const { folder, finish } = await choosePlace(input, checkout, options, io, terminal);
  if (folder === undefined) requireCurrentProject({ io }, options.share);
  const save = async (text: EditableEntry): Promise<ChangeResult> => {
    // The user may have taken a while.
    checkout.reload();
    const addition = { entry: { ...input, ...text }, formatLabel };
    const result = await (folder === undefined
      ? checkout.change({ kind: 'add', ...addition })
      : checkout.change({ kind: 'add record', folder, ...addition }));
    await finish?.()?.catch(onHubError(({ message }) => createNoticePrinter(io)(message)));
    return result;
  };
  const isTitleOnly = !isPlaceholder(input.title) && !hasExplanation(readDraftParts(input));
  const prompter = options.edit === true || isTitleOnly ? terminal : undefined;
  if (options.edit === true)
    return {
      result: await addInEditor(
        folder === undefined ? { ...input, source: undefined } : input,
        save,
        options,
        io,
        prompter,
      ),
      prompter,
    };
  if (prompter === undefined) return { result: await save(input), prompter };
  return { result: await addWithPrompts(input, save, io, prompter), prompter };
}

async function askToShare(entry: AddedItem, paths: ProjectPaths, io: ProgramIo, prompter: Prompter): Promise<boolean> {
  if ((await readConnection(paths, io.env).catch(() => undefined)) === undefined) return false;
  if (await prompter.confirm('Share it with other projects?')) return true;
  io.stderr(`Not shared. To share it later: ${formatShareCommand(entry)}\n`);
  return false;
}

async function runAdd(type: EntryType, titleArgument: string | undefined, options: AddFlags, context: CommandContext) {
  const { io } = context;
  const paths =
    (await findReadableProject(io.cwd, io.env)) ??
    (asksForAdr(options) ? projectPaths(chooseProjectRoot(io.cwd)) : requireCurrentProject(context, options.share));
  const checkout = await openCommandCheckout(paths, io);
  const input = await readEntryInput(type, titleArgument, options, io);
  const replaces: EntryReference[] = [];
  for (const reference of input.replaces) replaces.push(await requireReference(checkout, reference));
  const about = resolveAboutPaths(input.about, paths.root, io);
  const { result, prompter } = await createFromInput({ ...input, about, replaces }, checkout, options, io);
  const addedEntry = requireAddedEntry(result);
  const { id, file, line, added: isAdded, record } = addedEntry;
  const title = sanitizeTitle(addedEntry.entry.title);
  const printText = (text: string): void => (options.json === true ? undefined : io.stdout(text));
  const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  if (record !== undefined)
    printText(`Added ${sanitizeLine(`${record.label ?? type} in ${path.relative(io.cwd, file)}`)}: ${title}\n`);
  else printText(`${isAdded ? `Added ${type} to ${location}` : `Already in ${location}`}: ${title} (${id})\n`);
  reportSuperseded({ steps: result.steps.filter(({ edit }) => record !== undefined || edit?.kind === 'record') }, io);
  for (const note of record?.notes ?? []) io.stderr(`${sanitizeLine(note)}\n`);
  await warnIfIgnored(paths, [file], io);
  const similarEntries = isAdded ? await findSimilar(addedEntry, replaces, checkout) : [];
  printText(formatSimilarEntries(similarEntries));
  const shouldShare = options.share ?? (prompter !== undefined && (await askToShare(addedEntry, paths, io, prompter)));
  const shareResult = shouldShare ? await shareNewEntry(addedEntry, checkout, options, io) : undefined;
  if (shareResult === undefined) reportHeld(result, io);
  else context.exit.code = shareResult.exitCode;
  if (options.json !== true) return;
  const similarJson = similarEntries.map((similarEntry) => ({
    id: similarEntry.id,
    type: similarEntry.type,
    title: similarEntry.title,
    origin: similarEntry.origin ?? null,
  }));
  const fields = {
    id,
    type,
    title,
    file,
    line,
    added: isAdded,
    ...(record && { label: record.label, path: record.path }),
    like: similarJson,
    ...(shareResult && { share: shareResult.json }),
  };
  io.stdout(formatJsonOutput('added', fields));
}

interface TypeHelp {
  readonly description: string;
  readonly flags: readonly (readonly [flag: string, help: string])[];
  readonly example: string;
}

const buildSectionOption = (headingMarker: string): readonly [string, string] => [
  '--section <name>',
  `The "${headingMarker}" section to add the entry to, created if missing (default: General)`,
];

const TYPE_HELP: Readonly<Record<EntryType, TypeHelp>> = {
  decision: {
    description: 'Record a decision and its rationale',
    flags: [
      ['--context <text>', 'Why the decision was needed'],
      ['--rationale <text>', 'Why you chose this option'],
      ['--consequence <text>', 'What changes as a result'],
      ['--decision <text>', 'What was decided, if the title leaves something out'],
      ['--status <text>', 'Status, such as Accepted (default) or Proposed'],
      [
        '--adr',
        'Write it as the next ADR (default if there are ADRs and no .context). A whole document is only numbered and linked',
      ],
      ['--no-adr', 'Write it in .context'],
      ['--adr-folder <folder>', 'Write it as the next ADR in this folder'],
    ],
    example: '"Store timestamps in UTC" -m "UTC has no clock changes"',
  },
  learning: {
    description: 'Record a lesson learned',
    flags: [
      ['--context <text>', 'What happened'],
      ['--lesson <text>', 'What you learned'],
      ['--application <text>', 'What to do differently from now on'],
    ],
    example: `"A closed laptop keeps its sockets open" \\
      -m "Only a missed heartbeat reveals a dead peer" --share`,
  },
  convention: {
    description: 'Record a convention that the project follows',
    flags: [buildSectionOption('##')],
    example: '"End duration names with the unit" --section Naming',
  },
  task: {
    description: 'Add a task',
    flags: [buildSectionOption('###'), ['--priority <word>', 'Priority, such as high, medium or low']],
    example: '"Rotate the signing key" --section Security --priority high',
  },
};

const SENTENCE_HELP = `
A title and one sentence are enough: use -m, or any one field. With only a
title, asks for the fields in a terminal. In .context, headings move down to fit
below the entry's own, so "## Rollout" becomes "### Rollout".
`;

const COMMON_HELP = `
Input formats (options override fields from the file):
  --file       Markdown: "# Title", then any text. Sections, and labeled
               paragraphs such as "${renderField('context', '…')}", are optional
  --json-file  {"title": "…", "context": "…"} (keys match the option names)

Exit codes:
  0   Saved
  64  Invalid options
  65  The text is missing or a placeholder, the editor was canceled, or the
      entry wasn't shared because it may contain a secret
  73  The file can't be written
  75  Saved and queued, but not shared yet`;

function addTypeCommand(parent: Command, name: string, type: EntryType, context: CommandContext): void {
  const { description, flags, example } = TYPE_HELP[type];
  const intro = hasHeadingEntries(type) ? SENTENCE_HELP : '';
  const helpText = `${intro}${COMMON_HELP}\n\nExample:\n  $ ctx ${parent.name()} ${name} ${example}`;
  const command = addCommand(parent, name, description, helpText);
  command.argument('[title]', 'One-line title, or - to read the entry from standard input');
  command.option('-m, --message <text>', 'The text below the title. Repeat it for more paragraphs', collectValues);
  command.option('-e, --edit', "Write the entry in your editor ($VISUAL, $EDITOR or Git's core.editor)");
  for (const [flag, help] of flags) command.option(flag, help);
  command
    .option('--file <path>', 'Read the entry from a Markdown file (- for standard input)')
    .addOption(
      new Option('--json-file <path>', 'Read the entry from a JSON file (- for standard input)').conflicts('file'),
    )
    .option('--question <text>', 'A question this entry answers, to improve search (repeatable)', collectValues)
    .option(
      '--about <file>',
      'A file, file:lines, folder or glob that the entry is about, for "ctx why" (repeatable)',
      collectValues,
    )
    .option(
      '--replaces <id>',
      'An entry that this one replaces. If the old entry is local, it is marked Superseded (repeatable)',
      collectValues,
    )
    .option('--id <id>', 'Entry ID. Repeating the command with the same ID and content has no effect')
    .option('--share', 'Also share the entry with other projects')
    .option('--allow-secret', 'With --share, share the entry even if a secret is detected (the hub logs the override)')
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((title: string | undefined, options: AddFlags) => runAdd(type, title, options, context));
}

export function addTo(program: Command, context: CommandContext): void {
  const parentCommand = program
    .command('add')
    .description(SUMMARIES.add)
    .showHelpAfterError(`The types are: ${[...ENTRY_TYPES, 'rule'].join(', ')}. See ctx add --help.`);
  for (const type of ENTRY_TYPES) {
    addTypeCommand(parentCommand, type, type, context);
    const summary = type === 'task' ? 'Complete, skip or reopen a task' : `Add and list ${type}s`;
    addTypeCommand(program.command(type).description(summary), 'add', type, context);
  }
}
