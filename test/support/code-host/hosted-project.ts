/** A developer's clone of a repository on the stand-in host. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../git';
import type { HubProcess } from '../hub-process';
import { tempDir } from '../processes';
import { type CliProject, projectAt, succeeded } from '../projects';
import { writeFiles } from '../rule-project';
import { runCommand } from '../run-command';
import type { FakeHost, FakeRepository } from './fake-host';
import type { JobResult } from './job-machine';

export interface HostedProject extends CliProject {
  readonly repository: FakeRepository;
  /** Writes files, commits everything and pushes the current branch. */
  readonly push: (files?: Readonly<Record<string, string>>) => void;
  /** Switches to a branch, at the commit that `from` has on the host. */
  readonly switchTo: (branch: string, from?: string) => void;
}

export function createHostedProject(host: FakeHost, name: string, home?: string): HostedProject {
  const repository = host.createRepository(`acme/${name}`);
  const dir = path.join(tempDir(), name);
  fs.mkdirSync(dir);
  const local = projectAt(dir, home);
  const env = { ...local.env, ...host.gitEnv, no_proxy: '127.0.0.1' };
  git(local, 'init', '-q', '--template=');
  return {
    ...local,
    repository,
    ctx: (args) => runCommand(args, { cwd: dir, env }),
    push(files = {}) {
      writeFiles(local, files);
      commit(local);
      git(local, 'push', '-qf', repository.dir, 'HEAD');
    },
    switchTo(branch, from = branch) {
      git(local, 'fetch', '-q', repository.dir, from);
      git(local, 'checkout', '-qB', branch, 'FETCH_HEAD');
    },
  };
}

export const formatSqlRule = (title: string, severity = 'error'): Record<string, string> => ({
  '.context/rules/timestamptz.md': `---\nglobs: '**/*.sql'\nforbid: '\\bTIMESTAMP\\b'\nseverity: ${severity}\n---\n# ${title}\n`,
});

/** Creates a hub token for a CI job. */
export async function createCiToken(hub: HubProcess, project: CliProject, ...args: readonly string[]): Promise<string> {
  const { stdout } = succeeded(await project.ctx(['hub', 'invite', ...args, '--data-dir', hub.dataDir, '--json']));
  return (JSON.parse(stdout) as { line: string }).line;
}

export function assertJob({ code, log }: JobResult, expectedCode: number, pattern = /(?:)/): void {
  assert.equal(code, expectedCode, log);
  assert.match(log, pattern);
}
