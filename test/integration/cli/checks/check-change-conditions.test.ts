/** Tests `alsoChange` and `onlyChangedBy` through `ctx check`, in real repositories. */

import assert from 'node:assert/strict';
import { commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import type { CliProject } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

type Files = Readonly<Record<string, string>>;

const RULE_FILE = '.context/rules/a.md';
const toRule = (check: string): Files => ({
  [RULE_FILE]: `---\nglobs: 'src/'\nchecks:\n  ${check}\nseverity: error\n---\n# A rule\n`,
});
const SOURCE = `option('a');\n${'other();\n'.repeat(9)}`;

function createBranch(check: string): CliProject {
  const project = createRuleProject({ ...toRule(check), 'src/a.ts': SOURCE, 'src/b.ts': 'b\n' });
  git(project, 'init', '-q');
  commit(project);
  git(project, 'switch', '-qc', 'feature');
  return project;
}

function commitAsBot(project: CliProject, files: Files): void {
  writeFiles(project, files);
  git(project, 'add', '-A');
  git(project, 'commit', '-qm', 'Release', '--author', 'release[bot] <bot@example.org>');
}

/** @returns the exit code with `--strict`, then one line for each finding */
async function check(project: CliProject, ...args: string[]): Promise<unknown[]> {
  const { code, stdout } = await project.ctx(['check', '--json', '--strict', ...args]);
  const output = JSON.parse(stdout) as Record<string, { file: string }[]>;
  return [
    code,
    ...['problems', 'violations', 'notices'].flatMap((list) =>
      (output[list] ?? []).map(({ file }) => `${list} ${file}`),
    ),
  ];
}

const checkBranch = (project: CliProject): Promise<unknown[]> => check(project, '--base', 'main');

describe('ctx check with conditions on changes', () => {
  after(removeTempDirs);

  it('asks for a change only if a file is added', async () => {
    const project = createBranch('alsoChange: { files: list.json, on: add }');
    writeFiles(project, { 'src/b.ts': 'edited\n' });
    assert.deepEqual(await checkBranch(project), [0]);
    writeFiles(project, { 'src/c.ts': 'new\n' });
    assert.deepEqual(await checkBranch(project), [1, 'violations src/c.ts']);
    assert.deepEqual(await check(project), [0, 'notices src/c.ts']);
    writeFiles(project, { 'list.json': '[]\n' });
    assert.deepEqual(await checkBranch(project), [0]);
  });

  it('asks for a change only if a matching line is new, and not if it moved', async () => {
    const project = createBranch("alsoChange: { files: test/, addedLine: 'option\\(' }");
    git(project, 'mv', 'src/a.ts', 'src/c.ts');
    assert.deepEqual(await checkBranch(project), [0]);
    git(project, 'rm', '-qf', 'src/c.ts');
    writeFiles(project, { 'src/b.ts': "b\n  option('a');\n" });
    commit(project, 'Move a');
    assert.deepEqual(await checkBranch(project), [0]);
    writeFiles(project, { 'src/b.ts': "b\n  option('a');\noption('b');\n" });
    assert.deepEqual(await check(project, '--staged'), [0]);
    commit(project, 'Add b');
    assert.match((await project.ctx(['check', '--base', 'main'])).stdout, /The line "option\('b'\);" was added, so/);
    assert.match(
      (await project.ctx(['rules', '--try', 'a', '--commits', '2'])).stdout,
      /1 of the last 2 commits\n.*Add b \(/,
    );
  });

  it("counts the lines of a file that moves out of the rule's files, or into them", async () => {
    const project = createBranch("alsoChange: { files: NEWS, addedLine: 'option\\(', removedLine: 'option\\(' }");
    git(project, 'mv', 'src/a.ts', 'a.ts');
    assert.deepEqual(await checkBranch(project), [1, 'violations src/a.ts']);
    commit(project, 'Retire a');
    git(project, 'mv', 'a.ts', 'src/c.ts');
    assert.deepEqual(await check(project, '--base', 'HEAD'), [1, 'violations src/c.ts']);
    assert.deepEqual(await checkBranch(project), [0]);
  });

  it('sees the lines of a deleted file, and reports a file that it cannot read', async () => {
    const project = createBranch("alsoChange: { files: NEWS, removedLine: 'option\\(' }");
    git(project, 'rm', '-q', 'src/a.ts');
    writeFiles(project, { 'src/b.ts': '\0\u0001\u0002'.repeat(100) });
    assert.deepEqual(await checkBranch(project), [1, 'problems src/b.ts', 'violations src/a.ts']);
  });

  for (const setting of ["onlyChangedBy: '*[bot]'", "alsoChange: { files: NEWS, exceptAuthors: 'bot@example.org' }"]) {
    it(`exempts a file as long as only the bot has changed it, with ${setting}`, async () => {
      const project = createBranch(setting);
      commitAsBot(project, { 'src/a.ts': 'bot\n', 'src/b.ts': 'bot\n' });
      assert.deepEqual(await checkBranch(project), [0, 'notices src/a.ts']);
      const { stdout } = await project.ctx(['check', '--base', 'main']);
      assert.match(
        stdout,
        /notice.*\n +This file and 1 other changed in the name of release\[bot\] <bot@example\.org>/,
      );
      assert.match(
        (await project.ctx(['rules', '--try', 'a', '--commits', '1'])).stdout,
        /flagged 0 of the last 1 commit/,
      );

      const mixed = [1, 'violations src/b.ts', 'notices src/a.ts'];
      writeFiles(project, { 'src/b.ts': 'person\n' });
      assert.deepEqual(await checkBranch(project), mixed);
      commit(project);
      commitAsBot(project, { 'src/b.ts': 'bot again\n' });
      assert.deepEqual(await checkBranch(project), mixed);
    });
  }

  it('suggests skipping the hook only if that lets nothing else through', async () => {
    const project = createBranch('forbidChange: [add, edit]\n  forbid: debugger');
    const advise = async (files: Files): Promise<string> => {
      git(project, 'reset', '-q', '--hard');
      writeFiles(project, files);
      git(project, 'add', '-A');
      return (await project.ctx(['check', '--staged'])).stdout;
    };
    assert.match(await advise({ 'src/a.ts': 'new\n' }), /--no-verify/);
    const lineAdvice = await advise({ 'src/a.ts': 'debugger\n' });
    const fileAdvice = await advise({ 'src/.env': 'a\n' });
    assert.match(lineAdvice, /add the comment[^]*commit message/);
    assert.match(fileAdvice, /git reset -- <file>/);
    assert.doesNotMatch(lineAdvice + fileAdvice, /--no-verify/);
  });

  it("passes the bot's own pre-commit hook, and reports a change that exempts its author", async () => {
    const project = createBranch('onlyChangedBy: release');
    writeFiles(project, { 'src/a.ts': 'new\n' });
    git(project, 'add', '-A');
    assert.deepEqual(await check(project, '--staged'), [1, 'violations src/a.ts']);
    git(project, 'config', 'user.name', 'Release');
    git(project, 'config', 'user.email', 'release@example.org');
    assert.deepEqual(await check(project, '--staged'), [0, 'notices src/a.ts']);

    git(project, 'config', 'user.name', 'Ada');
    writeFiles(project, toRule('onlyChangedBy: [release, ada]'));
    assert.match((await project.ctx(['check'])).stdout, /Changes a check of a \(previously: Only release may/);
  });
});
