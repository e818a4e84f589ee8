/** Applies install and uninstall edits to agent configuration files. Each file is written atomically. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { writeFileAtomic } from '../../core/machine/files/atomic-file';
import { getErrno, toFileError } from '../../core/machine/files/file-errors';
import { readRegularFile } from '../../core/machine/files/regular-file';
import { ctxHome, type Env, createPrivateDir, userHome } from '../../core/machine/files/platform';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { ConfigEdit } from './config-edit';
import { createConfigEdit, type TargetFile } from './target-files';

/**
 * The ownership file's schema. It maps each configuration file that contains our MCP server to the projects that the
 * server was installed for. An empty list marks a server or empty directory that existed before installation and must
 * be preserved.
 */
const OWNERS = z.record(z.string(), z.array(z.string()));

const ownersFile = (env: Env): string => ctxHome(env, 'agent-setup.json');

async function readOwners(env: Env): Promise<z.infer<typeof OWNERS>> {
  const text = await fsp.readFile(ownersFile(env), 'utf8').catch(() => '');
  return OWNERS.safeParse(tryParseJson(text)).data ?? {}; // A missing file is normal, e.g. on a teammate's machine.
}

/** Records which projects own a path. @param owners `undefined` removes the record */
async function noteOwners(place: string, owners: readonly string[] | undefined, env: Env): Promise<void> {
  const text = JSON.stringify({ ...(await readOwners(env)), [place]: owners });
  if (text !== '{}') return createPrivateDir(ctxHome(env)).then(() => writeFileAtomic(ownersFile(env), text));
  await fsp.rm(ownersFile(env), { force: true });
  await fsp.rmdir(ctxHome(env)).catch(() => undefined);
}

/**
 * Records that an empty directory already exists, so that uninstalling preserves it. Call this before creating anything
 * in `dir`.
 */
async function noteFolder(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env)) return;
  const names = await fsp.readdir(dir).catch(() => undefined);
  const parent = path.dirname(dir);
  if (names === undefined && parent !== dir) return noteFolder(parent, env);
  if (names?.length === 0) await noteOwners(dir, [], env);
}

/** Removes `dir` and any parents that become empty, except for directories that existed before installation. */
async function removeFolders(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env) || (await fsp.readdir(dir)).length > 0) return;
  if (dir in (await readOwners(env))) return noteOwners(dir, undefined, env);
  await fsp.rmdir(dir).catch(() => undefined);
  if (!fs.existsSync(dir)) await removeFolders(path.dirname(dir), env);
}

/** Resolves all symlinks in a path. The file doesn't have to exist. */
async function realPlace(file: string): Promise<string> {
  try {
    return await fsp.realpath(file);
  } catch (error) {
    const parent = path.dirname(file);
    if (getErrno(error) !== 'ENOENT' || parent === file) throw toFileError(error, 'read', file);
    return path.join(await realPlace(parent), path.basename(file));
  }
}

/**
 * Resolves a target's real path. Rejects symlinks that point outside the project, because a repository could use them
 * to redirect our writes.
 * @throws HubError `cannot_create`
 */
async function placeOf({ file, inProject }: TargetFile, root: string): Promise<string> {
  const place = await realPlace(file);
  const way = path.relative(await realPlace(root), place);
  if (!inProject || !(way.startsWith('..') || path.isAbsolute(way))) return place;
  const problem = `${file} resolves outside the project, to ${place}, through a symbolic link`;
  throw new HubError('cannot_create', `${problem}. The file was not changed.`);
}

/** The UTF-8 byte order mark, encoded as one character per byte. */
const BYTE_ORDER_MARK = '\u00EF\u00BB\u00BF';
/** Matches a UTF-16 byte order mark. In Windows PowerShell, redirecting output with `>` produces UTF-16 files. */
const UTF_16 = /^(?:\u00FF\u00FE|\u00FE\u00FF)/;

/** Returns the file's edited content, preserving any byte order mark. @throws HubError `bad_data` */
function edited(bytes: string | undefined, { put, take }: ConfigEdit, install: boolean): string | undefined {
  if (bytes !== undefined && UTF_16.test(bytes)) throw new HubError('bad_data', 'it is UTF-16 text. Save it as UTF-8');
  const mark = bytes?.startsWith(BYTE_ORDER_MARK) === true ? BYTE_ORDER_MARK : '';
  const before = bytes?.slice(mark.length);
  const text = install ? put(before) : before === undefined ? undefined : take(before);
  return text === undefined ? undefined : mark + text;
}

export interface ConfigChange {
  readonly target: TargetFile;
  /** `undefined` when the file does not exist. */
  readonly before: string | undefined;
  readonly after: string | undefined;
  /** Whether the file was already configured for this project. */
  readonly wasSetUp: boolean;
  /** A warning about the resulting file, if any. */
  readonly doubt: string | undefined;
}

interface SetupRequest {
  readonly root: string;
  readonly env: Env;
  readonly install: boolean;
  readonly dryRun: boolean;
}

const SERVER_STAYS = 'the MCP server was not removed because it was added manually or for another project';

/**
 * Determines which projects own the MCP server in a file.
 * @returns the new owners and, if uninstalling must preserve the server, an edit that affects only the hooks
 */
async function claim(
  target: TargetFile,
  place: string,
  before: string | undefined,
  { root, env, install }: SetupRequest,
) {
  const { config = { values: [] }, looksInstalled = false } = target;
  const servers = config.values.filter(({ value }) => 'args' in value);
  if (servers.length === 0) return undefined;
  const alone = createConfigEdit({ ...config, values: servers });
  if (edited(before, alone, false) === before) return { owners: install ? [root] : undefined };
  const owners = (await readOwners(env))[place] ?? (looksInstalled ? [root] : []);
  const isOwner = owners.includes(root);
  const others = owners.filter((each) => each !== root && fs.existsSync(each));
  if (install) return { owners: owners.length === 0 ? [] : [...others, root], isOwner };
  if (owners.length > 0 && others.length === 0) return { isOwner };
  const onlyHooks = createConfigEdit({ ...config, values: config.values.filter((each) => !servers.includes(each)) });
  return { owners: others.length === 0 ? undefined : others, isOwner, onlyHooks };
}

async function change(target: TargetFile, place: string, request: SetupRequest): Promise<ConfigChange> {
  const { install, dryRun, env } = request;
  const { bytes, stats } = (await readRegularFile(place)) ?? {};
  // latin1 preserves every byte of a file in any encoding.
  const before = bytes?.toString('latin1');
  const dir = path.dirname(place);
  try {
    const server = await claim(target, place, before, request);
    const after = edited(before, server?.onlyHooks ?? target.edit, install);
    const why = target.edit.doubt?.(after?.replace(BYTE_ORDER_MARK, '') ?? '') ?? (server?.onlyHooks && SERVER_STAYS);
    const wasSetUp = target.inProject ? edited(before, target.edit, false) !== before : server?.isOwner === true;
    if (!dryRun && after !== before) {
      if (before === undefined) await noteFolder(dir, env).then(() => fsp.mkdir(dir, { recursive: true }));
      if (after === undefined) await fsp.rm(place).then(() => removeFolders(dir, env));
      else await writeFileAtomic(place, Buffer.from(after, 'latin1'), { expected: { stats } });
    }
    // Setup should still succeed if the ctx home directory is read-only.
    if (!dryRun && server !== undefined) await noteOwners(place, server.owners, env).catch(() => undefined);
    return { target, before, after, wasSetUp, doubt: why && `${target.file}: ${why}.` };
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'bad_data') throw toFileError(error, 'write', target.file);
    throw new HubError('bad_data', `Cannot use ${target.file}: ${error.message}.`, { cause: error });
  }
}

/** Edits each target file, even if an earlier edit fails. @returns the changes made and the errors encountered */
export async function applyAgentEdits(targets: readonly TargetFile[], request: SetupRequest) {
  const files: ConfigChange[] = [];
  const problems: HubError[] = [];
  const seen = new Set<string>();
  for (const target of targets) {
    try {
      const place = await placeOf(target, request.root);
      // Two paths may resolve to the same file.
      if (seen.has(place)) continue;
      seen.add(place);
      files.push(await change(target, place, request));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      problems.push(error);
    }
  }
  return { files, problems };
}
