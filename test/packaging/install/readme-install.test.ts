/** Types the README's install commands into each shell. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { findCommand } from '../../../core/machine/files/platform';
import { removeTempDirs, tempDir } from '../../support/processes';
import { fullScale } from '../../support/scale';

const { version } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as { version: string };

/** Returns the commands in a section's first code block, without the optional ones. */
function readCommands(page: string, heading: string): string[] {
  const [, block = ''] =
    new RegExp(`^## ${heading}\\n[^]*?\`\`\`sh\\n([^]*?)\`\`\``, 'm').exec(fs.readFileSync(page, 'utf8')) ?? [];
  return block.split('\n').filter((line) => line !== '' && !line.includes('# optional'));
}

describe('the install commands', () => {
  after(removeTempDirs);

  it("name this version's package, and avoid what Windows shells lack", () => {
    for (const commands of [
      readCommands('README.md', 'Install'),
      readCommands('docs/using/installation.md', 'Install the CLI'),
    ]) {
      assert.ok(commands.includes(`npm install -g ./ctx-hub-${version}.tgz`), commands.join('\n'));
      assert.doesNotMatch(commands.join('\n'), /[*~]|&&|\|\|/);
    }
  });

  for (const [shell, stopOnError] of [
    ['bash', 'set -ef'],
    ['pwsh', "$ErrorActionPreference = 'Stop'; $PSNativeCommandUseErrorActionPreference = $true"],
  ] as const) {
    it(`install the last commit (needs ${shell}, and only in the campaign)`, function () {
      if (!fullScale || process.platform === 'win32' || findCommand(shell, process.env) === undefined) this.skip();
      this.timeout(900_000);
      const dir = tempDir('ctx-readme');
      const bin = path.join(dir, 'bin');
      fs.mkdirSync(bin);
      // The workbench tests install the VSIX in a real VS Code.
      fs.writeFileSync(path.join(bin, 'code'), `#!/bin/sh\nexec cp "$2" '${dir}/installed.vsix'\n`, { mode: 0o755 });
      const commands = readCommands('README.md', 'Install')
        .join('\n')
        .replace('<repository-url>', pathToFileURL('.').href);
      const env = {
        ...process.env,
        PATH: `${bin}:${process.env['PATH']}`,
        npm_config_prefix: dir,
        npm_config_prefer_offline: 'true',
      };
      execFileSync(shell, ['-c', `${stopOnError}\n${commands}`], { cwd: dir, env, stdio: 'pipe' });
      assert.ok(fs.existsSync(path.join(dir, 'installed.vsix')));
      assert.ok(execFileSync(path.join(bin, 'ctx'), ['--version'], { encoding: 'utf8' }).includes(version));
    });
  }
});
