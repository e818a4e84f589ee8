/** The `fix` setting: the text that replaces a match, with references to the pattern's groups. */
import { HubError } from '../base/errors';
import { escapeLine } from '../entry/untrusted-text';
import { readSettingString, type RuleSetting } from './rule-settings';
import { MAX_FIX_LENGTH, MAX_PATTERN_LENGTH } from './limits';
import type { Regex, RegexMatch } from './regex';

export interface FixTemplate {
  readonly source: string;
  /** Returns the replacement for a match, or undefined if there can't be one. */
  readonly expand: (match: RegexMatch) => string | undefined;
}

const GROUP_REFERENCE = /\$(?:\$|(\d)|\{(\w+)\})/g;

/** @throws HubError `bad_data` */
export function readFixTemplate(setting: RuleSetting, pattern: Regex): FixTemplate {
  const createFixError = (reason: string): HubError => new HubError('bad_data', `Invalid fix. ${reason}`);
  const source = readSettingString(setting);
  if (source.length > MAX_PATTERN_LENGTH) throw createFixError(`The limit is ${MAX_PATTERN_LENGTH} characters.`);
  const sourceWithoutTabs = source.replaceAll('\t', ' ');
  if (escapeLine(sourceWithoutTabs) !== sourceWithoutTabs || !source.isWellFormed())
    throw createFixError("It can't contain a line break or an invisible character.");
  const { count: groupCount, names: groupNames } = pattern.describeGroups();
  const toGroup = (reference: string): number | string => (/^\d+$/.test(reference) ? Number(reference) : reference);
  for (const [referenceText, digit, name = digit] of source.matchAll(GROUP_REFERENCE)) {
    const group = name === undefined ? 0 : toGroup(name);
    if (typeof group === 'number' ? group > groupCount : !groupNames.includes(group))
      throw createFixError(`The pattern has no group for ${referenceText}. For a dollar sign, write $$.`);
  }
  if (groupCount > 0 && /(?<!\\)\\[1-9]/.test(source))
    throw createFixError('To insert a group, write $1 instead of \\1.');
  const expand = ({ start, end, getGroup }: RegexMatch): string | undefined => {
    if (getGroup === undefined || end - start > MAX_FIX_LENGTH) return undefined;
    const text = source.replaceAll(GROUP_REFERENCE, (_text, digit?: string, name: string | undefined = digit) =>
      name === undefined ? '$' : getGroup(toGroup(name)),
    );
    return text.length > MAX_FIX_LENGTH ? undefined : text;
  };
  return { source, expand };
}
