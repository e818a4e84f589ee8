/** Implements `ctx rules --try`, and the `--dry-run` option of `ctx add rule` and `ctx rules follow`. */
import { HubError } from '../../../core/base/errors';
import { loadProjectRules, type ProjectRules } from '../../../core/client/rules/load-rules';
import { tryRules } from '../../../core/client/rules/try-rules';
import { toSingleLine } from '../../../core/entry/untrusted-text';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { describeRuleException } from '../../../core/rules/describe';
import { refersToRule, type Rule, type RuleProblem } from '../../../core/rules/model';
import { createRuleSet, findRuleException } from '../../../core/rules/rule-set';
import { type JsonFlag, printResult } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { formatRuleProblem } from './check-report';
import { createPathRebaser } from './project-paths';
import { formatTrials, toTrialsJson } from './trial-report';
import { toSafeLines } from './update-report';

interface TrialRequest {
  readonly json: boolean | undefined;
  /** The rules to try, which need not be part of the project yet. */
  readonly rules: readonly Rule[];
  readonly style: 'details' | 'overview';
  /** Errors in the project's rule files that concern this trial. */
  readonly problems?: readonly RuleProblem[];
  readonly closingLines: readonly string[];
}

/** Exceptions for some paths apply. A rule that is off everywhere is still tried, to see whether to turn it on. */
async function printTrial(project: ProjectRules, request: TrialRequest, context: CommandContext): Promise<void> {
  const { io } = context;
  const { root } = requireCurrentProject(context);
  const exceptions = [...new Set([...project.set.exceptions.values()].flat())].filter(({ paths }) => paths.length > 0);
  const set = createRuleSet(request.rules, exceptions, '');
  const isRuleFile = (file: string): boolean =>
    project.isRuleFile(file) || set.rules.some((rule) => rule.file === file);
  const progress = showProgress(io, 'Trying recent commits');
  const result = await tryRules(root, { set, isRuleFile }, progress.update).finally(progress.end);

  const problems = [...(request.problems ?? []), ...result.problems];
  const errors = [...problems, ...result.trials.flatMap(({ failedExamples }) => failedExamples)];
  if (errors.some(({ severity }) => severity === 'error')) context.exit.code = 1;
  const rebase = createPathRebaser(root, io.cwd);
  if (request.json !== true) for (const problem of problems) io.stderr(formatRuleProblem(problem, rebase));
  const turnedOff = set.rules.flatMap((rule) => {
    const exception = findRuleException(project.set, rule);
    return exception === undefined ? [] : [`${rule.id}: ${describeRuleException(exception)}`];
  });
  const format = { json: request.json === true };
  const lines = [...formatTrials(result, request.style, rebase), ...turnedOff, ...request.closingLines];
  printResult(format, io, 'rules_tried', toTrialsJson({ ...result, problems }), toSafeLines(lines));
}

/** Tries rules that the project doesn't have yet. */
export function printDryRun(rules: readonly Rule[], { json }: JsonFlag, context: CommandContext): Promise<void> {
  const project = loadProjectRules(requireCurrentProject(context).root);
  const style = rules.length === 1 ? 'details' : 'overview';
  return printTrial(project, { json, rules, style, closingLines: ['Nothing was written.'] }, context);
}

/** @param names rule names, IDs or files. If there are none, all rules are tried. */
export async function tryProjectRules(names: readonly string[], { json }: JsonFlag, context: CommandContext) {
  const { io } = context;
  const { root } = requireCurrentProject(context);
  const project = loadProjectRules(root);
  const { set } = project;
  const rebase = createPathRebaser(root, io.cwd);
  const named = names.flatMap((name) => {
    const found = set.rules.filter((rule) => refersToRule(name.toLowerCase(), rule) || rebase(rule.file) === name);
    if (found.length > 0) return found;
    const errors = project.problems.filter(({ severity }) => severity === 'error');
    for (const problem of errors) io.stderr(formatRuleProblem(problem, rebase));
    const advice = errors.length > 0 ? 'Fix the errors above, or check the name.' : 'To list them, run "ctx rules".';
    throw new HubError('bad_data', `This project has no valid rule named "${toSingleLine(name)}".`, { advice });
  });
  if (named.length > 0) {
    const problems = project.problems.filter(({ file }) => named.some((rule) => rule.file === file));
    const rules = [...new Set(named)];
    return printTrial(project, { json, rules, problems, style: 'details', closingLines: [] }, context);
  }
  const closingLine =
    set.rules.length === 0
      ? 'This project has no rules to try. To draft some from your guidelines, use "ctx rules --draft".'
      : `To read a rule's matches, run "ctx rules --try <name>".`;
  // The index in AGENTS.md is out of date whenever a rule is being drafted, so only problems in rule files are shown.
  const problems = project.problems.filter(({ file, severity }) => severity === 'error' || project.isRuleFile(file));
  const request = { rules: set.rules, problems, style: 'overview', closingLines: [closingLine] } as const;
  return printTrial(project, { json, ...request }, context);
}
