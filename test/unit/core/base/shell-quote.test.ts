import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { shellCommand } from '../../../../core/base/shell-quote';
import { findAdvice, followAdvice, hasPowerShell } from '../../../support/advice';
import { removeTempDirs, tempDir } from '../../../support/processes';

const PORTABLE = [
  ...['plain', 'hub data', "Ada's hub", 'Ada’s hub', 'a,b', '@team', '#12', 'a~1', '$HOME', '`id`', '*.sql', 'a;b&c|d'],
  ...['(x86)', '[::1]:9900', '{a,b}', 'wow!', 'say "hi"', 'back\\slash', 'Zoë', 'the end. Next', '<dir>'],
  ...['C:\\Users\\Ada Lovelace\\.ctx', "C:\\Users\\O'Brien"],
];

/** Pastes a suggested command into a shell, and returns the arguments that `ctx` receives. */
async function pasteWords(words: readonly string[], shell: 'sh' | 'pwsh'): Promise<unknown> {
  const cwd = tempDir();
  const program = path.join(cwd, 'echo.js');
  fs.writeFileSync(program, 'console.log(JSON.stringify(process.argv.slice(2)))');
  const advice = `To try it: ${shellCommand`ctx ${words}`}. Then go on.`;
  return JSON.parse((await followAdvice(advice, 'ctx ', { cwd, program, shell })).stdout);
}

describe('suggested commands', () => {
  after(removeTempDirs);

  it('keep every argument whole in a POSIX shell (skipped on Windows)', async function () {
    if (process.platform === 'win32') this.skip();
    const words = [...PORTABLE, '~', '', `it's $5 "or" so!`];
    assert.deepEqual(await pasteWords(words, 'sh'), words);
  });

  it('keep every argument whole in PowerShell (skipped without pwsh)', async function () {
    if (!hasPowerShell()) this.skip();
    const words = [...PORTABLE, '\\\\server\\c$\\hub', "C:\\O'Brien\\$data"];
    assert.deepEqual(await pasteWords(words, 'pwsh'), words);
  });

  it('leave plain words unquoted, and add nothing for an empty list', () => {
    assert.equal(
      shellCommand`ctx hub start ${[]} --port ${9900} ${['--name', 'ada@laptop']}`,
      'ctx hub start --port 9900 --name ada@laptop',
    );
  });

  it('are found inside a sentence', () => {
    const command = "ctx import 'a b'";
    for (const text of [`Run "${command}" now.`, `Run \`${command}\`.`, `Do it (${command}).`, `${command} (or not)`])
      assert.equal(findAdvice(text, 'ctx import'), command);
  });
});
