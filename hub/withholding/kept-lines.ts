/**
 * Stores and updates a mirror's "kept lines".
 *
 * When a line is erased or hidden, a published guide that already has the same line stays published. It "keeps" that
 * line until an edit removes it, whereas a guide that gets the line later is held back. The hashes of the kept lines
 * are in the mirror's settings, because the guide index can be deleted, and differs between nodes.
 */

import * as z from 'zod';
import { splitHashes } from '../state/erased-lines';
import { hashWithKey } from './erased-hashes';

export const keptLinesSchema = z.object({
  /** A hash of all that was withheld when a pass last compared the published guides with it. See `hashWithheld`. */
  basis: z.string(),
  pages: z.array(z.object({ path: z.string(), hashes: z.string() })).readonly(),
  /** The guides that are held back. Another node's index may still have an earlier copy of the same file. */
  heldPaths: z.array(z.string()).readonly(),
});
export type KeptLines = Readonly<z.infer<typeof keptLinesSchema>>;

/** The hashes of the kept lines, by path. */
export type KeptHashes = ReadonlyMap<string, ReadonlySet<string>>;

/** The kept lines with which a pass starts. */
export interface KeptLineState extends Pick<KeptLines, 'basis'> {
  readonly hashesByPath: KeptHashes;
  /** The paths for which the index has what readers got at the last pass. */
  readonly currentPaths: ReadonlySet<string>;
}

/**
 * Hashes a kept line. The hashing key is just the path and isn't secret, because readers can see these lines anyway.
 */
export const hashKeptLine = (path: string, line: string): string => hashWithKey(path, `kept ${line}`);

export const readKeptHashes = (kept: KeptLines | undefined): KeptHashes =>
  new Map(kept?.pages.map(({ path, hashes }) => [path, new Set(splitHashes(hashes))]));

/** Formats the hashes for the settings. They are sorted, so that the same lines never count as a change. */
export function formatKeptHashes(hashesByPath: KeptHashes): KeptLines['pages'] {
  const pages: { path: string; hashes: string }[] = [];
  for (const path of [...hashesByPath.keys()].sort()) {
    const hashes = [...(hashesByPath.get(path) ?? [])].sort().join('');
    if (hashes !== '') pages.push({ path, hashes });
  }
  return pages;
}

/** Adds kept lines to guides, except to those that are held back. */
export function addKeptLines(
  kept: KeptLines,
  added: readonly { readonly path: string; readonly lines: readonly string[] }[],
): KeptLines {
  const pages = new Map(readKeptHashes(kept));
  for (const { path, lines } of added) {
    if (kept.heldPaths.includes(path)) continue;
    const hashes = new Set(pages.get(path));
    for (const line of lines) hashes.add(hashKeptLine(path, line));
    pages.set(path, hashes);
  }
  return { ...kept, pages: formatKeptHashes(pages) };
}

/** Returns `kept` without the lines that `other` lacks. */
export function intersectKeptLines(kept: KeptLines, other: KeptLines | undefined): KeptLines {
  const otherPages = readKeptHashes(other);
  const pages = new Map<string, ReadonlySet<string>>();
  for (const [path, hashes] of readKeptHashes(kept)) {
    const commonHashes = [...hashes].filter((hash) => otherPages.get(path)?.has(hash));
    pages.set(path, new Set(commonHashes));
  }
  return { ...kept, pages: formatKeptHashes(pages) };
}
