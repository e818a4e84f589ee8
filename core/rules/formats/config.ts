/** Parses `.context/rules.yml`: the sources a project follows, its extra rule folders, and its exceptions. */

import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, visit } from 'yaml';
import { expandIndentTabs, normalizeNewlines } from '../../base/decode';
import { HubError } from '../../base/errors';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { isCalendarDay } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import {
  MAX_RULE_EXCEPTIONS,
  MAX_RULE_FILE_BYTES,
  MAX_RULE_FOLDERS,
  MAX_RULE_SOURCES,
  MAX_TOTAL_EXCEPTION_SIZE,
} from '../base/limits';
import { compileGlobs, measureGlobs, type PathMatcher, splitGlobList } from '../patterns/globs';
import { isRuleName, type RuleProblem, RULES_CONFIG_FILE } from './model';

export interface RuleSource {
  /**
   * The source's name. It is used as the prefix of the source's rule IDs and as its file name in `.context/followed`.
   */
  readonly name: string;
  /** The repository address as written, not validated. Undefined if the source is a project on the hub. */
  readonly git: string | undefined;
  /** The project on the hub. Undefined if the source is a Git repository. */
  readonly project: string | undefined;
  /** A branch or tag of the repository, not validated. */
  readonly ref: string | undefined;
  /** The folder in the source that contains the rules. */
  readonly folder: string | undefined;
  /** The names of the rules to follow. An empty list means all rules. */
  readonly only: readonly string[];
  readonly line: number;
}

export interface RuleException {
  /** A rule ID, or a rule name without its source. */
  readonly rule: string;
  readonly reason: string;
  /** The globs that the exception applies to. An empty list means the whole project. */
  readonly paths: readonly string[];
  readonly matchesPath: PathMatcher;
  /** The last day on which the exception applies, as `YYYY-MM-DD`. */
  readonly until: string | undefined;
  readonly line: number;
}

export interface RulesConfig {
  readonly sources: readonly RuleSource[];
  /** Rule folders besides `.context/rules`, relative to the project. */
  readonly folders: readonly { readonly path: string; readonly line: number }[];
  readonly exceptions: readonly RuleException[];
  /** The maximum size of the rule index in `AGENTS.md`. */
  readonly indexLines: number;
}

export const EMPTY_RULES_CONFIG: RulesConfig = { sources: [], folders: [], exceptions: [], indexLines: 30 };

/** An error at a YAML node. The affected list item or setting is discarded, and the rest of the file still applies. */
class ConfigError extends Error {
  constructor(
    readonly node: unknown,
    message: string,
  ) {
    super(message);
  }
}

const isEmptyNode = (node: unknown): boolean =>
  node === undefined || node === null || (isScalar(node) && node.value === '');

/** Returns a mapping's values by lowercase key. */
function readFields(
  node: unknown,
  keys: readonly string[],
  onUnknown?: (error: ConfigError) => void,
): Map<string, unknown> {
  const fields = new Map<string, unknown>();
  if (isEmptyNode(node)) return fields;
  if (!isMap(node)) throw new ConfigError(node, `Expected "name: value" pairs with the names ${keys.join(', ')}.`);
  for (const { key, value } of node.items) {
    const name = String(key).toLowerCase();
    if (keys.includes(name) && !fields.has(name)) {
      fields.set(name, value);
      continue;
    }
    const unknownMessage = `Unknown setting "${toSingleLine(String(key), 40)}". The settings here are ${keys.join(', ')}.`;
    const error = new ConfigError(key, fields.has(name) ? `"${name}" is set twice.` : unknownMessage);
    if (onUnknown === undefined) throw error;
    onUnknown(error);
  }
  return fields;
}

function readText(node: unknown): string | undefined {
  if (isEmptyNode(node)) return undefined;
  if (!isScalar(node))
    throw new ConfigError(node, 'Expected text. Put it in quotes if it contains a colon or brackets.');
  const text = String(node.value).trim();
  return text === '' ? undefined : text;
}

/** Returns the items of a list. A single value counts as a list with one item. */
const readItems = (node: unknown): unknown[] =>
  (isSeq(node) ? node.items : [node]).filter((item) => !isEmptyNode(item));

const readTexts = (node: unknown): string[] => readItems(node).flatMap((item) => splitGlobList(readText(item) ?? ''));

function toValidName(node: unknown, text: string): string {
  const name = text.normalize('NFC').toLowerCase();
  if (isRuleName(name)) return name;
  throw new ConfigError(node, `"${toSingleLine(text, 40)}" is not a valid name. Use letters, digits and hyphens.`);
}

/** Matches `/a`, `~/a`, `C:/a`, and any path with a control character. */
const ABSOLUTE_OR_INVALID_PATH = /^(?:\/|~|[a-z]:)|\p{Cc}/iu;

function readFolder(node: unknown): string {
  const text = (readText(node) ?? '').replaceAll('\\', '/');
  const segments = text.split('/').filter((segment) => segment !== '' && segment !== '.');
  if (ABSOLUTE_OR_INVALID_PATH.test(text) || segments.includes('..')) {
    throw new ConfigError(node, 'The folder path must be relative and stay inside the project.');
  }
  return segments.join('/') || '.';
}

function readSource(node: unknown, line: number): RuleSource {
  const fields = isScalar(node)
    ? new Map([['name', node]])
    : readFields(node, ['name', 'git', 'project', 'ref', 'folder', 'only']);
  const [name, git, project, ref] = ['name', 'git', 'project', 'ref'].map((key) => readText(fields.get(key)));

  const writtenName = name ?? project;
  if (writtenName === undefined) throw new ConfigError(node, 'The source needs a name.');
  if (git !== undefined && project !== undefined) throw new ConfigError(node, 'Set either git or project, not both.');
  if (git === undefined && ref !== undefined) throw new ConfigError(node, 'Only a git source can have a ref.');

  const sourceName = toValidName(node, writtenName);
  return {
    name: sourceName,
    git,
    project: git === undefined ? (project ?? sourceName) : undefined,
    ref,
    folder: isEmptyNode(fields.get('folder')) ? undefined : readFolder(fields.get('folder')),
    only: readTexts(fields.get('only')).map((text) => toValidName(fields.get('only'), text)),
    line,
  };
}

export const isExceptionDate = (text: string): boolean => /^\d{4}-\d{2}-\d{2}$/.test(text) && isCalendarDay(text);

/**
 * Returns a version of `compileGlobs` that enforces one size limit across all calls, because brace expansion can make
 * even a short file expensive to compile.
 */
function createLimitedGlobCompiler(): typeof compileGlobs {
  let totalSize = 0;
  return (globs) => {
    totalSize += measureGlobs(globs);
    if (totalSize <= MAX_TOTAL_EXCEPTION_SIZE) return compileGlobs(globs);
    const limitText = `${MAX_TOTAL_EXCEPTION_SIZE} characters, with braces expanded`;
    throw new HubError('too_large', `The paths of all exceptions exceed ${limitText}.`);
  };
}

function readException(node: unknown, line: number, compilePaths: typeof compileGlobs): RuleException {
  const fields = readFields(node, ['rule', 'reason', 'paths', 'until']);
  const [rule, reason, until] = ['rule', 'reason', 'until'].map((key) => readText(fields.get(key)));
  if (rule === undefined) throw new ConfigError(node, 'The exception needs a rule.');
  if (reason === undefined) throw new ConfigError(node, 'The exception needs a reason.');
  if (until !== undefined && !isExceptionDate(until)) {
    throw new ConfigError(fields.get('until'), 'Expected a date such as 2030-01-31.');
  }
  const idParts = rule.split('/').map((part) => toValidName(fields.get('rule'), part));
  const paths = readTexts(fields.get('paths'));
  try {
    return { rule: idParts.join('/'), reason, paths, matchesPath: compilePaths(paths), until, line };
  } catch (error) {
    throw error instanceof HubError ? new ConfigError(fields.get('paths'), error.message) : error;
  }
}

function readIndexLines(node: unknown): number | undefined {
  const linesNode = readFields(node, ['lines']).get('lines');
  const text = readText(linesNode);
  if (text === undefined) return undefined;
  if (/^\d{1,4}$/.test(text) && Number(text) >= 10) return Number(text);
  throw new ConfigError(linesNode, 'Expected a number of lines from 10 to 9999.');
}

/** The YAML parser is recursive, and takes seconds to reject thousands of nested brackets. */
const MAX_BRACKET_DEPTH = 200;

function isNestedTooDeeply(text: string): boolean {
  let depth = 0;
  for (const [bracket] of text.matchAll(/[[\]{}]/g)) {
    depth = '[{'.includes(bracket) ? depth + 1 : Math.max(0, depth - 1);
    if (depth > MAX_BRACKET_DEPTH) return true;
  }
  return false;
}

/**
 * Parses the configuration and never throws. Invalid items are reported as problems and omitted from the result. A
 * caller that writes files must stop if there are problems, because a simple typo can cause a source to be missing from
 * the result.
 */
export function parseRulesConfig(text: string): { readonly config: RulesConfig; readonly problems: RuleProblem[] } {
  const problems: RuleProblem[] = [];
  const reportProblem = (line: number, message: string) => {
    problems.push({ file: RULES_CONFIG_FILE, line, severity: 'error', message });
    return { config: EMPTY_RULES_CONFIG, problems };
  };
  if (text.length > MAX_RULE_FILE_BYTES)
    return reportProblem(1, `The file is larger than ${MAX_RULE_FILE_BYTES / 1024} KiB.`);
  const yamlText = expandIndentTabs(normalizeNewlines(text));
  const conflictLine = findConflictMarkerLine(yamlText);
  if (conflictLine !== undefined) return reportProblem(conflictLine, 'Resolve this merge conflict.');
  if (isNestedTooDeeply(yamlText))
    return reportProblem(1, `Brackets are nested more than ${MAX_BRACKET_DEPTH} levels deep.`);

  const lineCounter = new LineCounter();
  const document = parseDocument(yamlText, { schema: 'failsafe', prettyErrors: false, uniqueKeys: false, lineCounter });
  const getLine = (node: unknown): number => (isNode(node) ? lineCounter.linePos(node.range?.[0] ?? 0).line : 1);
  const [syntaxError] = [...document.errors, ...document.warnings];
  if (syntaxError !== undefined) {
    const advice = 'Check the indentation, and put globs and text with a colon in quotes.';
    return reportProblem(
      lineCounter.linePos(syntaxError.pos[0]).line,
      `Invalid YAML: ${toSingleLine(syntaxError.message)}. ${advice}`,
    );
  }
  // An unquoted glob such as `**/*.sql` parses as an alias.
  visit(document, {
    Alias: (_key, alias) => Object.assign(document.createNode(`*${alias.source}`), { range: alias.range ?? null }),
  });

  const reportError = (error: ConfigError): void => void reportProblem(getLine(error.node), error.message);
  // Returns a list with the value, or reports the error and returns an empty list.
  const tryRead = <T>(readValue: () => T): T[] => {
    try {
      return [readValue()];
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      reportError(error);
      return [];
    }
  };
  const [fields] = tryRead(() =>
    readFields(document.contents, ['sources', 'folders', 'exceptions', 'index'], reportError),
  );
  const readList = <T>(key: string, limit: number, readValue: (node: unknown, line: number) => T): T[] => {
    const items = readItems(fields?.get(key));
    if (items.length > limit) reportProblem(getLine(items[limit]), `Too many ${key}: the limit is ${limit}.`);
    return items.slice(0, limit).flatMap((item) => tryRead(() => readValue(item, getLine(item))));
  };
  const sources = readList('sources', MAX_RULE_SOURCES, readSource).filter(({ name, line }, index, allSources) => {
    const isFirst = allSources.findIndex((otherSource) => otherSource.name === name) === index;
    if (!isFirst) reportProblem(line, `Another source is already named "${name}".`);
    return isFirst;
  });
  const folders = readList('folders', MAX_RULE_FOLDERS, (node, line) => ({ path: readFolder(node), line }));
  const compilePaths = createLimitedGlobCompiler();
  const exceptions = readList('exceptions', MAX_RULE_EXCEPTIONS, (node, line) =>
    readException(node, line, compilePaths),
  );
  const [indexLines = EMPTY_RULES_CONFIG.indexLines] = tryRead(() => readIndexLines(fields?.get('index')));
  return { config: { sources, folders, exceptions, indexLines }, problems };
}

export function requireSource({ sources }: RulesConfig, name: string): RuleSource {
  const source = sources.find((candidate) => candidate.name === name.toLowerCase());
  if (source !== undefined) return source;
  const followedNames = sources.map((candidate) => candidate.name).join(', ') || 'none';
  throw new HubError('bad_data', `This project doesn't follow "${toSingleLine(name)}". Its sources: ${followedNames}.`);
}
