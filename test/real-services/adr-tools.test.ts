/** ctx takes turns with Debian's adr-tools and a pinned log4brains in one folder of ADRs. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { git } from '../support/git';
import { removeTempDirs, tempDir, userEnv } from '../support/processes';
import { type Folder, openFolder } from '../support/team';

const LOG4BRAINS = process.env['CTX_LOG4BRAINS'];
/** `log4brains init` runs `log4brains`. */
const PATH = [path.dirname(LOG4BRAINS ?? ''), process.env['PATH']].join(path.delimiter);

describe('other ADR tools (needs adr-tools and log4brains)', function () {
  this.timeout(180_000);
  let shop: Folder;
  const run = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { cwd: shop.cwd, env: { ...shop.env, PATH, VISUAL: 'true' }, encoding: 'utf8' });
  const replace = (record: string) =>
    shop.print('add', 'decision', 'Use a queue', '-m', 'Cron overlaps.', '--replaces', record);
  const find = async (title: string) =>
    (await shop.json<{ entries: { title: string; stage: string; path: string }[] }>('list')).entries.find(
      (entry) => entry.title === title,
    );

  beforeEach(function () {
    if (LOG4BRAINS === undefined) this.skip();
    const home = tempDir();
    shop = openFolder(path.join(home, 'shop'), userEnv(home));
    git(shop, 'init', '-q');
    git(shop, 'commit', '-q', '--allow-empty', '-m', 'Start');
  });
  after(removeTempDirs);

  it('adr-tools lists, links and supersedes what ctx wrote', async () => {
    run('adr', 'init', 'notes/log');
    run('adr', 'new', 'Use cron');
    await replace('ADR-2');
    assert.match(run('adr', 'list'), /notes\/log\/0003-use-a-queue.md/);
    assert.match(run('adr', 'generate', 'toc'), /\[3\. Use a queue\]/);
    assert.match(run('adr', 'generate', 'graph'), /_3 -> _2 \[label="Supersedes"/);
    run('adr', 'new', '-s', '3', 'Use a stream');
    assert.equal((await find('Use a queue'))?.stage, 'obsolete');
    assert.equal((await find('Use a stream'))?.stage, 'current');
  });

  it('log4brains lists what ctx wrote, with its status', async () => {
    const log4brains = (...args: string[]): string => run('log4brains', ...args);
    log4brains('init', '--defaults');
    log4brains('adr', 'new', '--quiet', 'Use cron');
    assert.ok(await find('Use cron'));
    await replace((await find('Use Log4brains to manage the ADRs'))?.path ?? '');
    const list = log4brains('adr', 'list', '--raw');
    assert.match(list, /\d{8}-use-a-queue,accepted,.*Use a queue/i);
    assert.match(list, /use-log4brains-to-manage-the-adrs,superseded/i);
  });
});
