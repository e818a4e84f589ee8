/** A JSON file in the data directory that holds one list. An empty list has no file. */
import path from 'node:path';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

export interface ListFile<Item> {
  /** The file's name without `.json`, and the field that holds the list. */
  readonly name: string;
  readonly format: number;
  readonly itemSchema: z.ZodType<Item>;
  readonly getKey: (item: Item) => string;
  /** The effect of an invalid file, for the error message. */
  readonly consequence: string;
  readonly advice?: string;
}

const getPath = (dataDir: string, name: string): string => path.join(dataDir, `${name}.json`);

/** @throws HubError `bad_data` if the file is invalid */
export async function readListFile<Item>(
  { name, format, itemSchema, consequence, advice }: ListFile<Item>,
  disk: Disk,
  dataDir: string,
): Promise<readonly Item[]> {
  const file = getPath(dataDir, name);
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
  const file = getPath(dataDir, name);
  if (items.length === 0) return removeIfExists(disk, file);
  return replaceWholeFile(disk, file, Buffer.from(`${JSON.stringify({ format, [name]: items }, null, 2)}\n`));
}

/**
 * Reads the lists of several data directories, for a backup or a restore. An invalid list must not stop either.
 * @param dataDirs the last one wins if several have an item with the same key
 */
export async function readMergedLists<Item>(
  list: ListFile<Item>,
  disk: Disk,
  dataDirs: readonly string[],
): Promise<readonly Item[]> {
  const items = new Map<string, Item>();
  for (const dataDir of dataDirs) {
    for (const item of await readListFile(list, disk, dataDir).catch(onHubError(() => [], 'bad_data')))
      items.set(list.getKey(item), item);
  }
  return [...items.values()];
}
