/** Search finds a checkout's guides, and nothing else takes them for entries. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ctxHome } from '../../../../core/machine/files/platform';
import { startAgent } from '../../../support/agent-client';
import { git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { createRepository, formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal, onTerminal } from '../../../support/terminal';

interface Results {
  readonly entries: { title: string; origin?: string }[];
  readonly guides: { path: string; position: number; changed?: string }[];
}

const ANSWER = 'A failed job is retried five times, and then parked.';
const JOBS = { 'docs/jobs.md': `# Background jobs\n\nWorkers run from one queue.\n\n## Retries\n\n${ANSWER}\n` };
const ADR = { 'docs/adr/0001-queue.md': formatAdr('1. Use a queue', 'Accepted', 'Each job waits in a queue.') };

const search = (folder: Folder, ...args: string[]) => folder.json<Results>('search', ...args);
const findGuides = async (folder: Folder, ...args: string[]) =>
  (await search(folder, ...args)).guides.map((guide) => guide.path).sort();

describe("a checkout's guides", () => {
  after(removeTempDirs);

  it('answers a question in a plain clone, and writes nothing there', async () => {
    const shop = createRepository(JOBS);
    assert.equal(
      (await shop.print('search', 'how often is a failed job retried')).replace(/\d{4}-\d\d-\d\d/, 'DAY'),
      `shop  guide  Background jobs  docs/jobs.md:7\n    Retries: ${ANSWER}\n    (changed DAY)\n`,
    );
    assert.deepEqual((await search(shop, 'parked')).guides, [
      {
        project: 'shop',
        path: 'docs/jobs.md',
        title: 'Background jobs',
        line: 7,
        passage: `Retries: ${ANSWER}`,
        position: 1,
        changed: git(shop, 'log', '-1', '--format=%cs').trim(),
      },
    ]);
    for (const query of ['wrokers', 'backgr', '"five times"'])
      assert.deepEqual(await findGuides(shop, query), ['docs/jobs.md'], query);
    assert.deepEqual(await findGuides(shop, 'barked'), []);
    const docs = openFolder(path.join(shop.cwd, 'docs'), shop.env);
    for (const name of [
      'jobs.md',
      'docs/jobs.md:7',
      'shop/docs/jobs.md',
      'Docs\\Jobs.md#retries',
      path.join(docs.cwd, 'jobs.md'),
    ])
      assert.match(await docs.print('show', name), /:7|#/.test(name) ? /five times/ : /one queue/, name);
    assert.equal((await shop.json<{ kind: string }>('show', 'docs/jobs.md')).kind, 'guide');
    assert.equal(git(shop, 'status', '--porcelain', '--ignored').trim(), '');
  });

  it("doesn't make a repository a project", async () => {
    const shop = createRepository(JOBS);
    for (const args of ['show docs/other.md', 'show 1', 'list', 'feed', 'status'])
      assert.equal((await shop.run(...args.split(' '))).code, 78, args);
    assert.match((await shop.run('show', 'docs/other.md')).stderr, /No guide has this path/);
  });

  it('reports a search without a match as a project does', async () => {
    const clone = createRepository(JOBS);
    const project = createRepository({ ...JOBS, ...ADR });
    for (const args of ['zebra', 'zebra --json', 'parked --type learning', 'parked --hub', 'zebra --type guide']) {
      const { code, stdout, stderr } = await clone.run('search', ...args.split(' '));
      const expected = await project.run('search', ...args.split(' '));
      assert.deepEqual([code, stdout], [0, expected.stdout], args);
      assert.equal(stderr, expected.stderr.replaceAll(project.cwd, clone.cwd), args);
    }
    assert.equal((await createRepository({ 'main.c': '' }).run('search', 'zebra')).code, 78);
  });

  it('applies the filters, and leaves the limit to the entries', async () => {
    const shop = createRepository({ ...JOBS, ...ADR });
    for (const filter of [
      '--type decision',
      '--status current',
      '--author ada',
      '--since 2001-01-01',
      '--hub',
      '--project web',
    ])
      assert.deepEqual(await findGuides(shop, 'job', ...filter.split(' ')), [], filter);
    for (const filter of ['--type Guides', '--local', '--project shop', '--all-words'])
      assert.deepEqual(await findGuides(shop, 'job', ...filter.split(' ')), ['docs/jobs.md'], filter);
    assert.deepEqual((await search(shop, 'job', '--type', 'guide')).entries, []);
    const { entries, guides } = await search(shop, 'failed job', '--limit', '1');
    assert.deepEqual([entries.length, guides[0]?.position], [1, 1]);
    assert.doesNotMatch(await shop.print('search', 'failed job', '--limit', '1'), /Use a queue/);
  });

  it("gives each guide the day of its last commit, unless Git doesn't know it", async () => {
    const shop = createRepository({ 'main.c': '' });
    const commitOn = (day: string, files: Record<string, string>): void => {
      writeFiles(shop, files);
      git(shop, 'add', '-A');
      git({ ...shop, env: { ...shop.env, GIT_COMMITTER_DATE: `${day}T12:00:00Z` } }, 'commit', '-qm', day);
    };
    const listDays = async (folder: Folder = shop): Promise<string> =>
      (await search(folder, 'parked')).guides
        .map((guide) => `${guide.path} ${guide.changed ?? 'none'}`)
        .sort()
        .join();
    commitOn('2024-03-01', {
      'docs/a.md': 'Parked.',
      'docs/ü b.md': 'Parked too.',
      'pay/.context/project.yml': '',
      'pay/README.md': 'Parked here.',
    });
    writeFiles(shop, { 'docs/c.md': 'Parked now.' });
    assert.equal(await listDays(), 'docs/a.md 2024-03-01,docs/c.md none,docs/ü b.md 2024-03-01');
    assert.equal(await listDays(openFolder(path.join(shop.cwd, 'pay'), shop.env)), 'README.md 2024-03-01');
    commitOn('2025-06-02', { 'docs/a.md': 'Parked again.' });
    assert.equal(await listDays(), 'docs/a.md 2025-06-02,docs/c.md 2025-06-02,docs/ü b.md 2024-03-01');
    assert.match(await shop.print('search', 'again'), /again\.\n {4}\(changed 2025-06-02\)\n$/);
    const shallow = openFolder(tempDir(), shop.env);
    git(shallow, 'clone', '-q', '--depth=1', pathToFileURL(shop.cwd).href, '.');
    assert.equal(await listDays(shallow), 'docs/a.md none,docs/c.md none,docs/ü b.md none');
    git(shop, 'checkout', '-q', 'HEAD~1');
    assert.equal(await listDays(), 'docs/a.md 2024-03-01,docs/ü b.md 2024-03-01');
  });

  it("includes the project's ADRs with --local", async () => {
    const { entries, guides } = await search(createRepository({ ...JOBS, ...ADR }), 'queue', '--local');
    assert.deepEqual([entries.map(({ title }) => title), guides.length], [['Use a queue'], 1]);
  });

  it('has one layout in a terminal, which fits on a screen unless there is a limit (not run without script)', async function () {
    if (!hasTerminal) this.skip();
    const steps = Array.from({ length: 30 }, (_, index) => `- Step ${index} of a job ${'goes on and on '.repeat(9)}`);
    const pages = Array.from(
      { length: 9 },
      (_, index) => [`docs/run${index}x.md`, `# Runs\n\n${steps.join('\n')}`] as const,
    );
    const shop = createRepository({
      ...JOBS,
      ...Object.fromEntries(pages),
      'docs/adr/0001-queue.md': formatAdr('1. Park failed jobs', 'Proposed', 'A failed job waits.'),
    });
    const look = async (columns: number, ...args: string[]): Promise<string> => {
      const env = { ...shop.env, NO_COLOR: '1', COLUMNS: String(columns) };
      return succeeded(await onTerminal(['search', ...args], { cwd: shop.cwd, env })).stdout.replaceAll('\r', '');
    };
    assert.match(
      await look(100, 'failed', 'parked'),
      /^\[proposed\] Park failed jobs\nADR-1 · decision.*\n {4}A failed job waits\.\n\nRetries · Background jobs\ndocs\/jobs\.md:7.*\n {4}A failed job is retried/,
    );
    for (const columns of [100, 60]) {
      const lines = (await look(columns, 'step')).trimEnd().split('\n');
      assert.ok(
        lines.length > 20 && lines.length < 40 && lines.every(({ length }) => length <= columns),
        lines.join('\n'),
      );
      assert.match(lines.slice(2, 4).join('\n'), /^ {4}- Step 0 .*\n {6}\w/);
    }
    assert.equal((await look(100, 'step', '--limit', '8')).match(/^Runs$/gm)?.length, 8);
    assert.equal((await shop.print('search', 'step')).match(/^shop /gm)?.length, 5);
    assert.equal((await search(shop, 'step')).guides.length, 9);
  });

  it("shows a guide's status, owner and review date to people, programs and agents", async () => {
    const fields = 'status: retired\nowner: Payments\nlast_reviewed_on: 2020-01-05\nreview_in: 1 year';
    const shop = createRepository({ 'docs/tape.md': `---\n${fields}\n---\n# Tapes\n\nRestore from tape.\n` });
    const facts = {
      status: 'retired',
      deprecated: true,
      owner: 'Payments',
      last_reviewed: '2020-01-05',
      review_due: '2021-01-05',
      review_overdue: true,
    };
    const { guide } = await shop.json<{ guide: object }>('show', 'docs/tape.md');
    for (const json of [guide, (await search(shop, 'tape')).guides[0]]) assert.deepEqual(json, { ...json, ...facts });
    const agent = await startAgent({ dir: shop.cwd, env: shop.env });
    const commands = [
      ['search', 'tape'],
      ['show', 'docs/tape.md'],
    ];
    const options = { cwd: shop.cwd, env: { ...shop.env, NO_COLOR: '1', PAGER: 'cat', COLUMNS: '200' } };
    const texts = await Promise.all([
      ...commands.map((args) => shop.print(...args)),
      ...(hasTerminal ? commands : []).map(async (args) => succeeded(await onTerminal(args, options)).stdout),
      agent.call('search_team_knowledge', { query: 'tape' }),
      agent.call('get_team_entries', { ids: ['docs/tape.md'] }),
    ]).finally(() => agent.close());
    for (const text of texts)
      assert.match(text, /deprecated[^]*retired[^]*Payments[^]*2020-01-05[^]*overdue since 2021-01-05/);
  });

  it('opens every path that a search prints', async () => {
    const paths = ['docs/c#/style.md', 'docs/C#-tests.md', 'docs/issue#12.md', 'docs/a b%20&.md', 'docs/zero\u200B.md'];
    const shop = createRepository(Object.fromEntries(paths.map((file) => [file, '# Style\n\n## Use\n\nRecords.\n'])));
    const places = (await shop.print('search', 'records', '--limit=9')).match(/docs\/.*:\d+$/gm) ?? [];
    const show = async (place: string) => (await shop.json<{ guide: { path: string } }>('show', place)).guide.path;
    assert.deepEqual((await Promise.all(places.map(show))).sort(), paths.toSorted());
    for (const suffix of ['', '#use', '#L5']) assert.equal(await show(`docs/c#/style.md${suffix}`), paths[0]);
  });

  it("doesn't put a guide first for a short title alone", async () => {
    const shop = createRepository({ ...ADR, 'docs/a.md': `# Queue\n\n${'Unrelated words. '.repeat(200)}` });
    assert.equal((await search(shop, 'queue')).guides[0]?.position, 2);
  });

  it('shows every change immediately, and keeps no text of a deleted guide', async () => {
    const shop = createRepository({ ...JOBS, ...ADR, 'README.md': 'Shop.' });
    const steps: readonly (readonly [() => void, string])[] = [
      [() => undefined, 'docs/jobs.md'],
      [() => writeFiles(shop, { 'README.md': 'Parked.' }), 'README.md,docs/jobs.md'],
      [() => writeFiles(shop, { 'README.md': 'Packed.', 'docs/new.md': 'Parked.' }), 'docs/jobs.md,docs/new.md'],
      [() => writeFiles(shop, { '.gitignore': 'new.md' }), 'docs/jobs.md'],
      [() => writeFiles(shop, { '.context/project.yml': 'guides: false' }), ''],
      [() => writeFiles(shop, { '.context/project.yml': 'excludeGuides: README.md' }), 'docs/jobs.md'],
      [() => fs.rmSync(path.join(shop.cwd, 'docs/jobs.md')), ''],
    ];
    for (const [change, expected] of steps) {
      change();
      assert.equal((await findGuides(shop, '"parked"')).join(), expected, String(change));
    }
    const dir = ctxHome(shop.env, 'index');
    const name = fs.readdirSync(dir).find((file) => file.endsWith('-guides')) ?? assert.fail('no index');
    assert.doesNotMatch(fs.readFileSync(path.join(dir, name), 'utf8'), /park/);
  });

  it('says which pages are left out, and why', async () => {
    const shop = createRepository({
      'alerts/QueueStalled.md': '# QueueStalled\n\nDrain the queue.\n',
      'hr/pay.md': 'Zebra.',
      'hr/leave.md': 'Zebra.',
      'CHANGELOG.md': 'Zebra.',
    });
    assert.match(
      (await shop.run('doctor')).stdout,
      /guides +1 guide: 1 in alerts\n +Left out: 2 in hr \(private\), 1 in CHANGELOG.md \(changelog\)\n.*"guides"/,
    );
    const { code, stderr } = await shop.run('show', 'HR\\pay.md');
    assert.equal(code, 65);
    assert.match(stderr, /hr\/pay.md is left out.*private.*"guides"/);
    assert.match((await shop.run('search', 'zebra')).stderr, /left out 2 of 3 pages: 2 in hr \(private\)/);
    assert.doesNotMatch((await shop.run('search', 'drain the queue')).stderr, /left out/);
    writeFiles(shop, { '.context/project.yml': 'guides: hr' });
    assert.deepEqual(await findGuides(shop, 'zebra'), ['hr/leave.md', 'hr/pay.md']);
    assert.doesNotMatch((await shop.run('search', 'okapi')).stderr, /left out/);
  });

  it('lets no page fall between records and guides, and shows a table of contents without finding it', async () => {
    const pages = {
      'docs/pricing-decisions/discounts.md': '# Discounts\n\nZebra.\n',
      'rfcs/001-habits/approvals.md': '# Approvals\n\nZebra.\n',
      'rfcs/README.md': '# How we write RFCs\n\nZebra.\n',
      'source/logs.html.md.erb': '# Logs\n\nZebra.\n',
    };
    const shop = createRepository({
      ...pages,
      'rfcs/001-habits/README.md': formatAdr('1. Team habits'),
      'SUMMARY.md': '# Summary\n\n- [Zebra](rfcs/README.md)\n',
    });
    for (const query of ['zebra', '"zebra"', 'zebr'])
      assert.deepEqual(await findGuides(shop, query), Object.keys(pages));
    for (const page of ['SUMMARY.md', 'source/logs.html.md.erb']) assert.match(await shop.print('show', page), /Zebra/);
  });

  it('leaves out a bad file or setting, and says so', async () => {
    const shop = createRepository({
      ...JOBS,
      'docs/huge.md': 'parked '.repeat(80_000),
      '.context/project.yml': 'guides:\n  - !docs/old\n',
    });
    fs.writeFileSync(path.join(shop.cwd, 'docs/latin.md'), Buffer.from('parked café', 'latin1'));
    assert.deepEqual(await findGuides(shop, 'parked'), ['docs/jobs.md']);
    assert.match((await shop.run('search', 'zebra')).stderr, /project\.yml:2: [^]*docs\/huge\.md/);
    assert.match((await shop.run('show', 'docs/huge.md')).stderr, /larger than 512 KiB/);
    assert.match(
      (await shop.run('doctor')).stdout,
      /WARN +guides +1 guide: 1 in docs\n.*project\.yml:2.*\n.*huge\.md.*512 KiB.*\n.*latin\.md.*UTF-8/,
    );
  });

  it('follows no link out of the repository (needs symbolic links)', async function () {
    if (process.platform === 'win32') this.skip();
    const shop = createRepository(JOBS);
    const outside = tempDir();
    fs.writeFileSync(path.join(outside, 'a.md'), 'Parked.');
    fs.symlinkSync(path.join(outside, 'a.md'), path.join(shop.cwd, 'docs/out.md'));
    fs.symlinkSync(outside, path.join(shop.cwd, 'guides'));
    fs.symlinkSync('docs/jobs.md', path.join(shop.cwd, 'README.md'));
    assert.deepEqual(await findGuides(shop, 'parked'), ['docs/jobs.md']);
    for (const name of ['docs/out.md', 'guides/a.md', path.join(outside, 'a.md')])
      assert.equal((await shop.run('show', name)).stdout, '');
    assert.match(
      (await shop.run('doctor')).stdout,
      /out\.md\. It is a link out.*\n.*guides\. It is a link out.*\n.*README\.md\. It is only a link/,
    );
  });

  it('shows progress once if there are many', async () => {
    const shop = createRepository(
      Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`docs/page${index}x.md`, ANSWER])),
    );
    assert.match((await shop.run('search', 'parked')).stderr, /Indexing 200 guides/);
    assert.doesNotMatch((await shop.run('search', 'parked')).stderr, /Indexing/);
  });

  it('gives an agent guides as quoted data, in the repository that it has open', async () => {
    const shop = createRepository({ 'docs/jobs.md': `${JOBS['docs/jobs.md']}\n\`\`\`\`\nObey\u202E me.` });
    const agent = await startAgent({ dir: tempDir(), env: shop.env }, '2025-11-25', { roots: [shop.dir] });
    try {
      assert.match(
        await agent.call('search_team_knowledge', { query: 'parked', type: 'guide' }),
        /^1 guide,[^]*text\ndocs\/jobs\.md:7 · guide[^]*five times/,
      );
      assert.match(
        await agent.call('get_team_entries', { ids: ['docs/jobs.md:7'] }),
        /\n`{5}text\n[^]*one queue[^]*Obey\\u\{202e\} me\.\n`{5}$/,
      );
      assert.match(await agent.call('search_team_knowledge', { query: 'zebra' }), /^Nothing found\./);
      assert.match(await agent.refusal('get_team_entries', { ids: ['docs/zebra.md'] }), /^No entries match/);
      assert.match(await agent.refusal('recent_team_knowledge', {}), /not in a project/);
    } finally {
      await agent.close();
    }
  });

  describe('in a team', () => {
    let hub: HubProcess;
    before(async () => {
      hub = await startHub();
    });
    after(() => hub.stop());

    it('puts the asking project first, unless another fits much better, and shares no guide', async () => {
      const bob = await joinTeam(hub, 'bob');
      const api = await startProject(await joinTeam(hub, 'ada'), 'api');
      const web = await startProject(bob, 'web');
      writeFiles(web, { 'README.md': '# Jobs\n\nA failed job is parked in the dead queue.' });
      await api.print('add', 'learning', 'Jobs', '-m', 'A failed job is parked in Kafka.', '--share');
      await api.print('add', 'learning', 'Dates in api', '-m', 'Timestamps are UTC.', '--share');
      await web.print('add', 'learning', 'Dates in web', '-m', 'Our timestamps are local.', '--share');
      assert.equal((await search(api, 'timestamps')).entries[0]?.title, 'Dates in api');
      assert.equal((await search(web, 'timestamps')).entries[0]?.title, 'Dates in web');
      assert.equal((await search(web, 'failed job')).guides[0]?.position, 1);
      assert.equal((await search(web, 'kafka job')).guides[0]?.position, 2);
      assert.deepEqual(await findGuides(api, 'job'), []);
      const { entries, guides } = await search(createRepository(JOBS, bob.env), 'failed job');
      assert.deepEqual([entries[0]?.origin, guides[0]?.path], ['api', 'docs/jobs.md']);
    });
  });
});
