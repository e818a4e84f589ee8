import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openInBrowser } from '../../../../../core/machine/terminal/browser';
import { removeTempDirs, tempDir, until } from '../../../../support/processes';
import { QUIET_IO } from '../../../../support/quiet-io';

describe('opening the web UI on Linux', () => {
  after(removeTempDirs);

  for (const [browser, expected] of [
    ['firefox_firefox.desktop', 'snap/firefox/common/ctx-open-page.html'],
    ['firefox.desktop', '.ctx/open-page.html'],
  ] as const) {
    it(`gives ${browser} a private file that it can read (Linux only)`, async function () {
      if (process.platform !== 'linux') this.skip();
      const home = tempDir();
      for (const folder of ['.ctx', 'snap/firefox/common']) fs.mkdirSync(path.join(home, folder), { recursive: true });
      const opened = path.join(home, 'opened');
      fs.writeFileSync(path.join(home, 'xdg-mime'), `#!/bin/sh\necho ${browser}\n`, { mode: 0o755 });
      // A browser must not inherit the variable that starts an Electron app as Node.js.
      fs.writeFileSync(path.join(home, 'xdg-open'), `#!/bin/sh\nprintf %s "$1$ELECTRON_RUN_AS_NODE" > "${opened}"\n`, {
        mode: 0o755,
      });
      const page = { address: 'http://localhost:1', code: 'CODE', link: 'http://localhost:1/join#CODE' };
      await openInBrowser(page, true, { ...QUIET_IO, env: { HOME: home, PATH: home, ELECTRON_RUN_AS_NODE: '1' } });
      await until('the browser starts', () => fs.existsSync(opened) && fs.statSync(opened).size > 0);
      const file = fs.readFileSync(opened, 'utf8');
      assert.equal(file, path.join(home, expected));
      assert.ok(fs.readFileSync(file, 'utf8').includes(page.link));
      assert.equal(fs.statSync(file).mode & 0o777, 0o600);
    });
  }
});
