/**
 * Reads who made a decision, and which files it applies to, from a record's fields. `Deciders: Ada (platform), @bob`
 * gives the authors "Ada" and "bob". `Applies to: src/pay/**` gives that glob.
 */

import { isPlaceholder } from '../../model/context-files/fields';
import { normalizeFieldName } from './formats/field-names';
import type { LabeledPart } from './formats/labels';
import { toPlainText } from './plain-text';

const MAX_SCANNED_LENGTH = 10_000;
const MAX_AUTHORS = 12;
const MAX_PATHS = 200;

/** The names of the fields that list a record's people. Authors are preferred to deciders. */
const AUTHOR_FIELDS = [
  /^(?:authors?|(?:written|authored|proposed|created) by|autor(?:en|es|in|e|i)?|auteurs?|作者|作成者|авторы?)(?: s)?$/,
  /^(?:deciders?|decision (?:makers?|owners?)|decided by|owners?|entscheider|decideurs?|decisores|決定者|决策者)(?: s)?$/,
];
/** Matches filler such as "list everyone involved", and text with markup or without letters. */
const NOT_A_NAME = /^(?:list|your|names?|authors?|everyone|all|others|et al)\b|[{}[\]<>:=]|^\P{L}*$/iu;

const findValues = (parts: readonly LabeledPart[], name: RegExp): readonly string[] =>
  parts
    .filter((part) => name.test(normalizeFieldName(part.name)))
    .map(({ text }) => text.slice(0, MAX_SCANNED_LENGTH).trim());

/** Matches an object from front matter, such as `{"name":"Ada"}`, and captures the name. */
const PERSON_OBJECT = /\{[^{}]{0,200}"name":"([^"]{1,99})"[^{}]{0,200}\}/g;
/** Matches what separates names: punctuation, a word such as "and", or the space in `@ada @bob`. */
const NAME_SEPARATOR = /[,;、·|]| (?:and|und|et|[&/+]) |(?<=@[\w-]{1,40}) (?=@)/;

/** `- Ada (platform) - reviewer` becomes `Ada`, perhaps with spaces around it. */
function removeRemarks(line: string): string {
  const text = toPlainText(line.replace(/^\s*[-*+] /, '')).replaceAll(/\([^()]*\)|<[^<>]*>|[`"]/g, '');
  return text.split(/ [–—-] /, 1)[0] ?? '';
}

/** Removes email addresses, a handle after a name, and the `@` of a handle that stands alone. */
function cleanName(name: string): string {
  const words = name.split(' ').filter((word) => word !== '' && !/.@/.test(word));
  return words
    .join(' ')
    .replace(/ @\S+$|(?<=\w\w)\.$|\\$/, '')
    .replace(/^@/, '')
    .trim();
}

const looksLikeName = (name: string): boolean =>
  name.length <= 50 && name.split(' ').length <= 5 && !NOT_A_NAME.test(name) && !isPlaceholder(name);

/** Reads the names in the first paragraph or list of a field's value. */
function parseNames(value: string): readonly string[] {
  const [paragraph = ''] = value.replaceAll(PERSON_OBJECT, '$1').split(/\n\n(?![-*+] )/, 1);
  if (isPlaceholder(paragraph)) return [];

  const lines = paragraph.split(/\n|<br ?\/?>/).map(removeRemarks);
  const names = lines.flatMap((line) => line.split(NAME_SEPARATOR));
  return names.map(cleanName).filter(looksLikeName);
}

/** Returns names and handles, but never email addresses. */
export function readAuthors(parts: readonly LabeledPart[]): readonly string[] {
  const lists = AUTHOR_FIELDS.map((field) => findValues(parts, field).flatMap(parseNames));
  return [...new Set(lists.find((names) => names.length > 0))].slice(0, MAX_AUTHORS);
}

/** Matches the name of a field that lists files, such as `applies to` or `affected files`. */
const SCOPE_FIELD =
  /^(?:about|appl(?:ies|y) ?to|affects|scope|globs?|(?:affected |related |relevant |key |impacted |changed )?(?:files?|paths?|folders|directories)(?: affected| changed| modified)?|affected (?:code|components|modules))$/;
/** Matches a word that has only the characters of a path or a glob, and isn't a URL or outside the project. */
const PATH = /^(?!\.\.|~|\w+:\/\/)(?:[\p{L}\p{N}_@.*/{},[\]()$+-]+)(?::[\d-]+)?$/u;
const EXCLUSION = /\b(?:not|except|excluding|excluded|out of scope)\b(?![-_/.])/i;

/** Removes the emphasis, escapes and punctuation around a word, and a leading `./` or `/`. */
const toPath = (word: string): string =>
  word
    .replace(/^\*\*(\w.*[^/])\*\*:?$/, '$1')
    .replaceAll(/\\(?=[*_])/g, '')
    .replaceAll('\\', '/')
    .replaceAll(/^\(?(?:\.?\/)?|\)?[.:]?$/g, '');

/** Matches a glob, a folder with a slash at its end, or a file in a folder, such as `src/pay.ts:10-20`. */
const EVIDENT_PATH = /\*[./]\S|\/\*|\/$|\/[^/]*\.\w+(?::[\d-]+)?$/;

/** @param isAlone whether it is the only word on its line */
function isPath(word: string, isAlone: boolean, exists: (file: string) => boolean): boolean {
  if (!PATH.test(word) || !/\w/.test(word) || word.includes('../')) return false;
  if (EVIDENT_PATH.test(word)) return true;
  // "CI/CD" and "Node.js" only look like paths.
  return (/[./]/.test(word) || isAlone) && exists(word);
}

/** Matches `[the pool](../src/pool.ts)`, and captures the destination. */
const MARKDOWN_LINK = /\[[^[\]]*\]\(([^()\s]*)\)/g;

/** Matches one word. A comma ends it, except within the braces of a glob such as `*.{ts,tsx}`. */
const WORD = /(?:\{[^{}\s]{0,99}\}|[^\s,;|`"']){1,300}/g;

/** Lists the paths and globs under a name such as "Applies To". */
export function readAbout(
  parts: readonly LabeledPart[],
  resolveLink: (target: string) => string | undefined,
  exists: (file: string) => boolean,
): readonly string[] {
  // Drop what is excluded: the rest of a line after "except", and all lines from a heading such as "Out of scope".
  const lines = findValues(parts, SCOPE_FIELD).flatMap((value) => {
    const all = value.split('\n');
    const end = all.findIndex((line) => EXCLUSION.test(line) && /^#|:\W{0,4}$/.test(line));
    return all.slice(0, end === -1 ? undefined : end).map((line) => line.split(EXCLUSION, 1)[0] ?? '');
  });

  const paths = lines.flatMap((line) => {
    const text = line
      .replace(/^\s*(?:[-*+]|\d+\.) /, '')
      .replaceAll(MARKDOWN_LINK, (_, target: string) => ` ${resolveLink(target) ?? ''} `);
    const words = text.match(WORD) ?? [];
    return words.map(toPath).filter((word) => isPath(word, words.length === 1, exists));
  });
  return [...new Set(paths)].slice(0, MAX_PATHS);
}
