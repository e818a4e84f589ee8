/**
 * `.context/project.yml`, which records the project's name for other clones. The file is committed, so anyone can copy
 * or edit it: it suggests a name, and grants nothing.
 */
import path from 'node:path';
import { parseDocument, stringify } from 'yaml';
import { HubError } from '../../base/errors';
import { isProjectName } from '../../entry/entry';
import { readFolderPrefix } from '../../git/file-history';
import { readMainRemoteUrl } from '../../git/default-branch';
import { requireCheckedOut } from '../../git/sparse-checkout';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { readRegularFile } from '../../machine/files/regular-file';
import { detectBomEncoding } from '../../rules/base/decode';
import { CONTEXT_DIR, type ProjectPaths } from './project-directory';
import { normalizeProjectName } from './project-name';
import { queryGit } from '../../git/query';

export const PROJECT_FILE = `${CONTEXT_DIR}/project.yml`;
const MAX_FILE_BYTES = 16 * 1024;
const HEADER = "# The project's name on the hub. Commit this file, so that every clone uses the same name.\n";

/** Where a project's files come from. */
export interface ProjectLocation {
  /** The main remote, usually `origin`, as returned by {@link normalizeRemoteUrl}. */
  readonly origin: string | undefined;
  /** The project's folder in the repository. Undefined at the root. */
  readonly folder: string | undefined;
}

export interface ProjectRecord extends ProjectLocation {
  readonly name: string;
}

/**
 * Reduces a remote's URL to `host/path`, so that its HTTPS and SSH forms are equal. Drops the user, password and query,
 * which may be credentials.
 */
export function normalizeRemoteUrl(url: string): string {
  const text = url.trim().replaceAll('\\', '/');
  const trimEnd = (location: string): string => location.replace(/\/?(?:\.git)?\/?$/, '');
  if (/^(?:file:\/\/|[./~]|[a-z]:\/)/i.test(text)) return trimEnd(text.replace(/^file:\/\//i, ''));
  const schemeEnd = text.indexOf('://');
  const address = schemeEnd === -1 ? text : text.slice(schemeEnd + '://'.length);
  // A password may contain an unescaped slash, so drop everything up to the last @.
  const [hostAndPath = ''] = address.slice(address.lastIndexOf('@') + 1).split(/[?#]/, 1);
  const separator = schemeEnd === -1 ? /^([^/:]+):\/?/ : /^([^/]+):\d*\//;
  return trimEnd(hostAndPath.replace(separator, '$1/')).toLowerCase();
}

export async function readProjectLocation({ root }: ProjectPaths): Promise<ProjectLocation> {
  const url = (await readMainRemoteUrl(root)) ?? '';
  const prefix = await readFolderPrefix(root).catch(() => '');
  return { origin: normalizeRemoteUrl(url) || undefined, folder: prefix.replace(/\/$/, '') || undefined };
}

export const isProjectFileCommitted = ({ root }: ProjectPaths): Promise<boolean> =>
  queryGit(root, ['ls-tree', '--name-only', 'HEAD', '--', PROJECT_FILE]).then(
    (output) => output !== '',
    () => false, // There is no repository, or no commit yet.
  );

/** @throws HubError `config` if the file is invalid */
export async function readProjectFile({ root }: ProjectPaths): Promise<ProjectRecord | undefined> {
  const { bytes } = (await readRegularFile(path.join(root, PROJECT_FILE))) ?? {};
  if (bytes === undefined) return undefined;
  const createError = (problem: string): HubError =>
    new HubError('config', `${PROJECT_FILE} ${problem}.`, {
      advice: 'Fix it, or name the project yourself: ctx init --share --project <name>',
    });
  if (bytes.length > MAX_FILE_BYTES) throw createError(`is larger than ${MAX_FILE_BYTES} bytes`);
  // The failsafe schema reads every value as text, including a name such as 2048.
  const document = parseDocument(new TextDecoder(detectBomEncoding(bytes)).decode(bytes), { schema: 'failsafe' });
  if (document.errors.length > 0) throw createError("isn't valid YAML");
  const readText = (key: string): string => {
    const value = document.get(key);
    return typeof value === 'string' ? value.trim() : '';
  };
  const name = normalizeProjectName(readText('name'));
  if (!isProjectName(name)) throw createError('has no valid "name"');
  return { name, origin: normalizeRemoteUrl(readText('origin')) || undefined, folder: readText('folder') || undefined };
}

export async function writeProjectFile({ root }: ProjectPaths, { name, origin, folder }: ProjectRecord): Promise<void> {
  const file = path.join(root, PROJECT_FILE);
  await requireCheckedOut(file);
  await writeFileAtomic(file, HEADER + stringify({ name, origin, folder }, { lineWidth: 0 }));
}
