/** `ctx uninstall` returns a repository to how it was, apart from its entries and rules. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../../support/git';
import { startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, logOf, projectAt, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const CI_SETUP = ['ci', 'setup', '--from', 'acme/ctx-hub@v1', '--host'];

async function createRepository(host: string): Promise<CliProject> {
  const project = projectAt(tempDir());
  git(project, 'init', '-q');
  writeFiles(project, {
    'AGENTS.md': '# Our notes\n',
    'CLAUDE.md': 'Be brief.\n',
    '.claude/settings.json': '{\n  "model": "ours"\n}\n',
    '.gitlab-ci.yml': 'build:\n  script: make\n',
  });
  commit(project);
  for (const args of [
    ['init'],
    ['add', 'rule', 'no-console', 'Use the logger', '--globs', '*.ts'],
    ['agent', 'install', 'Claude-Code', 'codex', 'gemini'],
    [...CI_SETUP, host],
  ])
    succeeded(await project.ctx(args));
  return project;
}

const listChanges = (project: CliProject): string => git(project, 'status', '--porcelain');
const hasMergeDriver = (project: CliProject): boolean => git(project, 'config', '--list').includes('merge.ctx');

describe('ctx uninstall (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it('removes everything but entries and rules once confirmed, and warns about pending entries', async () => {
    const project = await createRepository('gitlab');
    const hub = await startHub();
    await connect(project, hub);
    succeeded(await project.ctx(['add', 'convention', 'Shared', '--share']));
    await hub.stop();
    assert.equal((await project.ctx(['add', 'convention', 'Sent later', '--share'])).code, 75);
    const changes = listChanges(project);
    const unconfirmed = await project.ctx(['uninstall']);
    assert.equal(unconfirmed.code, 64);
    assert.match(unconfirmed.stdout, /\.mcp\.json[^]*AGENTS\.md[^]*\.gitlab\/ctx\.yml[^]*merge\.ctx[^]*connection/);
    assert.match(unconfirmed.stderr, /1 entry hasn't reached the hub[^]*--yes/);
    succeeded(await project.ctx(['uninstall', '--dry-run', '--yes']));
    assert.deepEqual([listChanges(project), hasMergeDriver(project)], [changes, true]);

    succeeded(await project.ctx(['uninstall', '--yes']));
    assert.deepEqual([listChanges(project), hasMergeDriver(project)], ['?? .context/\n', false]);
    assert.match(project.read('CONVENTIONS.md') + project.read('rules/no-console.md'), /Sent later[^]*Use the logger/);
    assert.equal((await project.ctx(['sync'])).code, 78);
    assert.equal(logOf(hub).length, 1);
    assert.match(succeeded(await project.ctx(['uninstall'])).stdout, /nothing to remove/);
  });

  it("keeps and names edited files, and keeps another project's merge driver", async () => {
    const project = await createRepository('github');
    succeeded(await project.ctx([...CI_SETUP, 'github', 'api']));
    const editedFiles = ['.github/workflows/ctx.yml', '.claude/skills/draft-rules/SKILL.md', '.context/.gitattributes'];
    for (const file of editedFiles) fs.appendFileSync(path.join(project.dir, file), '# Ours\n');
    const { stderr } = succeeded(await project.ctx(['uninstall', '--yes']));
    for (const file of editedFiles)
      assert.ok(stderr.includes(file) && fs.existsSync(path.join(project.dir, file)), file);
    assert.ok(hasMergeDriver(project));
    succeeded(await projectAt(path.join(project.dir, 'api')).ctx(['uninstall', '--yes']));
    assert.deepEqual(fs.readdirSync(path.join(project.dir, '.github/workflows')), ['ctx.yml']);
  });

  it('keeps the merge driver until the last worktree stops using it', async () => {
    const project = await createRepository('github');
    commit(project);
    const linked = projectAt(path.join(tempDir(), 'linked'));
    git(project, 'worktree', 'add', '-q', linked.dir);
    assert.match(succeeded(await linked.ctx(['uninstall', '--yes'])).stderr, /merge driver stays.*worktree/);
    git(linked, 'restore', '.');
    assert.match(succeeded(await project.ctx(['uninstall', '--yes'])).stderr, /merge driver stays.*worktree/);
    assert.ok(hasMergeDriver(project));
    succeeded(await linked.ctx(['uninstall', '--yes']));
    assert.ok(!hasMergeDriver(project));
  });

  it("names the Git hooks that run ctx, and accepts a folder with an instruction file's name", async () => {
    const project = await createRepository('github');
    const hooks = {
      '.git/hooks/pre-commit': '#!/bin/sh\nexec ctx check --staged\n',
      '.husky/commit-msg': '[ $# -gt 0 ] && npx ctx-hub@0.5.0 check\n',
      '.husky/post-merge': 'ctx feed\n',
      '.husky/pre-push': 'npm test && npx ctx-hub check --base main\n',
      '.config/lefthook.toml': '[[pre-commit.jobs]]\nrun = "ctx check --staged"\n',
      '.lefthook/pre-commit/rules.sh': 'ctx check --staged\n',
      '.lefthook-local/pre-push/rules.sh': 'ctx check\n',
      '.lintstagedrc.json': '{ "*": "ctx check --staged" }\n',
      '.pre-commit-config.yaml': 'repos:\n  - hooks:\n      - id: ctx-check\n',
      'lefthook.yml': 'pre-commit:\n  jobs:\n    - run: ctx check --staged\n',
      'package.json': '{ "simple-git-hooks": { "pre-commit": "ctx check --staged" } }\n',
    };
    const others = { '.git/hooks/commit-msg': '# ctx check\nkubectx check\n', '.clinerules/style.md': '- Be brief.\n' };
    writeFiles(project, { ...hooks, ...others, '.cursorrules/a.md': '', '.git/own-hooks/pre-push': 'ctx check\n' });
    const listHooks = async (): Promise<string[]> => {
      const { stderr } = succeeded(await project.ctx(['uninstall', '--yes']));
      return [...stderr.matchAll(/(\S+) still runs ctx/g)].map(([, file = '']) => file);
    };
    assert.deepEqual((await listHooks()).sort(), Object.keys(hooks).sort());
    git(project, 'config', 'core.hooksPath', '.git/own-hooks');
    assert.equal((await listHooks())[0], '.git/own-hooks/pre-push');
  });

  it("names the hook settings in a subproject's own folder", async () => {
    const repository = projectAt(tempDir());
    git(repository, 'init', '-q');
    writeFiles(repository, { 'web/.lintstagedrc.json': '{ "*": "ctx check --staged" }\n' });
    const project = projectAt(path.join(repository.dir, 'web'));
    succeeded(await project.ctx(['init', '.']));
    const { stderr } = succeeded(await project.ctx(['uninstall', '--yes']));
    assert.match(stderr, /web\/\.lintstagedrc\.json still runs ctx/);
  });

  it("ignores agents' paths that hold nothing of ctx, and names settings that were added by hand", async () => {
    const project = projectAt(tempDir());
    git(project, 'init', '-q');
    succeeded(await project.ctx(['init']));
    const shared = projectAt(tempDir());
    writeFiles(shared, { 'settings.json': '{}' });
    fs.symlinkSync(shared.dir, path.join(project.dir, '.gemini'), 'junction');
    const manual = {
      '.vscode/mcp.json': '{ "servers": { "ctx": { "command": "ctx", "args": ["mcp"] } } }',
      '.clinerules/hooks/TaskStart': 'ctx agent --hook --format cline\n',
    };
    writeFiles(project, { ...manual, '.codex': '', '.mcp.json/a': '', '.cursor/mcp.json': '{', 'opencode.json': '{}' });
    const { stderr } = succeeded(await project.ctx(['uninstall', '--yes']));
    const namedFiles = [...stderr.matchAll(/(\S+) still runs ctx/g)].map(([, file]) => file);
    assert.deepEqual(namedFiles, Object.keys(manual));
    succeeded(await project.ctx(['agent', 'uninstall']));

    writeFiles(project, { '.cursor/mcp.json': '{ "mcpServers": { "ctx":' });
    assert.match((await project.ctx(['uninstall', '--yes'])).stderr, /mcp\.json: it is not valid JSON/);
  });

  it('asks in a terminal, also after .context was deleted (needs script)', async function () {
    if (!hasTerminal) this.skip();
    const project = await createRepository('gitea');
    fs.rmSync(path.join(project.dir, '.context'), { recursive: true });
    const start = (CI?: string) => startOnTerminal(['uninstall'], { cwd: project.dir, env: { ...project.env, CI } });
    const { code, stdout } = await start('true').finished;
    assert.deepEqual([code, stdout.includes('[y/N]')], [64, false]);
    for (const answer of ['', 'y']) {
      const terminal = start();
      await until('the question', () => terminal.stdout().includes('[y/N]'));
      terminal.type(`${answer}\r`);
      succeeded(await terminal.finished);
      assert.equal(listChanges(project) === '', answer === 'y', listChanges(project));
    }
  });
});
