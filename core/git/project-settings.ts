/** Reads what `.context/project.yml` says about the default branch. */
import path from 'node:path';
import { parseDocument } from 'yaml';
import { onHubError } from '../base/errors';
import { isDirectory, walkUp } from '../machine/files/folders';
import { readRegularFile } from '../machine/files/regular-file';
import { detectBomEncoding } from '../rules/base/decode';
import { findRepositoryRoot } from './repository';
import { splitNul, tryGit } from './stream';

export const PROJECT_FILE = '.context/project.yml';
export const MAX_PROJECT_FILE_BYTES = 16 * 1024;

/** @returns a function that reads a setting, or undefined if the file isn't valid YAML */
export function parseProjectFile(bytes: Buffer): ((key: string) => string | undefined) | undefined {
  // The failsafe schema reads every value as text, including a name such as 2048.
  const document = parseDocument(new TextDecoder(detectBomEncoding(bytes)).decode(bytes), { schema: 'failsafe' });
  if (document.errors.length > 0) return undefined;
  return (key) => {
    const value = document.get(key);
    return (typeof value === 'string' && value.trim()) || undefined;
  };
}

export const readProjectSetting = (bytes: Buffer | undefined, key: string): string | undefined =>
  bytes === undefined || bytes.length > MAX_PROJECT_FILE_BYTES ? undefined : parseProjectFile(bytes)?.(key);

/** Lists the files of the projects that contain `cwd`, nearest first, or else of the projects inside it. */
async function listProjectFiles(cwd: string): Promise<readonly string[]> {
  const folders = [...walkUp(path.resolve(cwd))];
  const roots = folders
    .slice(0, folders.indexOf(findRepositoryRoot(cwd) ?? '') + 1)
    .filter((folder) => isDirectory(path.dirname(path.join(folder, PROJECT_FILE))));
  if (roots.length > 0) return roots.map((root) => path.join(root, PROJECT_FILE));
  const nestedFiles = splitNul((await tryGit(cwd, ['ls-files', '-z', '--', `*/${PROJECT_FILE}`])) ?? '');
  return nestedFiles.map((file) => path.join(cwd, file));
}

/** Reads `defaultBranch` from the working tree, because the branch that a code host calls the default may lack it. */
export async function readBranchSetting(cwd: string): Promise<string | undefined> {
  for (const file of await listProjectFiles(cwd)) {
    const name = readProjectSetting(
      (await readRegularFile(file).catch(onHubError(() => undefined)))?.bytes,
      'defaultBranch',
    );
    if (name !== undefined) return name;
  }
  return undefined;
}

/** Whether `ref` belongs to a template or a vendor's repository, into which the project at `ownRef` is never merged. */
export async function isOtherProject(cwd: string, ref: string, ownRef: string): Promise<boolean> {
  const readProject = async (commit: string) => {
    const [folder, text] = await Promise.all([
      tryGit(cwd, ['cat-file', '-e', `${commit}:./${path.posix.dirname(PROJECT_FILE)}`]),
      tryGit(cwd, ['cat-file', 'blob', `${commit}:./${PROJECT_FILE}`]),
    ]);
    return folder === undefined ? undefined : { name: readProjectSetting(Buffer.from(text ?? ''), 'name') };
  };
  const [other, own] = await Promise.all([readProject(ref), readProject(ownRef)]);
  if (own === undefined) return false;
  return other === undefined || (other.name !== undefined && own.name !== undefined && other.name !== own.name);
}
