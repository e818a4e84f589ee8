/** `last-exit.json` says why a hub failed, because under a service manager its log isn't in the data directory. */

import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { PRIVATE_FILE_MODE } from '../files/platform';
import { readChecked } from '../files/regular-file';
import { readHubFile } from './hub-file';

const MAX_REASON_LENGTH = 1_000;
const KILLED_REASON = 'It was killed, for example for lack of memory, or its machine went down.';

/** A hub that is killed can't record the time. */
export const lastExitSchema = z.object({ reason: z.string(), at: z.string().optional() });

export type LastExit = Readonly<z.infer<typeof lastExitSchema>>;

const getFilePath = (dataDir: string): string => path.join(dataDir, 'last-exit.json');

export function clearLastExit(dataDir: string): void {
  fs.rmSync(getFilePath(dataDir), { force: true });
}

/** Never throws, because the hub is already failing, perhaps because of this disk. Its log has the reason too. */
export function writeLastExit(dataDir: string, exit: LastExit): void {
  try {
    clearLastExit(dataDir);
    fs.writeFileSync(getFilePath(dataDir), `${JSON.stringify(exit)}\n`, { mode: PRIVATE_FILE_MODE, flag: 'wx' });
  } catch {
    // See above.
  }
}

/** Returns the last failure since the hub was last stopped cleanly. */
export function readLastExit(dataDir: string): LastExit | undefined {
  try {
    return lastExitSchema.safeParse(tryParseJson(readChecked(getFilePath(dataDir)).bytes.toString('utf8'))).data;
  } catch {
    return undefined;
  }
}

/** Like {@link readLastExit}, for a hub that isn't running. A `hub.json` that no later record explains means a kill. */
export function findLastExit(dataDir: string): LastExit | undefined {
  const exit = readLastExit(dataDir);
  const startedAt = readHubFile(dataDir)?.started_at;
  return startedAt !== undefined && (exit?.at ?? '') < startedAt ? { reason: KILLED_REASON } : exit;
}

export function formatLastExit({ reason, at }: LastExit): string {
  const line = toSingleLine(at === undefined ? reason : `${reason} (${at})`, MAX_REASON_LENGTH);
  return `The last exit was a failure: ${line}`;
}
