/** Stand-ins for the user's text editor. */
import fs from 'node:fs';
import path from 'node:path';
import { tempDir } from './processes';

/** @param script shell commands that edit the file `$1` @returns the environment that selects this editor */
export function scriptEditor(script: string): NodeJS.ProcessEnv {
  const folder = tempDir('ctx-editor');
  const file = path.join(folder, 'my editor');
  fs.writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { VISUAL: file, TMPDIR: folder };
}

/** An editor that replaces the first match of a basic regular expression on each line. */
export const replacingEditor = (pattern: string, replacement: string): NodeJS.ProcessEnv =>
  scriptEditor(`sed 's|${pattern}|${replacement}|' "$1" > "$1.new" && mv "$1.new" "$1"`);
