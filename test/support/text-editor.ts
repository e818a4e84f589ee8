/** Stand-ins for the user's text editor. */

import fs from 'node:fs';
import path from 'node:path';
import { tempDir } from './processes';

/**
 * @param script shell commands that edit the file `$1`
 * @returns the environment that selects this editor
 */
export function scriptEditor(script: string): NodeJS.ProcessEnv {
  const folder = tempDir('ctx-editor');
  const file = path.join(folder, 'my editor');
  fs.writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { VISUAL: file, TMPDIR: folder };
}

/** An editor that replaces the first match of a regular expression on each line. It also runs on Windows. */
export function replacingEditor(pattern: string, replacement: string): NodeJS.ProcessEnv {
  const folder = tempDir('ctx-editor');
  const file = path.join(folder, 'my editor.cjs');
  const edit = `line.replace(${String(new RegExp(pattern))}, ${JSON.stringify(replacement)})`;
  const script = `const [fs, file] = [require('node:fs'), process.argv[2]];
fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(/.+/g, (line) => ${edit}));`;
  fs.writeFileSync(file, script);
  return { VISUAL: `"${process.execPath}" "${file}"`, TMPDIR: folder };
}
