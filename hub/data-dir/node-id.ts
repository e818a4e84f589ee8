/** Gives a hub process that uses PostgreSQL an ID that stays the same across restarts, so that it keeps its mirrors. */

import { randomUUID } from 'node:crypto';
import os from 'node:os';
import path from 'node:path';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { Disk } from './disk';
import { readWholeFile, replaceWholeFile } from './durable-file';

export const NODE_ID_LENGTH = 12;

/**
 * Returns the node's ID, and creates its file at the first start. The ID also depends on the host and the path, so that
 * a copy of the data directory becomes another node.
 */
export async function openNodeId(disk: Disk, dataDir: string): Promise<string> {
  const file = path.join(dataDir, 'node.id');
  let seed = await readWholeFile(disk, file);
  if (seed === undefined) {
    seed = Buffer.from(`${randomUUID()}\n`);
    await replaceWholeFile(disk, file, seed);
  }
  return sha256Hex([seed.toString().trim(), os.hostname(), path.resolve(dataDir)].join('\n')).slice(0, NODE_ID_LENGTH);
}
