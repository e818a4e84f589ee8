/** Input past a limit is refused before it is read whole, whether it is in a file or comes from a pipe. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { MAX_CONTENT_BYTES } from '../../../../core/base/limits';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ctx, removeTempDirs, start } from '../../../support/processes';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const ENTRY_LIMIT = /larger than 1048576 bytes, the limit for an entry/;
/** Node.js can't read a file of this size whole, so a command that tries fails with another message. */
const HUGE_BYTES = 3 * 1024 ** 3;

describe('oversized input (needs Git and POSIX devices)', () => {
  let hub: HubProcess;
  let shop: Folder;

  before(async function () {
    if (process.platform === 'win32') this.skip();
    hub = await startHub();
    shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    fs.writeFileSync(path.join(shop.cwd, 'huge.md'), '# Huge\n\n');
    fs.truncateSync(path.join(shop.cwd, 'huge.md'), HUGE_BYTES);
  });
  after(async () => {
    if (process.platform !== 'win32') await hub.stop();
    removeTempDirs();
  });

  /** Pipes in twice as much as the largest limit, which is also more than a string can hold. */
  const runWithPipe = (args: readonly string[]) =>
    ctx(args, { cwd: shop.cwd, env: shop.env, wrap: ['sh', '-c', 'yes | head -c 600000000 | "$@"', 'sh'] });

  for (const [command, limit] of [
    ['add learning --file', ENTRY_LIMIT],
    ['add learning --json-file', ENTRY_LIMIT],
    ['reply 1 --file', /10000 characters, the limit for a reply/],
    ['review --questions --answers', /larger than 16 MiB/],
    ['hub link --from', /larger than 32 MiB/],
  ] as const) {
    it(`is refused by ${command}`, async () => {
      for (const source of ['huge.md', '-', '/dev/stdin']) {
        const { code, stderr } = await runWithPipe([...command.split(' '), source]);
        assert.match(stderr, limit, source);
        assert.notEqual(code, 0);
      }
    });
  }

  for (const [command, limit] of [
    ['add learning -', ENTRY_LIMIT],
    ['share learning -', ENTRY_LIMIT],
    ['share --from huge.md', /larger than 256 MiB/],
    ['import huge.md', /limit of 1048576/],
    ['import /dev/stdin', /not a regular file/],
    ['join -', /larger than 1 MiB/],
    ['connection register --token-file -', /larger than 1 MiB/],
    ['hub status --addr 127.0.0.1:1 --token-file -', /larger than 1 MiB/],
    ['agent --hook', /larger than 32 MiB/],
  ] as const) {
    it(`is refused by ${command}`, async () => {
      assert.match((await runWithPipe(command.split(' '))).stderr, limit);
    });
  }

  it("is left to Git's line merge by the merge driver", async () => {
    fs.writeFileSync(path.join(shop.cwd, 'long-lines.md'), `${'word '.repeat(200)}\n`.repeat(17 * 1024));
    for (const name of ['ours.md', 'base.md']) fs.writeFileSync(path.join(shop.cwd, name), '# Decisions\n');
    const { code, stderr } = await shop.run('merge-file', 'ours.md', 'base.md', 'long-lines.md', 'DECISIONS.md');
    assert.match(stderr, /merged line by line, because a version is larger than 16 MiB/);
    assert.equal(code, 0);
    assert.ok(fs.statSync(path.join(shop.cwd, 'ours.md')).size > 16 * 1024 ** 2);
  });

  it('is refused as an audit log, which may have any number of lines', async () => {
    await shop.print('hub', 'backup', '../backup', '--data-dir', hub.dataDir);
    const { stderr } = await shop.run('hub', 'restore', '../backup', '--data-dir', '../new', '--audit-file', 'huge.md');
    assert.match(stderr, /A line of .*huge\.md is larger than 64 MiB/);
  });

  it('is refused before it is parsed, by the size of its text and not of its encoding', async () => {
    const body = 'word '.repeat(MAX_CONTENT_BYTES / 4);
    fs.writeFileSync(path.join(shop.cwd, 'long.md'), `# Long\n\n${body}`);
    fs.writeFileSync(path.join(shop.cwd, 'long.json'), JSON.stringify({ title: 'Long', body }));
    assert.match((await shop.run('add', 'learning', '--file', 'long.md')).stderr, ENTRY_LIMIT);
    assert.match((await shop.run('add', 'learning', '--json-file', 'long.json')).stderr, ENTRY_LIMIT);

    const wideText = `\uFEFF# Wide\n\n${'word '.repeat(MAX_CONTENT_BYTES / 9)}`;
    fs.writeFileSync(path.join(shop.cwd, 'wide.md'), wideText, 'utf16le');
    await shop.print('add', 'learning', '--file', 'wide.md');
  });

  it('stops reading a pipe that stays open after Ctrl-C', async () => {
    const running = start(['share', 'learning', '-'], { cwd: shop.cwd, env: shop.env });
    // This is more than a pipe holds, so the write ends only once the command is reading.
    await new Promise((resolve) => void running.process.stdin?.write('word '.repeat(200_000), resolve));
    running.process.kill('SIGINT');
    const { code, signal } = await running.finished;
    assert.ok(code === 130 || signal === 'SIGINT');
  });
});
