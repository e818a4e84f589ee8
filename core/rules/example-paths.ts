/** Chooses the file names under which a rule's examples are checked. `skip` and `unless` depend on the language. */
import { getLanguageName } from '../syntax/lexer';
import { expandBraces } from './globs';

/** One file for each common style of comment, for globs that don't reveal a language. */
const DEFAULT_PATHS = ['example.ts', 'example.py', 'example.rs', 'example.sql', 'example.html'];

/** Returns one name for each language that the globs select. */
export function listExamplePaths(globs: readonly string[]): string[] {
  const included = expandBraces(globs).filter((glob) => !glob.startsWith('!'));
  const paths = (included.length === 0 ? ['*'] : included).flatMap((glob) => {
    const name = glob.slice(glob.lastIndexOf('/') + 1);
    const extension = /\.\w+$/.exec(name)?.[0];
    if (extension !== undefined) return [`example${extension}`];
    return getLanguageName(name) === undefined ? DEFAULT_PATHS : [name];
  });
  return [...new Map(paths.map((path) => [getLanguageName(path), path])).values()];
}
