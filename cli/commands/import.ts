/** `ctx import`: shows what it finds, writes it to the project's own files, and shares it if requested. */
import path from 'node:path';
import type { Command } from 'commander';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { toPublishedEntry } from '../../core/client/project/local-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { shareEntries, type ShareOutcome } from '../../core/client/publish/share';
import { readProjectName } from '../../core/client/state/connection-file';
import { VersionHistory } from '../../core/client/changes/version-base';
import { readVersions } from '../../core/client/publish/entry-versions';
import { formatLocalDate } from '../../core/markdown/draft';
import { renderDraft } from '../../core/markdown/render';
import { ENTRY_TYPES, type PublishedEntry } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { ERROR_CODE_INFO, HubError } from '../../core/base/errors';
import { groupBy } from '../../core/base/group-by';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { type ImportResult, type ImportedEntry, importSources } from '../import/import-sources';
import { readSources } from '../import/read-sources';
import { findSourceFiles } from '../import/source-files';
import {
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
  sanitizeBlock,
  sanitizeTitle,
} from '../common/output';
import { type CommandContext, requireCurrentProject } from './command-context';
import { printPublishHint, reportShares, shareOutcomeToJson } from './share-report';

interface Flags extends JsonFlag {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly share?: boolean;
}

/** Longer than usual, because hundreds of records may be sent at once. */
const SHARE_DEADLINE_MS = 60_000;

/** Shares the entries as they are in the files. If the hub has an older version of an entry, it gets a new one. */
async function share(paths: ProjectPaths, entries: readonly ImportedEntry[], io: ProgramIo) {
  const now = new Date();
  const folder = ensureHubFolder(paths, io.env);
  const versions = await readVersions(folder);
  const history = new VersionHistory(folder, await readProjectName(paths, io.env, () => undefined));
  const refused: ShareOutcome[] = [];
  const published: PublishedEntry[] = [];
  for (const { added } of entries) {
    try {
      published.push(await history.nextVersion({ ...toPublishedEntry(added, now), meta: { tool: 'ctx' } }, versions));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      refused.push({ kind: 'refused', id: added.id, error });
    }
  }
  const options = { env: io.env, signal: io.signal, deadlineMs: SHARE_DEADLINE_MS, onNotice: createNoticePrinter(io) };
  return [...refused, ...(published.length === 0 ? [] : await shareEntries(paths.root, published, options))];
}

function countsOf(entries: readonly ImportedEntry[]) {
  const fresh = entries.filter(({ added }) => added.added).length;
  const updated = entries.filter(({ added }) => added.updated).length;
  return { fresh, updated, known: entries.length - fresh - updated };
}

const listed = (parts: readonly (readonly [count: number, text: string])[]): string =>
  parts.flatMap(([count, text]) => (count === 0 ? [] : [text])).join(', ');

const folderOf = (source: string): string => source.slice(0, source.lastIndexOf('/') + 1);

/** Files of one folder are one row, if there are several. */
function rowsOf(entries: readonly ImportedEntry[]): string[][] {
  const files = groupBy(new Set(entries.map(({ source }) => source)), folderOf);
  const groups = groupBy(entries, ({ source }) => {
    const folder = folderOf(source);
    return folder !== '' && (files.get(folder)?.length ?? 0) > 1 ? folder : source;
  });
  return [...groups].map(([name, own]) => {
    const types = ENTRY_TYPES.map((type) => {
      const count = own.filter(({ draft }) => draft.type === type).length;
      return [count, pluralize(count, type, getTypeInfo(type).plural.toLowerCase())] as const;
    });
    const { fresh, updated, known } = countsOf(own);
    const states = [
      [fresh, `${fresh} new`],
      [updated, `${updated} changed`],
      [known, `${known} already there`],
    ] as const;
    return [
      sanitizeLine(name),
      pluralize(new Set(own.map(({ source }) => source)).size, 'file'),
      listed(types),
      listed(states),
    ];
  });
}

/** Nobody reads more at once; `--json` has all. */
const MAX_REMARKS = 20;

/** What was found, for a person: files, entries, and what is unsure. */
function tableOf({ entries, left, remarks, old }: ImportResult): string {
  const unsure = [
    ...remarks.filter((each) => each.isDoubt && !old.has(each)).map(({ source, text }) => `${source}: ${text}`),
    ...left.filter((each) => each.isFault || !old.has(each)).map(({ source, reason }) => `${source}: ${reason}`),
  ];
  const rows = rowsOf(entries);
  const widths = [0, 1, 2].map((column) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0)));
  const padded = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('   '));
  const lines = padded.map((row) => `  ${row.trimEnd()}`);
  if (rows.length === 0)
    lines.push(
      'There are no decision records, decision logs or rules for agents in the usual places.',
      'If they are elsewhere: ctx import <file or folder>',
    );
  if (unsure.length > 0)
    lines.push('', 'Look at these:', ...unsure.slice(0, MAX_REMARKS).map((line) => `  ${sanitizeLine(line)}`));
  if (unsure.length > MAX_REMARKS)
    lines.push(`  … and ${unsure.length - MAX_REMARKS} more: ctx import --dry-run --json`);
  return `${lines.join('\n')}\n${rows.length === 0 ? '' : '\n'}`;
}

/** What was written, or would be. */
function report(entries: readonly ImportedEntry[], isDry: boolean, io: ProgramIo): void {
  for (const { source, draft, added } of entries.filter((each) => each.added.added || each.added.updated)) {
    const file = sanitizeLine(path.relative(io.cwd, added.file));
    const done = added.updated ? `Updated ${draft.type} in ${file}` : `Added ${draft.type} to ${file}`;
    if (isDry) io.stdout(`--- ${sanitizeLine(source)} → ${file}\n\n${sanitizeBlock(renderDraft(draft))}\n\n`);
    else io.stdout(`${done}: ${sanitizeTitle(added.entry.title)} (from ${sanitizeLine(source)})\n`);
  }
  const { fresh, updated, known } = countsOf(entries);
  const what = pluralize(fresh, 'entry', 'entries');
  const rest = `${updated === 0 ? '' : `, ${updated} updated`}${known === 0 ? '' : `, ${known} already there`}`;
  io.stdout(isDry ? `Would add ${what}${rest}. Nothing was written.\n` : `Added ${what}${rest}.\n`);
}

/** Remarks that need no decision are one line for all files. */
function warn({ left, remarks }: ImportResult, io: ProgramIo): void {
  const say = (what: string, text: string): void => io.stderr(`ctx: ${what}: ${sanitizeLine(text)}\n`);
  for (const { source, reason, isFault } of left) say(`${isFault ? '' : 'note: '}${sanitizeLine(source)}`, reason);
  for (const { source, text } of remarks.filter(({ isDoubt }) => isDoubt)) say(`note: ${sanitizeLine(source)}`, text);
  const others = groupBy(
    remarks.filter(({ isDoubt }) => !isDoubt),
    ({ text }) => text,
  );
  for (const [text, [first, ...more]] of others) {
    const rest = more.length === 0 ? '' : ` and ${pluralize(more.length, 'other file')}`;
    say(`note: ${sanitizeLine(first?.source ?? '')}${rest}`, text);
  }
}

function answerOf({ entries, left, remarks }: ImportResult, isDry: boolean, shares: object): string {
  const added = entries.map(({ source, draft, added: { id, file, added: isNew, updated, entry } }) => {
    const { date, title } = entry;
    return { id, type: draft.type, title: sanitizeTitle(title), date, file, source, added: isNew, updated };
  });
  const notes = remarks.map(({ source, text, isDoubt }) => ({ source, text, unsure: isDoubt }));
  const missing = left.map(({ source, reason }) => ({ source, reason }));
  return formatJsonOutput('imported', { entries: added, left: missing, notes, ...shares, dry_run: isDry });
}

/** Shows what is in the usual places, and asks before anything is written. @returns whether to write */
async function agreed(
  { contextDir }: ProjectPaths,
  found: ImportResult,
  flags: Flags,
  io: ProgramIo,
): Promise<boolean> {
  const say = (text: string): void => (flags.json === true ? undefined : io.stdout(text));
  const { fresh, updated } = countsOf(found.entries);
  const count = fresh + updated;
  say(tableOf(found));
  if (flags.dryRun === true) return false;
  if (count === 0) {
    // What was imported before may still be shared.
    if (flags.share !== true && found.entries.length > 0) say('Nothing is new.\n');
    return flags.share === true;
  }
  if (flags.yes === true) return true;
  const what = `${pluralize(count, 'entry', 'entries')} to ${sanitizeLine(path.relative(io.cwd, contextDir))}`;
  if (io.stdinIsTty && io.stderrIsTty && flags.json !== true) return promptConfirm(`Write ${what}? [y/N] `, io.signal);
  say(`Nothing was written. "ctx import --yes" writes ${what}.\n`);
  return false;
}

async function importFrom(named: readonly string[], flags: Flags, { io, exit }: CommandContext): Promise<void> {
  const paths = requireCurrentProject({ io });
  const dryRun = flags.dryRun === true;
  if (dryRun && flags.share === true) throw new HubError('usage', '--dry-run cannot be combined with --share.');
  const options = { now: formatLocalDate(new Date()), dryRun, signal: io.signal };
  const files = await findSourceFiles(paths, named, io.cwd);
  const read = await readSources(paths, files, options);
  if (named.length === 0) {
    const found = await importSources(paths, files, read, { ...options, dryRun: true });
    if (!(await agreed(paths, found, flags, io))) {
      if (flags.json === true) io.stdout(answerOf(found, true, {}));
      return;
    }
  }
  const imported = await importSources(paths, files, read, options);
  if (named.length > 0) warn(imported, io);
  if (flags.json !== true) report(imported.entries, dryRun, io);
  const outcomes = flags.share === true ? await share(paths, imported.entries, io) : [];
  const shares = flags.share === true ? { shares: outcomes.map(shareOutcomeToJson) } : {};
  if (flags.json === true) io.stdout(answerOf(imported, dryRun, shares));
  const isKnown = (outcome: ShareOutcome): boolean => outcome.kind === 'shared' && outcome.duplicate;
  const known = outcomes.filter(isKnown).length;
  if (known > 0 && flags.json !== true) io.stdout(`${pluralize(known, 'entry was', 'entries were')} shared before.\n`);
  const fresh = outcomes.filter((outcome) => !isKnown(outcome));
  const shareExit = reportShares(fresh, io, flags.json);
  const updated = imported.entries.flatMap(({ added }) => (added.updated ? [added.id] : []));
  if (flags.share !== true && !dryRun) await printPublishHint(paths, updated, io);
  exit.code = imported.left.some(({ isFault }) => isFault) ? ERROR_CODE_INFO.bad_data.exit : shareExit;
}

const HELP = `
Copies what is written elsewhere into .context, and leaves the originals unchanged:
  decision records (ADR, MADR), decision logs, chapter 9 of arc42      decisions
  AGENTS.md, CLAUDE.md, rules for Cursor, Copilot, Cline and others    conventions
  .context/{decisions,learnings,conventions}/*.md                      the type that their folder names

Without a path, it looks for these files, shows a table of them, and asks before it writes. Importing again adds what is
new and follows what has changed, except in entries that were changed here.

Exit codes: 0 done; 65 a file could not be imported (the others were), or an entry seems to contain a secret and was not shared;
            74 a path cannot be read (then nothing was written); 75 saved here, but not shared yet (ctx shares it later)

Examples:
  $ ctx import
  $ ctx import docs/adr --dry-run
  $ ctx import docs/decisions AGENTS.md
  $ ctx import docs/adr --share`;

export function addTo(program: Command, context: CommandContext): void {
  program
    .command('import')
    .description('import decision records and guidelines that the project already has')
    .argument('[path...]', 'files or folders; without them, the usual places of this project')
    .option('--dry-run', 'only show what would be written')
    .option('-y, --yes', 'without paths: write what was found, without a question')
    .option('--share', 'also share the entries with other projects')
    .option('--json', 'print one line of JSON')
    .addHelpText('after', HELP)
    .action((named: readonly string[], flags: Flags) => importFrom(named, flags, context));
}
