// `npm run package:cli`: builds the CLI and packs it as ctx-hub-<version>.tgz, in this folder or the one given with
// --out. Unlike plain `npm pack`, this leaves the scripts out of the manifest. They need the source files, and npm 12
// treats `prepare` as an install script, which causes a warning or an error on every install.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { build, checkNode, ensureInstalled, OLDEST_RUNTIME, root, runOrExit } from '../prepare.mjs';

const { values } = parseArgs({ options: { out: { type: 'string' }, 'no-build': { type: 'boolean' } } });

if (!values['no-build']) {
  checkNode(OLDEST_RUNTIME);
  await ensureInstalled();
  build();
}
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-npm-'));
process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
const rules = fs.readFileSync(path.join(root, '.npmignore'), 'utf8');
for (const name of new Set([
  '.npmignore',
  ...[...rules.matchAll(/^!([^/\n]+)/gm)].map(([, topLevelName]) => topLevelName),
]))
  fs.cpSync(path.join(root, name), path.join(folder, name), {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });

const manifest = JSON.parse(fs.readFileSync(path.join(root, 'package.json'), 'utf8'));
delete manifest.scripts;
fs.writeFileSync(path.join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
// On Windows, npm needs a shell. Passing the folder in a variable avoids quoting it.
const env = { ...process.env, npm_config_pack_destination: path.resolve(values.out ?? root) };
runOrExit('npm', ['pack', '--silent'], { cwd: folder, env, shell: process.platform === 'win32' });
