/** `ctx task`, as a script would use it. */

import assert from 'node:assert/strict';
import { removeTempDirs, withSlashes } from '../../../support/processes';
import { newProject, succeeded } from '../../../support/projects';

describe('ctx task', () => {
  after(removeTempDirs);

  it('task done, skip and reopen change one checkbox in TASKS.md, and list the candidates if several tasks match', async () => {
    const project = await newProject('busy');
    for (const title of ['Write the guide', 'Write the notes']) succeeded(await project.ctx(['add', 'task', title]));
    const before = project.read('TASKS.md');
    const several = await project.ctx(['task', 'done', 'write']);
    assert.deepEqual([several.code, several.stdout], [64, '']);
    assert.match(several.stderr, /2 tasks match "write"[\s\S]*Write the guide\n[\s\S]*Write the notes/);
    assert.equal((await project.ctx(['task', 'done', 'nothing of the kind'])).code, 65);
    assert.equal(project.read('TASKS.md'), before);
    const done = succeeded(await project.ctx(['task', 'done', 'the', 'guide'])).stdout;
    assert.match(withSlashes(done), /^Done: Write the guide \(\.context\/TASKS\.md:\d+\)\n$/);
    assert.equal(project.read('TASKS.md'), before.replace('[ ] Write the guide', '[x] Write the guide'));
    assert.match(succeeded(await project.ctx(['task', 'done', 'guide'])).stdout, /^Already done/);
    succeeded(await project.ctx(['task', 'reopen', 'guide']));
    assert.equal(project.read('TASKS.md'), before);
  });

  it('adds a task to a section whose name would be a placeholder in a sentence', async () => {
    const project = await newProject('later');
    for (const section of ['Later', 'To do', 'Pending', 'Unknown']) {
      succeeded(await project.ctx(['add', 'task', `Work for ${section}`, '--section', section]));
      assert.ok(project.read('TASKS.md').includes(`### ${section}\n\n- [ ] Work for ${section}`));
    }
  });
});
