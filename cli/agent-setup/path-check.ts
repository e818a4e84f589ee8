/** Checks that agents can find `ctx` on their PATH, and suggests a fix if they can't. */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { shellQuote } from '../../core/base/shell-quote';
import type { Agent } from '../../core/client/agent-files/agent-configs';
import { findRecentNode } from '../../core/machine/files/node-on-path';
import { ctxHome, type Env, findCommand, isWindows, userHome } from '../../core/machine/files/platform';
import { readSmallFile } from '../../core/machine/files/regular-file';

const MAX_LAUNCHER_LENGTH = 4096;
/** The timeout for starting a process. Login shells can be slow. */
export const START_TIMEOUT_MS = 15_000;

/** Finds `ctx` on the PATH and checks whether it is this program or an unrelated one with the same name. */
export function findCtxOnPath(env: Env) {
  const file = findCommand('ctx', env);
  if (file === undefined) return undefined;
  try {
    // Both npm and the VS Code extension install `ctx` as either a symlink to our script or a short wrapper script.
    const isLink = path.basename(fs.realpathSync(file)) === 'ctx.js';
    return { file, isOurs: isLink || readSmallFile(file).slice(0, MAX_LAUNCHER_LENGTH).includes('ctx.js') };
  } catch {
    return { file, isOurs: false }; // The file is too large or unreadable, so it isn't our launcher.
  }
}

const listPathFolders = ({ PATH = '' }: Env): readonly string[] =>
  PATH.split(path.delimiter).filter((dir) => dir !== '');

/**
 * Returns the environment that agents see. The extension adds its folder `~/.ctx/bin/<version>` to the PATH only in
 * VS Code terminals, whereas `~/.ctx/bin` itself is there because the user added it.
 */
export function getAgentEnv(env: Env): Env {
  const isVersionFolder = (dir: string): boolean => path.relative(ctxHome(env, 'bin'), path.dirname(dir)) === '';
  const folders = listPathFolders(env).filter((dir) => !isVersionFolder(dir));
  return { ...env, PATH: folders.join(path.delimiter) };
}

/** Whether the current user can write to a file, or create files in a directory. */
export function canWrite(fileOrDir: string): boolean {
  const { W_OK, X_OK } = fs.constants;
  try {
    fs.accessSync(fileOrDir, fs.statSync(fileOrDir).isDirectory() ? W_OK | X_OK : W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns instructions for making this `ctx` available to agents. */
function suggestFix(env: Env): string {
  const script = path.join(__dirname, 'ctx.js');
  const launcher = ctxHome(env, 'bin', isWindows ? 'ctx.cmd' : 'ctx');
  // If this script is installed below `~/.ctx/bin`, suggest the launcher there, whose path has no version in it.
  const hasLauncher = script.startsWith(path.dirname(launcher)) && fs.existsSync(launcher);
  const program = hasLauncher ? launcher : script;
  if (isWindows) {
    if (program === launcher) return `Add this folder to your PATH: ${path.dirname(launcher)}`;
    return `Install it: npm install --global "${path.dirname(path.dirname(script))}"`;
  }

  const home = userHome(env);
  const commonBinDirs = [path.join(home, '.local/bin'), path.join(home, 'bin'), '/usr/local/bin'];
  const folders = listPathFolders(env);
  const writableBinDir = commonBinDirs.find((dir) => folders.includes(dir) && canWrite(dir));
  const linkDir = writableBinDir ?? '/usr/local/bin';
  const sudoPrefix = writableBinDir === undefined ? 'sudo ' : '';
  const formatLinkCommand = (linkTarget: string, name: string): string =>
    `${sudoPrefix}ln -s ${shellQuote(linkTarget)} ${shellQuote(path.join(linkDir, name))}`;

  const commands: string[] = [];
  const needsNode = program !== launcher && findRecentNode(env) === undefined;
  if (needsNode) commands.push(formatLinkCommand(process.execPath, 'node'));
  commands.push(formatLinkCommand(program, 'ctx'));
  return `Run: ${commands.join(' && ')}`;
}

/** Checks a login shell's PATH, which may lack directories that tools like nvm add only for interactive shells. */
function findLoginShellProblem({ title }: Agent, env: Env) {
  const options = { env, encoding: 'utf8', timeout: START_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  const { status, stdout } = spawnSync(env['SHELL'] ?? '/bin/sh', ['-lc', 'echo; echo "PATH=$PATH"'], options);
  const PATH = status === 0 ? /^PATH=(.*)$/m.exec(stdout)?.[1] : undefined;
  if (PATH === undefined || findCommand('ctx', { PATH }) !== undefined) return undefined;
  return {
    message: `${title} runs hooks in a login shell, and ctx is not on its PATH`,
    advice: suggestFix({ ...env, PATH }),
  };
}

export interface PathProblem {
  readonly message: string;
  readonly advice: string;
}

/**
 * Explains why agents can't run `ctx` and how to fix the problem. Returns `undefined` if they can run it.
 * @param loginShellAgent an agent that runs hooks in a login shell
 */
export function findPathProblem(env: Env, loginShellAgent: Agent | undefined): PathProblem | undefined {
  const agentEnv = getAgentEnv(env);
  const command = findCtxOnPath(agentEnv);
  if (command?.isOurs === true)
    return loginShellAgent === undefined || isWindows ? undefined : findLoginShellProblem(loginShellAgent, agentEnv);
  if (command !== undefined) {
    const advice = 'Move the directory that contains this ctx to the front of your PATH.';
    return { message: `agents would run a different program named ctx: ${command.file}`, advice };
  }
  const pathDescription =
    findCommand('ctx', env) === undefined ? 'on your PATH' : 'on the PATH outside VS Code terminals';
  return { message: `agents cannot start ctx because it is not ${pathDescription}`, advice: suggestFix(agentEnv) };
}
