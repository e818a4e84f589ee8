/**
 * Finds the lines that a guide kept under 0.10.0, if its index is gone, as it is after a restore. That version stored
 * the lines at an erasure, but not that an edit removed one. So the file's history decides.
 */

import { type Guide, toSearchableText } from '../../../core/documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { readGitBlobs } from '../../../core/machine/git/changes';
import { listFileBlobs } from '../../../core/machine/git/committed-tree';
import { listComparableLines } from '../../withholding/comparable-lines';
import type { PassFacts } from './guide-sources';
import { tryRead } from './tip-files';

/** A guide with a longer history waits for an operator. */
const MAX_VERSIONS = 200;

const listLines = (guide: Guide | undefined): readonly string[] =>
  guide === undefined ? [] : listComparableLines(toSearchableText(guide).content);

async function readLines(clone: string, path: string, blob: string | undefined): Promise<ReadonlySet<string>> {
  if (blob === undefined) return new Set();
  for await (const { bytes } of readGitBlobs(clone, [blob], MAX_GUIDE_BYTES)) {
    const guide = tryRead(
      () => parseGuide(path, bytes),
      () => undefined,
    );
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
