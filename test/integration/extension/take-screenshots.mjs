// Run with `node` to retake the screenshots in media/pictures, using the packaged extension in a real
// VS Code and the web UI in Chromium. Requires pngquant. Review the images before you commit them.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildProducts, bundleTests } from '../../../esbuild.mjs';
import { root, runOrExit } from '../../../scripts/prepare.mjs';
import { CURRENT_VERSION, ensureChrome, ensureServer } from '../../../scripts/programs/vscode-server.mjs';

process.chdir(root);
const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-screenshots-'));
process.once('exit', () => fs.rmSync(dir, { recursive: true, force: true }));
// A failed run must not leave uncompressed images in media/, because the VSIX would then exceed its size limit.
const shots = path.join(dir, 'pictures');
const vsix = path.join(dir, 'ctx-hub.vsix');

await buildProducts();
await bundleTests(['test/integration/extension/screenshots.ts'], 'dist-test');
runOrExit(process.execPath, ['scripts/release/package.mjs', '--no-build', '--out', vsix]);
const { takeScreenshots } = await import(pathToFileURL('dist-test/integration/extension/screenshots.js').href);
await takeScreenshots({
  install: ensureServer(CURRENT_VERSION),
  chrome: ensureChrome(),
  vsix,
  shots,
});
// Converting the images to 32 colors shrinks them to about a third of their size, which keeps the VSIX under its
// size limit.
const images = fs.readdirSync(shots).map((name) => path.join(shots, name));
runOrExit('pngquant', ['32', '--force', '--ext', '.png', '--nofs', '--strip', ...images]);
fs.cpSync(shots, path.join(root, 'media/pictures'), { recursive: true });
