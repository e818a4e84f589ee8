/** Tests the rules about changes and commits through `ctx check`, in real repositories. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

type Finding = Readonly<Record<'file' | 'subject' | 'rule' | 'state', string | undefined>>;

const rule = (settings: string): string => `---\n${settings}\nseverity: error\n---\n# A rule\n`;
const FROZEN = { '.context/rules/frozen.md': rule("globs: 'db/'\nforbidChange: [edit, delete]") };
const NOTE = { '.context/rules/note.md': rule("globs: 'src/'\nrequireChange: 'changes/*.md'") };
const SHORT = { '.context/rules/short.md': rule("globs: '*.txt'\nmaxLines: 2") };
const COMMITS = {
  '.context/rules/no-wip.md': rule("forbidCommit: '(?i)^wip'"),
  '.context/rules/refs.md': rule("requireCommit: '^Refs: '"),
};

/** Creates a repository, and switches to a new branch. */
function createBranch(files: Readonly<Record<string, string>>): CliProject {
  const project = createRuleProject({ 'db/1.sql': 'one\n', 'db/2.sql': 'two\n', 'src/a.ts': 'a\n', ...files });
  git(project, 'init', '-q');
  commit(project);
  git(project, 'switch', '-qc', 'feature');
  return project;
}

function commitFiles(project: CliProject, files: Readonly<Record<string, string>>, message?: string): void {
  writeFiles(project, files);
  commit(project, message);
}

/** @returns the exit code with `--strict`, then one line for each finding */
async function check(project: CliProject, ...args: string[]): Promise<unknown[]> {
  const { code, stdout, stderr } = await project.ctx(['check', '--json', '--strict', ...args]);
  assert.equal(stderr, '');
  const output = JSON.parse(stdout) as Record<string, Finding[]>;
  const lines = ['problems', 'violations', 'notices', 'commitViolations', 'commitIgnores'].flatMap((list) =>
    (output[list] ?? []).map((item) => `${list} ${item.rule} ${item.file ?? item.subject ?? item.state}`),
  );
  return [code, ...lines];
}

describe('ctx check with rules about changes and commits', () => {
  after(removeTempDirs);

  it('counts a deletion as a change, even if no rule covers it', async () => {
    const project = createBranch(FROZEN);
    git(project, 'rm', '-q', 'src/a.ts');
    assert.match((await project.ctx(['check'])).stdout, /^No checks apply to the 1 changed file/);
    assert.match((await project.ctx(['rules', '--changed'])).stdout, /in 1 changed file/);
  });

  it('takes a file for merged if either a fork or its upstream has it, whichever is ahead', async () => {
    const project = createBranch(FROZEN);
    commitFiles(project, { 'db/3.sql': 'three\n' });
    writeFiles(project, { 'db/3.sql': 'edited\n' });
    for (const remote of ['origin', 'upstream']) git(project, 'remote', 'add', remote, '.');
    const forbidden = [1, 'violations frozen db/3.sql'];
    for (const [origin, upstream, expected] of [
      ['feature', 'main', forbidden],
      ['main', 'feature', forbidden],
      ['main', 'main', [0]],
    ] as const) {
      git(
        project,
        'fetch',
        '-q',
        '.',
        `+${origin}:refs/remotes/origin/main`,
        `+${upstream}:refs/remotes/upstream/main`,
      );
      assert.deepEqual(await check(project), expected, `${origin} ${upstream}`);
    }
  });

  it("doesn't let a change of mode meet requireChange (Windows has no modes)", async function () {
    if (process.platform === 'win32') this.skip();
    const project = createBranch({ ...NOTE, 'changes/old.md': 'old\n' });
    const unmet = [1, 'violations note src/a.ts'];
    commitFiles(project, { 'src/a.ts': 'b\n' });
    fs.chmodSync(path.join(project.dir, 'changes/old.md'), 0o755);
    assert.deepEqual(await check(project, '--base', 'main'), unmet);
    commit(project);
    assert.deepEqual(await check(project, '--base', 'main'), unmet);
    writeFiles(project, { 'changes/old.md': 'new\n' });
    assert.deepEqual(await check(project, '--base', 'main'), [0]);
  });

  it("warns about skipped files in the rule folder that aren't a README or binary", async () => {
    const names = ['README.md', 'diagram.png', 'x.md.txt', 'x.yml'];
    const project = createBranch(Object.fromEntries(names.map((name) => [`.context/rules/${name}`, 'forbid: x\n'])));
    const { stdout } = succeeded(await project.ctx(['check']));
    assert.deepEqual(stdout.match(/[^/]+(?=:1 {2}warning {2}Not read as a rule)/g), ['x.md.txt', 'x.yml']);
    assert.match(stdout, /^2 warnings/m);
  });

  it('reports forbidden edits, deletions and renames, but not in files that the branch added', async () => {
    const project = createBranch(FROZEN);
    commitFiles(project, { 'db/3.sql': 'three\n' });
    writeFiles(project, { 'db/1.sql': 'changed\n', 'db/3.sql': 'changed\n' });
    fs.renameSync(path.join(project.dir, 'db/2.sql'), path.join(project.dir, 'db/4.sql'));
    const expected = [1, 'violations frozen db/1.sql', 'violations frozen db/2.sql'];
    assert.deepEqual(await check(project), expected);
    assert.deepEqual(await check(project, 'db/2.sql'), [1, 'violations frozen db/2.sql']);
    assert.deepEqual(await check(project, '--staged'), [0]);
    git(project, 'add', '-A');
    assert.deepEqual(await check(project, '--staged'), expected);
    assert.match((await project.ctx(['check', '--staged'])).stdout, /ctx-ignore <rule>.*\n.*--no-verify/);
    commit(project);
    assert.deepEqual([await check(project), await check(project, '--all')], [[0], [0]]);
    assert.deepEqual(await check(project, '--base', 'main'), expected);
    writeFiles(project, { 'db/1.sql': 'one\n' });
    assert.deepEqual(await check(project), [0]);
  });

  it("starts the branch at the remote's default branch, and gives a notice without a merge base", async () => {
    const origin = createBranch(FROZEN);
    commitFiles(origin, { 'db/3.sql': 'three\n' });
    git(origin, 'branch', '-m', 'main', 'stable');
    const shallow = clone(origin, { words: ['--depth=1', '--branch=feature'] });
    git(origin, 'switch', '-q', 'stable');
    const full = clone(origin);
    commitFiles(full, { 'db/3.sql': 'not pushed\n' });
    for (const project of [full, shallow]) writeFiles(project, { 'db/1.sql': 'changed\n', 'db/3.sql': 'changed\n' });
    assert.deepEqual(await check(full), [1, 'violations frozen db/1.sql']);
    git(shallow, 'remote', 'set-head', 'origin', '--delete');
    assert.deepEqual(await check(shallow), [0, 'notices frozen db/1.sql', 'notices frozen db/3.sql']);
    assert.match((await shallow.ctx(['check'])).stdout, /no merge base/);
  });

  it('says how to download what a partial clone lacks, instead of giving only a notice', async () => {
    const origin = createBranch(FROZEN);
    git(origin, 'config', 'uploadpack.allowFilter', 'true');
    for (const name of ['a', 'b']) commitFiles(origin, { [`src/${name}.ts`]: 'changed\n' });
    const project = clone(origin, { words: ['--filter=tree:0'] });
    git(project, 'remote', 'set-head', 'origin', 'main');
    writeFiles(project, { 'db/1.sql': 'changed\n' });
    for (const command of ['diff', 'log']) {
      const { code, stderr } = await project.ctx(['check']);
      const args = /run "git (.*?)"/.exec(stderr)?.[1]?.split(' ') ?? [];
      assert.deepEqual([code, args[0]], [78, command]);
      git({ ...project, env: { ...project.env, GIT_NO_LAZY_FETCH: undefined } }, ...args);
    }
    assert.deepEqual(await check(project), [1, 'violations frozen db/1.sql']);
  });

  it('gives a notice for a missing change until the branch is checked, and counts earlier commits', async () => {
    const project = createBranch(NOTE);
    writeFiles(project, { 'src/a.ts': 'changed\n' });
    assert.deepEqual(await check(project), [0, 'notices note src/a.ts']);
    assert.deepEqual(await check(project, '--base', 'main'), [1, 'violations note src/a.ts']);
    commitFiles(project, { 'changes/a.md': 'A note\n' });
    writeFiles(project, { 'src/b.ts': 'b\n' });
    assert.deepEqual([await check(project), await check(project, '--base', 'main', 'src')], [[0], [0]]);
  });

  it('reports a file that grows past maxLines, but not one that moves', async () => {
    const project = createBranch({ ...SHORT, 'old.txt': '1\n2\n3\n', 'grows.txt': 'a\nb\nc\n' });
    git(project, 'mv', 'old.txt', 'moved.txt');
    writeFiles(project, { 'grows.txt': 'a\nb\nc\nd\n' });
    assert.deepEqual(await check(project), [1, 'violations short grows.txt']);
    assert.deepEqual(await check(project, '--all'), [1, 'violations short grows.txt', 'violations short moved.txt']);
  });

  it('reports each commit of the branch, but not those merged from the base or made to test a pull request', async () => {
    const project = createBranch({ ...COMMITS, '.context/rules/no-merge.md': rule("forbidCommit: '^Test merge'") });
    commitFiles(project, { 'a b': '' }, 'WIP ::error::\u001B[2J');
    git(project, 'commit', '-q', '--allow-empty', '--allow-empty-message', '-m', '');
    commitFiles(project, { c: '' }, 'Fine\r\n\r\nRefs: 1');
    git(project, 'switch', '-q', 'main');
    commitFiles(project, { d: '' }, 'WIP on main');
    git(project, 'switch', '-q', 'feature');
    git(project, 'merge', '-q', 'main');
    assert.deepEqual([await check(project), await check(project, '--all')], [[0], [0]]);
    git(project, 'switch', '-q', '--detach', 'main');
    git(project, 'merge', '-q', '--no-ff', '-m', 'Test merge', 'feature');
    const found = ['no-wip', 'refs'].map((name) => `commitViolations ${name} WIP ::error::\u001B[2J`);
    assert.deepEqual(await check(project, '--base', 'main'), [1, ...found, 'commitViolations refs ']);
    assert.deepEqual(await check(project, '--base', 'main', 'c'), [0]);
    const { stdout } = await project.ctx(['check', '--base', 'main', '--format', 'github']);
    assert.match(stdout, /^::error title=no-wip::A rule \(commit [0-9a-f]{7} WIP/);
    assert.ok(!(stdout + (await project.ctx(['check', '--base', 'main'])).stdout).includes('\u001B'));
  });

  it("accepts and lists an ignore in a commit message, for that commit's files", async () => {
    const project = createBranch({ ...FROZEN, ...NOTE, ...SHORT, '.context/rules/text.md': rule('forbid: changed') });
    const files = { 'db/1.sql': 'changed\n', 'src/a.ts': 'b\n', 'long.txt': '1\n2\n3\n' };
    commitFiles(project, files, 'Fix\n\nctx-ignore frozen, note, short, text: agreed');
    commitFiles(project, { 'db/2.sql': 'more\n' });
    assert.deepEqual(await check(project, '--base', 'main'), [
      1,
      'violations text db/1.sql',
      'violations frozen db/2.sql',
      ...['frozen used', 'note used', 'short used', 'text unused'].map((text) => `commitIgnores ${text}`),
    ]);
  });

  it("applies a nested project's rules to its own files and commits, also after the project has moved", async () => {
    const nested = Object.entries({ ...FROZEN, ...COMMITS, 'db/1.sql': 'nested\n' });
    const project = createBranch(Object.fromEntries(nested.map(([file, text]) => [`api/${file}`, text])));
    commitFiles(project, { 'db/1.sql': 'changed\n' }, 'WIP outside');
    commitFiles(project, { 'api/db/1.sql': 'changed\n' }, 'Inside');
    const expected = [1, 'violations frozen api/db/1.sql', 'commitViolations refs Inside'];
    assert.deepEqual(await check(project, '--base', 'main'), expected);
    git(project, 'switch', '-q', 'main');
    git(project, 'mv', 'api', 'server');
    assert.deepEqual(await check(project), [0]);
  });

  it("exempts a commit by the update job's author only if it changes nothing but an update's files", async () => {
    const anyChange = { '.context/rules/note.md': rule("requireChange: 'changes/*.md'") };
    const project = createBranch({ ...FROZEN, ...COMMITS, ...anyChange });
    const commitAsJob = (files: Readonly<Record<string, string>>, message: string): void => {
      writeFiles(project, files);
      git(project, 'add', '-A');
      git(project, 'commit', '-qm', message, '--author', 'ctx <ctx@noreply.invalid>');
    };
    commitAsJob({ 'pkg/.context/followed/team.md': 'Rules\n', 'pkg/AGENTS.md': 'Index\n' }, 'Update rules');
    assert.deepEqual(await check(project, '--base', 'main'), [0]);
    commitAsJob({ 'db/1.sql': 'changed\n' }, 'Tidy');
    assert.deepEqual(await check(project, '--base', 'main'), [
      1,
      'violations frozen db/1.sql',
      'violations note db/1.sql',
      'commitViolations refs Tidy',
    ]);
  });

  it('reports a file that is edited while its project moves', async () => {
    const long = 'A line that stays the same.\n'.repeat(20);
    const files = { ...FROZEN, 'db/1.sql': long, 'db/2.sql': 'two\n', 'db/3.sql': 'three\n' };
    const project = createBranch(
      Object.fromEntries(Object.entries(files).map(([file, text]) => [`old/${file}`, text])),
    );
    git(project, 'mv', 'old', 'new');
    commitFiles(project, { 'new/db/1.sql': `${long}more\n`, 'new/db/2.sql': 'rewritten\n' });
    assert.deepEqual(await check(project, '--base', 'main'), [
      1,
      'violations frozen new/db/1.sql',
      'violations frozen new/db/2.sql',
    ]);
  });

  it('enforces followed rules, and their exceptions', async () => {
    const source = createBranch({ ...FROZEN, ...NOTE, ...SHORT, ...COMMITS });
    const project = createBranch({});
    succeeded(await project.ctx(['rules', 'follow', source.dir, '--name', 'std']));
    commit(project, 'Follow\n\nRefs: 1');
    git(project, 'branch', '-f', 'main');
    commitFiles(
      project,
      { 'db/1.sql': 'changed\n', 'db/2.sql': 'changed\n', 'src/a.ts': '', 'a.txt': '\n\n\n' },
      'WIP',
    );
    succeeded(await project.ctx(['rules', 'off', 'frozen', 'Old', '--path', 'db/2.sql']));
    assert.deepEqual(await check(project, '--base', 'main'), [
      1,
      ...['short a.txt', 'frozen db/1.sql', 'note src/a.ts'].map((text) => `violations std/${text}`),
      ...['no-wip WIP', 'refs WIP'].map((text) => `commitViolations std/${text}`),
    ]);
  });

  it('takes an ignore in a commit message only from a line of its own', async () => {
    const project = createBranch(FROZEN);
    commitFiles(project, { 'db/1.sql': 'changed\n' });
    for (const [line, code] of [
      ['There is no need for ctx-ignore frozen: it adds a file.', 1],
      ['> ctx-ignore frozen: quoted from a review', 1],
      ['`ctx-ignore frozen: reason` is the syntax', 1],
      ['    ctx-ignore frozen: indented by a squash', 0],
      ['* ctx-ignore frozen: listed by a squash', 0],
    ] as const) {
      git(project, 'commit', '-q', '--amend', '-m', `Fix\n\n${line}`);
      assert.equal((await check(project, '--base', 'main'))[0], code, line);
    }
  });

  it('applies an ignore in an empty commit to the files of earlier commits, also in a nested project', async () => {
    const project = createBranch({ ...FROZEN, 'api/.context/rules/pinned.md': rule('forbidChange: add') });
    commitFiles(project, { 'db/1.sql': 'changed\n', 'api/new.ts': '' });
    git(project, 'commit', '-q', '--allow-empty', '-m', 'Explain\n\nctx-ignore frozen, pinned: agreed');
    assert.equal((await check(project, '--base', 'main'))[0], 0);
    commitFiles(project, { 'db/2.sql': 'changed\n' });
    commitFiles(project, { 'notes.txt': '' }, 'Add notes\n\nctx-ignore frozen: agreed');
    const { stdout } = await project.ctx(['check', '--base', 'main']);
    assert.deepEqual(stdout.match(/^db\S+/gm), ['db/2.sql:1']);
    assert.match(stdout, /Unused ctx-ignore: this commit doesn't break "frozen"/);
  });

  it('lets a long file grow back to its length before the branch', async () => {
    const project = createBranch({ ...SHORT, 'long.txt': '1\n2\n3\n4\n5\n' });
    commitFiles(project, { 'long.txt': '1\n', 'new.txt': '1\n' });
    for (const text of ['1\n2\n3\n4\n5\n', 'a\nb\nc\nd\n']) {
      writeFiles(project, { 'long.txt': text });
      assert.deepEqual(await check(project), [0]);
    }
    writeFiles(project, { 'long.txt': '1\n2\n3\n4\n5\n6\n', 'new.txt': '1\n2\n3\n' });
    assert.deepEqual(await check(project), [1, 'violations short long.txt', 'violations short new.txt']);
  });

  it("checks a merge at the branch's tip, unless a code host made it", async () => {
    const project = createBranch(COMMITS);
    commitFiles(project, { a: '' }, 'Add\n\nRefs: 1');
    git(project, 'switch', '-qc', 'release', 'main');
    git(project, 'merge', '-q', '--no-ff', '-m', 'WIP merge', 'feature');
    const found = [1, 'commitViolations no-wip WIP merge'];
    assert.deepEqual(await check(project, '--base', 'main'), found);
    git(project, 'switch', '-q', '--detach');
    git(project, 'branch', '-qD', 'release');
    for (const [ref, expected] of [
      ['refs/remotes/origin/release', found],
      ['refs/remotes/pull/7/head', found],
      ['refs/remotes/pull/7/merge', [0]],
      ['refs/heads/gh-readonly-queue/main/pr-7-abc', [0]],
    ] as const) {
      git(project, 'update-ref', ref, 'HEAD');
      assert.deepEqual(await check(project, '--base', 'main'), expected, ref);
      git(project, 'update-ref', '-d', ref);
    }
  });

  it('lists a rule without a check for the files that a change deletes or moves away', async () => {
    const project = createBranch({ '.context/rules/ask.md': "---\nglobs: 'db/'\n---\n# Ask first\n" });
    git(project, 'rm', '-q', 'db/1.sql');
    git(project, 'mv', 'db/2.sql', 'src/2.sql');
    const listFiles = async (...paths: string[]): Promise<unknown> => {
      const { stdout } = succeeded(await project.ctx(['rules', '--changed', '--json', ...paths]));
      return (JSON.parse(stdout) as { rules: { files: string[] }[] }).rules.flatMap(({ files }) => files);
    };
    assert.deepEqual(await listFiles(), ['db/1.sql', 'db/2.sql']);
    assert.deepEqual(await listFiles('src'), []);
    assert.deepEqual((await readCheck(project)).uncheckedRules, ['ask']);
  });
});
