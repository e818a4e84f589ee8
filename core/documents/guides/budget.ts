/** Keeps a project's guides within the limits on their number and size, for `find-guides.ts`. */

import { MAX_GUIDE_BYTES, MAX_GUIDES, MAX_TOTAL_GUIDE_BYTES } from './limits';

/** Folders below this depth aren't interleaved, which bounds the work for an absurdly long path. */
const MAX_DEPTH = 8;

/**
 * Takes a page from each folder in turn, at every level, so that one large folder can't use up the limits.
 * `a/1 a/2 b/1` becomes `a/1 b/1 a/2`.
 */
export function interleaveFolders(paths: readonly string[], depth = 0): readonly string[] {
  const getFolderAtDepth = (path: string): string => path.split('/', depth + 2).slice(0, -1)[depth] ?? '';
  const queues = [...Map.groupBy(paths, getFolderAtDepth)].map(([folder, pages]) =>
    folder === '' || depth === MAX_DEPTH ? pages : interleaveFolders(pages, depth + 1),
  );
  const turns = queues.flatMap((queue) => queue.map((path, turn) => ({ path, turn })));
  return turns.sort((a, b) => a.turn - b.turn).map(({ path }) => path);
}

/**
 * Takes the first guides that fit. One that is too large by itself takes no room, and fails when it is read.
 * @param getSize returns a file's size in bytes
 * @returns them, and the limit that the others exceed
 */
export function fitToLimits(
  paths: readonly string[],
  getSize: (path: string) => number,
): { readonly paths: readonly string[]; readonly limit?: string } {
  let totalBytes = 0;
  for (const [index, path] of paths.entries()) {
    if (index === MAX_GUIDES) return { paths: paths.slice(0, index), limit: String(MAX_GUIDES) };
    const size = getSize(path);
    if (size <= MAX_GUIDE_BYTES) totalBytes += size;
    if (totalBytes > MAX_TOTAL_GUIDE_BYTES)
      return { paths: paths.slice(0, index), limit: `${MAX_TOTAL_GUIDE_BYTES / 1024 ** 2} MiB` };
  }
  return { paths };
}
