/** Opens a file in the user's text editor and waits for it, as Git does. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { getErrorMessage, HubError } from '../../base/errors';
import type { ProgramIo } from '../../base/program-io';
import { type Env, findCommand, isWindows, omitRunAsNode } from '../files/platform';
import { closeKeyboard, type InputFlags, openKeyboard } from './prompts';

const DEFAULT_EDITORS = isWindows ? ['notepad'] : ['editor', 'nano', 'vi'];
/** Editors with a window, which return before the user has typed anything unless they get one of these options. */
const WAIT_OPTIONS: readonly (readonly [program: RegExp, options: readonly string[]])[] = [
  [/^(?:code(?:-insiders|-oss)?|codium|cursor|windsurf|subl|sublime_text|zed(?:itor)?|mate|gedit)$/, ['--wait', '-w']],
  [/^(?:idea|webstorm|pycharm|goland|phpstorm|rubymine|clion|rider)(?:64)?$/, ['--wait']],
  [/^[gm]vim$/, ['-f', '--nofork']],
  [/^kate$/, ['--block', '-b']],
];
const TERMINAL_EDITOR = /^(?:editor|sensible-editor|n?vim?|nano|pico|micro|emacs|hx|helix|kak|joe|mcedit|ed)$/;
/** One word of a shell command, which may have quoted or escaped spaces, as in `"My Editor"` or `My\ Editor`. */
const SHELL_WORD = /(?:"[^"]*"|'[^']*'|\\ |[^\s"'])+/g;

export interface Editor {
  /** A shell command, to which the file is appended. */
  readonly command: string;
  /** Whether it runs in the terminal, so that the file is certainly closed when it exits. */
  readonly isInTerminal: boolean;
}

/** Reduces a program's path to its name: `"C:\Tools\Code.exe"` -> `code`. */
function getProgramName(program: string): string {
  const unquotedPath = program.replaceAll(/["']/g, '');
  const fileName = unquotedPath.split(/[/\\]/).at(-1) ?? '';
  return fileName.toLowerCase().replace(/\.(?:exe|cmd|bat|sh)$/, '');
}

/** Turns an editor setting into a command that waits for the user: `code` -> `code --wait`. */
function parseEditor(setting: string): Editor & { readonly needsTerminal: boolean } {
  const isPath = path.isAbsolute(setting) && fs.existsSync(setting);
  // Git for Windows writes a path in single quotes, which cmd.exe doesn't understand.
  const commandLine = isWindows ? setting.replace(/^'([^']*)'/, '"$1"') : setting;
  const command = isPath ? `"${setting}"` : commandLine;

  const [program = '', ...args] = command.match(SHELL_WORD) ?? [];
  const name = getProgramName(program);

  const [, waitOptions = []] = WAIT_OPTIONS.find(([pattern]) => pattern.test(name)) ?? [];
  const needsOption = waitOptions.length > 0 && !args.some((arg) => waitOptions.includes(arg));
  const needsTerminal = TERMINAL_EDITOR.test(name);
  return {
    command: needsOption ? command.replace(program, () => `${program} ${waitOptions[0] ?? ''}`) : command,
    needsTerminal,
    // `editor` and `sensible-editor` may be links to an editor with a window.
    isInTerminal: needsTerminal && !name.endsWith('editor'),
  };
}

/**
 * Returns the editor from `VISUAL`, `EDITOR` or Git's settings, or else the system's default.
 * @param isAttended false if nobody is at a terminal, so that only a script or an editor with a window will do
 */
export async function findEditor(
  env: Env,
  isAttended: boolean,
  readGitEditor: () => Promise<string | undefined>,
): Promise<Editor | undefined> {
  const toSetting = (value = ''): string | undefined => (value.trim() === '' ? undefined : value.trim());
  let setting = toSetting(env['VISUAL']) ?? toSetting(env['EDITOR']) ?? toSetting(await readGitEditor());
  if (isAttended) setting ??= DEFAULT_EDITORS.find((name) => findCommand(name, env) !== undefined);
  if (setting === undefined) return undefined;

  const editor = parseEditor(setting);
  return editor.needsTerminal && !isAttended ? undefined : editor;
}

/** @throws HubError `config` if the editor can't be started or fails */
export async function runEditor(command: string, file: string, flags: InputFlags, io: ProgramIo): Promise<void> {
  const { cwd } = io;
  const env = omitRunAsNode(io.env);
  const keyboard = openKeyboard(flags, io);
  // The editor draws on standard error, so that the command's own output can be redirected.
  const stdio = [keyboard ?? 'ignore', 2, 2] as const;
  // Otherwise cmd.exe would prefer a `notepad.bat` or `code.cmd` in the repository to the real editor.
  const windowsEnv = { ...env, NoDefaultCurrentDirectoryInExePath: '1' };
  const editor = isWindows
    ? spawn(`${command} "${file}"`, { env: windowsEnv, cwd, stdio: [...stdio], shell: true })
    : spawn('/bin/sh', ['-c', `${command} "$@"`, 'sh', file], { env, cwd, stdio: [...stdio] });
  closeKeyboard(keyboard);

  const problem = await once(editor, 'exit').then(
    ([code, signal]) => (code === 0 ? undefined : `exited with ${String(signal ?? code)}`),
    (error: unknown) => `could not be started: ${getErrorMessage(error)}`,
  );
  if (problem !== undefined) throw new HubError('config', `The editor (${command}) ${problem}, so nothing was saved.`);
}
