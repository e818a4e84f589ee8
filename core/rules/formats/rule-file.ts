/** Parses rule files in the ctx, Cursor, GitHub Copilot and Claude Code formats. */

import { BACKTICK_FENCE } from '../../base/code-fence';
import { normalizeNewlines } from '../../base/decode';
import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import {
  MAX_FRONT_MATTER_LENGTH,
  MAX_GLOB_LENGTH,
  MAX_PATTERN_SIZE,
  MAX_RULE_FILE_BYTES,
  MAX_RULE_NAME_LENGTH,
  MAX_RULE_TITLE_LENGTH,
} from '../base/limits';
import { normalizeSettingKey } from '../base/misspellings';
import type { CheckDefinition, SettingValue } from '../checks/check-base';
import type { Check, CheckCompiler, CheckKind } from '../checks/check-kind';
import { CHECK_KINDS } from '../checks/check-kinds';
import { looksLikeField } from '../checks/misplaced-mapping';
import {
  getSettingErrorLine,
  readSettingGlobs,
  readSettingProse,
  readSettingText,
  readSettingYaml,
  rejectMapping,
  type RuleSetting,
  splitRuleFrontMatter,
} from '../checks/rule-settings';
import { readCheckMessage } from '../checks/setting-fields';
import { compileGlobs, mayBeTwoGlobs, measureGlobs, prefixGlob } from '../patterns/globs';
import { compilePattern, type Pattern } from '../patterns/patterns';
import {
  isRuleName,
  type Rule,
  type RuleExamples,
  type RuleProblem,
  RULES_DIR,
  type RuleScope,
  type RuleSeverity,
  toRuleName,
} from './model';
import {
  CHECK_KEYS,
  EXCLUDE_KEYS,
  findMisplacedSetting,
  findUnknownSettings,
  GLOB_KEYS,
  hasPatternSetting,
  isKnownSetting,
  type ProblemLevel,
  resolveAliases,
  RULE_KEYS,
  unwrapChecks,
} from './unknown-settings';

export interface RuleLocation {
  /** The path to show in messages. The file's extension and folder also determine the rule's default scope. */
  readonly file: string;
  readonly name: string;
  /** Set for a followed rule. */
  readonly source?: string | undefined;
  /**
   * Whether a rule in a nested rule folder applies only within the folder that contains it. Defaults to true only for a
   * local rule, because a shared or pinned rule's globs already include that folder.
   */
  readonly hasFolderScope?: boolean | undefined;
  /**
   * Whether the rule can't be corrected here, as in an old commit. If ctx may have misread it, that is then only a
   * warning. Defaults to true only for a followed rule.
   */
  readonly isLenient?: boolean | undefined;
  /** The line of `file` where the text starts, if the file contains several rules. */
  readonly line?: number | undefined;
}

export interface ParsedRuleFile {
  /** The parsed rule. Undefined if the file is empty or has errors. */
  readonly rule: Rule | undefined;
  readonly problems: readonly RuleProblem[];
  /** The size of the patterns and globs that were compiled, even if the rule turned out to be invalid. */
  readonly compiledSize: number;
}

const RULE_EXTENSION = /(?:\.instructions)?\.(?:mdc|md|markdown)$/i;
const MATCH_ALL_GLOBS = ['*', '**', '**/*', '**/**'];
const EXAMPLES_FORMAT = "Expected { pass: ['…'], fail: ['…'] }.";

/**
 * Derives a rule's name from its path in the rule folder: `API/Errors.mdc` and `api/errors/RULE.md` give `api-errors`.
 * @returns undefined if the file isn't Markdown
 */
export function getRuleNameFromPath(path: string): string | undefined {
  if (!RULE_EXTENSION.test(path)) return undefined;
  return toRuleName(path.replace(RULE_EXTENSION, '').replace(/\/RULE$/, ''));
}

function readBoolean(setting: RuleSetting): boolean | undefined {
  const text = readSettingText(setting).toLowerCase();
  if (text === '') return undefined;
  if (/^(?:true|yes|on|false|no|off)$/.test(text)) return /^(?:true|yes|on)$/.test(text);
  throw new HubError('bad_data', 'Expected true or false.');
}

function readSeverity(setting: RuleSetting): RuleSeverity {
  const text = readSettingText(setting).toLowerCase();
  if (text === 'error') return text;
  if (text === 'warning' || text === 'warn' || text === '') return 'warning';
  throw new HubError('bad_data', 'Expected error or warning.');
}

function readExamples(setting: RuleSetting): RuleExamples {
  const value = readSettingYaml(setting);
  const examples = { pass: [] as string[], fail: [] as string[] };
  if (value === '') return examples;
  if (typeof value !== 'object' || value === null) throw new HubError('bad_data', EXAMPLES_FORMAT);
  for (const [key, texts] of Object.entries(value)) {
    const kind = key.toLowerCase();
    for (const text of [texts as unknown].flat()) {
      if ((kind !== 'pass' && kind !== 'fail') || typeof text !== 'string') {
        throw new HubError('bad_data', EXAMPLES_FORMAT);
      }
      examples[kind].push(text);
    }
  }
  return examples;
}

/** Reads a setting that this version doesn't know. */
function readOtherSetting(setting: RuleSetting): CheckDefinition {
  const toValue = (value: unknown): SettingValue => {
    if (Array.isArray(value)) return value.map(toValue);
    if (typeof value !== 'object' || value === null) return typeof value === 'string' ? value : '';
    return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, toValue(field)]));
  };
  return { kind: setting.key, value: toValue(readSettingYaml(setting) ?? readSettingText(setting)) };
}

/** Reads the unknown settings whose names are plain ASCII, because a name is written without quotes. */
const readOtherSettings = (settings: readonly RuleSetting[]): CheckDefinition[] =>
  settings.filter(({ key }) => /^[\w-]+$/.test(key)).map(readOtherSetting);

/**
 * Whether a rule without globs is loaded only on demand, as it is in Cursor and Copilot. Claude Code and ctx always
 * load rules that have no globs.
 */
const isOnDemandByDefault = (file: string): boolean => /\.mdc$|\.instructions\.md$|(?:^|\/)\.cursor\//i.test(file);

/**
 * Returns the folder that a rule file applies to. For example, the rules in `web/.cursor/rules` apply to the files in
 * `web`.
 */
const getOwningFolder = (file: string): string | undefined => /^(.+?)\/\.(?:cursor|claude)\/rules\//s.exec(file)?.[1];

/** Determines which files a rule applies to, from its globs, `alwaysApply` and the folder that the rule file is in. */
function resolveScope(
  { file, source, hasFolderScope = source === undefined }: RuleLocation,
  writtenGlobs: readonly string[],
  excludedGlobs: readonly string[],
  alwaysApply: boolean | undefined,
): { readonly scope: RuleScope; readonly globs: readonly string[] } {
  const appliesWithoutGlobs = alwaysApply ?? !isOnDemandByDefault(file);
  if (writtenGlobs.length === 0 && !appliesWithoutGlobs) return { scope: 'on-demand', globs: [] };

  const matchesAll =
    writtenGlobs.some((glob) => MATCH_ALL_GLOBS.includes(glob)) && !writtenGlobs.some((glob) => glob.startsWith('!'));
  const includedGlobs = alwaysApply === true || matchesAll ? [] : writtenGlobs;
  const globs = [...new Set([...includedGlobs, ...excludedGlobs])];

  const folder = hasFolderScope ? getOwningFolder(file) : undefined;
  if (folder === undefined) return { scope: globs.length === 0 ? 'always' : 'globs', globs };
  const defaultGlobs = globs.some((glob) => !glob.startsWith('!')) ? [] : ['./**'];
  return { scope: 'globs', globs: [...defaultGlobs, ...globs].map((glob) => prefixGlob(folder, glob)) };
}

const isMarkup = (line: string): boolean => ['<', BACKTICK_FENCE].some((start) => line.trimStart().startsWith(start));

/**
 * Splits the title from the body. The title is the leading heading. If there is no heading, the description or the
 * first line is used.
 */
function splitTitle(text: string, description: string): { readonly title: string; readonly body: string } {
  const [firstLine = '', ...remainingLines] = text.split('\n');
  const heading = /^#{1,6}[ \t](.*)/s.exec(firstLine)?.[1]?.trim() ?? '';
  if (heading !== '') return { title: heading, body: remainingLines.join('\n').replace(/^\n+/, '') };
  if (description !== '') return { title: description, body: text };
  const line = text.split('\n').find((candidate) => /[\p{L}\p{N}]/u.test(candidate) && !isMarkup(candidate));
  const title = (line ?? firstLine).trim().replace(/^(?:#{1,6}|[-*>])\s/, '');
  return { title, body: remainingLines.length === 0 && title.length <= MAX_RULE_TITLE_LENGTH ? '' : text };
}

/** Matches an extension without a `*`, such as `.ts`. It leaves out the names of common dotfiles, such as `.env`. */
const BARE_EXTENSION =
  /^!?\.(?:[cm]?[jt]sx?|py|go|rs|rb|java|kt|swift|php|cs|c|h|cpp|sql|sh|md|json|ya?ml|toml|html|s?css|vue|tf)$/;

/** Matches `^src`, `.*\.ts` and `a.ts$`. */
const REGEX_SYNTAX = /^!?\^|\.[*+]\\\.|\.\w+\$$/;

/** Matches `(ts|js)`, `{ts|js}` and `[ts,js]`. */
const WRONG_ALTERNATIVES = /[({][\w.]+\|[\w.|]+[)}]|\[\w\w+, ?\w[\w, ]*\]/;

function findGlobMistake(glob: string): string | undefined {
  if (mayBeTwoGlobs(glob))
    return 'is read as one glob. Separate globs with commas, or write "\\ " for a space in a name.';
  if (BARE_EXTENSION.test(glob)) return `matches only a file with that exact name. Write "${glob.replace('.', '*.')}".`;
  if (REGEX_SYNTAX.test(glob)) return 'looks like a regular expression. Write a glob, such as "*.ts".';
  if (/\w\\\*/.test(glob)) return 'matches only a name with a "*" in it. Use forward slashes in paths.';
  if (WRONG_ALTERNATIVES.test(glob)) return "doesn't list alternatives. Write them as {a,b}.";
  return undefined;
}

/** Recognizes a glob that is valid, but matches none of the files that its author means. */
function describeGlobMistake(glob: string): string | undefined {
  const mistake = findGlobMistake(glob.slice(0, MAX_GLOB_LENGTH));
  return mistake === undefined ? undefined : `"${toSingleLine(glob, 60)}" ${mistake}`;
}

/** Reports an unquoted item such as `- match: WIP`. It is read as a pattern, but may be meant as a mapping. */
function describeAmbiguousPattern(source: string, frontMatter: readonly string[]): string | undefined {
  if (!looksLikeField(source)) return undefined;
  const isUnquotedItem = frontMatter.some((line) => /^\s*-\s+(.*)/s.exec(line)?.[1]?.trim() === source);
  if (!isUnquotedItem) return undefined;
  return `All of "${toSingleLine(source, 60)}" is read as one pattern. If you mean that, put it in single quotes.`;
}

/** Parses a rule file and never throws. Every error is returned as a problem with a file and line number. */
export function parseRuleFile(text: string, location: RuleLocation): ParsedRuleFile {
  const { file, name, source, line: firstLine = 1, isLenient = source !== undefined } = location;
  const problems: RuleProblem[] = [];
  let compiledSize = 0;
  const reportProblem = (line: number, message: string, level: ProblemLevel = 'error'): ParsedRuleFile => {
    const problem = { file, line: firstLine + line - 1, message };
    if (level !== 'misread') problems.push({ ...problem, severity: level });
    else if (isLenient) problems.push({ ...problem, severity: 'warning', kind: 'misread' });
    else problems.push({ ...problem, severity: 'error' });
    return { rule: undefined, problems, compiledSize };
  };
  if (!isRuleName(name)) return reportProblem(1, `A rule name needs 1 to ${MAX_RULE_NAME_LENGTH} letters or digits.`);
  if (text.length > MAX_RULE_FILE_BYTES)
    return reportProblem(1, `The rule is larger than ${MAX_RULE_FILE_BYTES / 1024} KiB.`);

  const lines = normalizeNewlines(text).split(/[\n\r]/);
  const { settings: topLevelSettings, strayLines, bodyStart } = splitRuleFrontMatter(lines, RULE_KEYS);
  if (bodyStart === undefined) return reportProblem(1, 'The front matter has no closing "---" line.');
  const frontMatter = lines.slice(0, bodyStart);
  if (frontMatter.join('\n').length > MAX_FRONT_MATTER_LENGTH) {
    return reportProblem(1, `The front matter is larger than ${MAX_FRONT_MATTER_LENGTH / 1024} KiB.`);
  }
  const [strayLine] = strayLines;
  if (strayLine !== undefined) return reportProblem(strayLine, 'Expected "name: value" in the front matter.');

  /** Runs a step that may reject a setting, and reports the error at the setting's line. */
  const tryStep = <T>(setting: RuleSetting | undefined, step: () => T): T | undefined => {
    try {
      return step();
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const prefix = setting === undefined || error.subcode === 'invalid_value' ? '' : `Invalid ${setting.key}. `;
      reportProblem(getSettingErrorLine(error) ?? setting?.line ?? 1, prefix + error.message);
      return undefined;
    }
  };

  const isCtxRule = file.includes(`${RULES_DIR}/`);
  const unwrappedSettings = topLevelSettings.flatMap((setting) => tryStep(setting, () => unwrapChecks(setting)) ?? []);
  const settings = resolveAliases(unwrappedSettings, isCtxRule);
  const findSettings = (...keys: string[]): RuleSetting[] =>
    settings.filter(({ key }) => keys.some((name) => name.toLowerCase() === normalizeSettingKey(key)));
  const readSetting = <T>(key: string, read: (setting: RuleSetting) => T): T | undefined => {
    const [setting, duplicateSetting] = findSettings(key);
    if (duplicateSetting !== undefined) reportProblem(duplicateSetting.line, `"${duplicateSetting.key}" is set twice.`);
    return setting === undefined ? undefined : tryStep(setting, () => read(setting));
  };

  const hasCheckSettings = findSettings(...CHECK_KEYS).length > 0;

  const misplacedSetting = findMisplacedSetting(lines, bodyStart, isCtxRule);
  for (const problem of [...findUnknownSettings(settings, isCtxRule), misplacedSetting]) {
    if (problem !== undefined) reportProblem(problem.line, problem.message, problem.severity);
  }

  const readGlobs = (setting: RuleSetting): string[] => {
    const globList = tryStep(setting, () => readSettingGlobs(setting)) ?? [];
    for (const glob of globList) {
      const mistake = describeGlobMistake(glob);
      if (mistake !== undefined) reportProblem(setting.line, mistake, hasCheckSettings ? 'misread' : 'warning');
    }
    return globList;
  };
  const globSettings = findSettings(...GLOB_KEYS, ...EXCLUDE_KEYS);
  const writtenGlobs = findSettings(...GLOB_KEYS).flatMap(readGlobs);
  const excludedGlobs = findSettings(...EXCLUDE_KEYS)
    .flatMap(readGlobs)
    .map((glob) => `!${glob.replace(/^!/, '')}`);
  const { scope, globs } = resolveScope(location, writtenGlobs, excludedGlobs, readSetting('alwaysApply', readBoolean));

  const patternWarnings: string[] = [];
  const compiler: CheckCompiler = {
    compilePattern: (...args) => {
      let pattern: Pattern | undefined;
      try {
        pattern = compilePattern(...args);
        const warning = pattern.warning ?? describeAmbiguousPattern(args[0], frontMatter);
        if (warning !== undefined) patternWarnings.push(warning);
        return pattern;
      } finally {
        // Rejecting a pattern can take as long as compiling a pattern of the maximum size.
        compiledSize += pattern?.size ?? MAX_PATTERN_SIZE;
      }
    },
    compileGlobs: (globList) => {
      const size = measureGlobs(globList);
      compiledSize += size;
      return { matches: compileGlobs(globList), size };
    },
  };
  const matchesPath =
    scope === 'on-demand' ? () => false : tryStep(globSettings[0], () => compiler.compileGlobs(globs).matches);

  // A top-level `message` is for checks that can't have their own. A pattern's message goes inside its mapping.
  const [messageSetting] = hasCheckSettings && !hasPatternSetting(settings) ? findSettings('message') : [];
  const ruleMessage = messageSetting && tryStep(messageSetting, () => readCheckMessage(messageSetting));
  const readChecks = (kind: CheckKind, setting: RuleSetting): readonly Check[] => {
    patternWarnings.length = 0;
    const settingChecks = kind.read(setting, compiler, ruleMessage);
    for (const message of patternWarnings) reportProblem(setting.line, message, 'misread');
    return settingChecks.map((check) => ({ ...check, message: check.message ?? ruleMessage }));
  };
  const checks = CHECK_KINDS.flatMap((kind) => readSetting(kind.name, (setting) => readChecks(kind, setting)) ?? []);

  // Other tools give `severity` and `examples` different meanings, so read these keys only if the rule has checks.
  const severity = (hasCheckSettings ? readSetting('severity', readSeverity) : undefined) ?? 'warning';
  const examples = (hasCheckSettings ? readSetting('examples', readExamples) : undefined) ?? { pass: [], fail: [] };

  const content = lines.slice(bodyStart).join('\n').trim();
  const needsDescription = !/^#{1,6}[ \t]/.test(content);
  const [description] = needsDescription ? findSettings('description', 'title') : [];
  if (description !== undefined && hasCheckSettings) tryStep(description, () => rejectMapping(description, 'text'));
  const { title, body } = splitTitle(content, description === undefined ? '' : readSettingProse(description));

  if (scope === 'on-demand' && checks.length > 0)
    reportProblem(
      1,
      'The checks never run, because the rule has no globs. Add globs or "alwaysApply: true".',
      'misread',
    );
  if (title === '' && hasCheckSettings)
    reportProblem(bodyStart, 'The rule has no text. Add a title below the front matter.');
  if (title === '' || matchesPath === undefined || problems.some((problem) => problem.severity === 'error')) {
    return { rule: undefined, problems, compiledSize };
  }

  const rule: Rule = {
    id: source === undefined ? name : `${source}/${name}`,
    name,
    source,
    title: toSingleLine(title, MAX_RULE_TITLE_LENGTH),
    body,
    scope,
    globs,
    matchesPath,
    checks,
    otherSettings: readOtherSettings(settings.filter((setting) => !isKnownSetting(setting))),
    severity,
    examples: { ...examples, line: firstLine + (findSettings('examples')[0]?.line ?? 1) - 1 },
    file,
    line: firstLine,
  };

  return { rule, problems, compiledSize };
}
