/** Entries in a file of `.context` whose name isn't exactly one of the usual four. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import type { CliProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

const formatLearning = (title: string): string =>
  `# Learnings\n\n## [2026-03-14-093000] ${title}\n\n**Lesson**: Keep the freezer on.\n`;

function writeFiles(project: CliProject, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(project.file(name)), { recursive: true });
    fs.writeFileSync(project.file(name), text);
  }
}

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

  it('are read and merged in a folder of any spelling', async () => {
    const { ada } = await team.setUp();
    writeFiles(ada, {
      'Entries/learnings/a.md': formatLearning('Walruses need ice'),
      'entries/Learnings/b.md': formatLearning('Penguins need fish'),
    });
    assert.doesNotMatch(await output(ada, 'share', '--type', 'learning'), /not read/);
    assert.deepEqual(await team.readStages('learning'), ['current: Penguins need fish', 'current: Walruses need ice']);

    commit(ada);
    git(ada, 'push', '-q');
    git(ada, 'switch', '-qc', 'try');
    writeFiles(ada, { 'Entries/DECISIONS/c.md': '## [2026-03-15-093000] Buy ice\n\n**Decision**: Buy it daily.\n' });
    commit(ada);
    await output(ada, 'share', '--type', 'decision');
    assert.ok(!(await team.readStages()).includes('current: Buy ice'));
    git(ada, 'push', '-q', 'origin', 'try:main');
    await output(ada, 'sync');
    assert.ok((await team.readStages()).includes('current: Buy ice'));
  });

  it('are named by status, share and doctor if they have entries and are not read', async () => {
    const { ada } = await team.setUp();
    const learning = formatLearning('Walruses need ice');
    const rule = '---\nforbid: console.log\n---\n\n# No console\n';
    const strayFiles = {
      'learning.md': learning,
      'notes.md': learning,
      'convetions.md': '- Money is in cents\n',
      'notes/LEARNINGS.md': learning,
      'notes/2026/march.md': learning,
      'convention/money.md': '- Money is in cents\n',
      'TODO.md': '# To do\n\nIn no order.\n\nAsk first.\n\n- [ ] Buy ice\n',
      'next.md': '# Next\n\n- [ ] Buy ice\n- [x] Buy fish\n',
      'rule/x.md': '# Keep functions short\n',
      'no-console.md': rule,
    };
    writeFiles(ada, {
      ...strayFiles,
      'GLOSSARY.md': '# Glossary\n\n- Hub: a server\n',
      'CONSTITUTION.md': '# Constitution\n\n- [ ] Never commit secrets\n',
      'PLAYBOOK.md': '# Playbook\n\nRead first.\n\nThen write.\n\n- [ ] Did you test it?\n',
      'archive/learnings-2026.md': learning,
      'journal-site/docs/monday.md': learning,
      'templates/learning.md': learning,
      'learnings/ice.md': learning,
      'rules.yml': 'folders:\n  - .context/team-rules\n',
      'team-rules/no-console.md': rule,
      'rule/README.md': '# Rules\n',
    });
    // Many other files must not crowd out the stray ones.
    for (let count = 0; count < 300; count++) writeFiles(ada, { [`a/b/c/${count}.md`]: 'Prose.\n' });

    for (const args of [['status'], ['share', '--changed'], ['share', '--merged'], ['doctor']]) {
      const { stdout, stderr } = await ada.ctx(args);
      const names = (stdout + stderr).replaceAll('\\', '/').match(/(?<=\.context\/)\S+(?= is not read)/g);
      assert.deepEqual(names?.sort(), Object.keys(strayFiles).sort(), args.join(' '));
    }

    const agent = await startAgent(ada);
    const result = await agent.call('search_team_knowledge', { query: 'walruses' }).finally(agent.close);
    assert.match(result, /is not read.*"ctx doctor" names 9 more/);
  });
});
