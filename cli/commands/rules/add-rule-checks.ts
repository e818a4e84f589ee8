/** Converts the options of `ctx add rule` to checks. Each option is named after its setting. */
import { HubError } from '../../../core/base/errors';
import { ALSO_CHANGE_FIELDS } from '../../../core/rules/checks/also-change-check';
import type { CheckDefinition, SettingValue } from '../../../core/rules/checks/check-base';
import { CHECK_KINDS } from '../../../core/rules/checks/check-kinds';
import { ONLY_CHANGED_BY_FIELDS } from '../../../core/rules/checks/only-changed-by-check';

type OptionValues = readonly string[];

/** The other options are named after a kind of check or one of its fields. */
export interface CheckOptions {
  readonly forbid?: OptionValues;
  readonly require?: OptionValues;
}

const PATTERN_OPTIONS = ['pattern', 'when', 'unless', 'skip', 'message'];

/** The fields of the kinds that can be mappings. The kind's own option fills the first field. */
const FIELDS_BY_KIND: Readonly<Record<string, readonly string[]>> = {
  forbid: [...PATTERN_OPTIONS, 'fix'],
  require: PATTERN_OPTIONS,
  multilineForbid: [...PATTERN_OPTIONS, 'lines'],
  alsoChange: ALSO_CHANGE_FIELDS,
  onlyChangedBy: ONLY_CHANGED_BY_FIELDS,
};

const splitWords = (values: OptionValues): string[] => values.flatMap((value) => value.split(/[\s,]+/)).filter(Boolean);
const unwrapSingleValue = (values: OptionValues): SettingValue => (values.length === 1 ? values.join() : values);
const toFlag = (name: string): string => `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** @throws HubError `usage` if an option has no check to apply to */
export function toCheckDefinitions(options: CheckOptions): CheckDefinition[] {
  const valuesByOption = new Map(Object.entries(options) as [string, string | OptionValues | undefined][]);
  const getValues = (name: string): OptionValues => [valuesByOption.get(name) ?? []].flat();
  const isSet = (name: string): boolean => getValues(name).length > 0;
  for (const field of new Set(Object.values(FIELDS_BY_KIND).flat().filter(isSet))) {
    const kinds = Object.keys(FIELDS_BY_KIND).filter((kind) => FIELDS_BY_KIND[kind]?.includes(field));
    if (!kinds.some(isSet))
      throw new HubError('usage', `${toFlag(field)} needs a check. Add ${kinds.map(toFlag).join(' or ')}.`);
  }
  return CHECK_KINDS.filter(({ name }) => isSet(name)).flatMap(({ name: kind }): CheckDefinition[] => {
    const [mainField, ...otherFields] = FIELDS_BY_KIND[kind] ?? [];
    const fields = otherFields.filter(isSet).map((field) => {
      const values = getValues(field);
      return [field, field === 'skip' || field === 'on' ? splitWords(values) : unwrapSingleValue(values)] as const;
    });
    const values = mainField === 'pattern' ? getValues(kind) : [unwrapSingleValue(getValues(kind))];
    const isMapping = mainField !== undefined && (fields.length > 0 || kind === 'alsoChange');
    return values.map((value) => ({
      kind,
      value: isMapping ? { [mainField]: value, ...Object.fromEntries(fields) } : value,
    }));
  });
}
