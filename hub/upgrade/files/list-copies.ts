/**
 * From 0.10.0 to 0.13.0, a node kept its lists in files as well as in shared items. `copy: true` marks a file that has no
 * changes of its own.
 */

import * as z from 'zod';
import { tryParseJson } from '../../../core/base/try-parse-json';
import type { Disk } from '../../data-dir/disk';
import { readWholeFile, replaceWholeFile } from '../../data-dir/durable-file';
import { getListPath, type ListFile } from '../../data-dir/list-file';

type ListName = Pick<ListFile<unknown>, 'name' | 'format'>;

const copySchema = z.object({ copy: z.literal(true) });

export async function isListCopy({ name }: ListName, disk: Disk, dataDir: string): Promise<boolean> {
  const bytes = await readWholeFile(disk, getListPath(dataDir, name));
  return copySchema.safeParse(tryParseJson(bytes?.toString() ?? '')).success;
}

export function writeEmptyCopy({ name, format }: ListName, disk: Disk, dataDir: string): Promise<void> {
  const json = JSON.stringify({ format, copy: true, [name]: [] });
  return replaceWholeFile(disk, getListPath(dataDir, name), Buffer.from(`${json}\n`));
}
