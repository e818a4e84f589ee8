/** Sets up one project with a remote, and a clone for each of two users. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { clone, commit, git } from './git';
import type { HubProcess } from './hub-process';
import { tempDir } from './processes';
import { type CliProject, connect, newProject, projectAt, succeeded } from './projects';

export interface ListedEntry {
  readonly id: string;
  readonly title: string;
  readonly source: string;
  readonly origin?: string;
  readonly standing: string;
  readonly sequence?: number;
  readonly shared_as?: readonly number[];
  readonly share_state?: string;
  readonly newer_version?: {
    sequence: number;
    client: string;
    standing: string;
    content: string;
    reverted_to?: string;
  };
}

export async function output(project: CliProject, ...args: string[]): Promise<string> {
  const { stdout, stderr } = succeeded(await project.ctx(args));
  return stdout + stderr;
}

export const json = async <T>(project: CliProject, ...args: string[]): Promise<T> =>
  JSON.parse(succeeded(await project.ctx([...args, '--json'])).stdout) as T;

/**
 * Ada has shared the decision "Payment timeout" and pushed it, and Bob has cloned that.
 * @param home a home folder for both users, so that one editor can open both clones
 */
export async function createTwoClones(hub: HubProcess, name: string, home?: string) {
  const ada = projectAt((await newProject(name)).dir, home);
  const remote = projectAt(path.join(tempDir(), name));
  git(ada, 'init', '-q');
  git(ada, 'init', '-q', '--bare', remote.dir);
  git(ada, 'remote', 'add', 'origin', remote.dir);
  await connect(ada, hub, ['--client', `ada@${name}`]);
  await output(ada, 'add', 'decision', 'Payment timeout', '-m', 'Give up after thirty seconds.', '--share');
  commit(ada);
  git(ada, 'push', '-qu', 'origin', 'main');
  const bob = clone(remote, home === undefined ? {} : { home });
  await connect(bob, hub, ['--client', `bob@${name}`]);

  const find = async (project: CliProject, title: string, ...command: string[]): Promise<ListedEntry | undefined> =>
    (await json<{ entries: ListedEntry[] }>(project, ...command)).entries.find(
      (entry) => entry.title === title && (entry.origin ?? name) === name,
    );
  /** Returns an entry's state, after checking that `status`, `list`, `search` and `show` agree on it. */
  const stateOf = async (project: CliProject, title = 'Payment timeout'): Promise<string> => {
    const { states } = await json<{ states: ListedEntry[] }>(project, 'status');
    const state = states.find((entry) => entry.title === title)?.share_state ?? 'shared';
    const listed = await find(project, title, 'list', '--project', name);
    assert.ok(listed, `"${title}" is listed`);
    const { entry: shown } = await json<{ entry: ListedEntry }>(project, 'show', `${name}/${listed.id}`);
    const found = await find(project, title, 'search', title, '--project', name);
    assert.ok(found, `"${title}" is found`);
    for (const entry of [listed, shown, found]) assert.equal(entry.share_state ?? 'shared', state);
    return state;
  };
  const id = (await find(ada, 'Payment timeout', 'list', '--local'))?.id ?? '';
  return { ada, bob, remote, id, stateOf, find };
}
