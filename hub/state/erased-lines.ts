/**
 * The keyed hashes of erased lines, as the client table stores them. They are kept there because that table is
 * replicated and backed up, and never reaches a reader. Hashes are only ever added, so tables can be merged.
 */

import * as z from 'zod';
import { projectSchema } from '../../core/model/protocol/schemas';

/** In base64url characters, which makes 48 bits. */
export const HASH_LENGTH = 8;

export const hashGroupSchema = z.object({
  project: projectSchema,
  /** Who erased the lines. */
  by: z.enum(['writer', 'operator']),
  /** A random key, which also identifies the group. Two nodes may each start a group at the same time. */
  key: z.string(),
  /** One string without separators, because the table is parsed and written whole. */
  hashes: z.string(),
});
export type HashGroup = Readonly<z.infer<typeof hashGroupSchema>>;

export const splitHashes = (hashes: string): string[] =>
  Array.from({ length: hashes.length / HASH_LENGTH }, (_, index) =>
    hashes.slice(index * HASH_LENGTH, (index + 1) * HASH_LENGTH),
  );

export function mergeHashGroups(list: readonly HashGroup[]): readonly HashGroup[] {
  const merged: HashGroup[] = [];
  for (const [group, ...others] of Map.groupBy(list, ({ key }) => key).values()) {
    if (group === undefined) continue;
    if (others.length === 0) {
      merged.push(group);
      continue;
    }
    const hashes = new Set([group, ...others].flatMap((part) => splitHashes(part.hashes)));
    merged.push({ ...group, hashes: [...hashes].join('') });
  }
  return merged;
}

/** Returns the hashes in `groups` that `storedGroups` lacks. */
export function listMissingHashes(groups: readonly HashGroup[], storedGroups: readonly HashGroup[] = []): HashGroup[] {
  const missingGroups: HashGroup[] = [];
  for (const group of mergeHashGroups(groups)) {
    const stored = new Set(splitHashes(storedGroups.find(({ key }) => key === group.key)?.hashes ?? ''));
    const missing = splitHashes(group.hashes).filter((hash) => !stored.has(hash));
    if (missing.length > 0) missingGroups.push({ ...group, hashes: missing.join('') });
  }
  return missingGroups;
}
