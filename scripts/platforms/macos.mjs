// Runs the unit tests and the main scenarios on Linux with macOS imitated: Node reports the platform `darwin`, /proc is
// missing, and the temporary folder has a long path that contains a symbolic link. The kernel and the file system are
// still Linux's. To start a run, use `npm run campaign -- --only macos`. See other-platform.mjs for options.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { checkNode, root } from '../prepare.mjs';
import { testOnPlatform } from './other-platform.mjs';

/** Creates a folder like macOS's /var/folders/…/T/, where /var is a link to /private/var. */
function createTempFolder() {
  const top = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-macos-'));
  process.once('exit', () => fs.rmSync(top, { recursive: true, force: true }));
  const folder = 'var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T/';
  fs.mkdirSync(path.join(top, 'private', folder), { recursive: true });
  fs.symlinkSync('private/var', path.join(top, 'var'));
  return path.join(top, folder);
}

process.chdir(root);
checkNode();
await testOnPlatform('imitated macOS', ['unit', 'modules', 'stories'], {
  NODE_OPTIONS: `--require ${JSON.stringify(path.join(root, 'test/support/faults/imitate-macos.cjs'))}`,
  TMPDIR: createTempFolder(),
});
