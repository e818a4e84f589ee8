/** Tests following rules from a Git repository that keeps Cursor rules in a subfolder. */

import assert from 'node:assert/strict';
import { newRepository, runJson } from '../../../support/followed-rules';
import { commit } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { readCheck, writeFiles } from '../../../support/rule-project';

describe('following nested Cursor rules through Git', () => {
  after(removeTempDirs);

  it("keeps the source's folder scope, unless --folder selects the folder", async () => {
    const source = await newRepository('platform');
    const shop = await newRepository('shop');
    writeFiles(source, {
      '.context/rules.yml': 'folders: web/.cursor/rules\n',
      'web/.cursor/rules/no-bad.mdc': '---\nglobs: *.ts\nforbid: bad\n---\n# No bad lines\n',
    });
    commit(source);
    writeFiles(shop, { 'web/a.ts': 'bad\n', 'api/a.ts': 'bad\n' });
    const listFiles = async (): Promise<string[]> => (await readCheck(shop)).violations.map(({ file }) => file);
    await runJson(shop, 'rules', 'follow', source.dir);
    assert.deepEqual(await listFiles(), ['web/a.ts']);
    await runJson(shop, 'rules', 'follow', source.dir, '--folder', 'web/.cursor/rules');
    assert.deepEqual(await listFiles(), ['api/a.ts', 'web/a.ts']);
  });
});
