/**
 * Writes and reads `.context/followed/<source>.md`, the pinned copy of a source's rules. All data is in code fences, so
 * that formatters don't change it and reviewers see every character, including HTML comments.
 *
 * The file starts with a `ctx-source` block, which has the source's version and a checksum. Each rule follows in a
 * `ctx-rule <name>` block, written as a rule file.
 */

import { splitFence } from '../../base/code-fence';
import { normalizeNewlines } from '../../base/decode';
import { tryParseJson } from '../../base/try-parse-json';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { escapeInvisible, escapeLine } from '../../model/entry/untrusted-text';
import { isSettingsBlock, applySettingsBlock } from '../../stored-forms/rule-settings-block';
import { formatGlobs, measureBacktickRun, toCodeSpan } from '../base/inline-markdown';
import { MAX_RULES, MAX_TOTAL_RULE_SIZE } from '../base/limits';
import type { RuleSource } from './config';
import { formatRuleFile, type RuleDefinition, toRuleDefinition } from './format-rule';
import { FOLLOWED_RULES_DIR, type Rule, type RuleProblem } from './model';
import { type ParsedRuleFile, parseRuleFile, type RuleLocation } from './rule-file';

const FORMAT_VERSION = '1';
const CHECKSUM_LENGTH = 16;

export interface PinnedRule {
  readonly rule: Rule;
  /** The entry ID of this version, if the source is a project on the hub. */
  readonly entryId: string | undefined;
}

export interface PinnedSource {
  /** The `rules.yml` settings that were used to fetch the rules; see {@link describeSourceSettings}. */
  readonly settings: string;
  /** A commit hash, or a position in the hub's log. */
  readonly version: string;
  /** False if the rules were shared from users' working copies instead of being published with a repository token. */
  readonly reviewed: boolean;
  readonly rules: readonly PinnedRule[];
}

type HexHash = (text: string) => string;

export const getFollowedFile = (sourceName: string): string => `${FOLLOWED_RULES_DIR}/${sourceName}.md`;

export const describeSourceSettings = ({ git, project, ref, folder, only }: Omit<RuleSource, 'line'>): string =>
  escapeLine(JSON.stringify({ git, project, ref, folder, only: only.length === 0 ? undefined : only.toSorted() }));

/**
 * Returns a rule as it is pinned: with invisible characters escaped, and without the trailing spaces that editors
 * strip.
 */
function toPinnedDefinition(rule: Rule): RuleDefinition {
  const lines = escapeInvisible(rule.body).split('\n');
  const body = lines
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/^\n+/, '');
  return { ...toRuleDefinition(rule), body };
}

/** Formats a rule as it is pinned and compared. */
export const formatPinnedRule = (rule: Rule): string =>
  formatRuleFile(toPinnedDefinition(rule), rule.otherSettings).trimEnd();

/**
 * Escapes conflict markers with a backslash. A rule may include conflict markers as an example, and those must not be
 * mistaken for a real conflict.
 */
const escapeConflictMarkers = (text: string): string => text.replaceAll(/^(?=\\*(?:<{7}|={7}|>{7}|\|{7}))/gm, '\\');
const unescapeConflictMarkers = (text: string): string => text.replaceAll(/^\\(?=\\*(?:<{7}|={7}|>{7}|\|{7}))/gm, '');

interface Block {
  readonly info: string;
  readonly text: string;
}

/** Formats a code block. Like Prettier, uses the shortest fence that can safely enclose the text. */
function formatBlock({ info, text }: Block): string {
  const fence = '`'.repeat(Math.max(3, measureBacktickRun(text) + 1));
  return `${fence}${info}\n${text}\n${fence}`;
}

/** Returns the `ctx-…` and `rule-settings` code blocks, each with the number of its first line of text. */
function parseBlocks(text: string): (Block & { readonly line: number })[] {
  const blocks: (Block & { readonly line: number })[] = [];
  let openBlock: { fence: string; info: string; start: number } | undefined;
  const lines = text.split('\n');

  for (const [index, line] of lines.entries()) {
    if (openBlock === undefined) {
      const { fence = '', info: afterFence = '' } = splitFence(line) ?? {};
      const info = /^ ?(?:ctx-|rule-settings ).*/.exec(afterFence)?.[0];
      if (info !== undefined) openBlock = { fence, info: info.trim(), start: index + 1 };
    } else if (line.trimEnd() === openBlock.fence) {
      blocks.push({
        info: openBlock.info,
        text: lines.slice(openBlock.start, index).join('\n'),
        line: openBlock.start + 1,
      });
      openBlock = undefined;
    }
  }

  return blocks;
}

const computeChecksum = (headerLines: readonly string[], blocks: readonly Block[], hash: HexHash): string =>
  hash([...headerLines, ...blocks.flatMap(({ info, text }) => [info, text])].join('\n')).slice(0, CHECKSUM_LENGTH);

function getSectionTitle({ scope, globs }: Rule): string {
  if (scope === 'globs') return formatGlobs(globs);
  return scope === 'always' ? 'Every change' : 'On demand';
}

const toRuleBlock = ({ rule, entryId }: PinnedRule): Block => ({
  info: entryId === undefined ? `ctx-rule ${rule.name}` : `ctx-rule ${rule.name} ${entryId}`,
  text: escapeConflictMarkers(formatPinnedRule(rule)),
});

/** @param settingsText the text of the rule's `rule-settings` block, if the file has one */
function parsePinnedRule(text: string, settingsText: string | undefined, location: RuleLocation): ParsedRuleFile {
  const parse = (ruleText: string): ParsedRuleFile => {
    const parsedRule = parseRuleFile(ruleText, location);
    // Drop warnings, because only the source's maintainers can fix them.
    return { ...parsedRule, problems: parsedRule.problems.filter(({ severity }) => severity === 'error') };
  };
  if (settingsText === undefined) return parse(text);
  const fullResult = parse(applySettingsBlock(text, settingsText));
  if (fullResult.rule !== undefined) return fullResult;

  // A setting that was pinned unread may be invalid. The `ctx-rule` block alone never applies too much of the rule.
  const partialResult = parse(text);
  const message = `Some checks of "${location.name}" are skipped, because they can't be read. Run "ctx rules update".`;
  return {
    rule: partialResult.rule,
    problems: [
      ...partialResult.problems,
      { file: location.file, line: location.line ?? 1, severity: 'warning', message },
    ],
    compiledSize: fullResult.compiledSize + partialResult.compiledSize,
  };
}

const SCOPE_ORDER = { always: 0, globs: 1, 'on-demand': 2 } as const;

export function formatFollowedFile(sourceName: string, pinnedSource: PinnedSource, hash: HexHash): string {
  const formattedRules = pinnedSource.rules
    .map(({ rule, entryId }) => ({
      name: rule.name,
      section: getSectionTitle(rule),
      sortKey: `${SCOPE_ORDER[rule.scope]} ${getSectionTitle(rule)}\n${rule.name}`,
      block: toRuleBlock({ rule, entryId }),
    }))
    .sort((a, b) => (a.sortKey < b.sortKey ? -1 : 1));

  const blocks = formattedRules.map(({ block }) => block);
  const headerLines = [
    `format: ${FORMAT_VERSION}`,
    `source: ${pinnedSource.settings}`,
    `version: ${pinnedSource.version}`,
    `reviewed: ${pinnedSource.reviewed}`,
  ];
  const checksumLine = `checksum: ${computeChecksum(headerLines, blocks, hash)}`;

  const sections = [...Map.groupBy(formattedRules, ({ section }) => section)].flatMap(([section, rules]) => [
    `## ${section}`,
    ...rules.flatMap((formattedRule) => [
      `### ${toCodeSpan(`${sourceName}/${formattedRule.name}`)}`,
      formatBlock(formattedRule.block),
    ]),
  ]);
  const parts = [
    `# Rules from ${toCodeSpan(sourceName)}`,
    "Generated by `ctx rules update`. Don't edit this file. Exceptions are listed in `.context/rules.yml`.",
    formatBlock({ info: 'ctx-source', text: [...headerLines, checksumLine].join('\n') }),
    ...sections,
  ];
  return `${parts.join('\n\n')}\n`;
}

export interface ParsedFollowedFile {
  /** Undefined if the file as a whole can't be trusted. */
  readonly pinned: PinnedSource | undefined;
  readonly problems: readonly RuleProblem[];
  /** Set if a newer version of ctx wrote the file, in which case this version must not replace it. */
  readonly isNewerFormat?: true;
}

/**
 * Parses a pinned file and never throws. A missing or modified rule is reported as an error, because otherwise the rule
 * would silently stop applying.
 */
export function parseFollowedFile(sourceName: string, content: string, hash: HexHash): ParsedFollowedFile {
  const file = getFollowedFile(sourceName);
  const createFailure = (line: number, message: string): ParsedFollowedFile => ({
    pinned: undefined,
    problems: [{ file, line, severity: 'error', message }],
  });
  const repairAdvice = `Run "ctx rules update ${sourceName}" to regenerate it.`;
  const text = normalizeNewlines(content);
  const conflictLine = findConflictMarkerLine(text);
  if (conflictLine !== undefined) return createFailure(conflictLine, `This file has a merge conflict. ${repairAdvice}`);

  const [headerBlock, ...allBlocks] = parseBlocks(text);
  const ruleBlocks = allBlocks.filter((block) => !isSettingsBlock(block));
  const headerLines = headerBlock?.info === 'ctx-source' ? headerBlock.text.split('\n') : [];
  const readHeaderField = (key: string): string =>
    headerLines.find((line) => line.startsWith(`${key}: `))?.slice(key.length + 2) ?? '';
  if (Number(readHeaderField('format')) > Number(FORMAT_VERSION)) {
    return {
      ...createFailure(headerBlock?.line ?? 1, 'A newer version of ctx wrote this file. Upgrade ctx.'),
      isNewerFormat: true,
    };
  }
  if (ruleBlocks.length > MAX_RULES) return createFailure(1, `The file has more than ${MAX_RULES} rules.`);
  const settingsBlocks = allBlocks.filter(isSettingsBlock);
  const settingsChecksum = settingsBlocks.length === 0 ? '' : computeChecksum([], settingsBlocks, hash);
  if (
    readHeaderField('checksum') !== computeChecksum(headerLines.slice(0, -1), ruleBlocks, hash) ||
    readHeaderField('settings') !== settingsChecksum
  ) {
    return createFailure(1, `This generated file was edited or is incomplete. ${repairAdvice}`);
  }

  const problems: RuleProblem[] = [];
  const rules: PinnedRule[] = [];
  const settingsByRule = new Map(settingsBlocks.map((block) => [block.info.split(' ')[1], block.text]));
  let totalSize = 0;
  for (const { info, text: ruleText, line } of ruleBlocks) {
    const [, name = '', entryId] = info.split(' ');
    const parsedRule = parsePinnedRule(unescapeConflictMarkers(ruleText), settingsByRule.get(name), {
      file,
      name,
      source: sourceName,
      line,
    });
    totalSize += parsedRule.compiledSize;
    if (totalSize > MAX_TOTAL_RULE_SIZE)
      return createFailure(line, 'The patterns and globs in this file are too large.');
    problems.push(...parsedRule.problems);
    if (parsedRule.rule !== undefined) rules.push({ rule: parsedRule.rule, entryId });
  }
  const pinnedSource = {
    settings: readHeaderField('source'),
    version: readHeaderField('version'),
    reviewed: readHeaderField('reviewed') === 'true',
    rules,
  };
  return { pinned: pinnedSource, problems };
}

/** Returns what `ctx rules update` would write for the same rules, or undefined if the file has a problem. */
export function reformatFollowedFile(sourceName: string, content: string, hash: HexHash): string | undefined {
  const { pinned, problems } = parseFollowedFile(sourceName, content, hash);
  return pinned === undefined || problems.length > 0 ? undefined : formatFollowedFile(sourceName, pinned, hash);
}

/**
 * Whether the pinned file came from the given source's project or repository, regardless of which rules were selected
 * when it was pinned.
 */
export function isPinnedFrom({ settings }: PinnedSource, { git, project }: Omit<RuleSource, 'line'>): boolean {
  const pinnedSettings = (tryParseJson(settings) ?? {}) as { readonly git?: unknown; readonly project?: unknown };
  return pinnedSettings.git === git && pinnedSettings.project === project;
}
