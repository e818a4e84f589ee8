/**
 * `ctx hub import` loads entries and their notes from a log file. `ctx hub rejected` lists or replays entries that this node discarded.
 * Both skip duplicates, and report each version that they leave out.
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
import { decodeMark, encodeMark } from '../../core/model/entry/mark-form';
import { escapeLine, escapeInvisible } from '../../core/model/entry/untrusted-text';
import { stampedFields } from '../../core/model/protocol/requests';
import { readRejectedLines, rejectedPath } from '../cluster/discarded-entries';
import { type ImportOutcome, importOutcomeSchema, importEntries, importNotes } from '../engine/import-entries';
import { openMarkedLog } from '../engine/marked-log';
import {
  type BadImportLine,
  type ImportedNote,
  type ImportLine,
  LegacyEntryConverter,
  type NoteImportLine,
  type NoteMarks,
  readImport,
  readNoteMarks,
  readWithheldEntries,
  type WithheldEntries,
} from '../store/import';
import {
  addHubCommand,
  type HubCommandContext,
  type CommandFlags,
  type CommandRun,
  formatTable,
} from './command-helpers';

/** Imports batches. The results are in the same order as a batch. */
interface Importer {
  readonly entries: (entries: readonly StampedEntry[]) => Promise<readonly ImportOutcome[]>;
  readonly notes: (notes: readonly ImportedNote[]) => Promise<readonly ImportOutcome[]>;
}

const importResponseSchema = z.object({ results: z.array(importOutcomeSchema) });

function createImporter(dataDir: string, timeoutMs?: number): Importer {
  const request = async (action: string, parameters: object): Promise<readonly ImportOutcome[]> =>
    importResponseSchema.parse(await requestLocalHub(dataDir, action, parameters, timeoutMs)).results;
  return { entries: (entries) => request('import', { entries }), notes: (notes) => request('import_notes', { notes }) };
}

/** Each note is a write of its own, and a batch must end before its request times out. */
const MAX_BATCH_NOTES = 25;

const MAX_BATCH_CHARS = 512 * 1024;
/**
 * The maximum number of lines without a version to report individually. Without a limit, importing a file that isn't a
 * log would print an error for every line.
 */
const MAX_REPORTED_LINES = 20;

/** A version that wasn't stored. */
interface LeftOut extends Pick<StampedEntry, 'origin' | 'id'> {
  readonly line: number;
  readonly reason: string;
}

class Tally {
  stored = 0;
  duplicate = 0;
  refused = 0;
  readonly badLines: BadImportLine[] = [];
  readonly leftOut: LeftOut[] = [];
  /** `withheld` counts the notes that the file erases or hides, or whose entries it does. */
  readonly notes = { stored: 0, duplicate: 0, withheld: 0 };
  lastLineNumber = 0;

  rejectLine(line: BadImportLine): void {
    this.refused++;
    if (this.badLines.length < MAX_REPORTED_LINES) this.badLines.push(line);
  }

  rejectVersion(
    { lineNumber, entry }: { lineNumber: number; entry: Pick<LeftOut, 'origin' | 'id'> },
    reason: string,
  ): void {
    this.refused++;
    this.leftOut.push({ line: lineNumber, origin: entry.origin, id: entry.id, reason });
  }

  async importBatch(batch: readonly ImportLine[], importer: Importer): Promise<void> {
    const results = batch.length === 0 ? [] : await importer.entries(batch.map(({ entry }) => entry));
    for (const [index, line] of batch.entries()) {
      const { kind = 'refused', reason = 'the hub returned no result for it' } = results[index] ?? {};
      if (kind === 'refused') this.rejectVersion(line, reason);
      else this[kind]++;
      this.lastLineNumber = line.lineNumber;
    }
  }

  async importNotes(lines: readonly NoteImportLine[], importer: Importer): Promise<void> {
    const results = lines.length === 0 ? [] : await importer.notes(lines.map(({ note, at }) => ({ note, at })));
    for (const [index, { lineNumber, note }] of lines.entries()) {
      const { kind = 'refused', reason = 'the hub returned no result for it' } = results[index] ?? {};
      if (kind === 'refused') this.rejectVersion({ lineNumber, entry: note }, reason);
      else this.notes[kind]++;
    }
  }

  describeNotes(): string {
    const { stored, duplicate, withheld } = this.notes;
    if (stored + duplicate + withheld === 0) return '';
    const notes = pluralize(stored, 'reply, flag or answer', 'replies, flags and answers');
    return `Imported ${notes}, ${duplicate} already present, ${withheld} erased or hidden.\n`;
  }

  toJson(): object {
    const { stored, duplicate, refused, leftOut } = this;
    return { stored, duplicate, refused, left_out: leftOut.toSorted((a, b) => a.line - b.line) };
  }

  describe(): string {
    return `${pluralize(this.stored, 'entry', 'entries')}, ${this.duplicate} already present, ${this.refused} rejected.\n`;
  }
}

function reportRejectedLines({ io }: CommandRun, file: string, { refused, badLines, leftOut }: Tally): void {
  const versions = leftOut.map((version) => ({
    lineNumber: version.line,
    reason: `${version.reason} (${entryKey(version)})`,
  }));
  const lines = [...badLines, ...versions].sort((a, b) => a.lineNumber - b.lineNumber);
  for (const { lineNumber, reason } of lines)
    io.stderr(`ctx: ${escapeInvisible(`${file}: line ${lineNumber} was not imported: ${reason}`)}\n`);

  const unreportedCount = refused - lines.length;
  if (unreportedCount === 0) return;
  const verb = unreportedCount === 1 ? 'was' : 'were';
  io.stderr(`ctx: ${escapeInvisible(file)}: ${pluralize(unreportedCount, 'more line')} ${verb} not imported.\n`);
}

/** @returns undefined if the file erases or hides the note, or leaves it no readable version */
function toReadableNote(line: NoteImportLine, withheld: WithheldEntries, marks: NoteMarks): NoteImportLine | undefined {
  const { note } = line;
  if (withheld.has(entryKey(note)) || marks.hiddenIds.has(note.id) || note.content.trim() === '') return undefined;

  const mark = decodeMark(note.mark);
  const [ownId = ''] = mark.ids;
  const findState = (id: string) => withheld.get(entryKey({ origin: mark.origin, id }));
  const id = findState(ownId) === 'hidden' ? marks.targets.get(note.id) : ownId;
  if (id === undefined || findState(id) !== undefined) return undefined;
  return { ...line, note: { ...note, mark: encodeMark({ ...mark, ids: [id] }) } };
}

/** A note may come before the version that it was moved to, so the notes get a pass of their own. */
async function importAllNotes(
  file: string,
  withheld: WithheldEntries,
  importer: Importer,
  tally: Tally,
): Promise<void> {
  const marks = await readNoteMarks(file);
  const batch: NoteImportLine[] = [];
  // The hub may have another entry with the same ID.
  const leftOutKeys = new Set(tally.leftOut.map(entryKey));
  const isOnLeftOut = ({ note }: NoteImportLine): boolean => {
    const { origin, ids } = decodeMark(note.mark);
    return ids.some((id) => leftOutKeys.has(entryKey({ origin, id })));
  };
  for await (const line of readImport(file, new LegacyEntryConverter(), () => undefined)) {
    if (!('note' in line)) continue;
    const readable = toReadableNote(line, withheld, marks);
    if (readable === undefined) tally.notes.withheld++;
    else if (isOnLeftOut(readable)) tally.rejectVersion({ ...line, entry: line.note }, 'its entry was not imported');
    else batch.push(readable);
    if (batch.length === MAX_BATCH_NOTES) await tally.importNotes(batch.splice(0), importer);
  }
  await tally.importNotes(batch, importer);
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
  let hasNotes = false;

  const withheld = await readWithheldEntries(file);
  for await (const line of readImport(file, converter, onRead)) {
    if ('reason' in line) {
      tally.rejectLine(line);
      continue;
    }
    if ('note' in line) {
      hasNotes = true;
      continue;
    }
    if (withheld.has(entryKey(line.entry))) {
      tally.rejectVersion(line, 'a later line redacts or hides it');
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
  if (hasNotes) await importAllNotes(file, withheld, importer, tally);
}

async function withImporter(
  { dataDir, requireDirectory, withStoppedHub }: CommandRun,
  work: (importer: Importer) => Promise<void>,
): Promise<void> {
  requireDirectory();
  if ((await findLocalHub(dataDir)).kind === 'running') return work(createImporter(dataDir));
  const clusterAdvice = 'Start the node and import again, because all nodes must agree on the log.';
  return withStoppedHub(clusterAdvice, async (engine) => {
    const log = await openMarkedLog(engine);
    await work({ entries: (entries) => importEntries(log, entries), notes: (notes) => importNotes(log, notes) });
  });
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

  reportRejectedLines(run, file, tally);
  const projects = [...converter.renamedProjects].map(([from, to]) => ({ from, to }));
  const changed = { projects, ids: converter.changedIdCount, contents: converter.changedContentCount };
  const text = `Imported ${tally.describe()}${tally.describeNotes()}${formatChanges(converter)}`;
  run.printResult('hub_import', { ...tally.toJson(), notes: tally.notes, changed }, text);
  if (tally.refused > 0) run.exit.code = 65;
}

const IMPORT_HELP = `
Entries keep their ID, project and timestamp. Duplicates are skipped, and so
are versions that may bring erased text back. The command lists each version
that it leaves out, with the reason. Replies, flags and answers keep their
writer and their order, unless the file erases or hides them.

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

const hasText = ({ content }: Pick<StampedEntry, 'content'>): boolean => content.trim() !== '';

async function replayRejected(run: CommandRun, entries: readonly StampedEntry[]): Promise<void> {
  const tally = new Tally();
  const lines: ImportLine[] = [];
  for (const [index, entry] of entries.entries()) {
    const line = { lineNumber: index + 1, entry };
    if (hasText(entry)) lines.push(line);
    else tally.rejectVersion(line, 'its entry was retracted or redacted, which erased its text too');
  }

  const importer = createImporter(run.dataDir, REPLAY_TIMEOUT_MS);
  for (let offset = 0; offset < lines.length; offset += MAX_BATCH_ENTRIES)
    await tally.importBatch(lines.slice(offset, offset + MAX_BATCH_ENTRIES), importer);
  reportRejectedLines(run, rejectedPath(run.dataDir), tally);
  run.printResult('rejected_replayed', tally.toJson(), `Replayed ${tally.describe()}`);
}

async function listOrReplayRejected(run: CommandRun<CommandFlags<never, 'replay'>>): Promise<void> {
  run.requireDirectory();
  const lines = (await readRejectedLines(rejectedPath(run.dataDir))).map((line) => rejectedSchema.parse(line));
  if (run.flags.replay === true) {
    const stampedEntries = lines.map((line) => stampedSchema.parse(line) as StampedEntry);
    return replayRejected(run, stampedEntries);
  }

  const entries = lines.filter(hasText);
  const rows = entries.map(({ id, origin, type, rejected_at, content }) => [
    id,
    origin,
    type,
    rejected_at,
    escapeLine(getTitle(content)),
  ]);
  const table = formatTable(['ID', 'ORIGIN', 'TYPE', 'REJECTED', 'TITLE'], rows);
  run.printResult(
    'hub_rejected',
    { entries },
    rows.length === 0 ? 'There are no rejected entries on this node.\n' : table,
  );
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
