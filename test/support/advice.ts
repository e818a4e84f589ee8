/** Finds a command in ctx's output and runs it in a real shell, as a user who pastes it would. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { CACHED_CODE, CTX, run, tempDir, type Finished, type RunOptions } from './processes';

export const hasPowerShell = (): boolean => spawnSync('pwsh', ['-Version']).status === 0;

/** One word of a command: quoted parts and other characters, up to a space. */
const WORD = String.raw`(?:'[^'\n]*'|"[^"\n]*"|\\.|[^\s'"\\])+`;

/**
 * Returns the first suggested command that starts with `prefix`. A command in quotes or backticks ends with them. Any
 * other ends with its line or sentence, or at a parenthesis.
 */
export function findAdvice(output: string, prefix: string): string {
  const start = output.indexOf(prefix);
  assert.notEqual(start, -1, `no "${prefix}" command in:\n${output}`);
  const [line = ''] = output.slice(start).split(/\r?\n/, 1);
  const opener = output[start - 1];
  if (opener === '`') return line.slice(0, line.indexOf('`'));
  if (opener === '"') return /^(?:'[^']*'| "[^"]*"|[^"])*/.exec(line)?.[0] ?? line;
  const words: string[] = [];
  for (const [word] of line.matchAll(new RegExp(WORD, 'g'))) {
    if (word.startsWith('(')) break;
    const bareWord = /^\.+$/.test(word) ? word : word.replace(/[.,)]+$/, '');
    words.push(bareWord);
    if (bareWord !== word) break;
  }
  return words.join(' ');
}

export interface PasteOptions extends RunOptions {
  readonly shell?: 'sh' | 'pwsh';
  /** What the user types in place of each placeholder, such as `{ '<dir>': 'backup' }`. */
  readonly fill?: Readonly<Record<string, string>>;
}

/** On Windows, cmd.exe runs the command, unless it has single quotes. */
function toShellWords(command: string, bin: string): string[] {
  if (process.platform !== 'win32' || command.includes("'")) return ['sh', '-c', command];
  fs.writeFileSync(path.join(bin, 'ctx.cmd'), '@"%TEST_NODE%" "%TEST_CTX%" %*\r\n');
  fs.writeFileSync(path.join(bin, 'typed.cmd'), `@${command}\r\n`);
  return [process.env['ComSpec'] ?? 'cmd.exe', '/C', path.join(bin, 'typed.cmd')];
}

/** Runs a command line in a shell whose `ctx` is the built one, behind launchers like those that npm installs. */
export function paste(command: string, options: PasteOptions): Promise<Finished> {
  const { shell = 'sh', fill = {}, wrap = [], program = CTX, env = process.env, cwd } = options;
  const bin = tempDir('bin');
  fs.writeFileSync(path.join(bin, 'ctx'), '#!/bin/sh\nexec "$TEST_NODE" "$TEST_CTX" "$@"\n', { mode: 0o755 });
  fs.writeFileSync(path.join(bin, 'ctx.ps1'), '& $env:TEST_NODE $env:TEST_CTX $args\nexit $LASTEXITCODE\n');
  const typed = Object.entries(fill).reduce((text, [from, to]) => text.replaceAll(from, () => to), command);
  const shellWords =
    shell === 'sh'
      ? toShellWords(typed, bin)
      : ['pwsh', '-NoProfile', '-Command', `Set-Alias ctx '${bin}/ctx.ps1'; ${typed}; exit $LASTEXITCODE`];
  const PATH = `${bin}${path.delimiter}${env['PATH'] ?? ''}`;
  const running = run([...wrap, ...shellWords], {
    cwd,
    env: { ...CACHED_CODE, ...env, PATH, TEST_NODE: process.execPath, TEST_CTX: program },
  });
  running.process.stdin?.end(options.stdin ?? '');
  return running.finished;
}

/** Runs the command in `output` that starts with `prefix`, and asserts that it succeeds. */
export async function followAdvice(output: string, prefix: string, options: PasteOptions): Promise<Finished> {
  const command = findAdvice(output, prefix);
  const result = await paste(command, options);
  assert.equal(result.code, 0, `${command}\n${result.stdout}${result.stderr}`);
  return result;
}
