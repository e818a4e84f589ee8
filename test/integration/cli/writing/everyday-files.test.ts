/** Tests commands with files as spreadsheets and rule generators write them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';

describe('files that other tools wrote', () => {
  let project: CliProject;

  const put = (name: string, content: string | Buffer): void => {
    const file = path.join(project.dir, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, content);
  };

  before(async () => {
    project = await newProject('shop');
    for (const id of ['cents', 'sleep']) succeeded(await project.ctx(['add', 'convention', `On ${id}`, '--id', id]));
  });
  after(removeTempDirs);

  it('review --answers gives each row to its own entry', async () => {
    const forms = [
      'cents\t"Money" how, N?\tUnit?\rsleep\tWait N?\r',
      'Question 1;Title;ID;Question 2\r\n"""Money"" how,\nN?";a;cents;Unit?\r\nWait N?;b;sleep;\r\n',
      'id,question\ncents,"""Money"" how, N?"\nsleep,Wait N?\ncents,Unit?\n',
    ];
    for (const [index, form] of forms.entries()) {
      put('answers.csv', Buffer.from(`\uFEFF${form.replaceAll('N?', `${index}?`)}`, index === 1 ? 'utf16le' : 'utf8'));
      succeeded(await project.ctx(['review', '--answers', 'answers.csv']));
      const questions = project.read('CONVENTIONS.md').match(/(?<=\*\*Questions\*\*: ).*\?/g);
      assert.deepEqual(questions?.toSorted(), [`"Money" how, ${index}? Unit?`, `Wait ${index}?`]);
    }
  });

  it('review --answers changes nothing if it cannot understand the file', async () => {
    const before = project.read('CONVENTIONS.md');
    for (const [text, cause] of [
      ['id,title\ncents,Money', /Name the columns "id" and "question"/],
      ['cents\tWhy?\n\n\tHow?', /line 3, has no ID/],
      ['cents\t"Why?\nsleep\tHow?', /line 1 has a quote/],
    ] as const) {
      const { code, stderr } = await project.ctx(['review', '--answers', '-'], text);
      assert.deepEqual([code, project.read('CONVENTIONS.md')], [65, before]);
      assert.match(stderr, cause);
    }
  });

  it("import reads a generator's sources, and names the rule files that Git ignores", async () => {
    git(project, 'init', '-q');
    put('.gitignore', '/AGENTS.md\n.cursor/\n');
    put('.ruler/database.md', '# Database\n\n- Queries name their columns.\n');
    put('AGENTS.md', '- Keep this private.\n');
    put('.cursor/rules/forms.mdc', '- Every field has a label.\n');
    const { stdout } = succeeded(await project.ctx(['import', '--yes']));
    assert.match(stdout, /AGENTS\.md: Not imported, because Git ignores it/);
    assert.match(stdout, /forms\.mdc: Not imported, because Git ignores it/);
    assert.match(project.read('CONVENTIONS.md'), /their columns/);
    assert.doesNotMatch(project.read('CONVENTIONS.md'), /private|label/);

    succeeded(await project.ctx(['import', '.cursor/rules']));
    put('.cursor/rules/forms.mdc', '- Every field has a label.\n- Buttons have names.\n');
    assert.doesNotMatch(succeeded(await project.ctx(['import', '--yes'])).stdout, /forms\.mdc: Not imported/);
    assert.match(project.read('CONVENTIONS.md'), /Buttons have names/);
  });
});
