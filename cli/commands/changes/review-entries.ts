/**
 * Implements `ctx review`: lists local entries that may be out of date, and saves search questions, which are other
 * ways to ask for an entry.
 */

import path from 'node:path';
import { decodeLeniently } from '../../../core/base/decode';
import { HubError } from '../../../core/base/errors';
import { ANSWERS_INPUT } from '../../../core/base/input-limits';
import type { ProgramIo } from '../../../core/base/program-io';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { CodeLinks } from '../../../core/client/catalog/code-links';
import type { EntryUpdate } from '../../../core/client/operations/change';
import type { OwnDraft } from '../../../core/client/operations/checkout';
import { findReadableProject } from '../../../core/client/records/find-project';
import { findChangeDecisions, findObsoleteCitations } from '../../../core/client/review/change-decisions';
import { checkLog, checkLogChange } from '../../../core/client/review/check-log';
import { reviewDiff, reviewProject, addFlagFindings, findUnmergedFindings } from '../../../core/client/review/review';
import { addUnmergedWork } from '../../../core/client/review/unmerged-work';
import { parseSpreadsheet, type SheetLayout, type SheetRecord } from '../../../core/machine/command-line/spreadsheet';
import { readFileOrStdin, STDIN_NAME } from '../../../core/machine/files/read-input';
import { buildDiffArgs } from '../../../core/machine/git/diff';
import { isEntryId } from '../../../core/model/entry/entry';
import { getWarnings, formatWarning } from '../../../core/model/entry/entry-warnings';
import { getRuleEntryId } from '../../../core/model/entry/rule-id';
import { getStateLabel } from '../../../core/model/entry/stage';
import { toTitleLine } from '../../../core/model/entry/untrusted-text';
import { chooseWording, RELEASED_WORDING, type Wording, WORDING } from '../../../core/model/entry/wording';
import { capitalize } from '../../../core/model/fields/labels';
import { getField } from '../../../core/model/fields/parse';
import { formatChangeDecisions, formatLogFindings } from '../../../core/reading/code-links/change-comment';
import type { LinkedEntry, ChangeLink } from '../../../core/reading/code-links/file-links';
import { toLinkedJson } from '../../../core/reading/code-links/link-json';
import { describeChangeLinks, formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import { formatDiffReview } from '../../../core/reading/review/diff-relevance';
import type { ReviewFinding } from '../../../core/reading/review/findings';
import { describeLogFinding, type LogFinding } from '../../../core/reading/review/log-findings';
import { extractSummary } from '../../../core/reading/search/excerpts';
import { toEntryJson } from '../../../core/reading/view/entry-json';
import { type EntryView, getShortName } from '../../../core/reading/view/entry-view';
import { findCommandName } from '../../common/command-names';
import { parseLimit } from '../../common/entry-options';
import { formatFlagAnswers } from '../../common/flag-report';
import { openCatalog } from '../../common/open-catalog';
import {
  printResult,
  formatJsonOutput,
  type JsonFlag,
  pluralize,
  sanitizeLine,
  sanitizeBlock,
  createNoticePrinter,
} from '../../common/output';
import { type StepProgress, withStepProgress } from '../../common/step-progress';
import { syncBeforeRead } from '../../common/sync-before-read';
import { formatUnmergedAnswers, formatWithdrawAnswer, looksAbandoned } from '../../common/unmerged-answers';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';
import { reportHeld, reportRejections } from '../common/share-report';

export interface ReviewOptions extends JsonFlag {
  readonly questions?: boolean;
  readonly answers?: string;
  /** `true` when no commit or branch was given. */
  readonly diff?: string | true;
  readonly markdown?: boolean;
  readonly limit: string;
}

/** The sync timeout for `--diff`. It is long because CI jobs start with an empty cache. */
const DIFF_SYNC_TIMEOUT_MS = 60_000;

const INCOMPLETE_NOTICE = "This review is incomplete, because the hub's entries couldn't be read.";

type EntryLocation = Pick<EntryView, 'file' | 'line' | 'sequence' | 'number' | 'isRecord' | 'path'>;

function formatLocation(location: EntryLocation, { io }: CommandContext): string {
  const { file, line, sequence, number = sequence, isRecord, path: record } = location;
  if (isRecord === true && record !== undefined) return sanitizeLine(record);
  if (sequence === undefined) return sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  return `ctx show ${number}`;
}

export async function runReview(options: ReviewOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const limit = parseLimit(options.limit);
  if (options.answers !== undefined) return addQuestionsFromFile(options.answers, options, context);
  if (options.questions === true) return listEntriesWithoutQuestions(limit, options, context);
  const base = options.diff === true ? 'HEAD' : options.diff;
  const wording = options.json === true ? RELEASED_WORDING : chooseWording(io);
  if (options.markdown !== true)
    await printFindings(await collectFindings(base, context, wording), limit, options, context);
  else if (base === undefined) throw new HubError('usage', '--markdown requires --diff.');
  else io.stdout(await formatDiffAsMarkdown(base, context));
}

interface Review {
  readonly findings: readonly ReviewFinding<EntryView>[];
  /** The decisions about a change, or else the obsolete ones that code still cites. */
  readonly decisions: readonly LinkedEntry<ChangeLink>[];
  readonly log: readonly LogFinding[];
  readonly isDiff: boolean;
  readonly catalog: Catalog;
}

/** @param base reviews only the entries that relate to the changes since this commit */
function collectFindings(base: string | undefined, context: CommandContext, wording: Wording): Promise<Review> {
  return withStepProgress(context.io, async ({ stderr, begin }) => {
    const { cwd, env } = context.io;
    const io = { cwd, env, stderr };
    begin('Syncing');
    const paths = (await findReadableProject(cwd, env, createNoticePrinter(io))) ?? requireCurrentProject(context);
    const readerPaths = await syncBeforeRead(paths, io, {
      timeoutMs: base === undefined ? undefined : DIFF_SYNC_TIMEOUT_MS,
    });
    const catalog = await openCatalog(paths, io, { reader: readerPaths, needsLineNumbers: true });
    const found =
      base === undefined ? await reviewEverything(catalog, begin, wording) : await reviewChange(catalog, base, begin);
    return { ...found, isDiff: base !== undefined, catalog };
  });
}

type Findings = Pick<Review, 'findings' | 'decisions' | 'log'>;

async function reviewChange(catalog: Catalog, base: string, begin: StepProgress['begin']): Promise<Findings> {
  begin('Comparing the entries with the change');
  const diffArgs = await buildDiffArgs(catalog.paths.root, base);
  const findings = await reviewDiff(catalog, base, diffArgs);
  const isListed = ({ entry }: LinkedEntry): boolean => findings.some((finding) => finding.entry.id === entry.id);
  begin('Finding the decisions about the change');
  const decisions = (await findChangeDecisions(catalog, diffArgs)).filter((decision) => !isListed(decision));
  begin('Checking the decision log');
  return { findings, decisions, log: await checkLogChange(catalog, base, diffArgs) };
}

async function reviewEverything(catalog: Catalog, begin: StepProgress['begin'], wording: Wording): Promise<Findings> {
  begin('Reading the entries');
  const links = await CodeLinks.load(catalog);
  begin("Comparing the entries with Git's history");
  const localFindings = await reviewProject(catalog, new Date(), true, links.entries);
  begin('Finding flags and unmerged entries');
  const projectFindings = [...(await findUnmergedFindings(catalog)), ...localFindings];
  const findings = await addFlagFindings(
    catalog,
    await addUnmergedWork(catalog, projectFindings, links.entries, wording),
  );
  begin('Searching the code for citations');
  const decisions = await findObsoleteCitations(catalog, links);
  begin('Checking the decision log');
  return { findings, decisions, log: await checkLog(catalog, links.entries) };
}

/** Describes the entries that relate to the changes since a commit, for a pull request. */
export async function formatDiffAsMarkdown(base: string, context: CommandContext): Promise<string> {
  const { findings, decisions, log, catalog } = await collectFindings(base, context, WORDING);
  const sections = [
    formatLogFindings(log),
    formatChangeDecisions(decisions, (entry) => entry.record ?? formatLocation(entry, context)),
    formatDiffReview(
      findings.map(({ entry, about }) => ({
        ...entry,
        title: formatLabeledTitle(entry),
        about,
        location: formatLocation(entry, context),
      })),
    ),
    catalog.cacheError === undefined ? '' : `${INCOMPLETE_NOTICE}\n`,
  ];
  return sections.filter((section) => section !== '').join('\n');
}

/** Lists short IDs for a terminal. For a pipe, the list is empty, so that scripts get the full IDs. */
async function listTerminalIds(
  rows: readonly { readonly entry: EntryView }[],
  catalog: Catalog,
  io: ProgramIo,
): Promise<readonly string[]> {
  return io.stdoutIsTty ? catalog.listShortIds(rows.map(({ entry }) => entry)) : [];
}

/** Gives the user the advice of `ctx status` for their own work. A draft that still has its branch needs none. */
function listUnmergedAnswers(
  { entry, about, hasBranch }: ReviewFinding<EntryView>,
  ownDrafts: readonly OwnDraft[],
  io: ProgramIo,
): string[] {
  if (entry.share_state !== 'unmerged' || about !== undefined) return [];
  const { id, number, newer_version: newerVersion } = entry;
  const abandonedDrafts = ownDrafts.filter((draft) => draft.number === number && looksAbandoned(draft));
  if (abandonedDrafts.length > 0) return abandonedDrafts.map(formatWithdrawAnswer);
  if (hasBranch === true) return [];
  return formatUnmergedAnswers(
    { id: getRuleEntryId(id) ?? id, number, isInFile: newerVersion !== undefined },
    chooseWording(io),
  );
}

async function printDecisions(
  { decisions, isDiff, catalog }: Review,
  limit: number,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  if (decisions.length === 0) return;

  const wording = chooseWording(io);
  const shownDecisions = decisions.slice(0, limit);
  const shortIds = await listTerminalIds(shownDecisions, catalog, io);
  const citedHeading = `${capitalize(wording.retiredOrReplaced)} decisions that code still cites:`;
  io.stdout(`${isDiff ? 'Decisions about this change:' : citedHeading}\n`);

  for (const [index, { entry, links }] of shownDecisions.entries()) {
    const named = io.stdoutIsTty ? await catalog.withUsableLabels(entry) : entry;
    const state = io.stdoutIsTty ? getStateLabel(entry) : entry.stage;
    const label = entry.stage === 'obsolete' && isDiff ? `[${state ?? ''}] ` : '';
    const lines = [
      `${shortIds[index] ?? entry.label ?? entry.id}  ${label}${toTitleLine(entry.title)}`,
      ...getWarnings(named, wording).map(formatWarning),
      entry.stage === 'obsolete' ? '' : extractSummary(entry.content),
      describeChangeLinks(links),
    ];
    io.stdout(`${lines.filter((line) => line !== '').join('\n    ')}\n`);
  }
  if (decisions.length > limit) io.stderr(`${decisions.length - limit} more. Raise --limit to see them.\n`);
}

function printLog(log: readonly LogFinding[], limit: number, io: ProgramIo): void {
  if (log.length > 0) io.stdout('Decision log:\n');
  for (const finding of log.slice(0, limit)) {
    const level = finding.kind === 'forgotten_proposal' ? 'question' : 'warning';
    io.stdout(
      `${sanitizeLine(finding.file)}:${finding.line}  ${level}\n    ${describeLogFinding(finding, sanitizeLine, chooseWording(io))}\n`,
    );
  }
  if (log.length > limit) io.stderr(`${log.length - limit} more. Raise --limit to see them.\n`);
}

function reviewToJson({ findings, decisions, log, isDiff, catalog }: Review, limit: number): object {
  const entries = findings.slice(0, limit).map(({ entry, why: reasons }) => ({ ...toEntryJson(entry), why: reasons }));
  const linked = decisions.length > 0 && { [isDiff ? 'decisions' : 'cited']: decisions.map(toLinkedJson) };
  return {
    entries,
    left: findings.length - entries.length,
    ...linked,
    ...(log.length > 0 && { log }),
    incomplete: catalog.cacheError && true,
  };
}

async function printFindings(review: Review, limit: number, flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const { findings, decisions, log, catalog } = review;
  const { cacheError } = catalog;
  if (cacheError !== undefined) io.stderr(`${INCOMPLETE_NOTICE}\n`);

  const shownFindings = findings.slice(0, limit);
  if (flags.json === true) {
    io.stdout(formatJsonOutput('review', reviewToJson(review, limit)));
    return;
  }

  const hasUnmerged = shownFindings.some(({ entry }) => entry.share_state === 'unmerged');
  const ownDrafts = hasUnmerged ? await (await openCurrentCheckout(context)).listOwnDrafts() : [];
  const shortIds = await listTerminalIds(shownFindings, catalog, io);
  for (const [index, finding] of shownFindings.entries()) {
    const { entry, why: reasons, about } = finding;
    const pipedId = entry.label === undefined ? entry.id : getShortName(entry, catalog.project);
    const originLabel = entry.origin === undefined ? '' : `${entry.origin}  `;
    io.stdout(
      `${shortIds[index] ?? pipedId}  ${entry.kind}  ${originLabel}${sanitizeLine(entry.title)}\n    ${formatLocation(entry, context)}\n`,
    );
    for (const reason of reasons) if (reason !== '') io.stdout(`    ${sanitizeLine(reason)}\n`);
    for (const line of listUnmergedAnswers(finding, ownDrafts, io)) io.stdout(`    ${line}\n`);
    if (entry.flag !== undefined && about === undefined) {
      const name = await findCommandName(catalog, entry);
      for (const line of formatFlagAnswers(entry.kind, name, entry.record)) io.stdout(`    ${line}\n`);
    }
  }

  if (findings.length + decisions.length + log.length === 0 && cacheError === undefined)
    io.stderr('No entries need review.\n');
  else if (findings.length > shownFindings.length)
    io.stderr(`${findings.length - shownFindings.length} more. Raise --limit to see them.\n`);

  if (findings.length > 0 && decisions.length > 0) io.stdout('\n');
  await printDecisions(review, limit, context);
  if (findings.length + decisions.length > 0 && log.length > 0) io.stdout('\n');
  printLog(log, limit, io);
}

/** Lists current entries that have no search questions. */
async function listEntriesWithoutQuestions(
  limit: number,
  { json }: ReviewOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const catalog = await openCatalog(requireCurrentProject(context), io);
  const matchingEntries = (await catalog.list({ source: 'local' })).entries.filter(
    (entry) =>
      entry.stage !== 'obsolete' && entry.isRecord !== true && getField(entry.content, 'questions') === undefined,
  );
  const shownEntries = matchingEntries.slice(0, limit);

  if (json === true) {
    const entries = shownEntries.map(({ id, type, title, content }) => ({ id, type, title, content }));
    io.stdout(formatJsonOutput('questions', { entries, left: matchingEntries.length - shownEntries.length }));
    return;
  }

  for (const { id, content } of shownEntries) io.stdout(`${id}\n${sanitizeBlock(content)}\n\n`);
  if (matchingEntries.length === 0) io.stderr('Every entry has questions.\n');
  else io.stderr(`Showing ${shownEntries.length} of ${matchingEntries.length} entries without questions.\n`);
}

const ANSWERS_LAYOUT: SheetLayout = {
  keyHeaders: ['entryid', 'id', 'entry'],
  valueHeader: /^(?:(?:search|first|second|third)?questions?|q|answers?|fragen?)\d*$/,
  expectedColumns: '"id" and "question"',
  isKey: isEntryId,
};

/**
 * Reads the file for `--answers`, and returns each row's entry ID and questions.
 * @param source a path, or `-` for standard input
 * @throws HubError `bad_data` if any row is incomplete
 */
async function readAnswersFile(source: string, io: ProgramIo): Promise<readonly SheetRecord[]> {
  const text = await readFileOrStdin(source, ANSWERS_INPUT, io, decodeLeniently);
  const sourceLabel = source === '-' ? STDIN_NAME : source;
  const rows = parseSpreadsheet(text, sourceLabel, ANSWERS_LAYOUT);
  const incompleteRow = rows.find(({ key, values }) => key === '' || values.length === 0);
  if (incompleteRow === undefined) return rows;
  throw new HubError(
    'bad_data',
    `${sourceLabel}, line ${incompleteRow.line}, has no ${incompleteRow.key === '' ? 'ID' : 'question'}. ` +
      'Each line needs an ID and its questions, separated by tabs, commas or semicolons.',
  );
}

/** Adds search questions from a file. Checks every row before changing any entry. */
async function addQuestionsFromFile(source: string, flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const rows = await readAnswersFile(source, io);
  const checkout = await openCurrentCheckout(context);

  // An entry's questions may be spread over several rows.
  const questionsById = new Map<string, ReadonlySet<string>>();
  for (const { key, values } of rows) {
    const id = await requireOwnId(checkout, key, 'edit', io);
    questionsById.set(id, new Set([...(questionsById.get(id) ?? []), ...values]));
  }
  const updates = [...questionsById].map(([id, questions]): EntryUpdate => ({
    id,
    fields: { questions: [...questions].join(' ') },
  }));

  const result = await checkout.change({ kind: 'update', updates });
  context.exit.code = reportRejections(result.outcomes, io);
  reportHeld(result, io);
  const ids = result.steps.map(({ id }) => id);
  printResult(flags, io, 'answered', { ids }, `Added questions to ${pluralize(ids.length, 'entry', 'entries')}.\n`);
}
