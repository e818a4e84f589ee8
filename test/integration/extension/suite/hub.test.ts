/** VS Code starts the local hub and connects the workspace's projects to it without asking for a token. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { git } from '../../../support/git';
import { until } from '../../../support/processes';
import { HOSTILE_SETTINGS } from '../support/fixture';
import { hubDataDir, readHub } from '../support/hub';
import { connectBoth, extensionApi, homeDir, project, statusOf } from './host';

function filesBelow(dir: string): string[] {
  return fs
    .readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => path.join(file.parentPath, file.name));
}

describe('local hub', () => {
  before(connectBoth);

  it('runs as a separate process from a copy outside the extension', () => {
    const hub = readHub(homeDir());
    assert.ok(hub);
    assert.notEqual(hub.pid, process.pid);
    // Only Linux exposes another process's command line as a file.
    if (process.platform !== 'linux') return;
    const commandLine = fs.readFileSync(`/proc/${hub.pid}/cmdline`, 'utf8').split('\0');
    const script = commandLine.find((word) => word.endsWith('ctx.js')) ?? '';
    assert.ok(script.startsWith(path.join(homeDir(), '.ctx', 'bin')), script);
  });

  it('listens on the port from the machine settings', () => {
    assert.equal(String(readHub(homeDir())?.port), process.env['CTX_TEST_PORT']);
  });

  it('connects each project separately under its own name', async () => {
    for (const name of ['alpha', 'beta'] as const) {
      const { status } = await statusOf(name);
      assert.equal(status.kind, 'connected');
      assert.equal(status.connection.project, name);
    }
  });

  it('keeps the connection out of git', () => {
    const { root } = project('alpha');
    git(root, 'init', '-q');
    assert.match(git(root, 'status', '--short', '-uall', '--ignored'), /^!! \.context\/hub\/.*connection\.jsonl$/m);
    assert.doesNotMatch(git(root, 'status', '--short', '-uall'), /hub/);
    fs.rmSync(path.join(root, '.git'), { recursive: true });
  });

  it('shows the connection in the status bar', async () => {
    const api = await extensionApi();
    assert.match(api.statusBarText(), /^\$\(broadcast\) ctx Hub( · \d+ for you)?( · \d+ unread)?$/);
  });

  it('leaves no token in settings, state or logs', async () => {
    const token = fs.readFileSync(path.join(hubDataDir(homeDir()), 'admin.token'), 'utf8').trim();
    const home = path.dirname(homeDir());
    const isDesktop = vscode.env.uiKind === vscode.UIKind.Desktop;
    // Desktop VS Code has no server folder, and locks the browser profile that it keeps next to its settings and logs.
    const names = isDesktop ? ['user/User', 'user/logs'] : ['user', 'server'];
    const places = names.map((name) => path.join(home, name));
    const findFiles = (pattern: RegExp): string[] =>
      places
        .flatMap(filesBelow)
        .filter((file) => !file.endsWith('.vsix') && pattern.test(fs.readFileSync(file, 'latin1')));
    const tokenPattern = /ctx_(adm|cli|ctl)_[0-9a-f]{16}_/;
    assert.match(token, tokenPattern);
    // The search must reach the extension's log and the settings, or finding no token would prove nothing. Only desktop
    // VS Code writes log files: the server from npm is installed without its native logger.
    if (isDesktop) await until('the search finds the log', () => findFiles(/the local hub is running on /).length > 0);
    assert.notDeepEqual(findFiles(/"ctxHub\.localHub\.port"/), []);
    assert.deepEqual(findFiles(tokenPattern), []);
  });

  it('ignores workspace settings that control where data goes or what runs', async () => {
    const { settings } = JSON.parse(fs.readFileSync(vscode.workspace.workspaceFile?.fsPath ?? '', 'utf8')) as {
      settings: Record<string, unknown>;
    };
    assert.deepEqual(settings, HOSTILE_SETTINGS, 'the fixture contains hostile settings');
    await vscode.commands.executeCommand('ctxHub.copyDiagnostics');
    assert.doesNotMatch(await vscode.env.clipboard.readText(), /evil|localHub\.port: 1$/m);
  });

  it('copies diagnostics without a secret', async () => {
    await vscode.commands.executeCommand('ctxHub.copyDiagnostics');
    const text = await vscode.env.clipboard.readText();
    assert.match(text, /Local hub: 127\.0\.0\.1:\d+/);
    assert.doesNotMatch(text, /ctx_(adm|cli|ctl)_/);
  });
});
