/** `ctx rules` lists a project's rules, or prints the rules that apply to the given paths. */

import fs from 'node:fs';
import path from 'node:path';
import type { ProgramIo } from '../../../core/base/program-io';
import { pluralize } from '../../../core/base/units';
import { containsRuleIndex } from '../../../core/client/agent-files/instruction-targets';
import type { ProjectRules } from '../../../core/client/rules/load-rules';
import { isInsideFolder, listNestedProjects, requireRuleRoot } from '../../../core/client/rules/rule-projects';
import { userHome } from '../../../core/machine/files/platform';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { MAIN_INSTRUCTION_FILE } from '../../../core/rules/base/agent-block';
import { describeRuleException, describeRuleScope, toRuleDetailsJson } from '../../../core/rules/following/describe';
import type { RuleException } from '../../../core/rules/formats/config';
import { hasChecks, refersToRule, type Rule } from '../../../core/rules/formats/model';
import { findRuleException, type RuleSet } from '../../../core/rules/rule-set';
import { formatJsonOutput, type JsonFlag } from '../../common/output';
import { listGuidelineAdvice } from '../../import/guideline-advice';
import type { CommandContext } from '../common/command-context';
import { formatRuleProblem } from './check-report';
import { loadRulesWithWarnings } from './load-with-warnings';
import { createPathRebaser, expandFolders, findOtherProjects, toWorkspacePath } from './project-paths';
import { formatRuleBody } from './rule-body';
import { toRuleReference } from './rule-identifier';
import { toSafeLines } from './safe-lines';

interface ListedRule {
  readonly rule: Rule;
  /** The exception that turns the rule off for all requested paths or for the whole project, if any. */
  readonly activeException: RuleException | undefined;
  readonly exceptions: readonly RuleException[];
  /** The folder of the project that has the rule, unless that is the current project. */
  readonly project?: string;
}

/** What `ctx rules` has found, for printing as JSON or as text. */
interface RuleListing {
  readonly root: string;
  /** Whether the command had no arguments. It then lists all of this project's rules, with one line for each. */
  readonly isOverview: boolean;
  /** The arguments as typed, except that a reference to a rule, such as `#12`, has become the rule's ID. */
  readonly args: readonly string[];
  /** The arguments as paths from the project's root. */
  readonly paths: readonly string[];
  readonly projectRules: ProjectRules;
  readonly listedRules: readonly ListedRule[];
  readonly hasOtherProjects: boolean;
  /** The rules of enclosing or nested projects. An overview doesn't list them, and only names their projects. */
  readonly otherRules: readonly ListedRule[];
  readonly problems: ProjectRules['problems'];
}

const MAX_ID_COLUMN_WIDTH = 32;

/** Selects the rules that apply to any of the files, or all rules if `files` is undefined. */
function selectRules(ruleSet: RuleSet, files: readonly string[] | undefined): ListedRule[] {
  const toListedRule = (rule: Rule, activeException?: RuleException): ListedRule => ({
    rule,
    activeException,
    exceptions: ruleSet.exceptions.get(rule.id) ?? [],
  });
  if (files === undefined) return ruleSet.rules.map((rule) => toListedRule(rule, findRuleException(ruleSet, rule)));

  const listedRules: ListedRule[] = [];
  for (const rule of ruleSet.rules) {
    const matchingFiles = files.filter((file) => rule.matchesPath(file.normalize('NFC')));
    if (matchingFiles.length === 0) continue;
    const exceptions = matchingFiles.map((file) => findRuleException(ruleSet, rule, file));
    const isOffForAllFiles = !exceptions.includes(undefined);
    listedRules.push(toListedRule(rule, isOffForAllFiles ? exceptions[0] : undefined));
  }
  return listedRules;
}

/**
 * Lists rules that were requested by name before rules that apply to the requested paths. An argument that isn't an
 * existing file may be a rule name, a file that is about to be created, or both.
 */
function addNamedRules(
  ruleSet: RuleSet,
  listedRules: readonly ListedRule[],
  args: readonly string[],
  cwd: string,
): ListedRule[] {
  const names = args.filter((name) => !fs.existsSync(path.resolve(cwd, name))).map((name) => name.toLowerCase());
  const isNamed = (rule: Rule): boolean => names.some((name) => refersToRule(name, rule));
  const isListed = (rule: Rule): boolean => listedRules.some((listedRule) => listedRule.rule === rule);
  const namedRules = selectRules(ruleSet, undefined).filter(({ rule }) => isNamed(rule) && !isListed(rule));
  return [...namedRules, ...listedRules];
}

const describeCheck = (rule: Rule): string => (hasChecks(rule) ? rule.severity : 'no check');

/** Formats a rule's line in the overview, and a line for each of its exceptions. */
function formatOverviewLines({ rule, activeException, exceptions }: ListedRule, idWidth: number): string[] {
  const state = activeException === undefined ? describeCheck(rule) : 'off';
  return [
    `  ${rule.id.padEnd(idWidth)}  ${state.padEnd(8)}  ${toSingleLine(rule.title, 80)}`,
    ...exceptions.map((exception) => `    ${describeRuleException(exception)}`),
  ];
}

/** Formats one line per rule, grouped by scope. */
function formatOverview(listedRules: readonly ListedRule[], { set: ruleSet, skippedFiles }: ProjectRules): string[][] {
  const longestIdLength = Math.max(...listedRules.map(({ rule }) => rule.id.length));
  const width = Math.min(MAX_ID_COLUMN_WIDTH, longestIdLength);
  const scopeOrder = ['always', 'globs', 'on-demand'];
  const sortedRules = listedRules.toSorted(
    (a, b) => scopeOrder.indexOf(a.rule.scope) - scopeOrder.indexOf(b.rule.scope),
  );

  const groups = [...Map.groupBy(sortedRules, ({ rule }) => describeRuleScope(rule))].map(([scope, group]) => [
    scope,
    ...group.flatMap((listedRule) => formatOverviewLines(listedRule, width)),
  ]);

  const skippedLines = [
    ...ruleSet.shadowed.map(({ rule, localRule }) => `  ${rule.id}: replaced by ${localRule.file}`),
    ...skippedFiles.map(({ file, reason }) => `  ${file}: ${reason}`),
  ];
  return skippedLines.length === 0 ? groups : [...groups, ['Skipped', ...skippedLines]];
}

/** Formats the full text of a rule, so that a person or an agent can follow it without opening another file. */
function formatDetails({ rule, activeException }: ListedRule): string[] {
  if (activeException !== undefined)
    return [`${rule.id}: ${rule.title}`, `  ${describeRuleException(activeException)}`];
  const body = rule.body === '' ? [] : ['', ...formatRuleBody(rule)];
  const details = [
    `${describeRuleScope(rule)} · ${describeCheck(rule)} · ${rule.file}`,
    ...rule.checks.map(({ description }) => description),
    ...body,
  ];
  return [`${rule.id}: ${rule.title}`, ...details.map((line) => `  ${line}`.trimEnd())];
}

/**
 * Suggests creating the rule index. The index is optional for a project's own rules, so `ctx check` doesn't warn when
 * it's missing.
 */
function suggestIndex(root: string, { set: ruleSet, problems }: ProjectRules): string[][] {
  const isNeeded = ruleSet.rules.some(
    (rule) => rule.scope !== 'on-demand' && findRuleException(ruleSet, rule) === undefined,
  );
  if (!isNeeded || containsRuleIndex(root)) return [];
  const hasProblemInIndexFile = problems.some(({ file }) => file === MAIN_INSTRUCTION_FILE);
  if (hasProblemInIndexFile) return [];
  return [[`To list these rules for agents in ${MAIN_INSTRUCTION_FILE}, run "ctx rules update --offline".`]];
}

function toRuleJson({ rule, activeException, project, ...listedRule }: ListedRule): object {
  const { id, name, source = null, file, line } = rule;
  const exceptions = listedRule.exceptions.map(({ reason, paths, until = null }) => ({
    reason,
    paths,
    until,
  }));
  return {
    id,
    name,
    source,
    ...toRuleDetailsJson(rule),
    file,
    line,
    off: activeException !== undefined,
    exceptions,
    project,
  };
}

/** Lists the rules of the other projects that apply to the files, or to `root` if no files are given. */
async function listOtherProjectRules(root: string, files: readonly string[] | undefined, { env }: ProgramIo) {
  const projects = findOtherProjects(root, files, userHome(env));
  return Promise.all(
    projects.map(async (project) => {
      const projectRules = await loadRulesWithWarnings(project.root, env);
      const rebasePath = createPathRebaser(project.root, root);
      const listedRules = selectRules(projectRules.set, project.files).map((listedRule) => ({
        ...listedRule,
        rule: { ...listedRule.rule, file: rebasePath(listedRule.rule.file) },
        project: toRelativePath(root, project.root),
      }));
      return {
        listedRules,
        problems: projectRules.problems.map((problem) => ({ ...problem, file: rebasePath(problem.file) })),
      };
    }),
  );
}

/** Names the other projects, whose rules a list of this project's rules doesn't show. */
async function describeOtherProjects(
  root: string,
  outerRules: readonly ListedRule[],
  cwd: string,
): Promise<string[][]> {
  const enclosingRoots = new Set(outerRules.map(({ project = '' }) => path.join(root, project)));
  const formatSection = (heading: string, roots: readonly string[]): string[][] => {
    if (roots.length === 0) return [];
    const folders = roots.map((projectRoot) => toRelativePath(cwd, projectRoot) || '.');
    return [[heading, ...folders.map((folder) => `  ${folder}`)]];
  };
  return [
    ...formatSection('The rules of these enclosing projects also apply:', [...enclosingRoots]),
    ...formatSection('These nested projects have their own rules:', await listNestedProjects(root)),
  ];
}

async function findRules(typedArgs: readonly string[], context: CommandContext): Promise<RuleListing> {
  const { io } = context;
  const home = userHome(io.env);
  const root = await requireRuleRoot(io.cwd, home);
  const isOverview = typedArgs.length === 0;

  // An argument is a path if such a file or folder exists. Otherwise, it may refer to a rule.
  const args: string[] = [];
  for (const typed of typedArgs) {
    const isPath = fs.existsSync(path.resolve(io.cwd, typed));
    args.push(isPath ? typed : await toRuleReference(typed, context));
  }
  const paths = args.map((argument) => toWorkspacePath(root, io.cwd, argument, home));

  const projectRules = await loadRulesWithWarnings(root, io.env);
  const { set: ruleSet } = projectRules;
  // Rules apply to files, so each folder among the paths is replaced by its files.
  const files = isOverview ? undefined : await expandFolders(root, paths, args, home);
  const rulesForFiles = selectRules(ruleSet, files?.filter(isInsideFolder));
  const localRules = addNamedRules(ruleSet, rulesForFiles, args, io.cwd);

  const otherProjects = await listOtherProjectRules(root, files, io);
  const otherRules = otherProjects.flatMap((otherProject) => otherProject.listedRules);
  const otherProblems = isOverview ? [] : otherProjects.flatMap((otherProject) => otherProject.problems);

  return {
    root,
    isOverview,
    args,
    paths,
    projectRules,
    listedRules: isOverview ? localRules : [...localRules, ...otherRules],
    hasOtherProjects: otherProjects.length > 0,
    otherRules,
    problems: [...projectRules.problems, ...otherProblems],
  };
}

function printJson({ paths, projectRules, listedRules, problems }: RuleListing, io: ProgramIo): void {
  const shadowedRules = projectRules.set.shadowed.map(({ rule, localRule }) => ({ id: rule.id, by: localRule.id }));
  io.stdout(
    formatJsonOutput('rules', {
      paths,
      rules: listedRules.map(toRuleJson),
      shadowed: shadowedRules,
      skipped: projectRules.skippedFiles,
      problems,
    }),
  );
}

async function printText(listing: RuleListing, io: ProgramIo): Promise<void> {
  const { root, isOverview, args, projectRules, listedRules, hasOtherProjects, otherRules, problems } = listing;
  for (const problem of problems) io.stderr(formatRuleProblem(problem, createPathRebaser(root, io.cwd)));

  const sections = isOverview ? formatOverview(listedRules, projectRules) : listedRules.map(formatDetails);
  const isEmpty = projectRules.set.rules.length === 0 && (isOverview || !hasOtherProjects);
  if (isEmpty) sections.push(['This project has no rules. Add one with "ctx add rule".']);
  else if (listedRules.length === 0) sections.push([`No rules apply to ${args.join(', ')}.`]);
  else if (isOverview)
    sections.push([`${pluralize(listedRules.length, 'rule')}. To read the rules for a file, run "ctx rules <path>".`]);

  if (isOverview) {
    const projectSections = await describeOtherProjects(root, otherRules, io.cwd);
    sections.push(...projectSections, ...suggestIndex(root, projectRules));
  }

  // Suggest turning guidelines into rules only until the project has a check, because finding the guidelines takes a
  // search of the whole project.
  const needsAdvice = (isOverview || isEmpty) && !projectRules.localRules.some(hasChecks);
  if (needsAdvice) sections.push(...(await listGuidelineAdvice(root, projectRules)));
  io.stdout(sections.map(toSafeLines).join('\n'));
}

export async function listRules(
  typedArgs: readonly string[],
  options: JsonFlag,
  context: CommandContext,
): Promise<void> {
  const listing = await findRules(typedArgs, context);
  // The list is incomplete if a rule couldn't be read.
  if (listing.problems.some(({ severity }) => severity === 'error')) context.exit.code = 1;

  if (options.json === true) printJson(listing, context.io);
  else await printText(listing, context.io);
}
