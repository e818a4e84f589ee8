/**
 * Implements `ctx review`: lists local entries that may be out of date, and records confirmations, retirements and
 * search questions.
 */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { matchEntry, type ProjectEntry } from '../../core/client/query/load-entries';
import { requireConnection } from '../../core/client/state/connection-file';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import {
  decodeSpreadsheet,
  parseSpreadsheet,
  type SheetLayout,
  type SheetRecord,
} from '../../core/command-line/spreadsheet';
import { ENTRY_TYPES, isEntryId } from '../../core/entry/entry';
import { isWrittenBy } from '../../core/entry/read-mark';
import { getRuleEntryId } from '../../core/entry/rule-id';
import { getEntryStatus } from '../../core/entry/status';
import { rethrowFileError } from '../../core/machine/files/file-errors';
import { getMetadataField, type MetadataFields } from '../../core/markdown/metadata-fields';
import {
  isActiveEntry,
  reviewDiff,
  reviewProject,
  addFlagFindings,
  findUnmergedFindings,
} from '../../core/client/query/review';
import { formatDiffReview } from '../../core/review/diff-relevance';
import type { ReviewFinding } from '../../core/review/findings';
import { buildConfirmedFields, buildRetiredFields } from '../../core/review/verdicts';
import { editLocalEntry, getToday, type LocalEditResult, type TargetProject } from '../common/edit-local-entry';
import { parseLimit } from '../common/entry-options';
import { toEntryJson } from '../common/entry-output';
import { formatFlagAnswers } from '../common/flag-report';
import { createPrompter } from '../common/prompts';
import { offerToRestore } from '../common/restore-offer';
import { toShareOptions } from '../common/share-options';
import { syncBeforeRead } from '../common/sync-before-read';
import { formatUnmergedAnswers } from '../common/unmerged-answers';
import {
  printResult,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
  sanitizeBlock,
} from '../common/output';
import { readFileOrStdin } from './add-input';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntry, collectEntries, resolveProjectName } from './entry-lookup';
import { reportShares } from './share-report';
import { addUnmergedWork } from '../../core/client/query/unmerged-work';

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

const collectLocalEntries = (context: CommandContext): Promise<ProjectEntry[]> =>
  collectEntries(ENTRY_TYPES, { local: true }, false, context);

/** Finds an entry in any project, so that the error for editing another project's entry can name that project. */
const findEntry = async (
  localEntries: readonly ProjectEntry[],
  id: string,
  context: CommandContext,
): Promise<ProjectEntry> =>
  (/^#?\d+$/.test(id) ? undefined : matchEntry(localEntries, id)) ?? resolveEntry(id, context);

type EntryLocation = Pick<ProjectEntry, 'file' | 'line' | 'sequence' | 'number'>;

const formatLocation = ({ file, line, sequence, number = sequence }: EntryLocation, { io }: CommandContext): string =>
  sequence === undefined ? sanitizeLine(`${path.relative(io.cwd, file)}:${line}`) : `ctx show ${number}`;

export async function runReview(options: ReviewOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const limit = parseLimit(options.limit);
  if (options.answers !== undefined) return addQuestionsFromFile(options.answers, options, context);
  if (options.questions === true) return listEntriesWithoutQuestions(limit, options, context);
  const base = options.diff === true ? 'HEAD' : options.diff;
  if (options.markdown !== true) printFindings(await collectFindings(base, context), limit, options, context);
  else if (base === undefined) throw new HubError('usage', '--markdown requires --diff.');
  else io.stdout(await formatDiffAsMarkdown(base, context));
}

/** @param base reviews only the entries that relate to the changes since this commit */
async function collectFindings(base: string | undefined, context: CommandContext) {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const readerPaths = await syncBeforeRead(paths, io, base === undefined ? undefined : DIFF_SYNC_TIMEOUT_MS);
  const scope = {
    project: await resolveProjectName(paths, context),
    reader: readerPaths,
    env: io.env,
    onWarning: createNoticePrinter(io),
  };
  if (base !== undefined) return reviewDiff(paths, base, scope);
  const findings = [...(await findUnmergedFindings(paths, scope)), ...(await reviewProject(paths, scope, new Date()))];
  return addFlagFindings(await addUnmergedWork(findings, paths, scope), paths, scope);
}

/** Describes the entries that relate to the changes since a commit, for a pull request. */
export async function formatDiffAsMarkdown(base: string, context: CommandContext): Promise<string> {
  const findings = await collectFindings(base, context);
  return formatDiffReview(
    findings.map(({ entry, about }) => ({ ...entry, about, location: formatLocation(entry, context) })),
  );
}

function printFindings(
  findings: readonly ReviewFinding<ProjectEntry>[],
  limit: number,
  flags: JsonFlag,
  context: CommandContext,
): void {
  const { io } = context;
  const shownFindings = findings.slice(0, limit);
  if (flags.json === true) {
    const entries = shownFindings.map(({ entry, why: reasons }) => ({ ...toEntryJson(entry), why: reasons }));
    io.stdout(formatJsonOutput('review', { entries, left: findings.length - shownFindings.length }));
    return;
  }
  for (const { entry, why: reasons, about, hasBranch } of shownFindings) {
    const originLabel = entry.origin === undefined ? '' : `${entry.origin}  `;
    io.stdout(
      `${entry.id}  ${entry.kind}  ${originLabel}${sanitizeLine(entry.title)}\n    ${formatLocation(entry, context)}\n`,
    );
    for (const reason of reasons) if (reason !== '') io.stdout(`    ${sanitizeLine(reason)}\n`);
    if (entry.share_state === 'unmerged' && about === undefined && hasBranch !== true) {
      const id = getRuleEntryId(entry.id) ?? entry.id;
      for (const line of formatUnmergedAnswers(id, entry.sequence, entry.newer_version !== undefined))
        io.stdout(`    ${line}\n`);
    }
    if (entry.flag !== undefined && about === undefined)
      io.stdout(`    ${formatFlagAnswers(entry.kind, entry.sequence ?? entry.shared_as?.at(-1) ?? entry.id)}\n`);
  }
  if (shownFindings.length === 0) io.stderr('No entries need review.\n');
  else if (findings.length > shownFindings.length)
    io.stderr(`${findings.length - shownFindings.length} more. Raise --limit to see them.\n`);
}

/** Lists current entries that have no search questions. */
async function listEntriesWithoutQuestions(
  limit: number,
  { json }: ReviewOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const matchingEntries = (await collectLocalEntries(context)).filter(
    (entry) => isActiveEntry(entry) && getMetadataField(entry.content, 'questions') === undefined,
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
  const file = path.resolve(io.cwd, source);
  const [sourceLabel, text] =
    source === '-'
      ? ['Standard input', await readFileOrStdin(source, io)]
      : [source, decodeSpreadsheet(await fsp.readFile(file).catch(rethrowFileError('read', file)))];
  const records = parseSpreadsheet(text, sourceLabel, ANSWERS_LAYOUT);
  const incompleteRecord = records.find(({ key, values }) => key === '' || values.length === 0);
  if (incompleteRecord === undefined) return records;
  throw new HubError(
    'bad_data',
    `${sourceLabel}, line ${incompleteRecord.line}, has no ${incompleteRecord.key === '' ? 'ID' : 'question'}. ` +
      'Each line needs an ID and its questions, separated by tabs, commas or semicolons.',
  );
}

/** Adds search questions from a file. Checks every row before changing any entry. */
async function addQuestionsFromFile(source: string, flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const records = await readAnswersFile(source, io);
  const localEntries = await collectLocalEntries(context);
  // An entry's questions may be spread over several rows.
  const questionsByEntry = new Map<ProjectEntry, ReadonlySet<string>>();
  for (const { key, values } of records) {
    const entry = await findEntry(localEntries, key, context);
    questionsByEntry.set(entry, new Set([...(questionsByEntry.get(entry) ?? []), ...values]));
  }
  const ids: string[] = [];
  for (const [entry, questions] of questionsByEntry)
    ids.push((await editMetadata(entry, { questions: [...questions].join(' ') }, context)).id);
  printResult(flags, io, 'answered', { ids }, `Added questions to ${pluralize(ids.length, 'entry', 'entries')}.\n`);
}

async function shareStatus({ paths, project }: TargetProject, entry: ProjectEntry, status: string, io: ProgramIo) {
  const isOrphaned = entry.share_state === 'unmerged' || entry.share_state === 'deleted';
  if (!isOrphaned && !isWrittenBy(entry, await requireConnection(paths, io.env))) {
    const problem = `${entry.client ?? 'Another user'} shared this entry, and it isn't in your files.`;
    const advice = 'Pull or check out the branch that has it, or use "ctx flag" to report it as outdated.';
    throw new HubError('usage', problem, { advice });
  }
  const { planRetirement } = await import('../../core/client/publish/delete-entry');
  const version = await planRetirement(ensureHubFolder(paths, io.env), project, entry.id, status);
  const { shareEntry } = await import('../../core/client/publish/share');
  return version && shareEntry(paths.root, version, toShareOptions(io));
}

async function keepWithoutFile({ paths }: TargetProject, id: string, io: ProgramIo) {
  const { planKeeping } = await import('../../core/client/publish/keep-entry');
  const { shareEntry } = await import('../../core/client/publish/share');
  return shareEntry(paths.root, await planKeeping(ensureHubFolder(paths, io.env), id), toShareOptions(io));
}

/**
 * Confirms or retires a project's rule, or one of its entries that exists only on the hub.
 * @returns `undefined` for an entry that is in a file or belongs to another project, and for other edits
 */
async function answerWithoutFile(
  target: TargetProject,
  entry: ProjectEntry,
  { confirmed, status }: MetadataFields,
  io: ProgramIo,
): Promise<LocalEditResult | undefined> {
  const { id, type, kind, title, source, flag, origin = target.project } = entry;
  if (origin !== target.project && kind === 'rule') {
    const name = `${origin}/${getRuleEntryId(id) ?? id}`;
    const advice = `Use "ctx flag ${name} wrong" to report it, or "ctx rules off ${name} <reason>" to turn it off here.`;
    throw new HubError('usage', `This rule belongs to ${origin}, so you can't edit it.`, { advice });
  }
  if (origin !== target.project || (source === 'local' && kind !== 'rule')) return undefined;
  const result = { id, type, title, file: entry.file, line: 0, changed: false, outcome: undefined };
  const isObsolete = getEntryStatus(entry) === 'past';
  if (confirmed !== undefined) {
    if (isObsolete) throw new HubError('bad_data', `This ${kind} is obsolete. If it still applies, add it again.`);
    const isUnmerged = entry.share_state === 'unmerged' && entry.newer_version === undefined;
    if (flag !== undefined) {
      const { flagSharedEntry } = await import('../common/hub-operations');
      await flagSharedEntry(target.paths.root, { origin, type, id }, 'unflagged', '', io);
    }
    const outcome = isUnmerged ? await keepWithoutFile(target, id, io) : undefined;
    return { ...result, changed: flag !== undefined || isUnmerged, outcome };
  }
  if (kind === 'rule') {
    const advice = `Run "ctx edit ${getRuleEntryId(id) ?? id}" to change it, or "ctx delete ${getRuleEntryId(id) ?? id}" to retire it.`;
    throw new HubError('usage', 'A rule applies for as long as its file exists.', { advice });
  }
  if (status === undefined) return undefined;
  return isObsolete ? result : { ...result, changed: true, outcome: await shareStatus(target, entry, status, io) };
}

/** Edits an entry's metadata. If the hub rejects the new version, reports the error and continues. */
async function editMetadata(
  entry: ProjectEntry,
  metadata: MetadataFields,
  context: CommandContext,
): Promise<LocalEditResult> {
  const { io, exit } = context;
  const paths = requireCurrentProject(context);
  const target = { paths, project: await resolveProjectName(paths, context) };
  const result =
    (await answerWithoutFile(target, entry, metadata, io)) ??
    (await editLocalEntry(target, entry, { metadata, sendsOtherEdits: metadata.questions === undefined }, io));
  if (result.outcome?.kind === 'refused') exit.code = reportShares([result.outcome], io);
  return result;
}

const SHARING_NOTES = {
  shared: ' The change was shared.',
  pending: ' The change will be shared when the hub is reachable.',
  refused: ' The change was not shared.',
};

/** Confirms local entries, or retires them if `retirement` is set. */
export async function recordVerdicts(
  ids: readonly string[],
  retirement: { readonly reason: string | undefined; readonly by?: string } | undefined,
  flags: JsonFlag,
  context: CommandContext,
): Promise<void> {
  const localEntries = await collectLocalEntries(context);
  const { reason, by: replacementId } = retirement ?? {};
  const replacement = replacementId === undefined ? undefined : await findEntry(localEntries, replacementId, context);
  const [verdict, metadata] = retirement
    ? ['Retired', buildRetiredFields(getToday(), reason, replacement)]
    : ['Confirmed', buildConfirmedFields(getToday())];
  const editResults: LocalEditResult[] = [];
  const requestedEntries: ProjectEntry[] = [];
  for (const id of ids) requestedEntries.push(await findEntry(localEntries, id, context));
  for (const entry of requestedEntries) editResults.push(await editMetadata(entry, metadata, context));
  const flagNotes = requestedEntries.map(({ flag }, index) =>
    flag === undefined || (editResults[index]?.outcome?.kind ?? 'shared') !== 'shared' ? '' : ' The flag is cleared.',
  );
  const lines = editResults.map((result, index) => {
    const sharingNote = result.outcome === undefined ? '' : SHARING_NOTES[result.outcome.kind];
    const location = result.line === 0 ? '' : ` (${formatLocation(result, context)})`;
    return `${verdict}: ${sanitizeLine(result.title)}${location}.${sharingNote}${flagNotes[index] ?? ''}\n`;
  });
  const entries = editResults.map(({ outcome, ...fields }) => ({ ...fields, shared: outcome?.kind }));
  printResult(flags, context.io, 'reviewed', { entries }, lines.join(''));
  if (retirement === undefined || replacement !== undefined) return;
  const { io } = context;
  const paths = requireCurrentProject(context);
  const target = { folder: ensureHubFolder(paths, io.env), project: await resolveProjectName(paths, context) };
  for (const { id, outcome } of editResults)
    await offerToRestore(
      target,
      [id],
      { prompter: createPrompter(flags, io), shouldShare: outcome?.kind !== 'refused' },
      io,
    );
}
