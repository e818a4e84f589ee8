// `npm run package`: builds the VS Code extension and packs it as ctx-hub.vsix (or the file given with --out). The
// package excludes source files and `node_modules`.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { forPackage } from '../build/extension-pages.mjs';
import { build, ensureTools, root, runOrExit } from '../prepare.mjs';

/** The maximum size of the VSIX, including the hub and the CLI. */
const MAX_BYTES = 13 * 1024 * 1024;

const outIndex = process.argv.indexOf('--out');
const out = path.resolve(
  outIndex === -1 ? path.join(root, 'ctx-hub.vsix') : (process.argv[outIndex + 1] ?? 'ctx-hub.vsix'),
);

if (!process.argv.includes('--no-build')) {
  await ensureTools();
  build();
}
/** A staging folder. vsce matches every file against every line of .vscodeignore, which is slow in the full tree. */
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-vsix-'));
process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
const rules = fs.readFileSync(path.join(root, '.vscodeignore'), 'utf8');
for (const name of new Set([
  '.vscodeignore',
  ...[...rules.matchAll(/^!([^/\n]+)/gm)].map(([, topLevelName]) => topLevelName),
]))
  fs.cpSync(path.join(root, name), path.join(folder, name), {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });

const { repository, version } = JSON.parse(fs.readFileSync(path.join(root, 'package.json'), 'utf8'));
// These two files become the Details and Changelog tabs of the extension's page in VS Code.
for (const [name, source] of [
  ['README.md', 'extension/README.md'],
  ['CHANGELOG.md', 'CHANGELOG.md'],
]) {
  const markdown = fs.readFileSync(path.join(root, source), 'utf8');
  fs.writeFileSync(path.join(folder, name), forPackage(markdown, source, repository !== undefined));
}
// Load images from the release's tag, so that an installed version keeps the screenshots that match it.
const links = repository === undefined ? ['--allow-missing-repository'] : ['--githubBranch', `v${version}`];
const vsce = path.join(root, 'node_modules/@vscode/vsce/vsce');
runOrExit(process.execPath, [vsce, 'package', '--no-dependencies', ...links, '--out', out], { cwd: folder });
const { size } = fs.statSync(out);
console.log(`${out}: ${(size / 1024).toFixed(0)} KiB`);
if (size > MAX_BYTES) {
  console.error(`The VSIX exceeds ${MAX_BYTES / 1024} KiB. Check .vscodeignore and the bundled dependencies.`);
  process.exit(1);
}
