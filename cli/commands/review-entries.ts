/**
 * Implements `ctx review`: lists local entries that may be out of date, and records confirmations, retirements and
 * search questions.
 */
import path from 'node:path';
import { getMetadataField, type MetadataFields } from '../../core/markdown/metadata-fields';
import { ENTRY_TYPES } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { isActiveEntry, reviewDiff, reviewProject, addFlagFindings } from '../../core/client/query/review';
import { matchEntry, type ProjectEntry } from '../../core/client/query/load-entries';
import { formatDiffReview } from '../../core/review/diff-relevance';
import type { ReviewFinding } from '../../core/review/findings';
import { buildConfirmedFields, buildRetiredFields } from '../../core/review/verdicts';
import { editLocalEntry, type LocalEditResult, getToday } from '../common/edit-local-entry';
import { parseLimit } from '../common/entry-options';
import { toEntryJson } from '../common/entry-output';
import { formatFlagAnswers } from '../common/flag-report';
import { syncBeforeRead } from '../common/sync-before-read';
import {
  printResult,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
  sanitizeBlock,
} from '../common/output';
import { readAnswersFile } from './answers-file';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntry, collectEntries, resolveProjectName } from './entry-lookup';
import { answerWithoutFile } from './review-without-file';
import { reportShares } from './share-report';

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

type EntryLocation = Pick<ProjectEntry, 'file' | 'line' | 'sequence'>;

const formatLocation = ({ file, line, sequence }: EntryLocation, { io }: CommandContext): string =>
  sequence === undefined ? sanitizeLine(`${path.relative(io.cwd, file)}:${line}`) : `ctx show ${sequence}`;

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
  return addFlagFindings(await reviewProject(paths, scope, new Date()), paths, scope);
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
  for (const { entry, why: reasons, about } of shownFindings) {
    const originLabel = entry.origin === undefined ? '' : `${entry.origin}  `;
    io.stdout(
      `${entry.id}  ${entry.kind}  ${originLabel}${sanitizeLine(entry.title)}\n    ${formatLocation(entry, context)}\n`,
    );
    for (const reason of reasons) if (reason !== '') io.stdout(`    ${sanitizeLine(reason)}\n`);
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
    (await answerWithoutFile(target, entry, metadata, io)) ?? (await editLocalEntry(target, entry, { metadata }, io));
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
}
