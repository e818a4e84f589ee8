/** Implements `ctx rules off` and `ctx rules on`. */

import { HubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { isExceptionDate } from '../../../core/rules/formats/config';
import { splitGlobList } from '../../../core/rules/patterns/globs';
import { changeRules, openRuleCheckout } from '../../common/open-checkout';
import { type JsonFlag, printResult } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { toRuleReference } from './rule-identifier';
import { printWarnings, toSafeLines } from './safe-lines';

export interface OffOptions extends JsonFlag {
  readonly path?: readonly string[];
  readonly until?: string;
}

function validateException(reason: string, { path: globs = [], until }: OffOptions): void {
  if (reason.trim() === '') throw new HubError('usage', "Give the reason why the rule doesn't apply here.");
  if (globs.some((glob) => splitGlobList(glob).length === 0)) throw new HubError('usage', "--path can't be empty.");
  if (until === undefined) return;
  if (!isExceptionDate(until)) {
    throw new HubError('usage', '--until needs a date such as 2030-01-31.');
  }
  if (until < formatLocalDay(new Date())) throw new HubError('usage', `${until} is in the past.`);
}

export async function turnRuleOff(argument: string, reason: string, options: OffOptions, context: CommandContext) {
  validateException(reason, options);
  const checkout = await openRuleCheckout(requireCurrentProject(context), context.io);
  const reference = await toRuleReference(argument, context);

  const { until } = options;
  const paths = (options.path ?? []).flatMap(splitGlobList);
  const change = { kind: 'turn off', rule: reference, reason, paths, until } as const;
  const { rule: ruleId = reference, files } = await changeRules(checkout, change, context.io);

  const pathText = paths.length === 0 ? '' : ` for ${paths.join(', ')}`;
  const untilText = until === undefined ? '' : ` until ${until}`;
  const lines = [`Turned off ${ruleId}${pathText}${untilText}`, `Updated ${files.join(', ')}`];
  const fields = { rule: ruleId, reason, paths, until: until ?? null, files };
  printResult(options, context.io, 'rule_off', fields, toSafeLines(lines));
  printWarnings(context.io, await checkout.reportAdoption());
}

export async function turnRuleOn(argument: string, options: JsonFlag, context: CommandContext): Promise<void> {
  const checkout = await openRuleCheckout(requireCurrentProject(context), context.io);
  const reference = await toRuleReference(argument, context);
  const result = await changeRules(checkout, { kind: 'turn on', rule: reference }, context.io);
  const { rule = reference, removedCount = 0, files } = result;
  const lines = [`Removed ${pluralize(removedCount, 'exception')} for ${rule}`, `Updated ${files.join(', ')}`];
  printResult(
    options,
    context.io,
    'rule_on',
    { rule, removed: removedCount, files },
    toSafeLines(removedCount === 0 ? [`${rule} is already on`] : lines),
  );
  printWarnings(context.io, await checkout.reportAdoption());
}
