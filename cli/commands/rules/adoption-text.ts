/**
 * Formats the output of `ctx rules adoption`, which shows the projects that follow each source of rules, and the rules
 * that they have turned off. The caller escapes the lines, because the reasons for exceptions are untrusted text.
 */

import { pluralize } from '../../../core/base/units';
import {
  ADOPTION_STATES,
  type AdoptionQuery,
  type Follower,
  type AdoptionState,
  type ReportedException,
  type RuleAdoption,
  type SourceAdoption,
} from '../../../core/model/protocol/adoption-api';
import {
  ADOPTION_LABELS,
  ATTENTION_ORDER,
  describeExceptionScope,
  describeFollowerReport,
  describeFollowerState,
  GIT_SOURCE_NOTE,
} from '../../../core/rules/adoption/adoption-wording';

const NO_SOURCES = 'No project on the hub shares or follows rules yet. To share yours, run "ctx share --rules".';

const compareByState = (a: { readonly state: AdoptionState }, b: { readonly state: AdoptionState }): number =>
  ATTENTION_ORDER.indexOf(a.state) - ATTENTION_ORDER.indexOf(b.state);

function formatCounts(counts: Partial<Record<AdoptionState, number>>): string {
  const parts: string[] = [];
  for (const state of ADOPTION_STATES) {
    const count = counts[state] ?? 0;
    if (count > 0) parts.push(`${count} ${ADOPTION_LABELS[state]}`);
  }
  return parts.length === 0 ? 'no other projects' : parts.join(', ');
}

const formatRuleCounts = ({ counts, partly_off: partlyOffCount }: RuleAdoption): string =>
  formatCounts(counts) + (partlyOffCount === 0 ? '' : ` (off for some paths in ${partlyOffCount})`);

const formatException = (exception: ReportedException): string =>
  `${describeExceptionScope(exception)}: ${exception.reason}`;

/** Formats indented rows, each with a name and any number of lines to its right. */
function formatRows(rows: readonly (readonly [name: string, ...lines: string[]])[]): string[] {
  const width = rows.reduce((maxWidth, [name]) => Math.max(maxWidth, name.length), 0);
  return rows.flatMap(([name, ...lines]) =>
    lines.map((line, index) => `  ${(index === 0 ? name : '').padEnd(width)}  ${line}`),
  );
}

const formatSummary = ({ source, kind, rules, counts }: SourceAdoption): string =>
  `${source} (${kind === 'git' ? 'Git, ' : ''}${pluralize(rules.length, 'rule')}): ${formatCounts(counts)}`;

function formatFollower(follower: Follower): string {
  const reportDetails = describeFollowerReport(follower, follower.reported_at.slice(0, 'YYYY-MM-DD'.length));
  return `${describeFollowerState(follower)} (${reportDetails.join(', ')})`;
}

/** Formats a source's summary, a table of its rules, and a table of the projects that do or don't follow it. */
function formatSource(source: SourceAdoption): string[] {
  const rules = source.rules.map((rule) => [rule.rule, formatRuleCounts(rule)] as const);
  const followers = source.projects.toSorted(compareByState).map((follower) => {
    const exceptions = follower.exceptions.map((exception) => `${exception.rule} is ${formatException(exception)}`);
    return [follower.project, formatFollower(follower), ...exceptions] as const;
  });
  const nonFollowers = source.not_following.map((project) => [project, ADOPTION_LABELS.not_following] as const);
  const ruleLines = formatRows(rules);
  const projectLines = formatRows([...followers, ...nonFollowers]);

  const sections = [[formatSummary(source)]];
  if (ruleLines.length > 0) sections.push(['', 'Rules:', ...ruleLines]);
  if (projectLines.length > 0) sections.push(['', 'Projects:', ...projectLines]);
  return sections.flat();
}

/** Formats the state of one rule in each project or, if the query has no rule, of each rule in one project. */
function formatStatuses(source: SourceAdoption, query: AdoptionQuery): string[] {
  const rule = source.rules.find((candidate) => candidate.rule === query.rule);
  const follower = source.projects.find(({ project }) => project === query.project);
  if (rule === undefined && follower === undefined) return [`${source.source}: ${ADOPTION_LABELS.not_following}`];

  const heading: string[] = [];
  if (rule !== undefined) {
    const title = rule.title === null ? '' : `: ${rule.title}`;
    heading.push(`${source.source}/${rule.rule}${title}`, formatRuleCounts(rule), '');
  } else if (follower !== undefined) {
    heading.push(`${source.source}: ${formatFollower(follower)}`);
  }

  const rows = (source.statuses ?? []).toSorted(compareByState).map(({ state, exceptions, ...status }) => {
    // A rule that is off needs no label, because the text of its exceptions already says so.
    const label = state === 'off' ? [] : [ADOPTION_LABELS[state]];
    const name = rule === undefined ? status.rule : status.project;
    return [name, ...label, ...exceptions.map(formatException)] as const;
  });
  return [...heading, ...formatRows(rows)];
}

export function formatAdoption(sources: readonly SourceAdoption[], query: AdoptionQuery): string[] {
  if (sources.length === 0) return [NO_SOURCES];
  const footnote = sources.some(({ kind }) => kind === 'git') ? ['', GIT_SOURCE_NOTE] : [];
  if (query.source === undefined && query.project === undefined) {
    return [...sources.map(formatSummary), ...footnote, '', 'For details, run "ctx rules adoption <source>".'];
  }
  const sections = sources.map((source) => (source.statuses ? formatStatuses(source, query) : formatSource(source)));
  return [...sections.flatMap((lines, index) => (index === 0 ? lines : ['', ...lines])), ...footnote];
}
