import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { resolveUserPath } from '../../../../extension/hub/local-hub';
import { findUpdateWarning } from '../../../../extension/hub/standalone-node';

describe('the desktop editor', () => {
  it('finds a data directory below the home folder, however the setting spells that', () => {
    const home = path.resolve('/home/ada');
    for (const text of ['~/hub/data', 'hub/data', path.join('~', 'hub', 'data'), path.join(home, 'hub', 'data')])
      assert.equal(resolveUserPath(text, home), path.join(home, 'hub', 'data'), text);
    assert.deepEqual([resolveUserPath('~', home), resolveUserPath('~data', home)], [home, path.join(home, '~data')]);
  });

  it("says that a local hub holds up a snap's updates", async () => {
    assert.match((await findUpdateWarning('/snap/code/200/usr/share/code/code')) ?? '', /Stop Local Hub/);
    assert.equal(await findUpdateWarning('/usr/share/code/code'), undefined);
  });

  it('leaves Control+Option on macOS to VoiceOver', () => {
    const { contributes } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as {
      contributes: { keybindings: { key: string; mac?: string }[] };
    };
    const keys = contributes.keybindings.map(({ key, mac = key }) => mac);
    assert.ok(keys.length > 0);
    assert.deepEqual(
      keys.filter((key) => key.includes('ctrl') && key.includes('alt')),
      [],
    );
  });
});
