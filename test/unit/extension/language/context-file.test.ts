/** Tests which project a `.context` file belongs to. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { belongsToProject, classifyContextFile } from '../../../../extension/language/context-file';

describe('belongsToProject', () => {
  const root = path.resolve('shop');

  for (const name of ['DECISIONS.md', 'entries/decisions/use-utc.md', 'entries/decisions/2026/use-utc.md']) {
    it(`accepts ${name} in the project, but not in a nested project`, () => {
      const [own, nested] = ['.', 'api'].map((folder) =>
        classifyContextFile(path.join(root, folder, '.context', name)),
      );
      assert.ok(own && nested);
      assert.equal(belongsToProject(own, root), true);
      assert.equal(belongsToProject(nested, root), false);
    });
  }
});
