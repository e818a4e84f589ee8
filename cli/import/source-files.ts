/** Finds the files for `ctx import`: those passed as arguments, or those in well-known locations. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { listIgnoredPaths } from '../../core/client/project/git-history';
import { readContextFile } from '../../core/client/project/context-file';
import type { ImportHistory } from '../../core/client/project/import-history';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { listFilesRecursively, listSearchedFiles, searchFolder } from '../../core/client/project/searched-files';
import { followTextLinks } from '../../core/client/rules/instruction-source';
import { findHiddenTextProblems } from '../../core/markdown/diagnose';
import { compareStrings } from '../../core/markdown/fields';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { groupBy } from '../../core/base/group-by';
import { listDirectory } from '../../core/machine/files/regular-file';
import {
  getAgentRuleFolder,
  isDefaultLocation,
  isGuidelines,
  isUnsupportedFormat,
  isImportable,
  isNumbered,
} from '../../core/import/source-locations';
import { rethrowFileError } from '../../core/machine/files/file-errors';
import { toRelativePath } from '../../core/machine/files/relative-path';

interface FoundFile {
  readonly file: string;
  /** The link to import the file as, such as `AGENTS.md` for `docs/ai.md`. */
  readonly link?: string;
  /** Whether the user passed this file as an argument, as opposed to passing its folder. */
  readonly isNamed: boolean;
  /** Whether Git ignores the file. Such a file may be private or generated, so it is reported instead of imported. */
  readonly isIgnored?: boolean;
}

export interface SourceFile extends FoundFile {
  /**
   * The display path, with `/` separators. It is relative to the project if the file is inside the project. A
   * handwritten `.context` file is moved to make room for the imported entries, so its display path is the new
   * location.
   */
  readonly source: string;
  /** Whether this is a handwritten `.context` file, which the import moves to `source`. */
  readonly moves?: boolean;
}

/**
 * Resolves symlinks within the project, since `CLAUDE.md` is often a link to `AGENTS.md`. Doesn't follow links that
 * point outside the project.
 */
async function behindLinks(named: string, root: string): Promise<string> {
  const way = path.relative(await fsp.realpath(root), await fsp.realpath(named));
  return way.startsWith('..') || path.isAbsolute(way) ? named : path.join(root, way);
}

/** Resolves a symlink that Git checked out as text, if it leads to a document in the project. */
function behindTextLinks(named: string, root: string): string {
  const name = toRelativePath(root, named);
  const target = isGuidelines(name) ? followTextLinks(root, name) : name;
  const file = path.join(root, target);
  return !target.startsWith('../') && isImportable(target) && fs.existsSync(file) ? file : named;
}

/** Follows both kinds of links. If only the link's name marks the file as guidelines, that name is kept. */
async function resolveLinks(named: string, root: string): Promise<Pick<FoundFile, 'file' | 'link'>> {
  const file = await behindLinks(behindTextLinks(named, root), root);
  // Require a document, because a repository could link AGENTS.md to a file such as `.env`.
  const keepsName =
    isImportable(file) && isGuidelines(toRelativePath(root, named)) && !isGuidelines(toRelativePath(root, file));
  return keepsName ? { file, link: named } : { file };
}

async function filesOf(named: string, root: string): Promise<readonly FoundFile[]> {
  const stats = await fsp.stat(named).catch(rethrowFileError('read', named));
  if (!stats.isDirectory()) return [{ ...(await resolveLinks(named, root)), isNamed: true }];
  const all = await listFilesRecursively(named, /^(?:\..*|node_modules)$/);
  if (!all.some(isImportable)) throw new HubError('bad_data', `${named} contains no Markdown files.`);
  const files = all.filter((file) => isImportable(file) || isUnsupportedFormat(file));
  return files.map((file) => ({ file: path.join(named, file), isNamed: false }));
}

/** Finds ignored files in well-known locations, without searching large folders such as build output. */
async function findIgnoredFiles(root: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const ignored of await listIgnoredPaths(root)) {
    const names = ignored.endsWith('/') ? listDirectory(path.join(root, ignored)) : [''];
    for (const name of names.map((each) => ignored + each)) {
      if (isDefaultLocation(name)) found.push(name);
      if (!isDefaultLocation(`${name}/any.md`)) continue;
      const files = await searchFolder(path.join(root, name)).catch(() => []);
      found.push(...files.map((file) => `${name}/${file}`).filter(isDefaultLocation));
    }
  }
  return found;
}

/** Finds importable files in the project's well-known locations. */
async function knownFiles({ root, files }: ProjectPaths): Promise<readonly FoundFile[]> {
  const all = await listSearchedFiles(root);
  const own = Object.values(files);
  const found: FoundFile[] = own.map((file) => ({ file, isNamed: false }));
  const places = [
    ...own.map(besides),
    ...all
      // Importing these would make each one both a convention and a rule.
      .filter((name) => isDefaultLocation(name) && getAgentRuleFolder(name) === undefined)
      .sort(compareStrings)
      .map((name) => path.join(root, name)),
  ];
  const ignored = new Set((await findIgnoredFiles(root)).map((name) => path.join(root, name)));
  for (const named of [...places, ...ignored]) {
    const stats = await fsp.stat(named).catch(() => undefined);
    if (stats?.isFile() !== true) continue;
    found.push({ ...(await resolveLinks(named, root)), isNamed: false, isIgnored: ignored.has(named) });
  }
  return found;
}

const BY_HAND = '-by-hand.md';

/** Returns the path that a handwritten `.context` file is moved to. */
const besides = (file: string): string => file.replace(/\.md$/, BY_HAND);

/** Returns the original path of a moved handwritten file, for looking up its Git history. */
export const getCommittedPath = (source: string): string => source.replace(BY_HAND, '.md');

/** Whether a `.context` file was handwritten in a format that ctx can't parse. */
async function isByHand(paths: ProjectPaths, type: EntryType): Promise<boolean> {
  const read = await readContextFile(paths.files[type], type);
  if (read === undefined || read.document.entries.length > 0) return false;
  return findHiddenTextProblems(read.document, read.text, read.outline).some(({ code }) => code === 'not-read');
}

const compareNaturally = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

/** Lists the numbered records that come after the last imported one. Earlier ones may have been left out on purpose. */
function listNewRecords(root: string, folder: string, imported: readonly string[]): readonly string[] {
  const names = imported.map((source) => path.posix.basename(source));
  const last = names.filter(isNumbered).sort(compareNaturally).at(-1);
  if (last === undefined) return [];
  return listDirectory(path.join(root, folder))
    .filter((name) => isNumbered(name) && isImportable(name) && compareNaturally(name, last) > 0)
    .map((name) => path.posix.join(folder, name));
}

/** Finds the files that were imported before and still exist, and new decision records in the same folders. */
export async function findImportedFiles(
  { root }: ProjectPaths,
  history: ImportHistory,
): Promise<readonly SourceFile[]> {
  const imported = [...new Set([...history.values()].map(({ source }) => source))];
  const byFolder = groupBy(imported, (source) => path.posix.dirname(source));
  const added = [...byFolder].flatMap(([folder, sources]) => listNewRecords(root, folder, sources));
  const realRoot = await fsp.realpath(root);
  const found: SourceFile[] = [];
  for (const source of [...imported, ...added]) {
    // The history comes from the repository, so it must not make a CI job read and share files outside the project.
    const file = behindTextLinks(path.join(root, source), root);
    const real = await fsp.realpath(file).catch(() => '');
    if (real.startsWith(realRoot + path.sep) && (await fsp.stat(real)).isFile())
      found.push({ file: isImportable(real) ? real : file, source, isNamed: false });
  }
  return found;
}

/**
 * Returns the files to import, without duplicates. Skips existing `.context` files and entries from other projects.
 * @param named files and folders; if empty, well-known locations are searched
 * @throws HubError if a path doesn't exist or a listed file is already in `.context`
 */
export async function findSourceFiles(paths: ProjectPaths, named: readonly string[], cwd: string) {
  const all = named.length === 0 ? [...(await knownFiles(paths))] : [];
  for (const name of named) all.push(...(await filesOf(path.resolve(cwd, name), paths.root)));
  const found = new Map<string, SourceFile>();
  for (const { file, link, isNamed, isIgnored = false } of all) {
    const type = ENTRY_TYPES.find((each) => paths.files[each] === file);
    const moves = type !== undefined && (await isByHand(paths, type));
    const isKept =
      (type !== undefined && !moves) ||
      [paths.hubDir, paths.entriesDir].some((folder) => file.startsWith(folder + path.sep));
    if (isKept && isNamed) throw new HubError('usage', `${file} is already in this project's .context.`);
    const place = moves ? besides(file) : (link ?? file);
    const source = toRelativePath(paths.root, place);
    if (!isKept && !found.has(file)) found.set(file, { file, isNamed, isIgnored, source, moves });
  }
  return [...found.values()];
}
