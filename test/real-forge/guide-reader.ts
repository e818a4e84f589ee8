/** Types the commands in docs/rollout.md into one Bash session, as an operator who isn't on the hub's machine. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { blocksOf, textOf } from '../support/markdown';
import { CTX, run, type Running, tempDir } from '../support/processes';
import { GIT_IDENTITY } from './forge-repository';
import type { GiteaServer } from './gitea-server';
import { createCleanEnv } from './programs';

const COMMAND_WAIT_MS = 1_200_000;

/** Returns the code under a heading of the guide. */
export function readGuideCode(heading: string): string {
  const blocks = blocksOf(fs.readFileSync('docs/rollout.md', 'utf8'));
  const start = blocks.findIndex((block) => block.type === 'heading' && textOf(block).endsWith(heading));
  const end = blocks.findIndex((block, index) => index > start && block.type === 'heading');
  const code = blocks.slice(start, end).filter(({ type }) => type === 'code');
  assert.ok(start !== -1 && code.length > 0, `the guide has commands under "${heading}"`);
  return code.map(textOf).join('\n');
}

export class GuideReader {
  private readonly shell: Running;
  private count = 0;

  constructor(gitea: GiteaServer) {
    const home = tempDir('ctx-operator');
    fs.mkdirSync(path.join(home, 'bin'));
    fs.writeFileSync(path.join(home, 'bin/ctx'), `#!/bin/sh\nexec node '${CTX}' "$@"\n`, { mode: 0o755 });
    fs.writeFileSync(path.join(home, '.gitconfig'), '[credential]\nhelper = store\n');
    fs.writeFileSync(
      path.join(home, '.git-credentials'),
      `${gitea.url.replace('//', `//operator:${gitea.tokens.operator}@`)}\n`,
    );
    const env = createCleanEnv(home);
    this.shell = run(['bash', '--noprofile', '--norc'], {
      cwd: tempDir(),
      env: { ...env, ...GIT_IDENTITY, PATH: `${home}/bin:${env['PATH'] ?? ''}`, GITEA_TOKEN: gitea.tokens.operator },
    });
  }

  /** Runs commands, and fails the test if the last one fails or if a loop reports a failure. @returns their output */
  async type(commands: string): Promise<string> {
    const start = this.shell.stdout().length;
    const marker = `end-of-input-${++this.count}`;
    this.shell.process.stdin?.write(`{\n${commands}\n} < /dev/null 2>&1\necho "${marker} $?"\n`);
    const [, code] = await this.shell.says(new RegExp(`${marker} (\\d+)\n`), COMMAND_WAIT_MS);
    const output = this.shell.stdout().slice(start);
    assert.ok(code === '0' && !output.includes('FAILED'), output);
    return output;
  }

  follow(heading: string): Promise<string> {
    return this.type(readGuideCode(heading));
  }
}
