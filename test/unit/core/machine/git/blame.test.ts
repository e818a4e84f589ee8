import assert from 'node:assert/strict';
import path from 'node:path';
import { readCommittedLines } from '../../../../../core/machine/git/blame';
import { commit, git } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';
import { projectAt } from '../../../../support/projects';
import { writeFiles } from '../../../../support/rule-project';

describe('readCommittedLines (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it("gives each line its commit's time, also where a commit returns or a line looks like Git's output", async () => {
    const project = projectAt(tempDir());
    const save = (text: string, seconds: number): void => {
      writeFiles(project, { 'notes.md': text });
      commit({ ...project, env: { ...project.env, GIT_COMMITTER_DATE: `${seconds} +0000` } });
    };
    git(project, 'init', '-q');
    save('First\r\ncommitter-time 7\r\n\tLast\r\n', 1_600_000_000);
    save('First\r\nNew\r\ncommitter-time 7\r\n\tLast\r\n', 1_700_000_000);
    assert.deepEqual(await readCommittedLines(path.join(project.dir, 'notes.md')), [
      { text: 'First', timeMs: 1.6e12 },
      { text: 'New', timeMs: 1.7e12 },
      { text: 'committer-time 7', timeMs: 1.6e12 },
      { text: '\tLast', timeMs: 1.6e12 },
    ]);
  });
});
