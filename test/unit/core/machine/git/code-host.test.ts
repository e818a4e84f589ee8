/** The address of a project's files, from its Git remote. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findFilesUrl } from '../../../../../core/machine/git/code-host';
import { git } from '../../../../support/git';
import { removeTempDirs, tempDir } from '../../../../support/processes';

describe("a project's address on its code host", () => {
  let root: string;

  before(() => {
    root = tempDir('ctx-code-host');
    git(root, 'init', '-q', '-b', 'trunk');
    git(root, 'commit', '-qm', 'First', '--allow-empty');
  });
  after(removeTempDirs);

  it('is not that of a mirror, but follows an abbreviation', async () => {
    git(root, 'config', 'url.https://cache.example/remote/.insteadOf', 'https://gitlab.com/');
    git(root, 'config', 'url.https://gitlab.com/.insteadOf', 'gl:');
    for (const remote of ['https://gitlab.com/org/web', 'gl:org/web']) {
      git(root, 'config', 'remote.origin.url', remote);
      assert.equal(await findFilesUrl(root), 'https://gitlab.com/org/web/-/blob/HEAD/', remote);
    }
  });

  for (const [remote, expected] of [
    ['https://ada:secret@github.com/Org/Web.git', 'https://github.com/Org/Web/blob/HEAD/'],
    ['git@github.com-work:org/web.git', 'https://github.com/org/web/blob/HEAD/'],
    ['ssh://git@ssh.github.com:443/org/web', 'https://github.com/org/web/blob/HEAD/'],
    ['https://gitlab.example.org:8443/a/b/web/', 'https://gitlab.example.org:8443/a/b/web/-/blob/HEAD/'],
    ['git@bitbucket.org:org/web.git', 'https://bitbucket.org/org/web/src/HEAD/'],
    ['git@codeberg.org:org/web.git', 'https://codeberg.org/org/web/src/branch/trunk/'],
    ['https://github.com:12/secret@github.com/org/web'],
    ['https://github.com/org/web?token=secret'],
    ['http://github.com/org/web'],
    ['github:org/web'],
    ['git@unknown.example.org:org/web'],
    ['/srv/github.com/web.git'],
  ] as const)
    it(remote, async () => {
      git(root, 'config', 'remote.origin.url', remote);
      fs.mkdirSync(path.join(root, 'my app'), { recursive: true });
      assert.equal(await findFilesUrl(path.join(root, 'my app')), expected && `${expected}my%20app/`);
    });
});
