/**
 * Runs the suite in a desktop VS Code downloaded by `@vscode/test-electron`, for machines that can't run the VS Code
 * server from npm. Without internet access, the suite is skipped, unless it runs in CI or $VSCODE_VERSION asks for it.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { downloadAndUnzipVSCode, runTests } from '@vscode/test-electron';
import { isProcessAlive } from '../../../../core/machine/files/platform';
import { readCounts, type Counts } from './counts';
import { makeWorkspace } from './fixture';
import { freePort, readHub } from './hub';

const OFFLINE = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|getaddrinfo|timed out/i;

async function downloadEditor(): Promise<string> {
  const named = await downloadAndUnzipVSCode(process.env['VSCODE_VERSION'] ?? 'stable');
  // On macOS, newer versions of VS Code name the program `Code`, but this library version still expects `Electron`.
  return fs.existsSync(named) ? named : path.join(path.dirname(named), 'Code');
}

/** @returns `undefined` if VS Code can't be downloaded */
export async function runOnDesktop(root: string): Promise<Counts | undefined> {
  // The suite checks this prefix to make sure that it isn't using the real home folder.
  const dir = fs.realpathSync.native(fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-ui-')));
  const home = path.join(dir, 'home');
  const result = path.join(dir, 'result.json');
  const settings = path.join(dir, 'user', 'User', 'settings.json');
  const port = await freePort();
  for (const folder of [home, path.dirname(settings)]) fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(settings, JSON.stringify({ 'ctxHub.localHub.port': port, 'git.enabled': false }));
  try {
    const code = await runTests({
      vscodeExecutablePath: process.env['CTX_VSCODE'] ?? (await downloadEditor()),
      extensionDevelopmentPath: root,
      extensionTestsPath: path.join(root, 'dist-test/integration/extension/suite/index'),
      extensionTestsEnv: {
        HOME: home,
        USERPROFILE: home,
        CTX_HOME: undefined,
        CTX_DIST: path.join(root, 'dist'),
        CTX_TEST_PORT: String(port),
        CTX_TEST_RESULT: result,
      },
      launchArgs: [
        makeWorkspace(dir),
        ...['--disable-extensions', '--disable-workspace-trust', '--user-data-dir', path.join(dir, 'user')],
        // The test's home folder has no keychain and no shell profile.
        ...['--use-inmemory-secretstorage', '--force-disable-user-env'],
      ],
    });
    return readCounts(result, code);
  } catch (error) {
    const isRequired = Boolean(process.env['CI']) || Boolean(process.env['VSCODE_VERSION']);
    if (!isRequired && OFFLINE.test(String(error))) return undefined;
    throw error;
  } finally {
    // The hub outlives the editor, and Windows can't delete its open files.
    const hub = readHub(home);
    if (hub !== undefined && isProcessAlive(hub.pid)) process.kill(hub.pid, 'SIGKILL');
    fs.rmSync(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }
}
