/**
 * Compares each source's rules with the adoption entries of its followers, for `ctx rules adoption` and the web UI.
 * Callers pass only entries that the user may read, so the report can't mention or count any other project.
 *
 * A "source" is a project or Git repository whose rules others follow. Each follower "pins" one version of those rules,
 * and shares an adoption entry that says what it has pinned.
 */

import { compareStrings } from '../../model/context-files/fields';
import { getAdoptionKey } from '../../model/entry/adoption-id';
import { getTitle, type StoredEntry } from '../../model/entry/entry';
import { groupRuleVersions } from '../../model/entry/rule-id';
import { toPlainTitle } from '../../model/entry/untrusted-text';
import type {
  AdoptionQuery,
  AdoptionReport,
  AdoptionState,
  Follower,
  ReportedException,
  RuleStatus,
  SourceAdoption,
} from '../../model/protocol/adoption-api';
import { isReviewedVersion, resolveHubRules } from '../following/hub-rules';
import { isRuleName } from '../formats/model';
import { parseRuleEntry } from '../formats/rule-entry';
import type { Adoption } from './adoption-entry';

export type AdoptionVersion = Pick<StoredEntry, 'id' | 'supersedes' | 'origin' | 'client' | 'sequence' | 'received_at'>;

interface ReportedAdoption {
  readonly entry: AdoptionVersion;
  readonly adoption: Adoption;
}

export interface AdoptionInput {
  /** The projects that have shared any entry. */
  readonly projects: ReadonlySet<string>;
  /** The versions of all rules, oldest first. */
  readonly ruleVersions: readonly StoredEntry[];
  /** The versions that {@link selectAdoptionVersions} chose. */
  readonly adoptions: readonly ReportedAdoption[];
  /** The date as `YYYY-MM-DD`, for leaving out expired exceptions. */
  readonly today: string;
}

/**
 * Selects the version in effect for each project and source: the newest one. Once a project's repository token has
 * reported, only its versions apply, because a working copy could report the same source under another key.
 * @param versions oldest first
 */
export function selectAdoptionVersions<V extends AdoptionVersion>(versions: readonly V[]): V[] {
  const reviewedProjects = new Set(versions.filter(isReviewedVersion).map(({ origin }) => origin));
  const eligibleVersions = versions.filter(
    (version) => isReviewedVersion(version) || !reviewedProjects.has(version.origin),
  );
  const chains = Map.groupBy(eligibleVersions, (version) => `${version.origin}/${getAdoptionKey(version) ?? ''}`);
  return [...chains.values()].flatMap((chain) => chain.slice(-1));
}

interface SourceRule {
  readonly name: string;
  readonly title: string | null;
  readonly sequence: number | null;
  readonly file: string;
}

interface Source {
  readonly name: string;
  readonly kind: Adoption['kind'];
  readonly rules: readonly SourceRule[];
  /** Maps each value that a follower may have pinned to its rule, and to the state that the value implies. */
  readonly pins: ReadonlyMap<string, { readonly rule: string; readonly state: AdoptionState }>;
  readonly followers: readonly ReportedAdoption[];
}

/** Returns the text that `ctx rules update` compares. It ignores the rule's file path and trailing spaces. */
const toComparableText = ({ content }: StoredEntry): string | undefined =>
  parseRuleEntry(content)
    ?.text.split('\n')
    .map((line) => line.trimEnd())
    .join('\n');

/** Reads a project's current rules, and works out for each version whether a follower that pinned it is up to date. */
function readHubSource(project: string, versions: readonly StoredEntry[]): Omit<Source, 'followers'> {
  const chains = groupRuleVersions(versions);
  const rules = new Map<string, SourceRule>();
  const pins = new Map<string, { rule: string; state: AdoptionState }>();
  const hubRules = resolveHubRules({ versions, flags: {} }, versions.some(isReviewedVersion));
  for (const [ruleId, { currentVersion }] of hubRules) {
    const { name = '', file = '' } = (currentVersion && parseRuleEntry(currentVersion.content)) ?? {};
    if (currentVersion === undefined || !isRuleName(name) || rules.has(name)) continue;
    rules.set(name, {
      name,
      file,
      title: toPlainTitle(getTitle(currentVersion.content)),
      sequence: currentVersion.sequence,
    });

    const currentText = toComparableText(currentVersion);
    for (const version of chains.get(ruleId) ?? []) {
      pins.set(version.id, { rule: name, state: toComparableText(version) === currentText ? 'current' : 'behind' });
    }
    // A pinned version may have been retracted, but its ID still identifies the rule.
    pins.set(`${ruleId}:`, { rule: name, state: 'behind' });
  }
  return { name: project, kind: 'hub', rules: [...rules.values()], pins };
}

/** The hub has no copy of a Git source, so its rules are the ones that any follower has pinned. */
function readGitSource(address: string, followers: readonly ReportedAdoption[]): Source {
  const names = [...new Set(followers.flatMap(({ adoption }) => adoption.rules))].filter(isRuleName);
  return {
    name: address,
    kind: 'git',
    rules: names.map((name) => ({ name, file: '', title: null, sequence: null })),
    pins: new Map(names.map((name) => [name, { rule: name, state: 'pinned' }])),
    followers,
  };
}

/** Lists the sources. A followed project is left out if the user can't read any of its rules. */
function listSources({ ruleVersions, adoptions }: AdoptionInput, selectedName: string | undefined): Source[] {
  const isSelected = (name: string): boolean => selectedName === undefined || name === selectedName;
  const groupFollowers = (kind: Adoption['kind']) =>
    Map.groupBy(
      adoptions.filter(({ adoption }) => adoption.kind === kind && isSelected(adoption.source)),
      ({ adoption }) => adoption.source,
    );
  const hubFollowers = groupFollowers('hub');
  const hubSources = [...Map.groupBy(ruleVersions, ({ origin }) => origin)]
    .filter(([project]) => isSelected(project))
    .map(([project, versions]) => ({
      ...readHubSource(project, versions),
      followers: hubFollowers.get(project) ?? [],
    }));
  const gitSources = [...groupFollowers('git')].map(([address, followers]) => readGitSource(address, followers));
  return [...hubSources, ...gitSources].filter(({ rules, followers }) => rules.length + followers.length > 0);
}

/** If a project follows a source under several names, the first of these states that applies to a rule wins. */
const STATE_PRECEDENCE: readonly AdoptionState[] = ['behind', 'current', 'pinned', 'off'];

interface Comparison {
  /** The state of each rule that the project follows. */
  readonly states: ReadonlyMap<string, AdoptionState>;
  readonly outdatedCount: number;
  readonly exceptions: readonly ReportedException[];
}

/**
 * Compares one follower's report with the source. It takes each pinned rule's state, then marks the rules that an
 * update would add or remove, and finally marks the rules that an exception turns off for the whole project.
 */
function compareAdoption({ kind, rules, pins }: Source, adoption: Adoption, today: string): Comparison {
  const states = new Map<string, AdoptionState>();
  let outdatedCount = 0;
  for (const pinnedId of adoption.rules) {
    // If the version is unknown, look up its rule instead: `rule:api-key:<hash>` becomes `rule:api-key:`.
    const pin = pins.get(pinnedId) ?? pins.get(`${pinnedId.split(':', 2).join(':')}:`);
    if (pin !== undefined) states.set(pin.rule, pin.state);
    else if (kind === 'hub') outdatedCount++;
  }

  const selectedNames = new Set(adoption.only);
  const folderPrefix = (adoption.folder ?? '.') === '.' ? '' : `${adoption.folder ?? ''}/`;
  for (const { name, file } of kind === 'hub' ? rules : []) {
    const isSelected = (selectedNames.size === 0 || selectedNames.has(name)) && file.startsWith(folderPrefix);
    // An update would add a selected rule that isn't pinned, and remove a pinned rule that isn't selected.
    if (isSelected !== states.has(name)) states.set(name, 'behind');
    if (states.get(name) === 'behind') outdatedCount++;
  }

  const exceptions = adoption.exceptions.filter(({ rule, until }) => states.has(rule) && (until ?? today) >= today);
  for (const { rule, paths } of exceptions) if (paths.length === 0) states.set(rule, 'off');
  return { states, outdatedCount, exceptions };
}

function mergeComparisons(a: Comparison, b: Comparison): Comparison {
  const states = new Map(a.states);
  for (const [rule, state] of b.states) {
    if (STATE_PRECEDENCE.indexOf(state) <= STATE_PRECEDENCE.indexOf(states.get(rule) ?? state)) states.set(rule, state);
  }
  return { states, outdatedCount: a.outdatedCount + b.outdatedCount, exceptions: [...a.exceptions, ...b.exceptions] };
}

function compareFollowers(source: Source, today: string): Map<string, Comparison & { readonly follower: Follower }> {
  const reportsByProject = Map.groupBy(source.followers, ({ entry }) => entry.origin);
  const comparisons = [...reportsByProject].map(([project, reports]) => {
    const comparison = reports.map(({ adoption }) => compareAdoption(source, adoption, today)).reduce(mergeComparisons);
    const { states, outdatedCount, exceptions } = comparison;
    const { entry, adoption } = reports.reduce((a, b) => (a.entry.sequence > b.entry.sequence ? a : b));

    const hubState = outdatedCount > 0 ? 'behind' : 'current';
    const follower: Follower = {
      project,
      state: source.kind === 'git' ? 'pinned' : hubState,
      version: adoption.version,
      outdated: outdatedCount,
      followed_rules: states.size,
      source_rules: source.rules.length,
      reviewed: isReviewedVersion(entry),
      id: entry.id,
      sequence: entry.sequence,
      reported_at: entry.received_at,
      exceptions,
    };
    return [project, { ...comparison, follower }] as const;
  });

  return new Map(comparisons.sort(([a], [b]) => compareStrings(a, b)));
}

function buildSourceReport(source: Source, { projects, today }: AdoptionInput, query: AdoptionQuery): SourceAdoption {
  const comparisons = compareFollowers(source, today);
  const followers = [...comparisons.values()].map(({ follower }) => follower);
  const nonFollowers = [...projects].filter((project) => project !== source.name && !comparisons.has(project)).sort();
  const allProjects = [...comparisons.keys(), ...nonFollowers].sort();
  const ruleRows = source.rules
    .map(({ name, title, sequence }) => {
      const counts = { current: 0, behind: 0, pinned: 0, off: 0, not_following: nonFollowers.length };
      return { rule: name, title, sequence, counts, partly_off: 0 };
    })
    .sort((a, b) => compareStrings(a.rule, b.rule));
  for (const { states, exceptions } of comparisons.values()) {
    const exceptedRules = new Set(exceptions.map(({ rule }) => rule));
    for (const ruleRow of ruleRows) {
      const state = states.get(ruleRow.rule) ?? 'not_following';
      ruleRow.counts[state]++;
      if (state !== 'off' && exceptedRules.has(ruleRow.rule)) ruleRow.partly_off++;
    }
  }

  const getStatus = (project: string, rule: string): RuleStatus => {
    const { states, exceptions = [] } = comparisons.get(project) ?? {};
    const state = states?.get(rule) ?? 'not_following';
    return { project, rule, state, exceptions: exceptions.filter((exception) => exception.rule === rule) };
  };
  const listStatuses = (): RuleStatus[] => {
    const selectedRules = ruleRows.filter(({ rule }) => query.rule === undefined || rule === query.rule);
    const selectedProjects = allProjects.filter((project) => query.project === undefined || project === query.project);
    return selectedProjects.flatMap((project) => selectedRules.map(({ rule }) => getStatus(project, rule)));
  };
  const countFollowers = (state: AdoptionState): number =>
    followers.filter((follower) => follower.state === state).length;
  return {
    source: source.name,
    kind: source.kind,
    counts: {
      current: countFollowers('current'),
      behind: countFollowers('behind'),
      pinned: countFollowers('pinned'),
      not_following: nonFollowers.length,
    },
    projects: followers,
    not_following: nonFollowers,
    rules: ruleRows,
    ...(query.rule === undefined && query.project === undefined ? {} : { statuses: listStatuses() }),
  };
}

/** Builds the report, with the most followed source first. */
export function buildAdoptionReport(input: AdoptionInput, query: AdoptionQuery = {}): AdoptionReport {
  const sources = listSources(input, query.source).map((source) => buildSourceReport(source, input, query));
  return {
    sources: sources.sort((a, b) => b.projects.length - a.projects.length || compareStrings(a.source, b.source)),
  };
}
