/**
 * `ctx share`: plans what to share (`core/client/publish/plan-share.ts`), sends it (`core/client/publish/share.ts`) and
 * prints the result. It is idempotent, because the hub deduplicates entries by ID.
 */
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { Command } from 'commander';
import { v7 as uuid } from 'uuid';
import { ERROR_CODE_INFO, HubError } from '../../../core/base/errors';
import { MAX_BATCH_ENTRIES, REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { ProgramIo } from '../../../core/base/program-io';
import type { ProjectItem, ProjectStates } from '../../../core/client/changes/project-states';
import { VIA_NO_FILE } from '../../../core/client/history/provenance';
import { planMergeShare } from '../../../core/client/publish/plan-merge';
import { startBackfill } from '../../../core/client/outbox/backfill-marker';
import { Outbox } from '../../../core/client/outbox/outbox';
import { projectPaths } from '../../../core/client/project/project-directory';
import { type PlanContext, planEditShare, planShareById } from '../../../core/client/publish/plan-share';
import { share, type ShareResult } from '../../../core/client/publish/share';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import {
  checkPublishedEntry,
  parseEntryLines,
  isEntryId,
  isEntryType,
  normalizeContent,
  type PublishedEntry,
  getTitle,
} from '../../../core/entry/entry';
import type { EntryKind } from '../../../core/entry/entry-kind';
import { isRuleEntryId, RULE_ID_PREFIX } from '../../../core/entry/rule-id';
import { getEntryStatus } from '../../../core/entry/status';
import { formatStaleSource } from '../../../core/import/stale-source';
import { rethrowFileError } from '../../../core/machine/files/file-errors';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { parseKind, parseType } from '../../common/entry-options';
import { offerToClearFlags } from '../../common/flag-offer';
import { sendFromWorktrees, trySync } from '../../common/hub-operations';
import {
  addCommand,
  printResult,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
} from '../../common/output';
import { toShareOptions } from '../../common/share-options';
import { readImportEvidence, refreshImports } from '../../import/merged-imports';
import { findStaleSources, listStaleSources } from '../../import/stale-imports';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { stripProjectPrefix } from '../entry-lookup';
import { resolveLocalId } from '../flag-and-retract';
import { reportShares, getShareExitCode, shareOutcomeToJson } from '../share-report';
import { describeHiddenEntries } from '../../../core/client/changes/overshared-text';
import { changesToJson, formatChangeLines, formatEntryList, formatEntryState, toEditRow } from './change-report';
import { summarizeUnshared, type UnsharedSummary } from './unshared-summary';
import { SUMMARIES } from '../summaries';

interface ShareFlags extends JsonFlag {
  readonly pending?: boolean;
  readonly changed?: boolean;
  readonly rules?: boolean;
  readonly merged?: boolean;
  readonly type?: readonly string[];
  readonly id?: string;
  readonly replace?: boolean;
  readonly from?: string;
  readonly dryRun?: boolean;
  readonly allowSecret?: boolean;
}

interface SendContext {
  readonly projectDir: string;
  readonly flags: ShareFlags;
  readonly io: ProgramIo;
}

type ShareContext = SendContext & PlanContext;

/** CI jobs start with an empty cache and must download the project's history. */
const CI_SYNC_TIMEOUT_MS = 60_000;

/** @returns the exit code, like every function that it calls to share something */
export async function runShare(
  type: string | undefined,
  content: string | undefined,
  flags: ShareFlags,
  { io }: CommandContext,
): Promise<number> {
  checkFlags(type, flags);
  const { id, from: sourceFile, changed, rules, merged, replace, dryRun } = flags;
  const paths = requireCurrentProject({ io });
  const sendContext = { projectDir: paths.root, flags, io };
  if ((type ?? id ?? sourceFile ?? changed ?? rules ?? merged ?? flags.type) === undefined) {
    // With queued entries, the error also says how many are pending.
    if ((await new Outbox(ensureHubFolder(paths, io.env)).count()) === 0) await requireConnection(paths, io.env);
    const worktrees = await sendFromWorktrees(paths, io);
    if (worktrees.sharedCount > 0)
      io.stderr(`Shared ${pluralize(worktrees.sharedCount, 'entry', 'entries')} from worktrees.\n`);
    const exitCode = await sendAndPrintTotals([], sendContext, () => summarizeUnshared(paths, io, true));
    return exitCode === 0 && worktrees.pendingCount > 0 ? ERROR_CODE_INFO.not_shared.exit : exitCode;
  }

  const { project } = await requireConnection(paths, io.env);
  const printWarningPreview = (title: string, warning: string): void =>
    io.stderr(`Would add a warning to "${sanitizeLine(title)}": ${sanitizeLine(warning)}\n`);
  const context: ShareContext = {
    ...sendContext,
    folder: ensureHubFolder(paths, io.env),
    project,
    signal: io.signal,
    previewWarning: dryRun === true ? printWarningPreview : undefined,
  };
  if (rules === true) return shareEdits(context, ['rule']);
  if ((changed ?? flags.type) !== undefined) return shareEdits(context, flags.type && parseKinds(flags.type));
  if (merged === true) return shareMergedBranch(context);
  if (sourceFile !== undefined) return shareFile(sourceFile, context);
  // Sync first, so that the replacement supersedes the hub's latest version.
  if (replace === true) await trySync(paths.root, io, REQUEST_TIMEOUT_MS, true);
  const entry = id === undefined ? await createEntry(type ?? '', content, io) : await findEntryToShare(id, context);
  if (id === undefined && flags.json !== true)
    io.stderr(`This form writes no file. To also keep an entry in .context, use: ctx add ${entry.type} "…" --share\n`);
  return sendAndPrintOutcomes([entry], context);
}

/** @throws HubError `usage` if the options conflict */
function checkFlags(
  type: string | undefined,
  { id, from, changed, rules, merged, pending, replace, dryRun, allowSecret, type: kinds }: ShareFlags,
): void {
  if ([type, id, from, changed, rules, merged, pending, kinds].filter((mode) => mode !== undefined).length > 1)
    throw new HubError(
      'usage',
      'Use only one of <type> <content>, --id, --type, --from, --changed, --rules, --merged or --pending.',
    );
  if (replace === true && id === undefined)
    throw new HubError('usage', '--replace overwrites one entry, so it requires --id: ctx share --id <id> --replace');
  if (dryRun === true && (kinds ?? from ?? changed ?? rules ?? merged) === undefined)
    throw new HubError('usage', '--dry-run requires --type, --from, --changed, --rules or --merged.');
  if (allowSecret === true && (type ?? id ?? from ?? changed) === undefined)
    throw new HubError('usage', '--allow-secret requires <type> <content>, --id, --from or --changed.');
}

const parseKinds = (lists: readonly string[]): EntryKind[] =>
  lists.flatMap((list) => list.trim().split(/[\s,]+/)).map(parseKind);

/** A rule that was never committed may be a draft that its author forgot about. */
async function warnAboutUncommittedRules(items: readonly ProjectItem[], { folder, io }: ShareContext): Promise<void> {
  const ruleIds = items.map(({ id }) => id).filter(isRuleEntryId);
  if (ruleIds.length === 0) return;
  const { listUncommittedRules } = await import('../../../core/client/changes/uncommitted-rules');
  for (const file of await listUncommittedRules(folder, ruleIds))
    createNoticePrinter(io)(`${file} has never been committed, so followers get a rule that isn't in your repository.`);
}

/**
 * Runs `--changed`, `--type` or `--rules`. Syncs first, because another machine may have shared a newer version. If the
 * hub is unreachable, the edits are queued.
 * @param kinds shares only these kinds, including entries that were never shared
 */
async function shareEdits(context: ShareContext, kinds: readonly EntryKind[] | undefined): Promise<number> {
  const { projectDir, flags, io } = context;
  // Only receive, because an edit takes the place of its queued text.
  await trySync(projectDir, io, undefined, true);
  const { shares, states } = await planEditShare(context, kinds);
  const [sentItems, entries] = [shares.map(({ item }) => item), shares.map(({ nextVersion }) => nextVersion)];
  if (kinds !== undefined) await warnAboutUncommittedRules(sentItems, context);
  const entryList = `${formatEntryList(sentItems.map(toEditRow)).join('\n')}\n`;
  const reportedItems = states.items.filter(({ versions }) => kinds === undefined || versions.length > 0);
  const jsonFields = { changes: changesToJson(reportedItems, sentItems) };
  const shouldSend = flags.dryRun !== true && entries.length > 0;
  if (!shouldSend) {
    const emptyMessage = `No ${kinds?.map((kind) => `${kind}s`).join(' or ') ?? 'changes'} to share\n`;
    const text = entries.length === 0 ? emptyMessage : `Would share:\n${entryList}`;
    printResult(flags, io, 'shared', { entries: [], ...jsonFields }, text);
  }
  const isSkippedChange = ({ state, hasUnsharedEdit }: ProjectItem): boolean =>
    !hasUnsharedEdit && (state === 'diverged' || state === 'deleted' || state === 'retracted');
  printSkipped({ conflicts: states.conflicts, items: states.items.filter(isSkippedChange) }, io);
  describeHiddenEntries(states).forEach(createNoticePrinter(io));
  if (!shouldSend && flags.dryRun !== true && (await new Outbox(context.folder).count()) > 0)
    await trySync(projectDir, io);
  if (!shouldSend) return 0;
  if (flags.json !== true) io.stdout(entryList);
  return sendAndPrintOutcomes(entries, context, jsonFields);
}

/** Runs `--merged`, which is the CI job. */
async function shareMergedBranch(context: ShareContext): Promise<number> {
  const { projectDir, flags, io } = context;
  const { failure } = await trySync(projectDir, io, CI_SYNC_TIMEOUT_MS);
  if (failure !== undefined) throw new HubError('unreachable', failure);
  const importResult = await importChangedSources(context);
  const imports = importResult && (await readImportEvidence(context.folder, importResult));
  const { entries, skipped, notices } = await planMergeShare(context, imports);
  printSkipped(skipped, io);
  for (const notice of notices) createNoticePrinter(io)(notice);
  // Fail the job on conflicts, because people rarely read the log of a passing job.
  const exitCode = skipped.conflicts.length > 0 ? ERROR_CODE_INFO.bad_data.exit : 0;
  if (flags.dryRun !== true) return (await sendAndPrintTotals(entries, context)) || exitCode;
  const jsonEntries = entries.map((entry) => ({ id: entry.id, type: entry.type, standing: getEntryStatus(entry) }));
  const lines = entries.map((entry) => `${formatPreviewLine(entry)}${formatEntryState(entry)}\n`);
  printResult(flags, io, 'shared', { entries: jsonEntries }, lines.join(''));
  return exitCode;
}

/** Imports the files that have changed since their last import. A dry run only lists them. */
async function importChangedSources({ folder, project, signal, flags, io }: ShareContext) {
  if (flags.dryRun === true) {
    for (const source of await findStaleSources(folder.project, signal))
      io.stderr(`Would import ${sanitizeLine(formatStaleSource(source))}\n`);
    return undefined;
  }
  const importResult = await refreshImports(folder, project, signal);
  for (const source of listStaleSources(importResult))
    io.stderr(`Imported ${sanitizeLine(formatStaleSource(source))}\n`);
  return importResult;
}

/** Runs `--from`, which reads a JSON Lines file. */
async function shareFile(file: string, context: ShareContext): Promise<number> {
  const { folder, project, flags, io } = context;
  const absolutePath = path.resolve(io.cwd, file);
  const text = await fsp.readFile(absolutePath, 'utf8').catch(rethrowFileError('read', absolutePath));
  const allLines = parseEntryLines(text, absolutePath, project);
  const projectLines = allLines.filter((line) => line !== 'foreign');
  const skippedCount = allLines.length - projectLines.length;
  if (skippedCount > 0) io.stderr(`Skipped ${pluralize(skippedCount, 'entry', 'entries')} from other projects.\n`);
  if (flags.dryRun === true) {
    for (const line of projectLines)
      io.stdout(`${line instanceof HubError ? sanitizeLine(line.message) : formatPreviewLine(line)}\n`);
    return 0;
  }
  const entries = projectLines.map((line) => {
    if (line instanceof HubError) throw line;
    return line;
  });
  if (entries.length > 0) await startBackfill(folder);
  return sendAndPrintTotals(entries, context);
}

/** Builds an entry from the `<type> <content>` arguments. If the content is `-`, it is read from standard input. */
async function createEntry(type: string, content: string | undefined, io: ProgramIo): Promise<PublishedEntry> {
  if (content === undefined) {
    const advice = isEntryType(type)
      ? `To share this project's ${type}s, run: ctx share --type ${type}. To write one: ctx add ${type} "…" --share`
      : `To share an existing entry, run: ctx share --id ${sanitizeLine(type)}`;
    throw new HubError('usage', `The content is missing. ${advice}`);
  }
  const text = content === '-' ? await io.readStdin() : content;
  const entry = {
    id: uuid(),
    type: parseType(type),
    content: normalizeContent(text),
    timestamp: new Date().toISOString(),
    meta: { via: VIA_NO_FILE },
  };
  checkPublishedEntry(entry);
  return entry;
}

function findEntryToShare(idArgument: string, context: ShareContext): Promise<PublishedEntry> {
  const { project, flags, io } = context;
  const reference = stripProjectPrefix(idArgument, project);
  if (!reference.startsWith(RULE_ID_PREFIX) && !isEntryId(reference.replace(/^#/, '')))
    throw new HubError(
      'usage',
      `"${reference}" is not a valid entry ID. Use up to 128 characters from A-Z a-z 0-9 . _ : -`,
    );
  return planShareById(context, reference, {
    shouldReplace: flags.replace === true,
    resolveId: (localIds) => resolveLocalId(reference, localIds, project, io),
  });
}

/** Sends with no overall timeout, and shows the progress. */
function sendInBulk(entries: readonly PublishedEntry[], { projectDir, flags, io }: SendContext): Promise<ShareResult> {
  const progress = showProgress(io, 'Publishing');
  const onRateLimit = (sharedCount: number): void => {
    progress.end();
    io.stderr(`The hub asked to slow down. ${sharedCount} shared so far.\n`);
  };
  // A file's entries keep the tool that wrote them.
  const options = { ...toShareOptions(io), ...(flags.from !== undefined && { tool: undefined }) };
  const bulk = { onProgress: progress.update, onRateLimit };
  return share(projectDir, applyAllowSecret(entries, flags), { ...options, bulk }).finally(progress.end);
}

async function sendAndPrintOutcomes(
  entries: readonly PublishedEntry[],
  context: SendContext,
  jsonFields = {},
): Promise<number> {
  const { projectDir, flags, io } = context;
  const { outcomes } = await (entries.length > MAX_BATCH_ENTRIES
    ? sendInBulk(entries, context)
    : share(projectDir, applyAllowSecret(entries, flags), toShareOptions(io)));
  if (flags.json !== true) reportShares(outcomes, io);
  else io.stdout(formatJsonOutput('shared', { entries: outcomes.map(shareOutcomeToJson), ...jsonFields }));
  await offerToClearFlags(projectPaths(projectDir), outcomes, flags, io);
  return getShareExitCode(outcomes);
}

/** @param summarize describes what the command leaves unshared */
async function sendAndPrintTotals(
  entries: readonly PublishedEntry[],
  context: SendContext,
  summarize?: () => Promise<UnsharedSummary>,
): Promise<number> {
  const { flags, io } = context;
  const { sharedCount, pendingCount, rejections, sendError } = await sendInBulk(entries, context);
  if (sendError !== undefined) {
    const subject = pluralize(pendingCount, 'entry is', 'entries are');
    io.stderr(`ctx: ${subject} still pending (${sendError.code}): ${sendError.message}\n`);
    return sendError.codeInfo.exit;
  }
  const jsonRejections = rejections.map(({ entry, error }) => ({
    id: entry.id,
    code: error.code,
    reason: error.message,
  }));
  const isIdle = entries.length + sharedCount + rejections.length === 0;
  const text = isIdle ? 'The outbox is empty\n' : `Shared ${pluralize(sharedCount, 'entry', 'entries')}\n`;
  const summary = await summarize?.();
  const fields = {
    shared: sharedCount,
    refused: jsonRejections,
    waiting: pendingCount,
    unshared_edits: summary?.editCount,
  };
  printResult(flags, io, 'published', fields, text + (summary?.text ?? ''));
  for (const { id, code, reason } of jsonRejections) io.stderr(`ctx: entry ${id} was rejected (${code}): ${reason}\n`);
  return rejections[0]?.error.codeInfo.exit ?? 0;
}

const applyAllowSecret = (entries: readonly PublishedEntry[], { allowSecret }: ShareFlags): readonly PublishedEntry[] =>
  allowSecret === true ? entries.map((entry) => ({ ...entry, allow_secret: true })) : entries;

function printSkipped(skipped: Pick<ProjectStates, 'items' | 'conflicts'>, io: ProgramIo): void {
  const lines = formatChangeLines(skipped).slice(1);
  if (lines.length > 0) io.stderr(`${lines.join('\n')}\n`);
}

const formatPreviewLine = ({ id, type, content }: PublishedEntry): string =>
  `${sanitizeLine(id)}  ${type.padEnd(10)}  ${sanitizeLine(getTitle(content))}`;

const HELP = `
Without arguments, sends the pending entries in the outbox, and says what else
isn't shared. To write and share a new entry, use "ctx add … --share". The ID of
a rule is rule:<name>.

Examples:
  $ ctx share --changed
  $ ctx share --type decision,learning
  $ ctx share --id 0199f3a2
  $ ctx add learning "Retries need jitter" -m "Clients retry in step" --share`;

/** @param name `publish` is the command's original name, which still works */
export function addShareCommand(parent: Command, name: 'share' | 'publish', context: CommandContext): void {
  addCommand(parent, name, SUMMARIES.share, HELP)
    .argument('[type]', 'decision, learning, convention or task')
    .argument('[content]', 'Text to send without saving it in a file (- for standard input)')
    .option('--pending', 'Send the entries in the outbox (default)')
    .option('--changed', 'Share edited entries as new versions')
    .option(
      '--type <types>',
      'Share all new and edited entries of these types, such as decision,learning',
      (value: string, values: readonly string[] | undefined) => [...(values ?? []), value],
    )
    .option('--rules', 'Share all new, edited and deleted rules')
    .option('--merged', 'Share all new, edited and deleted entries (for CI jobs)')
    .option('--id <id>', 'Share the entry with this ID')
    .option('--replace', 'With --id, overwrite a newer version from another branch or machine')
    .option('--from <file>', "Share this project's entries from a JSON Lines file, such as entries.jsonl.rejected")
    .option('--dry-run', 'Only show what --changed, --type, --rules, --merged or --from would send')
    .option('--allow-secret', 'Share even if a secret is detected (the hub logs the override)')
    .option('--json', 'Print the result as JSON')
    .action(async (type: string | undefined, content: string | undefined, flags: ShareFlags) => {
      context.exit.code = await runShare(type, content, flags, context);
    });
}
