/** `ctx import`: previews existing ADRs and agent rules, writes them to `.context/`, and optionally shares them. */

import path from 'node:path';
import type { Command } from 'commander';
import type { AskGit } from '../../../core/base/ask-git';
import { ERROR_CODE_INFO, HubError } from '../../../core/base/errors';
import { getFolderPrefix } from '../../../core/base/parent-folder';
import type { ProgramIo } from '../../../core/base/program-io';
import { listSharedTexts, type ShareOutcome } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { type ImportResult, type ImportedEntry, previewImport } from '../../../core/client/operations/import-entries';
import { type ImportHistory, readImportHistory } from '../../../core/client/project/import-history';
import {
  chooseProjectRoot,
  findProject,
  projectPaths,
  type ProjectPaths,
} from '../../../core/client/project/project-directory';
import { readProjectName } from '../../../core/client/state/connection-file';
import { userHome } from '../../../core/machine/files/platform';
import { rememberAnswers } from '../../../core/machine/git/answers';
import { promptConfirm } from '../../../core/machine/terminal/process-io';
import { formatLocalDate } from '../../../core/model/context-files/entry-input';
import { renderInput } from '../../../core/model/context-files/render';
import { ENTRY_TYPES } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { openCommandCheckout } from '../../common/open-checkout';
import {
  formatJsonOutput,
  type JsonFlag,
  pluralize,
  sanitizeLine,
  sanitizeBlock,
  sanitizeTitle,
} from '../../common/output';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { readSources } from '../../import/read-sources';
import { findImportedFiles, findSourceFiles, type SourceFile } from '../../import/source-files';
import { listStaleSources } from '../../import/stale-imports';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import {
  printShareHint,
  reportHeld,
  reportMentions,
  reportShares,
  reportSuperseded,
  shareOutcomeToJson,
} from '../common/share-report';

interface ImportFlags extends JsonFlag {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly changed?: boolean;
  readonly share?: boolean;
}

/** A longer timeout than usual, because an import can send hundreds of entries. */
const SHARE_TIMEOUT_MS = 60_000;

/** Shares the imported entries. An entry that has changed since it was last shared becomes a new version. */
async function shareImportedEntries(
  checkout: Checkout,
  entries: readonly ImportedEntry[],
  isChangedOnly: boolean,
  io: ProgramIo,
) {
  // If the hub mirrors this repository, the original decision record is shared instead of its imported copy. Sync
  // first, because the mirror may have been removed since the last sync.
  if (await checkout.isMirrored()) await checkout.receive();

  const sourcesById = new Map(entries.map(({ addedEntry, source }) => [addedEntry.id, source]));
  // A linked record was imported only because it replaces another imported record, or is replaced by one. The user
  // hasn't asked for it, so it stays private if it was never shared.
  for (const { addedEntry, isLinked } of entries) {
    if (isLinked !== true) continue;
    const item = await checkout.findItem(addedEntry.id);
    if (item?.versions.length === 0) sourcesById.delete(addedEntry.id);
  }

  // With --changed, the user hasn't asked about an unchanged record, so its conflict isn't an error.
  const optionalIds = new Set<string>();
  for (const { addedEntry } of entries) {
    if (isChangedOnly && !addedEntry.added && !addedEntry.updated) optionalIds.add(addedEntry.id);
  }
  const result = await checkout.change(
    { kind: 'share', ids: [...sourcesById.keys()], optionalIds },
    { timeoutMs: SHARE_TIMEOUT_MS },
  );

  // Report what wasn't shared as the user expected.
  const plannedIds = new Set(result.steps.map(({ id }) => id));
  for (const [id, source] of sourcesById)
    if (!plannedIds.has(id))
      io.stderr(`${sanitizeLine(source)} is unchanged, and the hub has a newer version, so it wasn't shared.\n`);
  reportSuperseded(result, io);
  reportHeld(result, io);
  await reportMentions(checkout, listSharedTexts(result), io);

  const outcomes: ShareOutcome[] = [];
  for (const { id, outcome } of result.steps) {
    if (outcome === undefined) continue;
    const source = sourcesById.get(id);
    if (outcome.kind === 'refused' && source !== undefined) {
      // The user knows the file, but has never seen the entry's ID.
      const error = new HubError(outcome.error.code, `${sanitizeLine(source)}: ${outcome.error.message}`);
      outcomes.push({ ...outcome, error });
    } else {
      outcomes.push(outcome);
    }
  }
  return outcomes;
}

function countEntries(entries: readonly ImportedEntry[]) {
  const newCount = entries.filter(({ addedEntry }) => addedEntry.added).length;
  const updatedCount = entries.filter(({ addedEntry }) => addedEntry.updated).length;
  return { newCount, updatedCount, unchangedCount: entries.length - newCount - updatedCount };
}

const joinNonzeroCounts = (parts: readonly (readonly [count: number, text: string])[]): string =>
  parts
    .filter(([count]) => count !== 0)
    .map(([, text]) => text)
    .join(', ');

/** Builds the preview's rows. Several files from the same directory are combined into one row. */
function buildPreviewRows(entries: readonly ImportedEntry[]): string[][] {
  const filesByFolder = Map.groupBy(new Set(entries.map(({ source }) => source)), getFolderPrefix);
  const groups = Map.groupBy(entries, ({ source }) => {
    const folder = getFolderPrefix(source);
    const fileCount = filesByFolder.get(folder)?.length ?? 0;
    return folder !== '' && fileCount > 1 ? folder : source;
  });
  return [...groups].map(([name, groupEntries]) => {
    const typeCounts = ENTRY_TYPES.map((type) => {
      const count = groupEntries.filter(({ input }) => input.type === type).length;
      return [count, pluralize(count, type, getTypeInfo(type).plural.toLowerCase())] as const;
    });
    const { newCount, updatedCount, unchangedCount } = countEntries(groupEntries);
    const stateCounts = [
      [newCount, `${newCount} new`],
      [updatedCount, `${updatedCount} changed`],
      [unchangedCount, `${unchangedCount} already imported`],
    ] as const;
    return [
      sanitizeLine(name),
      pluralize(new Set(groupEntries.map(({ source }) => source)).size, 'file'),
      joinNonzeroCounts(typeCounts),
      joinNonzeroCounts(stateCounts),
    ];
  });
}

/** The maximum number of remarks in the preview. `--json` includes all of them. */
const MAX_PREVIEW_REMARKS = 20;

/** Formats the preview: files, entry counts and items that need review. */
function formatPreview({ entries, skippedSources, notices, quietItems }: ImportResult): string {
  const reviewRemarks = [
    ...notices
      .filter((notice) => notice.needsReview && !quietItems.has(notice))
      .map(({ source, text }) => `${source}: ${text}`),
    ...skippedSources
      .filter((skippedSource) => skippedSource.isError || !quietItems.has(skippedSource))
      .map(({ source, reason }) => `${source}: ${reason}`),
  ];

  const rows = buildPreviewRows(entries);
  // Align the columns. The last one needs no padding.
  const widths = [0, 1, 2].map((column) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0)));
  const paddedRows = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('   '));
  const lines = paddedRows.map((row) => `  ${row.trimEnd()}`);
  if (rows.length === 0)
    lines.push(
      'No ADRs, decision logs or instruction files were found in the standard locations.',
      'To import from another location: ctx import <file or folder>',
    );

  if (reviewRemarks.length > 0)
    lines.push(
      '',
      'Needs review:',
      ...reviewRemarks.slice(0, MAX_PREVIEW_REMARKS).map((line) => `  ${sanitizeLine(line)}`),
    );
  if (reviewRemarks.length > MAX_PREVIEW_REMARKS)
    lines.push(`  … and ${reviewRemarks.length - MAX_PREVIEW_REMARKS} more: ctx import --dry-run --json`);
  return `${lines.join('\n')}\n${rows.length === 0 ? '' : '\n'}`;
}

/** Prints the entries that were written, or that a dry run would write. */
function printImportedEntries(entries: readonly ImportedEntry[], isDryRun: boolean, io: ProgramIo): void {
  const changedEntries = entries.filter(({ addedEntry }) => addedEntry.added || addedEntry.updated);
  for (const { source, input, addedEntry } of changedEntries) {
    const file = sanitizeLine(path.relative(io.cwd, addedEntry.file));
    const action = addedEntry.updated ? `Updated ${input.type} in ${file}` : `Added ${input.type} to ${file}`;
    if (isDryRun) io.stdout(`--- ${sanitizeLine(source)} → ${file}\n\n${sanitizeBlock(renderInput(input))}\n\n`);
    else io.stdout(`${action}: ${sanitizeTitle(addedEntry.entry.title)} (from ${sanitizeLine(source)})\n`);
  }

  const { newCount, updatedCount, unchangedCount } = countEntries(entries);
  const counts = [pluralize(newCount, 'entry', 'entries')];
  if (updatedCount > 0) counts.push(`${updatedCount} updated`);
  if (unchangedCount > 0) counts.push(`${unchangedCount} already imported`);
  const countText = counts.join(', ');
  io.stdout(isDryRun ? `Would add ${countText}. Nothing was written.\n` : `Added ${countText}.\n`);
}

/** Prints warnings. An informational remark that applies to several files is printed on a single line. */
function printWarnings({ quietItems, ...result }: ImportResult, showsOnlyNew: boolean, io: ProgramIo): void {
  const skippedSources = result.skippedSources.filter(
    (skippedSource) => !showsOnlyNew || skippedSource.isError || !quietItems.has(skippedSource),
  );
  const notices = result.notices.filter((notice) => !showsOnlyNew || (notice.needsReview && !quietItems.has(notice)));

  const printWarning = (prefix: string, text: string): void => io.stderr(`ctx: ${prefix}: ${sanitizeLine(text)}\n`);
  for (const { source, reason, isError } of skippedSources)
    printWarning(`${isError ? '' : 'note: '}${sanitizeLine(source)}`, reason);
  for (const { source, text } of notices.filter(({ needsReview }) => needsReview))
    printWarning(`note: ${sanitizeLine(source)}`, text);

  const noticesByText = Map.groupBy(
    notices.filter(({ needsReview }) => !needsReview),
    ({ text }) => text,
  );
  for (const [text, [firstNotice, ...otherNotices]] of noticesByText) {
    const otherFilesText = otherNotices.length === 0 ? '' : ` and ${pluralize(otherNotices.length, 'other file')}`;
    printWarning(`note: ${sanitizeLine(firstNotice?.source ?? '')}${otherFilesText}`, text);
  }
}

function formatJsonResult(result: ImportResult, isDryRun: boolean, shareFields: object): string {
  const { entries, skippedSources, notices } = result;
  const entriesJson = entries.map(({ source, input, addedEntry }) => ({
    id: addedEntry.id,
    type: input.type,
    title: sanitizeTitle(addedEntry.entry.title),
    date: addedEntry.entry.date,
    file: addedEntry.file,
    source,
    added: addedEntry.added,
    updated: addedEntry.updated,
  }));

  const notes = notices.map(({ source, text, needsReview }) => ({ source, text, unsure: needsReview }));
  const skippedJson = skippedSources.map(({ source, reason }) => ({ source, reason }));
  return formatJsonOutput('imported', {
    entries: entriesJson,
    left: skippedJson,
    notes,
    changes: listStaleSources(result),
    ...shareFields,
    dry_run: isDryRun,
  });
}

/**
 * Previews the discovered files and asks for confirmation.
 * @returns whether to import them
 */
async function confirmImport(
  { contextDir }: ProjectPaths,
  preview: ImportResult,
  flags: ImportFlags,
  io: ProgramIo,
): Promise<boolean> {
  const printText = (text: string): void => (flags.json === true ? undefined : io.stdout(text));
  const { newCount, updatedCount } = countEntries(preview.entries);
  const changeCount = newCount + updatedCount;
  printText(formatPreview(preview));

  if (flags.dryRun === true) return false;
  if (changeCount === 0) {
    // With --share, previously imported entries may still need to be shared.
    if (flags.share !== true && preview.entries.length > 0) printText('Nothing new to import.\n');
    // A conflict keeps being reported until an import has saved it in the history, so --yes imports even if nothing
    // else is new.
    return flags.share === true || (flags.yes === true && preview.conflicts.length > 0);
  }

  if (flags.yes === true) return true;
  const folder = sanitizeLine(path.relative(io.cwd, contextDir));
  const writeSummary = `${pluralize(changeCount, 'entry', 'entries')} to ${folder}`;
  const canAsk = io.stdinIsTty && io.stderrIsTty && flags.json !== true;
  if (canAsk) return promptConfirm(`Write ${writeSummary}? [y/N] `, io.signal);
  printText(`Nothing was written. Run "ctx import --yes" to write ${writeSummary}.\n`);
  return false;
}

async function findFiles(
  paths: ProjectPaths,
  history: ImportHistory,
  pathArguments: readonly string[],
  { changed: isChangedOnly }: ImportFlags,
  cwd: string,
  askGit: AskGit,
): Promise<readonly SourceFile[]> {
  if (pathArguments.length > 0) {
    if (isChangedOnly === true) throw new HubError('usage', '--changed cannot be combined with a path.');
    return findSourceFiles(paths, pathArguments, cwd);
  }
  const importedFiles = await findImportedFiles(paths, history);
  const discoveredFiles = isChangedOnly === true ? [] : await findSourceFiles(paths, pathArguments, cwd, askGit);
  // A file that was once imported is kept current, even if discovery leaves it out.
  const importedSources = new Set(importedFiles.map(({ source }) => source));
  const standardFiles = discoveredFiles.filter(({ source, isIgnored, skipReason }) => {
    const isLeftOut = isIgnored === true || skipReason !== undefined;
    return !(isLeftOut && importedSources.has(source));
  });
  const sources = new Set(standardFiles.map(({ source }) => source));
  return [...standardFiles, ...importedFiles.filter(({ source }) => !sources.has(source))];
}

/** Finds the files that were imported before, apart from these. */
async function findOtherFiles(
  paths: ProjectPaths,
  history: ImportHistory,
  files: readonly SourceFile[],
): Promise<readonly SourceFile[]> {
  const sources = new Set([...history.values()].map(({ source }) => source));
  for (const { source } of files) sources.delete(source);
  if (sources.size === 0) return [];
  const importedFiles = await findImportedFiles(paths, history);
  return importedFiles.filter(({ source }) => sources.has(source));
}

/** Finds the project to import into. A dry run writes nothing, so it also works before `ctx init`. */
function findTargetProject({ dryRun, share }: ImportFlags, io: ProgramIo): ProjectPaths {
  if (dryRun !== true) return requireCurrentProject({ io }, share);
  return findProject(io.cwd, userHome(io.env)) ?? projectPaths(chooseProjectRoot(io.cwd));
}

async function runImport(
  pathArguments: readonly string[],
  flags: ImportFlags,
  { io, exit }: CommandContext,
  askGit: AskGit,
): Promise<void> {
  const dryRun = flags.dryRun === true;
  const paths = findTargetProject(flags, io);
  if (dryRun && flags.share === true) throw new HubError('usage', '--dry-run cannot be combined with --share.');

  // Find and parse the files.
  const project = await readProjectName(paths, io.env, () => undefined);
  const options = { now: formatLocalDate(new Date()), dryRun, project, signal: io.signal };
  const history = await readImportHistory(paths);
  const files = await findFiles(paths, history, pathArguments, flags, io.cwd, askGit);
  const parsedSources = await readSources(paths, files, options);
  // A new record may replace one that was imported earlier.
  const hasDecisions = parsedSources.inputs.some(({ input }) => input.type === 'decision');
  const otherFiles = hasDecisions && pathArguments.length > 0 ? await findOtherFiles(paths, history, files) : [];
  const { inputs: otherInputs } = await readSources(paths, otherFiles, options);
  const importInput = { files, ...parsedSources, otherInputs, isRequested: pathArguments.length > 0 };

  // If ctx chose the files by searching the standard locations, ask before writing.
  const isDiscovery = pathArguments.length === 0 && flags.changed !== true;
  if (isDiscovery) {
    const preview = await previewImport(paths, importInput, options);
    if (!(await confirmImport(paths, preview, flags, io))) {
      if (flags.json === true) io.stdout(formatJsonResult(preview, true, {}));
      return;
    }
  }

  // Write the entries.
  const checkout = await openCommandCheckout(paths, io);
  const result = await (dryRun ? previewImport(paths, importInput, options) : checkout.import(importInput));
  if (!isDiscovery) printWarnings(result, flags.changed === true, io);
  if (flags.json !== true) printImportedEntries(result.entries, dryRun, io);
  const writtenFiles = dryRun ? [] : result.entries.map(({ addedEntry }) => addedEntry.file);
  await warnIfIgnored(paths, writtenFiles, io);

  // With --share, share them and report the outcomes.
  const outcomes =
    flags.share === true ? await shareImportedEntries(checkout, result.entries, flags.changed === true, io) : [];
  const shareFields = flags.share === true ? { shares: outcomes.map(shareOutcomeToJson) } : {};
  if (flags.json === true) io.stdout(formatJsonResult(result, dryRun, shareFields));

  const isDuplicate = (outcome: ShareOutcome): boolean => outcome.kind === 'shared' && outcome.duplicate;
  const duplicateCount = outcomes.filter(isDuplicate).length;
  if (duplicateCount > 0 && flags.json !== true)
    io.stdout(`${pluralize(duplicateCount, 'entry was', 'entries were')} already shared.\n`);
  const newOutcomes = outcomes.filter((outcome) => !isDuplicate(outcome));
  const shareExitCode = reportShares(newOutcomes, io, flags.json);

  const updatedIds = result.entries
    .filter(({ addedEntry }) => addedEntry.updated)
    .map(({ addedEntry }) => addedEntry.id);
  if (flags.share !== true && !dryRun) await printShareHint(checkout, updatedIds, io);
  exit.code = result.skippedSources.some(({ isError }) => isError) ? ERROR_CODE_INFO.bad_data.exit : shareExitCode;
}

const HELP = `
Copies existing documents into .context/ without changing the originals:
  Decisions    ADRs, MADRs, decision logs and arc42 chapter 9
  Conventions  AGENTS.md, CLAUDE.md and similar instruction files
  Theme files  .context/{decisions,learnings,conventions}/*.md

Without a path, ctx searches the standard locations, shows what it found and
asks before writing. Running the import again adds new entries and updates
changed ones, except for entries that you have edited in .context/.

Conventions aren't checked. To turn guidelines into checks, use "ctx rules
--draft". Cursor, Copilot and Claude Code rule folders are imported only if you
name them, because ctx can use those rules where they are.

Exit codes:
  0   Success
  65  Some files couldn't be imported, or an entry wasn't shared because it may
      contain a secret
  74  A path couldn't be read, so nothing was written
  75  Saved and queued, but not shared yet

Examples:
  $ ctx import
  $ ctx import docs/adr --dry-run
  $ ctx import docs/decisions AGENTS.md
  $ ctx import docs/adr --share
  $ ctx import --changed`;

export function addTo(program: Command, context: CommandContext): void {
  program
    .command('import')
    .description('Import existing ADRs and agent rules')
    .argument('[path...]', 'Files or directories to import')
    .option('--changed', 'Only update from the files that were imported before')
    .option('--dry-run', 'Only show what would be written')
    .option('-y, --yes', "Don't ask for confirmation")
    .option('--share', 'Also share the entries with other projects')
    .option('--json', 'Print the result as JSON')
    .addHelpText('after', HELP)
    .action(async (pathArguments: readonly string[], flags: ImportFlags) => {
      // Only the list of files is remembered. The branch may change while the user reads the preview.
      const askGit = rememberAnswers();
      await runImport(pathArguments, flags, context, askGit);
      if (flags.changed === true || (flags.json === true && pathArguments.length > 0)) return;
      const { printGuidelineAdvice } = await import('../../import/guideline-advice');
      await printGuidelineAdvice(findTargetProject(flags, context.io).root, context.io, askGit);
    });
}
