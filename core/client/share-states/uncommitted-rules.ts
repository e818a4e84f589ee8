/** Finds the rules whose files have never been committed on this branch. */

import { listCommittedPaths } from '../../machine/git/committed-files';
import { findRepositoryRoot } from '../../machine/git/repository';
import type { HubFolder } from '../state/hub-folder';
import { readRuleVersions } from './rule-versions';

/** @returns the rules' files, or none if the project doesn't use Git */
export async function listUncommittedRules(folder: HubFolder, ruleIds: readonly string[]): Promise<string[]> {
  const { root, folders, localRules } = await readRuleVersions(folder);
  if (findRepositoryRoot(root) === undefined) return [];
  const committedPaths = new Set(await listCommittedPaths(root, folders));
  // Git lists only the link, for a rule in a linked folder or a submodule.
  const isCommitted = (file: string): boolean =>
    file.split('/').some((_, index, parts) => committedPaths.has(parts.slice(0, index + 1).join('/')));
  return ruleIds
    .map((id) => localRules.get(id)?.rule.file)
    .filter((file) => file !== undefined)
    .filter((file) => !isCommitted(file));
}
