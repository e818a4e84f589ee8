/** Reads the files that queued versions came from. `changed-since-queued.ts` compares them just before sending. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { sha256Hex } from '../../machine/files/sha256';
import { isAdoptionEntry } from '../../model/entry/adoption-id';
import type { PublishedEntry } from '../../model/entry/entry';
import { VIA_NO_FILE } from '../history/provenance';

/** Returns a version as the hub and the ledger get it. */
export function omitSource(queuedVersion: PublishedEntry): PublishedEntry {
  const { queued_from: _, ...version } = queuedVersion;
  return version;
}

/** Whether a user queued this version from a file before the outbox recorded sources. See `missing-sources.ts`. */
export function lacksSource(version: PublishedEntry): boolean {
  const { tool = '', via } = version.meta ?? {};
  const isFromFile = ['ctx', 'mcp', 'vscode'].includes(tool) && via !== VIA_NO_FILE && !isAdoptionEntry(version);
  return isFromFile && version.queued_from === undefined;
}

/** @returns undefined if the file is missing or unreadable */
export const readSourceBytes = (root: string, file: string): Promise<Buffer | undefined> =>
  fsp.readFile(path.resolve(root, file)).catch(() => undefined);

/** Like {@link readSourceBytes}, but decodes the text. */
export async function readSourceFile(root: string, file: string): Promise<string | undefined> {
  const bytes = await readSourceBytes(root, file);
  return bytes && decodeTextFile(bytes);
}

/** Selects the versions whose file isn't the same as when they were queued. It is quick, because it parses nothing. */
export async function selectTouched(root: string, versions: readonly PublishedEntry[]): Promise<PublishedEntry[]> {
  const hashes = new Map<string, string>();
  const touched: PublishedEntry[] = [];
  for (const version of versions) {
    const source = version.queued_from;
    if (source === undefined || source === false) continue;
    const hash = hashes.get(source.file) ?? sha256Hex((await readSourceBytes(root, source.file)) ?? '');
    hashes.set(source.file, hash);
    if (hash !== source.sha256) touched.push(version);
  }
  return touched;
}
