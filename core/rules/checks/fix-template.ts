/**
 * The `fix` setting: the text that replaces a match, with references to the pattern's groups. With the pattern
 * `console\.log\((\w+)\)`, the fix `logger.info($1)` turns `console.log(error)` into `logger.info(error)`.
 */

import { HubError } from '../../base/errors';
import { escapeLine } from '../../model/entry/untrusted-text';
import { MAX_FIX_LENGTH, MAX_PATTERN_LENGTH } from '../base/limits';
import type { Regex, RegexMatch } from '../patterns/regex';
import { readSettingString, type RuleSetting } from './rule-settings';

export interface FixTemplate {
  readonly source: string;
  /** Returns the replacement for a match, or undefined if there can't be one. */
  readonly expand: (match: RegexMatch) => string | undefined;
}

/** Matches `$$`, `$1` or `${name}`. */
const GROUP_REFERENCE = /\$(?:\$|(\d)|\{(\w+)\})/g;

/** Matches other tools' references to a match, such as `$<name>`, `$+{name}`, `\g<name>`, `$(1)` and `$'`. */
const FOREIGN_REFERENCE = /\$<\w+>|\$\+\{\w+\}|\\[gk][<{]\w+[>}]|\$[({] ?\d|(?<!['`])\$['`]/;

/**
 * Matches sed's `\U` or the like before a reference to a group, once that reference has been replaced by a line break.
 */
const CASE_CHANGE_OF_GROUP = /\\[LUlu]\n/;

/**
 * Returns advice if a fix refers to a group in another tool's syntax, such as `\1` or `$&`. Such a reference would be
 * written to the file literally, and the matched code would be lost.
 */
function describeForeignReference(
  source: string,
  groupCount: number,
  groupNames: readonly string[],
): string | undefined {
  const text = source.replaceAll('$$', '');
  // Each valid reference becomes a line break, which a fix can't otherwise contain.
  const literalText = text.replaceAll(GROUP_REFERENCE, '\n');

  // In quotes, \0 is a NUL character.
  if (literalText.includes('$&') || (/(?<!\\)\\0/.test(literalText) && !/["']/.test(source)))
    return 'To insert the whole match, write $0.';
  if (groupCount > 0 && /(?<!\\)\\[1-9]/.test(source)) return 'To insert a group, write $1 instead of \\1.';
  if (CASE_CHANGE_OF_GROUP.test(literalText)) return "It can't change the letter case of a group.";
  for (const [reference, digits = ''] of text.matchAll(/\$(\d{2,})/g)) {
    if (Number(digits) > 0 && Number(digits) <= groupCount)
      return `Write \${${Number(digits)}} instead of ${reference}.`;
  }

  // `$name` is also a variable in PHP and in shell scripts, so it is a mistake only if it may be meant as a group.
  const isNameUnused = groupNames.some((name) => !text.includes(`\${${name}}`)) && !/\$\{?\d/.test(text);
  const variable = [...literalText.matchAll(/\$[({]? ?([A-Za-z_]\w*)/g)].find(
    ([, name = '']) => isNameUnused || groupNames.includes(name),
  );
  const placeholder = isNameUnused
    ? groupNames.map((name) => `{${name}}`).find((field) => literalText.includes(field))
    : undefined;

  const reference = variable?.[0] ?? placeholder ?? FOREIGN_REFERENCE.exec(literalText)?.[0];
  return (
    reference && `ctx doesn't understand ${reference}. For a group, write $1 or \${name}. For a dollar sign, write $$.`
  );
}

/**
 * Reads and validates a `fix`, such as `logger.info($1)`, against the groups of its pattern.
 * @throws HubError `bad_data`
 */
export function readFixTemplate(setting: RuleSetting, pattern: Regex): FixTemplate {
  const createFixError = (reason: string): HubError =>
    new HubError('bad_data', `Invalid fix. ${reason}`, { subcode: 'invalid_value' });
  const source = readSettingString(setting);
  if (source.length > MAX_PATTERN_LENGTH) throw createFixError(`The limit is ${MAX_PATTERN_LENGTH} characters.`);
  const sourceWithoutTabs = source.replaceAll('\t', ' ');
  if (escapeLine(sourceWithoutTabs) !== sourceWithoutTabs || !source.isWellFormed())
    throw createFixError("It can't contain a line break or an invisible character.");

  const { count: groupCount, names: groupNames } = pattern.describeGroups();
  const toGroup = (reference: string): number | string => (/^\d+$/.test(reference) ? Number(reference) : reference);
  for (const [referenceText, digit, name = digit] of source.matchAll(GROUP_REFERENCE)) {
    const group = name === undefined ? 0 : toGroup(name);
    const hasGroup = typeof group === 'number' ? group <= groupCount : groupNames.includes(group);
    if (!hasGroup) throw createFixError(`The pattern has no group for ${referenceText}. For a dollar sign, write $$.`);
  }
  const mistake = describeForeignReference(source, groupCount, groupNames);
  if (mistake !== undefined) throw createFixError(mistake);

  const expand = ({ start, end, getGroup }: RegexMatch): string | undefined => {
    if (getGroup === undefined || end - start > MAX_FIX_LENGTH) return undefined;
    const text = source.replaceAll(GROUP_REFERENCE, (_text, digit?: string, name: string | undefined = digit) =>
      name === undefined ? '$' : getGroup(toGroup(name)),
    );
    return text.length > MAX_FIX_LENGTH ? undefined : text;
  };
  return { source, expand };
}
