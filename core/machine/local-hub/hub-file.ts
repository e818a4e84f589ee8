/** `hub.json` tells commands on the hub's machine how to reach it. It is private: it contains the control secret. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { isTrust } from '../../protocol/token';
import { writeFileAtomic } from '../files/atomic-file';
import { getErrno, toFileError } from '../files/file-errors';
import { PRIVATE_FILE_MODE } from '../files/platform';
import { readChecked } from '../files/regular-file';
import { tryParseJson } from '../../base/try-parse-json';

const schema = z.object({
  pid: z.int().min(1),
  started_at: z.string(),
  /** When the process began, according to the system, because the pid may have been reused. */
  process_start: z.string().optional(),
  nonce: z.string(),
  address: z.string(),
  port: z.int().min(1).max(65_535),
  control_token: z.string(),
  version: z.string(),
  trust: z.string().refine(isTrust),
  /** What a node waits for before it can serve, in words. */
  waiting: z.string().optional(),
});

export type HubFile = z.infer<typeof schema>;

const hubFilePath = (dataDir: string): string => path.join(dataDir, 'hub.json');

export async function writeHubFile(dataDir: string, value: HubFile): Promise<void> {
  const text = `${JSON.stringify(value, undefined, 2)}\n`;
  await writeFileAtomic(hubFilePath(dataDir), text, { mode: PRIVATE_FILE_MODE, forceMode: true });
}

/** @returns undefined when there is none, or it is not valid (a hub was killed while writing it) */
export function readHubFile(dataDir: string): HubFile | undefined {
  try {
    const text = readChecked(hubFilePath(dataDir)).bytes.toString('utf8');
    // If it is not ours, or incomplete, the caller says that no hub is running.
    return schema.safeParse(tryParseJson(text)).data;
  } catch (error) {
    const errno = getErrno(error);
    if (errno === 'ENOENT' || errno === 'ENOTDIR') return undefined;
    throw toFileError(error, 'read', hubFilePath(dataDir));
  }
}

export function removeHubFile(dataDir: string): void {
  fs.rmSync(hubFilePath(dataDir), { force: true });
}

export const deriveInstanceId = (nonce: string): string =>
  createHash('sha256').update(nonce).digest('hex').slice(0, 16);

export const hubLockPath = (dataDir: string): string => path.join(dataDir, 'hub.lock');
