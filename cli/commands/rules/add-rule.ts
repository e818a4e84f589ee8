/**
 * `ctx add rule` writes a rule file. It also shows what the rule's patterns currently match, so that a mistake in a
 * pattern is easy to spot.
 */

import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { pluralize } from '../../../core/base/units';
import { checkProject, type ProjectCheck } from '../../../core/client/rules/check-project';
import { buildRuleFile } from '../../../core/client/rules/create-rule';
import { loadProjectRules, type ProjectRules } from '../../../core/client/rules/load-rules';
import { showProgress } from '../../../core/machine/terminal/process-io';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { MAX_RULE_NAME_LENGTH, MAX_RULE_TITLE_LENGTH } from '../../../core/rules/base/limits';
import { ALSO_CHANGE_FIELDS } from '../../../core/rules/checks/also-change-check';
import type { CheckDefinition, SettingValue } from '../../../core/rules/checks/check-base';
import { CHECK_KINDS } from '../../../core/rules/checks/check-kinds';
import { ONLY_CHANGED_BY_FIELDS } from '../../../core/rules/checks/only-changed-by-check';
import type { RuleDefinition } from '../../../core/rules/formats/format-rule';
import { hasPatterns, isRuleName, type Rule, type RuleSeverity, toRuleName } from '../../../core/rules/formats/model';
import { splitGlobList } from '../../../core/rules/patterns/globs';
import { createRuleSet } from '../../../core/rules/rule-set';
import { changeRules, openRuleCheckout } from '../../common/open-checkout';
import { createNoticePrinter, type JsonFlag, printResult } from '../../common/output';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { reportShares, shareOutcomeToJson } from '../common/share-report';
import { createPathRebaser } from './project-paths';
import { toSafeLines } from './safe-lines';
import { printDryRun } from './try';

type OptionValues = readonly string[];

/**
 * The options that define checks. Only two are declared, because all of them are looked up by the name of a kind of
 * check or of one of its fields.
 */
interface CheckOptions {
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
/** Converts an option's name to its flag: `multilineForbid` -> `--multiline-forbid`. */
const toFlag = (name: string): string => `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/**
 * Converts options to checks. Each option is named after its setting. For example, `--forbid TODO --unless ticket`
 * becomes `{ kind: 'forbid', value: { pattern: 'TODO', unless: 'ticket' } }`, and `--forbid TODO` alone becomes `{
 * kind: 'forbid', value: 'TODO' }`.
 * @throws HubError `usage` if an option has no check to apply to
 */
function toCheckDefinitions(options: CheckOptions): CheckDefinition[] {
  const valuesByOption = new Map(Object.entries(options) as [string, string | OptionValues | undefined][]);
  const getValues = (name: string): OptionValues => [valuesByOption.get(name) ?? []].flat();
  const isSet = (name: string): boolean => getValues(name).length > 0;

  for (const field of new Set(Object.values(FIELDS_BY_KIND).flat().filter(isSet))) {
    const kinds = Object.keys(FIELDS_BY_KIND).filter((kind) => FIELDS_BY_KIND[kind]?.includes(field));
    if (!kinds.some(isSet))
      throw new HubError('usage', `${toFlag(field)} needs a check. Add ${kinds.map(toFlag).join(' or ')}.`);
  }

  const definitions: CheckDefinition[] = [];
  for (const { name: kind } of CHECK_KINDS) {
    if (!isSet(kind)) continue;
    const [mainField, ...otherFields] = FIELDS_BY_KIND[kind] ?? [];
    const fields = otherFields.filter(isSet).map((field) => {
      const values = getValues(field);
      return [field, field === 'skip' || field === 'on' ? splitWords(values) : unwrapSingleValue(values)] as const;
    });

    // Each pattern becomes a check of its own.
    const values = mainField === 'pattern' ? getValues(kind) : [unwrapSingleValue(getValues(kind))];
    const isMapping = mainField !== undefined && (fields.length > 0 || kind === 'alsoChange');
    for (const value of values) {
      definitions.push({ kind, value: isMapping ? { [mainField]: value, ...Object.fromEntries(fields) } : value });
    }
  }
  return definitions;
}

export interface AddRuleOptions extends JsonFlag, CheckOptions {
  readonly body?: string;
  readonly globs?: readonly string[];
  readonly severity?: RuleSeverity;
  readonly pass?: readonly string[];
  readonly fail?: readonly string[];
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly share?: boolean;
}

const MAX_SHOWN_MATCHES = 3;

function validateArguments(name: string, title: string, options: AddRuleOptions): void {
  if (!isRuleName(name)) {
    const suggestion = toRuleName(name.slice(0, MAX_RULE_NAME_LENGTH)) || 'no-console';
    throw new HubError(
      'usage',
      `"${toSingleLine(name)}" is not a valid rule name. Use a name such as "${suggestion}".`,
    );
  }
  if (title.trim() === '' || /[\n\r]/.test(title) || title.length > MAX_RULE_TITLE_LENGTH) {
    throw new HubError(
      'usage',
      `The title must be one line of up to ${MAX_RULE_TITLE_LENGTH} characters. Use --body for details.`,
    );
  }
  if (options.globs?.some((glob) => glob.trim() === '') === true)
    throw new HubError('usage', "--globs can't be empty.");
}

function toDefinition(title: string, options: AddRuleOptions): RuleDefinition {
  const { body = '', severity = 'warning', pass = [], fail = [] } = options;
  const globs = (options.globs ?? []).flatMap(splitGlobList);
  const scope = globs.length === 0 ? 'always' : 'globs';
  const checks = toCheckDefinitions(options);
  const hasCheckSetting = [options.pass, options.fail, options.severity].some((option) => option !== undefined);
  if (checks.length === 0 && hasCheckSetting)
    throw new HubError('usage', '--severity, --pass and --fail need a check, such as --forbid or --require.');
  return { title: title.trim(), body: body.trim(), scope, globs, checks, severity, examples: { pass, fail } };
}

/** Finds existing violations of the new rule. The rule is already saved, so a failed search only produces a warning. */
async function findViolations(
  root: string,
  rule: Rule,
  projectRules: ProjectRules,
  io: ProgramIo,
): Promise<ProjectCheck | undefined> {
  const ruleSet = createRuleSet([rule], [], '');
  const isRuleFile = (file: string): boolean => file === rule.file || projectRules.isRuleFile(file);
  const progress = showProgress(io, 'Searching for violations');
  try {
    const options = { all: true, onProgress: progress.update };
    const result = await checkProject(root, { set: ruleSet, isRuleFile }, options).finally(progress.end);
    const [problem] = result.problems;
    if (problem !== undefined) createNoticePrinter(io)(`The count is incomplete. ${problem.file}: ${problem.message}`);
    return result;
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    createNoticePrinter(io)(`Couldn't count violations. ${error.message}`);
    return undefined;
  }
}

function formatMatches({ violations, checkedFileCount }: ProjectCheck, rebasePath: (file: string) => string): string[] {
  if (checkedFileCount === 0) return ['No files match its globs yet.'];
  if (violations.length === 0) return [`No violations today in ${pluralize(checkedFileCount, 'file')}.`];

  const fileCount = new Set(violations.map(({ file }) => file)).size;
  const shownLines = violations
    .slice(0, MAX_SHOWN_MATCHES)
    .map(({ file, line, detail, lineText }) =>
      detail === undefined
        ? `  ${rebasePath(file)}:${line}  ${toSingleLine(lineText, 60)}`
        : `  ${rebasePath(file)}  ${toSingleLine(detail)}`,
    );
  return [
    `${pluralize(violations.length, 'violation')} today, in ${fileCount} of ${pluralize(checkedFileCount, 'file')}:`,
    ...shownLines,
    '"ctx check" reports only new violations. To see these, add --all.',
  ];
}

export async function addRule(
  name: string,
  title: string,
  options: AddRuleOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context, options.share);
  const { root } = paths;
  validateArguments(name, title, options);

  const { rule, text, warnings } = buildRuleFile(name, toDefinition(title, options));
  for (const warning of warnings) createNoticePrinter(io)(warning);
  if (options.dryRun === true) return printDryRun([rule], options, context);

  const projectRules = loadProjectRules(root);
  const checkout = await openRuleCheckout(paths, io);
  const change = { kind: 'add', rule, text, shouldOverwrite: options.force } as const;
  const { isChanged: wasAdded, files: updatedFiles } = await changeRules(checkout, change, io);

  const currentCheck = hasPatterns(rule) ? await findViolations(root, rule, projectRules, io) : undefined;
  const rebasePath = createPathRebaser(root, io.cwd);
  const lines = [
    wasAdded ? `Added rule ${name} to ${rebasePath(rule.file)}` : `Rule ${name} is already in ${rebasePath(rule.file)}`,
    // Show the checks as they were saved, because a shell can change a pattern. For example, cmd.exe removes an
    // unquoted `^`.
    ...rule.checks.map(({ description }) => `  ${description}`),
  ];
  if (currentCheck !== undefined) lines.push(...formatMatches(currentCheck, rebasePath));
  if (updatedFiles.length > 0) lines.push(`Updated ${updatedFiles.map(rebasePath).join(', ')}`);

  const outcome =
    options.share === true ? await (await import('./share-rule')).shareAddedRule(paths, name, io) : undefined;
  const json = {
    name,
    title: rule.title,
    file: rule.file,
    added: wasAdded,
    violations: currentCheck?.violations.length ?? null,
    checkedFiles: currentCheck?.checkedFileCount ?? null,
    files: updatedFiles,
    ...(outcome && { share: shareOutcomeToJson(outcome) }),
  };
  printResult(options, io, 'rule_added', json, toSafeLines(lines));
  await warnIfIgnored(paths, [rule.file], io);
  if (outcome !== undefined) context.exit.code = reportShares([outcome], io, options.json);
}
