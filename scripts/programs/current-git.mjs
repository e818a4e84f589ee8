// Runs the tests that use Git with conda-forge's current version, and with the defaults that Git 3.0 will have.

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { sourceOf } from '../build/sources.mjs';
import { mocha } from '../runner/suites.mjs';
import { filesOf } from '../tests/plan.mjs';
import { ensureCondaEnvironment } from './conda.mjs';

const FOLDERS = ['unit', 'integration/modules', 'integration/cli', 'integration/agents', 'integration/hub', 'security'];
const USES_GIT = /\bhasGit\b|'git'|support\/(?:git|followed-rules|rule-project|two-clones|code-host\/[\w-]+)'/;
/** A system file, because each test has its own home folder. */
const GIT_3_DEFAULTS = `[init]
	defaultBranch = main
	defaultObjectFormat = sha256
	defaultRefFormat = reftable
[safe]
	bareRepository = explicit
`;

/**
 * Installs Git anew, so that the version is current.
 * @returns the variables that select it
 */
function installGit() {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-git-'));
  process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
  const [prefix, bin, config] = ['conda', 'bin', 'gitconfig'].map((name) => path.join(folder, name));
  ensureCondaEnvironment(prefix, ['git']);
  // Some tests run as another user.
  fs.chmodSync(folder, 0o755);
  // The environment also has its own curl, OpenSSL and Perl, which must stay off the PATH.
  fs.mkdirSync(bin);
  for (const name of ['git', 'git-receive-pack', 'git-upload-pack'])
    fs.symlinkSync(path.join(prefix, 'bin', name), path.join(bin, name));
  fs.writeFileSync(config, GIT_3_DEFAULTS);
  console.log(execFileSync(path.join(bin, 'git'), ['--version'], { encoding: 'utf8' }));
  return { PATH: bin + path.delimiter + process.env.PATH, GIT_CONFIG_SYSTEM: config };
}

export function testWithCurrentGit(name) {
  const usesGit = (file) => USES_GIT.test(fs.readFileSync(sourceOf(file), 'utf8'));
  return mocha(name, FOLDERS.flatMap((folder) => filesOf(folder)).filter(usesGit), installGit());
}
