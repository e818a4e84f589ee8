/**
 * Erases retracted text from everything that ctx stores for this user. A project never receives a retraction if the
 * project is idle, was deleted or had its token revoked. The first project that does receive the retraction therefore
 * cleans up all of the user's projects.
 */

import fs from 'node:fs';
import path from 'node:path';
import readline from 'node:readline';
import { tryParseJson } from '../../base/try-parse-json';
import { EntryCache, type Retraction, selectRetractions, selectSyncProgress } from '../../machine/cache-db/entry-cache';
import { NOTES_ORIGIN } from '../../machine/cache-db/note-table';
import { splitCompleteLines } from '../../machine/files/append-file';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { asHubError } from '../../machine/files/file-errors';
import { ctxHome, type Env } from '../../machine/files/platform';
import { listDirectory, readRegularFile } from '../../machine/files/regular-file';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { applyRetraction } from '../outbox/apply-retraction';
import { Outbox } from '../outbox/outbox';
import { assertNotTracked } from '../project/hub-directory';
import { listBackupDirs, type ConnectedProject, listConnectedProjects } from '../state/connected-projects';
import type { Connection } from '../state/connection-file';
import { type HubFolder, listOtherFolders } from '../state/hub-folder';
import { removeIndexFiles } from '../state/index-folder';
import { eraseKeptNotes, KEPT_NOTES } from '../state/kept-notes';
import { pruneCaches } from './cache-lifecycle';
import { listJournals } from './journal-list';
import { getExportPath, getMarkdownPath, writeExport } from './markdown-export';
import { isSameHub, listCachePaths, createProjectCache, type ProjectCache } from './project-cache';
import { removeReceivedFiles } from './upgrade/received-files';

type RetractedIds = Pick<Retraction, 'origin' | 'ids'>;
type LinePredicate = (line: string) => boolean;

interface StoredText {
  readonly id?: unknown;
  /** The outbox and the ledger omit this field, because they contain only local entries. */
  readonly origin?: unknown;
  readonly content?: unknown;
}

/** Builds a predicate for JSON lines that contain a retracted entry, either directly or in their `entry` field. */
function createRetractedLineMatcher(retractions: readonly RetractedIds[]): LinePredicate {
  const ids = new Set(retractions.flatMap((retraction) => retraction.ids));
  return (line) => {
    const record = (tryParseJson(line) ?? {}) as StoredText & { readonly entry?: StoredText | null };
    const { id, origin, content } = record.entry ?? record;
    if (typeof id !== 'string' || !ids.has(id) || typeof content !== 'string' || content.trim() === '') return false;
    return (
      origin === undefined ||
      retractions.some((retraction) => retraction.origin === origin && retraction.ids.includes(id))
    );
  };
}

const readLines = async (file: string): Promise<readonly string[]> =>
  splitCompleteLines((await readRegularFile(file))?.bytes);

async function findFilesWithMatch(files: readonly string[], isRetracted: LinePredicate): Promise<string[]> {
  const matchingFiles: string[] = [];
  for (const file of files) {
    const isFile = fs.lstatSync(file, { throwIfNoEntry: false })?.isFile() === true;
    if (isFile && (await readLines(file)).some(isRetracted)) matchingFiles.push(file);
  }
  return matchingFiles;
}

const listJsonLineFiles = (dir: string): string[] =>
  listDirectory(dir)
    .filter((name) => name.endsWith('.jsonl'))
    .map((name) => path.join(dir, name));

/** Whether a line of the Markdown export shows a flag, whose note may have been erased. See `formatFlag`. */
const isFlagLine = (line: string): boolean => line.includes(' marked this ');

/** Rewrites the exported files of each entry type that still has retracted text. */
async function eraseFromExport(
  folder: HubFolder,
  env: Env,
  connection: Connection,
  retractions: readonly Retraction[],
) {
  const isRetracted = createRetractedLineMatcher(retractions);
  const hasErasedNotes = retractions.some(({ origin }) => origin === NOTES_ORIGIN);
  const types: EntryType[] = [];
  for (const type of ENTRY_TYPES) {
    const files = await findFilesWithMatch([getExportPath(folder.project, type)], isRetracted);
    if (hasErasedNotes) files.push(...(await findFilesWithMatch([getMarkdownPath(folder.project, type)], isFlagLine)));
    if (files.length > 0) types.push(type);
  }
  if (types.length === 0) return;
  await assertNotTracked(folder.project);
  const cache = createProjectCache(env, connection, () => undefined);
  await writeExport(folder, cache, types);
}

/** Erases a project's own entries from its outbox and ledger, or from their backups if the project is missing. */
async function eraseFromLedger(
  { connection, backup, folder }: ConnectedProject,
  allRetractions: readonly Retraction[],
) {
  const retractions = allRetractions.filter(({ origin }) => origin === connection.project);
  if (retractions.length === 0) return;
  const isRetracted = createRetractedLineMatcher(retractions);
  const files = await findFilesWithMatch(listJsonLineFiles(backup.dir), isRetracted);
  if (files.length === 0) return;
  if (folder !== undefined) {
    const outbox = new Outbox(folder);
    for (const { ids } of retractions) await applyRetraction(outbox, ids);
    return;
  }
  for (const file of files) {
    // Each line has its own signature, so the remaining lines stay valid.
    const remainingLines = (await readLines(file)).filter((line) => !isRetracted(line));
    await writeFileAtomic(file, remainingLines.map((line) => `${line}\n`).join(''));
  }
}

export interface EraseFailure {
  /** A file or directory that may still contain the retracted text. */
  readonly path: string;
  readonly reason: string;
}

/**
 * Erases retracted entries from every project that is connected to the same hub. If one location fails, the remaining
 * locations are still cleaned up.
 */
export async function eraseRetracted(
  env: Env,
  currentConnection: Connection,
  retractions: readonly Retraction[],
): Promise<readonly EraseFailure[]> {
  const failures: EraseFailure[] = [];
  const collectFailure = (location: string, eraseTask: Promise<void>): Promise<void> =>
    eraseTask.catch((error: unknown) => void failures.push({ path: location, reason: asHubError(error).message }));

  await collectFailure(ctxHome(env, 'received'), pruneCaches(env, currentConnection));
  if (retractions.length === 0) return failures;

  const projects = (await listConnectedProjects(env)).filter(({ connection }) =>
    isSameHub(connection, currentConnection),
  );
  const connections = [currentConnection, ...projects.map(({ connection }) => connection)];
  for (const file of new Set(connections.flatMap((connection) => listCachePaths(env, connection)))) {
    await collectFailure(file, new EntryCache(file).erase(retractions));
  }

  const usersByFile = new Map(connections.map((connection) => [KEPT_NOTES.getPath(env, connection), connection]));
  for (const [file, user] of usersByFile) await collectFailure(file, eraseKeptNotes(env, user, retractions));

  for (const project of projects) {
    const { folder, connection, backup } = project;
    await collectFailure((folder ?? backup).dir, eraseFromLedger(project, retractions));
    if (folder === undefined) continue;
    await collectFailure(folder.project.hubDir, eraseFromExport(folder, env, connection, retractions));
    await collectFailure(folder.dir, removeReceivedFiles(folder));
  }

  // An index that is built from now on finds the retraction in its ledger, and leaves the text out.
  await collectFailure(ctxHome(env, 'index'), removeIndexFiles(env));
  return failures;
}

/** Runs a "sweep": applies a database's retractions to the user's other files. */
export async function sweepRetractions(
  folder: HubFolder,
  { connection, entries }: ProjectCache,
  log: (message: string) => void,
): Promise<void> {
  const cacheState = await entries.read((sql) => ({
    progress: selectSyncProgress(sql),
    retractions: selectRetractions(sql),
  }));
  if (cacheState?.progress === undefined) return;
  const { progress, retractions } = cacheState;
  if (progress.swept === retractions.length) return;
  const failures = await eraseRetracted(folder.env, connection, retractions);
  for (const failure of failures) log(`Retracted text may remain in ${failure.path}: ${failure.reason}`);
  if (failures.length === 0) await entries.saveSweptCount(progress.epoch, retractions.length);
}

/** Whether a journal contains a retracted entry. Streams the file, because a journal is as large as the hub's log. */
async function journalContains(file: string, isRetracted: LinePredicate): Promise<boolean> {
  const input = fs.createReadStream(file);
  try {
    let line = '';
    for await (const fragment of readline.createInterface({ input, crlfDelay: Infinity })) {
      // Node also treats U+2028 and U+2029 as line breaks. An entry may contain them, so rejoin the split lines.
      line = fragment.startsWith('{"id":') ? fragment : line + fragment;
      if (isRetracted(line)) return true;
    }
    return false;
  } finally {
    input.destroy();
  }
}

/**
 * Lists the files that still contain a retracted entry and that only the user may delete: journals, quarantined files,
 * and the ledgers of other users or previous connections.
 */
export async function findRemainingCopies(folder: HubFolder, env: Env, retraction: RetractedIds): Promise<string[]> {
  const isRetracted = createRetractedLineMatcher([retraction]);
  const projects = await listConnectedProjects(env);
  const connectedDirs = new Set(projects.map(({ backup }) => backup.dir));
  const otherDirs = listOtherFolders(folder.project, folder).map((name) => path.join(folder.project.hubDir, name));
  const dirs = [folder.dir, ...otherDirs].flatMap((dir) => [
    dir,
    path.join(dir, 'set-aside'),
    path.join(dir, 'archive'),
  ]);
  const disconnectedDirs = listBackupDirs(env).filter((dir) => !connectedDirs.has(dir));

  const matchingFiles: string[] = [];
  // List unreadable files too, because they may contain the retracted text.
  for (const file of [...dirs, ...disconnectedDirs].flatMap(listJsonLineFiles)) {
    matchingFiles.push(...(await findFilesWithMatch([file], isRetracted).catch(() => [file])));
  }
  for (const file of await listJournals(env)) {
    if (await journalContains(file, isRetracted).catch(() => true)) matchingFiles.push(file);
  }
  return matchingFiles;
}
