/** `hub.json` tells local commands how to reach the hub. The file is private because it contains the control secret. */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';
import { isTrust } from '../../model/protocol/token';
import { writeFileAtomic } from '../files/atomic-file';
import { getErrno, toFileError } from '../files/file-errors';
import { PRIVATE_FILE_MODE } from '../files/platform';
import { readChecked } from '../files/regular-file';

export const hubFileSchema = z.object({
  pid: z.int().min(1),
  started_at: z.string(),
  /** The process start time according to the OS, used to detect PID reuse. */
  process_start: z.string().optional(),
  nonce: z.string(),
  address: z.string(),
  port: z.int().min(1).max(65_535),
  control_token: z.string(),
  /** Only reads, and only until the hub stops. Optional, so that `ctx hub stop` can read any hub's file. */
  reader_token: z.string().optional(),
  version: z.string(),
  trust: z.string().refine(isTrust),
  /** A human-readable reason why the node can't serve requests yet. */
  waiting: z.string().optional(),
  /** Whether only this machine can reach the hub. Absent while the node is waiting. */
  only_here: z.boolean().optional(),
});

export type HubFile = z.infer<typeof hubFileSchema>;

const getHubFilePath = (dataDir: string): string => path.join(dataDir, 'hub.json');

export async function writeHubFile(dataDir: string, hubFile: HubFile): Promise<void> {
  const text = `${JSON.stringify(hubFile, undefined, 2)}\n`;
  await writeFileAtomic(getHubFilePath(dataDir), text, { mode: PRIVATE_FILE_MODE, forceMode: true });
}

/** Reads `hub.json`. Returns `undefined` if it's missing or invalid, such as after a crash during the write. */
export function readHubFile(dataDir: string): HubFile | undefined {
  try {
    const text = readChecked(getHubFilePath(dataDir)).bytes.toString('utf8');
    // If the file is incomplete or wasn't written by ctx, the caller reports that no hub is running.
    return hubFileSchema.safeParse(tryParseJson(text)).data;
  } catch (error) {
    const errno = getErrno(error);
    if (errno === 'ENOENT' || errno === 'ENOTDIR') return undefined;
    throw toFileError(error, 'read', getHubFilePath(dataDir));
  }
}

export function removeHubFile(dataDir: string): void {
  fs.rmSync(getHubFilePath(dataDir), { force: true });
}

export const deriveInstanceId = (nonce: string): string =>
  createHash('sha256').update(nonce).digest('hex').slice(0, 16);

export const hubLockPath = (dataDir: string): string => path.join(dataDir, 'hub.lock');
