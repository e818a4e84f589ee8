/** Reads the files of a commit the way that a checkout of it would show them, with symbolic links followed. */

import path from 'node:path';
import { MAX_RULE_FOLDER_ENTRIES } from '../../rules/base/limits';
import { readGitBlobs } from './changes';
import { hasGitSucceeded } from './process';
import { runGit } from './query';
import { parseRawLog, RAW_LOG } from './raw-log';
import { readGit, splitNul } from './stream';

export interface TreeEntry {
  /** Relative to the repository root. */
  readonly path: string;
  readonly blob: string;
  readonly isLink: boolean;
}

const LINK_MODE = '120000';
const MAX_LINK_DEPTH = 8;
const MAX_LINK_BYTES = 4096;

/** Lists the files at or below the given paths, or all files if there are none. Doesn't follow links. */
export async function listTreeEntries(
  repository: string,
  commit: string,
  paths: readonly string[] = [],
  maxBytes = Infinity,
): Promise<TreeEntry[]> {
  const output = await readGit(repository, ['--literal-pathspecs', 'ls-tree', '-r', '-z', commit, '--', ...paths], {
    maxBytes,
  });

  const entries: TreeEntry[] = [];
  for (const record of splitNul(output)) {
    // A submodule is a commit and not a blob, so it doesn't match.
    const [, mode, blob = '', file = ''] = /^(\d+) blob (\w+)\t(.*)$/s.exec(record) ?? [];
    if (mode !== undefined) entries.push({ path: file, blob, isLink: mode === LINK_MODE });
  }
  return entries;
}

/** Returns the sizes of blobs in bytes, without reading them. */
export async function readBlobSizes(
  repository: string,
  blobs: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const input = blobs.map((blob) => `${blob}\n`).join('');
  const output = await readGit(repository, ['cat-file', '--batch-check'], { input });
  return new Map([...output.matchAll(/^(\w+) blob (\d+)$/gm)].map(([, blob = '', size]) => [blob, Number(size)]));
}

/**
 * Reads one blob of at most `maxBytes`.
 * @returns undefined if the repository doesn't have the blob
 * @throws HubError `config` if it is larger, or Git takes too long
 */
export async function readBlob(repository: string, blob: string, maxBytes: number): Promise<Buffer | undefined> {
  const result = await runGit(repository, ['cat-file', 'blob', blob], { maxOutputBytes: maxBytes });
  return result !== undefined && hasGitSucceeded(result) ? result.stdout : undefined;
}

export class CommittedTree {
  private readonly entriesByPath: ReadonlyMap<string, TreeEntry>;

  private constructor(
    private readonly repository: string,
    readonly entries: readonly TreeEntry[],
  ) {
    this.entriesByPath = new Map(entries.map((entry) => [entry.path, entry]));
  }

  static async open(repository: string, commit: string): Promise<CommittedTree> {
    return new CommittedTree(repository, await listTreeEntries(repository, commit));
  }

  /** Lists the regular files at or below a path, each under the name by which that path reaches it. */
  async list(startPath: string): Promise<TreeEntry[]> {
    const files: TreeEntry[] = [];
    const visitedFolders = new Set<string>();
    // The loop also visits the links that it adds to this list.
    const pendingPaths = [startPath];
    for (const pendingPath of pendingPaths) {
      const realPath = await this.resolve(pendingPath);
      if (realPath === undefined || visitedFolders.has(realPath) || pendingPaths.length > MAX_RULE_FOLDER_ENTRIES)
        continue;

      const file = this.entriesByPath.get(realPath);
      if (file !== undefined) {
        files.push({ ...file, path: pendingPath });
        continue;
      }

      visitedFolders.add(realPath);
      const prefix = realPath === '.' ? '' : `${realPath}/`;
      for (const entry of this.entries.filter((candidate) => candidate.path.startsWith(prefix))) {
        const reachedPath = path.posix.join(pendingPath, entry.path.slice(prefix.length));
        if (entry.isLink) pendingPaths.push(reachedPath);
        else files.push({ ...entry, path: reachedPath });
      }
    }
    return files.sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** Returns the content of each file that is within the size limit. */
  async read(files: readonly TreeEntry[], maxBytes: number): Promise<Map<string, Buffer>> {
    const contents = new Map<string, Buffer>();
    if (files.length === 0) return contents;

    const blobIds = files.map(({ blob }) => blob);
    let index = 0;
    for await (const { bytes, size } of readGitBlobs(this.repository, blobIds, maxBytes)) {
      const file = files[index++];
      if (file !== undefined && size <= maxBytes) contents.set(file.path, bytes);
    }
    return contents;
  }

  /** Resolves the links in a path. Returns undefined if they loop or leave the repository. */
  private async resolve(file: string, depth = 0): Promise<string | undefined> {
    if (depth > MAX_LINK_DEPTH || file.startsWith('../')) return undefined;
    const parts = file.split('/');
    for (let count = 1; count <= parts.length; count++) {
      const link = this.entriesByPath.get(parts.slice(0, count).join('/'));
      if (link?.isLink !== true) continue;

      const target = (await this.read([link], MAX_LINK_BYTES)).get(link.path)?.toString();
      if (target === undefined || target.startsWith('/')) return undefined;
      const linkedPath = path.posix.join(path.posix.dirname(link.path), target, ...parts.slice(count));
      return this.resolve(linkedPath.replace(/\/$/, ''), depth + 1);
    }
    return file;
  }
}

/** @returns the blobs that a file has had on the current branch, newest first, with undefined for a deletion */
export async function listFileBlobs(repository: string, file: string, limit: number): Promise<(string | undefined)[]> {
  const args = [...RAW_LOG, '--first-parent', '-m', `-${limit}`, 'HEAD', '--', `:(literal)${file}`];
  const changes = parseRawLog(await readGit(repository, args));
  return changes.map(({ newBlob }) => (/^0+$/.test(newBlob) ? undefined : newBlob));
}
