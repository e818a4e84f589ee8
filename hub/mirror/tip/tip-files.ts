/**
 * Lists and reads a project's files in one commit of a mirror's clone, by default the branch's newest (the "tip"). The
 * bytes come from Git's objects, because nothing is checked out. A symbolic link is listed, but never followed.
 */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { listParents } from '../../../core/documents/records/paths';
import type { FileTree } from '../../../core/documents/records/record';
import { readGitBlobs } from '../../../core/machine/git/changes';
import { listTreeEntries, type TreeEntry } from '../../../core/machine/git/committed-tree';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { MAX_LISTING_BYTES, MAX_TIP_BYTES, MIB } from '../limits';

export const LINK_MESSAGE = "It is a symbolic link, which a mirror doesn't follow. Commit the files themselves.";

/** Lists every folder that the files are in. `docs/adr/1.md` gives `docs/adr`, `docs` and `.`. */
function listFolders(files: readonly string[]): ReadonlySet<string> {
  const folders = new Set<string>();
  for (const file of files)
    for (let folder = path.posix.dirname(file); !folders.has(folder); folder = path.posix.dirname(folder))
      folders.add(folder);
  return folders;
}

/** Finds the subfolders that have a `.context` folder, and so are separate projects. */
function findNestedProjects(folders: ReadonlySet<string>): ReadonlySet<string> {
  const projects = new Set<string>();
  for (const folder of folders) {
    const project = /^(.+)\/\.context$/.exec(folder)?.[1];
    if (project !== undefined) projects.add(project);
  }
  return projects;
}

export class TipFiles {
  /** The regular files and the links, relative to the project. Nested projects are left out. */
  readonly paths: readonly string[];
  readonly nestedProjects: readonly string[];
  /** The files that have been read. */
  readonly loaded = new Map<string, Buffer>();
  private readonly folders: ReadonlySet<string>;
  private totalBytes = 0;

  private constructor(
    private readonly clone: string,
    private readonly entries: ReadonlyMap<string, TreeEntry>,
  ) {
    const allPaths = [...entries.keys()];
    this.folders = listFolders(allPaths);

    const nestedProjects = findNestedProjects(this.folders);
    this.nestedProjects = [...nestedProjects];
    this.paths =
      nestedProjects.size === 0
        ? allPaths
        : allPaths.filter((file) => !listParents(file).some((folder) => nestedProjects.has(folder)));
  }

  /** @throws HubError `bad_data` if the commit has no such folder */
  static async open(clone: string, folder: string, commit = 'HEAD'): Promise<TipFiles> {
    const prefix = folder === '' ? '' : `${folder}/`;
    const entries = (await listTreeEntries(clone, commit, prefix === '' ? [] : [prefix], MAX_LISTING_BYTES))
      .filter((entry) => entry.path.startsWith(prefix))
      .map((entry) => [entry.path.slice(prefix.length), entry] as const);
    if (entries.length > 0 || folder === '') return new TipFiles(clone, new Map(entries));
    throw new HubError('bad_data', `The branch has no folder "${toSingleLine(folder, 200)}", so nothing was changed.`, {
      advice: 'If it has moved, or is a link or a submodule, add the mirror with the right address and --folder.',
    });
  }

  readonly exists = (file: string): boolean => this.entries.has(file) || this.hasFolder(file);

  readonly hasFolder = (folder: string): boolean => this.folders.has(folder.replace(/\/$/, '') || '.');

  readonly getBlob = (file: string): string | undefined => this.entries.get(file)?.blob;

  readonly isLink = (file: string): boolean => this.entries.get(file)?.isLink === true;

  /** Returns the link that a path is, or passes through. */
  readonly findLink = (file: string): string | undefined => [file, ...listParents(file)].find(this.isLink);

  /**
   * Reads the files that exist. Each function returns a file's bytes, or throws a `HubError` that says why it can't.
   * @throws HubError `too_large` once the pass has read too much
   */
  async read(files: readonly string[], maxBytes: number): Promise<Map<string, () => Buffer>> {
    const contents = new Map<string, () => Buffer>();
    const fail = (message: string) => (): never => {
      throw new HubError('bad_data', message);
    };
    const existingFiles = files.filter((file) => this.entries.has(file));
    const blobs = existingFiles.map((file) => this.entries.get(file)?.blob ?? '');
    if (blobs.length === 0) return contents;

    let index = 0;
    for await (const { bytes, size } of readGitBlobs(this.clone, blobs, maxBytes)) {
      const file = existingFiles[index++] ?? '';
      if (this.isLink(file)) contents.set(file, fail(LINK_MESSAGE));
      else if (size > maxBytes) contents.set(file, fail(`The file is larger than ${maxBytes / 1024} KiB.`));
      else {
        contents.set(file, () => bytes);
        if (!this.loaded.has(file)) this.totalBytes += size;
        this.loaded.set(file, bytes);
      }

      if (this.totalBytes > MAX_TIP_BYTES) {
        throw new HubError('too_large', `The entries, records and rules take more than ${MAX_TIP_BYTES / MIB} MiB.`, {
          advice: 'Select fewer with --records or --folder.',
        });
      }
    }
    return contents;
  }

  toTree(): FileTree {
    return { paths: this.paths, exists: this.exists, read: (files, maxBytes) => this.read(files, maxBytes) };
  }

  async readOne(file: string, maxBytes: number): Promise<(() => Buffer) | undefined> {
    return (await this.read([file], maxBytes)).get(file);
  }
}

/** Runs `read`. If it throws a `HubError`, passes the message to `report`, and returns undefined. */
export function tryRead<T>(read: () => T, report?: (message: string) => unknown): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    report?.(error.message);
    return undefined;
  }
}
