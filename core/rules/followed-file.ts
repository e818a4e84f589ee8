/**
 * Writes and reads `.context/followed/<source>.md`, the pinned copy of a source's rules. All data is in code fences, so
 * that formatters don't change it and reviewers see every character, including HTML comments.
 */
import { groupBy } from '../base/group-by';
import { tryParseJson } from '../base/try-parse-json';
import { escapeInvisible, escapeLine } from '../entry/untrusted-text';
import type { RuleSource } from './config';
import { findConflictMarkerLine, normalizeNewlines } from './decode';
import { formatRuleFile, toRuleDefinition } from './format-rule';
import { formatGlobs, measureBacktickRun, toCodeSpan } from './inline-markdown';
import { MAX_RULES, MAX_TOTAL_RULE_SIZE } from './limits';
import { FOLLOWED_RULES_DIR, type Rule, type RuleProblem } from './model';
import { parseRuleFile } from './rule-file';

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

export const getFollowedFile = (source: string): string => `${FOLLOWED_RULES_DIR}/${source}.md`;

export const describeSourceSettings = ({ git, project, ref, folder, only }: Omit<RuleSource, 'line'>): string =>
  escapeLine(JSON.stringify({ git, project, ref, folder, only: only.length === 0 ? undefined : only.toSorted() }));

/** Formats a rule for pinning and comparison. Trailing spaces are removed, because editors would strip them anyway. */
export function formatPinnedRule(rule: Rule): string {
  const lines = escapeInvisible(rule.body).split('\n');
  const body = lines
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/^\n+/, '');
  return formatRuleFile({ ...toRuleDefinition(rule), body }).trimEnd();
}

/**
 * Escapes conflict markers with a backslash. A rule may include conflict markers as an example, and those must not be
 * mistaken for a real conflict.
 */
const escapeMarkers = (text: string): string => text.replaceAll(/^(?=\\*(?:<{7}|={7}|>{7}|\|{7}))/gm, '\\');
const unescapeMarkers = (text: string): string => text.replaceAll(/^\\(?=\\*(?:<{7}|={7}|>{7}|\|{7}))/gm, '');

interface Block {
  readonly info: string;
  readonly text: string;
}

/** Formats a code block. Like Prettier, uses the shortest fence that can safely enclose the text. */
function formatBlock({ info, text }: Block): string {
  const fence = '`'.repeat(Math.max(3, measureBacktickRun(text) + 1));
  return `${fence}${info}\n${text}\n${fence}`;
}

function parseBlocks(text: string): (Block & { readonly line: number })[] {
  const blocks: (Block & { readonly line: number })[] = [];
  let open: { fence: string; info: string; start: number } | undefined;
  const lines = text.split('\n');
  for (const [index, line] of lines.entries()) {
    if (open === undefined) {
      const [, fence, info = ''] = /^(`{3,}|~{3,}) ?(ctx-.*)/.exec(line) ?? [];
      if (fence !== undefined) open = { fence, info: info.trim(), start: index + 1 };
    } else if (line.trimEnd() === open.fence) {
      blocks.push({ info: open.info, text: lines.slice(open.start, index).join('\n'), line: open.start + 1 });
      open = undefined;
    }
  }
  return blocks;
}

const computeChecksum = (header: readonly string[], blocks: readonly Block[], hash: HexHash): string =>
  hash([...header, ...blocks.flatMap(({ info, text }) => [info, text])].join('\n')).slice(0, CHECKSUM_LENGTH);

function getSectionTitle({ scope, globs }: Rule): string {
  if (scope === 'globs') return formatGlobs(globs);
  return scope === 'always' ? 'Every change' : 'On demand';
}

const SCOPE_ORDER = { always: 0, globs: 1, 'on-demand': 2 } as const;

export function formatFollowedFile(source: string, pinned: PinnedSource, hash: HexHash): string {
  const items = pinned.rules
    .map(({ rule, entryId }) => ({
      name: rule.name,
      section: getSectionTitle(rule),
      order: `${SCOPE_ORDER[rule.scope]} ${getSectionTitle(rule)}\n${rule.name}`,
      info: ['ctx-rule', rule.name, ...(entryId === undefined ? [] : [entryId])].join(' '),
      text: escapeMarkers(formatPinnedRule(rule)),
    }))
    .sort((a, b) => (a.order < b.order ? -1 : 1));
  const header = [
    `format: ${FORMAT_VERSION}`,
    `source: ${pinned.settings}`,
    `version: ${pinned.version}`,
    `reviewed: ${pinned.reviewed}`,
  ];
  const checksum = `checksum: ${computeChecksum(header, items, hash)}`;
  const sections = [...groupBy(items, ({ section }) => section)].flatMap(([section, rules]) => [
    `## ${section}`,
    ...rules.flatMap((item) => [`### ${toCodeSpan(`${source}/${item.name}`)}`, formatBlock(item)]),
  ]);
  const parts = [
    `# Rules from ${toCodeSpan(source)}`,
    "Generated by `ctx rules update`. Don't edit this file. Exceptions are listed in `.context/rules.yml`.",
    formatBlock({ info: 'ctx-source', text: [...header, checksum].join('\n') }),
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
export function parseFollowedFile(source: string, content: string, hash: HexHash): ParsedFollowedFile {
  const file = getFollowedFile(source);
  const fail = (line: number, message: string): ParsedFollowedFile => ({
    pinned: undefined,
    problems: [{ file, line, severity: 'error', message }],
  });
  const repair = `Run "ctx rules update ${source}" to regenerate it.`;
  const text = normalizeNewlines(content);
  const conflictLine = findConflictMarkerLine(text);
  if (conflictLine !== undefined) return fail(conflictLine, `This file has a merge conflict. ${repair}`);

  const [first, ...blocks] = parseBlocks(text);
  const header = first?.info === 'ctx-source' ? first.text.split('\n') : [];
  const read = (key: string): string => header.find((line) => line.startsWith(`${key}: `))?.slice(key.length + 2) ?? '';
  if (Number(read('format')) > Number(FORMAT_VERSION)) {
    return { ...fail(first?.line ?? 1, 'A newer version of ctx wrote this file. Upgrade ctx.'), isNewerFormat: true };
  }
  if (blocks.length > MAX_RULES) return fail(1, `The file has more than ${MAX_RULES} rules.`);
  if (read('checksum') !== computeChecksum(header.slice(0, -1), blocks, hash)) {
    return fail(1, `This generated file was edited or is incomplete. ${repair}`);
  }

  const problems: RuleProblem[] = [];
  const rules: PinnedRule[] = [];
  let totalSize = 0;
  for (const { info, text: ruleText, line } of blocks) {
    const [, name = '', entryId] = info.split(' ');
    const parsed = parseRuleFile(unescapeMarkers(ruleText), { file, name, source, line });
    totalSize += parsed.compiledSize;
    if (totalSize > MAX_TOTAL_RULE_SIZE) return fail(line, 'The patterns and globs in this file are too large.');
    // Drop warnings, because only the source's maintainers can fix them.
    problems.push(...parsed.problems.filter(({ severity }) => severity === 'error'));
    if (parsed.rule !== undefined) rules.push({ rule: parsed.rule, entryId });
  }
  const pinned = { settings: read('source'), version: read('version'), reviewed: read('reviewed') === 'true', rules };
  return { pinned, problems };
}

/**
 * Whether the pinned file came from the given source's project or repository, regardless of which rules were selected
 * when it was pinned.
 */
export function isPinnedFrom({ settings }: PinnedSource, { git, project }: Omit<RuleSource, 'line'>): boolean {
  const pinned = (tryParseJson(settings) ?? {}) as { readonly git?: unknown; readonly project?: unknown };
  return pinned.git === git && pinned.project === project;
}
