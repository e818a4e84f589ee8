/** Whether agents can start `ctx`, which their files call by its name, and what to do if they cannot. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { ctxHome, type Env, findCommand, isWindows, userHome } from '../../core/machine/files/platform';
import type { Agent } from './agent-configs';

const MAX_LAUNCHER_LENGTH = 4096;
/** A login shell may take a while. */
export const START_TIMEOUT_MS = 15_000;

/** The command that `ctx` runs, and whether it is ours: another program can have the same name. */
export function findCtxOnPath(env: Env) {
  const file = findCommand('ctx', env);
  if (file === undefined) return undefined;
  try {
    // npm and the editor add `ctx` to PATH as a link to our script, or as a short script that runs it.
    const isLink = path.basename(fs.realpathSync(file)) === 'ctx.js';
    return { file, isOurs: isLink || readSmallFile(file).slice(0, MAX_LAUNCHER_LENGTH).includes('ctx.js') };
  } catch {
    return { file, isOurs: false }; // It is large, or cannot be read, as an encrypted program.
  }
}

const foldersOf = ({ PATH = '' }: Env): readonly string[] => PATH.split(path.delimiter).filter((dir) => dir !== '');

/** What agents get: only the terminals of VS Code have the editor's own copy on their PATH. */
export function getAgentEnv(env: Env): Env {
  const own = ctxHome(env, 'bin') + path.sep;
  const folders = foldersOf(env).filter((dir) => !path.resolve(dir, '.').concat(path.sep).startsWith(own));
  return { ...env, PATH: folders.join(path.delimiter) };
}

/** Whether this user may write the file, or create one in the folder. */
export function canWrite(place: string): boolean {
  const { W_OK, X_OK } = fs.constants;
  try {
    fs.accessSync(place, fs.statSync(place).isDirectory() ? W_OK | X_OK : W_OK);
    return true;
  } catch {
    return false;
  }
}

export const shellQuote = (text: string): string =>
  /^[\w./+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** How to make this `ctx` available to agents. */
function cure(env: Env): string {
  const script = path.join(__dirname, 'ctx.js');
  const launcher = ctxHome(env, 'bin', isWindows ? 'ctx.cmd' : 'ctx');
  const program = script.startsWith(path.dirname(launcher)) && fs.existsSync(launcher) ? launcher : script;
  if (isWindows) {
    if (program === launcher) return `Add this folder to your PATH: ${path.dirname(launcher)}`;
    return `Install it: npm install --global "${path.dirname(path.dirname(script))}"`;
  }
  const home = userHome(env);
  const usual = [path.join(home, '.local/bin'), path.join(home, 'bin'), '/usr/local/bin'];
  const folders = foldersOf(env);
  const folder = usual.find((dir) => folders.includes(dir) && canWrite(dir));
  const links = [
    ...(program === launcher || findCommand('node', env) !== undefined ? [] : [[process.execPath, 'node'] as const]),
    [program, 'ctx'] as const,
  ];
  const place = folder ?? '/usr/local/bin';
  const sudo = folder === undefined ? 'sudo ' : '';
  return `Run: ${links.map(([from, name]) => `${sudo}ln -s ${shellQuote(from)} ${shellQuote(path.join(place, name))}`).join(' && ')}`;
}

/** The profile of a login shell may set another PATH, without the folders that nvm adds for terminals. */
function findLoginShellProblem({ title }: Agent, env: Env) {
  const options = { env, encoding: 'utf8', timeout: START_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  const { status, stdout } = spawnSync(env['SHELL'] ?? '/bin/sh', ['-lc', 'echo; echo "PATH=$PATH"'], options);
  const PATH = status === 0 ? /^PATH=(.*)$/m.exec(stdout)?.[1] : undefined;
  if (PATH === undefined || findCommand('ctx', { PATH }) !== undefined) return undefined;
  return { what: `${title} runs hooks in a login shell, and ctx is not on its PATH`, next: cure({ ...env, PATH }) };
}

/** Why agents cannot start `ctx`, and the cure; `undefined` if they can. @param atLogin an agent with a login shell */
export function findPathProblem(env: Env, atLogin: Agent | undefined) {
  const outside = getAgentEnv(env);
  const command = findCtxOnPath(outside);
  if (command?.isOurs === true)
    return atLogin === undefined || isWindows ? undefined : findLoginShellProblem(atLogin, outside);
  if (command !== undefined) {
    const next = 'Put the folder of this ctx first on your PATH.';
    return { what: `agents start another program called ctx: ${command.file}`, next };
  }
  const where = findCommand('ctx', env) === undefined ? 'on your PATH' : 'on the PATH outside the terminals of VS Code';
  return { what: `agents cannot start ctx, because it is not ${where}`, next: cure(outside) };
}
