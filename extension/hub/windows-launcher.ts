/** Builds the batch file that starts the CLI on Windows. */

import type { Env } from '../../core/machine/files/platform';

/** The variables whose paths have the user's name in them, most specific first. */
const FOLDER_VARIABLES = ['LOCALAPPDATA', 'APPDATA', 'USERPROFILE'];

const isAscii = (text: string): boolean => /^[ -~]*$/.test(text);
const escapePercent = (text: string): string => text.replaceAll('%', '%%');

/** Writes a path for a batch file. If the path isn't ASCII, its start is replaced with a variable where possible. */
function toBatchPath(file: string, env: Env): string {
  if (isAscii(file)) return escapePercent(file);
  for (const name of FOLDER_VARIABLES) {
    const folder = env[name] ?? '';
    if (folder !== '' && file.toLowerCase().startsWith(`${folder.toLowerCase()}\\`))
      return `%${name}%${escapePercent(file.slice(folder.length))}`;
  }
  return escapePercent(file);
}

/** Makes cmd.exe read the lines as UTF-8. `<nul` keeps `chcp` from consuming input that is piped to ctx. */
const readAsUtf8 = (lines: readonly string[]): readonly string[] => [
  `for /f "tokens=2 delims=:." %%p in ('chcp ^<nul') do set "CTX_CODE_PAGE=%%p"`,
  'chcp 65001 <nul >nul',
  ...lines,
  'chcp %CTX_CODE_PAGE% <nul >nul',
];

interface LauncherPaths {
  readonly editor: string;
  /** A standalone Node.js. The launcher prefers it to the editor for as long as it stays installed. */
  readonly node?: string | undefined;
  readonly script: string;
}

/** cmd.exe reads a batch file in the console's code page, not in UTF-8, so the file is plain ASCII if possible. */
export function buildWindowsLauncher({ editor, node, script }: LauncherPaths, env: Env): string {
  const standaloneNode = node === undefined ? undefined : toBatchPath(node, env);
  const pathCommands = [`set "CTX_PROGRAM=${toBatchPath(editor, env)}"`];
  if (standaloneNode !== undefined)
    pathCommands.push(`if exist "${standaloneNode}" set "CTX_PROGRAM=${standaloneNode}"`);
  pathCommands.push(`set "CTX_SCRIPT=${toBatchPath(script, env)}"`);
  const encodedPathCommands = pathCommands.every(isAscii) ? pathCommands : readAsUtf8(pathCommands);

  return [
    '@echo off',
    'setlocal',
    'set ELECTRON_RUN_AS_NODE=1',
    ...encodedPathCommands,
    '"%CTX_PROGRAM%" "%CTX_SCRIPT%" %*',
    '',
  ].join('\r\n');
}
