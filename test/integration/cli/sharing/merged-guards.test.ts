/** `ctx share --merged` shares only what is merged, undoes no correction, and doesn't pass while a private text is out. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { json, output } from '../../../support/two-clones';
import { formatAdr } from '../../../support/upstream';

const FILE = 'LEARNINGS.md';
const PRIVATE = '---\nprivate: true\n---\n';
const SHALLOW = ['--depth', '1'];

describe('the guards of "ctx share --merged" (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;
  /** Shares as a user. */
  let ada: CliProject;
  /** Stands for the code host's copy. */
  let main: CliProject;
  let token: string;

  const readNewest = (): string => logOf(hub).at(-1)?.content ?? '';
  /** Commits at a time relative to now, so that no test has to wait. */
  function commitAt(project: CliProject, minutes: number): void {
    const date = new Date(Date.now() + minutes * 60_000).toISOString();
    commit({ dir: project.dir, env: { ...project.env, GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date } });
  }
  async function runJob(words: string[] = [], ...flags: string[]): Promise<Finished> {
    const job = clone(main, { words });
    succeeded(await job.ctx(['join', token]));
    return job.ctx(['share', '--merged', ...flags]);
  }
  /** Commits Ada's files to the code host's copy. */
  function push(): void {
    commitAt(ada, -20);
    main = clone(ada);
  }

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub({ args: ['--no-rate-limit'] });
  });
  after(async () => {
    if (hasGit) await hub.stop();
    removeTempDirs();
  });
  beforeEach(async () => {
    const name = `shop${++count}`;
    ada = await newProject(name);
    git(ada, 'init', '-q');
    await connect(ada, hub, ['--client', `ada@${name}`]);
    ({ line: token } = await json<{ line: string }>(
      ada,
      'hub',
      'invite',
      '--repository',
      name,
      '--data-dir',
      hub.dataDir,
    ));
  });

  it('refuses a feature branch before it sends anything, except for a dry run', async () => {
    push();
    git(main, 'switch', '-qc', 'idea');
    await output(main, 'add', 'decision', 'Rewrite in Rust', '-m', 'Only an idea.');
    commit(main);
    git(main, 'switch', '-q', 'main');

    const length = logOf(hub).length;
    const { code, stderr } = await runJob(['-b', 'idea']);
    assert.equal(code, 78);
    assert.match(stderr, /isn't on the default branch, main/);
    const preview = succeeded(await runJob(['-b', 'idea'], '--dry-run'));
    assert.match(preview.stdout, /Rewrite in Rust/);
    assert.match(preview.stderr, /isn't on the default branch/);
    assert.equal(logOf(hub).length, length);
  });

  it('shares new and edited entries from a shallow clone of the default branch', async () => {
    await output(ada, 'add', 'learning', 'Pool size', '-m', 'Use 500 connections.', '--share');
    push();
    await output(main, 'add', 'decision', 'Use a queue', '-m', 'It is faster.');
    for (const [from, to] of [
      ['500', '400'],
      ['400', '300'],
    ] as const) {
      edit(main, FILE, from, to);
      commitAt(main, 1);
      succeeded(await runJob(SHALLOW));
      assert.match(logOf(hub).findLast(({ type }) => type === 'learning')?.content ?? '', new RegExp(to));
    }
    assert.equal(logOf(hub).findLast(({ type }) => type === 'decision')?.meta?.draft, undefined);
  });

  it("replaces a teammate's correction only with a text that was written after it", async () => {
    await output(ada, 'add', 'learning', 'Pool size', '-m', 'Use 500 connections per host.', '--share');
    push();
    edit(main, FILE, 'per host', 'per server');
    commitAt(main, -10);
    edit(ada, FILE, '500', '50');
    await output(ada, 'share', '--changed');

    // Neither other code, nor another entry in the same file, nor a formatter makes the text newer.
    await output(main, 'add', 'learning', 'Retry twice', '-m', 'Once is too few.', '--id', 'retry');
    edit(main, FILE, 'connections per', 'connections\nper');
    commitAt(main, 1);
    writeFiles(main, { 'app.js': 'start();\n' });
    commitAt(main, 2);
    for (const words of [[], SHALLOW, ['--depth', '2']]) {
      const { stderr } = succeeded(await runJob(words));
      assert.match(stderr, /Skipping 1 entry/);
      assert.equal(stderr.includes('git fetch --unshallow'), words.length > 0, stderr);
      assert.match(logOf(hub).findLast(({ content }) => content.includes('Pool'))?.content ?? '', /Use 50 /);
    }

    edit(main, FILE, '500', '80');
    commitAt(main, 3);
    succeeded(await runJob(['--depth', '2']));
    assert.match(readNewest(), /Use 80 /);
  });

  it('keeps the correction of an entry that was deleted before it, or an ADR that was edited before it', async () => {
    writeFiles(ada, { 'docs/adr/0001-queue.md': `${formatAdr('Use a queue')}\nIt has 500 slots.\n` });
    await output(ada, 'add', 'decision', 'Pool size', '-m', 'Use 500 connections.', '--id', 'pool', '--share');
    await output(ada, 'share', 'ADR-1');
    push();
    writeFiles(main, {
      '.context/DECISIONS.md': '# Decisions\n',
      'docs/adr/0001-queue.md': `${formatAdr('Use a queue')}\nIt has 500 places.\n`,
    });
    commitAt(main, -10);
    edit(ada, 'DECISIONS.md', '500', '50');
    edit(ada, '../docs/adr/0001-queue.md', '500', '50');
    await output(ada, 'share', '--changed');

    await output(main, 'add', 'decision', 'Retry twice', '-m', 'Once is too few.', '--id', 'retry');
    commitAt(main, 1);
    assert.match(succeeded(await runJob()).stdout, /^Shared 1 entry$/m);

    edit(main, '../docs/adr/0001-queue.md', '500', '80');
    commitAt(main, 2);
    succeeded(await runJob());
    assert.match(readNewest(), /80 places/);
  });

  it('keeps the correction of an ADR whose file is only renamed, or whose history is squashed', async () => {
    writeFiles(ada, { 'docs/adr/0001-queue.md': `${formatAdr('Use a queue')}\nIt has 500 slots.\n` });
    await output(ada, 'share', 'ADR-1');
    push();
    edit(ada, '../docs/adr/0001-queue.md', '500', '50');
    await output(ada, 'share', '--changed');

    let file = 'docs/adr/0001-queue.md';
    for (const [index, newFile] of ['docs/adr/0001-job-queue.md', 'docs/adr/0002-job-queue.md'].entries()) {
      git(main, 'mv', file, newFile);
      file = newFile;
      commitAt(main, index + 1);
      assert.match(succeeded(await runJob()).stderr, /Skipping 1 entry/);
      assert.match(readNewest(), /50 slots/);
    }
    git(main, 'checkout', '-q', '--orphan', 'squashed');
    commitAt(main, 3);
    git(main, 'branch', '-M', 'main');
    assert.match(succeeded(await runJob()).stderr, /lacks the history/);
    assert.match(readNewest(), /50 slots/);

    edit(main, `../${file}`, '500', '80');
    commitAt(main, 4);
    succeeded(await runJob());
    assert.match(readNewest(), /80 slots/);
  });

  it('keeps the correction of an imported entry until its own part of the source changes', async () => {
    const formatSource = (size: number, days: number): string =>
      `# Agents\n\n## Code\n\n- Always limit an upload to ${size} MB\n- Always keep the logs for ${days} days\n`;
    writeFiles(ada, { 'AGENTS.md': formatSource(500, 7) });
    await output(ada, 'import', '--yes', 'AGENTS.md');
    const { entries } = await json<{ entries: { id: string }[] }>(ada, 'list', '--local');
    await output(ada, 'share', ...entries.flatMap(({ id }) => ['--id', id]));
    push();
    edit(ada, 'CONVENTIONS.md', '500', '50');
    await output(ada, 'share', '--changed');
    const readLimit = () => logOf(hub).findLast(({ content }) => content.includes('upload'))?.content ?? '';

    writeFiles(main, { 'AGENTS.md': formatSource(500, 9) });
    commitAt(main, 1);
    for (const words of [SHALLOW, []]) {
      succeeded(await runJob(words));
      assert.match(readLimit(), /50 MB/);
    }
    writeFiles(main, { 'AGENTS.md': formatSource(80, 9) });
    commitAt(main, 2);
    succeeded(await runJob());
    assert.match(readLimit(), /80 MB/);
  });

  it("fails while readers have a private file's text, and passes once its commands have hidden that", async () => {
    const files = {
      'docs/adr/0001-berlin.md': formatAdr('Close Berlin'),
      'docs/adr/0002-rome.md': formatAdr('Close Rome'),
      'notes/0001-oslo.md': formatAdr('Close Oslo'),
      '.context/entries/decisions/pay.md': '## [2026-01-02] Cut the pay <!-- ctx:id=pay -->\n\nBy a tenth.\n',
      '.context/rules/names.md': '# Never say Falcon\n',
    };
    writeFiles(ada, files);
    await output(ada, 'import', '--yes', 'notes/0001-oslo.md');
    await output(ada, 'share', '--id', 'ADR-2', '--id', 'docs/adr/0001-berlin.md');
    push();
    succeeded(await runJob());
    const reader = await newProject(`web${count}`);
    await connect(reader, hub);
    const listTitles = async (): Promise<string[]> => {
      await output(reader, 'sync');
      const args = ['list', '--all', '--project', `shop${count}`];
      return (await json<{ entries: { title: string }[] }>(reader, ...args)).entries.map(({ title }) => title);
    };
    assert.equal((await listTitles()).length, 5);

    // One file becomes private by its folder, and the others by a mark.
    for (const [file, text] of Object.entries(files)) writeFiles(main, { [file]: PRIVATE + text });
    fs.rmSync(path.join(main.dir, 'docs/adr/0002-rome.md'));
    writeFiles(main, { 'docs/adr/private/0002-rome.md': formatAdr('Close Rome') });
    await output(main, 'add', 'task', 'Rotate the key');
    commit(main);
    const { code, stdout, stderr } = await runJob();
    assert.equal(code, 65, stderr);
    assert.match(stdout, /^Shared 1 entry$/m, stderr);
    assert.equal((await runJob(SHALLOW)).code, 65);
    // A runner may keep its checkout, which then has the versions from before they were hidden.
    const keptJob = clone(main);
    succeeded(await keptJob.ctx(['join', token]));
    assert.equal((await keptJob.ctx(['share', '--merged'])).code, 65);

    for (const [, name = ''] of stderr.matchAll(/ctx hub hide (\S+)/g))
      await output(ada, 'hub', 'hide', name, '--data-dir', hub.dataDir);
    assert.deepEqual(await listTitles(), ['Rotate the key'], stderr);
    succeeded(await runJob());
    succeeded(await keptJob.ctx(['share', '--merged']));
    assert.deepEqual(await listTitles(), ['Rotate the key']);
  });
});
