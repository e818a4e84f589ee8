/** Implements `ctx rules off` and `ctx rules on`. */
import { HubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { reportAdoption } from '../../../core/client/follow/report-adoption';
import { prepareConfigEdit, requireValidConfig, withRulesLock } from '../../../core/client/follow/update-sources';
import { loadProjectRules } from '../../../core/client/rules/load-rules';
import { toSingleLine } from '../../../core/entry/untrusted-text';
import { formatLocalDay } from '../../../core/markdown/draft';
import { isExceptionDate } from '../../../core/rules/config';
import { splitGlobList } from '../../../core/rules/globs';
import { refersToRule, type Rule, RULES_CONFIG_FILE } from '../../../core/rules/model';
import { type JsonFlag, printResult } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { refreshRuleIndex } from '../../agent-setup/rule-index';
import { printWarnings, toSafeLines } from './safe-lines';

export interface OffOptions extends JsonFlag {
  readonly path?: readonly string[];
  readonly until?: string;
}

/** @throws HubError `usage` if the name matches rules from several sources */
function findRule(root: string, reference: string): Rule | undefined {
  const matches = loadProjectRules(root).set.rules.filter((rule) => refersToRule(reference, rule));
  if (matches.length <= 1) return matches[0];
  throw new HubError('usage', `Several rules have this name. Use one of: ${matches.map(({ id }) => id).join(', ')}.`);
}

const createUnknownRuleError = (reference: string): HubError =>
  new HubError('bad_data', `No rule "${toSingleLine(reference)}" applies here. Run "ctx rules" to list the rules.`);

function validateException(reason: string, { path: globs = [], until }: OffOptions): void {
  if (reason.trim() === '') throw new HubError('usage', "Give the reason why the rule doesn't apply here.");
  if (globs.some((glob) => splitGlobList(glob).length === 0)) throw new HubError('usage', "--path can't be empty.");
  if (until === undefined) return;
  if (!isExceptionDate(until)) {
    throw new HubError('usage', '--until needs a date such as 2030-01-31.');
  }
  if (until < formatLocalDay(new Date())) throw new HubError('usage', `${until} is in the past.`);
}

export async function turnRuleOff(reference: string, reason: string, options: OffOptions, context: CommandContext) {
  validateException(reason, options);
  const project = requireCurrentProject(context);
  const { root } = project;
  const { until } = options;
  const paths = (options.path ?? []).flatMap(splitGlobList);
  const { rule: ruleId, files } = await withRulesLock(project, async () => {
    const { exceptions } = requireValidConfig(root);
    const matchedRule = findRule(root, reference.toLowerCase());
    if (matchedRule === undefined) throw createUnknownRuleError(reference);
    // Running the command again updates the existing exception's reason and end date.
    const removedIndexes = exceptions.flatMap((exception, index) =>
      exception.rule === matchedRule.id && exception.paths.join('\n') === paths.join('\n') ? [index] : [],
    );
    const newException = { rule: matchedRule.id, reason: reason.trim().replaceAll(/\s+/g, ' '), paths, until };
    await prepareConfigEdit(root, { list: 'exceptions', remove: removedIndexes, add: newException })();
    return { rule: matchedRule.id, files: [RULES_CONFIG_FILE, ...(await refreshRuleIndex(root, context.io))] };
  });
  const scopeText = `${paths.length === 0 ? '' : ` for ${paths.join(', ')}`}${until === undefined ? '' : ` until ${until}`}`;
  const lines = [`Turned off ${ruleId}${scopeText}`, `Updated ${files.join(', ')}`];
  printResult(
    options,
    context.io,
    'rule_off',
    { rule: ruleId, reason, paths, until: until ?? null, files },
    toSafeLines(lines),
  );
  printWarnings(context.io, await reportAdoption({ paths: project, env: context.io.env, signal: context.io.signal }));
}

export async function turnRuleOn(argument: string, options: JsonFlag, context: CommandContext): Promise<void> {
  const project = requireCurrentProject(context);
  const { root } = project;
  const reference = argument.toLowerCase();
  const result = await withRulesLock(project, async () => {
    const { exceptions } = requireValidConfig(root);
    const matchedRule = findRule(root, reference);
    // The exception may refer to a rule that no longer exists.
    const isTargetRule = (ruleId: string): boolean =>
      matchedRule === undefined
        ? ruleId === reference || ruleId.endsWith(`/${reference}`)
        : refersToRule(ruleId, matchedRule);
    const removedIndexes = exceptions.flatMap(({ rule }, index) => (isTargetRule(rule) ? [index] : []));
    if (matchedRule === undefined && removedIndexes.length === 0) throw createUnknownRuleError(argument);
    const rule = matchedRule?.id ?? reference;
    if (removedIndexes.length === 0) return { rule, removed: 0, files: [] };
    await prepareConfigEdit(root, { list: 'exceptions', remove: removedIndexes })();
    return {
      rule,
      removed: removedIndexes.length,
      files: [RULES_CONFIG_FILE, ...(await refreshRuleIndex(root, context.io))],
    };
  });
  const { rule, removed: removedCount, files } = result;
  const lines = [`Removed ${pluralize(removedCount, 'exception')} for ${rule}`, `Updated ${files.join(', ')}`];
  printResult(
    options,
    context.io,
    'rule_on',
    result,
    toSafeLines(removedCount === 0 ? [`${rule} is already on`] : lines),
  );
  printWarnings(context.io, await reportAdoption({ paths: project, env: context.io.env, signal: context.io.signal }));
}
