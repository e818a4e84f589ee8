/** The copies of log lines that a hub leaves in its data directory, such as the log that a restore has replaced. */

import path from 'node:path';
import type { Disk } from '../data-dir/disk';

export const REPLACED_FOLDER_PREFIX = 'before-restore-';

/** Lists the logs that restores have replaced, oldest first. An interrupted restore leaves one too. */
export async function listReplacedLogs(disk: Disk, dataDir: string): Promise<string[]> {
  const logs: string[] = [];
  for (const name of (await disk.list(dataDir)).toSorted()) {
    const file = path.join(dataDir, name, 'entries.jsonl');
    if (name.startsWith(REPLACED_FOLDER_PREFIX) && (await disk.stat(file)) !== undefined) logs.push(file);
  }
  return logs;
}
