/** Tests the form in which a project's `origin` remote is recorded. */
import assert from 'node:assert/strict';
import { normalizeRemoteUrl } from '../../../../core/git/remote-url';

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
