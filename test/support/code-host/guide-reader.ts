/** Types the commands in docs/using/rollout.md into one Bash session, as an operator who isn't on the hub's machine. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { blocksOf, textOf } from '../markdown';
import { CACHED_CODE, CTX, run, type Running, tempDir } from '../processes';

const COMMAND_WAIT_MS = 1_200_000;

/** Returns the code under a heading of the guide. */
export function readGuideCode(heading: string): string {
  const blocks = blocksOf(fs.readFileSync('docs/using/rollout.md', 'utf8'));
  const start = blocks.findIndex((block) => block.type === 'heading' && textOf(block).endsWith(heading));
  const end = blocks.findIndex((block, index) => index > start && block.type === 'heading');
  const code = blocks.slice(start, end).filter(({ type }) => type === 'code');
  assert.ok(start !== -1 && code.length > 0, `the guide has commands under "${heading}"`);
  return code.map(textOf).join('\n');
}

const GIT_CONFIG = `[credential]
helper = store
[user]
name = pat
email = pat@example.org
[maintenance]
auto = false
`;

export class GuideReader {
  readonly home = tempDir('ctx-operator');
  /** The empty folder in which the operator starts. */
  readonly dir = tempDir();
  private readonly shell: Running;
  private count = 0;

  /** @param token the operator's access token for the host at `serverUrl` */
  constructor(serverUrl: string, token: string, variables: Readonly<Record<string, string>>) {
    const { home } = this;
    fs.mkdirSync(path.join(home, 'bin'));
    fs.writeFileSync(path.join(home, 'bin/ctx'), `#!/bin/sh\nexec node '${CTX}' "$@"\n`, { mode: 0o755 });
    fs.writeFileSync(path.join(home, '.gitconfig'), GIT_CONFIG);
    fs.writeFileSync(path.join(home, '.git-credentials'), `${serverUrl.replace('//', `//operator:${token}@`)}\n`);
    const env = {
      ...CACHED_CODE,
      PATH: `${home}/bin:${path.dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
      HOME: home,
      NO_COLOR: '1',
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_TERMINAL_PROMPT: '0',
    };
    this.shell = run(['bash', '--noprofile', '--norc'], { cwd: this.dir, env: { ...env, ...variables } });
  }

  /** Types the guide's variables, with these values in place of its examples. */
  async setVariables(values: Readonly<Record<string, string>>): Promise<void> {
    const replace = (_line: string, name: string, example: string): string => `${name}=${values[name] ?? example}`;
    await this.type(readGuideCode('Prepare your shell').replaceAll(/^(\w+)=(.*)/gm, replace));
  }

  async close(): Promise<void> {
    this.shell.process.stdin?.end();
    await this.shell.finished;
  }

  /**
   * Runs commands, and fails the test if the last one fails or if a loop reports a failure.
   * @returns their output
   */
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
