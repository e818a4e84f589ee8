/**
 * `shared-items.json`: this node's copy of what the nodes share. Version 0.9.0 drops that from `clients.json`, but leaves
 * this file alone. So after a rollback, it restores the items, and shows what that version has changed in the other files.
 */

import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { type SharedItem, sharedItemSchema } from '../state/shared-items';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

const FORMAT = 1;

const fileSchema = z.object({ format: z.literal(FORMAT), hub: z.string(), items: z.array(sharedItemSchema) });

const getPath = (dataDir: string): string => path.join(dataDir, 'shared-items.json');

/** It is only a copy, so one that is corrupt or another hub's counts as empty. */
export async function readSharedItems(disk: Disk, dataDir: string, hubId: string): Promise<readonly SharedItem[]> {
  const bytes = await readWholeFile(disk, getPath(dataDir));
  const file = fileSchema.safeParse(tryParseJson(bytes?.toString() ?? '')).data;
  return file?.hub === hubId ? file.items : [];
}

export const writeSharedItems = (
  disk: Disk,
  dataDir: string,
  hub: string,
  items: readonly SharedItem[],
): Promise<void> =>
  replaceWholeFile(disk, getPath(dataDir), Buffer.from(`${JSON.stringify({ format: FORMAT, hub, items })}\n`));

export const removeSharedItems = (disk: Disk, dataDir: string): Promise<void> => removeIfExists(disk, getPath(dataDir));
