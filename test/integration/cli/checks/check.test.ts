/** Tests `ctx check` against real Git repositories. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { checkProject } from '../../../../core/client/rules/check-project';
import { loadProjectRules } from '../../../../core/client/rules/load-rules';
import { clone, commit, git, tryGit } from '../../../support/git';
import { CTX, ctx, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, projectAt } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

const RULES = {
  '.context/rules/no-bad.md': "---\nglobs: '*.sql'\nforbid: 'bad$'\nseverity: error\n---\n# No bad lines\n",
  '.context/rules/user.md': "---\nglobs: Dockerfile\nrequire: '^USER '\n---\n# Set a user\n",
};
const OLD = 'one\ntwo\nold bad\nthree\nfour\nfive\n';
const isWindows = process.platform === 'win32';

function createRepository(files: Readonly<Record<string, string>> = {}): CliProject {
  const project = createRuleProject({ ...RULES, 'db/old.sql': OLD, ...files });
  git(project, 'init', '-q');
  commit(project);
  return project;
}

async function listViolations(project: CliProject, ...args: string[]): Promise<string[]> {
  const { violations, problems } = await readCheck(project, ...args);
  assert.deepEqual(problems, []);
  return violations.map(({ file, line }) => `${file}:${line}`);
}

describe('ctx check', () => {
  after(removeTempDirs);

  it('reports new violations only, in the selected changes', async () => {
    const project = createRepository();
    git(project, 'checkout', '-qb', 'feature');
    writeFiles(project, { 'committed.sql': 'bad\n' });
    commit(project);
    git(project, 'checkout', '-q', 'main');
    writeFiles(project, { 'db/old.sql': OLD.replace('old bad', 'fixed') });
    commit(project);
    git(project, 'checkout', '-q', 'feature');
    writeFiles(project, { 'staged.sql': 'bad\n' });
    git(project, 'add', 'staged.sql');
    writeFiles(project, { 'staged.sql': 'fine\n', 'db/old.sql': `${OLD}bad\n`, 'untracked.sql': 'bad' });

    assert.deepEqual(await listViolations(project), ['db/old.sql:7', 'untracked.sql:1']);
    assert.deepEqual(await listViolations(project, '--staged'), ['staged.sql:1']);
    assert.deepEqual(await listViolations(project, '--base', 'main'), [
      'committed.sql:1',
      'db/old.sql:7',
      'untracked.sql:1',
    ]);
    assert.deepEqual(await listViolations(project, '--all', 'db'), ['db/old.sql:3', 'db/old.sql:7']);
    assert.deepEqual(await listViolations(project, project.dir + '/untracked.sql'), ['untracked.sql:1']);
  });

  it('exits with 1 on errors, and on warnings only with --strict', async () => {
    const project = createRepository({ Dockerfile: 'FROM a\nUSER app\n' });
    assert.equal((await readCheck(project, '--strict')).code, 0);
    writeFiles(project, { Dockerfile: 'FROM a\n' });
    assert.deepEqual([(await readCheck(project)).code, (await readCheck(project, '--strict')).code], [0, 1]);
    writeFiles(project, { 'a.sql': 'bad' });
    const { code, errors, warnings } = await readCheck(project);
    assert.deepEqual({ code, errors, warnings }, { code: 1, errors: 1, warnings: 1 });
  });

  it("doesn't count a moved or deleted file as a change, staged or not", async () => {
    const project = createRepository({ 'gone.sql': 'gone bad\n', 'a/Dockerfile': 'FROM a\n' });
    git(project, 'update-index', '--split-index');
    fs.renameSync(path.join(project.dir, 'a'), path.join(project.dir, 'b'));
    for (const file of ['db/old.sql', 'gone.sql']) fs.rmSync(path.join(project.dir, file));
    const moved = 'new café/my file.sql';
    writeFiles(project, { [moved]: `${OLD}bad\n` });
    const listGitFolder = (): string[] =>
      fs.readdirSync(path.join(project.dir, '.git'), { recursive: true, encoding: 'utf8' });
    const before = listGitFolder();
    assert.deepEqual(await listViolations(project), [`${moved}:7`]);
    assert.deepEqual(listGitFolder(), before);
    git(project, 'add', '-A');
    assert.deepEqual(await listViolations(project, '--staged'), [`${moved}:7`]);
    assert.deepEqual(await listViolations(project, '--staged', 'gone.sql'), []);
  });

  it('handles line endings, UTF-16, and ignored and linked files', async () => {
    const project = createRepository({ '.gitignore': 'ignored.sql\n', '.gitattributes': 'plain.sql -diff\n' });
    writeFiles(project, {
      'db/old.sql': `${OLD}bad\n`.replaceAll('\n', '\r\n'),
      'utf16.sql': Buffer.from('\uFEFFa\r\nbad\r\n', 'utf16le'),
      'plain.sql': `${'long line\n'.repeat(20_000)}bad\n`,
      'ignored.sql': 'bad\n',
    });
    if (!isWindows) fs.symlinkSync('ignored.sql', path.join(project.dir, 'link.sql'));
    const expected = ['db/old.sql:7', 'plain.sql:20001', 'utf16.sql:2'];
    assert.deepEqual(await listViolations(project), expected);
    git(project, 'add', '-A');
    assert.deepEqual(await listViolations(project, '--staged'), expected);
  });

  it('works in a subfolder of a repository, and in a linked worktree', async () => {
    const repository = createRuleProject({ 'outside.sql': OLD });
    writeFiles({ dir: path.join(repository.dir, 'apps/shop [1]') }, RULES);
    git(repository, 'init', '-q');
    commit(repository);
    const worktree = path.join(tempDir(), 'worktree');
    git(repository, 'worktree', 'add', '-q', worktree);
    fs.rmSync(path.join(worktree, 'outside.sql'));
    writeFiles({ dir: worktree }, { 'other.sql': 'bad', 'apps/shop [1]/db/moved.sql': `${OLD}bad\n` });
    const project = projectAt(path.join(worktree, 'apps/shop [1]/db'));
    assert.deepEqual(await listViolations(project), ['db/moved.sql:3', 'db/moved.sql:7']);
    assert.match((await project.ctx(['check'])).stdout, /^moved\.sql:7:1 /m);
    assert.match(
      (await project.ctx(['check', '--format', 'github'])).stdout,
      /^::error file=apps\/shop \[1\]\/db\/moved\.sql,line=7,/m,
    );
  });

  it('checks a changed file that a sparse checkout leaves out', async () => {
    const project = createRepository();
    git(project, 'checkout', '-qb', 'feature');
    writeFiles(project, { 'db/old.sql': `${OLD}bad\n` });
    commit(project);
    git(project, 'sparse-checkout', 'set', '.context');
    assert.equal(fs.existsSync(path.join(project.dir, 'db/old.sql')), false);
    assert.deepEqual(await listViolations(project, '--base', 'main'), ['db/old.sql:7']);
  });

  it('checks the files behind a path that contains a symbolic link (needs POSIX symlinks)', async function () {
    if (isWindows) this.skip();
    const project = createRepository();
    fs.symlinkSync('db', path.join(project.dir, 'current'));
    writeFiles(project, { 'db/new.sql': 'bad\n', 'other.sql': 'bad\n' });
    for (const argument of ['current', 'current/new.sql']) {
      assert.deepEqual(await listViolations(project, argument), ['db/new.sql:1']);
    }
  });

  it('skips the generated block in the file that AGENTS.md links to (needs POSIX symlinks)', async function () {
    if (isWindows) this.skip();
    const block = '<!-- ctx:agent begin -->\nbad\n<!-- ctx:agent end -->\n';
    const rule = '---\nforbid: bad\n---\n# No bad lines\n';
    const project = createRuleProject({ '.context/rules/a.md': rule, 'docs/linked.md': block, 'docs/other.md': block });
    fs.symlinkSync('docs/linked.md', path.join(project.dir, 'AGENTS.md'));
    const files = (await readCheck(project)).violations.map(({ file }) => file);
    assert.deepEqual(files, ['docs/other.md']);
  });

  it('stops with an error when there are too many violations to hold in memory', async () => {
    const lines = 'bad\n'.repeat(60_000);
    const project = createRuleProject({
      '.context/rules/a.md': '---\nforbid: bad\n---\n# Only a warning\n',
      'a.txt': lines + lines,
      'b.txt': lines,
      'c.txt': lines,
      'd.txt': lines,
    });
    const { problems, violations } = await checkProject(project.dir, loadProjectRules(project.dir));
    assert.deepEqual(
      problems.map(({ file, severity }) => `${severity} ${file}`),
      ['error a.txt', 'error d.txt'],
    );
    assert.equal(violations.length, 120_000);
  });

  it('blocks a commit from a pre-commit hook, using the index that Git provides (needs a POSIX shell)', function () {
    if (isWindows) this.skip();
    const repository = createRuleProject({ 'shop/a.sql': OLD, 'shop/b.sql': OLD });
    writeFiles({ dir: path.join(repository.dir, 'shop') }, RULES);
    git(repository, 'init', '-q');
    commit(repository);
    const hook = `#!/bin/sh\ncd shop && exec '${process.execPath}' '${CTX}' check --staged\n`;
    fs.writeFileSync(path.join(repository.dir, '.git/hooks/pre-commit'), hook, { mode: 0o755 });
    // In a linked worktree, Git also sets GIT_DIR.
    const worktree = projectAt(path.join(tempDir(), 'worktree'));
    git(repository, 'worktree', 'add', '-q', worktree.dir);
    writeFiles(worktree, { 'shop/a.sql': `${OLD}bad\n`, 'shop/b.sql': `${OLD}fine\n` });
    git(worktree, 'commit', '-qm', 'Only the good file', 'shop/b.sql');
    const blocked = tryGit(worktree, 'commit', '-am', 'Everything');
    assert.equal(blocked.status, 1);
    assert.match(blocked.stderr, /^a\.sql:7:1 {2}error/);
  });

  it("doesn't blame a merge for the other branch's lines", async () => {
    const project = createRepository();
    git(project, 'checkout', '-qb', 'other');
    writeFiles(project, { 'db/old.sql': `their bad\n${OLD}`, 'theirs.sql': 'bad\n' });
    commit(project);
    git(project, 'checkout', '-q', 'main');
    writeFiles(project, { 'db/old.sql': `${OLD}our bad\n` });
    commit(project);
    git(project, 'merge', '-q', '--no-commit', 'other');
    fs.appendFileSync(path.join(project.dir, 'db/old.sql'), 'new bad\n');
    assert.deepEqual(await listViolations(project), ['db/old.sql:9']);
    assert.deepEqual(await listViolations(project, '--staged'), []);
  });

  it("is unaffected by the user's Git settings, and runs none of their programs", async () => {
    const project = createRepository({ '.gitattributes': '*.sql diff=x\n*.txt filter=x\n', 'a.txt': 'one\n' });
    const marker = path.join(tempDir(), 'ran').replaceAll('\\', '/');
    const programs = ['diff.external', 'diff.x.textconv', 'filter.x.clean', 'core.fsmonitor', 'core.pager'];
    const settings = {
      'diff.noprefix': 'true',
      'color.ui': 'always',
      'diff.renames': 'false',
      'diff.relative': 'true',
      'core.abbrev': '4',
    };
    for (const [key, value] of Object.entries(settings)) git(project, 'config', key, value);
    for (const key of programs) git(project, 'config', key, `touch '${marker}'; cat`);
    fs.rmSync(path.join(project.dir, 'db/old.sql'));
    writeFiles(project, { 'é.sql': `${OLD}bad\n`, 'a.txt': 'two\n' });
    assert.deepEqual(await listViolations(project), ['é.sql:7']);
    assert.equal(fs.existsSync(marker), false);
  });

  it('fails for a path argument that Git ignores or that is in a submodule', async () => {
    const project = createRepository({ '.gitignore': 'ignored.sql\nbuild/*\n' });
    const submodule = projectAt(path.join(project.dir, 'vendor'));
    writeFiles(submodule, { 'a.sql': 'bad\n' });
    git(submodule, 'init', '-q');
    commit(submodule);
    git(project, '-c', 'advice.addEmbeddedRepo=false', 'add', 'vendor');
    writeFiles(project, { 'ignored.sql': 'bad\n', 'build/a.sql': 'bad\n' });
    fs.mkdirSync(path.join(project.dir, 'empty'));
    const skipped = ['build', 'ignored.sql', 'vendor', 'vendor/a.sql'];
    for (const mode of [[], ['--all'], ['--staged']]) {
      const { code, problems } = await readCheck(project, ...mode, ...skipped, '.gitignore', 'db', 'empty', '.');
      assert.deepEqual([code, problems.map(({ file }) => file)], [1, skipped]);
    }
  });

  it("warns about changes that it can't compare because of a Git filter", async () => {
    const project = createRepository({ '.gitattributes': 'secret*.sql filter=crypt\n' });
    git(project, 'config', 'filter.crypt.clean', 'tr a-z n-za-m');
    writeFiles(project, { 'secret.sql': OLD });
    commit(project);
    writeFiles(project, { 'secret.sql': `${OLD}fine\n` });
    git(project, 'add', '-A');
    for (const mode of [[], ['--staged']]) {
      const { code, violations, problems } = await readCheck(project, '--strict', ...mode);
      const warnings = problems.map(({ file, severity }) => `${severity} ${file}`);
      assert.deepEqual([code, violations, warnings], [1, [], ['warning secret.sql']]);
    }
    writeFiles(project, { 'secret-new.sql': 'bad\n' });
    assert.deepEqual(await listViolations(project, 'secret-new.sql'), ['secret-new.sql:1']);
    assert.deepEqual(await listViolations(project, '--all', 'secret.sql'), ['secret.sql:3']);
  });

  it('checks whole files outside Git, in an ignored folder, and before the first commit', async () => {
    const project = createRuleProject({
      ...RULES,
      'a.sql': OLD,
      'node_modules/b.sql': OLD,
      '.gitignore': 'node_modules',
    });
    assert.deepEqual(await listViolations(project), ['a.sql:3']);
    assert.equal((await project.ctx(['check', '--staged'])).code, 78);
    git(project, 'init', '-q');
    assert.deepEqual(await listViolations(project), ['a.sql:3']);
    assert.deepEqual(await listViolations(project, '--staged'), []);
    git(project, 'add', '-A');
    assert.deepEqual(await listViolations(project, '--staged'), ['a.sql:3']);
    assert.equal((await project.ctx(['check', '--base', 'main'])).code, 78);
    const ignored = projectAt(path.join(project.dir, 'node_modules'));
    writeFiles(ignored, RULES);
    assert.deepEqual(await listViolations(ignored), ['b.sql:3']);
  });

  it("fails when it can't tell what changed", async () => {
    const project = createRepository();
    git(project, 'checkout', '-qb', 'feature');
    writeFiles(project, { 'a.sql': 'bad' });
    commit(project);
    const shallow = clone(project, { words: ['--depth', '1', '--no-single-branch'] });
    const result = await shallow.ctx(['check', '--base', 'origin/main', '--json']);
    assert.deepEqual([result.code, result.stdout], [78, '']);
    assert.match(result.stderr, /--unshallow/);
    assert.deepEqual(await listViolations(shallow), []);

    const getCode = async (...args: string[]) => (await project.ctx(['check', ...args])).code;
    assert.equal(await getCode('--base', 'missing'), 78);
    for (const args of [['--base='], ['--base=--all'], ['typo.sql'], ['..'], ['--all', '--staged']]) {
      assert.equal(await getCode(...args), 64, args.join(' '));
    }
    assert.equal((await ctx(['check'], { cwd: project.dir, env: { ...project.env, PATH: tempDir() } })).code, 78);
    writeFiles(project, { '.git/index': 'corrupt' });
    assert.deepEqual([await getCode(), await getCode('--all')], [78, 78]);
  });

  it("fails on invalid rules and files it can't check, and still runs the other rules", async () => {
    const project = createRepository();
    writeFiles(project, {
      '.context/rules/broken.md': "---\nglobs: a\nforbid: '('\n---\n# Broken\n",
      '.context/rules/example.md': '---\nglobs: a\nforbid: x\nexamples: { fail: y }\n---\n# Example\n',
      '.context/rules.yml': 'folders:\n  - missing\n',
      'huge.sql': Buffer.alloc(17 * 1024 * 1024, 'a'),
      Dockerfile: '',
    });
    const { code, problems, violations } = await readCheck(project);
    assert.equal(code, 1);
    assert.deepEqual(
      problems.map(({ file, line }) => `${file}:${line}`),
      ['.context/rules.yml:2', '.context/rules/broken.md:3', '.context/rules/example.md:4', 'huge.sql:1'],
    );
    assert.deepEqual(
      violations.map(({ rule }) => rule),
      ['user'],
    );
  });

  it('distinguishes a clean change from one that nothing checked', async () => {
    const project = createRepository();
    const summarize = async (): Promise<string> => (await project.ctx(['check'])).stdout;
    assert.match(await summarize(), /^No changes/);
    writeFiles(project, { 'a.txt': 'bad' });
    assert.match(await summarize(), /^No checks apply to the 1 changed file\./);
    assert.match((await project.ctx(['check', '--all', 'a.txt'])).stdout, /^No checks apply to the 1 file\. .* skips /);
    writeFiles(project, { 'a.sql': 'fine' });
    assert.match(await summarize(), /^No new violations in 1 /);
  });

  it('still fails when the reader of its output has exited', async () => {
    const project = createRuleProject({ ...RULES, 'a.sql': 'bad\n' });
    const running = project.start(['check']);
    running.process.stdout?.destroy();
    assert.equal((await running.finished).code, 1);
  });

  it('skips rule files, and applies exceptions and ignore comments', async () => {
    const project = createRuleProject({
      'standards/todo.md': '---\nforbid: TODO\n---\n# No TODO\n',
      '.context/rules/prose.md': 'Explain each TODO.',
      '.context/rules.yml':
        'folders: standards\nexceptions:\n  - { rule: todo, reason: Old TODO lists, paths: old/ }\n',
      'old/a.txt': 'TODO',
      'new/a.txt': '# ctx-ignore todo: tracked elsewhere\nTODO\nTODO\n',
    });
    const { violations, ignores, uncheckedRules } = await readCheck(project);
    assert.deepEqual(
      violations.map(({ file, line }) => `${file}:${line}`),
      ['new/a.txt:3'],
    );
    assert.deepEqual(ignores, [
      { file: 'new/a.txt', line: 1, rule: 'todo', reason: 'tracked elsewhere', state: 'used' },
    ]);
    assert.deepEqual(uncheckedRules, ['prose']);
  });

  it('puts the carets under the match, even in long lines and after tabs and wide characters', async () => {
    const project = createRuleProject({ ...RULES, 'a.sql': `\ta\t日本 bad\n${'x'.repeat(500)} bad\n` });
    const lines = (await project.ctx(['check'])).stdout.split('\n');
    assert.deepEqual(lines.slice(1, 3), ['    a  日本 bad', '            ^^^']);
    assert.deepEqual(lines.slice(4, 6), [`    …${'x'.repeat(39)} bad`, `${' '.repeat(45)}^^^`]);
  });

  it("doesn't let untrusted text control a terminal or forge a workflow command (needs POSIX file names)", async function () {
    if (isWindows) this.skip();
    const forged = '::warning::x ##[error]y \u001B[2J\u202E%0A';
    const project = createRuleProject({
      '.context/rules/a.md': `---\nforbid: bad\nrequire: "x\\n::stop-commands::x"\n---\n# ${forged}\n\n${forged}\r${forged}\n`,
      '.context/rules/::b\n::c.md': `---\nforbid: '(${forged}'\n---\n# B`,
      '.context/rules/c.md': forged,
      '::d,line=9\n::e.txt': `${forged}\r${forged} bad\n\nctx-ignore a: ${forged}`,
      'f.txt': `${forged} bad`,
    });
    for (const args of [
      ['check'],
      ['check', '--json'],
      ['rules'],
      ['rules', 'f.txt'],
      ['check', '--format', 'github'],
    ]) {
      const { stdout, stderr } = await project.ctx(args);
      const output = stdout + stderr;
      assert.match(output, /warning/);
      assert.doesNotMatch(output, /[\u001B\r\u202E]/);
      assert.doesNotMatch(output, /##\[/);
      const commands = output.split('\n').filter((line) => /^\s*::/.test(line));
      assert.equal(commands.length, args.includes('github') ? 5 : 0, output);
      for (const line of commands)
        assert.match(line, /^::\w+ file=[^:,]+,line=\d+,(?:col=\d+,endColumn=\d+,)?title=[^:,]+::/);
    }
  });
});
