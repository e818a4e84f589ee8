/** Creates, registers and inspects projects through the CLI. Each project has its own user. */

import fs from 'node:fs';
import path from 'node:path';
import { createContextFiles } from '../../core/client/project/context-file';
import { projectPaths } from '../../core/client/project/project-directory';
import { findHubFolder } from '../../core/client/state/hub-folder';
import type { StoredEntry } from '../../core/model/entry/entry';
import type { HubProcess } from './hub-process';
import { start, tempDir, userEnv, type Finished, type Running } from './processes';
import { runCommand } from './run-command';

export const DECISION_FIELDS = [
  ...['--context', 'Two services disagreed by an hour'],
  ...['--rationale', 'UTC has no clock changes'],
  ...['--consequence', 'Local time is for display only'],
] as const;

export interface CliProject {
  readonly dir: string;
  readonly env: NodeJS.ProcessEnv;
  readonly ctx: (args: readonly string[], stdin?: string) => Promise<Finished>;
  readonly start: (args: readonly string[]) => Running;
  /**
   * Returns the path of a file in `.context`. A `hub/…` name resolves to the Markdown export or to this user's folder
   * under `hub`.
   */
  readonly file: (name: string) => string;
  readonly read: (name: string) => string;
}

/** Returns a helper for working in a project folder as one user. By default, the user gets a new home folder. */
export function projectAt(dir: string, home = tempDir('ctx-user')): CliProject {
  const env = userEnv(home);
  const own = (): string => findHubFolder(projectPaths(dir), env)?.dir ?? path.join(dir, '.context/hub/nobody');
  const file = (name: string): string => {
    if (!name.startsWith('hub/')) return path.join(dir, '.context', name);
    const inHub = name.slice('hub/'.length);
    const isCopy = /^(?:decisions|learnings|conventions|tasks)\.(?:md|jsonl)$/.test(inHub);
    return path.join(isCopy ? path.join(dir, '.context/hub/received') : own(), inHub);
  };
  return {
    dir,
    env,
    ctx: (args, stdin) => runCommand(args, { cwd: dir, env, ...(stdin === undefined ? {} : { stdin }) }),
    start: (args) => start(args, { cwd: dir, env }),
    file,
    read: (name) => fs.readFileSync(file(name), 'utf8'),
  };
}

/** If the command failed, fails the test and shows the command's output. */
export function succeeded(finished: Finished): Finished {
  if (finished.code === 0) return finished;
  throw new Error(`exit code ${String(finished.code)}\n--- stdout\n${finished.stdout}\n--- stderr\n${finished.stderr}`);
}

/** Creates a project as `ctx init --one-file-per-type` does. */
export async function newProject(name: string): Promise<CliProject> {
  const dir = path.join(tempDir('ctx-project'), name);
  fs.mkdirSync(dir);
  await createContextFiles(projectPaths(dir));
  return projectAt(dir);
}

/** Registers the project with the admin token file, as a user on the hub's machine would. */
export async function connect(project: CliProject, hub: HubProcess, more: readonly string[] = []): Promise<void> {
  succeeded(await project.ctx(['connection', 'register', hub.address, '--token-file', hub.adminTokenFile, ...more]));
}

/** Returns the IDs of the received entries, in file order. */
export function mirroredIds(project: CliProject, file = 'hub/decisions.jsonl'): string[] {
  let text: string;
  try {
    text = project.read(file);
  } catch (error) {
    // The file doesn't exist yet, or is being rewritten.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
  return [...text.matchAll(/^\{"id":"([^"]+)".*\}$/gm)].map(([, id]) => id ?? '');
}

/** Returns the parsed lines of the hub's log. */
export function logOf(hub: Pick<HubProcess, 'dataDir'>): StoredEntry[] {
  return fs
    .readFileSync(path.join(hub.dataDir, 'entries.jsonl'), 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as StoredEntry);
}
