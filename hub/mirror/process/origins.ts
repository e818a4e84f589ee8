/**
 * Finds who added each record (ADR) and when, for the records that state no author or date. The results are cached, so
 * that only a new record needs a walk through Git's history.
 */

import fsp from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../../core/base/try-parse-json';
import type { FileOrigin } from '../../../core/documents/records/record';
import type { HistoryReader } from '../../../core/machine/git/document-history';
import { resolveGitPath } from '../../../core/machine/git/working-files';

const cacheSchema = z.array(z.tuple([z.string(), z.object({ day: z.string(), author: z.string() }).partial()]));

/** The cache is a file in the clone's `.git` folder. If it is missing or corrupt, the history is read again. */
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
