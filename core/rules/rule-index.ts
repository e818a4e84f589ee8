/**
 * Builds the rule index in `AGENTS.md`. The index lists the rules that apply to every change, and tells agents where to
 * find the remaining rules. Paths start with `./`, because agents may run that form of `ctx rules` without approval.
 */

import { getFolderPrefix } from '../base/parent-folder';
import { pluralize } from '../base/units';
import { type AgentBlock, formatAgentBlock, RULE_INDEX_MARKER } from './base/agent-block';
import { formatGlobs, toCodeSpan, toInlineText } from './base/inline-markdown';
import { type Rule, RULES_CONFIG_FILE } from './formats/model';
import { findRuleException, type RuleSet } from './rule-set';

/** The maximum number of items listed on one line. The `index.lines` setting limits the number of lines. */
const MAX_LISTED_ITEMS = 4;
const MAX_ON_DEMAND_NAMES = 12;
const MAX_GLOBS_LENGTH = 200;
const MAX_SHARED_LINE_LENGTH = 400;

/** Whether agents load the rule automatically, in which case the index only points to it. */
const isLoadedByAgents = ({ file }: Rule): boolean =>
  /(?:^|\/)(?:\.cursor\/rules|\.claude\/rules|\.github\/instructions)\//.test(file);

function formatShortList(items: readonly string[], limit = MAX_LISTED_ITEMS): string {
  const overflowNote = items.length > limit ? ` and ${items.length - limit} more` : '';
  return items.slice(0, limit).map(toCodeSpan).join(', ') + overflowNote;
}

/**
 * Formats text such as "3 rules in `.context/followed/platform.md`". If the rules are spread across many files, the
 * text lists folders instead of files.
 */
function formatLocations(rules: readonly Rule[]): string {
  const files = [...new Set(rules.map(({ file }) => file))];
  const folders = [...new Set(files.map((file) => getFolderPrefix(file) || './'))];
  return `${pluralize(rules.length, 'rule')} in ${formatShortList(files.length > MAX_LISTED_ITEMS ? folders : files)}`;
}

/** Lists the titles of the rules for every change. If some aren't listed, the last item says where to read them. */
function formatAlwaysItems(rules: readonly Rule[], maxItems: number): string[] {
  const quotableRules = rules.filter((rule) => !isLoadedByAgents(rule));
  const quotedRules = new Set(quotableRules.slice(0, rules.length <= maxItems ? maxItems : maxItems - 1));
  const remainingRules = rules.filter((rule) => !quotedRules.has(rule));

  const items = [...quotedRules].map(({ title, body, file }) => {
    const details = body === '' ? '' : ` (details in ${toCodeSpan(file)})`;
    return `- ${toInlineText(title)}${details}`;
  });
  if (remainingRules.length > 0) items.push(`- Read the rules for every change: ${formatLocations(remainingRules)}`);
  return items;
}

/** Lists where the rules for each set of globs are. The sets that don't fit share the last item. */
function formatGlobItems(groups: readonly (readonly [string, readonly Rule[]])[], maxItems: number): string[] {
  const shortGroups = groups.filter(([globs]) => globs.length <= MAX_GLOBS_LENGTH);
  const listedGroups = new Set(shortGroups.slice(0, groups.length <= maxItems ? maxItems : maxItems - 1));
  const unlistedGroups = groups.filter((group) => !listedGroups.has(group));
  const remainingRules = unlistedGroups.flatMap(([, rules]) => rules);
  const items = [...listedGroups].map(([globs, rules]) => `- ${globs}: ${formatLocations(rules)}`);
  if (remainingRules.length === 0) return items;

  // Agents skip a rule unless they see its glob, so name the remaining globs on one line if they fit.
  const unlistedGlobs = unlistedGroups.map(([globs]) => globs).join('; ');
  const locations = formatLocations(remainingRules);
  if (unlistedGlobs.length <= MAX_SHARED_LINE_LENGTH) return [...items, `- ${unlistedGlobs}: ${locations}`];

  const subject = listedGroups.size === 0 ? 'Any file' : 'Any other file';
  return [...items, `- ${subject}: run \`ctx rules ./<path>\`, or check the globs of ${locations}`];
}

/** Builds a note about the rules that aren't tied to files. Their names tell an agent which ones are worth reading. */
function formatOnDemandNote(rules: readonly Rule[]): string[] {
  if (rules.length === 0) return [];
  const nameList = formatShortList(
    rules.map(({ name }) => name),
    MAX_ON_DEMAND_NAMES,
  );
  return [`Read when relevant to your task: ${nameList} (${formatLocations(rules)}).`, ''];
}

/**
 * Builds a note listing the rules that this project has turned off or replaced. The note is needed because those rules
 * still appear in the files that the index points to.
 */
function formatExceptionNote(ruleSet: RuleSet): string[] {
  const ruleIds = [...new Set([...ruleSet.exceptions.keys(), ...ruleSet.shadowed.map(({ rule }) => rule.id)])];
  if (ruleIds.length === 0) return [];
  const lookupHint = `see \`ctx rules ./<path>\` or ${toCodeSpan(RULES_CONFIG_FILE)}`;
  return [`Turned off or replaced for some or all files (${lookupHint}): ${formatShortList(ruleIds)}.`, ''];
}

/**
 * @param instructions the block's other lines, which count toward `maxLines`
 * @returns the lines of the index, or an empty array if no rule applies
 */
export function buildRuleIndex(ruleSet: RuleSet, maxLines: number, instructions: readonly string[]): string[] {
  const activeRules = ruleSet.rules.filter((rule) => findRuleException(ruleSet, rule) === undefined);
  if (activeRules.length === 0) return [];

  const alwaysRules = activeRules.filter(({ scope }) => scope === 'always');
  const globRules = activeRules.filter(({ scope }) => scope === 'globs');
  // If there isn't room for every group, list the groups with the most rules.
  const groups = [...Map.groupBy(globRules, ({ globs }) => formatGlobs(globs))].sort(
    ([a, rulesA], [b, rulesB]) => rulesB.length - rulesA.length || (a < b ? -1 : 1),
  );

  const formatSection = (heading: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [heading, '', ...items, ''];
  const renderIndex = (maxAlwaysItems: number, maxGlobItems: number): string[] => [
    RULE_INDEX_MARKER,
    '',
    ...formatSection('For every change:', formatAlwaysItems(alwaysRules, maxAlwaysItems)),
    ...formatSection(
      'Before you create or edit one of these files, read its rules (search for the glob, or run `ctx rules ./<path>`):',
      formatGlobItems(groups, maxGlobItems),
    ),
    ...formatOnDemandNote(activeRules.filter(({ scope }) => scope === 'on-demand')),
    ...formatExceptionNote(ruleSet),
  ];

  // Measure the smallest index, with one item in each section. If even that doesn't fit, write a single sentence.
  const spareLineCount = maxLines - formatAgentBlock(instructions, renderIndex(1, 1)).length;
  if (spareLineCount < 0) {
    const summary = `Before you create or edit a file, run \`ctx rules ./<path>\` or read the ${formatLocations(activeRules)}.`;
    return [RULE_INDEX_MARKER, summary];
  }

  // Each section gets half of the spare lines, plus any lines that the other section doesn't need.
  const alwaysItemCount = formatAlwaysItems(alwaysRules, Infinity).length;
  const maxExtraGlobLines = Math.max(Math.ceil(spareLineCount / 2), spareLineCount - Math.max(0, alwaysItemCount - 1));
  const extraGlobLineCount = Math.min(Math.max(0, groups.length - 1), maxExtraGlobLines);
  return renderIndex(1 + spareLineCount - extraGlobLineCount, 1 + extraGlobLineCount);
}

/**
 * Normalizes the index for comparison. Formatters rewrap lines and change escapes and emphasis marks, and those changes
 * shouldn't make an index count as stale.
 */
const toComparableText = (lines: readonly string[]): string =>
  lines
    .join('')
    .replaceAll(/[\s\\]/g, '')
    .replaceAll('*', '_');

export const hasRuleIndex = (block: AgentBlock | undefined, indexLines: readonly string[]): boolean =>
  toComparableText(block?.index ?? []) === toComparableText(indexLines);
