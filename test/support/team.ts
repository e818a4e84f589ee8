/** Users who have joined a hub, each with a home folder and Git repositories in it. */

import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from './git';
import type { HubProcess } from './hub-process';
import { invited } from './people';
import { type Finished, tempDir, userEnv } from './processes';
import { succeeded } from './projects';
import { runCommand } from './run-command';
import { onTerminal } from './terminal';

export interface Folder {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly run: (...args: readonly string[]) => Promise<Finished>;
  /** Runs a command that must succeed, and returns its standard output. */
  readonly print: (...args: readonly string[]) => Promise<string>;
  readonly json: <T>(...args: readonly string[]) => Promise<T>;
  /** Runs a command in a terminal that is 80 columns wide, and returns all its output. */
  readonly look: (...args: readonly string[]) => Promise<string>;
}

/** @param program another build's `ctx.js` */
export function openFolder(cwd: string, env: NodeJS.ProcessEnv, program?: string): Folder {
  fs.mkdirSync(cwd, { recursive: true });
  const run: Folder['run'] = (...args) => runCommand(args, { cwd, env, ...(program === undefined ? {} : { program }) });
  const print: Folder['print'] = async (...args) => succeeded(await run(...args)).stdout;
  const terminalEnv = { NO_COLOR: '1', ...env, COLUMNS: '80' };
  return {
    cwd,
    env,
    run,
    print,
    json: async <T>(...args: readonly string[]) => JSON.parse(await print(...args, '--json')) as T,
    look: async (...args) => succeeded(await onTerminal(args, { cwd, env: terminalEnv })).stdout.replaceAll('\r', ''),
  };
}

/** @returns a folder of the user that isn't a project */
export async function joinTeam(hub: HubProcess, name: string, program?: string): Promise<Folder> {
  const home = tempDir('ctx-user');
  const folder = openFolder(path.join(home, 'elsewhere'), userEnv(home), program);
  await folder.print('join', await invited(hub, name));
  return folder;
}

export async function startProject(user: Folder, name: string, program?: string): Promise<Folder> {
  const folder = openFolder(path.join(user.cwd, '..', name), user.env, program);
  git(folder, 'init', '-q');
  await folder.print('init');
  await folder.print('connection', 'register', '--project', name, '--no-input');
  return folder;
}

/** Commits everything on the default branch, and switches to a new one. */
export function startBranch(folder: Folder, branch: string): void {
  commit(folder);
  git(folder, 'switch', '-qc', branch);
}

/** Commits everything on the current branch, and squashes it into the default branch. */
export function mergeBranch(folder: Folder): void {
  commit(folder);
  git(folder, 'switch', '-q', 'main');
  git(folder, 'merge', '-q', '--squash', '@{-1}');
  commit(folder);
}

/** Returns the stage and the first line that counts for each of a project's decisions, such as `draft: Use trains.` */
export async function readDecisions(reader: Folder, project: string): Promise<string[]> {
  const { entries } = await reader.json<{
    entries: { stage: string; content: string; counted?: { content: string } }[];
  }>('list', 'decision', '--project', project);
  return entries
    .map(({ stage, content, counted }) => `${stage}: ${(counted?.content ?? content).split('\n')[2] ?? ''}`)
    .sort();
}

/** Returns a project's exported entries of all types. A missing file counts as empty. */
export const readExport = ({ cwd }: Folder, format: 'md' | 'jsonl' = 'md'): string =>
  ['decisions', 'learnings', 'conventions', 'tasks']
    .map((name) => path.join(cwd, '.context/hub/received', `${name}.${format}`))
    .map((file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : ''))
    .join('\n');
