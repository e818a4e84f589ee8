/** Recognizes globs that are valid, but match none of the files that their author means. */
import { toSingleLine } from '../../entry/untrusted-text';
import { mayBeTwoGlobs } from './globs';
import { MAX_GLOB_LENGTH } from '../base/limits';

/** Only extensions that aren't also the names of common dotfiles, such as `.env`. */
const BARE_EXTENSION =
  /^!?\.(?:[cm]?[jt]sx?|py|go|rs|rb|java|kt|swift|php|cs|c|h|cpp|sql|sh|md|json|ya?ml|toml|html|s?css|vue|tf)$/;

function findMistake(glob: string): string | undefined {
  if (mayBeTwoGlobs(glob))
    return 'is read as one glob. Separate globs with commas, or write "\\ " for a space in a name.';
  if (BARE_EXTENSION.test(glob)) return `matches only a file with that exact name. Write "${glob.replace('.', '*.')}".`;
  if (/^!?\^|\.[*+]\\\.|\.\w+\$$/.test(glob)) return 'looks like a regular expression. Write a glob, such as "*.ts".';
  if (/\w\\\*/.test(glob)) return 'matches only a name with a "*" in it. Use forward slashes in paths.';
  if (/[({][\w.]+\|[\w.|]+[)}]|\[\w\w+, ?\w[\w, ]*\]/.test(glob))
    return "doesn't list alternatives. Write them as {a,b}.";
  return undefined;
}

export function describeGlobMistake(glob: string): string | undefined {
  const mistake = findMistake(glob.slice(0, MAX_GLOB_LENGTH));
  return mistake === undefined ? undefined : `"${toSingleLine(glob, 60)}" ${mistake}`;
}
