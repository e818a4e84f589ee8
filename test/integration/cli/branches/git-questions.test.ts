/** A command asks Git each question once, and a process that lives long never answers from an earlier command. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findGitOnPath } from '../../../../core/machine/git/process';
import { useDraftTeam } from '../../../support/draft-team';
import { clone, commit, git } from '../../../support/git';
import { CTX, run, tempDir } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';
import { output } from '../../../support/two-clones';

/** Starts a process, because ctx looks for Git in its own environment. */
async function listQuestions({ dir, env }: CliProject, ...args: string[]): Promise<string[]> {
  const program = path.join(tempDir(), 'git');
  const script = `#!/bin/sh\necho "$*" >> "$0.log"\nexec "${findGitOnPath() ?? ''}" "$@"\n`;
  fs.writeFileSync(program, script, { mode: 0o755 });
  fs.writeFileSync(`${program}.log`, '');
  succeeded(await run([process.execPath, CTX, ...args], { cwd: dir, env: { ...env, CTX_GIT: program } }).finished);

  const lines = fs.readFileSync(`${program}.log`, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => line.replace(/^(?:-c \S+ )+/, ''));
}

async function listRepeatedQuestions(project: CliProject, ...args: string[]): Promise<string[]> {
  const questions = await listQuestions(project, ...args);
  return questions.filter((question, index) => questions.indexOf(question) < index);
}

describe('the questions that ctx asks Git (needs Git and a POSIX shell)', () => {
  const team = useDraftTeam();
  const addDecision = (title: string): string[] => ['add', 'decision', title, '-m', 'It is faster.', '--share'];

  before(function () {
    if (process.platform === 'win32') this.skip();
  });

  it('are at most three for a share, on any branch, with and without a remote', async () => {
    const { bob } = await team.setUp();
    fs.writeFileSync(path.join(bob.dir, 'README.md'), '# Shop\n');
    await output(bob, 'init', '--one-file-per-entry');
    commit(bob);
    for (const remote of ['with a remote', 'without']) {
      if (remote === 'without') git(bob, 'remote', 'remove', 'origin');
      // After a change to the settings or the documents, one command lists the documents again.
      await output(bob, 'search', 'payment');
      for (const branch of ['main', 'idea']) {
        git(bob, 'switch', '-qC', branch);
        const questions = await listQuestions(bob, ...addDecision(`On ${branch} ${remote}`));
        assert.ok(questions.length <= 3, `On ${branch} ${remote}:\n${questions.join('\n')}`);
        commit(bob);
      }
    }
    const drafts = (await team.readStages()).filter((stage) => stage.startsWith('draft'));
    assert.deepEqual(drafts, ['draft: On idea with a remote', 'draft: On idea without']);
  });

  it('are not repeated by a share from a branch, or by the status of its draft', async () => {
    const { ada } = await team.setUp();
    git(ada, 'switch', '-qc', 'idea');
    assert.deepEqual(await listRepeatedQuestions(ada, ...addDecision('Use a queue')), []);
    commit(ada);
    git(ada, 'switch', '-q', 'main');
    assert.deepEqual(await listRepeatedQuestions(ada, 'status'), []);
  });

  it('are not repeated by sharing edits from a branch, or by the commands that follow', async () => {
    const { ada, id } = await team.setUp();
    const file = path.join(ada.dir, '.context/DECISIONS.md');
    const listRepeatsOfEdit = (title: string, ...args: string[]): Promise<string[]> => {
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/Payment timeout.*/, title));
      return listRepeatedQuestions(ada, 'share', ...args);
    };
    assert.deepEqual(await listRepeatsOfEdit('Payment timeout of a minute', '--changed', '--dry-run'), []);
    git(ada, 'switch', '-qc', 'idea');
    assert.deepEqual(await listRepeatsOfEdit('Payment timeout of an hour', '--changed'), []);
    assert.deepEqual(await listRepeatsOfEdit('Payment timeout of a day', '--changed'), []);
    assert.match(await output(team.reader, 'list', '--project', team.project), /\[draft edit\]/);

    for (const args of [['sync'], ['feed'], ['list'], ['search', 'payment'], ['review'], ['doctor'], ['retire', id]])
      assert.deepEqual(await listRepeatedQuestions(ada, ...args), [], args.join(' '));
  });

  it('are not repeated by the first read after a draft has arrived', async () => {
    const { ada } = await team.setUp();
    for (const [index, args] of [['list'], ['search', 'queue'], ['show', '1'], ['feed'], ['sync']].entries()) {
      git(ada, 'switch', '-qc', `idea-${index}`);
      await output(ada, ...addDecision(`Use queue ${index}`));
      await output(ada, 'sync');
      commit(ada);
      git(ada, 'switch', '-q', 'main');
      assert.deepEqual(await listRepeatedQuestions(ada, ...args), [], args.join(' '));
    }
  });

  it('are not repeated after ctx has written a file', async () => {
    const { ada } = await team.setUp();
    await output(ada, 'add', 'task', 'Rotate the key', '--share');
    commit(ada);
    assert.deepEqual(await listRepeatedQuestions(ada, 'task', 'done', 'Rotate'), []);
  });

  it('are not repeated by connecting a new clone, or by its first share', async () => {
    const { ada, bob } = await team.setUp();
    await output(ada, ...addDecision('Not pushed yet'));
    const { address, adminTokenFile } = team.hub;
    const register = ['connection', 'register', address, '--token-file', adminTokenFile, '--project', team.project];
    assert.deepEqual(await listRepeatedQuestions(clone(bob), ...register), []);
    // A clone's first entry installs the merge driver. That changes Git's settings, and so what it may ignore.
    await output(bob, 'add', 'task', 'Rotate the key');
    assert.deepEqual(await listRepeatedQuestions(bob, ...addDecision('Use a queue')), []);
  });

  it('are not repeated before the first commit, or by an import', async () => {
    const project = await newProject('blank');
    git(project, 'init', '-q');
    await connect(project, team.hub);
    await output(project, 'add', 'task', 'Rotate the key');
    assert.deepEqual(await listRepeatedQuestions(project, ...addDecision('Use a queue')), []);
    assert.deepEqual(await listRepeatedQuestions(project, 'import'), []);
  });

  it('are not repeated by an edit, except that the editor may have changed the branch', async () => {
    const { ada, id } = await team.setUp();
    const editor = path.join(tempDir(), 'append');
    // Only the questions that follow the editor stay in the log.
    const script = '#!/bin/sh\necho More. >> "$1"\ngit switch -qc idea\n: > "$CTX_GIT.log"\n';
    fs.writeFileSync(editor, script, { mode: 0o755 });
    const withEditor = { ...ada, env: { ...ada.env, VISUAL: editor } };
    assert.deepEqual(await listRepeatedQuestions(withEditor, 'edit', id, '--share'), []);
    assert.match(await output(team.reader, 'list', '--project', team.project), /\[draft edit\]/);
  });

  it('are asked again by the next command of the same process', async () => {
    const { ada } = await team.setUp();
    await output(ada, ...addDecision('On main'));
    git(ada, 'switch', '-qc', 'idea');
    await output(ada, ...addDecision('On a branch'));
    assert.deepEqual(await team.readStages(), ['current: On main', 'current: Payment timeout', 'draft: On a branch']);
  });
});
