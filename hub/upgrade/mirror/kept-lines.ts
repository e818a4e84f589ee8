/**
 * Recovers the "kept lines" of a mirror that has none stored (see `hub/withholding/kept-lines.ts`). Its first pass
 * calls this, and stores the lines in the mirror's settings, so no later pass does.
 *
 * Version 0.10.0 knew what readers have only from the guide index. If that is lost, as it is in a restore, the log
 * still says which guides had a line when it was erased. It doesn't say that a later edit removed one, so this looks
 * for such edits in the file's Git history.
 */

import { type Guide, toSearchableText } from '../../../core/documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { readGitBlobs } from '../../../core/machine/git/changes';
import { listFileBlobs } from '../../../core/machine/git/committed-tree';
import { type TipFiles, tryRead } from '../../mirror/tip/tip-files';
import { listComparableLines } from '../../withholding/comparable-lines';
import { hashKeptLine, type KeptHashes, type KeptLineState } from '../../withholding/kept-lines';
import type { WithheldText } from '../../withholding/withheld-text';

/** A guide with a longer history gets no kept lines, so it is held back until an operator releases it. */
const MAX_VERSIONS = 200;

interface MirrorSource {
  readonly clone: string;
  /** The project's folder in the repository, such as `api/`. */
  readonly prefix: string;
  readonly files: TipFiles;
  readonly withheld: WithheldText;
}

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
async function listKeptLines(guide: Guide, { clone, prefix, withheld }: MirrorSource): Promise<string[]> {
  const { path } = guide;
  const keptLines = new Set(listLines(guide).filter((line) => withheld.erased.has(`kept ${path} ${line}`)));
  if (keptLines.size === 0) return [];

  const versions = await listFileBlobs(clone, prefix + path, MAX_VERSIONS + 1);
  if (versions.length > MAX_VERSIONS) return [];

  const missingLines = new Set<string>();
  for (const blob of versions) {
    const lines = await readLines(clone, path, blob);
    for (const line of keptLines) {
      if (!lines.has(line)) missingLines.add(line);
      else if (missingLines.has(line)) keptLines.delete(line);
    }
  }
  return [...keptLines];
}

async function readFromHistory(source: MirrorSource, paths: readonly string[]): Promise<KeptHashes> {
  const hashesByPath = new Map<string, ReadonlySet<string>>();
  if (source.withheld.isEmpty) return hashesByPath;
  for (const [path, read] of await source.files.read(paths, MAX_GUIDE_BYTES)) {
    const guide = tryRead(() => parseGuide(path, read()));
    if (guide === undefined) continue;
    const lines = await listKeptLines(guide, source);
    hashesByPath.set(path, new Set(lines.map((line) => hashKeptLine(path, line))));
  }
  return hashesByPath;
}

/**
 * @param indexedPaths the guides in the index
 * @param paths the guides that the pass may publish
 */
export async function recoverKeptLines(
  source: MirrorSource,
  indexedPaths: readonly string[],
  paths: readonly string[],
): Promise<KeptLineState> {
  // The empty basis matches nothing that is withheld, so the pass takes the kept lines from the indexed guides.
  const hashesByPath: KeptHashes = indexedPaths.length > 0 ? new Map() : await readFromHistory(source, paths);
  return { basis: '', hashesByPath, currentPaths: new Set(indexedPaths) };
}
