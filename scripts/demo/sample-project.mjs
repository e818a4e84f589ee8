// Builds the extension and creates the project that F5 opens in VS Code (.vscode/launch.json). The project has its own
// home folder for ctx, so debugging never touches your hubs. To start over, delete test-output/sample.

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { build, checkNode, ensureInstalled, root } from '../prepare.mjs';

const SAMPLE = path.join(root, 'test-output/sample');
const project = path.join(SAMPLE, 'shop');
const options = { cwd: project, env: { ...process.env, CTX_HOME: path.join(SAMPLE, 'home') } };
const ctx = (...args) => execFileSync(process.execPath, [path.join(root, 'dist/ctx.js'), ...args], options);

function createProject() {
  fs.mkdirSync(project, { recursive: true });
  // Without its own repository, the project would be treated as a folder of this one.
  execFileSync('git', ['init', '--quiet'], options);
  ctx('init');
  ctx(
    'add',
    'decision',
    'Store timestamps in UTC',
    '--context',
    'Two services disagreed by an hour after a clock change',
    '--rationale',
    'UTC has no clock changes',
    '--consequence',
    'Local time is for display only',
  );
  ctx(
    'add',
    'rule',
    'timestamptz',
    'Use TIMESTAMPTZ, never TIMESTAMP',
    '--globs',
    '**/*.sql',
    '--forbid',
    String.raw`(?i)\bTIMESTAMP\b`,
    '--severity',
    'error',
  );
  fs.writeFileSync(path.join(project, 'orders.sql'), 'ALTER TABLE orders ADD paid_at TIMESTAMP;\n');
}

checkNode();
await ensureInstalled();
build('--dev');
if (!fs.existsSync(path.join(project, 'orders.sql'))) createProject();
console.log(`The sample project is in ${project}.`);
