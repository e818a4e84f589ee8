/** Writes the fixes for the violations that a check found. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { lazy } from '../../base/lazy';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { applyFixes } from '../../rules/apply-fixes';
import type { FileViolation } from '../../rules/evaluate-change';
import type { Rule } from '../../rules/model';
import { getRulesForPath, type RuleSet } from '../../rules/rule-set';
import { findRepositoryRoot } from '../../git/repository';
import { createBranchHistory } from './branch-evidence';
import { loadProjectRules } from './load-rules';
import { listSelection } from './project-changes';
import { listEnclosingProjects } from './rule-projects';

export interface FixOptions {
  /** Where the branch starts, if not at the default branch. */
  readonly base?: string | undefined;
  /** The user's home folder, where the search for enclosing projects stops. */
  readonly home: string;
}

export interface FixResult {
  readonly fixedViolations: readonly FileViolation[];
  /** The files that were left as they are although they have a fix. */
  readonly unfixedFiles: readonly { readonly file: string; readonly reason: string }[];
}

/** Whether a rule would report an edit to a file that it applies to. */
const forbidsEdits = ({ checks }: Rule): boolean =>
  checks.some(({ kind, value }) => kind === 'forbidChange' && [value].flat().includes('edit'));

/** Lists the absolute paths of the files that the branch adds. Those stay editable until they are merged. */
async function listAddedFiles(root: string, base: string | undefined): Promise<Set<string>> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return new Set();
  const selection = await listSelection(repository, { base });
  const branch = await createBranchHistory(repository, selection, { base }).readBranch();
  const addedFiles = (branch?.selection ?? selection).files.filter(({ status }) => status === 'added');
  return new Set(addedFiles.map((file) => path.join(repository, file.path)));
}

/** Returns a function that finds the `forbidChange` rule that protects a file, in any project around the file. */
function createProtectionLookup(root: string, { base, home }: FixOptions): (file: string) => Promise<Rule | undefined> {
  const ruleSetsByProject = new Map<string, RuleSet>();
  const getAddedFiles = lazy(() => listAddedFiles(root, base));
  return async (file) => {
    const rules = listEnclosingProjects(path.dirname(file), home).flatMap((project) => {
      const ruleSet = ruleSetsByProject.get(project) ?? loadProjectRules(project).set;
      ruleSetsByProject.set(project, ruleSet);
      return getRulesForPath(ruleSet, toRelativePath(project, file));
    });
    const rule = rules.find(forbidsEdits);
    return rule === undefined || (await getAddedFiles()).has(file) ? undefined : rule;
  };
}

async function fixFile(file: string, violations: readonly FileViolation[]): Promise<readonly FileViolation[]> {
  const [stats, bytes] = withFileErrors('read', file, () => [fs.lstatSync(file), fs.readFileSync(file)] as const);
  const result = applyFixes(bytes, violations);
  if (result === undefined) {
    throw new HubError('bad_data', "ctx can't write the fix in this file's encoding, or the file has just changed.");
  }
  await writeFileAtomic(file, result.bytes, { expected: { stats } });
  return result.fixedViolations;
}

/** Fixes each line once. @param violations violations that have a fix, with paths relative to `folder` */
export async function fixFiles(
  folder: string,
  violations: readonly FileViolation[],
  options: FixOptions,
): Promise<FixResult> {
  const root = fs.realpathSync.native(folder);
  const findProtectingRule = createProtectionLookup(root, options);
  const fixedViolations: (readonly FileViolation[])[] = [];
  const unfixedFiles: FixResult['unfixedFiles'][number][] = [];
  for (const [file, fileViolations] of groupBy(violations, (violation) => violation.file)) {
    const absolutePath = path.join(root, file);
    try {
      const protectingRule = await findProtectingRule(absolutePath);
      if (protectingRule === undefined) fixedViolations.push(await fixFile(absolutePath, fileViolations));
      else unfixedFiles.push({ file, reason: `The rule ${protectingRule.id} forbids editing it.` });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      unfixedFiles.push({ file, reason: error.message });
    }
  }
  return { fixedViolations: fixedViolations.flat(), unfixedFiles };
}
