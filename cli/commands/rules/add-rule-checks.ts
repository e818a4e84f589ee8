/** Converts the options of `ctx add rule` to checks. Each option is named after its setting. */
import { HubError } from '../../../core/base/errors';
import type { CheckDefinition } from '../../../core/rules/check-base';
import { CHECK_KINDS } from '../../../core/rules/check-kinds';

type Values = readonly string[];

export interface CheckOptions {
  readonly forbid?: Values;
  readonly require?: Values;
  readonly when?: Values;
  readonly unless?: Values;
  readonly skip?: Values;
  readonly message?: string;
  readonly fix?: string;
}

const splitWords = (values: Values): string[] => values.flatMap((value) => value.split(/[\s,]+/)).filter(Boolean);
const toValue = (values: Values): string | Values => (values.length === 1 ? values.join() : values);

/** @throws HubError `usage` if an option has no pattern to apply to */
export function toCheckDefinitions(options: CheckOptions): CheckDefinition[] {
  const { forbid = [], require = [], when, unless, skip, message, fix } = options;
  const shared = {
    ...(when && { when: toValue(when) }),
    ...(unless && { unless: toValue(unless) }),
    ...(skip && { skip: splitWords(skip) }),
    ...(message !== undefined && { message }),
  };
  const [unused] = forbid.length + require.length === 0 ? Object.keys(shared) : [];
  if (unused !== undefined) throw new HubError('usage', `--${unused} needs a pattern. Add --forbid or --require.`);
  if (fix !== undefined && forbid.length === 0) throw new HubError('usage', '--fix needs a pattern. Add --forbid.');
  const given = new Map(Object.entries(options) as [string, string | Values | undefined][]);
  return CHECK_KINDS.flatMap(({ name: kind }): CheckDefinition[] => {
    const values = [given.get(kind) ?? []].flat();
    if (kind !== 'forbid' && kind !== 'require') return values.length === 0 ? [] : [{ kind, value: toValue(values) }];
    const fields = { ...shared, ...(kind === 'forbid' && fix !== undefined && { fix }) };
    return values.map((pattern) => ({
      kind,
      value: Object.keys(fields).length === 0 ? pattern : { pattern, ...fields },
    }));
  });
}
