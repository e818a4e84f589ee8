/** `ctx add`: writes an entry to its file and optionally shares it. The local write is never rolled back. */

import { Option, type Command } from 'commander';
import { COLOR_CODES_NOTICE } from '../../../core/base/color-codes';
import { ERROR_CODE_INFO, getErrorMessage, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import {
  type AddedItem,
  type ChangeResult,
  listSharedTexts,
  type NewEntry,
  requireAddedEntry,
} from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { chooseProjectRoot, type ProjectPaths, projectPaths } from '../../../core/client/project/project-directory';
import { findReadableProject } from '../../../core/client/records/find-project';
import { readConnection } from '../../../core/client/state/connection-file';
import type { ParsedDocument } from '../../../core/documents/authoring/entry-document';
import type { Prompter } from '../../../core/machine/terminal/prompter';
import { createPrompter } from '../../../core/machine/terminal/prompts';
import { hasExplanation } from '../../../core/model/context-files/completeness';
import { losesColorCodes, readInputParts } from '../../../core/model/context-files/entry-input';
import { isPlaceholder } from '../../../core/model/context-files/fields';
import { ENTRY_TYPES, type EntryType } from '../../../core/model/entry/entry';
import { listInputFields } from '../../../core/model/fields/field-table';
import { capitalize } from '../../../core/model/fields/labels';
import type { EntryReference } from '../../../core/model/lifecycle/references';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { openCommandCheckout } from '../../common/open-checkout';
import { addCommand, collectValues, createNoticePrinter, sanitizeLine } from '../../common/output';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { requireReference } from '../common/own-item';
import { reportHeld, reportMentions, reportRejections, reportShares, shareOutcomeToJson } from '../common/share-report';
import { SUMMARIES } from '../common/summaries';
import { resolveAboutPaths } from './about-paths';
import { moveDocumentLinks, reportDocumentFacts, requireDocumentTitle } from './add-document';
import { formatAddHelp, TYPE_HELP } from './add-help';
import { type AddFlags, createFieldOption, readAddInput } from './add-input';
import type { EditableEntry } from './add-interactive';
import { asksForAdr, choosePlace } from './add-place';
import { formatAddition, formatAdditionJson, formatSimilarEntries, reportRecordChanges } from './add-report';

type AddInput = NewEntry &
  EditableEntry &
  Pick<ParsedDocument, 'titleGuess'> & { readonly replaces: readonly EntryReference[] };

interface WrittenEntry {
  readonly result: ChangeResult;
  /** Set if the user has been asked for anything. Only then are they also asked whether to share the entry. */
  readonly prompter: Prompter | undefined;
}

interface ShareReport {
  readonly exitCode: number;
  readonly json: object | undefined;
}

async function runAdd(
  type: EntryType,
  title: string | undefined,
  options: AddFlags,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const isJson = options.json === true;
  const paths = await findTargetProject(options, context);
  const checkout = await openCommandCheckout(paths, io);
  const input = await readInput(type, title, checkout, options, io);

  const { result, prompter } = await writeEntry(input, checkout, options, io);
  const addition = requireAddedEntry(result);
  if (!isJson) io.stdout(await formatAddition(type, addition, options.share === true, checkout.catalog, io));
  reportRecordChanges(addition, result, io);
  reportDocumentFacts(input, addition, options, io);
  await warnIfIgnored(paths, [addition.file], { stderr: io.stderr, askGit: checkout.askGit });

  const similarEntries = await findSimilarEntries(addition, input.replaces, checkout);
  const showsShortIds = io.stdoutIsTty && similarEntries.length > 0;
  const shortIds = showsShortIds ? await checkout.catalog.listShortIds(similarEntries) : [];
  if (!isJson) io.stdout(formatSimilarEntries(similarEntries, shortIds));

  const shouldShare = options.share ?? (await askToShare(addition, paths, io, prompter));
  let share: ShareReport | undefined;
  if (shouldShare) {
    share = await shareNewEntry(addition, checkout, options, io);
    context.exit.code = share.exitCode;
  } else {
    reportHeld(result, io);
  }
  if (isJson) io.stdout(formatAdditionJson(type, addition, similarEntries, share?.json));
}

async function findTargetProject(options: AddFlags, context: CommandContext): Promise<ProjectPaths> {
  const { cwd, env } = context.io;
  const project = await findReadableProject(cwd, env);
  if (project !== undefined) return project;
  // A repository's first ADR needs no `.context`.
  if (asksForAdr(options)) return projectPaths(chooseProjectRoot(cwd));
  return requireCurrentProject(context, options.share);
}

/** Reads the entry from the options or a file, and looks up the entries and paths that it names. */
async function readInput(
  type: EntryType,
  title: string | undefined,
  checkout: Checkout,
  options: AddFlags,
  io: ProgramIo,
): Promise<AddInput> {
  const input = await readAddInput(type, title, options, io);
  const replaces: EntryReference[] = [];
  for (const name of input.replaces) {
    const reference = await requireReference(checkout, name);
    replaces.push(reference);
  }
  const about = resolveAboutPaths(input.about, checkout.paths.root, io);
  return { ...input, about, replaces };
}

const formatOption = (field: string): string => (field === 'body' ? '-m' : `--${field}`);
const formatTemplateField = (field: string): string => (field === 'body' ? 'a paragraph' : `**${capitalize(field)}**`);

const hasOnlyTitle = (input: AddInput): boolean =>
  !isPlaceholder(input.title) && !hasExplanation(readInputParts(input));

/** Writes the entry to its file. Opens the editor with `--edit`, and prompts if there is only a title. */
async function writeEntry(
  givenInput: AddInput,
  checkout: Checkout,
  options: AddFlags,
  io: ProgramIo,
): Promise<WrittenEntry> {
  const prompter = createPrompter(options, io);
  const place = await choosePlace(givenInput, checkout, options, io, prompter);
  const adrFolder = place.folder;
  if (adrFolder === undefined) requireCurrentProject({ io }, options.share);
  if (adrFolder === undefined && options.edit !== true) requireDocumentTitle(givenInput, options);
  const input = await moveDocumentLinks(givenInput, checkout, adrFolder, options, io);
  // An error names a missing field the way that the user would enter it.
  const formatLabel = options.edit === true ? formatTemplateField : formatOption;

  const save = async (text: EditableEntry): Promise<ChangeResult> => {
    // The files and the branch may have changed while the user was typing. Without --share, a question may follow.
    if (options.share === true) checkout.keepGitAnswers();
    else checkout.reload();
    const entry = { ...input, ...text };
    const result =
      adrFolder === undefined
        ? await checkout.change({ kind: 'add', entry, formatLabel })
        : await checkout.change({ kind: 'add record', folder: adrFolder, entry, formatLabel });
    const warn = createNoticePrinter(io);
    if (losesColorCodes(givenInput) || losesColorCodes(entry)) warn(COLOR_CODES_NOTICE);
    await place.finish?.()?.catch(onHubError((error) => warn(error.message)));
    return result;
  };

  if (options.edit === true) {
    // Only an ADR keeps the Markdown that it was read from.
    const editorInput = adrFolder === undefined ? { ...input, source: undefined } : input;
    const { addInEditor } = await import('./add-interactive');
    const result = await addInEditor(editorInput, { checkout, adrFolder, save }, options, io, prompter);
    return { result, prompter };
  }
  if (prompter !== undefined && hasOnlyTitle(input)) {
    const { addWithPrompts } = await import('./add-interactive');
    const result = await addWithPrompts(input, save, options, io, prompter);
    return { result, prompter };
  }
  const result = await save(input);
  return { result, prompter: undefined };
}

/** Finds entries that a new entry may replace, apart from those that it does. */
async function findSimilarEntries(
  addition: AddedItem,
  replacedEntries: readonly EntryReference[],
  checkout: Checkout,
): Promise<readonly EntryView[]> {
  if (!addition.added) return [];
  const { title, content } = addition.entry;
  const entries = await checkout.catalog.findSimilar({ id: addition.id, title, content });
  const replacedIds = new Set(replacedEntries.map((replaced) => replaced.id));
  return entries.filter((entry) => !replacedIds.has(entry.id));
}

/** Returns the command that shares a new entry later. */
function formatShareCommand(addition: AddedItem): string {
  // A record's ID is only a hash, and its number may be in several logs.
  const name = addition.record?.path ?? addition.id;
  return sanitizeLine(shellCommand`ctx share --id ${name}`);
}

async function askToShare(
  addition: AddedItem,
  paths: ProjectPaths,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<boolean> {
  if (prompter === undefined) return false;
  const connection = await readConnection(paths, io.env).catch(() => undefined);
  if (connection === undefined) return false;
  const hasAgreed = await prompter.confirm('Share it with other projects?');
  if (!hasAgreed) io.stderr(`Not shared. To share it later: ${formatShareCommand(addition)}\n`);
  return hasAgreed;
}

/**
 * Shares the new entry, and the retirement of the entries that it replaces. A failure is only a warning, because the
 * entry is already saved.
 */
async function shareNewEntry(
  addition: AddedItem,
  checkout: Checkout,
  options: AddFlags,
  io: ProgramIo,
): Promise<ShareReport> {
  const { id } = addition;
  try {
    const change = { kind: 'share', ids: [id], isAddition: true } as const;
    const result = await checkout.change(change, { allowsSecret: options.allowSecret });
    // The new entry comes first. A retirement that goes with it is reported only if it was rejected.
    const entryOutcomes = result.outcomes.slice(0, 1);
    const retirements = result.outcomes.slice(1);
    const entryExitCode = reportShares(entryOutcomes, io, options.json);
    const retirementExitCode = reportRejections(retirements, io);
    reportHeld(result, io);
    await reportMentions(checkout, listSharedTexts(result), io);
    const exitCode = Math.max(entryExitCode, retirementExitCode);
    const [json] = entryOutcomes.map(shareOutcomeToJson);
    return { exitCode, json };
  } catch (error) {
    const reason = getErrorMessage(error);
    const advice = `Run "${formatShareCommand(addition)}" later.`;
    io.stderr(`ctx: warning: saved locally, not shared: ${reason}\n${advice}\n`);
    const json = { id, state: 'not_shared', reason };
    return { exitCode: ERROR_CODE_INFO.not_shared.exit, json };
  }
}

function addTypeCommand(parent: Command, name: string, type: EntryType, context: CommandContext): void {
  const { description, flags = [] } = TYPE_HELP[type];
  const helpText = formatAddHelp(type, `ctx ${parent.name()} ${name}`);
  const command = addCommand(parent, name, description, helpText);

  command.argument('[title]', 'One-line title, or - to read the entry from standard input');
  command.option('-m, --message <text>', 'The text below the title. Repeat it for more paragraphs', collectValues);
  command.option('-e, --edit', "Write the entry in your editor ($VISUAL, $EDITOR or Git's core.editor)");
  for (const field of listInputFields(type)) command.addOption(createFieldOption(field, context.io));
  for (const [flag, help] of flags) command.option(flag, help);

  command
    .option('--file <path>', 'Read the entry from a Markdown file (- for standard input)')
    .addOption(
      new Option('--json-file <path>', 'Read the entry from a JSON file (- for standard input)').conflicts('file'),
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
