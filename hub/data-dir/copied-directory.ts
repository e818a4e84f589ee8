/** Tells a backup or a copy from the data directory that a hub last ran in. A copy may lack later removals. */

import { onHubError } from '../../core/base/errors';
import type { DataFiles } from './data-directory';
import type { Disk } from './disk';
import type { Meta } from './meta-file';
import { readProtectionsFile } from './protections-file';

/** The `log_inode` of a backup. No file has it. */
export const COPY_INODE = 0;

/**
 * Both the log and the directory must be new. An editor replaces only the log, and a rename changes only the directory.
 * @param meta undefined if it is missing or corrupt
 */
export async function isCopiedDirectory(disk: Disk, files: DataFiles, meta: Meta | undefined): Promise<boolean> {
  if (meta?.log_inode === COPY_INODE) return true;
  if (meta !== undefined) {
    const isSameLog = meta.log_inode === undefined || meta.log_inode === (await disk.stat(files.entries))?.inode;
    if (isSameLog) return false;
  }
  const protections = await readProtectionsFile(disk, files.folder).catch(onHubError(() => undefined, 'bad_data'));
  return protections?.isCopy === true;
}
