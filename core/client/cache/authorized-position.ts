/**
 * Records how far a project's token was allowed to read a cache that other projects also fill. If the token stops
 * working, the project keeps the entries up to there.
 *
 * The position is saved with the cache's "epoch", an ID that changes on each full resync, because a position from
 * before a resync no longer applies.
 */

import fs from 'node:fs';
import { getErrno } from '../../machine/files/file-errors';
import { PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import type { ProjectCache } from './project-cache';

const getMarkerPath = ({ entries, connection }: ProjectCache): string =>
  `${entries.file}-read-${sha256Hex(connection.token).slice(0, 16)}`;

/** Ignores a file error, because without the marker, a project falls back to the position of its Markdown export. */
function ignoreFileError(error: unknown): void {
  if (getErrno(error) === undefined) throw error;
}

/**
 * Reads the marker file, which has one line: `<epoch> <sequence>`.
 * @returns 0 if nothing was recorded since the cache's last full resync
 */
export function readAuthorizedSequence(cache: ProjectCache, epoch: string | undefined): number {
  try {
    const [, savedEpoch, sequence = 0] = /^(\w+) (\d+)\n/.exec(fs.readFileSync(getMarkerPath(cache), 'utf8')) ?? [];
    return savedEpoch === epoch ? Number(sequence) : 0;
  } catch (error) {
    ignoreFileError(error);
    return 0;
  }
}

export function saveAuthorizedSequence(cache: ProjectCache, epoch: string | undefined, sequence: number): void {
  if (epoch === undefined || sequence <= readAuthorizedSequence(cache, epoch)) return;
  // Overwrite in place, because some file systems flush a truncated file, and this runs for every batch.
  const flag = fs.constants.O_WRONLY | fs.constants.O_CREAT;
  try {
    const file = fs.openSync(getMarkerPath(cache), flag, PRIVATE_FILE_MODE);
    try {
      fs.writeSync(file, `${epoch} ${sequence}\n`);
    } finally {
      fs.closeSync(file);
    }
  } catch (error) {
    ignoreFileError(error);
  }
}
