/** Reads the fields of a check that is written as a mapping. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_RULE_PATTERNS, MAX_RULE_TITLE_LENGTH } from '../base/limits';
import { findTypoOf, normalizeSettingKey } from '../base/misspellings';
import { SKIP_TARGETS, type SkipTarget } from '../patterns/skip';
import { splitSettingFields, splitSettingItems } from './nested-settings';
import { readSettingText, readSettingYaml, rejectMapping, type RuleSetting, withSettingLine } from './rule-settings';

export type SettingFields<Name extends string> = Partial<Record<Name, RuleSetting>>;

function describeUnknownField(key: string, names: readonly string[]): string {
  const suggestion = findTypoOf(key, names);
  if (suggestion !== undefined) return `Did you mean "${suggestion}"?`;
  const spansLines = /line/i.test(key) && names.includes('pattern') && !names.includes('lines');
  return `Expected ${names.join(', ')}.${spansLines ? ' To forbid text that spans lines, use multilineForbid.' : ''}`;
}

/** @throws HubError `bad_data` for an unknown field, because ignoring it could make the check broader */
export function indexFields<Name extends string>(
  fields: readonly RuleSetting[],
  names: readonly Name[],
): SettingFields<Name> {
  const fieldsByName: SettingFields<Name> = {};
  for (const field of fields) {
    withSettingLine(field, () => {
      const name = names.find((candidate) => candidate.toLowerCase() === normalizeSettingKey(field.key));
      if (name === undefined) {
        const advice = describeUnknownField(field.key, names);
        throw new HubError('bad_data', `Unknown setting "${toSingleLine(field.key, 60)}". ${advice}`);
      }
      if (name in fieldsByName) throw new HubError('bad_data', `"${field.key}" is set twice.`);
      fieldsByName[name] = field;
    });
  }
  return fieldsByName;
}

/** Reads a field if it is set. An error is reported at the field's line. */
export const readField = <T>(field: RuleSetting | undefined, read: (field: RuleSetting) => T): T | undefined =>
  field && withSettingLine(field, () => read(field));

/**
 * Reads a mapping, or a list of mappings.
 * @returns undefined if the value is something else
 */
export function readMappings<Name extends string, T>(
  setting: RuleSetting,
  names: readonly Name[],
  read: (fields: SettingFields<Name>) => T,
): T[] | undefined {
  const items = splitSettingItems(setting) ?? [setting];
  if (items.length > MAX_RULE_PATTERNS) throw new HubError('bad_data', `The limit is ${MAX_RULE_PATTERNS} items.`);
  const results: T[] = [];
  for (const item of items) {
    const fields = withSettingLine(item, () => splitSettingFields(item));
    if (fields === undefined) return undefined;
    results.push(withSettingLine(item, () => read(indexFields(fields, names))));
  }
  return results.length === 0 ? undefined : results;
}

export function readSkipTargets(setting: RuleSetting): SkipTarget[] {
  const items: unknown[] = [readSettingYaml(setting) ?? readSettingText(setting)].flat();
  const words = items.flatMap((item) => (typeof item === 'string' ? item.split(/[\s,]+/) : JSON.stringify(item)));
  const targets = words.filter(Boolean).map((word) => {
    const name = word.toLowerCase();
    const target = SKIP_TARGETS.find((candidate) => candidate === name || candidate === `${name}s`);
    if (target !== undefined) return target;
    const advice = `Expected any of ${SKIP_TARGETS.join(', ')}. To exclude paths, add a ! glob to globs.`;
    throw new HubError('bad_data', `Can't skip "${toSingleLine(word, 60)}". ${advice}`);
  });
  return SKIP_TARGETS.filter((target) => targets.includes(target));
}

export function readCheckMessage(setting: RuleSetting): string | undefined {
  rejectMapping(setting, 'text');
  const text = toSingleLine(readSettingText(setting), MAX_RULE_TITLE_LENGTH);
  return text === '' ? undefined : text;
}
