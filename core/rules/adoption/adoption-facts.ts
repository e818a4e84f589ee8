/** Determines what a project reports about a source that it follows. */

import type { ReportedException } from '../../model/protocol/adoption-api';
import type { RuleException, RuleSource } from '../formats/config';
import type { PinnedSource } from '../formats/followed-file';
import { refersToRule, type Rule } from '../formats/model';
import type { Adoption } from './adoption-entry';

const SHORT_COMMIT_LENGTH = 12;
/**
 * Matches `https://host/path` or `git@host:path`. The groups are the URL's host, the other form's host, and the path.
 */
const REMOTE_ADDRESS = /^(?:[a-z]+:\/\/(?:[^/]*@)?([^/@]+?)(?::\d+)?\/|(?:[^@/:]*@)?([^/\\:]{2,}):)\/?(.*)$/i;

/**
 * Gives the HTTPS and SSH addresses of a repository the same name, and drops any user name.
 * `git@example.com:acme/rules.git` and `https://example.com/acme/rules` both become `example.com/acme/rules`.
 */
export function normalizeGitAddress(address: string): string {
  const [, urlHost, scpHost, path = address] = REMOTE_ADDRESS.exec(address) ?? [];
  const host = (urlHost ?? scpHost)?.toLowerCase();
  const repositoryPath = path.replaceAll('\\', '/').replace(/(?<=.)(?:\/?\.git)?\/?$/, '');
  if (host !== undefined) return `${host}/${repositoryPath}`;
  // The slash keeps a folder from being mistaken for a project on the hub.
  return repositoryPath.includes('/') ? repositoryPath : `./${repositoryPath}`;
}

/**
 * Builds the report for one source. Lists are sorted, so that reordering `rules.yml` isn't a change. Expired exceptions
 * are included, so that the passing of time isn't a change either.
 */
export function describeAdoption(
  source: RuleSource,
  pinnedSource: PinnedSource,
  exceptions: readonly RuleException[],
  localRules: readonly Rule[],
): Adoption {
  const localRulesByName = new Map(localRules.map((rule) => [rule.name, rule]));
  const listExceptions = (rule: Rule): ReportedException[] => {
    const localRule = localRulesByName.get(rule.name);
    if (localRule !== undefined) {
      const reason = `Replaced by the project's own rule: ${localRule.title}`;
      return [{ rule: rule.name, reason, paths: [], until: null, override: true }];
    }
    return exceptions
      .filter((exception) => refersToRule(exception.rule, rule))
      .map(({ reason, paths, until = null }) => ({
        rule: rule.name,
        reason,
        paths: paths.toSorted(),
        until,
        override: false,
      }));
  };
  const { git, project = source.name, folder = null, only } = source;
  return {
    kind: git === undefined ? 'hub' : 'git',
    source: git === undefined ? project : normalizeGitAddress(git),
    version: git === undefined ? pinnedSource.version : pinnedSource.version.slice(0, SHORT_COMMIT_LENGTH),
    folder,
    only: only.toSorted(),
    rules: pinnedSource.rules.map(({ rule, entryId }) => entryId ?? rule.name).sort(),
    exceptions: pinnedSource.rules
      .flatMap(({ rule }) => listExceptions(rule))
      .sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)),
  };
}
