/** Locates the installed Chrome for web UI tests. */

import fs from 'node:fs';
import { type Browser, chromium } from 'playwright-core';

/** The path to Chrome, or undefined if it isn't installed. */
export const CHROME = [
  process.env['CTX_CHROME'] ?? '',
  ...['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'].map((name) => `/usr/bin/${name}`),
].find((file) => fs.existsSync(file));

/** Debian's headless shell needs much less CPU time than the full browser. */
const executablePath = [`${CHROME ?? ''}-headless-shell`, CHROME ?? ''].find((file) => fs.existsSync(file));

export const launchChrome = (...args: readonly string[]): Promise<Browser> =>
  chromium.launch({
    ...(executablePath === undefined ? {} : { executablePath }),
    // Without a graphics card, emulating one costs more than drawing in software.
    args: [...args, '--disable-gpu', ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
  });
