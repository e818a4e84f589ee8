// Renders media/icon.svg with Chromium, for the extension and the agent plugin. Run this script after editing the SVG.

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { ensureChrome } from '../programs/vscode-server.mjs';

/** Each icon's width and height. */
const ICONS = { 'media/icon.png': 256, 'agent-plugin/.claude-plugin/icon.png': 512 };
const root = path.resolve(import.meta.dirname, '../..');
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-icon-'));
const page = path.join(scratch, 'icon.html');
const svg = fs.readFileSync(path.join(root, 'media/icon.svg'), 'utf8');
const flags = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--hide-scrollbars',
  '--default-background-color=00000000',
];
for (const [file, size] of Object.entries(ICONS)) {
  fs.writeFileSync(page, `<style>body{margin:0}svg{display:block;width:${size}px;height:${size}px}</style>${svg}`);
  const result = spawnSync(
    ensureChrome(console.error),
    [
      ...flags,
      `--user-data-dir=${path.join(scratch, 'profile')}`,
      `--window-size=${size},${size}`,
      `--screenshot=${path.join(root, file)}`,
      `file://${page}`,
    ],
    { stdio: 'ignore' },
  );
  if (result.status !== 0) process.exitCode = 1;
}
fs.rmSync(scratch, { recursive: true, force: true });
// A palette makes the files a fifth of their size, which counts toward the VSIX's limit. Requires pngquant.
execFileSync('pngquant', ['256', '--strip', '--speed', '1', '--force', '--ext', '.png', ...Object.keys(ICONS)], {
  cwd: root,
});
