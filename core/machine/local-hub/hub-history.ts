/** Reads what a hub's audit log says about its past starts and registrations, whether or not the hub is running. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';

const eventSchema = z.discriminatedUnion('event', [
  z.object({
    event: z.literal('hub_start'),
    version: z.string(),
    address: z.string(),
    protections: z.string().optional(),
  }),
  z.object({ event: z.literal('register'), client_id: z.string() }),
  z.object({ event: z.enum(['sign_in', 'renew']), by: z.string(), machine: z.string(), from: z.string() }),
]);
const EVENT_NAME = /"event":"(?:hub_start|register|sign_in|renew)"/;

/** Returns the events, oldest first. The hub rotates the log, so the newest two files bound the work. */
export async function readHubHistory(dataDir: string): Promise<readonly z.infer<typeof eventSchema>[]> {
  // A hub with `--audit stdout` has no log, and one that can't write its log raises its own alert.
  const read = (name: string): Promise<string> => fsp.readFile(path.join(dataDir, name), 'utf8').catch(() => '');
  const texts = await Promise.all(['audit.jsonl.1', 'audit.jsonl'].map(read));
  return texts
    .flatMap((text) => text.split('\n').filter((line) => EVENT_NAME.test(line)))
    .map((line) => eventSchema.safeParse(tryParseJson(line)).data)
    .filter((event) => event !== undefined);
}

export const findLastStart = async (dataDir: string) =>
  (await readHubHistory(dataDir)).findLast((line) => line.event === 'hub_start');
