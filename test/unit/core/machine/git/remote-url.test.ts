/** Tests the form in which a project's `origin` remote is recorded. */

import assert from 'node:assert/strict';
import { isSameRepository, normalizeRemoteUrl } from '../../../../../core/machine/git/remote-url';

describe('normalizeRemoteUrl', () => {
  it('gives every spelling of a remote the same form, without credentials', () => {
    for (const url of [
      'https://git.example/acme/shop.git',
      'https://git.example:8443/Acme/Shop/',
      'https://ada:secret@git.example/acme/shop',
      'https://ada:se/cr@e#t@git.example/acme/shop.git/',
      'https://git.example/acme/shop.git?token=secret',
      'ssh://git@git.example:2222/acme/shop.git',
      'git@git.example:acme/shop.git',
      'git.example:/acme/shop\n',
      'git.example/acme/shop',
    ])
      assert.equal(normalizeRemoteUrl(url), 'git.example/acme/shop', url);
    for (const url of ['/srv/Shop.git', 'file:///srv/Shop', '/srv/Shop/.git'])
      assert.equal(normalizeRemoteUrl(url), '/srv/Shop', url);
    assert.equal(normalizeRemoteUrl(String.raw`C:\repos\shop.git`), 'C:/repos/shop');
  });
});

describe('isSameRepository', () => {
  const repositories = [
    [
      'https://github.com/acme/shop.git',
      'ssh://git@ssh.github.com:443/acme/shop.git',
      'git@github.com-work:acme/shop.git',
      'git@github.work:Acme/Shop',
    ],
    ['https://github.com/ada/shop', 'git@github-work:ada/shop.git'],
    ['https://gitlab.com/acme/shop', 'ssh://git@altssh.gitlab.com:443/acme/shop.git'],
    [
      'https://acme@dev.azure.com/acme/My%20Web/_git/shop',
      'git@ssh.dev.azure.com:v3/acme/My Web/shop',
      'https://acme.visualstudio.com/DefaultCollection/My%20Web/_git/shop',
      'acme@vs-ssh.visualstudio.com:v3/acme/My%20Web/shop',
    ],
    ['https://dev.azure.com/acme/_git/shop', 'git@ssh.dev.azure.com:v3/acme/shop/shop'],
    ['https://other.visualstudio.com/_git/shop'],
    [
      'https://code.example.org/scm/web/shop.git',
      'https://code.example.org:8443/bitbucket/scm/WEB/shop.git',
      'ssh://git@code.example.org:7999/web/shop.git',
    ],
    ['https://code.example.org/scm/~ada/shop.git', 'ssh://git@code.example.org:7999/~ada/shop.git'],
    ['https://review.example.org/r/a/web/shop', 'ssh://ada@review.example.org:29418/web/shop'],
    ['https://gerrit.example.org/a/shop', 'https://gerrit.example.org/shop'],
    ['https://intranet.example.net/gitlab/team/shop.git', 'git@intranet.example.net:team/shop.git'],
    ['https://intranet.example.net/gitlab/ada/team/shop.git'],
    ['https://tfs.example.org/tfs/Main/Web/_git/shop', 'ssh://tfs.example.org:22/Main/Web/_git/shop'],
    ['https://github.com/a/shop'],
    ['https://github.com/git/shop'],
    ['/srv/acme/shop.git', 'file:///srv/acme/shop'],
    [''],
  ];

  it("recognizes a code host's addresses for one repository, and no fork", () => {
    const urls = repositories.flatMap((group) => group.map((url) => ({ url, group })));
    for (const a of urls)
      for (const b of urls)
        assert.equal(isSameRepository(normalizeRemoteUrl(a.url), b.url), a.group === b.group, `${a.url} ${b.url}`);
  });

  it('compares local paths without their dot segments', () => {
    for (const [recorded, url, expected] of [
      ['/srv/ada/../shop', '/srv/bob/../shop.git', true],
      ['/srv/shop', 'file:///srv/./shop.git', true],
      ['C:/git/ada/../shop', 'C:\\git\\shop.git', true],
      ['/srv/ada/../shop', '/srv/ada/shop.git', false],
      ['', '.', false],
    ] as const)
      assert.equal(isSameRepository(recorded, url), expected, `${recorded} ${url}`);
  });

  it("takes any likely host for an alias only in this clone's SSH remote", () => {
    for (const [recorded, url, expected] of [
      ['github.com/acme/shop', 'personal:acme/shop', true],
      ['github.com/acme/shop', 'git@work.github.com:Acme/Shop', true],
      ['github.com/acme/shop', 'git+ssh://git@work/acme/shop', true],
      ['github.com/acme/shop', 'https://gitea/acme/shop', false],
      ['github.com/acme/shop', 'https://github.work/acme/shop', false],
      ['gitea/acme/shop', 'https://github.com/acme/shop', false],
      ['gitea/acme/shop', 'git@github.com:acme/shop', false],
      ['git.acme.com/web/shop', 'https://sandbox.git.acme.com/web/shop', false],
      ['sandbox.git.acme.com/web/shop', 'https://git.acme.com/web/shop', false],
      ['git.acme.com/web/shop', 'git@git.acme.de:web/shop', false],
      ['gitlab.acme.com/web/shop', 'git@gitlab.com:web/shop', false],
    ] as const)
      assert.equal(isSameRepository(recorded, url), expected, `${recorded} ${url}`);
  });
});
