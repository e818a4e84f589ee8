/**
 * Recovers a guide's "kept lines" for a mirror that last ran under version 0.10.0 and has lost its guide index, as it
 * does in a restore. A kept line is one that the guide already had when the same line was erased elsewhere (see
 * `kept-lines.ts`). `KeptLineTracker` calls this.
 *
 * Version 0.10.0 stored those lines at the time of the erasure, but didn't store that a later edit removed one. So this
 * looks for such edits in the file's Git history.
 */

import { type Guide, toSearchableText } from '../../../core/documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { readGitBlobs } from '../../../core/machine/git/changes';
import { listFileBlobs } from '../../../core/machine/git/committed-tree';
import { listComparableLines } from '../../withholding/comparable-lines';
import { tryRead } from '../tip/tip-files';
import type { PassFacts } from './guide-sources';

/** A guide with a longer history gets no kept lines, so it is held back until an operator releases it. */
const MAX_VERSIONS = 200;

const listLines = (guide: Guide | undefined): readonly string[] =>
  guide === undefined ? [] : listComparableLines(toSearchableText(guide).content);

async function readLines(clone: string, path: string, blob: string | undefined): Promise<ReadonlySet<string>> {
  if (blob === undefined) return new Set();
  for await (const { bytes } of readGitBlobs(clone, [blob], MAX_GUIDE_BYTES)) {
    const guide = tryRead(() => parseGuide(path, bytes));
    return new Set(listLines(guide));
  }
  return new Set();
}

/** Lists the erased lines that a guide may keep. A line that has ever left the file and come back isn't among them. */
export async function listFormerKeptLines(guide: Guide, { request, prefix, withheld }: PassFacts): Promise<string[]> {
  const { path } = guide;
  const keptLines = new Set(listLines(guide).filter((line) => withheld.erased.has(`kept ${path} ${line}`)));
  if (keptLines.size === 0) return [];

  const versions = await listFileBlobs(request.clone, prefix + path, MAX_VERSIONS + 1);
  if (versions.length > MAX_VERSIONS) return [];

  const missingLines = new Set<string>();
  for (const blob of versions) {
    const lines = await readLines(request.clone, path, blob);
    for (const line of keptLines) {
      if (!lines.has(line)) missingLines.add(line);
      else if (missingLines.has(line)) keptLines.delete(line);
    }
  }
  return [...keptLines];
}
