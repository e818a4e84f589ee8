/** Remembers who added each record and when, so that only a new record costs a walk through the history. */

import fsp from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../../core/base/try-parse-json';
import type { FileOrigin } from '../../../core/documents/records/record';
import type { HistoryReader } from '../../../core/machine/git/document-history';
import { resolveGitPath } from '../../../core/machine/git/working-files';

const cacheSchema = z.array(z.tuple([z.string(), z.object({ day: z.string(), author: z.string() }).partial()]));

/** The cache is part of the clone. If it is missing or torn, the history gives the answers again. */
export async function findOrigins(
  clone: string,
  files: readonly string[],
  readHistory: HistoryReader,
): Promise<ReadonlyMap<string, FileOrigin>> {
  if (files.length === 0) return new Map();

  const cacheFile = await resolveGitPath(clone, 'ctx-origins.json');
  const text = await fsp.readFile(cacheFile, 'utf8').catch(() => '');
  const cached = new Map(cacheSchema.safeParse(tryParseJson(text)).data);

  const history = await readHistory(files.filter((file) => !cached.has(file)));
  const origins = new Map(files.map((file) => [file, cached.get(file) ?? history.origins.get(file) ?? {}]));

  const newText = JSON.stringify([...origins]);
  if (newText !== text) await fsp.writeFile(cacheFile, newText);
  return origins;
}
