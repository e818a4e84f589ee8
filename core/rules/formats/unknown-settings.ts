/** Finds the settings that ctx would otherwise ignore although their author expects them to work. */

import { blankFencedCode, findFencedCode } from '../../base/code-fence';
import { findTypoOf, normalizeSettingKey } from '../base/misspellings';
import { CHECK_KINDS, findCheckKind } from '../checks/check-kinds';
import { splitSettingFields } from '../checks/nested-settings';
import { PATTERN_FIELDS } from '../checks/pattern-settings';
import type { RuleSetting } from '../checks/rule-settings';
import type { RuleSeverity } from './model';

/** The setting that may group a rule's checks. Its fields are read as if they were at the top level. */
const CHECKS_KEY = 'checks';

export const GLOB_KEYS = ['globs', 'glob', 'applyTo', 'paths'];
export const EXCLUDE_KEYS = ['exclude', 'excludes'];
export const CHECK_KEYS = CHECK_KINDS.map(({ name }) => name);
/** The settings that no other kind of Markdown file is likely to have. */
export const RULE_KEYS = [...GLOB_KEYS, 'alwaysApply', ...CHECK_KEYS];
const KNOWN_KEYS = [...RULE_KEYS, ...EXCLUDE_KEYS, 'severity', 'examples'];

/** Other names for the scope settings, which people guess or know from other tools. Their meaning is clear. */
const ALIASES: Readonly<Record<string, RegExp>> = {
  globs: /^(?:appliesto|includes?|files|filepatterns?|filematch(?:pattern)?|(?:file|include)(?:globs?|paths?))$/,
  exclude: /^(?:ignores?|except|excluded|(?:exclude|excluded|ignore|skip)(?:globs?|paths?|files))$/,
};
/** Guessed names that get a suggestion instead, because a check should never be turned on by a guess. */
const SYNONYMS: Readonly<Record<string, RegExp>> = {
  forbid: /^(?:forbidden|forbid(?:den)?patterns?|patterns?|regexp?|deny|ban|banned|disallow)$/,
  require: /^(?:required?patterns?|mustcontain|mustmatch)$/,
  severity: /^level$/,
};
/** Ignoring one of these would make a check stricter than it was written. */
const NARROWING_FIELDS = ['when', 'unless', 'skip'];

/** The fields of each kind of check that extends another kind, and the names that people guess for them. */
const EXTENDED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  multilineForbid: ['lines', 'multiline'],
  alsoChange: ['on', 'addedLine', 'removedLine', 'exceptAuthors', ...NARROWING_FIELDS],
  onlyChangedBy: ['on', 'exceptAuthors'],
};

/**
 * A rule is `misread` if ctx can parse it, but probably not as its author meant, so that violations would pass. That
 * is an error for the author, and a warning for those who can't correct the rule.
 */
export type ProblemLevel = RuleSeverity | 'misread';

interface SettingProblem {
  readonly line: number;
  readonly severity: ProblemLevel;
  readonly message: string;
}

const hasKey = (keys: readonly string[], key: string): boolean =>
  keys.some((knownKey) => knownKey.toLowerCase() === normalizeSettingKey(key));

export const isKnownSetting = ({ key }: RuleSetting): boolean => hasKey([...KNOWN_KEYS, 'description', 'title'], key);

export const hasPatternSetting = (settings: readonly RuleSetting[]): boolean =>
  settings.some(({ key }) => hasKey(['forbid', 'multilineForbid', 'require'], key));

/**
 * Replaces `checks` with its fields.
 * @throws HubError `bad_data`
 */
export function unwrapChecks(setting: RuleSetting): readonly RuleSetting[] {
  const fields = hasKey([CHECKS_KEY], setting.key) ? (splitSettingFields(setting) ?? []) : [];
  const isCheck = ({ key }: RuleSetting): boolean =>
    hasKey(CHECK_KEYS, key) || findTypoOf(key, CHECK_KEYS) !== undefined;
  return fields.some(isCheck) ? fields : [setting];
}

const findCanonicalKey = (table: Readonly<Record<string, RegExp>>, key: string): string | undefined =>
  Object.keys(table).find((name) => table[name]?.test(normalizeSettingKey(key)));

/** Gives the scope settings their usual names. Another tool's rule is left alone, unless it has a check. */
export function resolveAliases(settings: readonly RuleSetting[], isCtxRule: boolean): readonly RuleSetting[] {
  if (!isCtxRule && !settings.some(({ key }) => hasKey(CHECK_KEYS, key))) return settings;
  return settings.map((setting) => ({ ...setting, key: findCanonicalKey(ALIASES, setting.key) ?? setting.key }));
}

/** Finds a field that is next to its check instead of inside it, which leaves the check broader than it was written. */
function findStrayField({ key, line }: RuleSetting, settings: readonly RuleSetting[]): SettingProblem | undefined {
  for (const [kind, fields] of Object.entries(EXTENDED_FIELDS)) {
    if (!hasKey(fields, key)) continue;
    const hasKind = (name = ''): boolean => settings.some((setting) => hasKey([name], setting.key));
    if (hasKind(kind)) return { line, severity: 'error', message: `"${key}" belongs inside ${kind}. Indent it.` };
    const baseKind = findCheckKind(kind)?.extends;
    if (hasKind(baseKind))
      return { line, severity: 'misread', message: `"${key}" has no effect on ${baseKind}. Use ${kind} instead.` };
  }
  return undefined;
}

/** Finds a check that is indented under another setting, where it would never run. */
function findNestedCheck({ key, line, lines }: RuleSetting): SettingProblem | undefined {
  const isFreeText = /^[|>"']/.test(lines[0] ?? '');
  if (isFreeText || hasKey([...CHECK_KEYS, CHECKS_KEY, 'examples'], key)) return undefined;
  const names = lines.map((text, index) => (index === 0 ? '' : (/^[ -]+(\w[\w-]*):/.exec(text)?.[1] ?? '')));
  const index = names.findIndex((name) => hasKey(CHECK_KEYS, name));
  if (index === -1) return undefined;
  const message = `"${names[index]}" has no effect inside "${key}". Move it to the start of its line.`;
  return { line: line + index, severity: 'misread', message };
}

/** Whether a setting is meant to turn the rule off, such as `enabled: false` or `disabled: true`. */
const turnsRuleOff = ({ key, lines }: RuleSetting): boolean =>
  /^(?:(?:enabled?|active):(?:false|no|off)|disabled?:(?:true|yes|on))\b/i.test(`${key}:${lines[0]}`);

const CHECK_FIELD = /\b(?:(?:multiline)?forbid|require|alsoChange|onlyChangedBy)\w*["']? *:/i;

interface RuleFacts {
  readonly settings: readonly RuleSetting[];
  readonly isCtxRule: boolean;
  readonly hasPattern: boolean;
  readonly hasCheck: boolean;
  readonly hasSeverity: boolean;
}

function explainUnknownSetting(setting: RuleSetting, facts: RuleFacts): SettingProblem | undefined {
  const { settings, isCtxRule, hasPattern, hasCheck, hasSeverity } = facts;
  const { key, line } = setting;
  const warn = (message: string): SettingProblem => ({ line, severity: 'warning', message });
  const misread = (message: string): SettingProblem => ({ line, severity: 'misread', message });

  if (isCtxRule && turnsRuleOff(setting))
    return warn(`"${key}" has no effect. To turn a rule off, run "ctx rules off".`);
  if (hasPattern && hasKey(PATTERN_FIELDS, key)) {
    const message = `"${key}" belongs inside forbid or require. Indent it, next to "pattern: '…'".`;
    if (hasKey(NARROWING_FIELDS, key)) return { line, severity: 'error', message };
    return hasKey(['pattern'], key) ? misread(message) : warn(message);
  }

  const strayField = findStrayField(setting, settings);
  if (strayField !== undefined) return strayField;
  if (hasCheck && hasKey(['pass', 'fail'], key)) return warn(`"${key}" belongs inside examples. Indent it.`);

  const mentionsCheck = CHECK_FIELD.test(setting.lines.join('\n'));
  if (hasKey([CHECKS_KEY], key) && mentionsCheck)
    return misread(`"${key}" has no effect. Indent each check below it, without a dash.`);
  if (hasKey([CHECKS_KEY], key) && isCtxRule && hasSeverity && !hasCheck)
    return misread(`"${key}" has no check that ctx knows, such as "forbid".`);

  const synonym = isCtxRule || hasCheck ? findCanonicalKey(SYNONYMS, key) : undefined;
  const suggestion = findTypoOf(key, mentionsCheck ? [...KNOWN_KEYS, CHECKS_KEY] : KNOWN_KEYS) ?? synonym;
  if (suggestion === undefined) return undefined;
  const message = `Unknown setting "${key}". Did you mean "${suggestion}"?`;
  return isMeantForCtx(setting, suggestion, facts) ? misread(message) : warn(message);
}

/** Whether a key that resembles one of ours is a mistake, and not another tool's setting, such as `requires`. */
function isMeantForCtx({ lines }: RuleSetting, suggestion: string, facts: RuleFacts): boolean {
  // None of our checks is a switch, as `required: true` is.
  const isSwitch = /^(?:true|false)$/i.test(lines.join('').trim());
  if (isSwitch && suggestion !== 'alwaysApply') return false;
  if (facts.hasCheck) return true;
  // Only a rule with checks has these.
  if (suggestion === 'severity' || suggestion === 'examples') return false;
  if (facts.isCtxRule) return true;
  if (suggestion === 'require') return facts.hasSeverity;
  return suggestion === CHECKS_KEY || CHECK_KEYS.includes(suggestion);
}

/** @param isCtxRule false for another tool's rule, whose settings may mean something to that tool */
export function findUnknownSettings(settings: readonly RuleSetting[], isCtxRule: boolean): SettingProblem[] {
  const hasCheck = settings.some(({ key }) => hasKey(CHECK_KEYS, key));
  const hasSeverity = settings.some(({ key }) => hasKey(['severity'], key));
  const facts = { settings, isCtxRule, hasPattern: hasPatternSetting(settings), hasCheck, hasSeverity };

  const nestedProblems = isCtxRule || hasCheck ? settings.map(findNestedCheck) : [];
  const unknownSettings = settings.filter((setting) => !isKnownSetting(setting));
  const unknownProblems = unknownSettings.map((setting) => explainUnknownSetting(setting, facts));
  return [...nestedProblems, ...unknownProblems].filter((problem) => problem !== undefined);
}

/** Matches `globs: *.ts`, `forbid:` or `globs = "…"`, but not a sentence such as `paths: keep them short`. */
const SETTING_IN_TEXT = /^(\w+)(?::(?: *$| +(?:["'[{*]|\S+ *$))| ?= ?["'[])/;

/**
 * Finds a setting in a rule's text, such as in front matter that follows the title. Code blocks are skipped, unless the
 * text starts with one.
 * @param bodyStart the index of the first line after the front matter
 */
export function findMisplacedSetting(
  lines: readonly string[],
  bodyStart: number,
  isCtxRule: boolean,
): SettingProblem | undefined {
  const keys = bodyStart === 0 ? RULE_KEYS : CHECK_KEYS;
  const body = lines.slice(bodyStart).join('\n');
  const [firstBlock] = findFencedCode(body);
  const proseStart = bodyStart === 0 && firstBlock?.start === body.search(/\S/) ? firstBlock.end : 0;
  const checkedText = body.slice(0, proseStart) + blankFencedCode(body).slice(proseStart);

  for (const [index, text] of checkedText.split('\n').entries()) {
    const key = SETTING_IN_TEXT.exec(text)?.[1] ?? '';
    if (!keys.includes(key)) continue;
    const message = `"${key}" has no effect here. Put settings between two "---" lines at the top of the file.`;
    return { line: bodyStart + index + 1, severity: isCtxRule ? 'misread' : 'warning', message };
  }
  return undefined;
}
