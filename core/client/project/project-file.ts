/**
 * `.context/project.yml`, which records the project's name for other clones. The file is committed, so anyone can copy
 * or edit it: it suggests a name, and grants nothing.
 */

import path from 'node:path';
import { stringify } from 'yaml';
import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { OPTION_KEYS, updateSettings } from '../../documents/records/settings';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { readRegularFile } from '../../machine/files/regular-file';
import { askAfresh } from '../../machine/git/answers';
import { isFileCommitted } from '../../machine/git/committed-files';
import { listMainRemoteUrls } from '../../machine/git/default-branch';
import { readFolderPrefix } from '../../machine/git/file-history';
import { MAX_PROJECT_FILE_BYTES, parseProjectFile, PROJECT_FILE } from '../../machine/git/project-settings';
import { isSameRepository, normalizeRemoteUrl } from '../../machine/git/remote-url';
import { findSnapshot } from '../../machine/git/snapshot';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import { normalizeProjectName } from '../../machine/lookup/typed-names';
import { isProjectName } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { ProjectPaths } from './project-directory';

const HEADER = "# The project's name on the hub. Commit this file, so that every clone uses the same name.\n";

/** Where a project's files come from. */
interface RecordedLocation {
  /** The main remote, usually `origin`, as returned by {@link normalizeRemoteUrl}. */
  readonly origin: string | undefined;
  /** The project's folder in the repository. Undefined at the root. */
  readonly folder: string | undefined;
}

export interface ProjectLocation extends RecordedLocation {
  /** The main remote as Git has it, or ''. It may contain a password, so never show or store it. */
  readonly remoteUrl: string;
}

export interface ProjectRecord extends RecordedLocation {
  readonly name: string;
}

/** Returns a remote's URL in the form that the file stores, or undefined if it has no such form. */
function toOrigin(url: string): string | undefined {
  const origin = normalizeRemoteUrl(url);
  return origin === '' ? undefined : origin;
}

/** Reads the project's remote and its folder in the repository. Of several addresses, it prefers the recorded one. */
export async function readProjectLocation(
  { root }: ProjectPaths,
  record: ProjectRecord | undefined,
  askGit: AskGit = askAfresh,
): Promise<ProjectLocation> {
  const urls = await listMainRemoteUrls(root, askGit);
  const url = urls.find((candidate) => isSameRepository(record?.origin ?? '', candidate)) ?? urls[0] ?? '';
  const prefix = await readFolderPrefix(root, askGit).catch(() => '');
  const folder = prefix.replace(/\/$/, '');
  return {
    origin: toOrigin(url),
    folder: folder === '' ? undefined : folder,
    remoteUrl: url,
  };
}

/** Returns the name that a fresh clone would get from its folder. A project in a subfolder has its own name. */
export function getOriginName({ origin, folder }: ProjectLocation): string | undefined {
  const name = normalizeProjectName(path.posix.basename(origin ?? ''));
  return folder === undefined && isProjectName(name) ? name : undefined;
}

/** Explains why the project file may have been copied from another project. */
export function describeMismatch(
  record: ProjectRecord,
  location: ProjectLocation,
  folderName: string,
): string | undefined {
  const describe = (text: string | undefined, fallback: string): string => toSingleLine(text ?? fallback, 200);
  const subject = `${PROJECT_FILE} records ${record.name}`;
  if (record.folder !== location.folder) {
    const root = "the repository's root";
    return `${subject} for ${describe(record.folder, root)}, but is in ${describe(location.folder, root)}.`;
  }
  if (isSameRepository(record.origin ?? '', location.remoteUrl)) return undefined;
  // A project is often connected before it is first pushed.
  if (record.origin === undefined && [folderName, getOriginName(location)].includes(record.name)) return undefined;
  const recordedOrigin = describe(record.origin, 'a repository without a remote');
  return `${subject} for ${recordedOrigin}, but this clone's origin is ${describe(location.origin, 'not set')}.`;
}

export async function isProjectFileCommitted({ root }: ProjectPaths, askGit: AskGit = askAfresh): Promise<boolean> {
  const snapshot = await findSnapshot(root, askGit);
  if (snapshot === undefined || snapshot.projectBlob === false) return false;
  return snapshot.projectBlob !== undefined || isFileCommitted(root, PROJECT_FILE);
}

/** @throws HubError `config` if the file is invalid */
export async function readProjectFile({ root }: ProjectPaths): Promise<ProjectRecord | undefined> {
  const { bytes } = (await readRegularFile(path.join(root, PROJECT_FILE))) ?? {};
  if (bytes === undefined) return undefined;
  const createError = (problem: string): HubError =>
    new HubError('config', `${PROJECT_FILE} ${problem}.`, {
      advice: 'Fix it, or name the project yourself: ctx init --share --project <name>',
    });

  if (bytes.length > MAX_PROJECT_FILE_BYTES) throw createError(`is larger than ${MAX_PROJECT_FILE_BYTES} bytes`);
  const read = parseProjectFile(bytes);
  if (read === undefined) throw createError("isn't valid YAML");

  // A project may choose its other settings before it first connects.
  const hasOtherSetting = OPTION_KEYS.some((key) => read(key) !== undefined);
  if (read('name') === undefined && hasOtherSetting) return undefined;
  const name = normalizeProjectName(read('name') ?? '');
  if (!isProjectName(name)) throw createError('has no valid "name"');
  return { name, origin: toOrigin(read('origin') ?? ''), folder: read('folder') };
}

export async function writeProjectFile({ root }: ProjectPaths, { name, origin, folder }: ProjectRecord): Promise<void> {
  const file = path.join(root, PROJECT_FILE);
  await requireCheckedOut(file);
  const { bytes } = (await readRegularFile(file).catch(onHubError(() => undefined))) ?? {};
  const updatedText =
    bytes && bytes.length <= MAX_PROJECT_FILE_BYTES ? updateSettings(bytes, { name, origin, folder }) : undefined;
  await writeFileAtomic(file, updatedText ?? HEADER + stringify({ name, origin, folder }, { lineWidth: 0 }));
}
