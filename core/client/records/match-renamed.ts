/** Matches a checkout's records with shared entries as a mirror does, following the renames that Git shows. */

import type { Env } from '../../machine/files/platform';
import { sha256 } from '../../machine/files/sha256';
import { type KnownEntry, matchRecords } from '../../records/identity';
import type { DecisionRecord } from '../../records/record';
import type { ProjectPaths } from '../project/project-directory';
import { findFormerPaths } from './record-history';

export async function matchRenamedRecords<Entry extends KnownEntry>(
  paths: ProjectPaths,
  env: Env,
  records: readonly DecisionRecord[],
  entries: readonly Entry[],
): Promise<ReadonlyMap<DecisionRecord, Entry>> {
  const files = new Set(records.map(({ path }) => path));
  const knownFiles = new Set(entries.flatMap(({ path }) => path ?? []));
  const isFileGone = [...knownFiles].some((file) => !files.has(file));
  const newFiles = isFileGone ? [...files].filter((file) => !knownFiles.has(file)) : [];
  const formerPaths = newFiles.length > 0 ? await findFormerPaths(paths, env, newFiles) : undefined;
  const names = records.map((record) => {
    const { path, key, title, summary } = record;
    return { path, key, title, summary, formerPaths: formerPaths?.get(path), record };
  });
  return new Map([...matchRecords(names, entries, sha256)].map(([{ record }, entry]) => [record, entry]));
}
