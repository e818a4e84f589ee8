/**
 * Applies install and uninstall edits to agent configuration files. Each file is written atomically.
 *
 * Uninstalling must remove only what ctx added. A file in the home folder can serve several projects, and the user may
 * have added the same server or approval by hand. So ctx tracks in an "ownership file" which projects each server was
 * installed for. An "approval" lets an agent use one of ctx's tools without asking.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { HubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import { createPrivateDir, ctxHome, type Env, userHome } from '../../machine/files/platform';
import { readRegularFile, readSmallFile } from '../../machine/files/regular-file';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import type { Agent } from './agent-configs';
import { type ConfigEdit, createWholeFileEdit } from './config-edit';
import { createConfigEdit, type TargetFile } from './target-files';

/** Resolves all symlinks in a path. The file doesn't have to exist. */
async function resolveRealPath(file: string): Promise<string> {
  try {
    return await fsp.realpath(file);
  } catch (error) {
    const parent = path.dirname(file);
    if (getErrno(error) !== 'ENOENT' || parent === file) throw toFileError(error, 'read', file);
    // A link such as `.claude/skills` may point to a folder that hasn't been created yet.
    const target = await fsp.readlink(parent).catch(() => undefined);
    const folder = target === undefined ? parent : path.resolve(await resolveRealPath(path.dirname(parent)), target);
    return path.join(await resolveRealPath(folder), path.basename(file));
  }
}

/**
 * Resolves a target's real path. Rejects symlinks that point outside the project, because a repository could use them
 * to redirect our writes.
 * @throws HubError `cannot_create`
 */
async function resolveTargetPath({ file, inProject }: TargetFile, root: string): Promise<string> {
  const realPath = await resolveRealPath(file);
  const relativePath = path.relative(await resolveRealPath(root), realPath);
  const isOutsideProject = relativePath.startsWith('..') || path.isAbsolute(relativePath);
  if (!inProject || !isOutsideProject) return realPath;

  const problem = `${file} resolves outside the project, to ${realPath}, through a symbolic link`;
  throw new HubError('cannot_create', `${problem}. The file was not changed.`, { subcode: 'outside_project' });
}

/** The UTF-8 byte order mark, encoded as one character per byte. */
const BYTE_ORDER_MARK = '\u00EF\u00BB\u00BF';
/** Matches a UTF-16 byte order mark. In Windows PowerShell, redirecting output with `>` produces UTF-16 files. */
const UTF_16_BOM = /^(?:\u00FF\u00FE|\u00FE\u00FF)/;

/**
 * Returns the file's edited content, preserving any byte order mark.
 * @throws HubError `bad_data`
 */
function applyEdit(
  content: string | undefined,
  { insert, remove }: ConfigEdit,
  isInstall: boolean,
): string | undefined {
  if (content !== undefined && UTF_16_BOM.test(content))
    throw new HubError('bad_data', 'it is UTF-16 text. Save it as UTF-8');

  const byteOrderMark = content?.startsWith(BYTE_ORDER_MARK) === true ? BYTE_ORDER_MARK : '';
  const oldText = content?.slice(byteOrderMark.length);
  let text: string | undefined;
  if (isInstall) text = insert(oldText);
  else if (oldText !== undefined) text = remove(oldText);
  return text === undefined ? undefined : byteOrderMark + text;
}

/** Whether a file has any of an edit's values, which shows in that uninstalling would change it. */
const isInstalled = (content: string | undefined, edit: ConfigEdit): boolean =>
  applyEdit(content, edit, false) !== content;

export interface ConfigChange {
  readonly target: TargetFile;
  /** `undefined` when the file does not exist. */
  readonly oldText: string | undefined;
  readonly newText: string | undefined;
  /** Whether the file was already configured for this project. */
  readonly wasSetUp: boolean;
  /** Whether the file had the configuration of a previous version. */
  readonly isOutdated: boolean;
  /** A warning about the resulting file, if any. */
  readonly warning: string | undefined;
}

interface SetupRequest {
  readonly root: string;
  readonly env: Env;
  readonly isInstall: boolean;
  readonly dryRun: boolean;
}

const SERVER_KEPT_WARNING = 'the MCP server was not removed because it was added manually or for another project';

/**
 * The ownership file maps each configuration file that contains our MCP server to the projects that the server was
 * installed for. An empty list means a server or an empty directory that existed before installation and must be
 * preserved. A key that ends in `#approvals` lists the approvals that the file had before installation.
 */
const ownersSchema = z.record(z.string(), z.array(z.string()));

const getOwnersFile = (env: Env): string => ctxHome(env, 'agent-setup.json');

async function readOwners(env: Env): Promise<z.infer<typeof ownersSchema>> {
  const text = await fsp.readFile(getOwnersFile(env), 'utf8').catch(() => '');
  return ownersSchema.safeParse(tryParseJson(text)).data ?? {}; // A missing file is normal, e.g. on a teammate's machine.
}

/**
 * Saves which projects own a path.
 * @param owners `undefined` removes the path from the ownership file
 */
async function saveOwners(key: string, owners: readonly string[] | undefined, env: Env): Promise<void> {
  const text = JSON.stringify({ ...(await readOwners(env)), [key]: owners });
  if (text !== '{}') {
    await createPrivateDir(ctxHome(env));
    return writeFileAtomic(getOwnersFile(env), text);
  }

  await fsp.rm(getOwnersFile(env), { force: true });
  await fsp.rmdir(ctxHome(env)).catch(() => undefined);
}

/**
 * Remembers that an empty directory already exists, so that uninstalling preserves it. Call this before creating
 * anything in `dir`.
 */
async function rememberExistingFolder(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env)) return;
  const names = await fsp.readdir(dir).catch(() => undefined);
  const parent = path.dirname(dir);
  if (names === undefined && parent !== dir) return rememberExistingFolder(parent, env);
  if (names?.length === 0) await saveOwners(dir, [], env);
}

/** Removes `dir` and any parents that become empty, except for directories that existed before installation. */
async function removeEmptyFolders(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env) || (await fsp.readdir(dir)).length > 0) return;
  if (dir in (await readOwners(env))) return saveOwners(dir, undefined, env);
  await fsp.rmdir(dir).catch(() => undefined);
  if (!fs.existsSync(dir)) await removeEmptyFolders(path.dirname(dir), env);
}

/**
 * Determines which projects own the MCP server in a file, or a file that belongs to ctx as a whole.
 * @returns the new owners and, if uninstalling must preserve the server, an edit that affects only the hooks
 */
async function resolveOwners(
  target: TargetFile,
  realPath: string,
  oldText: string | undefined,
  { root, env, isInstall }: SetupRequest,
) {
  const { config = { values: [] }, looksInstalled = false } = target;
  const servers = config.values.filter(({ value }) => typeof value === 'object' && 'args' in value);
  if (servers.length === 0 && config.content === undefined) return undefined;

  const serverEdit = createConfigEdit({ ...config, values: servers });
  if (!isInstalled(oldText, serverEdit)) return { owners: isInstall ? [root] : undefined };

  const owners = (await readOwners(env))[realPath] ?? (looksInstalled ? [root] : []);
  const isOwner = owners.includes(root);
  const otherOwners = owners.filter((owner) => owner !== root && fs.existsSync(owner));
  if (isInstall) return { owners: owners.length === 0 ? [] : [...otherOwners, root], isOwner };
  if (owners.length > 0 && otherOwners.length === 0) return { isOwner };

  const hooksOnlyEdit =
    config.content === undefined
      ? createConfigEdit({ ...config, values: config.values.filter((configValue) => !servers.includes(configValue)) })
      : createWholeFileEdit(undefined);
  const warning = config.content === undefined ? SERVER_KEPT_WARNING : undefined;
  return { owners: otherOwners.length === 0 ? undefined : otherOwners, isOwner, hooksOnlyEdit, warning };
}

/** Matches the hooks that are always installed together with the approvals. */
const INSTALLED_WITH_APPROVALS = /agent --hook --(?:stop|subagent)/;

const listApprovals = ({ config }: TargetFile): string[] =>
  config?.values.map(({ value }) => value).filter((value) => typeof value === 'string') ?? [];

function withoutApprovals(target: TargetFile, approvals: readonly string[]): TargetFile {
  if (target.config === undefined || approvals.length === 0) return target;
  const values = target.config.values.filter(({ value }) => typeof value !== 'string' || !approvals.includes(value));
  const config = { ...target.config, values };
  return { ...target, config, edit: createConfigEdit(config) };
}

/** Returns those of our approvals that the user had already added to the file. */
async function findUserApprovals(target: TargetFile, key: string, oldText: string | undefined, env: Env) {
  const presentApprovals = listApprovals(target).filter((approval) => {
    const values = target.config?.values.filter(({ value }) => value === approval) ?? [];
    return isInstalled(oldText, createConfigEdit({ values }));
  });
  // Without ctx's hooks in the file, ctx hasn't added approvals yet, so all of them are the user's.
  if (presentApprovals.length === 0 || !INSTALLED_WITH_APPROVALS.test(oldText ?? '')) return presentApprovals;
  const savedApprovals = (await readOwners(env))[key] ?? [];
  return presentApprovals.filter((approval) => savedApprovals.includes(approval));
}

interface FileChange extends Pick<ConfigChange, 'oldText' | 'newText'> {
  /** The file as it was read, so that a change in the meantime isn't overwritten. */
  readonly stats: fs.Stats | undefined;
}

/** Creates, changes or removes a file, along with the folders that exist only for it. */
async function saveFile(realPath: string, { oldText, newText, stats }: FileChange, env: Env): Promise<void> {
  const dir = path.dirname(realPath);
  if (oldText === undefined) {
    await rememberExistingFolder(dir, env);
    await fsp.mkdir(dir, { recursive: true });
  }

  if (newText === undefined) {
    await fsp.rm(realPath);
    await removeEmptyFolders(dir, env);
  } else {
    await writeFileAtomic(realPath, Buffer.from(newText, 'latin1'), { expected: { stats } });
  }
}

async function editFile(requestedTarget: TargetFile, realPath: string, request: SetupRequest): Promise<ConfigChange> {
  const { isInstall, dryRun, env } = request;
  const { bytes, stats } = (await readRegularFile(realPath)) ?? {};
  if (bytes === undefined && isInstall) await requireCheckedOut(realPath);
  // latin1 preserves every byte of a file in any encoding.
  const oldText = bytes?.toString('latin1');

  try {
    const approvalsKey = `${realPath}#approvals`;
    const userApprovals = await findUserApprovals(requestedTarget, approvalsKey, oldText, env);
    const target = withoutApprovals(requestedTarget, userApprovals);

    const ownership = await resolveOwners(target, realPath, oldText, request);
    const edit = ownership?.hooksOnlyEdit ?? target.edit;
    const newText = applyEdit(oldText, edit, isInstall);
    const warning = edit.getWarning?.(newText?.replace(BYTE_ORDER_MARK, '') ?? '') ?? ownership?.warning;
    const isOutdated = oldText !== undefined && edit.isOutdated?.(oldText.replace(BYTE_ORDER_MARK, '')) === true;
    const wasSetUp = target.inProject ? isInstalled(oldText, target.edit) : ownership?.isOwner === true;

    if (!dryRun && newText !== oldText) await saveFile(realPath, { oldText, newText, stats }, env);

    // Setup should still succeed if the ctx home directory is read-only.
    if (!dryRun && ownership !== undefined) await saveOwners(realPath, ownership.owners, env).catch(() => undefined);
    if (!dryRun && listApprovals(requestedTarget).length > 0) {
      const approvalsToSave = isInstall && userApprovals.length > 0 ? userApprovals : undefined;
      await saveOwners(approvalsKey, approvalsToSave, env).catch(() => undefined);
    }

    return {
      target: requestedTarget,
      oldText,
      newText,
      wasSetUp,
      isOutdated,
      warning: warning && `${target.file}: ${warning}.`,
    };
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'bad_data')
      throw toFileError(error, 'write', requestedTarget.file);
    throw new HubError('bad_data', `Cannot use ${requestedTarget.file}: ${error.message}.`, { cause: error });
  }
}

/** Whether a file may contain ctx's settings. If it doesn't, failing to edit it during an uninstall is harmless. */
function mayMentionCtx(file: string): boolean {
  try {
    // In UTF-16, the letters are separated by zero bytes.
    return fs.statSync(file).isFile() && readSmallFile(file).replaceAll('\0', '').includes('ctx');
  } catch (error) {
    return !['ENOENT', 'ENOTDIR', 'ELOOP'].includes(getErrno(error) ?? '');
  }
}

/**
 * Edits each target file, even if an earlier edit fails.
 * @returns the changes made and the errors encountered
 */
export async function applyAgentEdits(targets: readonly TargetFile[], request: SetupRequest) {
  const changes: ConfigChange[] = [];
  const problems: HubError[] = [];
  const seenPaths = new Set<string>();
  const failedAgents = new Set<Agent>();
  for (const target of targets) {
    try {
      const realPath = await resolveTargetPath(target, request.root);
      // Two paths may resolve to the same file.
      if (seenPaths.has(realPath)) continue;
      seenPaths.add(realPath);

      // If the server couldn't be added, the name `ctx` may belong to another server, which we must not approve.
      const isUnsafe = request.isInstall && target.agents.some((agent) => failedAgents.has(agent));
      const safeTarget = isUnsafe ? withoutApprovals(target, listApprovals(target)) : target;
      changes.push(await editFile(safeTarget, realPath, request));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      if (request.isInstall || mayMentionCtx(target.file)) problems.push(error);
      for (const agent of target.agents) failedAgents.add(agent);
    }
  }
  return { changes, problems };
}
