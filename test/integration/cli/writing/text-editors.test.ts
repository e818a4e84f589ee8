/** Which editor `ctx add --edit` and `ctx edit` open, and what they do with the draft. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { type Finished, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { hasTerminal, onTerminal } from '../../../support/terminal';
import { scriptEditor } from '../../../support/text-editor';

function writeProgram(name: string, script: string): string {
  const file = path.join(tempDir(), name);
  fs.writeFileSync(file, `#!/bin/sh\nfor file; do :; done\n${script}\n`, { mode: 0o755 });
  return file;
}

describe('text editors (needs a POSIX shell)', () => {
  let project: CliProject;
  const run = (env: NodeJS.ProcessEnv, ...args: string[]): Promise<Finished> =>
    runCommand(args, { cwd: project.dir, env: { ...project.env, VISUAL: undefined, EDITOR: undefined, ...env } });

  beforeEach(async function () {
    if (process.platform === 'win32') this.skip();
    project = await newProject('shop');
    succeeded(await project.ctx(['add', 'learning', 'Clocks drift', '-m', 'By a lot.', '--id', 'drift']));
  });
  after(removeTempDirs);

  it("come from EDITOR, then from the user's core.editor, and never from the repository's", async () => {
    const createEditor = (name: string): string => writeProgram(name, `echo From ${name}. >> "$file"`);
    const env = { GIT_CONFIG_GLOBAL: path.join(tempDir(), 'gitconfig') };
    git(project, 'init', '-q');
    git(project, 'config', 'core.editor', createEditor('repository'));
    assert.equal((await run(env, 'edit', 'drift')).code, 64);
    git(project, 'config', '--file', env.GIT_CONFIG_GLOBAL, 'core.editor', `'${createEditor('user')}' -n`);
    succeeded(await run(env, 'edit', 'drift'));
    succeeded(await run({ ...env, EDITOR: createEditor('variable') }, 'edit', 'drift'));
    assert.match(project.read('LEARNINGS.md'), /By a lot\.\nFrom user\.\nFrom variable\.\n$/);
  });

  it('get their option to wait, once', async () => {
    for (const [name, args, expected] of [
      ['code', '-n', '--wait -n'],
      ['subl', '-w', '-w'],
      ['gvim', '', '-f'],
    ] as const) {
      const program = writeProgram(name, 'echo "Got $*" >> "$file"');
      succeeded(await run({ EDITOR: `"${program}" ${args}` }, 'edit', 'drift'));
      assert.ok(project.read('LEARNINGS.md').includes(`Got ${expected} /`), name);
    }
  });

  it("don't inherit ELECTRON_RUN_AS_NODE, which would start an Electron app as Node.js", async () => {
    const editor = scriptEditor('echo "Got [$ELECTRON_RUN_AS_NODE]" >> "$1"');
    succeeded(await run({ ...editor, ELECTRON_RUN_AS_NODE: '1' }, 'edit', 'drift'));
    assert.match(project.read('LEARNINGS.md'), /Got \[\]/);
  });

  it('get the terminal as their input after redirected text, unless input is off (needs script)', async function () {
    if (!hasTerminal) this.skip();
    const note = path.join(tempDir(), 'note.md');
    fs.writeFileSync(note, '# Warm the cache\n\nA rough note.\n');
    const vim = writeProgram('vim', '[ -t 0 ] && echo Polished. >> "$file"');
    const options = { cwd: project.dir, env: { ...project.env, VISUAL: vim } };
    const args = ['add', 'learning', '-', '--edit'];
    assert.equal((await onTerminal([...args, '--no-input'], options, `< "${note}"`)).code, 64);
    succeeded(await onTerminal(args, options, `< "${note}"`));
    assert.match(project.read('LEARNINGS.md'), /A rough note\.[^]*Polished\./);
  });

  it('keep a draft that may still be open', async () => {
    for (const script of ['true', 'exit 1']) {
      const { stderr } = await run(scriptEditor(script), 'edit', 'drift');
      assert.match(stderr, script === 'true' ? /returned immediately.*--wait/ : /exited with 1/);
      assert.match(fs.readFileSync(/Your text is in (.*)\.$/m.exec(stderr)?.[1] ?? '', 'utf8'), /By a lot/);
    }
  });

  it('add a complete draft that was saved unchanged, but not one that was only closed', async () => {
    const args = ['add', 'decision', 'Use UTC', '-m', 'Clocks change.', '--edit'];
    assert.match((await run(scriptEditor('true'), ...args)).stderr, /save the file before you close it/);
    assert.doesNotMatch(project.read('DECISIONS.md'), /Use UTC/);
    succeeded(await run(scriptEditor('touch "$1"'), ...args));
    assert.match(project.read('DECISIONS.md'), /Use UTC\n\n.*\n\nClocks change\.\n$/);
  });
});
