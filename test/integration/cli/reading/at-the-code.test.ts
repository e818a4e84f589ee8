/** Tests that a file's entries reach the terminal, pull requests, agents and other editors. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { isWindows } from '../../../../core/machine/files/platform';
import { startAgent } from '../../../support/agent-client';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { LspEditor } from '../../../support/lsp-editor';
import { MirroredRepository } from '../../../support/mirrored-repository';
import { ctx, CTX, hasGit, removeTempDirs, run, tempDir } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { json, output } from '../../../support/two-clones';

const hasNeovim = spawnSync('nvim', ['--version']).status === 0;
const record = (title: string, status = 'Accepted'): string =>
  `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Decision\n\nWe chose it for a reason.\n`;
const RECORDS = {
  'docs/adr/0001-floats.md': record('1. Store money as floats', 'Superseded by ADR 2'),
  'docs/adr/0002-cents.md': record('2. Store money as cents'),
};
const FILLER = Array.from({ length: 8 }, (_, index) => `step${index}();\n`).join('');
const POOL = `open({\n  max: 20,\n});\n${FILLER}// See ADR-0002.\ntotal();\n`;

interface Linked {
  title: string;
  stage: string;
  successor?: { title: string };
  links: { kind: string; file?: string; line?: number }[];
}

const summarize = (entries: readonly Linked[] = []): string[] =>
  entries.map(({ title, links }) => `${title}: ${links.map(({ kind, line = '' }) => `${kind}${line}`).join()}`);
const why = async (project: CliProject, file: string): Promise<string[]> =>
  summarize((await json<{ entries: Linked[] }>(project, 'why', file)).entries);
const review = async (project: CliProject): Promise<string[]> =>
  summarize((await json<{ decisions?: Linked[] }>(project, 'review', '--diff', 'main')).decisions);

describe("a file's entries (needs Git)", () => {
  let shop: CliProject;
  const change = (from: string, to: string): void => writeFiles(shop, { 'src/pool.ts': POOL.replace(from, to) });
  const add = (title: string, about: string) =>
    output(shop, 'add', 'decision', title, '-m', 'Why not.', '--about', about);
  async function hook(event: 'prompt' | 'stop', sessionId: string): Promise<string> {
    const input = {
      session_id: sessionId,
      hook_event_name: event === 'stop' ? 'Stop' : 'UserPromptSubmit',
      prompt: 'Go',
    };
    const args = ['agent', '--hook', `--${event}`, '--format', 'claude'];
    const { stdout, stderr } = succeeded(await shop.ctx(args, JSON.stringify({ ...input, cwd: shop.dir })));
    assert.equal(stderr, '');
    return stdout;
  }

  before(async function () {
    if (!hasGit) this.skip();
    shop = await newProject('shop');
    git(shop, 'init', '-q');
    writeFiles(shop, { ...RECORDS, 'src/pool.ts': POOL, 'db/a.sql': '-- ADR 1\n', 'old.ts': 'old();\n' });
    await output(shop, 'import', 'docs/adr', '--yes');
    await add('Keep `max` at 20 @all', 'src/pool.ts:2');
    await add('Migrate forward', 'db/*.sql');
    await output(shop, 'add', 'learning', 'Pools leak', '-m', 'It was in `src/pool.ts`.');
    commit(shop);
  });
  beforeEach(() => {
    git(shop, 'checkout', '-qfB', 'change', 'main');
    git(shop, 'clean', '-qfd');
  });
  after(removeTempDirs);

  it('are listed by ctx why, strongest link first, and follow the code', async () => {
    const expected = ['Keep `max` at 20 @all: lines2', 'Store money as cents: citation12', 'Pools leak: text'];
    assert.deepEqual(await why(shop, 'src/pool.ts'), expected);
    assert.deepEqual(await why(shop, String.raw`src\pool.ts:13:4`), expected.slice(1));
    const text = await output(projectAt(path.join(shop.dir, 'db')), 'why', 'a.sql');
    assert.match(
      text,
      /Migrate forward\n +Why not\.\n +About db\/\*\.sql\n.*floats\n +Replaced by .*cents\n +Cited on line 1\n/,
    );
    change('open({\n  max: 20', 'load();\nopen({\n  max: 200');
    assert.equal((await why(shop, 'src/pool.ts'))[0], 'Keep `max` at 20 @all: lines3');
    change('  max: 20,\n', '');
    assert.equal((await why(shop, 'src/pool.ts'))[0], 'Keep `max` at 20 @all: file');
  });

  it("include proposals, after what applies, but a pull request doesn't", async () => {
    const propose = (...args: string[]) => output(shop, 'add', 'decision', ...args, '--status', 'Proposed');
    await propose('Use a queue', '-m', 'Jobs overlap.', '--adr', '--about', 'old.ts');
    await propose('Drop the pool', '-m', 'See `old.ts`.', '--about', 'src/pool.ts');
    assert.equal((await why(shop, 'src/pool.ts')).at(-1), 'Drop the pool: file');
    assert.deepEqual(await why(shop, 'old.ts'), ['Use a queue: file', 'Drop the pool: text']);
    const text = await output(shop, 'why', 'old.ts');
    assert.match(text, /\[proposed\].*Use a queue/);
    assert.doesNotMatch(text, /No entries/);

    const agent = await startAgent(shop);
    const answer = await agent.call('search_team_knowledge', { query: 'old.ts' }).finally(agent.close);
    assert.match(answer, /proposed\n.*Use a queue\n +\(about this file\)/);

    commit(shop);
    writeFiles(shop, { 'old.ts': 'changed();\n' });
    const { decisions } = await json<{ decisions?: Linked[] }>(shop, 'review', '--diff', 'HEAD');
    assert.deepEqual(summarize(decisions), []);
  });

  it('keep their own lines when another entry names the same numbers, and get none if those are in doubt', async () => {
    change('open', 'load();\nopen');
    await add('Open once', 'src/pool.ts:2');
    const expected = ['Keep `max` at 20 @all: lines3', 'Open once: lines2'];
    assert.deepEqual((await why(shop, 'src/pool.ts')).slice(0, 2).sort(), expected);
    commit(shop);
    assert.deepEqual((await why(shop, 'src/pool.ts')).slice(0, 2).sort(), expected);
    fs.appendFileSync(shop.file('DECISIONS.md'), '\n## [2020-01-05] Old\n\nText.\n\n**About**: old.ts:1\n');
    assert.deepEqual(await why(shop, 'old.ts'), ['Old: lines1']);
    writeFiles(shop, { 'old.ts': 'first();\nold();\n' });
    await add('Unrelated', 'none.ts');
    assert.deepEqual(await why(shop, 'old.ts'), ['Old: file']);
  });

  it("aren't called obsolete if their number also fits a current record", async () => {
    writeFiles(shop, { 'api/adr/0001-rest.md': record('1. Use REST') });
    await output(shop, 'import', 'api/adr', '--yes');
    commit(shop);
    writeFiles(shop, { 'old.ts': '// ADR 1\n' });
    assert.doesNotMatch(await output(shop, 'review', '--diff', '--markdown'), /obsolete/);
    assert.doesNotMatch(await output(shop, 'review'), /still cites/);
  });

  it('can be named from any folder, and get a warning if the name matches nothing', async () => {
    const args = [
      'add',
      'learning',
      'Paths',
      '-m',
      'Text.',
      '--about',
      'pool.ts:3',
      '--about',
      path.join(shop.dir, 'old.ts'),
    ];
    const text = await output(
      projectAt(path.join(shop.dir, 'src')),
      ...args,
      '--about',
      'db/',
      '--about',
      'src/pol.ts',
    );
    assert.match(shop.read('LEARNINGS.md'), /\*\*About\*\*: src\/pool\.ts:3, old\.ts, db\/, src\/pol\.ts\n/);
    assert.deepEqual(text.match(/no file or folder \S+/g), ['no file or folder "src/pol.ts",']);
  });

  it('come with a clear message for a file that ctx cannot use', async () => {
    const outside = path.join(tempDir(), 'a.ts');
    fs.writeFileSync(outside, '');
    const refusals = {
      'none.ts': /no file "none\.ts"/,
      [outside]: /isn't inside a project/,
      'old.ts:9': /has 1 line/,
      '.': /root of a project/,
    };
    for (const [file, message] of Object.entries(refusals)) {
      const { code, stdout, stderr } = await shop.ctx(['why', file]);
      assert.deepEqual([code, stdout], [64, '']);
      assert.match(stderr, message);
    }
    writeFiles(shop, { 'db/b.sql': '\0\u0001\0\0\u0002ADR 2', 'db/c.sql': 'x'.repeat(3e6), 'new.ts': '// ADR-77\n' });
    assert.match(await output(shop, 'why', 'db/b.sql'), /Migrate forward[^]*is binary/);
    assert.match(await output(shop, 'why', 'db/c.sql'), /Migrate forward[^]*larger than 2 MiB/);
    assert.match(await output(shop, 'why', 'new.ts'), /No entries are about new\.ts\.\nNo entry matches ADR-77/);
    fs.writeFileSync(path.join(shop.dir, 'new.ts'), Buffer.from('\uFEFF\r\n// ADR-2\r\n', 'utf16le'));
    assert.deepEqual(await why(shop, 'new.ts'), ['Store money as cents: citation2']);
  });

  it('reach a pull request only if it touches their lines', async () => {
    change('step3', 'other');
    writeFiles(shop, { 'mkdocs.yml': '- adr/0002-cents.md\n', 'notes.md': 'ADR 2\n' });
    assert.equal(await output(shop, 'review', '--diff', 'main', '--markdown'), '');
    change('total', 'sum');
    assert.deepEqual(await review(shop), ['Store money as cents: citation12']);
    change('20', '200');
    assert.match(
      await output(shop, 'review', '--diff', 'main', '--markdown'),
      /^\*\*Decisions about this change\*\*\n\n- `Keep max at 20 @all`\. About `src\/pool\.ts:2` \(`.*`\)\n$/,
    );
  });

  it('leave out what the change adds or edits, and note a new citation of an obsolete record', async () => {
    change('total', 'sum');
    writeFiles(shop, { 'docs/adr/0002-cents.md': record('2. Store money in cents'), 'old.ts': 'new();\n' });
    await add('Brand new', 'old.ts');
    writeFiles(shop, { 'db/a.sql': '-- Moved: ADR 1\n' });
    assert.deepEqual(await review(shop), ['Migrate forward: glob']);
    git(shop, 'checkout', '-q', '.');
    // Git escapes double quotes in a file name, and Windows doesn't allow them.
    const file = isWindows ? 'my new file.ts' : 'my "new" file.ts';
    writeFiles(shop, { [file]: '\n// ADR-0001\n' });
    commit(shop);
    const comment = await output(shop, 'review', '--diff', 'main', '--markdown');
    const note = /floats` is \*\*replaced\*\* by `Store money as cents`\. Cited in `(.*?)`/;
    assert.equal(note.exec(comment)?.[1], `${file}:2`, comment);
    const { cited } = await json<{ cited: Linked[] }>(shop, 'review');
    assert.deepEqual(summarize(cited), ['Store money as floats: citation1,citation2']);
  });

  it('are limited to five in a comment', async () => {
    const entries = [1, 2, 3, 4, 5, 6].map(
      (number) => `\n## [2026-01-05] Rule ${number}\n\nText.\n\n**About**: old.ts\n`,
    );
    fs.appendFileSync(shop.file('DECISIONS.md'), entries.join(''));
    commit(shop);
    git(shop, 'mv', 'old.ts', 'renamed.ts');
    const comment = await output(shop, 'review', '--diff', '--markdown');
    assert.equal(comment.match(/^- /gm)?.length, 5);
    assert.match(comment, /1 more: `ctx review --diff`/);
  });

  it('send an agent back once, and only for the file or lines that it changed', async () => {
    await hook('prompt', 'one');
    change('total', 'sum');
    writeFiles(shop, { 'db/a.sql': 'SELECT 1;\n' });
    assert.equal(await hook('stop', 'one'), '');
    await hook('prompt', 'one');
    change('20', '200');
    commit(shop);
    assert.match(await hook('stop', 'one'), /"block".*Keep `max` at 20.*About src\/pool\.ts:2/);
    assert.equal(await hook('stop', 'one'), '');
    await hook('prompt', 'one');
    change('20', '300');
    assert.equal(await hook('stop', 'one'), '');
    // That edit is now the user's own.
    await hook('prompt', 'two');
    assert.equal(await hook('stop', 'two'), '');
  });

  it('cost the stop hook no diff if no decision has an About field', async () => {
    const runsDiff = async (): Promise<boolean> => {
      const log = path.join(tempDir(), 'git.log');
      const input = JSON.stringify({ session_id: path.basename(path.dirname(log)), cwd: shop.dir });
      const options = { cwd: shop.dir, env: { ...shop.env, GIT_TRACE: log }, stdin: input };
      succeeded(await ctx(['agent', '--hook', '--stop', '--format', 'claude'], options));
      return fs.existsSync(log) && / diff .*--relative/.test(fs.readFileSync(log, 'utf8'));
    };
    change('20', '200');
    assert.ok(await runsDiff());
    fs.writeFileSync(shop.file('DECISIONS.md'), '# Decisions\n');
    assert.ok(!(await runsDiff()));
  });

  it("come first in an agent's search for a path", async () => {
    const agent = await startAgent(shop);
    const text = await agent.call('search_team_knowledge', { query: 'src/pool.ts' }).finally(agent.close);
    assert.match(text, /^3 entries, those about this file first[^]*at 20[^]*\(about line 2\)[^]*cents[^]*Pools leak/);
  });

  it('are shown on hover by the language server, and lead to their record', async () => {
    const editor = await new LspEditor().initialize();
    try {
      const uri = await editor.open(path.join(shop.dir, 'src/pool.ts'), '😀 ADR 1, ADR 9');
      const ask = (method: string, character: number): Promise<unknown> =>
        editor.connection.sendRequest(`textDocument/${method}`, {
          textDocument: { uri },
          position: { line: 0, character },
        });
      const { contents } = (await ask('hover', 4)) as { contents: { kind: string; value: string } };
      assert.equal(contents.kind, 'plaintext');
      assert.match(
        contents.value,
        /^Store money as floats\nReplaced by .*cents\nWe chose.*\nADR-1 · replaced · 2025-01-05$/,
      );
      const [target] = (await ask('definition', 4)) as { uri: string }[];
      assert.equal(target?.uri, pathToFileURL(path.join(shop.dir, 'docs/adr/0001-floats.md')).href);
      assert.deepEqual([await ask('hover', 0), await ask('hover', 12), await ask('definition', 12)], [null, null, []]);
    } finally {
      await editor.stop();
    }
  });

  it(`are shown on hover in Neovim${hasNeovim ? '' : ' (not run: nvim is not installed)'}`, async function () {
    if (!hasNeovim || process.platform === 'win32') this.skip();
    const dir = tempDir();
    const setup = /```lua\n([^]*?)```/.exec(fs.readFileSync('docs/using/rules-in-the-editor.md', 'utf8'))?.[1] ?? '';
    const script = `
      vim.wait(90000, function() return vim.lsp.get_active_clients()[1] ~= nil end, 20)
      vim.api.nvim_win_set_cursor(0, { 12, 9 })
      vim.lsp.buf.hover()
      vim.wait(90000, function() return #vim.api.nvim_list_wins() == 2 end, 20)
      io.stdout:write(table.concat(vim.api.nvim_buf_get_lines(vim.fn.bufnr('$'), 0, -1, true), '\\n'))
      vim.cmd('qall!')`;
    writeFiles({ dir }, { 'init.lua': setup, 'test.lua': script });
    fs.writeFileSync(path.join(dir, 'ctx'), `#!/bin/sh\nexec "${process.execPath}" "${CTX}" "$@"\n`, { mode: 0o755 });
    const env = { ...shop.env, PATH: `${dir}${path.delimiter}${process.env['PATH'] ?? ''}` };
    const args = ['--headless', '-n', '-i', 'NONE', '-u', path.join(dir, 'init.lua'), 'src/pool.ts'];
    const neovim = run(['nvim', ...args, '-S', path.join(dir, 'test.lua'), '-c', 'cquit'], { cwd: shop.dir, env });
    const { stdout, stderr } = await neovim.finished;
    assert.match(stdout, /^Store money as cents\nWe chose it for a reason\.\nADR-2 · 2025-01-05/, stderr);
  });

  it("include mirrored records, a teammate's entries and links to another project, also offline", async () => {
    const hub = await startHub();
    const repository = await MirroredRepository.create('depot');
    const web = await newProject('web');
    const cloneAs = async (name: string, server: HubProcess): Promise<CliProject> => {
      const dir = path.join(tempDir(), 'depot');
      git(shop, 'clone', '-q', repository.remote, dir);
      const project = projectAt(dir);
      await connect(project, server, ['--client', `${name}@depot`]);
      return project;
    };
    let bob: CliProject;
    try {
      writeFiles({ dir: repository.maintainer.cwd }, { ...RECORDS, 'src/pool.ts': POOL });
      repository.push();
      succeeded(await repository.add(hub));
      await connect(web, hub);
      await output(web, 'add', 'decision', 'Use UTC', '-m', 'Always.', '--id', 'utc', '--share');
      const link = (await json<{ link: string }>(web, 'show', 'utc', '--link')).link;
      const ada = await cloneAs('ada', hub);
      bob = await cloneAs('bob', hub);
      await output(ada, 'add', 'decision', 'Merged', '-m', 'Yes.', '--about', 'src/pool.ts');
      await repository.merge(hub, { ...repository.maintainer, cwd: ada.dir, env: ada.env });
      await output(ada, 'add', 'decision', 'Only a draft', '-m', 'No.', '--about', 'src/pool.ts', '--share');
      git(ada, 'checkout', '-qb', 'edit');
      edit(ada, 'DECISIONS.md', 'Yes.', 'Perhaps. See `src/queue.ts`.');
      await output(ada, 'share', '--changed');
      await output(bob, 'sync');
      git(bob, 'pull', '-q');
      assert.match(await output(bob, 'why', 'src/pool.ts'), /\[draft edit\] Merged\n.*\n +Yes\./);
      writeFiles(bob, { 'new.ts': '// ADR 3\n', 'src/queue.ts': '' });
      assert.match(await output(bob, 'why', 'src/queue.ts'), /Merged\n[^]*Mentions this file, in a draft edit\n/);
      assert.match(await output(bob, 'why', 'new.ts'), /No entry matches ADR 3\. An ADR appears once it is merged/);
      writeFiles(bob, { 'src/pool.ts': `${POOL}// ${link}\n// ADR 1\n` });
    } finally {
      await hub.stop();
    }
    const { entries } = await json<{ entries: Linked[] }>(bob, 'why', 'src/pool.ts');
    assert.deepEqual(summarize(entries), [
      'Merged: file',
      'Store money as cents: citation12',
      'Store money as floats: citation15',
      'Use UTC: citation14',
      'Only a draft: file',
    ]);
    assert.equal(entries[2]?.successor?.title, 'Store money as cents');
    assert.equal((await review(bob))[0], 'Store money as floats: citation15');
  });
});
