/** Finds the encoding that a file's own header or an `.editorconfig` file declares for it. */
import fs from 'node:fs';
import path from 'node:path';
import { readSmallFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { compileGlobs } from '../../rules/patterns/globs';
import { resolveExistingPart } from './checked-files';

const MAX_HEADER_LENGTH = 2048;
/** Covers the declarations of XML, HTML, CSS, Python, Ruby, Vim, Emacs and SQL dumps. */
const LEGACY_DECLARATION =
  /(?:coding|charset|\bfenc|\bset names)[ \t:="']{1,9}((?:iso|latin|win|cp\d|(?:us-)?ascii|shift|sjis|euc|gb|big5|koi|mac|tis)[\w-]*)/i;

function findEditorConfigCharset(file: string, folder: string): string | undefined {
  const configFile = path.join(folder, '.editorconfig');
  const config = fs.existsSync(configFile) ? readSmallFile(resolveExistingPart(configFile)) : '';
  let [glob, charset, isRoot]: [string, string | undefined, boolean] = ['', undefined, false];
  for (const line of config.split('\n').map((text) => text.trim())) {
    glob = /^\[(.+)\]$/.exec(line)?.[1] ?? glob;
    isRoot ||= glob === '' && /^root\s*=\s*true$/i.test(line);
    const value = /^charset\s*=\s*([\w-]+)/i.exec(line)?.[1];
    if (value !== undefined && glob !== '' && compileGlobs([glob])(toRelativePath(folder, file))) charset = value;
  }
  if (charset !== undefined || isRoot || path.dirname(folder) === folder) return charset;
  return findEditorConfigCharset(file, path.dirname(folder));
}

/** @param file an absolute path @throws HubError if an `.editorconfig` file can't be read */
export function findDeclaredEncoding(file: string, text: string): string | undefined {
  const encoding =
    LEGACY_DECLARATION.exec(text.slice(0, MAX_HEADER_LENGTH))?.[1] ?? findEditorConfigCharset(file, path.dirname(file));
  return encoding?.toLowerCase() === 'unset' ? undefined : encoding;
}
