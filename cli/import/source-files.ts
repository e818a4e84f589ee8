/** Finds the files that `ctx import` reads: those that a person names, or those in the usual places. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { listGitFiles } from '../../core/client/project/git-history';
import { readContextFile } from '../../core/client/project/context-file';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { findHiddenTextProblems } from '../../core/markdown/diagnose';
import { compareStrings } from '../../core/markdown/fields';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { isDefaultLocation, isUnsupportedFormat, isImportable } from '../../core/import/source-locations';
import { rethrowFileError, getErrno, toFileError } from '../../core/machine/files/file-errors';

interface FoundFile {
  readonly file: string;
  /** Whether a person named it, and not only its folder. */
  readonly isNamed: boolean;
}

export interface SourceFile extends FoundFile {
  /**
   * The path to show: relative to the project's folder if the file is in it, with `/` between folders. One of the
   * project's own files that somebody wrote by hand moves there, to make room for its entries.
   */
  readonly source: string;
}

/** All files in a folder and its subfolders, with `/` between folders. */
async function filesIn(root: string, skipped: RegExp, limit = Infinity, folder = ''): Promise<string[]> {
  const items = await fsp.readdir(path.join(root, folder), { withFileTypes: true }).catch((error: unknown) => {
    if (folder !== '' && ['EACCES', 'ENOENT', 'EPERM'].includes(getErrno(error) ?? '')) return [];
    throw toFileError(error, 'read', path.join(root, folder));
  });
  const files: string[] = [];
  for (const item of items.sort((a, b) => compareStrings(a.name, b.name))) {
    const name = folder === '' ? item.name : `${folder}/${item.name}`;
    if (!item.isDirectory()) files.push(name);
    else if (limit > 0 && !skipped.test(item.name)) files.push(...(await filesIn(root, skipped, limit - 1, name)));
  }
  return files;
}

/** `CLAUDE.md` is sometimes a link to `AGENTS.md`. A link that leads out of the project is not followed. */
async function behindLinks(named: string, root: string): Promise<string> {
  const way = path.relative(await fsp.realpath(root), await fsp.realpath(named));
  return way.startsWith('..') || path.isAbsolute(way) ? named : path.join(root, way);
}

async function filesOf(named: string, root: string): Promise<readonly FoundFile[]> {
  const stats = await fsp.stat(named).catch(rethrowFileError('read', named));
  if (!stats.isDirectory()) return [{ file: await behindLinks(named, root), isNamed: true }];
  const all = await filesIn(named, /^(?:\..*|node_modules)$/);
  if (!all.some(isImportable)) throw new HubError('bad_data', `${named} contains no Markdown files.`);
  const files = all.filter((file) => isImportable(file) || isUnsupportedFormat(file));
  return files.map((file) => ({ file: path.join(named, file), isNamed: false }));
}

/** For projects without git. Nobody keeps decisions deeper. */
const MAX_DEPTH = 6;
const SKIPPED = /^(?:node_modules|\.git|\.context|\.?venv|target|dist|build|vendor)$/;

/** The files in the usual places of the project. */
async function knownFiles({ root, files }: ProjectPaths): Promise<readonly FoundFile[]> {
  const all = (await listGitFiles(root)) ?? (await filesIn(root, SKIPPED, MAX_DEPTH));
  const own = Object.values(files);
  const found: FoundFile[] = own.map((file) => ({ file, isNamed: false }));
  const places = [
    ...own.map(besides),
    ...all
      .filter(isDefaultLocation)
      .sort(compareStrings)
      .map((name) => path.join(root, name)),
  ];
  for (const named of places) {
    const stats = await fsp.stat(named).catch(() => undefined);
    if (stats?.isFile() === true) found.push({ file: await behindLinks(named, root), isNamed: false });
  }
  return found;
}

const BY_HAND = '-by-hand.md';

/** Where an own file that somebody wrote by hand moves. */
const besides = (file: string): string => file.replace(/\.md$/, BY_HAND);

/** Where git knows the text that moves there. */
export const getCommittedPath = (source: string): string => source.replace(BY_HAND, '.md');

/** Whether nobody reads one of the project's own files, because somebody wrote it by hand in another form. */
async function isByHand(paths: ProjectPaths, type: EntryType): Promise<boolean> {
  const read = await readContextFile(paths, type);
  if (read === undefined || read.document.entries.length > 0) return false;
  return findHiddenTextProblems(read.document, read.text, read.outline).some(({ code }) => code === 'not-read');
}

/**
 * Each file once. The project's own files, and the entries received from others, are not imported again.
 * @param named files and folders; without any, those in the usual places
 * @throws HubError when a path does not exist, or a named file is already in `.context`
 */
export async function findSourceFiles(paths: ProjectPaths, named: readonly string[], cwd: string) {
  const all = named.length === 0 ? [...(await knownFiles(paths))] : [];
  for (const name of named) all.push(...(await filesOf(path.resolve(cwd, name), paths.root)));
  const found = new Map<string, SourceFile>();
  for (const { file, isNamed } of all) {
    const type = ENTRY_TYPES.find((each) => paths.files[each] === file);
    const moves = type !== undefined && (await isByHand(paths, type));
    const isKept = (type !== undefined && !moves) || file.startsWith(paths.hubDir + path.sep);
    if (isKept && isNamed) throw new HubError('usage', `${file} is already in this project's .context.`);
    const place = moves ? besides(file) : file;
    const source = path.relative(paths.root, place).split(path.sep).join('/');
    if (!isKept && !found.has(file)) found.set(file, { file, isNamed, source });
  }
  return [...found.values()];
}
