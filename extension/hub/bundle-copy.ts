/** Copies the CLI to a folder that survives extension updates. Does not import `vscode`. */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import fs from 'node:fs/promises';
import path from 'node:path';
import { quoteForPosixShell } from '../../core/base/shell-quote';
import { createPrivateDir, rejectsNodeOptions, replaceFile } from '../../core/machine/files/platform';
import { getEditorFilePath } from './other-editors';
import { findStandaloneNode } from './standalone-node';
import { buildWindowsLauncher } from './windows-launcher';

/** Bundles that only VS Code loads. All other bundles make up the CLI and must stay together in one folder. */
const EDITOR_BUNDLES = ['extension.js', 'uninstall.js'];
/**
 * How long before a copy of the CLI is considered unused. The extension updates its own copy's timestamp on every
 * start.
 */
const UNUSED_AFTER_MS = 7 * 24 * 60 * 60_000;

/** Writes a file if its content has changed. The write is atomic, because another process may be running the file. */
async function writeIfChanged(file: string, data: Buffer, mode: number): Promise<void> {
  const existingData = await fs.readFile(file).catch(() => undefined);
  if (existingData?.equals(data) === true) return;
  const tempFile = `${file}.${randomUUID()}.tmp`;
  await fs.writeFile(tempFile, data, { mode });
  await replaceFile(tempFile, file);
}

const COMPARED_CHUNK_BYTES = 256 * 1024;

/** Compares in chunks. Whole bundles would add tens of megabytes to the extension host on every start. */
async function haveSameContent(fileA: string, fileB: string): Promise<boolean> {
  await using handleA = await fs.open(fileA);
  await using handleB = await fs.open(fileB);
  const bufferA = Buffer.alloc(COMPARED_CHUNK_BYTES);
  const bufferB = Buffer.alloc(COMPARED_CHUNK_BYTES);
  for (;;) {
    const [a, b] = await Promise.all([handleA.read(bufferA), handleB.read(bufferB)]);
    if (!bufferA.subarray(0, a.bytesRead).equals(bufferB.subarray(0, b.bytesRead))) return false;
    if (a.bytesRead === 0) return true;
  }
}

/** Like {@link writeIfChanged}, for a large file. */
async function copyIfChanged(source: string, file: string): Promise<void> {
  if (await haveSameContent(source, file).catch(() => false)) return;
  const tempFile = `${file}.${randomUUID()}.tmp`;
  await fs.copyFile(source, tempFile);
  // The extension's own files may be read-only.
  await fs.chmod(tempFile, 0o644);
  await replaceFile(tempFile, file);
}

/** An update of VS Code can remove its Node.js, as on a remote host. The launcher then uses the one on the PATH. */
const buildShellLauncher = (node: string, script: string): string => `#!/bin/sh
program=${quoteForPosixShell(node)}
[ -x "$program" ] || program=node
${rejectsNodeOptions() ? '[ "$program" = node ] || unset NODE_OPTIONS\n' : ''}ELECTRON_RUN_AS_NODE=1 exec "$program" ${quoteForPosixShell(script)} "$@"
`;

/** The launcher names. `ctx-hub` is an alias for users who already have another program named ctx. */
const LAUNCHER_NAMES = ['ctx', 'ctx-hub'];

export interface BundleCopy {
  /** The path of the copied `ctx.js`. */
  readonly script: string;
  /** The folder that contains the launchers. This folder is added to the integrated terminal's PATH. */
  readonly binDir: string;
}

/** Copies missing or changed bundles, and writes launchers that run them with VS Code's Node.js. */
export async function copyBundles(distDir: string, home: string, version: string): Promise<BundleCopy> {
  await createPrivateDir(home);
  const binDir = path.join(home, 'bin', version);
  await fs.mkdir(binDir, { recursive: true });

  const bundles = (await fs.readdir(distDir)).filter(
    (name) => /\.(?:js|wasm)$/.test(name) && !EDITOR_BUNDLES.includes(name),
  );
  for (const name of bundles) await copyIfChanged(path.join(distDir, name), path.join(binDir, name));

  const script = path.join(binDir, 'ctx.js');
  const node = process.execPath;
  const shellLauncher = buildShellLauncher(node, script);
  const windowsLauncher = buildWindowsLauncher({ editor: node, node: await findStandaloneNode(), script }, process.env);
  // Launchers in the parent folder keep the same path across updates, so users can create symlinks to them.
  const launcherDirs = [binDir, path.dirname(binDir)];
  const launcherPaths = launcherDirs.flatMap((dir) => LAUNCHER_NAMES.map((command) => path.join(dir, command)));
  for (const launcherPath of launcherPaths) {
    await writeIfChanged(launcherPath, Buffer.from(shellLauncher), 0o755);
    await writeIfChanged(`${launcherPath}.cmd`, Buffer.from(windowsLauncher), 0o644);
  }

  // Keep another editor's uninstall hook from removing the copies.
  const extensionsDir = path.resolve(distDir, '..', '..');
  await writeIfChanged(getEditorFilePath(home, extensionsDir), Buffer.from(extensionsDir), 0o600);
  // Mark the folder as in use, so `removeOldCopies` skips it.
  await fs.utimes(binDir, new Date(), new Date());
  return { script, binDir };
}

/**
 * Removes copies that haven't been used for a week.
 * @param runningVersion the version of the running hub, whose copy is never removed
 */
export async function removeOldCopies(home: string, runningVersion: string | undefined): Promise<void> {
  const binRoot = path.join(home, 'bin');
  for (const { name } of (await fs.readdir(binRoot, { withFileTypes: true })).filter((entry) => entry.isDirectory())) {
    const folder = path.join(binRoot, name);
    const { mtimeMs } = await fs.stat(folder);
    if (name !== runningVersion && mtimeMs < Date.now() - UNUSED_AFTER_MS)
      await fs.rm(folder, { recursive: true, force: true });
  }
}

/** Identifies the hub that the extension started. Uninstalling the extension stops only this hub. */
interface StartedHub {
  readonly dataDir: string;
  readonly nonce: string;
}

const getStartedHubPath = (home: string): string => path.join(home, 'bin', 'started.json');

export const saveStartedHub = (home: string, { dataDir, nonce }: StartedHub): Promise<void> =>
  writeIfChanged(getStartedHubPath(home), Buffer.from(JSON.stringify({ dataDir, nonce })), 0o600);

export function readStartedHub(home: string): StartedHub | undefined {
  const file = getStartedHubPath(home);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as StartedHub) : undefined;
}
