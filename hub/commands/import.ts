/**
 * `ctx hub import` loads entries from a log file. `ctx hub rejected` lists or replays entries that this node discarded.
 * Both skip duplicates.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { pluralize } from '../../core/base/units';
import { requestLocalHub, findLocalHub } from '../../core/machine/local-hub/control-client';
import { entryKey, type StampedEntry, getTitle } from '../../core/model/entry/entry';
import { escapeLine, escapeInvisible } from '../../core/model/entry/untrusted-text';
import { stampedFields } from '../../core/model/protocol/requests';
import { readRejectedLines, rejectedPath } from '../cluster/discarded-entries';
import { type ImportOutcome, importOutcomeSchema, importEntries } from '../engine/propose-entries';
import {
  type BadImportLine,
  type ImportLine,
  LegacyEntryConverter,
  readImport,
  readWithheldEntries,
} from '../store/import';
import {
  addHubCommand,
  type HubCommandContext,
  type CommandFlags,
  type CommandRun,
  formatTable,
} from './command-helpers';

/** Imports a batch of entries. The results are in the same order as the entries. */
type Importer = (entries: readonly StampedEntry[]) => Promise<readonly ImportOutcome[]>;

const importResponseSchema = z.object({ results: z.array(importOutcomeSchema) });

const createImporter =
  (dataDir: string, timeoutMs?: number): Importer =>
  async (entries) =>
    importResponseSchema.parse(await requestLocalHub(dataDir, 'import', { entries }, timeoutMs)).results;

const MAX_BATCH_CHARS = 512 * 1024;
/**
 * The maximum number of rejected lines to report individually. Without a limit, importing a file that isn't a log would
 * print an error for every line.
 */
const MAX_REPORTED_LINES = 20;

class Tally {
  stored = 0;
  duplicate = 0;
  refused = 0;
  readonly reportedLines: BadImportLine[] = [];
  lastLineNumber = 0;

  rejectLine(line: BadImportLine): void {
    this.refused++;
    if (this.reportedLines.length < MAX_REPORTED_LINES) this.reportedLines.push(line);
  }

  async importBatch(batch: readonly ImportLine[], importer: Importer): Promise<void> {
    const results = batch.length === 0 ? [] : await importer(batch.map(({ entry }) => entry));
    for (const [index, { lineNumber }] of batch.entries()) {
      const { kind = 'refused', reason = 'the hub returned no result for it' } = results[index] ?? {};
      if (kind === 'refused') this.rejectLine({ lineNumber, reason });
      else this[kind]++;
      this.lastLineNumber = lineNumber;
    }
  }
}

async function importAll(
  file: string,
  converter: LegacyEntryConverter,
  importer: Importer,
  tally: Tally,
  onRead: (bytes: number) => void,
): Promise<void> {
  let batch: ImportLine[] = [];
  let batchChars = 0;

  const withheld = await readWithheldEntries(file);
  for await (const line of readImport(file, converter, onRead)) {
    if ('reason' in line) {
      tally.rejectLine(line);
      continue;
    }
    if (withheld.has(entryKey(line.entry))) {
      tally.rejectLine({ lineNumber: line.lineNumber, reason: 'a later line redacts or hides it' });
      continue;
    }

    const entryChars = line.entry.content.length;
    if (batch.length === MAX_BATCH_ENTRIES || (batch.length > 0 && batchChars + entryChars > MAX_BATCH_CHARS)) {
      await tally.importBatch(batch, importer);
      batch = [];
      batchChars = 0;
    }
    batch.push(line);
    batchChars += entryChars;
  }
  await tally.importBatch(batch, importer);
}

async function withImporter(
  { dataDir, requireDirectory, withStoppedHub }: CommandRun,
  work: (importer: Importer) => Promise<void>,
): Promise<void> {
  requireDirectory();
  if ((await findLocalHub(dataDir)).kind === 'running') return work(createImporter(dataDir));
  const clusterAdvice = 'Start the node and import again, because all nodes must agree on the log.';
  return withStoppedHub(clusterAdvice, (engine) => work((entries) => importEntries(engine, entries)));
}

function formatChanges({ renamedProjects, changedIdCount, changedContentCount }: LegacyEntryConverter): string {
  const lines = [...renamedProjects].slice(0, MAX_REPORTED_LINES).map(([from, to]) => `project "${from}" is now ${to}`);
  const unreportedCount = renamedProjects.size - lines.length;
  if (unreportedCount > 0) lines.push(`${pluralize(unreportedCount, 'more project')} renamed`);
  if (changedIdCount > 0) lines.push(`${pluralize(changedIdCount, 'entry', 'entries')} got a new ID`);
  if (changedContentCount > 0) {
    const changeKinds = 'line endings, surrounding whitespace, NUL characters or empty text';
    lines.push(`${pluralize(changedContentCount, 'entry', 'entries')} normalized (${changeKinds})`);
  }
  if (lines.length === 0) return '';
  return `Changed during import:\n${lines.map((line) => `  ${escapeLine(line)}\n`).join('')}`;
}

async function importFile(run: CommandRun, source: string): Promise<void> {
  const { io } = run;
  const file = path.resolve(io.cwd, source);
  const stats = fs.statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) throw new HubError('usage', `There is no file ${file}.`);

  const tally = new Tally();
  const converter = new LegacyEntryConverter();
  const importPromise = run.withProgress('Importing', `The import of ${file} failed`, (update) =>
    withImporter(run, (importer) => importAll(file, converter, importer, tally, (bytes) => update(bytes, stats.size))),
  );
  await importPromise.catch((error: unknown) => {
    if (!(error instanceof HubError) || tally.lastLineNumber === 0) throw error;
    const progressNote = `Stopped after line ${tally.lastLineNumber} of ${file} (${tally.stored} stored); running it again is safe.`;
    throw new HubError(error.code, `${error.message} ${progressNote}`, { cause: error, outcome: error.outcome });
  });

  const { stored, duplicate, refused, reportedLines } = tally;
  for (const { lineNumber, reason } of reportedLines)
    io.stderr(`ctx: ${escapeInvisible(`${file}: line ${lineNumber} was not imported: ${reason}`)}\n`);
  const unreportedCount = refused - reportedLines.length;
  if (unreportedCount > 0) {
    const verb = unreportedCount === 1 ? 'was' : 'were';
    io.stderr(`ctx: ${escapeInvisible(file)}: ${pluralize(unreportedCount, 'more line')} ${verb} not imported.\n`);
  }

  const { changedIdCount, changedContentCount } = converter;
  const projects = [...converter.renamedProjects].map(([from, to]) => ({ from, to }));
  const fields = {
    stored,
    duplicate,
    refused,
    changed: { projects, ids: changedIdCount, contents: changedContentCount },
  };
  const text = `Imported ${pluralize(stored, 'entry', 'entries')}, ${duplicate} already present, ${refused} rejected.\n`;
  run.printResult('hub_import', fields, text + formatChanges(converter));
  if (refused > 0) run.exit.code = 65;
}

const IMPORT_HELP = `
Entries keep their ID, project and timestamp. Duplicates are skipped.

Exit codes:
  0   Every entry was imported or already present
  65  Some lines were rejected

Example:
  $ ctx hub import journal.jsonl
`;

export function addHubImportCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(
    hub,
    context,
    'import',
    'Import entries from a journal or another hub',
    IMPORT_HELP,
    importFile,
  ).argument(
    '<file>',
    'An entries.jsonl file from a hub (including the original ctx hub), or a journal from "ctx connection listen"',
  );
}

const stampedSchema = z.object(stampedFields);
const rejectedSchema = stampedSchema.extend({ rejected_at: z.string(), reason: z.string() });

const REPLAY_TIMEOUT_MS = 30_000;

async function listOrReplayRejected({
  flags,
  dataDir,
  printResult,
  requireDirectory,
}: CommandRun<CommandFlags<never, 'replay'>>): Promise<void> {
  requireDirectory();
  const lines = (await readRejectedLines(rejectedPath(dataDir))).map((line) => rejectedSchema.parse(line));
  // Skip entries whose text was erased.
  const entries = lines.filter(({ content }) => content.trim() !== '');

  if (flags.replay === true) {
    const counts = { stored: 0, duplicate: 0, refused: 0 };
    const stampedEntries = entries.map((entry) => stampedSchema.parse(entry) as StampedEntry);
    for (let offset = 0; offset < stampedEntries.length; offset += MAX_BATCH_ENTRIES) {
      const batch = stampedEntries.slice(offset, offset + MAX_BATCH_ENTRIES);
      for (const { kind } of await createImporter(dataDir, REPLAY_TIMEOUT_MS)(batch)) counts[kind]++;
    }
    const { stored, duplicate, refused } = counts;
    const text = `Replayed ${pluralize(stored, 'entry', 'entries')}, ${duplicate} already present, ${refused} rejected.\n`;
    printResult('rejected_replayed', counts, text);
    return;
  }

  const rows = entries.map(({ id, origin, type, rejected_at, content }) => [
    id,
    origin,
    type,
    rejected_at,
    escapeLine(getTitle(content)),
  ]);
  const table = formatTable(['ID', 'ORIGIN', 'TYPE', 'REJECTED', 'TITLE'], rows);
  printResult('hub_rejected', { entries }, rows.length === 0 ? 'There are no rejected entries on this node.\n' : table);
}

export function addRejectedCommand(hub: Command, context: HubCommandContext): void {
  const help = '\nExamples:\n  $ ctx hub rejected\n  $ ctx hub rejected --replay\n';
  addHubCommand(
    hub,
    context,
    'rejected',
    'List entries that this node had to discard',
    help,
    listOrReplayRejected,
  ).option('--replay', 'Republish the entries under their original projects, skipping duplicates');
}
