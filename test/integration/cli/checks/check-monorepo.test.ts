/** Tests `ctx check` and `ctx rules` in a repository with nested projects. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';
import { runCommand } from '../../../support/run-command';

const rule = (settings: string): string => `---\n${settings}\nseverity: error\n---\n# A rule\n`;
const RULES = {
  '.context/rules/no-todo.md': rule("globs: '*.js'\nforbid: TODO"),
  'services/api/.context/rules/logger.md': rule("globs: '/src/*.js'\nforbid: console"),
  'services/api/src/jobs/.context/rules/no-sleep.md': rule('forbid: sleep'),
  'services/web/.context/rules/no-alert.md': rule('forbid: alert'),
};
const BAD = 'TODO\nconsole\nsleep\nalert\n';
const CHANGES = Object.fromEntries(
  ['a.js', 'services/api/src/a.js', 'services/api/src/jobs/a.js', 'services/web/a.js'].map((file) => [file, BAD]),
);

const inFolder = (project: CliProject, folder: string): CliProject => ({
  ...project,
  ctx: (args) => runCommand(args, { cwd: path.join(project.dir, folder), env: project.env }),
});

function createMonorepo(files: Readonly<Record<string, string>> = RULES): CliProject {
  const project = createRuleProject(files);
  git(project, 'init', '-q');
  commit(project);
  return project;
}

async function listViolations(project: CliProject, ...args: string[]): Promise<string[]> {
  const { violations, problems } = await readCheck(project, ...args);
  assert.deepEqual(problems, []);
  return violations.map(({ file, rule: id }) => `${file} ${id}`);
}

async function listRuleFiles(project: CliProject, ...args: string[]): Promise<string[]> {
  const { stdout } = succeeded(await project.ctx(['rules', '--json', ...args]));
  return (JSON.parse(stdout) as { rules: { file: string }[] }).rules.map(({ file }) => file).sort();
}

describe('rules in a monorepo', () => {
  after(removeTempDirs);

  it("tries another project's rule by name, and names the projects that it didn't try", async () => {
    const project = createMonorepo({ ...RULES, ...CHANGES });
    const tryRules = async (folder: string, ...names: string[]) =>
      succeeded(await inFolder(project, folder).ctx(['rules', '--try', ...names]));
    assert.match((await tryRules('', 'logger')).stdout, /1 match in .*\n +services\/api\/src\/a\.js:2 /);
    assert.match((await tryRules('services/web', 'no-todo')).stdout, /4 matches/);
    assert.match((await tryRules('')).stderr, /Didn't try .* services\/api, services\/api\/src\/jobs, services\/web\./);
    assert.match((await project.ctx(['rules', '--try', 'logger', 'no-alert'])).stderr, /different projects/);
    writeFiles(project, { 'services/web/.context/rules/no-todo.md': rule('forbid: (') });
    assert.equal((await inFolder(project, 'services/web').ctx(['rules', '--try', 'no-todo'])).code, 65);
    fs.rmSync(path.join(project.dir, '.context'), { recursive: true });
    assert.match((await tryRules('', 'no-alert')).stdout, /1 match/);
  });

  it('applies the rules of every project around a file, in every mode', async () => {
    const project = createMonorepo();
    git(project, 'switch', '-qc', 'feature');
    writeFiles(project, CHANGES);
    const expected = [
      'a.js no-todo',
      'services/api/src/a.js no-todo',
      'services/api/src/a.js logger',
      'services/api/src/jobs/a.js no-todo',
      'services/api/src/jobs/a.js no-sleep',
      'services/web/a.js no-todo',
      'services/web/a.js no-alert',
    ];
    assert.deepEqual(await listViolations(project), expected);
    assert.deepEqual(await listViolations(inFolder(project, 'services')), expected);
    git(project, 'add', '-A');
    assert.deepEqual(await listViolations(project, '--staged'), expected);
    commit(project);
    assert.deepEqual(await listViolations(project, '--base', 'main'), expected);
    assert.deepEqual(await listViolations(project, '--all'), expected);
    assert.deepEqual(await listViolations(project, '--all', 'services/web'), expected.slice(5));
  });

  for (const hasGit of [true, false]) {
    it(`checks a nested project's files from inside it, ${hasGit ? 'in' : 'outside'} Git`, async () => {
      const project = hasGit ? createMonorepo() : createRuleProject(RULES);
      writeFiles(project, CHANGES);
      const api = inFolder(project, 'services/api');
      const expected = ['src/a.js no-todo', 'src/a.js logger', 'src/jobs/a.js no-todo', 'src/jobs/a.js no-sleep'];
      assert.deepEqual(await listViolations(api), expected);
      assert.deepEqual(await listViolations(api, '../web'), ['../web/a.js no-todo', '../web/a.js no-alert']);
      assert.equal((await api.ctx(['check', '../../..'])).code, 64);
    });
  }

  it('works at the root of a repository that has projects only in subfolders', async () => {
    const project = createMonorepo();
    fs.rmSync(path.join(project.dir, '.context'), { recursive: true });
    commit(project);
    assert.match(succeeded(await project.ctx(['check'])).stdout, /^No changes to check/);
    writeFiles(project, { 'services/web/a.js': BAD });
    assert.deepEqual(await listViolations(project), ['services/web/a.js no-alert']);
    assert.deepEqual(await listRuleFiles(project, 'services/web/new.js'), ['services/web/.context/rules/no-alert.md']);
  });

  it('reports a shared rule once, and accepts an ignore comment that any project uses', async () => {
    const project = createMonorepo({
      ...RULES,
      'services/web/.context/rules/no-todo.md': RULES['.context/rules/no-todo.md'],
    });
    writeFiles(project, { 'services/web/a.js': 'TODO\n\nalert // ctx-ignore no-alert: a demo\n' });
    const { errors, warnings, ignores } = await readCheck(project);
    assert.deepEqual([errors, warnings, ignores.length], [1, 0, 1]);
  });

  it("reports a nested project's invalid rule, but only if the change touches that project", async () => {
    const project = createMonorepo({ ...RULES, 'services/web/.context/rules/broken.md': rule("forbid: '('") });
    writeFiles(project, { 'a.js': 'fine\n' });
    assert.deepEqual(await listViolations(project), []);
    writeFiles(project, { 'services/web/a.js': 'fine\n' });
    const { code, problems } = await readCheck(project);
    assert.deepEqual([code, problems.map(({ file }) => file)], [1, ['services/web/.context/rules/broken.md']]);
  });

  it("lists every project's rules for a path, and names the other projects in the overview", async () => {
    const project = createMonorepo();
    const [outer, logger, , alert] = Object.keys(RULES);
    assert.deepEqual(await listRuleFiles(project, 'services/api/src/new.js'), [outer, logger]);
    assert.deepEqual(await listRuleFiles(project, 'services/web/'), [alert]);
    const api = inFolder(project, 'services/api');
    assert.deepEqual(await listRuleFiles(api, 'src/new.js'), [`../../${outer}`, '.context/rules/logger.md']);
    assert.deepEqual(await listRuleFiles(api, '../web/a.css'), ['../web/.context/rules/no-alert.md']);
    assert.match(
      succeeded(await api.ctx(['rules'])).stdout,
      /enclosing.*\n {2}\.\.\/\.\.\n[^]*nested.*\n {2}src\/jobs\n/,
    );
  });
});
