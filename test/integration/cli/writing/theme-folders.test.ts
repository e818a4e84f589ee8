/** Entries that the original ctx has moved to `.context/decisions/`, `learnings/` and `conventions/`. */

import assert from 'node:assert/strict';
import { removeTempDirs } from '../../../support/processes';
import { newProject, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';

const formatDecision = (title: string): string =>
  `## [2026-04-16-100000] ${title}\n\n**Status**: Accepted\n\n**Context**: It came up.\n\n**Rationale**: Simpler.\n\n---\n\n`;

describe('theme folders', () => {
  after(removeTempDirs);

  it('are named by init, list and doctor until a bare import has read them', async () => {
    const project = await newProject('tool');
    writeFiles(project, {
      '.context/DECISIONS.md': `# Decisions\n\n${formatDecision('Stay short')}## Themes\n\n- [money](decisions/money.md)\n`,
      '.context/decisions/money.md': `# money\n\n${formatDecision('Use cents')}${formatDecision('Round late')}`,
      '.context/decisions/empty.md': '# empty\n',
      '.context/learnings/git.md': '# git\n\n## [2026-04-17-100000] Hooks need a path\n\n**Lesson**: Set it.\n',
      '.context/conventions/cli.md': '# cli\n\n## Flags\n\n- Spell out every flag\n',
    });
    const runAll = async (): Promise<string[]> => {
      const results = [await project.ctx(['init']), await project.ctx(['list']), await project.ctx(['doctor'])];
      return results.map(({ stdout, stderr }) => stdout + stderr);
    };
    for (const output of await runAll())
      assert.match(
        output,
        /4 entries in \.context\/decisions, \.context\/learnings and \.context\/conventions[^]*ctx import/,
      );
    assert.match(succeeded(await project.ctx(['import', '--yes'])).stdout, /Added 4 entries/);
    const outputs = await runAll();
    for (const output of outputs) assert.doesNotMatch(output, /until imported/);
    for (const title of ['Stay short', 'Use cents', 'Round late', 'Hooks need a path', 'Spell out every flag'])
      assert.equal(outputs[1]?.split(title).length, 2, title);

    writeFiles(project, {
      '.context/decisions/new.md': `# new\n\n${formatDecision('Use cents')}${formatDecision('Go on')}`,
    });
    assert.match((await project.ctx(['list'])).stderr, /1 entry in \.context\/decisions won't/);
  });
});
