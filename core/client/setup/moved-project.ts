/**
 * Recovers a project's previous hub folders after the project was moved or the user's key was lost, as happens when a
 * container is rebuilt.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { parseEntryLines } from '../../model/entry/entry';
import { Outbox } from '../outbox/outbox';
import { readLedger } from '../outbox/share-ledger';
import {
  type Connection,
  readFolderConnection,
  createNotConnectedError,
  writeConnection,
} from '../state/connection-file';
import { type HubFolder, ensureHubFolder, OUTBOX_FILE, listOtherFolders } from '../state/hub-folder';

/** Migrates the previous hub folder after a project was moved or copied. Received entries are synced again. */
export async function migrateMovedProject(previousFolder: HubFolder, env: Env): Promise<Connection> {
  const { project, dir, backupDir } = previousFolder;
  const connection = await readFolderConnection(previousFolder);
  if (connection === undefined) throw await createNotConnectedError(project, env);

  const currentFolder = ensureHubFolder(project, env);
  await new Outbox(currentFolder).importFrom(previousFolder);
  // Copy the quarantined files and archived ledgers, which ctx keeps only for the user's reference.
  const shouldCopy = (file: string): boolean =>
    file === dir || /^(?:set-aside|shared-.+\.jsonl$)/.test(path.relative(dir, file));
  await fsp.cp(dir, currentFolder.dir, { recursive: true, force: false, filter: shouldCopy });

  // Write the connection last, so that an interrupted migration can be rerun.
  await writeConnection(project, env, connection);
  for (const previousDir of [dir, backupDir]) await fsp.rm(previousDir, { recursive: true, force: true });
  return connection;
}

/**
 * Finds queued entries that can't be verified with this user's key. These entries may be forged, so ctx never sends
 * them automatically.
 */
export async function findOrphanedOutboxes(folder: HubFolder, origin: string) {
  const pendingEntries = await new Outbox(folder).listPending();
  const accountedIds = new Set([...(await readLedger(folder)).keys(), ...pendingEntries.map(({ id }) => id)]);
  const outboxTasks = listOtherFolders(folder.project, folder).map(async (name) => {
    const file = path.join(folder.project.hubDir, name, OUTBOX_FILE);
    const text = (await readRegularFile(file).catch(() => undefined))?.bytes.toString('utf8') ?? '';
    const lines = parseEntryLines(text, file, origin);
    const entries = lines
      .filter((line) => line !== 'foreign')
      .filter((line): line is Exclude<typeof line, HubError> => !(line instanceof HubError))
      .filter(({ id }) => !accountedIds.has(id));
    return { file, entries };
  });
  return (await Promise.all(outboxTasks)).filter(({ entries }) => entries.length > 0);
}
