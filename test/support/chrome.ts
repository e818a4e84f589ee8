/** Locates the installed Chrome for web UI tests. */
import fs from 'node:fs';
import { type Browser, chromium } from 'playwright-core';

/** The path to Chrome, or undefined if it isn't installed. */
export const CHROME = [
  process.env['CTX_CHROME'] ?? '',
  ...['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'].map((name) => `/usr/bin/${name}`),
].find((file) => fs.existsSync(file));

export const launchChrome = (): Promise<Browser> =>
  chromium.launch({
    ...(CHROME === undefined ? {} : { executablePath: CHROME }),
    args: process.getuid?.() === 0 ? ['--no-sandbox'] : [],
  });
