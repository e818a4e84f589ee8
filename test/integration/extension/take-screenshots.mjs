// Run with `node` to retake the screenshots in media/pictures, using the packaged extension in a real
// VS Code and the web UI in Chromium. Requires pngquant. With --recording, retakes the README's recording instead,
// which requires FFmpeg. Review the result before you commit it.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildProducts, bundleTests } from '../../../esbuild.mjs';
import { root, runOrExit } from '../../../scripts/prepare.mjs';
import { CURRENT_VERSION, ensureChrome, ensureServer } from '../../../scripts/programs/vscode-server.mjs';

const MAX_RECORDING_BYTES = 1_000_000;

process.chdir(root);
const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-screenshots-'));
process.once('exit', () => fs.rmSync(dir, { recursive: true, force: true }));
// A failed run must not leave uncompressed images in media/, because the VSIX would then exceed its size limit.
const shots = path.join(dir, 'pictures');
const vsix = path.join(dir, 'ctx-hub.vsix');

await buildProducts();
await bundleTests(['test/integration/extension/screenshots.ts'], 'dist-test');
runOrExit(process.execPath, ['scripts/release/package.mjs', '--no-build', '--out', vsix]);
const camera = await import(pathToFileURL('dist-test/integration/extension/screenshots.js').href);
const setup = { install: ensureServer(CURRENT_VERSION), chrome: ensureChrome(), vsix, shots };

async function retakeScreenshots() {
  await camera.takeScreenshots(setup);
  // Converting the images to 32 colors shrinks them to about a third of their size, which keeps the VSIX under its
  // size limit.
  const images = fs.readdirSync(shots).map((name) => path.join(shots, name));
  runOrExit('pngquant', ['32', '--force', '--ext', '.png', '--nofs', '--strip', ...images]);
  fs.cpSync(shots, path.join(root, 'media/pictures'), { recursive: true });
}

async function retakeRecording() {
  await camera.takeRecording(setup);
  const gif = path.join(dir, 'share.gif');
  // With one palette and no dithering, a frame stores only the pixels that changed.
  const filter = 'split[a][b];[a]palettegen=max_colors=128[palette];[b][palette]paletteuse=dither=none';
  const frames = path.join(shots, 'frames.ffconcat');
  runOrExit('ffmpeg', ['-loglevel', 'error', '-i', frames, '-filter_complex', filter, '-fps_mode', 'vfr', gif]);

  const { size } = fs.statSync(gif);
  if (size >= MAX_RECORDING_BYTES) throw new Error(`The recording has ${size} bytes. Shorten it to stay under 1 MB.`);
  fs.copyFileSync(gif, path.join(root, 'media/pictures/share.gif'));
}

if (process.argv.includes('--recording')) await retakeRecording();
else await retakeScreenshots();
