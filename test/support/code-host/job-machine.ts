/** A fresh machine for one CI job. After the job, checks that no token was logged, passed as an argument or stored. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findGit } from '../../../core/machine/git/process';
import { git } from '../git';
import { CACHED_CODE, run, tempDir } from '../processes';
import type { FakeHost, FakeRepository } from './fake-host';

export interface JobResult {
  readonly code: number | null;
  readonly log: string;
}

export class JobMachine {
  readonly dir = tempDir('ctx-runner');
  readonly workspace: string;
  private readonly env: NodeJS.ProcessEnv;
  private log = '';

  constructor(
    private readonly host: FakeHost,
    private readonly repository: FakeRepository,
  ) {
    this.workspace = path.join(this.dir, path.basename(repository.name));
    const [home = '', tmp = '', bin = ''] = ['home', 'tmp', 'bin'].map((name) => path.join(this.dir, name));
    for (const folder of [home, tmp, bin]) fs.mkdirSync(folder);
    const recorder = `#!/bin/sh\necho "$*" >> '${this.dir}/git-arguments'\nexec '${findGit() ?? ''}' "$@"\n`;
    fs.writeFileSync(path.join(bin, 'git'), recorder, { mode: 0o755 });
    const PATH = [bin, path.dirname(process.execPath), process.env['PATH']].join(path.delimiter);
    this.env = { ...CACHED_CODE, ...host.gitEnv, PATH, HOME: home, TMPDIR: tmp };
  }

  /** Makes a shallow clone of one commit, as both hosts do by default. */
  checkOut(revision: string): void {
    fs.mkdirSync(this.workspace);
    git(this.workspace, 'init', '--quiet', '--template=');
    git(this.workspace, 'fetch', '--quiet', '--depth=1', `file://${this.repository.dir}`, revision);
    git(this.workspace, 'checkout', '--quiet', 'FETCH_HEAD');
  }

  runScript(script: string, env: Readonly<Record<string, string>>): Promise<number | null> {
    return this.run(['bash', '--noprofile', '--norc', '-eo', 'pipefail', '-c', script], env);
  }

  async run(command: readonly string[], env: Readonly<Record<string, string>>): Promise<number | null> {
    const running = run(command, { cwd: this.workspace, env: { ...this.env, ...env } });
    running.process.stdin?.end();
    const { code, stdout, stderr } = await running.finished;
    this.log += stdout + stderr;
    return code;
  }

  finish(code: number | null, secrets: Readonly<Record<string, string>>): JobResult {
    const files = fs.readdirSync(this.dir, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const contents = files.map((file) => fs.readFileSync(path.join(file.parentPath, file.name), 'latin1'));
    const everything = [this.log, ...contents].join('\n');
    const { host } = this;
    const tokens = [...host.tokens.keys(), ...host.idTokenGrants.keys(), ...host.idTokens, ...Object.values(secrets)];
    for (const secret of tokens.filter((value) => value !== ''))
      assert.ok(!everything.includes(secret.trim()), 'a token was logged, passed as an argument or stored');
    assert.doesNotMatch(everything, /Authorization: Basic|ctx_(?:cli|mac)_[0-9a-f]{16}_/);
    // Hub tokens are stored encrypted, so also look for the folders that hold them and their key.
    const leftovers = files.filter(({ parentPath }) => /\/(?:\.ctx|\.context\/hub|ctx-job-)/.test(parentPath));
    assert.deepEqual(leftovers, []);
    return { code, log: this.log };
  }
}
