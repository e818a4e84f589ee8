/** Presents the rules in effect as entries, so that agents find them like any other entry. */
import type { RuleProvenance } from '../../agent/precedence';
import { groupBy } from '../../base/group-by';
import { getTitle } from '../../entry/entry';
import { getEntryKind } from '../../entry/entry-kind';
import { getRuleEntryId, toRuleEntryId } from '../../entry/rule-id';
import { sha256Hex } from '../../machine/files/sha256';
import type { Rule } from '../../rules/formats/model';
import { hasRuleFiles } from '../rules/has-rule-files';
import type { ProjectEntry } from './load-entries';

interface EntryOrRule extends ProjectEntry {
  readonly rule?: RuleProvenance;
}

export interface RuleEntries {
  /** The project's name on the hub. */
  readonly project: string;
  /** The project's own and followed rules, except those that are turned off everywhere. */
  readonly entries: readonly EntryOrRule[];
  /** All of the project's own and followed rules, including those that are turned off or replaced. */
  readonly allEntries: readonly EntryOrRule[];
  /** The hub project behind each followed source. */
  readonly originsBySource: ReadonlyMap<string, string>;
  /**
   * Whether a received entry is the hub's copy of one of the project's rules. The copy must not be shown: the rule may
   * be turned off or replaced here, and the copy may differ from the pinned text.
   */
  readonly isCopy: (entry: Pick<ProjectEntry, 'id' | 'type' | 'origin' | 'content'>) => boolean;
}

function toEntry(rule: Rule, origin: string | undefined): EntryOrRule {
  const { title, body, globs, file, line } = rule;
  const id = toRuleEntryId(rule.name, sha256Hex);
  const scopeLine = globs.length === 0 ? '' : `**Applies to**: ${globs.map((glob) => `\`${glob}\``).join(', ')}`;
  return {
    source: 'local',
    id,
    type: 'convention',
    kind: 'rule',
    title,
    content: [title, body, scopeLine].filter((part) => part !== '').join('\n\n'),
    date: undefined,
    file,
    line,
    tags: [],
    rule: { file, isFollowed: origin !== undefined },
    ...(origin === undefined ? {} : { origin, name: `${origin}/${id}` }),
  };
}

export async function loadRuleEntries(root: string, project: string): Promise<RuleEntries> {
  const isLocalRuleCopy: RuleEntries['isCopy'] = (entry) => entry.origin === project && getEntryKind(entry) === 'rule';
  if (!hasRuleFiles(root))
    return { project, entries: [], allEntries: [], originsBySource: new Map(), isCopy: isLocalRuleCopy };
  const { config, set: ruleSet } = (await import('../rules/load-rules')).loadProjectRules(root);
  const { findRuleException } = await import('../../rules/rule-set');
  const originsBySource = new Map(config.sources.map((source) => [source.name, source.project ?? source.name]));
  const convertRule = (rule: Rule): EntryOrRule => toEntry(rule, rule.source && originsBySource.get(rule.source));
  const allEntries = [...ruleSet.rules, ...ruleSet.shadowed.map(({ rule }) => rule)].map(convertRule);
  const qualifiedNames = new Set(allEntries.map(({ name }) => name));
  // A Git source can have another name on the hub, so also recognize a rule by its name and title.
  const idsWithTitles = new Set(allEntries.map(({ id, title }) => `${id} ${title}`));
  return {
    project,
    entries: ruleSet.rules.filter((rule) => findRuleException(ruleSet, rule) === undefined).map(convertRule),
    allEntries,
    originsBySource,
    isCopy(entry) {
      const id = getRuleEntryId(entry.id);
      if (id === undefined) return isLocalRuleCopy(entry);
      return (
        isLocalRuleCopy(entry) ||
        qualifiedNames.has(`${entry.origin ?? ''}/${id}`) ||
        idsWithTitles.has(`${id} ${getTitle(entry.content)}`)
      );
    },
  };
}

/**
 * Adds the rules in effect that the entries lack, because they were never shared or come from a Git source.
 * @param isLocalOnly leaves out followed rules
 */
export function withUnlistedRules(
  entries: readonly ProjectEntry[],
  rules: RuleEntries,
  isLocalOnly: boolean,
): readonly ProjectEntry[] {
  const copiesByRuleId = groupBy(entries.filter(rules.isCopy), ({ id }) => getRuleEntryId(id));
  // Rules from different projects can have the same name, and a Git source can have another name on the hub.
  const isListed = ({ id, origin, title }: ProjectEntry): boolean =>
    (copiesByRuleId.get(id) ?? []).some((copy) =>
      origin === undefined ? copy.origin === rules.project : copy.origin === origin || copy.title === title,
    );
  const unlistedRules = rules.entries.filter((rule) => !isListed(rule) && (!isLocalOnly || rule.origin === undefined));
  return [...unlistedRules, ...entries];
}

/** Removes the copies of the project's rules. Other rules get their project's name, because rule names often recur. */
export const withoutRuleCopies = <E extends ProjectEntry>(entries: readonly E[], { isCopy }: RuleEntries): E[] =>
  entries.flatMap((entry) => {
    if (entry.origin === undefined || entry.kind !== 'rule') return [entry];
    return isCopy(entry) ? [] : [{ ...entry, name: `${entry.origin}/${entry.id}` }];
  });
