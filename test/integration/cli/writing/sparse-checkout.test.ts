/** A file that a sparse checkout leaves out looks missing. Creating it would replace the committed one. */

import assert from 'node:assert/strict';
import { clone, commit, git } from '../../../support/git';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

describe('a sparse checkout (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  function createSparseClone(...patterns: string[]) {
    const team = createRuleProject({
      '.context/CONVENTIONS.md': '# Conventions\n\n- Name branches after their ticket\n',
      '.context/rules/dialogs.md': "---\nglobs: '*.js'\nforbid: alert\n---\n# Use dialogs\n",
      '.context/rules.yml': 'sources: []\n',
      '.claude/settings.json': '{ "model": "opus" }\n',
      '.github/workflows/ctx.yml': 'name: ours\n',
      'site/app.js': 'let a;\n',
    });
    git(team, 'init', '-q');
    commit(team);
    const project = clone(team, { words: ['--sparse'] });
    git(project, 'sparse-checkout', 'set', ...patterns);
    return project;
  }

  it('keeps every command from replacing a file that is left out', async () => {
    const project = createSparseClone('site');
    const assertRefused = async (...args: string[]): Promise<void> => {
      const { code, stderr } = await project.ctx(args);
      assert.equal(code, 78, `${args.join(' ')}: ${stderr}`);
      assert.match(stderr, /git sparse-checkout add \.\w+/);
      assert.equal(git(project, 'status', '--porcelain', '--untracked-files=no'), '', args.join(' '));
    };
    await assertRefused('init');
    assert.equal(git(project, 'status', '--porcelain', '--ignored'), '');
    // Local state keeps the folder alive when the checkout is narrowed later.
    writeFiles(project, { '.context/hub/.gitignore': '*\n' });
    await assertRefused('add', 'convention', 'Squash merges');
    await assertRefused('add', 'rule', 'dialogs', 'Another text', '--globs', '*.js');
    await assertRefused('init', '--one-file-per-entry');

    git(project, 'sparse-checkout', 'add', '.context');
    succeeded(await project.ctx(['init']));
    await assertRefused('agent', 'install', '--client', 'claude');
    await assertRefused('ci', 'setup', '--host', 'github', '--from', 'acme/ctx-hub@v1');
  });

  it('keeps "rules off" from replacing a rules.yml that is left out', async () => {
    const project = createSparseClone('--no-cone', '/*', '!rules.yml');
    const { code, stderr } = await project.ctx(['rules', 'off', 'dialogs', 'Too noisy']);
    assert.equal(code, 78, stderr);
    assert.equal(git(project, 'status', '--porcelain', '--untracked-files=no'), '');
  });
});
