/** Runs the built uninstall hook from the folders in which editors install the extension. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { CERTIFICATE_AUTHORITY } from '../../../core/model/protocol/token';
import { copyBundles, saveStartedHub } from '../../../extension/hub/bundle-copy';
import { CTX, removeTempDirs, tempDir, userEnv } from '../../support/processes';

const HUB_FILE = {
  pid: 1,
  started_at: '2027-01-03T00:00:00Z',
  nonce: 'started-by-the-extension',
  address: '127.0.0.1:1',
  port: 1,
  control_token: 'unused',
  version: '0.12.0',
  trust: CERTIFICATE_AUTHORITY,
};

describe('uninstalling the extension', () => {
  let home: string;
  const getCtxHome = (): string => path.join(home, '.ctx');
  const hasCli = (): boolean => fs.existsSync(path.join(getCtxHome(), 'bin'));
  const wasHubStopped = (): boolean => fs.existsSync(path.join(home, 'stopped'));

  /** Installs the hook, with a `ctx` that only notes that it was asked to stop the hub. */
  function install(extensionsFolder: string, version = '0.12.0'): string {
    const dist = path.join(home, extensionsFolder, `ctx-hub.ctx-hub-${version}`, 'dist');
    fs.mkdirSync(dist, { recursive: true });
    fs.copyFileSync(path.join(path.dirname(CTX), 'uninstall.js'), path.join(dist, 'uninstall.js'));
    const marker = JSON.stringify(path.join(home, 'stopped'));
    fs.writeFileSync(path.join(dist, 'ctx.js'), `require('node:fs').writeFileSync(${marker}, '');`);
    return dist;
  }

  async function activate(dist: string): Promise<string> {
    await copyBundles(dist, getCtxHome(), '0.12.0');
    const dataDir = path.join(home, 'data');
    fs.mkdirSync(dataDir, { recursive: true });
    fs.writeFileSync(path.join(dataDir, 'hub.json'), JSON.stringify(HUB_FILE));
    await saveStartedHub(getCtxHome(), { dataDir, nonce: HUB_FILE.nonce });
    return dist;
  }

  function uninstall(dist: string): void {
    const env = userEnv(home, { CTX_HOME: getCtxHome() });
    execFileSync(process.execPath, [path.join(dist, 'uninstall.js')], { env });
    fs.rmSync(path.dirname(dist), { recursive: true });
  }

  beforeEach(() => {
    home = tempDir();
  });
  after(removeTempDirs);

  it('leaves the CLI and the hub to another editor, until that uninstalls it too', async () => {
    const other = await activate(install('portable/data/extensions'));
    uninstall(await activate(install('.vscode/extensions')));
    assert.deepEqual([hasCli(), wasHubStopped()], [true, false]);
    uninstall(other);
    assert.deepEqual([hasCli(), wasHubStopped()], [false, true]);
  });

  it('cleans up despite its own earlier version, and an editor that is gone', async () => {
    await activate(install('.vscode/extensions', '0.11.0'));
    await activate(install('portable/data/extensions'));
    fs.rmSync(path.join(home, 'portable'), { recursive: true });
    uninstall(await activate(install('.vscode/extensions')));
    assert.deepEqual([hasCli(), wasHubStopped()], [false, true]);
  });
});
