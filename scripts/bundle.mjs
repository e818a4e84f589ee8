// Builds ctx when npm packs or installs this repository, and for the GitHub Action and the GitLab template.

import fs from 'node:fs';
import path from 'node:path';
import { build, checkNode, ensureInstalled, OLDEST_RUNTIME, root } from './prepare.mjs';

const { _PACOTE_NO_PREPARE_: fetching, npm_command: command, npm_config_global_prefix: prefix = '' } = process.env;

/**
 * Works around a problem with running `npm install --global` on a Git URL. While installing the clone's dependencies,
 * npm replaces the install folder with a link to the clone. Later, npm deletes the clone but still expects the install
 * folder to exist.
 */
function restoreFolder() {
  for (const folder of ['lib/node_modules', 'node_modules']) {
    const link = path.join(prefix, folder, 'ctx-hub');
    if (!fs.lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() || fs.realpathSync(link) !== root) continue;
    fs.unlinkSync(link);
    fs.mkdirSync(link);
  }
}

checkNode(OLDEST_RUNTIME);
if (fetching !== undefined) restoreFolder();
else {
  const isInstalling = ['install', 'ci'].includes(command);
  if (!isInstalling || !fs.existsSync(path.join(root, 'node_modules/esbuild'))) await ensureInstalled();
  build();
}
