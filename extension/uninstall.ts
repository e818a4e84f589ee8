/** The uninstall hook, which stops the hub that the extension started and removes the extension's copies of the CLI. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../core/machine/files/platform';
import { readHubFile } from '../core/machine/local-hub/hub-file';
import { readStartedHub } from './hub/bundle-copy';

const home = ctxHome(process.env);
try {
  const startedHub = readStartedHub(home);
  // Compare the nonce, because the user may have started a different hub in the meantime.
  if (startedHub !== undefined && readHubFile(startedHub.dataDir)?.nonce === startedHub.nonce) {
    const args = [path.join(__dirname, 'ctx.js'), 'hub', 'stop', '--data-dir', startedHub.dataDir];
    execFileSync(process.execPath, args, { env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' } });
  }
} finally {
  fs.rmSync(path.join(home, 'bin'), { recursive: true, force: true });
}
