/** The form in which the cache and the export store an entry. */

import type { StoredEntry } from '../../model/entry/entry';

export const serializeEntry = (entry: StoredEntry): string =>
  JSON.stringify({ ...entry, content_sha256: undefined, nonce: undefined });
export const parseStoredEntry = (line: unknown): StoredEntry => JSON.parse(String(line)) as StoredEntry;
