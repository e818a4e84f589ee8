/** Opens a secret link in the user's browser, or prints instructions if no browser is available. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import type { ProgramIo } from '../../base/program-io';
import { writeFileAtomic } from '../files/atomic-file';
import { withFileErrors } from '../files/file-errors';
import {
  ctxHome,
  getWindowsProgram,
  omitRunAsNode,
  PRIVATE_DIR_MODE,
  PRIVATE_FILE_MODE,
  userHome,
} from '../files/platform';

const OPEN_COMMANDS: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'open',
  win32: getWindowsProgram('explorer'),
};

function startBrowser(file: string, env: ProgramIo['env']): Promise<boolean> {
  const command = OPEN_COMMANDS[process.platform] ?? 'xdg-open';
  const child = spawn(command, [file], { detached: true, stdio: 'ignore', env: omitRunAsNode(env) });
  child.unref();
  return once(child, 'spawn').then(
    () => true,
    () => false,
  );
}

const QUERY_TIMEOUT_MS = 5_000;

/**
 * Returns a path that the default browser can read. A snap, such as Ubuntu's Firefox, can't read hidden folders in the
 * home folder, but can read its own data folder.
 */
function getRedirectFile(env: ProgramIo['env']): string {
  const snapsDir = path.join(userHome(env), 'snap');
  if (process.platform === 'linux' && fs.existsSync(snapsDir)) {
    const mimeQuery = spawnSync('xdg-mime', ['query', 'default', 'text/html'], { env, timeout: QUERY_TIMEOUT_MS });
    // A snap's desktop file is named <snap>_<app>.desktop.
    const snapName = mimeQuery.status === 0 ? /^([a-z0-9-]+)_/.exec(mimeQuery.stdout.toString())?.[1] : undefined;
    if (snapName !== undefined && fs.existsSync(path.join(snapsDir, snapName, 'common')))
      return path.join(snapsDir, snapName, 'common', 'ctx-open-page.html');
  }
  return ctxHome(env, 'open-page.html');
}

/** Whether a browser that this process starts would appear in front of the user. */
export function hasDesktop(env: ProgramIo['env']): boolean {
  if (process.platform === 'linux') return (env['DISPLAY'] ?? env['WAYLAND_DISPLAY'] ?? '') !== '';
  return env['SSH_CONNECTION'] === undefined;
}

/**
 * Opens a private file that redirects to the link. The link isn't passed to the browser directly, because any user can
 * read a process's arguments.
 * @returns whether a browser was started
 */
export async function openLink(link: string, env: ProgramIo['env']): Promise<boolean> {
  const escapedLink = link.replaceAll('&', '&amp;').replaceAll('"', '&quot;');
  const html = `<!doctype html><meta charset="utf-8"><title>ctx Hub</title><meta http-equiv="refresh" content="0;url=${escapedLink}">\n`;
  const file = getRedirectFile(env);
  // Signing in may be the first thing that ctx does on this machine.
  withFileErrors('create', path.dirname(file), () =>
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: PRIVATE_DIR_MODE }),
  );
  await writeFileAtomic(file, html, { mode: PRIVATE_FILE_MODE, forceMode: true });
  return startBrowser(file, env);
}

/** Opens the web UI, and prints the code that signs in to it. */
export async function openInBrowser(
  page: { readonly address: string; readonly code: string; readonly link: string },
  shouldLaunch: boolean,
  io: ProgramIo,
): Promise<void> {
  const { address, code, link } = page;
  io.stdout(`${address}\n`);
  const isStarted = shouldLaunch && (await openLink(link, io.env));
  const instruction = isStarted
    ? "ctx: if the web UI doesn't open, visit the address"
    : 'ctx: open the address in a browser';
  io.stderr(`${instruction} and enter this single-use code within a minute: ${code}\n`);
}
