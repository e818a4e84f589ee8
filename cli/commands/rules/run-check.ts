/** `ctx check` reports the rule violations that a change introduces. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { pluralize } from '../../../core/base/units';
import { checkRepository } from '../../../core/client/rules/check-repository';
import { requireRuleRoot } from '../../../core/client/rules/rule-projects';
import { userHome } from '../../../core/machine/files/platform';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { isKnownToGit } from '../../../core/machine/git/changes';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { isFixable } from '../../../core/rules/apply-fixes';
import type { FileViolation } from '../../../core/rules/evaluate-change';
import { isNamedRule, type Rule } from '../../../core/rules/formats/model';
import { findCommittedProject } from '../../common/committed-project';
import { createNoticePrinter, formatJsonOutput } from '../../common/output';
import { getTerminalStyle } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import {
  type CheckReport,
  countCheckFindings,
  formatCheckAnnotations,
  formatCheckText,
  toCheckJson,
} from './check-report';
import { loadRulesWithWarnings } from './load-with-warnings';
import { createPathRebaser, toWorkspacePath } from './project-paths';

export interface RunCheckOptions {
  readonly base?: string;
  readonly staged?: boolean;
  readonly all?: boolean;
  readonly strict?: boolean;
  readonly fix?: boolean;
  readonly rule?: readonly string[];
  readonly json?: boolean;
  readonly format?: 'text' | 'json' | 'github';
}

/**
 * Resolves path arguments and rejects any that don't exist. Otherwise, a misspelled path would select no files and the
 * check would pass.
 */
export async function resolveCheckedPaths(
  root: string,
  { cwd, env }: ProgramIo,
  args: readonly string[],
  base = 'HEAD',
): Promise<string[]> {
  const realRoot = fs.realpathSync.native(root);
  const paths: string[] = [];
  for (const argument of args) {
    const file = toWorkspacePath(root, cwd, argument, userHome(env));
    const absolutePath = path.join(root, file);
    // Git reports real paths, with symbolic links resolved and the same capitalization as on disk.
    if (fs.existsSync(absolutePath)) paths.push(file, toRelativePath(realRoot, fs.realpathSync.native(absolutePath)));
    else if (await isKnownToGit(root, file, base)) paths.push(file);
    else throw new HubError('usage', `No such file or folder: ${argument}`);
  }
  return paths;
}

const MAX_FIX_HINTS = 3;

/**
 * Whether `--fix` applies this rule's fix. Without `--rule`, only the project's own rules are fixed. A followed rule's
 * fix writes another project's text into this project's code, so the user has to name that rule.
 * @param ruleNames the values of `--rule`
 */
const appliesFixOf = (rule: Rule, ruleNames: readonly string[] | undefined): boolean =>
  ruleNames === undefined ? rule.source === undefined : isNamedRule(rule, normalizeRuleNames(ruleNames));

const normalizeRuleNames = (names: readonly string[]): string[] =>
  names.map((name) => name.normalize('NFC').toLowerCase());

function formatFixSummary(fixedViolations: readonly FileViolation[]): string {
  if (fixedViolations.length === 0) return '';
  const fileCount = new Set(fixedViolations.map(({ file }) => file)).size;
  return `Fixed ${pluralize(fixedViolations.length, 'violation')} in ${pluralize(fileCount, 'file')}.\n`;
}

/** Says how to fix the violations that are left. */
function formatFixHint(
  violations: readonly FileViolation[],
  {
    fix: isFixing,
    staged: isStaged,
    rule: ruleNames,
  }: { readonly fix?: boolean; readonly staged?: boolean; readonly rule?: readonly string[] },
): string {
  const fixableViolations = violations.filter(isFixable);
  const autoFixableViolations = fixableViolations.filter(({ rule }) => appliesFixOf(rule, ruleNames));
  const followedRuleViolations =
    ruleNames === undefined ? fixableViolations.filter((violation) => violation.rule.source !== undefined) : [];
  const followedRuleIds = [...new Set(followedRuleViolations.map((violation) => violation.rule.id))].slice(
    0,
    MAX_FIX_HINTS,
  );

  const describeCommand = (options: string): string =>
    isStaged === true ? `run "ctx check ${options}"` : `add ${options}`;
  const hints: string[] = [];
  if (autoFixableViolations.length > 0 && isFixing !== true)
    hints.push(`To fix ${pluralize(autoFixableViolations.length, 'violation')}, ${describeCommand('--fix')}.\n`);
  for (const id of followedRuleIds)
    hints.push(`To apply the fix of the followed rule ${id}, ${describeCommand(`--fix --rule ${id}`)}.\n`);
  return hints.join('');
}

function formatReport(
  report: CheckReport,
  root: string,
  options: RunCheckOptions,
  io: ProgramIo,
  fixedViolations: readonly FileViolation[] | undefined,
): string {
  const { json, format, staged, base } = options;
  const fixFields = fixedViolations && {
    fixed: fixedViolations.map(({ file, line, rule }) => ({ file, line, rule: rule.id })),
  };
  if (json === true || format === 'json') return formatJsonOutput('check', { ...toCheckJson(report), ...fixFields });

  // GitHub resolves annotation paths relative to the repository root.
  if (format === 'github') {
    const rebasePath = createPathRebaser(root, findRepositoryRoot(root) ?? root);
    return formatFixSummary(fixedViolations ?? []) + formatCheckAnnotations(report, { rebasePath, base });
  }

  const { useColor } = getTerminalStyle(io);
  const text = formatCheckText(report, {
    rebasePath: createPathRebaser(root, io.cwd),
    useColor,
    base,
    isStaged: staged === true,
  });
  return formatFixSummary(fixedViolations ?? []) + text + formatFixHint(report.violations, options);
}

export async function buildCheckReport(
  root: string,
  selection: RunCheckOptions & { readonly paths: readonly string[] },
  io: ProgramIo,
): Promise<CheckReport> {
  const progress = showProgress(io, 'Checking files');
  return checkRepository(root, {
    ...selection,
    ruleNames: selection.rule && normalizeRuleNames(selection.rule),
    home: userHome(io.env),
    loadRules: (project) => loadRulesWithWarnings(project, io.env),
    onProgress: progress.update,
    // Only a check of a branch contacts a source, so that hooks never wait for the network.
    confirmUpdate: async (update) =>
      selection.base === undefined ? 'not confirmed' : (await import('./confirm-update')).confirmUpdate(update, io),
  }).finally(progress.end);
}

export function getCheckExitCode(report: CheckReport, { strict }: Pick<RunCheckOptions, 'strict'>): number {
  const { errors, warnings } = countCheckFindings(report);
  return errors > 0 || (strict === true && warnings > 0) ? 1 : 0;
}

async function fixViolations(
  root: string,
  { violations }: CheckReport,
  selection: RunCheckOptions & { readonly paths: readonly string[] },
  io: ProgramIo,
) {
  const { fixFiles } = await import('../../../core/client/rules/fix-files');
  const isSelected = (rule: Rule): boolean => appliesFixOf(rule, selection.rule);
  const fixableViolations = violations.filter((violation) => isSelected(violation.rule) && isFixable(violation));
  const { fixedViolations, unfixedFiles } = await fixFiles(root, fixableViolations, {
    ...selection,
    isSelected,
    home: userHome(io.env),
  });
  const rebasePath = createPathRebaser(root, io.cwd);
  for (const { file, reason } of unfixedFiles) createNoticePrinter(io)(`Didn't fix ${rebasePath(file)}. ${reason}`);
  return fixedViolations;
}

export async function runCheck(
  args: readonly string[],
  flags: RunCheckOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  // Loaded on demand, because it needs the hub connection and its schemas, which add a tenth to a short check.
  const rule = flags.rule && (await (await import('./rule-identifier')).toRuleReferences(flags.rule, context));
  const options = rule === undefined ? flags : { ...flags, rule };

  const root = await requireRuleRoot(io.cwd, userHome(io.env)).catch(
    onHubError(
      async (error) => (await findCommittedProject(io.cwd, options.base))?.root ?? rejectMissingRules(error, context),
    ),
  );
  const paths = await resolveCheckedPaths(root, io, args, options.base);

  const buildReport = (): Promise<CheckReport> => buildCheckReport(root, { ...options, paths }, io);
  const firstReport = await buildReport();
  const fixedViolations =
    options.fix === true ? await fixViolations(root, firstReport, { ...options, paths }, io) : undefined;
  const report = fixedViolations === undefined || fixedViolations.length === 0 ? firstReport : await buildReport();

  context.exit.code = getCheckExitCode(report, options);
  io.stdout(formatReport(report, root, options, io, fixedViolations));
}

/**
 * Throws the error for a folder without rules. A repository with decision records gets its own message, because it is a
 * project already and only lacks rules.
 */
async function rejectMissingRules(error: HubError, { io }: CommandContext): Promise<never> {
  const { findReadableProject } = await import('../../../core/client/records/find-project');
  if ((await findReadableProject(io.cwd, io.env)) === undefined) throw error;
  throw new HubError(error.code, 'This repository has no rules to check.', {
    advice: 'To check its ADRs, run "ctx review". To write a rule, run "ctx init" and then "ctx add rule".',
  });
}
