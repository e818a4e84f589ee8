/** `hub.database`: says that the entries are in a database, so that no hub goes on with those in the folder. */
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { dataFiles } from './data-directory';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

const fileIn = (dataDir: string): string => path.join(dataDir, 'hub.database');

/** @returns the database with this hub's entries, if they are in one */
export async function readDatabaseMarker(disk: Disk, dataDir: string): Promise<string | undefined> {
  return (await readWholeFile(disk, fileIn(dataDir)))?.toString().trim();
}

/** @param place the database, without user and password */
export async function writeDatabaseMarker(disk: Disk, dataDir: string, place: string): Promise<void> {
  if ((await readDatabaseMarker(disk, dataDir)) !== place)
    await replaceWholeFile(disk, fileIn(dataDir), Buffer.from(`${place}\n`));
}

export const removeDatabaseMarker = (disk: Disk, dataDir: string): Promise<void> =>
  removeIfExists(disk, fileIn(dataDir));

export async function assertNotInDatabase(disk: Disk, dataDir: string): Promise<void> {
  const place = await readDatabaseMarker(disk, dataDir);
  if (place === undefined) return;
  throw new HubError(
    'config',
    `The entries of the hub on ${dataDir} are in the database at ${place}. Start it with --engine postgres; give ctx hub backup the URL: ` +
      '--engine-url-file <file>. What that makes is a data directory, which starts without a database.',
  );
}

/** For a hub that uses a database. @throws HubError `config` if entries in the folder would be left behind */
export async function assertNoLocalEntries(disk: Disk, dataDir: string): Promise<void> {
  if ((await readDatabaseMarker(disk, dataDir)) !== undefined) return;
  if ((await disk.stat(dataFiles(dataDir).meta)) === undefined) return;
  throw new HubError(
    'config',
    `${dataDir} holds entries of its own. Take them along first: ctx hub move --data-dir ${dataDir} --engine-url-file <file>. Or name another --data-dir.`,
  );
}
