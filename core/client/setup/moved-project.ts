/** Older hub folders of this project: it was moved since, or the user's key was lost with a container. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { parseEntryLines } from '../../entry/entry';
import { HubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import {
  type Connection,
  readFolderConnection,
  createNotConnectedError,
  writeConnection,
} from '../state/connection-file';
import { type HubFolder, ensureHubFolder, OUTBOX_FILE, listOtherFolders } from '../state/hub-folder';
import { Outbox } from '../publish/outbox';
import { readLedger } from '../publish/share-ledger';

/** Moves everything here after the project was moved or copied. What was received is read again from the hub. */
export async function migrateMovedProject(earlier: HubFolder, env: Env): Promise<Connection> {
  const { project, dir, keptDir } = earlier;
  const connection = await readFolderConnection(earlier);
  if (connection === undefined) throw await createNotConnectedError(project, env);
  const here = ensureHubFolder(project, env);
  await new Outbox(here).takeIn(earlier);
  // Files that ctx keeps only for people.
  const isKept = (file: string): boolean =>
    file === dir || /^(?:set-aside|shared-.+\.jsonl$)/.test(path.relative(dir, file));
  await fsp.cp(dir, here.dir, { recursive: true, force: false, filter: isKept });
  // The last step, so that everything can be repeated if the process is killed before it.
  await writeConnection(project, env, connection);
  for (const each of [dir, keptDir]) await fsp.rm(each, { recursive: true, force: true });
  return connection;
}

/** Waiting entries that this user's key does not open. They may be planted, so ctx does not use them without asking. */
export async function findOrphanedOutboxes(folder: HubFolder, origin: string) {
  const waiting = await new Outbox(folder).pending();
  const known = new Set([...(await readLedger(folder)).keys(), ...waiting.map(({ id }) => id)]);
  const found = listOtherFolders(folder.project, folder).map(async (name) => {
    const file = path.join(folder.project.hubDir, name, OUTBOX_FILE);
    const text = (await readRegularFile(file).catch(() => undefined))?.bytes.toString('utf8') ?? '';
    const lines = parseEntryLines(text, file, origin);
    const entries = lines.flatMap((line) =>
      line === 'foreign' || line instanceof HubError || known.has(line.id) ? [] : [line],
    );
    return { file, entries };
  });
  return (await Promise.all(found)).filter(({ entries }) => entries.length > 0);
}
