/**
 * Recognizes a mapping in a place for a pattern, a glob or text. Read as text, it would make a check that never matches.
 *
 * YAML alone can't decide that. To YAML, `- TODO: x` is a mapping and `{ regex: \d{3} }` is an error, but the author of
 * the first means a pattern, and that of the second a mapping.
 */

/** Matches a name that people give to the field for a pattern, or that of a field next to it. */
const FIELD_NAME = /^(?:patterns?|regexp?|match(?:es)?|unless|message)$/i;
/** Matches `name: value` or `name:`, and captures the quote around the name, the name and the value. */
const FIELD = /^(["']?)([\p{L}_][\p{L}\p{N}_-]*)\1 *:(?:\s+(\S.*))?$/su;
/** Matches the start of `{ name: `, also as an item of a list in brackets. */
const BRACED_FIELD = /^(?:\[(?:.*,)?\s*)?\{\s*(?:(?:"[^"]*"|'[^']*'|pattern)\s*:|[\w-]+\s*:\s)/s;

/** Matches a comment, or the YAML tag or anchor in `!!map { … }` and `&name { … }`. */
const ANNOTATION = /\s#[^#'"]*$|^\s*(?:!!|&)[\w-]+\s+(?=\{)/g;

const removeAnnotations = (line: string): string => line.replaceAll(ANNOTATION, '').trim();
const getIndent = (line: string): number => line.search(/\S/);

/** YAML also takes `{a,b}` and `[^: ]` for mappings, but those have no values. */
const hasFilledMapping = (value: unknown): boolean =>
  [value].flat(2).some((item) => typeof item === 'object' && item !== null && Object.values(item).some(Boolean));

/** Whether a value is `{ name: value }`, or a list in brackets that has one. */
function isBracedMapping(text: string, parse: (text: string) => unknown): boolean {
  if (!/^[[{]/.test(text) || !/[\]}]$/.test(text)) return false;
  const value = parse(text);
  const isTextList = Array.isArray(value) && value.every((item) => typeof item === 'string');
  return !isTextList && (hasFilledMapping(value) || BRACED_FIELD.test(text));
}

/** Whether a text is `name: value`, with a name in lowercase like that of a setting. */
export function looksLikeField(text: string): boolean {
  const [, , name = '', value] = FIELD.exec(text) ?? [];
  return /^\p{Ll}/u.test(name) && value !== undefined;
}

/** Whether a text starts like `pattern: WIP`. After a setting's name that isn't YAML, but it is meant as a mapping. */
export function startsWithFieldName(text: string): boolean {
  const [, , name = '', value] = FIELD.exec(text) ?? [];
  return FIELD_NAME.test(name) && value !== undefined;
}

/** Whether a line is a field beyond doubt: by its name, by its quotes, or because its value is indented below it. */
function isField(text: string, hasLinesBelow: boolean): boolean {
  const [, quote, name, value] = FIELD.exec(text) ?? [];
  if (name === undefined) return false;
  if (value === undefined) return hasLinesBelow;
  return FIELD_NAME.test(name) || quote !== '' || /^(["']).*\1$/s.test(value);
}

/** Whether a list with dashes has a mapping among its items. */
function hasMappingItem(lines: readonly string[], parse: (text: string) => unknown): boolean {
  const indent = getIndent(lines[0] ?? '');
  return lines.some((line, index) => {
    if (getIndent(line) !== indent) return false;
    const item = removeAnnotations(line).replace(/^(?:-\s+)+/, '');
    return isBracedMapping(item, parse) || isField(item, getIndent(lines[index + 1] ?? '') > indent);
  });
}

/**
 * @param lines the value's lines with their indentation, without blank lines and comments
 * @param position where the value starts: after the setting's name, on the line below it, or after a dash
 * @param parse reads YAML
 */
export function hasMapping(
  lines: readonly string[],
  position: 'inline' | 'below' | 'item',
  parse: (text: string) => unknown,
): boolean {
  const [firstLine = ''] = lines.map(removeAnnotations);
  if (/^[[{]/.test(firstLine)) return isBracedMapping(lines.map(removeAnnotations).join(' '), parse);
  if (position === 'inline') return false;
  if (/^-\s/.test(firstLine)) return hasMappingItem(lines, parse);
  return isField(firstLine, lines.length > 1) || (position === 'below' && looksLikeField(firstLine));
}
