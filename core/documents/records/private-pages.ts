/**
 * The one rule for what keeps a page from readers, whether it is an ADR, a guide, an entry file or a rule: a mark in its
 * front matter, or the name of its file or folder.
 */

import { splitPageByLines } from '../../stored-forms/front-matter-lines';
import { getName, isSerialName, listParents, toNameWords } from './paths';
import { splitPage } from './read-front-matter';

export type PageMark = 'private' | 'draft';

/** Jekyll and Hugo read YAML 1.1, which has all of these. */
const YES = /^(?:true|yes|y|on|1)$/i;
const NO = /^(?:false|no|n|off|0)$/i;

/** These fields are only about who may read a page, so a level counts anywhere in them: `C4 - Restricted (board)`. */
const LEVEL_FIELD = /^(?:\w{1,20}[-_ ]?)?(?:classification|sensitivity|confidentiality)$|^visibility$/;
const PRIVATE_LEVELS = new Set(['private', 'confidential', 'restricted', 'secret']);
/** A tag such as `private`, `secret` or `confidential-computing` may be a topic. `highly-confidential` can't be one. */
const TAG_FIELD = /^(?:tags?|labels?|category|categories|status)$/;

/** Splits a value into lowercase words. A negated one, as in `non-confidential`, is left out. */
function listAffirmedWords(value: string): string[] {
  const affirmedText = value.toLowerCase().replaceAll(/\b(?:non|not)[-_ ][a-z]+/g, 'not');
  return affirmedText.split(/[^a-z]/);
}

function findMark(field: string, value: string): PageMark | undefined {
  // Hugo and Zola keep a site's own fields in a table.
  const name = field.toLowerCase().replace(/^(?:params|extra)\./, '');
  if (/^(?:private|confidential|hidden|unlisted)$/.test(name) && YES.test(value)) return 'private';
  if (/^(?:published|publish|public)$/.test(name) && NO.test(value)) return 'private';
  if (LEVEL_FIELD.test(name) && listAffirmedWords(value).some((word) => PRIVATE_LEVELS.has(word))) return 'private';
  if (TAG_FIELD.test(name) && listAffirmedWords(value).at(-1) === 'confidential') return 'private';
  if (name === 'status' && /^private$/i.test(value)) return 'private';
  if (name === 'draft' && YES.test(value)) return 'draft';
  return undefined;
}

/** Matches a field with a value of one word, at the top level or in braces, whatever its spacing, quotes and tags. */
const LOOSE_FIELD =
  /(?:^|[{,]\s{0,99})["']?(\w{1,20})["']?[ \t]{0,99}[:=]\s{0,99}(?:[-!&>|]\S{0,99}\s{1,99}){0,2}\[?["']{0,3}(\w{1,12})["']{0,3}(?=[ \t]{0,99}(?:[#,}\]]|$))/gm;
/** Matches `:private: true`, which is how AsciiDoc and reStructuredText write a page's fields. */
const ATTRIBUTE = /^:(?:page-)?([\w-]{1,30}):[ \t]+(\S.*)$/gm;
const MAX_HEADER_LENGTH = 2 * 1024;

type Field = readonly [name: string, value: string];

const matchFields = (text: string, pattern: RegExp): Field[] =>
  Array.from(text.matchAll(pattern), ([, name = '', value = '']) => [name, value]);

/** Reads front matter that couldn't be parsed, so that a mistake in another field can't publish a page. */
function listLooseFields(frontMatter: string): Field[] {
  const [indent = ''] = /^[ \t]*(?=[^\s#])/m.exec(frontMatter) ?? [];
  return matchFields(`\n${frontMatter}`.replaceAll(`\n${indent}`, '\n'), LOOSE_FIELD);
}

/**
 * Lists the fields that any way of parsing the page shows, with one for each item of a list. To YAML, `private:true`
 * isn't a field, but its author means one.
 * @param text with LF line ends
 */
export function listPossibleFields(page: string, text: string): readonly Field[] {
  const parsed = splitPage(text);
  const fields = listLooseFields(parsed.unparsed ?? '');
  const hasAttributes = /\.(?:adoc|asciidoc|asc|rst|rest)$/i.test(page);
  const wholeFields: Field[] = [...splitPageByLines(text).fields, ...parsed.fields];
  if (hasAttributes) wholeFields.push(...matchFields(text.slice(0, MAX_HEADER_LENGTH), ATTRIBUTE));
  for (const [name, value] of wholeFields) for (const item of value.split(', ')) fields.push([name, item.trim()]);
  return fields;
}

export const hasMark = (fields: readonly Field[], mark: PageMark): boolean =>
  fields.some(([name, value]) => findMark(name, value) === mark);

/** These two match a name's words, such as `team private notes`. */
export const PRIVATE_FOLDER =
  /^(?:(?:.* )?(?:private|confidential)(?: (?:docs?|notes))?|hr|personal|personnel|salaries)$/;
export const PRIVATE_NAME = /^(?:private|confidential|personal)(?: notes)?$/;

/** Lists the folders above a record, and its file, whose names say that it is private. */
export function listPrivatePlaces(file: string): readonly string[] {
  const places = listParents(file).filter((folder) => {
    const name = getName(folder);
    // A record's own folder has its title, as `0007-keep-buckets-private` does.
    const isTitle = isSerialName(name) && /\p{L} \p{L}/u.test(toNameWords(name));
    return !isTitle && PRIVATE_FOLDER.test(toNameWords(name));
  });
  if (PRIVATE_NAME.test(toNameWords(getName(file)))) places.unshift(file);
  return places;
}
