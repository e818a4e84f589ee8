/**
 * The uninstall hook, which stops the hub that the extension started and removes the extension's copies of the CLI. All
 * of a user's editors share both, so only the last one does that.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../core/machine/files/platform';
import { readHubFile } from '../core/machine/local-hub/hub-file';
import { readStartedHub } from './hub/bundle-copy';
import { isInOtherEditor } from './hub/other-editors';

const home = ctxHome(process.env);

function stopStartedHub(): void {
  const startedHub = readStartedHub(home);
  // Compare the nonce, because the user may have started a different hub in the meantime.
  if (startedHub !== undefined && readHubFile(startedHub.dataDir)?.nonce === startedHub.nonce) {
    const args = [path.join(__dirname, 'ctx.js'), 'hub', 'stop', '--data-dir', startedHub.dataDir];
    execFileSync(process.execPath, args, { env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' } });
  }
}

if (!isInOtherEditor(path.dirname(__dirname), home)) {
  try {
    stopStartedHub();
  } finally {
    fs.rmSync(path.join(home, 'bin'), { recursive: true, force: true });
  }
}
