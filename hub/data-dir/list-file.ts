/** A JSON file in the data directory with one list, such as a single hub's mirrors. An empty list has no file. */

import path from 'node:path';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

export interface ListFile<Item> {
  /** The file's name without `.json`, and the field with the list. */
  readonly name: string;
  readonly format: number;
  /** The prefix of its items' keys among the shared items, such as `mirror`. */
  readonly sharedPrefix: string;
  readonly itemSchema: z.ZodType<Item>;
  readonly getKey: (item: Item) => string;
  /** The effect of an invalid file, for the error message. */
  readonly consequence: string;
  readonly advice?: string;
}

export const getListPath = (dataDir: string, name: string): string => path.join(dataDir, `${name}.json`);

/** @throws HubError `bad_data` if the file is invalid */
export async function readListFile<Item>(
  { name, format, itemSchema, consequence, advice }: ListFile<Item>,
  disk: Disk,
  dataDir: string,
): Promise<readonly Item[]> {
  const file = getListPath(dataDir, name);
  const bytes = await readWholeFile(disk, file);
  if (bytes === undefined) return [];
  const fields = z.looseObject({ format: z.literal(format) }).safeParse(tryParseJson(bytes.toString())).data;
  const items = z.array(itemSchema).safeParse(fields?.[name]).data;
  if (items !== undefined) return items;
  throw new HubError('bad_data', `${file} is corrupt, or was written by a newer ctx, so ${consequence}.`, {
    advice: advice ?? `Copy it from a backup, or delete it and add the ${name} again.`,
  });
}

export function writeListFile<Item>(
  { name, format }: ListFile<Item>,
  disk: Disk,
  dataDir: string,
  items: readonly Item[],
): Promise<void> {
  const file = getListPath(dataDir, name);
  if (items.length === 0) return removeIfExists(disk, file);
  return replaceWholeFile(disk, file, Buffer.from(`${JSON.stringify({ format, [name]: items }, null, 2)}\n`));
}

/** Reads a list, and treats an invalid file as empty, because that must not stop a backup or a restore. */
export const readListOrNothing = <Item>(list: ListFile<Item>, disk: Disk, dataDir: string): Promise<readonly Item[]> =>
  readListFile(list, disk, dataDir).catch(onHubError(() => [], 'bad_data'));
