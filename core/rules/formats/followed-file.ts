/**
 * Writes and reads `.context/followed/<source>.md`, the pinned copy of a source's rules. All data is in code fences, so
 * that formatters don't change it and reviewers see every character, including HTML comments.
 *
 * The file starts with a `ctx-source` block, which has the source's version and a checksum. Each rule follows in a
 * `ctx-rule <name>` block, written as a rule file.
 */

import { splitFence } from '../../base/code-fence';
import { findConflictMarkerLine, normalizeNewlines } from '../../base/decode';
import { groupBy } from '../../base/group-by';
import { tryParseJson } from '../../base/try-parse-json';
import { formatFrontMatter, splitFrontMatter } from '../../model/context-files/front-matter';
import { escapeInvisible, escapeLine } from '../../model/entry/untrusted-text';
import { formatGlobs, measureBacktickRun, toCodeSpan } from '../base/inline-markdown';
import { MAX_RULES, MAX_TOTAL_RULE_SIZE } from '../base/limits';
import { isExtendedKind } from '../checks/check-kinds';
import type { RuleSource } from './config';
import {
  formatRuleFile,
  formatRuleSettings,
  type RuleDefinition,
  selectLegacyChecks,
  toRuleDefinition,
} from './format-rule';
import { FOLLOWED_RULES_DIR, type Rule, type RuleProblem } from './model';
import { type ParsedRuleFile, parseRuleFile, type RuleLocation } from './rule-file';

const FORMAT_VERSION = '1';
const CHECKSUM_LENGTH = 16;
/**
 * Names the block with all of a rule's settings. A rule gets one if ctx 0.2.0 can't read some of them. That version
 * sees only the `ctx-rule` block, which leaves those settings out, so it still lists the rule and never applies too
 * much of it.
 */
const SETTINGS_BLOCK = 'rule-settings';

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

/** Formats a rule for comparison. */
export const formatPinnedRule = (rule: Rule): string => formatRuleFile(toPinnedDefinition(rule), rule).trimEnd();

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

/**
 * Formats all of a rule's settings. Checks that ctx 0.3.0 skips are kept as their author wrote them, because that
 * version compares them as plain data. It would otherwise see a change in every update, and pin the rule again without
 * its severity.
 */
function formatSettingsBlock(rule: Rule, definition: RuleDefinition): string {
  const standardText = formatRuleSettings(definition, rule).join('\n');
  if (rule.writtenSettings === undefined) return standardText;
  const checks = definition.checks.filter(({ kind }) => !isExtendedKind(kind));
  const writtenText = formatRuleSettings({ ...definition, checks }, { otherSettings: rule.writtenSettings }).join('\n');
  // Plain data can't express everything that a rule file accepts, such as a glob without its quotes.
  const { rule: copy } = parseRuleFile(`${formatFrontMatter([writtenText])}# Title`, { file: 'rule.md', name: 'rule' });
  const parsesToSameSettings = copy && formatRuleSettings(toRuleDefinition(copy), copy).join('\n') === standardText;
  return parsesToSameSettings === true ? writtenText : standardText;
}

/** Returns a rule's `ctx-rule` block, followed by a {@link SETTINGS_BLOCK} if the rule needs one. */
function toRuleBlocks({ rule, entryId }: PinnedRule): Block[] {
  const definition = toPinnedDefinition(rule);
  const legacyChecks = selectLegacyChecks(definition.checks);
  const block = {
    info: entryId === undefined ? `ctx-rule ${rule.name}` : `ctx-rule ${rule.name} ${entryId}`,
    text: escapeConflictMarkers(formatRuleFile({ ...definition, checks: legacyChecks }).trimEnd()),
  };
  if (legacyChecks.length === definition.checks.length && rule.otherSettings.length === 0) return [block];
  return [block, { info: `${SETTINGS_BLOCK} ${rule.name}`, text: formatSettingsBlock(rule, definition) }];
}

const isSettingsBlock = ({ info }: Block): boolean => info.startsWith(`${SETTINGS_BLOCK} `);

/** ctx 0.2.0 doesn't see the settings blocks, so they have a checksum of their own. It is empty if there are none. */
const computeSettingsChecksum = (blocks: readonly Block[], hash: HexHash): string =>
  blocks.some(isSettingsBlock) ? computeChecksum([], blocks.filter(isSettingsBlock), hash) : '';

/** @param settingsText the text of the rule's settings block, which replaces its front matter */
function parsePinnedRule(text: string, settingsText: string | undefined, location: RuleLocation): ParsedRuleFile {
  const parseWithoutWarnings = (ruleText: string): ParsedRuleFile => {
    const parsedRule = parseRuleFile(ruleText, location);
    // Drop warnings, because only the source's maintainers can fix them.
    return { ...parsedRule, problems: parsedRule.problems.filter(({ severity }) => severity === 'error') };
  };

  if (settingsText === undefined) return parseWithoutWarnings(text);
  const fullResult = parseWithoutWarnings(formatFrontMatter([settingsText]) + (splitFrontMatter(text)?.body ?? text));
  if (fullResult.rule !== undefined) return fullResult;

  // The checksum is valid, so a newer version wrote these settings.
  const legacyResult = parseWithoutWarnings(text);
  const message = `Some checks of "${location.name}" are skipped, because they need a newer version of ctx. Upgrade ctx.`;
  return {
    rule: legacyResult.rule,
    problems: [
      ...legacyResult.problems,
      { file: location.file, line: location.line ?? 1, severity: 'warning', message },
    ],
    compiledSize: fullResult.compiledSize + legacyResult.compiledSize,
  };
}

const SCOPE_ORDER = { always: 0, globs: 1, 'on-demand': 2 } as const;

export function formatFollowedFile(sourceName: string, pinnedSource: PinnedSource, hash: HexHash): string {
  const formattedRules = pinnedSource.rules
    .map(({ rule, entryId }) => ({
      name: rule.name,
      section: getSectionTitle(rule),
      sortKey: `${SCOPE_ORDER[rule.scope]} ${getSectionTitle(rule)}\n${rule.name}`,
      blocks: toRuleBlocks({ rule, entryId }),
    }))
    .sort((a, b) => (a.sortKey < b.sortKey ? -1 : 1));

  const blocks = formattedRules.flatMap((formattedRule) => formattedRule.blocks);
  const settingsChecksum = computeSettingsChecksum(blocks, hash);
  const headerLines = [
    `format: ${FORMAT_VERSION}`,
    `source: ${pinnedSource.settings}`,
    `version: ${pinnedSource.version}`,
    `reviewed: ${pinnedSource.reviewed}`,
  ];
  if (settingsChecksum !== '') headerLines.push(`settings: ${settingsChecksum}`);
  const ruleBlocks = blocks.filter((block) => !isSettingsBlock(block));
  const checksumLine = `checksum: ${computeChecksum(headerLines, ruleBlocks, hash)}`;

  const sections = [...groupBy(formattedRules, ({ section }) => section)].flatMap(([section, rules]) => [
    `## ${section}`,
    ...rules.flatMap((formattedRule) => [
      `### ${toCodeSpan(`${sourceName}/${formattedRule.name}`)}`,
      ...formattedRule.blocks.map(formatBlock),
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
  if (
    readHeaderField('checksum') !== computeChecksum(headerLines.slice(0, -1), ruleBlocks, hash) ||
    readHeaderField('settings') !== computeSettingsChecksum(allBlocks, hash)
  ) {
    return createFailure(1, `This generated file was edited or is incomplete. ${repairAdvice}`);
  }

  const problems: RuleProblem[] = [];
  const rules: PinnedRule[] = [];
  const settingsByRule = new Map(
    allBlocks.filter(isSettingsBlock).map((block) => [block.info.split(' ')[1], block.text]),
  );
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

/**
 * Whether the pinned file came from the given source's project or repository, regardless of which rules were selected
 * when it was pinned.
 */
export function isPinnedFrom({ settings }: PinnedSource, { git, project }: Omit<RuleSource, 'line'>): boolean {
  const pinnedSettings = (tryParseJson(settings) ?? {}) as { readonly git?: unknown; readonly project?: unknown };
  return pinnedSettings.git === git && pinnedSettings.project === project;
}
