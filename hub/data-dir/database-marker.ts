/**
 * The `hub.database` marker file. The marker says that the entries are stored in a database, which prevents a hub
 * from starting with the stale local files.
 */

import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { dataFiles } from './data-directory';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

const getMarkerPath = (dataDir: string): string => path.join(dataDir, 'hub.database');

/** @returns the location of the database that stores this hub's entries, if any */
export async function readDatabaseMarker(disk: Disk, dataDir: string): Promise<string | undefined> {
  return (await readWholeFile(disk, getMarkerPath(dataDir)))?.toString().trim();
}

/** @param location the database location, without credentials */
export async function writeDatabaseMarker(disk: Disk, dataDir: string, location: string): Promise<void> {
  if ((await readDatabaseMarker(disk, dataDir)) !== location)
    await replaceWholeFile(disk, getMarkerPath(dataDir), Buffer.from(`${location}\n`));
}

export const removeDatabaseMarker = (disk: Disk, dataDir: string): Promise<void> =>
  removeIfExists(disk, getMarkerPath(dataDir));

export async function assertNotInDatabase(disk: Disk, dataDir: string): Promise<void> {
  const location = await readDatabaseMarker(disk, dataDir);
  if (location === undefined) return;
  throw new HubError(
    'config',
    `The hub in ${dataDir} stores its entries in the database at ${location}. Start it with --engine postgres. To back it up, run ctx hub backup with ` +
      '--engine-url-file <file>. The backup is a data directory that runs without a database.',
  );
}

/**
 * Checks a database-backed hub's directory.
 * @throws HubError `config` if local entries would be left behind
 */
export async function assertNoLocalEntries(disk: Disk, dataDir: string): Promise<void> {
  if ((await readDatabaseMarker(disk, dataDir)) !== undefined) return;
  if ((await disk.stat(dataFiles(dataDir).meta)) === undefined) return;
  throw new HubError(
    'config',
    `${dataDir} already contains entries. Move them to the database first: ctx hub move --data-dir ${shellQuote(dataDir)} --engine-url-file <file>. Or choose another --data-dir.`,
  );
}
