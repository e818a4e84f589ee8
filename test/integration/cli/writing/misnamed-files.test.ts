/** Entries in a file of `.context` whose name isn't exactly one of the usual four. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import { json, output } from '../../../support/two-clones';

const formatLearning = (title: string): string =>
  `# Learnings\n\n## [2026-03-14-093000] ${title}\n\n**Lesson**: Keep the freezer on.\n`;

describe('misnamed entry files (needs Git)', () => {
  const team = useDraftTeam();

  it('are read, written and merged in any letter case', async () => {
    const { ada } = await team.setUp();
    fs.writeFileSync(ada.file('Learnings.md'), formatLearning('Walruses need ice'));
    assert.doesNotMatch(await output(ada, 'share', '--type', 'learning'), /not read/);
    assert.deepEqual(await team.readStages('learning'), ['current: Walruses need ice']);

    git(ada, 'mv', '.context/DECISIONS.md', '.context/decisions.md');
    await output(ada, 'init');
    await output(ada, 'add', 'decision', 'Retry', '-m', 'Try it twice.');
    assert.ok(!fs.readdirSync(ada.file('')).includes('DECISIONS.md'));
    commit(ada);
    git(ada, 'switch', '-qc', 'try');
    edit(ada, 'decisions.md', 'thirty', 'sixty');
    commit(ada);
    await output(ada, 'share', '--changed');
    git(ada, 'push', '-q', 'origin', 'try:main');
    await output(ada, 'sync');
    const { entries } = await json<{ entries: { content: string; draft?: unknown }[] }>(
      team.reader,
      'list',
      'decision',
      '--project',
      team.project,
    );
    assert.deepEqual(
      entries.map(({ content, draft }) => [content.includes('sixty'), draft]),
      [[true, undefined]],
    );
  });

  it('are not imported a second time in another letter case', async () => {
    const { ada } = await team.setUp();
    fs.rmSync(ada.file('LEARNINGS.md'), { force: true });
    fs.writeFileSync(ada.file('Learnings.md'), formatLearning('Walruses need ice'));
    const { stderr } = await ada.ctx(['import', '.context/Learnings.md', '--yes']);
    assert.match(stderr, /already in this project's \.context/);
  });

  it('are named by status, share and doctor if they have entries and are not read', async () => {
    const { ada } = await team.setUp();
    fs.writeFileSync(ada.file('learning.md'), formatLearning('Walruses need ice'));
    fs.writeFileSync(ada.file('notes.md'), formatLearning('Penguins need fish'));
    fs.writeFileSync(ada.file('convetions.md'), '- Money is in cents\n');
    fs.writeFileSync(ada.file('GLOSSARY.md'), '# Glossary\n\n- Hub: a server\n');
    for (const args of [['status'], ['share', '--changed'], ['share', '--merged'], ['doctor']]) {
      const { stdout, stderr } = await ada.ctx(args);
      const names = (stdout + stderr).match(/\w+\.md(?= is not read)/g)?.sort();
      assert.deepEqual(names, ['convetions.md', 'learning.md', 'notes.md'], args.join(' '));
    }
  });
});
