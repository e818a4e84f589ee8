/**
 * Matches globs in linear time. picomatch translates each glob to a regular expression, and RE2 runs that expression.
 * JavaScript's own engine would backtrack on globs such as `*a*a*a*a*b`.
 */

import picomatch from 'picomatch';
import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_GLOB_LENGTH, MAX_GLOBS, MAX_TOTAL_GLOB_LENGTH } from '../base/limits';
import { compileRegex, loadRe2 } from './regex';

/** Tests a project-relative path, which must use forward slashes and be normalized to Unicode NFC. */
export type PathMatcher = (path: string) => boolean;

const PICOMATCH_OPTIONS = {
  dot: true,
  fastpaths: false,
  keepQuotes: true,
  // Allow extra length, because escaping and the `**/` prefix make a glob longer.
  maxLength: 3 * MAX_GLOB_LENGTH,
  nobrace: true,
  noextglob: true,
  nonegate: true,
  posix: true,
  strictSlashes: true,
  windows: false,
};

/**
 * The lookaheads to remove, because RE2 doesn't support them. These lookaheads only reject empty, `.` and `..`
 * segments, which never occur in normalized paths.
 */
const LOOKAHEADS = [
  String.raw`(?!(?:^|\/)\.{1,2}(?:\/|$))`,
  String.raw`(?!\.{1,2}(?:\/|$))`,
  String.raw`(?!\.{0,1}(?:\/|$))`,
  '(?=.)',
];

const createGlobError = (glob: string, reason: string): HubError =>
  new HubError('bad_data', `Invalid glob "${toSingleLine(glob, 60)}": ${reason}.`, { subcode: 'invalid_value' });

/** Splits `*.ts, *.{js,jsx}` at the commas that are outside braces and brackets. */
export function splitGlobList(listText: string): string[] {
  const globs: string[] = [];
  let depth = 0;
  let start = 0;
  for (let index = 0; index < listText.length; index++) {
    const char = listText[index];
    if (char === '\\') index++;
    else if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') depth = Math.max(0, depth - 1);
    else if (char === ',' && depth === 0) {
      globs.push(listText.slice(start, index));
      start = index + 1;
    }
  }
  return [...globs, listText.slice(start)].map((glob) => glob.trim());
}

/**
 * Splits `*.ts *.tsx` and `src/; docs/` where a glob has clearly ended. Other spaces belong to a name, as in
 * `My Notes/*.md`.
 */
export function splitSpacedGlobs(text: string): string[] {
  if (text.length > MAX_TOTAL_GLOB_LENGTH) return [text];
  const [firstPart = '', ...remainingParts] = text.split(/([\s;|]+)/);
  const globs = [firstPart];
  for (let index = 0; index < remainingParts.length; index += 2) {
    const previousPart = globs.pop() ?? '';
    const separator = remainingParts[index] ?? '';
    const nextPart = remainingParts[index + 1] ?? '';

    const isInBrackets =
      previousPart.lastIndexOf('[') > previousPart.lastIndexOf(']') ||
      previousPart.lastIndexOf('{') > previousPart.lastIndexOf('}');
    // A glob ends with `**`, a slash or a brace, or with an extension after a wildcard.
    const endsGlob =
      /(?:\*\*|\/|\})$/.test(previousPart) || (previousPart.includes('*') && /\.\w+$/.test(previousPart));
    const startsGlob = separator.includes('\n') || /^(?:!|\*\*\/)/.test(nextPart);
    if (!isInBrackets && (endsGlob || startsGlob)) globs.push(previousPart, nextPart);
    else globs.push(previousPart + separator + nextPart);
  }
  return globs;
}

/** Its alternatives match `src/* docs/`, `Dockerfile *.yml`, `src/a.ts src/b.ts` and `src docs`, in that order. */
const TWO_GLOBS = /\/\* [^ *]*\/|[^*\\] \*\.|\.[a-z]{1,4} [\w.-]+(?:\/|\.\w+$)|^[a-z]+(?: [a-z]+)+$/;

/** Whether a glob with a space in it looks like two globs. */
export const mayBeTwoGlobs = (glob: string): boolean => TWO_GLOBS.test(glob.slice(0, MAX_GLOB_LENGTH));

/** Finds the first outermost pair of braces, and returns one glob for each of its alternatives. */
function expandFirstBraces(glob: string): string[] | undefined {
  let depth = 0;
  let openIndex = 0;
  for (let index = 0; index < glob.length; index++) {
    const char = glob[index];
    if (char === '\\') index++;
    else if (char === '{') {
      if (depth === 0) openIndex = index;
      depth++;
    } else if (char === '}' && depth > 0) {
      depth--;
      if (depth > 0) continue;
      const alternatives = splitGlobList(glob.slice(openIndex + 1, index));
      return alternatives.map((alternative) => glob.slice(0, openIndex) + alternative + glob.slice(index + 1));
    }
  }
  if (depth > 0) throw createGlobError(glob, 'a closing brace is missing');
  return undefined;
}

/**
 * Expands all braces. Stops as soon as a limit is exceeded, because expansion is exponential: 20 pairs of braces would
 * produce a million globs.
 */
export function expandBraces(globs: readonly string[]): string[] {
  const pendingGlobs = [...globs];
  const expandedGlobs: string[] = [];
  let totalLength = 0;
  for (let glob = pendingGlobs.pop(); glob !== undefined; glob = pendingGlobs.pop()) {
    const alternatives = expandFirstBraces(glob);
    if (alternatives === undefined) {
      expandedGlobs.push(glob);
      totalLength += glob.length;
    } else pendingGlobs.push(...alternatives);
    if (expandedGlobs.length + pendingGlobs.length > MAX_GLOBS || totalLength > MAX_TOTAL_GLOB_LENGTH) {
      const limitText = `${MAX_GLOBS} globs and ${MAX_TOTAL_GLOB_LENGTH} characters`;
      throw new HubError('bad_data', `Too many globs: the limit is ${limitText}, with braces expanded.`);
    }
  }
  return expandedGlobs;
}

function validateGlob(glob: string): void {
  if (glob.length > MAX_GLOB_LENGTH) throw createGlobError(glob, `it is longer than ${MAX_GLOB_LENGTH} characters`);
  if (glob === '' || glob === '!') throw createGlobError(glob, 'it is empty');
  if (/[\p{Cc}\p{Zl}\p{Zp}]/u.test(glob)) throw createGlobError(glob, 'it contains a control character');
  if (/\\(?:[\p{L}\p{N}\\/]|\*\*|$)/u.test(glob)) throw createGlobError(glob, 'use forward slashes in paths');
  if (/(?:^|[!/])\.\.(?:\/|$)/.test(glob)) throw createGlobError(glob, 'it must stay inside the project');
  if (/[@+?*]\(|.!\(/.test(glob)) throw createGlobError(glob, "extended globs aren't supported; use {a,b} or a ! glob");
}

/**
 * Converts a glob to a regular expression, following `.gitignore` conventions: a glob without a slash matches at any
 * depth, and a glob that matches a folder also matches the folder's contents.
 */
function toRegexSource(glob: string): string {
  const isAnchored = glob.slice(0, -1).includes('/');
  const relativeGlob = glob.replace(/^\.?\//, '');
  const fullGlob = `${isAnchored ? '' : '**/'}${relativeGlob}${glob.endsWith('/') ? '**' : ''}`;
  // Escape these characters, because picomatch would treat them as regular expression syntax, and `app/(auth)/` is a
  // real folder name.
  const escapedGlob = fullGlob.replaceAll(/\\.|[()|+]/g, (text) => (text.length === 1 ? `\\${text}` : text));
  const { output } = picomatch.parse(escapedGlob, PICOMATCH_OPTIONS);
  const plainSource = LOOKAHEADS.reduce((partialSource, lookahead) => partialSource.replaceAll(lookahead, ''), output);
  // picomatch lets `/**/` match the end of the path and relies on a lookahead to reject that match. We removed the
  // lookaheads, so remove this alternative too.
  const source = plainSource.replaceAll(String.raw`|\/|$)`, String.raw`|\/)`);
  const mayNameFolder = !/[*?]/.test(fullGlob.slice(fullGlob.lastIndexOf('/') + 1));
  return mayNameFolder ? `(?:${source})(?:/.*)?` : `(?:${source})`;
}

/** Matches a glob such as `*.ts` that selects an extension in any folder, and captures `.ts`. */
const EXTENSION_GLOB = /^(?:\*\*\/)?\*(\.[\w.-]*\w)$/;

function compileAlternatives(globs: readonly string[]): PathMatcher {
  // Most globs only name file extensions, and a check matches every file against every rule.
  const extensions = globs.map((glob) => EXTENSION_GLOB.exec(glob)?.[1]).filter((extension) => extension !== undefined);
  if (extensions.length === globs.length) return (path) => extensions.some((extension) => path.endsWith(extension));

  const { RE2JS, RE2JSException } = loadRe2();
  try {
    const sources = globs.filter((glob) => glob !== '').map(toRegexSource);
    return compileRegex(`^(?:${sources.join('|')})$`, RE2JS.DOTALL).test;
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw createGlobError(globs.find((glob) => glob.includes('[')) ?? globs.join(), 'check its brackets');
  }
}

/**
 * Compiles a list of globs. A path matches if it matches at least one regular glob and none of the `!` globs,
 * regardless of their order. If the list contains only `!` globs, it matches every path that isn't excluded.
 * @throws HubError `bad_data` if a glob is invalid or there are too many globs
 */
export function compileGlobs(globs: readonly string[]): PathMatcher {
  globs.forEach(validateGlob);
  const expandedGlobs = expandBraces(globs.map((glob) => glob.normalize('NFC')));
  const includedGlobs = expandedGlobs.filter((glob) => !glob.startsWith('!'));
  const excludedGlobs = expandedGlobs.filter((glob) => glob.startsWith('!')).map((glob) => glob.slice(1));
  const isIncluded = includedGlobs.length === 0 ? () => true : compileAlternatives(includedGlobs);
  const isExcluded = excludedGlobs.length === 0 ? () => false : compileAlternatives(excludedGlobs);
  return (path) => isIncluded(path) && !isExcluded(path);
}

/**
 * Returns the total length of the globs after brace expansion.
 * @throws HubError `bad_data` if a glob is invalid or there are too many globs
 */
export function measureGlobs(globs: readonly string[]): number {
  globs.forEach(validateGlob);
  return expandBraces(globs).join('').length;
}

/** Converts a glob that is relative to a subfolder into one that is relative to the project root. */
export function prefixGlob(folder: string, glob: string): string {
  if (glob.startsWith('!')) return `!${prefixGlob(folder, glob.replace(/^!+/, ''))}`;
  const prefix = folder.replaceAll(/[*?[\]{},!]/g, '\\$&');
  const relativeGlob = glob.replace(/^\.?\//, '');
  if (relativeGlob.startsWith(`${folder}/`)) return relativeGlob;
  return glob.slice(0, -1).includes('/') ? `${prefix}/${relativeGlob}` : `${prefix}/**/${relativeGlob}`;
}
