/** Presents the rules in effect as entries, so that agents find them like any other entry. */

import { sha256Hex } from '../../machine/files/sha256';
import { getTitle } from '../../model/entry/entry';
import { getEntryKind } from '../../model/entry/entry-kind';
import { getRuleEntryId, toRuleEntryId } from '../../model/entry/rule-id';
import { renderLabel } from '../../model/fields/labels';
import type { FileEntry, EntryView } from '../../reading/view/entry-view';
import type { Rule } from '../../rules/formats/model';
import { hasRuleFiles } from '../rules/has-rule-files';

/**
 * Which rules a query returns. `shared` gives the copies on the hub. `unshared too` adds the rules in effect that have
 * none. `in effect` gives those in place of their copies, which is what an agent must obey.
 */
export type RuleMode = 'shared' | 'unshared too' | 'in effect';

export interface RuleEntries {
  /** The project's name on the hub. */
  readonly project: string;
  /** The project's own and followed rules, except those that are turned off everywhere. */
  readonly entries: readonly FileEntry[];
  /** All of the project's own and followed rules, including those that are turned off or replaced. */
  readonly allEntries: readonly FileEntry[];
  /** The hub project behind each followed source. */
  readonly originsBySource: ReadonlyMap<string, string>;
  /**
   * Whether a received entry is the hub's copy of one of the project's rules. The copy must not be shown: the rule may
   * be turned off or replaced here, and the copy may differ from the pinned text.
   */
  readonly isCopy: (entry: Pick<EntryView, 'id' | 'type' | 'origin' | 'content'>) => boolean;
}

function toEntry(rule: Rule, origin: string | undefined): FileEntry {
  const { title, body, globs, file, line } = rule;
  const id = toRuleEntryId(rule.name, sha256Hex);
  const scopeLine =
    globs.length === 0 ? '' : `${renderLabel('Applies to')} ${globs.map((glob) => `\`${glob}\``).join(', ')}`;
  return {
    id,
    type: 'convention',
    declaredStage: 'current',
    title,
    content: [title, body, scopeLine].filter((part) => part !== '').join('\n\n'),
    date: undefined,
    file,
    line,
    tags: [],
    rule: { file, isFollowed: origin !== undefined },
    origin,
  };
}

export async function loadRuleEntries(root: string, project: string): Promise<RuleEntries> {
  const isLocalRuleCopy: RuleEntries['isCopy'] = (entry) => entry.origin === project && getEntryKind(entry) === 'rule';
  if (!hasRuleFiles(root))
    return { project, entries: [], allEntries: [], originsBySource: new Map(), isCopy: isLocalRuleCopy };

  const { config, set: ruleSet } = (await import('../rules/load-rules')).loadProjectRules(root);
  const { findRuleException } = await import('../../rules/rule-set');
  const originsBySource = new Map(config.sources.map((source) => [source.name, source.project ?? source.name]));
  const convertRule = (rule: Rule): FileEntry => toEntry(rule, rule.source && originsBySource.get(rule.source));
  const allEntries = [...ruleSet.rules, ...ruleSet.shadowed.map(({ rule }) => rule)].map(convertRule);

  const followedEntries = allEntries.filter(({ origin }) => origin !== undefined);
  const qualifiedNames = new Set(followedEntries.map(({ origin, id }) => `${origin}/${id}`));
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

/** Lists the rules in effect that the entries lack, because they were never shared or come from a Git source. */
export function findUnlistedRules(entries: readonly FileEntry[], rules: RuleEntries): FileEntry[] {
  const copiesByRuleId = Map.groupBy(entries.filter(rules.isCopy), ({ id }) => getRuleEntryId(id));
  // Rules from different projects can have the same name, and a Git source can have another name on the hub.
  const isListed = ({ id, origin, title }: FileEntry): boolean =>
    (copiesByRuleId.get(id) ?? []).some((copy) =>
      origin === undefined ? copy.origin === rules.project : copy.origin === origin || copy.title === title,
    );
  return rules.entries.filter((rule) => !isListed(rule));
}
