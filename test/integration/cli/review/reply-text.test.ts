/** How a reply's text gets into `ctx reply`, and how the terminal shows it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../../core/client/transport/hub-session';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { hasTerminal, onTerminal } from '../../../support/terminal';

const ANSWER = 'Run these\nin order:\n\n- first\n- second\n\n```sh\nmake stop\n  make rotate\n```';

story("a reply's text", function () {
  this.timeout(120_000);
  let hub: HubProcess;
  let ada: Folder;

  async function readLastReply(): Promise<{ text: string; format?: string }> {
    const { entry } = await ada.json<{ entry: { replies: { text: string; format?: string }[] } }>('show', '1');
    return entry.replies.at(-1) ?? assert.fail();
  }
  const pipe = (stdin: string, ...args: string[]) => runCommand(['reply', '1', ...args], { ...ada, stdin });

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    ada.env['TMPDIR'] = tempDir();
    await ada.print('add', 'decision', 'Rotate keys', '-m', 'The old key expires.', '--id', 'keys', '--share');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('comes whole from a pipe or a file, as Markdown', async () => {
    const longest = `    indented\n${'x'.repeat(10_000)}`.slice(0, 10_000);
    assert.equal((await pipe(`${longest}\n`, '-')).code, 0);
    const { text, format } = await readLastReply();
    assert.deepEqual([text, format], [longest, 'markdown']);

    fs.writeFileSync(path.join(ada.cwd, 'answer.md'), ANSWER.replaceAll('\n', '\r\n'));
    await ada.print('reply', '1', '--file', 'answer.md');
    assert.equal((await readLastReply()).text, ANSWER);
    assert.equal((await ada.run('reply', '1', 'Both', '--file', 'answer.md')).code, 64);
    assert.match((await pipe('\n', '-')).stderr, /empty/);
  });

  it('keeps its lines in a pipe, and has its time', async () => {
    const indented = ANSWER.replaceAll(/^(?=.)/gm, '    ');
    const output = await ada.print('show', '1');
    assert.ok(output.includes(` UTC  ada replied:\n${indented}\n`), output);
  });

  it('is formatted in a terminal, unless it is plain text (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'api')).token });
    await session.reply({ origin: 'shop', type: 'decision', id: 'keys' }, 'Plain\n  - __init__.py');
    await session.close();

    const output = await ada.look('show', '1');
    assert.match(output, /ada replied · \d{4}-\d\d-\d\d \d\d:\d\d · note \d+\n {4}Run these\n {4}in order:\n/);
    assert.match(output, / {4}• first\n {4}• second\n\n.*\n {8}make stop\n {10}make rotate\n/);
    assert.match(output, /\n {4}Plain\n {6}- __init__\.py\n/);
    assert.equal((await readLastReply()).format, undefined);
  });

  it("can't reach the left margin of a terminal, where the writers are (needs a terminal)", async function () {
    if (!hasTerminal) this.skip();
    const fake = 'bob replied · 2030-01-01 09:00 · note 9';
    for (const text of [
      `\`\`\`\n${' '.repeat(74)}${fake}`,
      `x${'\u00A0'.repeat(77)}${fake.replaceAll(' ', '\u00A0')}`,
      `\`\`\`\nx${'\t'.repeat(9)}${fake}`,
      `a\u2028${fake}\u001b[2J\u009b2J\n# ${fake}\n${'['.repeat(9_000)}`,
    ])
      await ada.print('reply', '1', text);

    const output = await ada.look('show', '1');
    const lines = output.slice(output.indexOf('Replies'), output.lastIndexOf('ID ')).split('\n');
    assert.ok(lines.filter((line) => line.includes('2030')).length >= 4);
    for (const line of lines.filter((text) => /\S\s+\S/.test(text))) {
      assert.ok(line.replaceAll('\t', ' '.repeat(8)).length <= 80, line);
      if (/bob|2030/.test(line)) assert.match(line, /^ {4}/);
      assert.doesNotMatch(line, /[\u001b\u009b\u2028]/);
    }
  });

  it("loses a terminal's color codes, with a notice", async () => {
    assert.match((await pipe('It passes:\n\n\u001B[32mok\u001B[0m', '-')).stderr, /Color codes were removed/);
    assert.equal((await readLastReply()).text, 'It passes:\n\nok');
  });

  it('is previewed by its own words in a search and a feed, and by its question if it is long', async () => {
    const bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    await pipe(`> ${'The old key expires. '.repeat(20)}\n\n@bob, **walrus** first?`, '-');
    for (const args of [['search', 'rotate', 'keys'], ['feed']]) {
      const output = await bob.print(...args);
      assert.match(output, /: @bob, walrus first\?$/m);
      assert.doesNotMatch(output, /expires\. The old/);
    }
    await pipe(`${'A line.\n\n'.repeat(30)}@bob, and the heron?`, '-');
    assert.match(await bob.print('feed'), /and the heron\?\n +The whole reply: ctx show 1\n/);
  });

  it('may start with a dash, unless it looks like an option', async () => {
    for (const words of [
      ['-1, too early'],
      ['-1'],
      ['-Very good'],
      ['- one\n- two'],
      ['--force is wrong'],
      ['I', 'vote', '-1'],
    ]) {
      await ada.json('reply', '1', ...words);
      assert.equal((await readLastReply()).text, words.join(' '));
    }
    const { code, stderr } = await ada.run('reply', '1', '--force');
    assert.equal(code, 64);
    assert.match(stderr, / -- /);
    await ada.print('reply', '1', '--', '--force');
    assert.equal((await readLastReply()).text, '--force');
  });

  it("may start with a dash in a flag's note too, which is shared even if there is no flag to clear", async () => {
    assert.match(await ada.print('flag', '1', 'none', 'It stays.'), /no flag to clear, but your note was shared/);
    await ada.print('flag', '1', 'outdated', '- v20');
    assert.match(await ada.print('show', '1'), /It stays\.[^]*- v20/);
    assert.equal((await ada.run('flag', '1', 'outdated', '--force')).code, 64);
  });

  it('is written in the editor if none is given (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    const writeInEditor = (editor: string) =>
      onTerminal(['reply', '1'], { ...ada, env: { ...ada.env, VISUAL: editor } });
    assert.match((await writeInEditor('cp answer.md')).stdout, /Replied to #1/);
    assert.equal((await readLastReply()).text, ANSWER);
    assert.match((await writeInEditor('touch')).stdout, /empty. Nothing was sent/);
  });

  it('is kept in a file while the hub is offline, if it has several lines', async () => {
    await hub.stop();
    const { code, stderr } = await pipe(ANSWER, '-');
    assert.equal(code, 69);
    const file = /run: ctx reply 1 --file ["']?([^"'\n]+)/.exec(stderr)?.[1] ?? assert.fail(stderr);
    assert.equal(fs.readFileSync(file, 'utf8'), ANSWER);
  });
});
