/**
 * Implements `ctx rules --try`, and the `--dry-run` option of `ctx add rule` and `ctx rules follow`. A trial shows what
 * rules would report in today's code and in past commits.
 */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { hasRuleFiles } from '../../../core/client/rules/has-rule-files';
import { loadProjectRules, type ProjectRules } from '../../../core/client/rules/load-rules';
import { listEnclosingProjects, listNestedProjects, requireRuleRoot } from '../../../core/client/rules/rule-projects';
import { tryRules } from '../../../core/client/rules/try-rules';
import { userHome } from '../../../core/machine/files/platform';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { describeRuleException } from '../../../core/rules/following/describe';
import { refersToRule, type Rule, type RuleProblem } from '../../../core/rules/formats/model';
import { getRuleNameFromPath } from '../../../core/rules/formats/rule-file';
import { createRuleSet, findRuleException } from '../../../core/rules/rule-set';
import { createNoticePrinter, type JsonFlag, printResult } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { formatRuleProblem } from './check-report';
import { createPathRebaser } from './project-paths';
import { toRuleReferences } from './rule-identifier';
import { toSafeLines } from './safe-lines';
import { formatTrials, toTrialsJson } from './trial-report';

interface TrialOptions extends JsonFlag {
  /** How many past commits to try. */
  readonly commits?: number;
}

interface TrialRequest extends TrialOptions {
  /** The project that the rules belong to. */
  readonly root: string;
  /** The rules to try, which need not be part of the project yet. */
  readonly rules: readonly Rule[];
  readonly style: 'details' | 'overview';
  /** Errors in the project's rule files that concern this trial. */
  readonly problems?: readonly RuleProblem[];
  readonly closingLines: readonly string[];
}

const PROGRESS_LOG_INTERVAL_MS = 10_000;

/**
 * Tries rules and prints the result. Exceptions for specific paths are applied. An exception for the whole project is
 * not, so that the user can see whether to turn the rule back on.
 */
async function printTrial(projectRules: ProjectRules, request: TrialRequest, context: CommandContext): Promise<void> {
  const { io } = context;
  const { root } = request;
  const allExceptions = new Set([...projectRules.set.exceptions.values()].flat());
  const pathExceptions = [...allExceptions].filter(({ paths }) => paths.length > 0);
  const ruleSet = createRuleSet(request.rules, pathExceptions, '');
  const isRuleFile = (file: string): boolean =>
    projectRules.isRuleFile(file) || ruleSet.rules.some((rule) => rule.file === file);

  // Agents run this command without a terminal, and may give up on one that stays silent.
  const fileProgress = showProgress(io, "Trying today's code", PROGRESS_LOG_INTERVAL_MS);
  const commitProgress = showProgress(io, 'Trying past commits', PROGRESS_LOG_INTERVAL_MS);
  const result = await tryRules(
    root,
    { set: ruleSet, isRuleFile },
    { commitCount: request.commits, onFileProgress: fileProgress.update, onProgress: commitProgress.update },
  )
    .finally(fileProgress.end)
    .finally(commitProgress.end);

  const problems = [...(request.problems ?? []), ...result.problems];
  const errors = [...problems, ...result.trials.flatMap(({ failedExamples }) => failedExamples)];
  if (errors.some(({ severity }) => severity === 'error')) context.exit.code = 1;

  const rebasePath = createPathRebaser(root, io.cwd);
  if (request.json !== true) for (const problem of problems) io.stderr(formatRuleProblem(problem, rebasePath));
  const exceptionLines: string[] = [];
  for (const rule of ruleSet.rules) {
    const exception = findRuleException(projectRules.set, rule);
    if (exception !== undefined) exceptionLines.push(`${rule.id}: ${describeRuleException(exception)}`);
  }
  const lines = [...formatTrials(result, request.style, rebasePath), ...exceptionLines, ...request.closingLines];
  printResult(request, io, 'rules_tried', toTrialsJson({ ...result, problems }), toSafeLines(lines));
}

/** Tries rules that the project doesn't have yet. */
export function printDryRun(rules: readonly Rule[], options: JsonFlag, context: CommandContext): Promise<void> {
  const { root } = requireCurrentProject(context);
  const projectRules = loadProjectRules(root);
  const style = rules.length === 1 ? 'details' : 'overview';
  return printTrial(projectRules, { ...options, root, rules, style, closingLines: ['Nothing was written.'] }, context);
}

/** Returns the nearest project, then the others whose rules `ctx check` applies from there. */
async function listProjectRoots({ cwd, env }: ProgramIo): Promise<[string, ...string[]]> {
  const nearestRoot = await requireRuleRoot(cwd, userHome(env));
  const otherRoots = [...listEnclosingProjects(nearestRoot, userHome(env)), ...(await listNestedProjects(nearestRoot))];
  return [nearestRoot, ...otherRoots.filter((root) => root !== nearestRoot && hasRuleFiles(root))];
}

/** Tries rules of the first project that has them all. */
async function tryNamedRules(names: readonly string[], options: TrialOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const errors: string[] = [];
  const unknownNames = new Set(names);
  for (const root of await listProjectRoots(io)) {
    const projectRules = loadProjectRules(root);
    const rebasePath = createPathRebaser(root, io.cwd);
    const rulesPerName = names.map((name) => {
      const isNamed = (rule: Rule): boolean => refersToRule(name.toLowerCase(), rule) || rebasePath(rule.file) === name;
      const rules = projectRules.set.rules.filter(isNamed);
      if (rules.length > 0) unknownNames.delete(name);
      return rules;
    });

    if (rulesPerName.every((rules) => rules.length > 0)) {
      const rules = [...new Set(rulesPerName.flat())];
      const problems = projectRules.problems.filter(({ file }) => rules.some((rule) => rule.file === file));
      return printTrial(
        projectRules,
        { ...options, root, rules, problems, style: 'details', closingLines: [] },
        context,
      );
    }

    const ruleErrors = projectRules.problems.filter(({ severity }) => severity === 'error');
    errors.push(...ruleErrors.map((problem) => formatRuleProblem(problem, rebasePath)));
    // Stop if a named rule has an error here. Otherwise, another project's rule of the same name would be tried
    // instead.
    const brokenNames = ruleErrors.map(({ file }) => getRuleNameFromPath(path.posix.basename(file)) ?? '');
    if (brokenNames.some((name) => names.includes(name))) break;
  }

  const [unknownName] = unknownNames;
  if (unknownName === undefined)
    throw new HubError('usage', 'These rules belong to different projects. Try them one by one.');
  for (const error of errors) io.stderr(error);
  const advice = errors.length > 0 ? 'Fix the errors above, or check the name.' : 'To list them, run "ctx rules".';
  throw new HubError('bad_data', `This project has no valid rule named "${toSingleLine(unknownName)}".`, { advice });
}

/** @param names rule names, IDs or files. If there are none, all rules of the nearest project are tried. */
export async function tryProjectRules(names: readonly string[], options: TrialOptions, context: CommandContext) {
  const { io } = context;
  const [root, ...otherRoots] = await listProjectRoots(io);
  const projectRules = loadProjectRules(root);
  const { set: ruleSet } = projectRules;
  // `--try all` means every rule, unless a rule has that name.
  const isOnlyAll = names.length === 1 && names[0] === 'all';
  const meansAll = isOnlyAll && !ruleSet.rules.some((rule) => refersToRule('all', rule));
  if (names.length > 0 && !meansAll) return tryNamedRules(await toRuleReferences(names, context), options, context);

  if (otherRoots.length > 0) {
    const folders = otherRoots.map((otherRoot) => toRelativePath(io.cwd, otherRoot) || '.').join(', ');
    createNoticePrinter(io)(`Didn't try the rules in ${folders}. Name a rule, or run this command in its project.`);
  }

  const closingLine =
    ruleSet.rules.length === 0
      ? 'This project has no rules to try. To draft some from your guidelines, use "ctx rules --draft".'
      : `To read a rule's matches, run "ctx rules --try <name>".`;
  // The index in AGENTS.md is out of date whenever a rule is being drafted, so only problems in rule files are shown.
  const problems = projectRules.problems.filter(
    ({ file, severity }) => severity === 'error' || projectRules.isRuleFile(file),
  );
  const request = { rules: ruleSet.rules, problems, style: 'overview', closingLines: [closingLine] } as const;
  return printTrial(projectRules, { ...options, root, ...request }, context);
}
