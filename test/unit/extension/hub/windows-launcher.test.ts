/** How the extension starts `ctx` on Windows. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { findNodeOnPath } from '../../../../extension/hub/standalone-node';
import { buildWindowsLauncher } from '../../../../extension/hub/windows-launcher';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('starting ctx on Windows', () => {
  after(removeTempDirs);
  const env = { USERPROFILE: 'C:\\Users\\José', LOCALAPPDATA: 'C:\\Users\\José\\AppData\\Local' };
  const script = 'C:\\Users\\José\\.ctx\\bin\\100%\\ctx.js';

  it('the launcher is plain ASCII for a user name with accents', () => {
    const text = buildWindowsLauncher({ editor: 'c:\\Users\\José\\AppData\\Local\\Code\\Code.exe', script }, env);
    assert.match(text, /^[ -~\r\n]+$/);
    assert.ok(text.includes('=%LOCALAPPDATA%\\Code\\Code.exe"'), text);
    assert.ok(text.includes('=%USERPROFILE%\\.ctx\\bin\\100%%\\ctx.js"'), text);
  });

  it('the launcher switches to UTF-8 for other paths with accents, and switches back before it starts ctx', () => {
    const text = buildWindowsLauncher({ editor: 'D:\\Éditeurs\\Code.exe', script }, env);
    assert.match(text, /^[ -~\r\n]+chcp 65001.*Éditeurs.*chcp %CTX_CODE_PAGE%[ -~\r\n]+$/s);
  });

  it('cmd.exe runs the launcher, which prefers a standalone Node.js (Windows only)', function () {
    if (process.platform !== 'win32') this.skip();
    const home = path.join(tempDir(), 'José Müller');
    fs.mkdirSync(home);
    const own = { ...process.env, USERPROFILE: home };
    const paths = { editor: 'C:\\missing\\Code.exe', node: process.execPath, script: path.join(home, 'ctx.js') };
    fs.writeFileSync(paths.script, 'console.log(process.argv[2])');
    fs.writeFileSync(path.join(home, 'ctx.cmd'), buildWindowsLauncher(paths, own));
    const printed = execFileSync('cmd.exe', ['/d', '/c', 'ctx.cmd', 'hello'], {
      cwd: home,
      env: own,
      encoding: 'utf8',
    });
    assert.equal(printed.trim(), 'hello');
  });

  it('a Node.js on the PATH replaces the editor, unless it is missing or too old', async () => {
    const found = await findNodeOnPath({ ...process.env, PATH: path.dirname(process.execPath), PATHEXT: '.EXE' });
    assert.equal(found?.toLowerCase(), fs.realpathSync.native(process.execPath).toLowerCase());
    const folder = tempDir();
    assert.equal(await findNodeOnPath({ PATH: folder }), undefined);
    fs.writeFileSync(path.join(folder, 'node'), '#!/bin/sh\necho 24.14.1\necho "$0"\n', { mode: 0o755 });
    assert.equal(await findNodeOnPath({ PATH: folder }), undefined);
  });
});
