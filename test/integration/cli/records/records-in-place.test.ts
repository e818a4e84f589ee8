/** A repository's ADRs are read where they are, and each of them appears once. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../../../../core/machine/files/platform';
import { commit, git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, start, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { createRepository, formatAdr, writeFiles } from '../../../support/record-repository';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder } from '../../../support/team';

type Listed = Readonly<Record<'label' | 'title' | 'stage' | 'source' | 'file', string>> & {
  readonly authors: string[];
};

const toLine = ({ label, title, stage, source }: Listed): string => `${label} ${title}: ${stage} ${source}`;
const read = async (folder: Folder, ...args: string[]): Promise<string[]> =>
  (await folder.json<{ entries: Listed[] }>(...args)).entries.map(toLine).sort();
const show = async (folder: Folder, name: string): Promise<Listed> =>
  (await folder.json<{ entry: Listed }>('show', name)).entry;
const enter = ({ cwd, env }: Folder, folder: string): Folder => openFolder(path.join(cwd, folder), env);

const QUEUE = 'docs/adr/0007-queue.md';
const REST = 'docs/adr/0008-rest.md';
const FILES = { [QUEUE]: formatAdr('7. Use a queue'), 'src/jobs.ts': '// See ADR-7.\n' };
const MODULES = {
  'pay/docs/adr/0003-cents.md': formatAdr('3. Use cents'),
  'ship/docs/adr/0003-bikes.md': formatAdr('3. Use bikes'),
};

describe('decision records in place', () => {
  after(removeTempDirs);

  it('finds a record by any usual spelling and by its path, but not by a bare number', async () => {
    const shop = createRepository(FILES);
    const labels = [
      'ADR-7',
      'adr 0007',
      'ADR#7',
      'ADR_007',
      'adr7',
      'ADR\u00a07',
      '(ADR‑7)',
      'shop/ADR-7',
      'Shop/adr #7',
    ];
    const paths = [
      QUEUE,
      `../${QUEUE}`,
      `shop/${QUEUE}`,
      QUEUE.replaceAll('/', '\\'),
      '0007-queue.md',
      path.join(shop.cwd, QUEUE),
    ];
    for (const name of [...labels, ...paths])
      assert.equal((await show(enter(shop, 'src'), name)).title, 'Use a queue', name);
    for (const name of ['7', '#7', 'RFC-7', 'web/ADR-7', 'queue.md'])
      assert.equal((await shop.run('show', name)).code, 65, name);
    await shop.print('init');
    await shop.print('add', 'decision', 'Use cron', '--id', 'adr-7', '-m', 'It is simple.');
    assert.equal((await show(shop, 'adr-7')).title, 'Use cron');
  });

  it('shows every change immediately, and answers the same without a usable cache', async () => {
    const shop = createRepository({ ...FILES, '.gitignore': '*.tmp\n', 'a/b/c/d/e/x.tmp': '' });
    const deep = 'a/b/c/d/e/adr/0001-deep.md';
    const steps: readonly (readonly [() => unknown, string])[] = [
      [() => undefined, 'a queue'],
      [() => writeFiles(shop, { [QUEUE]: formatAdr('7. Use a stack') }), 'a stack'],
      [() => writeFiles(shop, { [deep]: formatAdr('1. Use depth') }), 'depth,a stack'],
      [() => writeFiles(shop, { '.gitignore': 'a/\n' }), 'a stack'],
      [() => git(shop, 'add', '-f', deep), 'depth,a stack'],
      [() => fs.rmSync(path.join(shop.cwd, QUEUE)), 'depth'],
    ];
    for (const [change, titles] of steps) {
      change();
      const args = ['list', '--json'];
      const { stdout } = succeeded(await start(args, shop).finished);
      assert.equal(stdout.match(/(?<="title": ?"Use )[^"]+/g)?.join(), titles);
      // Nothing is saved if the parent of the ctx folder is missing.
      const env = { ...shop.env, CTX_HOME: path.join(tempDir(), 'missing/ctx') };
      assert.equal(await openFolder(shop.cwd, env).print(...args), stdout);
    }
    const index = ctxHome(shop.env, 'index');
    for (const name of fs.readdirSync(index)) fs.truncateSync(path.join(index, name), 20);
    assert.match(succeeded(await start(['list'], shop).finished).stdout, /Use depth/);
  });

  it("takes the author from the commit that added the record, also after it's amended", async () => {
    const shop = createRepository(FILES);
    assert.deepEqual((await show(shop, 'ADR-7')).authors, ['ada']);
    git(shop, 'commit', '-q', '--amend', '--no-edit', '--author', 'bob <bob@example.org>');
    assert.deepEqual((await show(shop, 'ADR-7')).authors, ['bob']);
  });

  it('searches many records together with the entries in .context', async () => {
    const numbers = Array.from({ length: 60 }, (_, index) => index + 10);
    const shop = createRepository(
      Object.fromEntries(
        numbers.map((number) => [`adr/00${number}-x.md`, formatAdr(number === 55 ? 'Keep zebras' : 'Keep goats')]),
      ),
    );
    await shop.print('init');
    await shop.print('add', 'learning', 'Zebras bite', '-m', 'Wear gloves.');
    assert.deepEqual(await read(shop, 'search', 'zebras'), [
      'ADR-55 Keep zebras: current record',
      'undefined Zebras bite: current local',
    ]);
  });

  it('finds an exact title and a successor among many better matches, in place and from the hub', async () => {
    const rivals = Array.from({ length: 90 }, (_, index): [string, string] => [
      `docs/adr/0${index + 100}-x.md`,
      formatAdr(`Job queue ${index} feeds a job queue`, 'Accepted', 'The job queue is a job queue.'),
    ]);
    const hub = await startHub();
    try {
      const shop = createRepository({
        ...Object.fromEntries(rivals),
        'docs/adr/0001-old.md': formatAdr('Job queue', 'Rejected', 'It costs too much. '.repeat(200)),
        [QUEUE]: formatAdr('Zebra queue', 'Superseded by [ADR-8](0008-rest.md)'),
        [REST]: formatAdr('Use REST', 'Accepted', `No queue. ${'It is simple. '.repeat(200)}`),
      });
      succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${shop.cwd}`, '--branch', 'main', '--yes'));
      for (const folder of [shop, await joinTeam(hub, 'bob')]) {
        const search = async (query: string) => {
          const { entries, weak } = await folder.json<{ entries: Listed[]; weak?: true }>(
            'search',
            query,
            '--limit',
            '2',
          );
          return { labels: entries.map(({ label }) => label), weak };
        };
        const { labels, weak } = await search('job queue');
        assert.deepEqual([labels[0], weak], ['ADR-1', undefined]);
        assert.deepEqual((await search('queue zebra')).labels, ['ADR-8', 'ADR-7']);
        assert.equal((await search('kubernetes ingress certificate queue')).weak, true);
      }
    } finally {
      await hub.stop();
    }
  });

  it("names the records that it can't read, and keeps its exit codes without records", async () => {
    const shop = createRepository({
      ...FILES,
      [REST]: formatAdr('8. Use REST', '<<<<<<< a\nAccepted\n=======\nRejected\n>>>>>>> b'),
    });
    for (const args of [['list'], ['search', 'queue']])
      assert.match(succeeded(await shop.run(...args)).stderr, /0008-rest\.md.*conflict/);
    fs.rmSync(path.join(shop.cwd, QUEUE));
    assert.match((await shop.run('show', 'ADR-8')).stderr, /0008-rest\.md.*conflict/);
    fs.rmSync(path.join(shop.cwd, REST));
    for (const args of [['list'], ['review', '--diff'], ['show', 'ADR-7']])
      assert.equal((await shop.run(...args)).code, 78);
  });

  it('lets a path, the nearest folder or the change decide between records with one number', async () => {
    const shop = createRepository(MODULES);
    const { code, stderr } = await shop.run('show', 'ADR-3');
    assert.deepEqual([code, stderr.match(/\S+\.md/g)], [64, Object.keys(MODULES)]);
    assert.equal((await show(enter(shop, 'ship/src'), 'ADR-3')).title, 'Use bikes');
    const changes: readonly (readonly [Record<string, string>, string])[] = [
      [{ 'pay/a.ts': '// ADR-3' }, 'cents'],
      [{ 'pay/a.ts': '// ADR-3, in\n// ship/docs/adr' }, 'bikes'],
      [{ 'a.ts': '// ADR-3 (0003-cents.md)' }, 'cents'],
      [{ 'a.ts': '// ADR-3', 'till/adr/0003-paper.md': formatAdr('3. Use paper') }, ''],
      [{ 'a.ts': '// ADR-3' }, 'ambiguous'],
    ];
    for (const [files, expected] of changes) {
      git(shop, 'clean', '-qfd');
      writeFiles(shop, files);
      const review = succeeded(await shop.run('review', '--diff', '--markdown'));
      assert.equal((review.stdout + review.stderr).match(/(?<=ADR-3: Use )\w+|ambiguous/g)?.join() ?? '', expected);
    }
    assert.match(await shop.print('why', 'a.ts'), /^pay\/docs[^]*ambiguous[^]*^ship\/docs/m);
  });

  it('leaves a record that was never shared out of chores, and lets its imported copy stand for it', async () => {
    const shop = createRepository({
      ...FILES,
      [QUEUE]: `${formatAdr('7. Use a queue').replace('2025', '2015')}\n## Applies To\n\n- \`src/jobs.ts\`\n`,
    });
    await shop.print('init');
    for (const args of [['list', '--local'], ['review'], ['review', '--questions']])
      assert.deepEqual(await read(shop, ...args), []);
    writeFiles(shop, { 'src/jobs.ts': 'export {};\n' });
    assert.match(await shop.print('why', 'src/jobs.ts'), /^ADR-7 [^]*About this file/);
    const stdin = JSON.stringify({ session_id: 'one', hook_event_name: 'Stop' });
    assert.equal((await runCommand(['agent', '--hook', '--stop'], { cwd: shop.cwd, env: shop.env, stdin })).stdout, '');
    await shop.print('import', 'docs/adr', '--yes');
    assert.deepEqual(await read(shop, 'list'), ['ADR-7 Use a queue: current local']);
    assert.equal((await show(shop, 'ADR-7')).source, 'local');
  });

  story('in a mirrored project', () => {
    let hub: HubProcess;
    let shop: ReturnType<typeof createRepository>;
    let fork: Folder;
    const mirror = async (...args: string[]) => succeeded(await hubCommand(hub.dataDir, 'mirror', ...args));
    const expectEverywhere = async (folder: Folder, expected: readonly string[]): Promise<void> => {
      for (const args of [['list'], ['search', 'slow']]) assert.deepEqual(await read(folder, ...args), expected);
      assert.equal(toLine(await show(folder, 'ADR-7')), expected[0]);
      assert.equal((await read(folder, 'why', 'src/jobs.ts')).length, 1);
    };

    before(async () => {
      hub = await startHub();
      shop = createRepository(FILES, (await joinTeam(hub, 'ada')).env);
      fork = enter(await joinTeam(hub, 'bob'), 'fork');
      git(shop, 'clone', '-q', '.', fork.cwd);
      await shop.print('init', '--share');
      commit(shop);
      await mirror(`file://${shop.cwd}`, '--branch', 'main', '--yes');
    });
    after(() => hub.stop());

    it("shows the hub's entry for a record, also in an unconnected clone with another name", async () => {
      for (const folder of [shop, fork]) await expectEverywhere(folder, ['ADR-7 Use a queue: current hub']);
      for (const name of ['1', 'shop/ADR-7', `shop/${QUEUE}`])
        for (const folder of [shop, fork, enter(fork, '..')])
          assert.equal((await show(folder, name)).title, 'Use a queue');
      assert.equal((await show(fork, 'ADR-7')).file, path.join(fork.cwd, QUEUE));
      await fork.print('sync');
      await shop.print('flag', 'ADR-7', 'outdated', 'We have no jobs');
      assert.equal(git(fork, 'status', '--porcelain', '--ignored'), '');
    });

    it("shows a branch's edit and its new record, but lets neither change what counts", async () => {
      git(shop, 'switch', '-qc', 'old');
      writeFiles(shop, { [QUEUE]: formatAdr('7. Use a stack'), [REST]: formatAdr('8. Use REST') });
      await expectEverywhere(shop, ['ADR-7 Use a stack: current hub', 'ADR-8 Use REST: draft record']);
      writeFiles(shop, { [QUEUE]: formatAdr('7. Use a queue', 'Rejected') });
      await expectEverywhere(shop, ['ADR-7 Use a queue: current hub', 'ADR-8 Use REST: draft record']);
      fs.rmSync(path.join(shop.cwd, REST));
    });

    it('retires a record on an old branch too, but not in a fork', async () => {
      git(shop, 'switch', '-q', 'main');
      commit(shop);
      await mirror('--now');
      git(shop, 'switch', '-q', 'old');
      await expectEverywhere(shop, ['ADR-7 Use a queue: obsolete hub']);
      await expectEverywhere(fork, ['ADR-7 Use a queue: current record']);
    });

    it("doesn't call a review clean if the cache can't be read", async () => {
      const received = ctxHome(shop.env, 'received');
      for (const name of fs.readdirSync(received).filter((file) => file.endsWith('.db'))) {
        fs.rmSync(path.join(received, name));
        fs.mkdirSync(path.join(received, name));
      }
      const { stderr } = await shop.run('review', '--diff');
      assert.match(stderr, /review is incomplete/);
      assert.doesNotMatch(stderr, /No entries need review/);
    });
  });
});
