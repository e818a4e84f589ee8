/** Records what was there before the setup, so that uninstalling removes only what ctx added. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { createPrivateDir, ctxHome, type Env, userHome } from '../../machine/files/platform';

/**
 * The ownership file's schema. It maps each configuration file that contains our MCP server to the projects that the
 * server was installed for. An empty list marks a server or empty directory that existed before installation and must
 * be preserved. A key that ends in `#approvals` lists the approvals that the file had before installation.
 */
const ownersSchema = z.record(z.string(), z.array(z.string()));

const getOwnersFile = (env: Env): string => ctxHome(env, 'agent-setup.json');

export async function readOwners(env: Env): Promise<z.infer<typeof ownersSchema>> {
  const text = await fsp.readFile(getOwnersFile(env), 'utf8').catch(() => '');
  return ownersSchema.safeParse(tryParseJson(text)).data ?? {}; // A missing file is normal, e.g. on a teammate's machine.
}

/** Records which projects own a path. @param owners `undefined` removes the record */
export async function recordOwners(key: string, owners: readonly string[] | undefined, env: Env): Promise<void> {
  const text = JSON.stringify({ ...(await readOwners(env)), [key]: owners });
  if (text !== '{}') return createPrivateDir(ctxHome(env)).then(() => writeFileAtomic(getOwnersFile(env), text));
  await fsp.rm(getOwnersFile(env), { force: true });
  await fsp.rmdir(ctxHome(env)).catch(() => undefined);
}

/**
 * Records that an empty directory already exists, so that uninstalling preserves it. Call this before creating anything
 * in `dir`.
 */
export async function recordExistingFolder(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env)) return;
  const names = await fsp.readdir(dir).catch(() => undefined);
  const parent = path.dirname(dir);
  if (names === undefined && parent !== dir) return recordExistingFolder(parent, env);
  if (names?.length === 0) await recordOwners(dir, [], env);
}

/** Removes `dir` and any parents that become empty, except for directories that existed before installation. */
export async function removeEmptyFolders(dir: string, env: Env): Promise<void> {
  if (dir === userHome(env) || (await fsp.readdir(dir)).length > 0) return;
  if (dir in (await readOwners(env))) return recordOwners(dir, undefined, env);
  await fsp.rmdir(dir).catch(() => undefined);
  if (!fs.existsSync(dir)) await removeEmptyFolders(path.dirname(dir), env);
}
