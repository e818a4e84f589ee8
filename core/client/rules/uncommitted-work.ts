/** Finds the part of a change that has no commit yet, and who would be its author. */
import type { ChangeSelection } from '../../git/baselines';
import type { ChangedFile } from '../../git/changes';
import { tryGit } from '../../git/stream';
import type { AuthoredFiles } from '../../rules/checks/exempt-authors';
import { getRulesForPath, type RuleSet } from '../../rules/rule-set';
import { listSelection, type ProjectChanges, toProjectChanges } from './project-changes';

const listPaths = (files: readonly ChangedFile[]): string[] => [
  ...new Set(files.flatMap((file) => [file, ...file.previousVersions].map(({ path }) => path))),
];

/**
 * The author is the one that Git would record now, so a bot passes its own pre-commit hook.
 * @returns undefined if there can be no such work, or if no rule for the changed files exempts an author
 */
export async function readUncommittedWork(
  ruleSet: RuleSet,
  changes: ProjectChanges,
  { base, baselines, commit, staged }: ChangeSelection,
): Promise<AuthoredFiles | undefined> {
  const { root, repository, isWholeFiles } = changes;
  const rules = ruleSet.rules.filter(({ checks }) =>
    checks.some((check) => check.subject === 'change' && check.isExemptAuthor !== undefined),
  );
  if (rules.length === 0 || isWholeFiles || commit !== undefined || repository === undefined) return undefined;
  if (!listPaths(changes.files).some((path) => getRulesForPath({ ...ruleSet, rules }, path).length > 0))
    return undefined;
  const identity = await tryGit(repository, ['var', 'GIT_AUTHOR_IDENT']);
  const [, authorName = '', authorEmail = ''] = /^([^<]*) <([^>]*)>/.exec(identity ?? '') ?? [];
  const { files } =
    (base ?? baselines) === undefined ? changes : toProjectChanges(root, await listSelection(root, { staged }));
  return { authorName, authorEmail, files: listPaths(files) };
}
