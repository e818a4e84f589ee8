/** Opens a secret link in the user's browser, or prints instructions if no browser is available. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { ProgramIo } from '../../base/program-io';
import { writeFileAtomic } from '../files/atomic-file';
import { ctxHome, PRIVATE_FILE_MODE } from '../files/platform';

const STARTERS: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: 'explorer.exe' };

function startBrowser(file: string, env: ProgramIo['env']): Promise<boolean> {
  const starter = STARTERS[process.platform] ?? 'xdg-open';
  const child = spawn(starter, [file], { detached: true, stdio: 'ignore', env });
  child.unref();
  return once(child, 'spawn').then(
    () => true,
    () => false,
  );
}

/**
 * Opens a private file that redirects to the link. The link isn't passed to the browser directly, because any user can
 * read a process's arguments.
 */
export async function openInBrowser(
  page: { readonly address: string; readonly code: string; readonly link: string },
  start: boolean,
  io: ProgramIo,
): Promise<void> {
  const { address, code, link } = page;
  io.stdout(`${address}\n`);
  const file = ctxHome(io.env, 'open-page.html');
  const text = `<!doctype html><meta charset="utf-8"><title>ctx Hub</title><meta http-equiv="refresh" content="0;url=${link}">\n`;
  let isStarted = false;
  if (start) {
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true });
    isStarted = await startBrowser(file, io.env);
  }
  const lead = isStarted ? 'ctx: if no browser opens, visit the address' : 'ctx: open the address in a browser';
  io.stderr(`${lead} and enter this single-use code within a minute: ${code}\n`);
}
