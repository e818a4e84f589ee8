/** Converts the options of `ctx add rule` to checks. Each option is named after its setting. */
import { HubError } from '../../../core/base/errors';
import type { CheckDefinition } from '../../../core/rules/check-base';
import { CHECK_KINDS } from '../../../core/rules/check-kinds';

type OptionValues = readonly string[];

export interface CheckOptions {
  readonly forbid?: OptionValues;
  readonly require?: OptionValues;
  readonly when?: OptionValues;
  readonly unless?: OptionValues;
  readonly skip?: OptionValues;
  readonly message?: string;
  readonly fix?: string;
}

const splitWords = (values: OptionValues): string[] => values.flatMap((value) => value.split(/[\s,]+/)).filter(Boolean);
const unwrapSingleValue = (values: OptionValues): string | OptionValues =>
  values.length === 1 ? values.join() : values;

/** @throws HubError `usage` if an option has no pattern to apply to */
export function toCheckDefinitions(options: CheckOptions): CheckDefinition[] {
  const { forbid = [], require = [], when, unless, skip, message, fix } = options;
  const sharedFields = {
    ...(when && { when: unwrapSingleValue(when) }),
    ...(unless && { unless: unwrapSingleValue(unless) }),
    ...(skip && { skip: splitWords(skip) }),
    ...(message !== undefined && { message }),
  };
  const [unusedOption] = forbid.length + require.length === 0 ? Object.keys(sharedFields) : [];
  if (unusedOption !== undefined)
    throw new HubError('usage', `--${unusedOption} needs a pattern. Add --forbid or --require.`);
  if (fix !== undefined && forbid.length === 0) throw new HubError('usage', '--fix needs a pattern. Add --forbid.');
  const valuesByOption = new Map(Object.entries(options) as [string, string | OptionValues | undefined][]);
  return CHECK_KINDS.flatMap(({ name: kind }): CheckDefinition[] => {
    const values = [valuesByOption.get(kind) ?? []].flat();
    if (kind !== 'forbid' && kind !== 'require')
      return values.length === 0 ? [] : [{ kind, value: unwrapSingleValue(values) }];
    const fields = { ...sharedFields, ...(kind === 'forbid' && fix !== undefined && { fix }) };
    return values.map((pattern) => ({
      kind,
      value: Object.keys(fields).length === 0 ? pattern : { pattern, ...fields },
    }));
  });
}
