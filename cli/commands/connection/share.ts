/**
 * `ctx share` sends entries to the hub. Its options select them, such as `--changed` or `--id`.
 * Running it twice does no harm, because the hub deduplicates entries by ID.
 */

import path from 'node:path';
import type { Command } from 'commander';
import { hasColorCodes } from '../../../core/base/color-codes';
import { ERROR_CODE_INFO, HubError } from '../../../core/base/errors';
import { ENTRY_INPUT, ENTRY_LINES_INPUT } from '../../../core/base/input-limits';
import { MAX_BATCH_ENTRIES, REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import { type ChangeResult, listSharedTexts, type Plan, toError } from '../../../core/client/operations/change';
import type { Checkout, SendOptions } from '../../../core/client/operations/checkout';
import { viewOutbox } from '../../../core/client/outbox/outbox-view';
import { describeUnreadEntryFiles } from '../../../core/client/project/entry-files';
import { describeHiddenEntries } from '../../../core/client/share-states/overshared-text';
import {
  describeExposure,
  describePrivateItems,
  type ProjectItem,
} from '../../../core/client/share-states/project-item';
import type { ProjectStates } from '../../../core/client/share-states/project-states';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder, type HubFolder } from '../../../core/client/state/hub-folder';
import { formatStaleSource } from '../../../core/integrations/import/stale-source';
import { readInputFile } from '../../../core/machine/files/read-input';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { PROJECT_FILE } from '../../../core/machine/git/project-settings';
import { parseIdentifier } from '../../../core/machine/lookup/find-entry';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import {
  parseEntryLines,
  isEntryId,
  isEntryType,
  type PublishedEntry,
  getTitle,
} from '../../../core/model/entry/entry';
import { type EntryKind, getEntryKind } from '../../../core/model/entry/entry-kind';
import { isRuleEntryId, RULE_ID_PREFIX } from '../../../core/model/entry/rule-id';
import { toStanding } from '../../../core/model/entry/standing';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { chooseWording, RELEASED_WORDING, WORDING } from '../../../core/model/entry/wording';
import { parseRecordReferences } from '../../../core/reading/view/record-reference';
import { parseKind, parseType } from '../../common/entry-options';
import { offerToClearFlags } from '../../common/flag-offer';
import { withGitMemory } from '../../common/git-memory';
import { trySync } from '../../common/hub-operations';
import { offerToJoin } from '../../common/join-offer';
import { sendFromWorktrees } from '../../common/open-checkout';
import {
  addCommand,
  collectValues,
  printResult,
  formatJsonOutput,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
  sanitizeTitle,
} from '../../common/output';
import { readImportEvidence, refreshImports } from '../../import/merged-imports';
import { findStaleSources, listStaleSources } from '../../import/stale-imports';
import type { CommandContext } from '../common/command-context';
import { findOwnId, openCurrentCheckout, rejectFile } from '../common/own-item';
import {
  formatMergedDrafts,
  reportHeld,
  reportMentions,
  reportShares,
  reportSuperseded,
  getShareExitCode,
  shareOutcomeToJson,
} from '../common/share-report';
import { SUMMARIES } from '../common/summaries';
import {
  changesToJson,
  formatChangeLines,
  formatEntryList,
  formatEntryState,
  formatSection,
  toEditRow,
} from './change-report';
import { summarizeUnshared, type UnsharedSummary } from './unshared-summary';

interface ShareFlags extends InputFlags {
  readonly pending?: boolean;
  readonly changed?: boolean;
  readonly rules?: boolean;
  readonly merged?: boolean;
  readonly type?: readonly string[];
  readonly id?: readonly string[];
  readonly replace?: boolean;
  readonly from?: string;
  readonly dryRun?: boolean;
  readonly allowSecret?: boolean;
}

interface ShareContext {
  readonly checkout: Checkout;
  readonly folder: HubFolder;
  readonly flags: ShareFlags;
  readonly io: ProgramIo;
}

/**
 * How long to wait for a sync. It is long because CI jobs start with an empty cache and must download the project's
 * history.
 */
const FULL_SYNC_TIMEOUT_MS = 60_000;

/**
 * Whether an argument names an ADR, such as `ADR-7` or a path, instead of a type of entry. Hexadecimal text is ruled
 * out, because the start of an ID such as `abc123` can look like a label.
 */
const isRecordName = (text: string): boolean => !/^[\da-f]+$/.test(text) && parseRecordReferences(text).length > 0;

/**
 * Runs the form of `ctx share` that the arguments select.
 * @returns the exit code, like every function that it calls to share something
 */
export async function runShare(
  type: string | undefined,
  content: string | undefined,
  flags: ShareFlags,
  commandContext: CommandContext,
): Promise<number> {
  // `ctx share ADR-7` is short for `ctx share --id ADR-7`.
  const isOnlyArgument = type !== undefined && content === undefined && flags.id === undefined;
  if (isOnlyArgument && isRecordName(type))
    return runShare(undefined, undefined, { ...flags, id: [type] }, commandContext);

  const io = withGitMemory(commandContext.io);
  checkFlags(type, flags);
  const { id, from: sourceFile, changed, rules, merged } = flags;
  const checkout = await openCurrentCheckout({ io }, true);
  const context = { checkout, folder: ensureHubFolder(checkout.paths, io.env), flags, io };

  // With --merged, the plan reports these files.
  if (merged !== true)
    for (const message of await describeUnreadEntryFiles(checkout.paths)) createNoticePrinter(io)(message);

  const modes = [type, id, sourceFile, changed, rules, merged, flags.type];
  if (modes.every((mode) => mode === undefined)) return shareQueued(context);
  const connection = await requireConnection(checkout.paths, io.env);
  await checkout.requireOwnToken(connection, flags.dryRun === true);
  if (rules === true) return shareEdits(context, ['rule']);
  if (changed !== undefined || flags.type !== undefined)
    return shareEdits(context, flags.type && parseKinds(flags.type));
  if (merged === true) return shareMergedBranch(context);
  if (sourceFile !== undefined) return shareFile(sourceFile, context);
  return id === undefined ? shareText(type ?? '', content, context) : shareByIds(id, context);
}

async function shareQueued(context: ShareContext): Promise<number> {
  const { checkout, folder, io } = context;
  // If entries are queued, leave a missing connection to the send below, whose error also says how many are pending.
  if ((await viewOutbox(folder).count()) === 0) await requireConnection(checkout.paths, io.env);
  const worktrees = await sendFromWorktrees(checkout, io);
  if (worktrees.sharedCount > 0)
    io.stderr(`Shared ${pluralize(worktrees.sharedCount, 'entry', 'entries')} from worktrees.\n`);
  const exitCode = await sendAndPrintTotals({ steps: [] }, context, {
    summarize: () => summarizeUnshared(checkout.paths, io, true),
  });
  return exitCode === 0 && worktrees.pendingCount > 0 ? ERROR_CODE_INFO.not_shared.exit : exitCode;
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
  if (dryRun === true && [kinds, from, changed, rules, merged].every((mode) => mode === undefined))
    throw new HubError('usage', '--dry-run requires --type, --from, --changed, --rules or --merged.');
  if (allowSecret === true && [type, id, from, changed].every((mode) => mode === undefined))
    throw new HubError('usage', '--allow-secret requires <type> <content>, --id, --from or --changed.');
}

const parseKinds = (lists: readonly string[]): EntryKind[] =>
  lists.flatMap((list) => list.trim().split(/[\s,]+/)).map(parseKind);

/** Warns about a rule that was never committed, which may be a draft that its author forgot about. */
async function warnAboutUncommittedRules(items: readonly ProjectItem[], { checkout, io }: ShareContext): Promise<void> {
  const ruleIds = items.map(({ id }) => id).filter(isRuleEntryId);
  if (ruleIds.length === 0) return;
  for (const file of await checkout.listUncommittedRules(ruleIds))
    createNoticePrinter(io)(`${file} has never been committed, so followers get a rule that isn't in your repository.`);
}

/** Adds a warning for other projects to each shared entry that mentions deleted code. A dry run only lists them. */
async function addWarnings({ checkout, flags, io }: ShareContext): Promise<void> {
  const plan = await checkout.plan({ kind: 'warn' });
  if (flags.dryRun !== true) {
    if (plan.steps.length > 0) await checkout.apply(plan);
    return;
  }
  for (const { title, edit } of plan.steps) {
    const warning = edit?.kind === 'update' ? edit.fields['not confirmed'] : undefined;
    io.stderr(`Would add a warning to "${sanitizeTitle(title)}": ${sanitizeLine(warning ?? '')}\n`);
  }
}

/** Says why `--type` or `--merged` leaves out entries that `ctx status` lists as never shared. */
function explainLeftOut(items: readonly ProjectItem[], io: ProgramIo): void {
  const guidelineCount = items.filter(({ isLocalGuideline }) => isLocalGuideline).length;
  const obsoleteItems = items.filter(({ isLocalGuideline }) => isLocalGuideline !== true);
  const heading = `Left out ${pluralize(obsoleteItems.length, 'entry that is', 'entries that are')} retired, replaced or finished. To share one: ctx share --id <id>`;

  // A section starts with a blank line, which a message doesn't need.
  const lines = formatSection(heading, obsoleteItems).slice(1);
  if (guidelineCount > 0)
    lines.push(`Left out ${pluralize(guidelineCount, 'imported guideline')}. To share one: ctx share --id <id>`);
  if (lines.length > 0) io.stderr(`${lines.join('\n')}\n`);
}

async function explainLeftOutRecords(files: readonly string[], { checkout, io }: ShareContext): Promise<void> {
  const [file] = files;
  if (file === undefined) return;
  const command = shellCommand`ctx share ${toRelativePath(io.cwd, path.join(checkout.paths.root, file))}`;
  const mirrorAdvice = (await checkout.isMirrored())
    ? 'The mirror publishes each ADR once it is merged.'
    : "To share all that are merged, run this on the hub's machine: ctx hub mirror <repository URL>";
  const problem = `Left out ${pluralize(files.length, 'ADR that was', 'ADRs that were')} never shared.`;
  io.stderr(`${problem} To share one, name it: ${sanitizeLine(command)}\n${mirrorAdvice}\n`);
}

/** Warns about the entries that aren't sent, because sections below them would be left out. */
function previewIncompleteEntries({ steps }: Plan, io: ProgramIo): void {
  for (const { refusal, held, leftOutSections } of steps) {
    if (leftOutSections === undefined) continue;
    if (refusal !== undefined) io.stderr(`Would hold back an entry: ${sanitizeLine(toError(refusal).message)}\n`);
    if (held !== undefined) createNoticePrinter(io)(held);
  }
}

/**
 * Runs `--changed`, `--type` or `--rules`. Syncs first, because another machine may have shared a newer version. If the
 * hub is unreachable, the edits are queued.
 * @param kinds shares only these kinds, including entries that were never shared
 */
async function shareEdits(context: ShareContext, kinds: readonly EntryKind[] | undefined): Promise<number> {
  const { checkout, flags, io } = context;
  const isCurrent = await checkout.receive(FULL_SYNC_TIMEOUT_MS);
  const exitCode = await sendEdits(context, kinds);
  // Promote the drafts that have been merged. That sends the whole outbox, so it has to come after the edits.
  // Otherwise, it could send a queued text that an edit was about to replace.
  const shouldPromote = isCurrent && flags.dryRun !== true;
  const { merged = [] } = shouldPromote ? await checkout.promote() : {};
  if (flags.json !== true) io.stdout(formatMergedDrafts(merged, io));
  return exitCode;
}

/** Whether an entry differs from the hub in a way that the plan doesn't share, so that the user must be told. */
function isSkippedChange({ id, state, hasUnsharedEdit, awaitedId }: ProjectItem, plan: Plan): boolean {
  if (awaitedId !== undefined) return !plan.steps.some((step) => step.id === id);
  if (hasUnsharedEdit) return false;
  return state === 'diverged' || state === 'deleted' || state === 'retracted';
}

async function sendEdits(context: ShareContext, kinds: readonly EntryKind[] | undefined): Promise<number> {
  const { checkout, flags, io } = context;
  const isOnlyRules = kinds?.every((kind) => kind === 'rule') === true;
  if (!isOnlyRules) await addWarnings(context);

  // Plan what to send. An entry isn't sent if some of its sections would be left out.
  const editsPlan = await checkout.plan({ kind: 'share edits', kinds });
  const { leftOutItems, leftOutRecords, states } = editsPlan;
  const plan = flags.dryRun === true ? editsPlan : await offerToJoin(checkout, editsPlan, flags, io);
  const incompleteIds = new Set(plan.steps.filter((step) => step.leftOutSections !== undefined).map(({ id }) => id));
  const sentItems = editsPlan.items.filter(({ id }) => !incompleteIds.has(id));
  if (kinds !== undefined) await warnAboutUncommittedRules(sentItems, context);

  const rows = sentItems.map((item) => toEditRow(item, chooseWording(io)));
  const entryList = `${formatEntryList(rows).join('\n')}\n`;
  const reportedItems = states.items.filter(({ versions }) => kinds === undefined || versions.length > 0);
  const jsonFields = { changes: changesToJson(reportedItems, sentItems) };

  // In a dry run, or if there are no edits, print the result now.
  const hasEdits = sentItems.length > 0 || plan.steps.some(({ refusal }) => refusal !== undefined);
  const shouldSend = flags.dryRun !== true && hasEdits;
  if (!shouldSend) {
    const subject = kinds === undefined ? 'changes' : kinds.map((kind) => `${kind}s`).join(' or ');
    const emptyMessage = `No ${subject}${leftOutRecords.length > 0 ? ' in .context' : ''} to share\n`;
    const text = sentItems.length === 0 ? emptyMessage : `Would share:\n${entryList}`;
    printResult(flags, io, 'shared', { entries: [], ...jsonFields }, text);
  }

  // Explain what isn't sent.
  const skippedItems = states.items.filter((item) => isSkippedChange(item, plan));
  printSkipped({ conflicts: states.conflicts, items: skippedItems }, io);
  explainLeftOut(leftOutItems, io);
  await explainLeftOutRecords(leftOutRecords, context);
  const blockedItems = states.blockedItems.filter((item) => kinds?.includes(getEntryKind(item)) !== false);
  describePrivateItems(blockedItems, kinds !== undefined).forEach(createNoticePrinter(io));
  if (!shouldSend) previewIncompleteEntries(plan, io);
  describeHiddenEntries(states).forEach(createNoticePrinter(io));

  if (!shouldSend && flags.dryRun !== true) await sendQueuedEntries(context);
  if (!shouldSend) return 0;

  if (flags.json !== true && sentItems.length > 0) io.stdout(entryList);
  return sendAndPrintOutcomes(plan, context, jsonFields);
}

/** Sends what an earlier command queued. If the hub is still unreachable, it says so, but doesn't fail. */
async function sendQueuedEntries({ checkout, folder, io }: ShareContext): Promise<void> {
  const outbox = viewOutbox(folder);
  if ((await outbox.count()) === 0) return;

  const { failure } = await trySync(checkout.paths.root, io);
  const count = await outbox.count();
  if (failure !== undefined && count > 0)
    io.stderr(`${pluralize(count, 'entry is', 'entries are')} still queued: ${sanitizeLine(failure)}\n`);
}

/** Stops `--merged` on another branch, whose entries would become current without a merge. A dry run only says so. */
async function requireMergedCheckout({ checkout, flags, io }: ShareContext): Promise<void> {
  const { judgeCheckout } = await import('../../../core/machine/git/merged-checkout');
  const verdict = await judgeCheckout(checkout.paths.root, io.env, checkout.askGit);
  if (verdict.kind === 'merged') return;
  if (verdict.kind === 'unknown') {
    const problem = "ctx can't tell whether this checkout is on the default branch, and takes all of it for merged.";
    createNoticePrinter(io)(
      `${problem} To let it check, fetch that branch, and name it as defaultBranch in ${PROJECT_FILE}.`,
    );
    return;
  }

  const name = verdict.defaultBranch === undefined ? '' : `, ${sanitizeLine(verdict.defaultBranch)}`;
  const error = new HubError(
    'config',
    `--merged shares only merged work, and this checkout isn't on the default branch${name}.`,
    {
      advice: 'Run it there. To share drafts from here, use "ctx share --changed" or "ctx share --type <types>".',
    },
  );
  if (flags.dryRun !== true) throw error;
  createNoticePrinter(io)(error.message);
}

/** Runs `--merged`, which is the CI job. */
async function shareMergedBranch(context: ShareContext): Promise<number> {
  const { checkout, folder, flags, io } = context;
  // This comes first, because a sync sends what is queued. A mirrored project gets its own error later.
  if (!(await checkout.isMirrored())) await requireMergedCheckout(context);
  const { failure } = await trySync(checkout.paths.root, io, FULL_SYNC_TIMEOUT_MS);
  if (failure !== undefined) throw new HubError('unreachable', failure);

  const importResult = await importChangedSources(context);
  const imports = importResult && (await readImportEvidence(folder, importResult));
  await addWarnings(context);
  const plan = await checkout.plan({ kind: 'share merged', imports });

  const skippedCount = plan.skipped.items.length + plan.skipped.blockedCount + plan.leftOutItems.length;
  if (skippedCount > 0) io.stderr(`Skipping ${pluralize(skippedCount, 'entry', 'entries')}.\n`);
  printSkipped(plan.skipped, io);
  explainLeftOut(plan.leftOutItems, io);
  for (const notice of plan.notices) createNoticePrinter(io)(notice);
  for (const item of plan.exposedItems) io.stderr(`ctx: ${sanitizeLine(describeExposure(item))}\n`);

  // Fail the job if a person has to act, because people rarely read the log of a passing job.
  const needsPerson = plan.skipped.conflicts.length > 0 || plan.exposedItems.length > 0;
  const exitCode = needsPerson ? ERROR_CODE_INFO.bad_data.exit : 0;
  if (flags.dryRun !== true) {
    const sendExitCode = await sendAndPrintTotals(plan, context, { skippedCount });
    return sendExitCode === 0 ? exitCode : sendExitCode;
  }

  previewIncompleteEntries(plan, io);
  const entries = plan.steps.map(({ version }) => version).filter((version) => version !== undefined);
  const jsonEntries = entries.map((entry) => ({
    id: entry.id,
    type: entry.type,
    standing: toStanding(getDeclaredStage(entry)),
  }));
  const lines = entries.map((entry) => `${formatPreviewLine(entry)}${formatEntryState(entry, chooseWording(io))}\n`);
  printResult(flags, io, 'shared', { entries: jsonEntries, skipped: skippedCount }, lines.join(''));
  return exitCode;
}

/** Imports the files that have changed since their last import. A dry run only lists them. */
async function importChangedSources({ checkout, folder, flags, io }: ShareContext) {
  if (flags.dryRun === true) {
    for (const source of await findStaleSources(checkout.paths, io.signal))
      io.stderr(`Would import ${sanitizeLine(formatStaleSource(source))}\n`);
    return undefined;
  }
  const importResult = await refreshImports(checkout, folder, io.signal);
  for (const source of listStaleSources(importResult))
    io.stderr(`Imported ${sanitizeLine(formatStaleSource(source))}\n`);
  return importResult;
}

/** Runs `--from`, which reads a JSON Lines file. */
async function shareFile(file: string, context: ShareContext): Promise<number> {
  const { checkout, flags, io } = context;
  const absolutePath = path.resolve(io.cwd, file);
  const text = (await readInputFile(absolutePath, ENTRY_LINES_INPUT)).toString('utf8');
  const allLines = parseEntryLines(text, absolutePath, checkout.project);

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
  return sendAndPrintTotals(await checkout.plan({ kind: 'resend', entries }), context);
}

/** Runs the form `<type> <content>`. If the content is `-`, it is read from standard input. */
async function shareText(typeName: string, content: string | undefined, context: ShareContext): Promise<number> {
  const { checkout, flags, io } = context;
  if (content === undefined) {
    const advice = isEntryType(typeName)
      ? `To share this project's ${typeName}s, run: ctx share --type ${typeName}. To write one: ctx add ${typeName} "…" --share`
      : `To share an existing entry, run: ctx share --id ${sanitizeLine(typeName)}`;
    throw new HubError('usage', `The content is missing. ${advice}`);
  }

  const text = content === '-' ? await io.readStdin({ limit: ENTRY_INPUT }) : content;
  const type = parseType(typeName);
  const plan = await checkout.plan({ kind: 'publish', type, content: text });

  if (hasColorCodes(text)) {
    const advice = `To remove them, use: ctx add ${type} "…" --share`;
    createNoticePrinter(io)(`The text has color codes, which this form sends as they are. ${advice}`);
  }
  if (flags.json !== true)
    io.stderr(`This form writes no file. To also keep an entry in .context, use: ctx add ${type} "…" --share\n`);
  return sendAndPrintOutcomes(plan, context);
}

async function requireId(reference: string, checkout: Checkout): Promise<string> {
  const ownId = await findOwnId(checkout, reference, 'share --id');
  if (ownId === undefined) await rejectFile(checkout, reference, 'share --id');
  const id = ownId ?? parseIdentifier(reference).id;
  if (id.startsWith(RULE_ID_PREFIX) || isEntryId(id)) return id;
  throw new HubError(
    'usage',
    `"${sanitizeLine(reference)}" is not a valid entry ID. Use up to 128 characters from A-Z a-z 0-9 . _ : -`,
  );
}

/** Runs `--id`. If one of the entries can't be sent, none is, because they may belong together. */
async function shareByIds(references: readonly string[], context: ShareContext): Promise<number> {
  const { checkout, flags, io } = context;
  const shouldReplace = flags.replace === true;
  // Sync first, so that the replacement supersedes the hub's latest version.
  if (shouldReplace) await checkout.receive(REQUEST_TIMEOUT_MS);

  const ids = new Set<string>();
  for (const reference of references) ids.add(await requireId(reference, checkout));

  const firstPlan = await checkout.plan({ kind: 'share', ids: [...ids], isDeliberate: true, shouldReplace });
  const plan = await offerToJoin(checkout, firstPlan, flags, io);
  // The steps for the IDs come first. The others are retirements that go with them.
  for (const { id, question, refusal } of plan.steps.slice(0, ids.size)) {
    const subject = ids.size === 1 ? 'This entry' : `Entry ${id}`;
    const prompt = `${subject} was retracted, maybe because of a secret. Is your text safe to share?`;
    const isAgreed = question === 'reshare' && (await createPrompter(flags, io)?.confirm(prompt)) === true;
    if (refusal === undefined || isAgreed) continue;
    const prefix = ids.size === 1 ? '' : `Nothing was shared, because of entry ${id}. `;
    throw toError({ ...refusal, problem: prefix + refusal.problem });
  }
  return sendAndPrintOutcomes(plan, context);
}

/**
 * Answers the questions that come up while sending. Sharing a retracted entry again is allowed, because the command has
 * already asked about that. Any other question is left unanswered.
 */
const createAnswers = ({ allowSecret }: ShareFlags): SendOptions => ({
  ask: (question) => (question === 'reshare' ? true : undefined),
  allowsSecret: allowSecret,
});

/** Sends with no overall timeout, and shows the progress. */
function sendInBulk(
  plan: Plan,
  { checkout, flags, io }: ShareContext,
  options: SendOptions = {},
): Promise<ChangeResult> {
  const progress = showProgress(io, 'Publishing');
  const onRateLimit = (sharedCount: number): void => {
    progress.end();
    io.stderr(`The hub asked to slow down. ${sharedCount} shared so far.\n`);
  };
  const bulk = { onProgress: progress.update, onRateLimit };
  return checkout.apply(plan, { ...createAnswers(flags), ...options, bulk }).finally(progress.end);
}

async function sendAndPrintOutcomes(plan: Plan, context: ShareContext, jsonFields = {}): Promise<number> {
  const { checkout, flags, io } = context;
  const result = await (plan.steps.length > MAX_BATCH_ENTRIES
    ? sendInBulk(plan, context)
    : checkout.apply(plan, createAnswers(flags)));
  const { outcomes } = result;
  reportSuperseded(result, io);
  if (flags.json !== true) reportShares(outcomes, io, false, result.steps);
  else io.stdout(formatJsonOutput('shared', { entries: outcomes.map(shareOutcomeToJson), ...jsonFields }));
  reportHeld(result, io);
  await reportMentions(checkout, listSharedTexts(result), io);
  await offerToClearFlags(checkout, outcomes, flags, io);
  return getShareExitCode(outcomes);
}

interface TotalsOptions {
  /** Describes what the command leaves unshared. */
  readonly summarize?: () => Promise<UnsharedSummary>;
  /** Set for `--merged`. */
  readonly skippedCount?: number;
}

async function sendAndPrintTotals(
  plan: Plan,
  context: ShareContext,
  { summarize, skippedCount }: TotalsOptions = {},
): Promise<number> {
  const { flags, io } = context;
  const result = await sendInBulk(plan, context, { sendsQueued: true });
  const { sharedCount = 0, pendingCount = 0, rejections = [], sendError } = result.totals ?? {};

  reportHeld(result, io);
  for (const { name, error } of rejections)
    io.stderr(`ctx: entry ${name} was rejected (${error.code}): ${error.message}\n`);
  if (sendError !== undefined) {
    const subject = pluralize(pendingCount, 'entry is', 'entries are');
    io.stderr(`ctx: ${subject} still queued (${sendError.code}): ${sendError.message}\n`);
    return sendError.codeInfo.exit;
  }

  const jsonRejections = rejections.map(({ entry, error }) => ({
    id: entry.id,
    code: error.code,
    reason: error.message,
  }));

  const isIdle = plan.steps.length + sharedCount + rejections.length === 0;
  const idleText = skippedCount === undefined ? 'The outbox is empty' : 'Nothing to share';
  const withheld = result.outcomes.filter((outcome) => outcome.kind === 'shared' && outcome.withheld !== undefined);
  const reach = withheld.length === 0 ? '' : `, but the hub keeps ${withheld.length} from readers`;
  const text = `${isIdle ? idleText : `Shared ${pluralize(sharedCount, 'entry', 'entries')}${reach}`}\n`;
  const summary = await summarize?.();
  const fields = {
    shared: sharedCount,
    refused: jsonRejections,
    waiting: pendingCount,
    unshared_edits: summary?.editCount,
    skipped: skippedCount,
  };
  printResult(flags, io, 'published', fields, text + (summary?.text ?? ''));
  return rejections[0]?.error.codeInfo.exit ?? 0;
}

function printSkipped(skipped: Pick<ProjectStates, 'items' | 'conflicts'>, io: ProgramIo): void {
  // These rows go to standard error, which is often a CI job's log. It must not get a retracted entry's title.
  const wording = io.stderrIsTty ? WORDING : { ...RELEASED_WORDING, showsRetractedTitles: false };
  const lines = formatChangeLines(skipped, wording).slice(1);
  if (lines.length > 0) io.stderr(`${lines.join('\n')}\n`);
}

const formatPreviewLine = ({ id, type, content }: PublishedEntry): string =>
  `${sanitizeLine(id)}  ${type.padEnd(10)}  ${sanitizeTitle(getTitle(content))}`;

const HELP = `
Without arguments, sends the queued entries in the outbox, and says what else
isn't shared. To write and share a new entry, use "ctx add … --share". The ID of
a rule is rule:<name>.

Examples:
  $ ctx share ADR-7
  $ ctx share --changed
  $ ctx share --type decision,learning
  $ ctx share --id 0199f3a2
  $ ctx add learning "Retries need jitter" -m "Clients retry in step" --share`;

/** @param name `publish` is the command's original name, which still works */
export function addShareCommand(parent: Command, name: 'share' | 'publish', context: CommandContext): void {
  addCommand(parent, name, SUMMARIES.share, HELP)
    .argument('[type]', "decision, learning, convention or task, or an ADR's name or path")
    .argument('[content]', 'Text to send without saving it in a file (- for standard input)')
    .option('--pending', 'Send the entries in the outbox (default)')
    .option('--changed', 'Share edited entries as new versions')
    .option(
      '--type <types>',
      'Share all new and edited entries of these types, such as decision,learning',
      collectValues,
    )
    .option('--rules', 'Share all new, edited and deleted rules')
    .option('--merged', 'Share all new, edited and deleted entries (for CI jobs)')
    .option('--id <id>', 'Share the entry with this ID (repeatable)', collectValues)
    .option('--replace', 'With --id, overwrite a newer version from another branch or machine')
    .option('--from <file>', "Share this project's entries from a JSON Lines file, such as entries.jsonl.rejected")
    .option('--dry-run', 'Only show what --changed, --type, --rules, --merged or --from would send')
    .option('--allow-secret', 'Share even if a secret is detected (the hub logs the override)')
    .option('--json', 'Print the result as JSON')
    .action(async (type: string | undefined, content: string | undefined, flags: ShareFlags) => {
      context.exit.code = await runShare(type, content, flags, context);
    });
}
