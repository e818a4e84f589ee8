/** Determines a project's current rules from its entries in the hub's log. */

import { entryKey, type Flag, type StoredEntry } from '../../model/entry/entry';
import { groupRuleVersions } from '../../model/entry/rule-id';
import { dropDemoted, isDemotion } from '../../model/lifecycle/demotion';
import { repositoryClientName } from '../../model/protocol/roles';
import { formatDeletedRuleEntry } from '../formats/rule-entry';

/** The rule-related data that a project has shared. */
export interface ProjectRuleLog {
  readonly project: string;
  /** The readable versions of the project's rules, oldest first. */
  readonly versions: readonly StoredEntry[];
  /** The IDs of versions that the hub no longer sends. */
  readonly withheldVersions: ReadonlyMap<string, 'retracted' | 'hidden'>;
  /** The current flags, keyed by `entryKey`. */
  readonly flags: Readonly<Record<string, Flag>>;
  /** Whether any entry, of any type, has been published with the project's repository token. */
  readonly hasRepositoryToken: boolean;
}

export interface HubRule {
  /** The version that followers receive. Undefined if the rule was deleted or exists only as a draft. */
  readonly currentVersion: StoredEntry | undefined;
  /** The version that says that the rule was deleted. */
  readonly deletion: StoredEntry | undefined;
  /** The author of a newer version that hasn't reached the main branch. */
  readonly draftAuthor: string | undefined;
  readonly flag: Flag | undefined;
}

/** Whether a version was published with the project's repository token, instead of from someone's working copy. */
export const isReviewedVersion = (version: Pick<StoredEntry, 'client' | 'origin' | 'meta'>): boolean =>
  version.client === repositoryClientName(version.origin) && !isDemotion(version);

/** Whether followers may get a version. */
export const isVersionInEffect = (version: StoredEntry, isReviewRequired: boolean): boolean =>
  isReviewRequired ? isReviewedVersion(version) : version.meta?.draft === undefined;

/**
 * @param isReviewRequired whether to accept only the versions that were published with the repository token
 * @returns the rules, keyed by entry ID
 */
export function resolveHubRules(
  log: Pick<ProjectRuleLog, 'versions' | 'flags'>,
  isReviewRequired: boolean,
): Map<string, HubRule> {
  const rules = new Map<string, HubRule>();
  for (const [ruleId, versions] of groupRuleVersions(log.versions)) {
    const newestVersion = versions.at(-1);
    const effectiveVersion = dropDemoted(versions).findLast((version) => isVersionInEffect(version, isReviewRequired));
    const isDeleted = effectiveVersion?.content === formatDeletedRuleEntry(ruleId);
    // A flag still applies if the flagged text is published again.
    const flags = versions
      .filter((version) => version.content === effectiveVersion?.content)
      .map((version) => log.flags[entryKey(version)])
      .filter((flag) => flag !== undefined);

    rules.set(ruleId, {
      currentVersion: isDeleted ? undefined : effectiveVersion,
      deletion: isDeleted ? effectiveVersion : undefined,
      draftAuthor: newestVersion?.content === effectiveVersion?.content ? undefined : newestVersion?.client,
      flag: flags.at(-1),
    });
  }
  return rules;
}
