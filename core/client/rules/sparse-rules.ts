/** Keeps a sparse checkout from hiding a project's rules from a check. */
import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import { createSparseError, listOmittedFiles } from '../../git/sparse-checkout';
import { findRepositoryRoot } from '../../git/repository';
import { listRulePaths, loadCommittedRules } from './committed-rules';
import { isPartialClone } from '../../git/baselines';
import { hasRuleFiles } from './has-rule-files';
import type { ProjectRules } from './load-rules';

/** Lists the folders of the projects whose rules aren't checked out. Each ends with a slash, or is empty for the root. */
export async function listOmittedProjects(repository: string): Promise<string[]> {
  const files = await listOmittedFiles(repository, [`:(glob)**/${RULES_DIR}/**`, `:(glob)**/${RULES_CONFIG_FILE}`]);
  return files.map((file) => file.slice(0, file.lastIndexOf(RULES_DIR)));
}

/**
 * Returns the committed rules if a sparse checkout leaves out the project's rules, and undefined if it doesn't.
 * @param root the project's real path
 * @throws HubError `config` if only some of the rules are checked out, or if Git hasn't downloaded the others
 */
export async function loadOmittedRules(root: string, checkedOutRules: ProjectRules): Promise<ProjectRules | undefined> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return undefined;
  const folder = toRelativePath(repository, root);
  const pathspecs = listRulePaths(checkedOutRules).map((file) => `:(literal)${path.posix.join(folder, file)}`);
  const [omittedFile] = await listOmittedFiles(repository, pathspecs);
  if (omittedFile === undefined) return undefined;
  const sparseCheckoutError = createSparseError(omittedFile, "its rules can't be checked");
  if (hasRuleFiles(root)) throw sparseCheckoutError;
  return loadCommittedRules({ repository, commit: 'HEAD', folder }).catch(async (error: unknown) => {
    throw (await isPartialClone(repository)) ? sparseCheckoutError : error;
  });
}
