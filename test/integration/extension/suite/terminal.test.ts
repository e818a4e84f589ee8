/** The `ctx` command is available in VS Code's integrated terminals, and does not shadow other programs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { until } from '../../../support/processes';
import { connectBoth, homeDir } from './host';

describe('terminals', () => {
  before(connectBoth);

  it('find our command under both of its names, after everything else on PATH', async function () {
    // The test uses a POSIX shell.
    if (process.platform === 'win32') this.skip();
    const out = path.join(homeDir(), 'path.txt');
    const terminal = vscode.window.createTerminal({ name: 'path', shellPath: '/bin/sh' });
    terminal.sendText(`(command -v ctx-hub || echo; echo "$PATH") > ${out}.new && mv ${out}.new ${out}`);
    await until('the shell has answered', () => fs.existsSync(out));
    terminal.dispose();
    const [command = '', searched = ''] = fs.readFileSync(out, 'utf8').split('\n');
    const folder = path.dirname(command);
    assert.ok(folder.startsWith(path.join(homeDir(), '.ctx', 'bin')), command);
    assert.ok(fs.existsSync(path.join(folder, 'ctx')));
    const folders = searched.split(path.delimiter);
    assert.equal(folders.indexOf(folder), folders.length - 1, searched);
  });
});
