/** Opens a file in the user's text editor and waits for it, as Git does. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { getErrorMessage, HubError } from '../../base/errors';
import { type Env, findCommand, isWindows } from '../files/platform';

const DEFAULT_EDITORS = isWindows ? ['notepad'] : ['editor', 'nano', 'vi'];
/** Without `--wait`, these return before the user has typed anything. */
const WINDOWED_EDITOR = /^(?:code|code-insiders|codium|cursor|subl|zed)(?:\.exe|\.cmd)?$/i;
const TERMINAL_EDITOR = /^(?:editor|sensible-editor|n?vim?|nano|pico|micro|emacs|hx|helix|kak|joe|mcedit|ed)$/;

/**
 * Returns the shell command that starts the editor.
 * @param isAttended false if nobody is at a terminal, so that only a script or an editor with a window will do
 */
export function findEditor(env: Env, isAttended: boolean): string | undefined {
  const setting = [env['VISUAL'], env['EDITOR']].map((value) => value?.trim() ?? '').find((value) => value !== '');
  if (setting === undefined)
    return isAttended ? DEFAULT_EDITORS.find((name) => findCommand(name, env) !== undefined) : undefined;
  const isPath = path.isAbsolute(setting) && fs.existsSync(setting);
  const [program = ''] = isPath ? [setting] : setting.split(/\s/);
  if (!isAttended && TERMINAL_EDITOR.test(path.basename(program))) return undefined;
  const command = isPath ? `"${setting}"` : setting;
  return program === setting && WINDOWED_EDITOR.test(path.basename(program)) ? `${command} --wait` : command;
}

/** @throws HubError `config` if the editor can't be started or fails */
export async function runEditor(
  command: string,
  file: string,
  { env, cwd, isAttended }: { readonly env: Env; readonly cwd: string; readonly isAttended: boolean },
): Promise<void> {
  // The editor draws on standard error, so that the command's own output can be redirected.
  const stdio = [isAttended ? 'inherit' : 'ignore', 2, 2] as const;
  const editor = isWindows
    ? spawn(`${command} "${file}"`, { env, cwd, stdio: [...stdio], shell: true })
    : spawn('/bin/sh', ['-c', `${command} "$@"`, 'sh', file], { env, cwd, stdio: [...stdio] });
  const problem = await once(editor, 'exit').then(
    ([code, signal]) => (code === 0 ? undefined : `exited with ${String(signal ?? code)}`),
    (error: unknown) => `could not be started: ${getErrorMessage(error)}`,
  );
  if (problem !== undefined) throw new HubError('config', `The editor (${command}) ${problem}, so nothing was saved.`);
}
