/** Shares the documents that people bring, from files, pipes and editors, and reads them in a second clone. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { CTX, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { runCommand } from '../../../support/run-command';
import { scriptEditor } from '../../../support/text-editor';
import { createTwoClones, json, output } from '../../../support/two-clones';

interface Shown {
  readonly title: string;
  readonly content: string;
  readonly stage: string;
}

describe('a document that people bring', () => {
  let hub: HubProcess;
  let ada: CliProject;
  let bob: CliProject;

  const show = async (project: CliProject, id: string): Promise<Shown> =>
    (await json<{ entry: Shown }>(project, 'show', id)).entry;

  async function edit(project: CliProject, script: string, ...args: string[]): Promise<string> {
    const env = { ...project.env, ...scriptEditor(script) };
    const { stdout, stderr } = succeeded(await runCommand(args, { cwd: project.dir, env }));
    return stdout + stderr;
  }

  before(async () => {
    hub = await startHub();
    ({ ada, bob } = await createTwoClones(hub, 'shop'));
  });

  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('reaches readers at the stage that it states, unless an option overrides that', async () => {
    const text = '**Date:** 2026-07-05\n\n## Status\n\nRejected\n\n## Context\n\nCarts exceed a cookie.';
    writeFiles(ada, { 'carts.md': `# Keep carts in cookies\n\n${text}` });
    const add = (...args: string[]): Promise<string> => output(ada, 'add', 'decision', ...args, '--share');
    assert.match(await add('--file', 'carts.md', '--id', 'file'), /this decision is retired.*ctx edit file/);
    await add('Keep carts in forms', '-m', text, '--id', 'message');
    await add('Keep carts in Redis', '--file', 'carts.md', '--status', 'Proposed', '--id', 'option');
    assert.equal((await show(bob, 'file')).stage, 'obsolete');
    assert.equal((await show(bob, 'message')).stage, 'obsolete');
    await add('Keep carts in files', '-m', text.replace('Rejected', 'Pending'), '--id', 'short');
    writeFiles(ada, { 'open.md': `# Keep carts in memory\n\n${text.replace('Rejected', 'Pending')}` });
    await add('--file', 'open.md', '--id', 'pending');
    for (const id of ['short', 'pending']) assert.equal((await show(bob, id)).stage, 'proposed');
    const overridden = await show(bob, 'option');
    assert.equal(overridden.stage, 'proposed');
    assert.doesNotMatch(overridden.content, /Rejected/);
  });

  it("takes its file's name as a title, and otherwise gives advice that works", async () => {
    const text = '---\ntags: [linux]\n---\nThe job found no tools:\n\n```sh\necho $PATH\n';
    writeFiles(ada, { 'Cron has a short PATH.md': text, 'note.md': text.replace('```sh\n', '') });
    const said = await output(ada, 'add', 'learning', '--file', 'Cron has a short PATH.md');
    assert.match(said, /Added learning.*: Cron has a short PATH \([^]*The title is its file's name.*ctx edit /);
    const { code, stderr } = await ada.ctx(['add', 'learning', '--file', 'note.md']);
    assert.equal(code, 65);
    assert.match(stderr, /ctx add learning "…" --file note\.md/);
    await output(ada, 'add', 'learning', 'Cron finds no tools', '--file', 'note.md');
  });

  it('keeps the targets of its links and images, and names those that readers lack', async () => {
    const outside = path.join(tempDir(), 'private.png');
    fs.writeFileSync(outside, 'private');
    const shot = path.join(path.dirname(outside), 'shot.png').replaceAll(path.sep, '/');
    fs.writeFileSync(shot, 'shot');
    const outsideLink = path.relative(path.join(ada.dir, 'jobs'), outside).replaceAll(path.sep, '/');
    const links = `[Setup](README.md#locks) ![Chart](img/a.png) [Root](carts.md) ![Gone](gone.png) ![Own](${outsideLink}) ![Shot](${shot})`;
    writeFiles(ada, {
      'README.md': 'Shop',
      'carts.md': 'Carts',
      'jobs/README.md': 'Jobs',
      'jobs/img/a.png': 'chart',
      'jobs/locks.md': `# Jobs take a lock\n\n${links}\n\n## Decision\n\nLock first.`,
    });
    const said = await output(ada, 'add', 'learning', '--file', 'jobs/locks.md', '--id', 'locks', '--share');
    for (const text of [
      /gone\.png wasn't found/,
      /private\.png is outside/,
      /shot\.png is outside/,
      /from the code host/,
    ])
      assert.match(said, text);
    const { content } = await show(bob, 'locks');
    assert.match(
      content,
      /\[Setup\]\(\/jobs\/README\.md#locks\) !\[Chart\]\(\/jobs\/img\/a\.png\) \[Root\]\(carts\.md\)/,
    );
    assert.equal(fs.existsSync(path.join(ada.dir, '.context/images')), false);

    const project = await newProject('records');
    fs.cpSync(path.join(ada.dir, 'jobs'), path.join(project.dir, 'jobs'), { recursive: true });
    await output(project, 'add', 'decision', '--file', 'jobs/locks.md', '--adr-folder', 'docs/adr');
    const record = fs.readFileSync(path.join(project.dir, 'docs/adr/0001-jobs-take-a-lock.md'), 'utf8');
    assert.match(record, /\[Setup\]\(\.\.\/\.\.\/jobs\/README\.md#locks\)/);
  });

  for (const layout of ['one file per type', 'one file per entry']) {
    it(`keeps what was pasted into the editor, with ${layout} (needs a POSIX shell)`, async () => {
      const id = layout.replaceAll(' ', '-');
      if (layout.endsWith('entry')) await output(ada, 'init', '--one-file-per-entry');
      const paste = (bytes: string, text: string): string =>
        `d=$(dirname "$1"); echo ${bytes} > "$d/image.png"; echo unused > "$d/image-1.png"; printf '${text}\\n\\n![](image.png)\\n' >> "$1"`;
      const add = ['add', 'learning', `Heap ${id}`, '--edit', '--id', id, '--share'];
      assert.match(await edit(ada, paste(`first-${id}`, 'It grows.'), ...add), /from the code host/);
      await edit(ada, paste(`second-${id}`, '\\nIt shrinks.'), 'edit', id, '--share');
      commit(ada);
      git(ada, 'push', '-q');
      git(bob, 'pull', '-q');

      const links = [...(await show(bob, id)).content.matchAll(/!\[\]\(\/(\.context\/images\/[^)]+)\)/g)];
      const images = links.map(([, file = '']) => file);
      assert.deepEqual(
        images.map((file) => fs.readFileSync(path.join(bob.dir, file), 'utf8')),
        [`first-${id}\n`, `second-${id}\n`],
      );
      assert.ok(fs.readdirSync(path.join(ada.dir, '.context/images')).every((name) => !name.startsWith('image-1-')));

      // An image of an earlier version remains too.
      await edit(ada, `grep -vF '${images[0]}' "$1" > "$1.new"; mv "$1.new" "$1"`, 'edit', id, '--share');
      const retraction = await json<{ images: string[] }>(ada, 'retract', id);
      assert.deepEqual(retraction.images.toSorted(), images.toSorted());
    });
  }

  it('copies a pasted file only once its entry is saved, also on a second attempt (needs a POSIX shell)', async () => {
    const project = await newProject('refused');
    const script = `echo a > "$(dirname "$1")/image.png"; printf '# \\n\\n![](image.png)\\n' > "$1"`;
    const env = { ...project.env, ...scriptEditor(script), TMPDIR: tempDir() };
    const { code, stderr } = await runCommand(['add', 'learning', '--edit'], { cwd: project.dir, env });
    assert.equal(code, 65);
    const listImages = (): string[] => fs.readdirSync(path.join(project.dir, '.context/images'));
    assert.deepEqual(listImages(), []);

    const [, draft = ''] = /--edit --file (\S+)/.exec(stderr) ?? [];
    await edit(
      project,
      `sed '1s/.*/# Heap/' "$1" > "$1.new"; mv "$1.new" "$1"`,
      'add',
      'learning',
      '--edit',
      '--file',
      draft,
    );
    assert.equal(listImages().length, 1);
    assert.ok(project.read('LEARNINGS.md').includes(`(/.context/images/${listImages().join()})`));
  });

  it('is decoded from a pipe', async () => {
    const text = '# Größe\n\nGroße Pakete müssen \u001B[1;31m\u001B[38:5:196mgeteilt\u001B[0m werden.\n';
    const inputs = {
      utf8: Buffer.from(text),
      utf16: Buffer.from(`\uFEFF${text}`, 'utf16le'),
    };
    for (const [id, input] of Object.entries(inputs)) {
      const args = [CTX, 'add', 'learning', '-', '--id', id];
      const { status, stderr } = spawnSync(process.execPath, args, { cwd: ada.dir, env: ada.env, input });
      assert.equal(status, 0, String(stderr));
      assert.match(String(stderr), /warning: Color codes were removed/);
      assert.equal((await show(ada, id)).content, 'Größe\n\nGroße Pakete müssen geteilt werden.');
    }
  });

  it("is rejected from a pipe if its encoding isn't declared", () => {
    const before = ada.read('LEARNINGS.md');
    const windows1251 = Buffer.from('cff0e8e2e5f20a0addf2ee20f2e5f1f22e0a', 'hex');
    for (const input of [windows1251, Buffer.from('Привет\n\nЭто тест.\n', 'utf16le')]) {
      const args = [CTX, 'add', 'learning', '-'];
      const { status, stderr } = spawnSync(process.execPath, args, { cwd: ada.dir, env: ada.env, input });
      assert.equal(status, 65);
      assert.match(String(stderr), /Save it as UTF-8/);
    }
    assert.equal(ada.read('LEARNINGS.md'), before);
  });

  it('reports color codes in an option, and in text that is published as it is', async () => {
    const colored = 'The \u001B[31mledger\u001B[0m test';
    for (const args of [[colored], ['Run it twice', '-m', colored]])
      assert.match(await output(ada, 'add', 'task', ...args), /Color codes were removed/);
    assert.match(await output(ada, 'add', 'learning', 'Tests race', '--lesson', colored), /Color codes were removed/);
    assert.match(await output(ada, 'share', 'task', colored), /warning: The text has color codes/);
    assert.doesNotMatch(await output(ada, 'add', 'task', 'Run it once'), /warning/);
  });

  it('reports color codes that are pasted into an editor', async () => {
    const paste = (word: string): string => String.raw`printf '\nIt was \033[31m${word}\033[0m.\n' >> "$1"`;
    assert.match(
      await edit(ada, paste('red'), 'add', 'learning', 'Logs', '--id', 'logs', '--edit'),
      /Color codes were/,
    );
    assert.match(await edit(ada, paste('late'), 'edit', 'logs'), /Color codes were removed/);
    assert.equal((await show(ada, 'logs')).content.endsWith('It was red.\n\nIt was late.'), true);
    assert.doesNotMatch(await edit(ada, 'echo More. >> "$1"', 'edit', 'logs'), /Color codes/);
  });

  it('reports color codes to the agent that has sent them', async () => {
    const agent = await startAgent(ada);
    try {
      const entry = { type: 'learning', title: 'Builds', body: 'It was \u001B[31mslow\u001B[0m.', share: false };
      const added = await agent.call('add_team_entry', entry);
      assert.match(added, /Color codes were removed/);
      const [, id = ''] = / as ([\w-]+)\./.exec(added) ?? [];
      const correction = { id, old_text: 'slow', new_text: '\u001B[32mfast\u001B[0m' };
      assert.match(await agent.call('update_team_entry', correction), /Color codes were removed/);
      assert.equal((await show(ada, id)).content, 'Builds\n\nIt was fast.');
    } finally {
      await agent.close();
    }
  });

  it('says that it has left piped text unread, if the entry has no other text (needs a POSIX shell)', () => {
    const run = (script: string): string => {
      const args = ['-c', `exec 2>&1; ${script}`, 'sh', process.execPath, CTX, 'add', 'task'];
      return spawnSync('sh', args, { cwd: ada.dir, env: ada.env, encoding: 'utf8' }).stdout;
    };
    writeFiles(ada, { 'steps.txt': 'Drain first.\n' });
    assert.match(run('cat steps.txt | "$@" Restart'), /Standard input wasn't read.*"--file -"[^]*Added task/);
    assert.match(run('{ "$@" Reload; cat; } < steps.txt'), /Standard input wasn't read[^]*Drain first/);
    for (const script of ['cat steps.txt | "$@" Stop -m Now', '"$@" Start < /dev/null'])
      assert.match(run(script), /^Added task/);
  });

  it('loses no piped text to "-m -" without a warning', async () => {
    assert.match(await output(ada, 'add', 'convention', 'Put the unit in the name', '-m', '-'), /"--file -"/);
    const { code, stderr } = await ada.ctx(['add', 'learning', 'Units matter', '--lesson', '-']);
    assert.deepEqual([code, stderr.includes('"--file -"')], [65, true]);
  });
});
