// Runs the extension's tests in a real VS Code. One suite runs inside the extension host, from both the development
// tree and the packaged VSIX. The other drives the workbench by keyboard and mouse. Requires a build with --tests.
//   node test/integration/extension/run.mjs [--full] [--only host,vsix,ui,floor-host,…] [--files feed,…]
// --files selects files in ui/, and $CTX_TEST_GREP selects tests by title.
// $CTX_TEST_SCREENSHOTS=1 saves screenshots of the dark, light and high-contrast themes in test-output/screenshots.
// --full also tests the oldest supported VS Code version. Set $VSCODE_VERSION to test that version of desktop VS Code.

import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import {
  CURRENT_VERSION,
  FLOOR_VERSION,
  ensureChrome,
  ensureServer,
  serverObstacle,
} from '../../../scripts/programs/vscode-server.mjs';
import { mocha, WITHOUT_CERTIFICATES } from '../../../scripts/runner/suites.mjs';

const root = path.resolve(import.meta.dirname, '../../..');
process.chdir(root);

const { values } = parseArgs({
  options: { only: { type: 'string' }, files: { type: 'string' }, full: { type: 'boolean' } },
});
const only = values.only?.split(',');
const full = values.full === true || process.env.CTX_TEST_FULL === '1';
const say = (text) => console.error(text);

const { runLegs, desktopLeg } = await import(
  pathToFileURL(path.join(root, 'dist-test/integration/extension/legs.js')).href
);

/** The servers and browser that the tests need, or the reason they are unavailable on this machine. */
function provide() {
  const desktop = process.env.VSCODE_VERSION;
  const obstacle = desktop ? `VSCODE_VERSION selects desktop VS Code ${desktop}` : serverObstacle();
  if (obstacle !== undefined) return { obstacle };
  try {
    const versions =
      full || only?.some((name) => name.startsWith('floor')) ? [CURRENT_VERSION, FLOOR_VERSION] : [CURRENT_VERSION];
    return {
      chrome: ensureChrome(say),
      servers: versions.map((version) => ({ version, install: ensureServer(version, say) })),
    };
  } catch (error) {
    // In CI everything must run, so a missing part is a failure.
    if (process.env.CI) throw error;
    return { obstacle: error.message };
  }
}

const uiFiles = (values.files?.split(',') ?? ['*']).map((name) => `integration/extension/ui/${name}.test.js`);
const missing = uiFiles.find((file) => !file.includes('*') && !fs.existsSync(`dist-test/${file}`));
if (missing !== undefined) throw new Error(`dist-test/${missing} doesn't exist.`);
const runUiTests = (env) => mocha('workbench', uiFiles, { CTX_TEST_GREP: process.env.CTX_TEST_GREP, ...env });

const provided = provide();
Object.assign(process.env, WITHOUT_CERTIFICATES);
const counts =
  provided.obstacle === undefined
    ? await runLegs({ root, only, runUiTests, ...provided })
    : await desktopLeg({ root, why: provided.obstacle });
console.log(
  `${counts.passed} passed, ${counts.failed} failed${counts.skipped > 0 ? `, ${counts.skipped} skipped` : ''}`,
);
process.exit(counts.failed > 0 || counts.passed + counts.skipped === 0 ? 1 : 0);
