/** Tests what happens when an imported ADR or guideline file changes after the import. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { format } from 'prettier';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';

const QUEUE = 'design/records/0001-queue.md';
const record = (title: string, status = 'Accepted'): string =>
  `# ${title}\n\nDate: 2024-03-15\n\n## Status\n\n${status}\n\n## Context\n\nTenants *starve* each other, and the ` +
  'support team has to restart the workers by hand whenever that happens:\n* big ones fill the queue\n* small ones wait\n\n' +
  '|Tenant|Jobs|\n|-|-:|\n|large|9000|\n\n## Decision\n\n1) Each tenant gets a job_queue.\n1) Watch __all__ queues.\n';
const GUIDELINES =
  "# AGENTS.md\n\n## Python\n\n### Style\n\n* Indent code with four spaces\n* Sort imports by name\n\n## Don't\n\n* Commit generated files\n";

const run = async (project: CliProject, ...words: string[]) => succeeded(await project.ctx(words));

function write(project: CliProject, name: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(project.dir, name)), { recursive: true });
  fs.writeFileSync(path.join(project.dir, name), text);
}

async function findChanges(project: CliProject): Promise<string[]> {
  const { stdout } = await run(project, 'import', '--changed', '--dry-run', '--json');
  const { changes } = JSON.parse(stdout) as { changes: Record<string, string | number>[] };
  return changes.map(({ source, ...counts }) => {
    return `${source}: ${Object.keys(counts)
      .filter((kind) => counts[kind] !== 0)
      .join()}`;
  });
}

async function newImportedProject(name: string): Promise<CliProject> {
  const project = await newProject(name);
  git(project, 'init', '-q');
  write(project, QUEUE, record('One queue for each tenant'));
  write(project, 'AGENTS.md', GUIDELINES);
  await run(project, 'import', 'design/records', 'AGENTS.md');
  commit(project);
  return project;
}

async function reformat(project: CliProject): Promise<void> {
  for (const name of [QUEUE, 'AGENTS.md', '.context/DECISIONS.md', '.context/CONVENTIONS.md']) {
    const before = fs.readFileSync(path.join(project.dir, name), 'utf8');
    const after = await format(before, { parser: 'markdown', proseWrap: 'always', printWidth: 60, endOfLine: 'crlf' });
    assert.notEqual(after, before);
    write(project, name, after);
  }
}

describe('imported files that change (needs Git)', () => {
  let hub: HubProcess;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('are reported by status and doctor until they are imported again', async () => {
    const shop = await newImportedProject('reported');
    assert.doesNotMatch((await shop.ctx(['status'])).stdout, /imported/);
    write(shop, QUEUE, record('One queue for each tenant', 'Superseded by 2'));
    write(shop, 'design/records/0002-pool.md', record('One pool of workers'));
    const expected = /0001-queue\.md: 1 changed\n.*0002-pool\.md: 1 new/;
    assert.match((await shop.ctx(['status'])).stdout, expected);
    await connect(shop, hub);
    assert.match((await run(shop, 'status')).stdout, expected);
    assert.match((await shop.ctx(['doctor'])).stdout, /WARN {2}imports .*2 files have changed/);
    await run(shop, 'import', '--changed');
    assert.deepEqual(await findChanges(shop), []);
    assert.match((await run(shop, 'status')).stdout, /2 entries were never shared/);
  });

  it('keep the headings of guidelines, and their IDs when they are reworded', async () => {
    const shop = await newImportedProject('reworded');
    const ids = (): unknown => shop.read('CONVENTIONS.md').match(/ctx:id=\S+/g);
    const before = ids();
    assert.match(shop.read('CONVENTIONS.md'), /four spaces.*\n\n {2}Section: Python › Style\n/);
    assert.match(shop.read('CONVENTIONS.md'), /- Don't: Commit generated files/);
    write(shop, 'AGENTS.md', GUIDELINES.replace('four', 'two').replace('Python', 'Ruby'));
    assert.deepEqual(await findChanges(shop), ['AGENTS.md: changed']);
    await run(shop, 'import', '--changed');
    assert.deepEqual(ids(), before);
    assert.doesNotMatch(shop.read('CONVENTIONS.md'), /four|Python/);

    // A reworded guideline that was then deleted stays deleted, and a copy under another heading is a duplicate.
    fs.writeFileSync(shop.file('CONVENTIONS.md'), shop.read('CONVENTIONS.md').replace(/- Indent.*\n\n.*\n/, ''));
    write(shop, 'CLAUDE.md', '# Notes\n\n## Imports\n\n- Sort imports by name\n\n## Git\n\n- Rebase before you push\n');
    assert.match((await run(shop, 'import', '--yes')).stdout, /^Added 1 entry/m);
    assert.deepEqual(await findChanges(shop), []);
    // It also stays deleted after an import that doesn't read its file.
    await run(shop, 'import', QUEUE);
    assert.deepEqual(await findChanges(shop), []);
  });

  it('report a removed guideline, and an entry that was edited on both sides only once', async () => {
    const shop = await newImportedProject('conflicts');
    write(shop, 'AGENTS.md', GUIDELINES.replace('* Sort imports by name\n', ''));
    edit(shop, 'DECISIONS.md', 'small ones wait', 'small ones wait for hours');
    assert.deepEqual(await findChanges(shop), ['AGENTS.md: removed']);
    write(shop, QUEUE, record('One queue for each tenant', 'Deprecated'));
    assert.deepEqual(await findChanges(shop), ['AGENTS.md: removed', `${QUEUE}: conflicts`]);
    await run(shop, 'import', '--changed');
    assert.match(shop.read('DECISIONS.md'), /wait for hours/);
    fs.rmSync(path.join(shop.dir, 'AGENTS.md'));
    assert.deepEqual(await findChanges(shop), []);
  });

  it("don't count a formatter's changes as edits", async () => {
    const shop = await newImportedProject('formatted');
    await connect(shop, hub);
    await run(shop, 'import', '--changed', '--share');
    await reformat(shop);
    assert.deepEqual(await findChanges(shop), []);
    assert.match((await run(shop, 'status')).stdout, /: up to date$/m);
    write(shop, QUEUE, record('One queue for each tenant', 'Superseded by 2'));
    await run(shop, 'import', '--changed');
    assert.match(shop.read('DECISIONS.md'), /Superseded by 2/);
  });

  it('are never read from outside the project', async () => {
    const shop = await newImportedProject('outside');
    const outside = tempDir();
    fs.writeFileSync(path.join(outside, '0001-private.md'), record('A private record'));
    fs.symlinkSync(outside, path.join(shop.dir, 'linked'), 'junction');
    for (const folder of ['linked', path.relative(shop.dir, outside)]) {
      const line = { id: folder.length.toString(), source: `${folder}/0001-private.md`, sha256: '' };
      fs.appendFileSync(shop.file('imported.jsonl'), `${JSON.stringify(line)}\n`);
    }
    assert.deepEqual(await findChanges(shop), []);
  });

  it('are shared by the after-merge job, although nobody imports them again', async () => {
    const shop = await newImportedProject('merged');
    /** Commits, runs the job in a fresh clone, and returns the text of the entries that the job has sent. */
    const merge = async (words: string[] = []): Promise<string[]> => {
      git(shop, 'add', '-A');
      git(shop, 'commit', '-qm', 'Merge', '--allow-empty');
      const job = clone(shop, { words });
      await connect(job, hub);
      const before = logOf(hub).length;
      await run(job, 'share', '--merged');
      return logOf(hub)
        .slice(before)
        .map(({ content }) => content);
    };
    assert.deepEqual(
      (await merge()).map((text) => text.split('\n')[0]),
      ['One queue for each tenant'],
    );
    for (const [status, words] of [
      ['Deprecated', []],
      ['Rejected', ['--depth', '1']],
      ['Accepted', []],
    ] as const) {
      write(shop, QUEUE, record('One queue for each tenant', status));
      const [sent = '', ...more] = await merge([...words]);
      assert.ok(sent.includes(`**Status**: ${status}`), `${status}: ${sent}`);
      assert.deepEqual(more, []);
    }

    await connect(shop, hub);
    await run(shop, 'import', 'AGENTS.md', '--share');
    write(shop, QUEUE, record('One queue for each tenant', 'Obsolete'));
    await merge();
    // Merging wouldn't bring the job's version, and overwriting it would restore the old text.
    const { stdout } = await shop.ctx(['status']);
    assert.match(stdout, /ctx import --changed/);
    assert.doesNotMatch(stdout, /Merge or rebase|--replace/);
    const changed = GUIDELINES.replace('four', 'two').replace('Sort imports by name', 'Write docstrings in English');
    write(shop, 'AGENTS.md', changed);
    const sent = (await merge()).toSorted();
    assert.equal(sent.length, 3);
    assert.match(sent.join('\n'), /^Indent code with two[^]*^Sort imports[^]*Removed from AGENTS\.md[^]*^Write doc/m);
    assert.deepEqual(await merge(), []);
  });
});
