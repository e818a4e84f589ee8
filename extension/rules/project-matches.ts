/** Finds what rules match in a project's files, whether or not the rules are in effect. Does not import `vscode`. */
import { groupBy } from '../../core/base/group-by';
import { checkProject } from '../../core/client/rules/check-project';
import { isGeneratedFile } from '../../core/client/rules/checked-files';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { createPathFilter, listProjectFiles } from '../../core/client/rules/project-changes';
import { checkText, type RuleViolation } from '../../core/rules/check';
import { MAX_CHECKED_FILE_BYTES } from '../../core/rules/limits';
import { hasPatterns, type Rule } from '../../core/rules/model';
import { createRuleSet } from '../../core/rules/rule-set';
import type { MatchList, UnsavedFile } from './rule-info';

const MAX_LISTED_MATCHES = 200;
const MAX_LINE_LENGTH = 200;
/** How much of a long line is kept before the match. */
const CONTEXT_BEFORE_LENGTH = 40;

function toMatchList(
  violations: readonly (RuleViolation & { readonly file: string })[],
  isComplete: boolean,
): MatchList {
  const listed = violations.slice(0, MAX_LISTED_MATCHES).map(({ file, line, column, endColumn, lineText, detail }) => {
    const start = Math.max(0, column - 1 - CONTEXT_BEFORE_LENGTH);
    const text = detail ?? (start > 0 ? '…' : '') + lineText.slice(start, start + MAX_LINE_LENGTH).trim();
    return { file, line, column, endColumn, text };
  });
  return { count: violations.length, isComplete, files: [...new Set(violations.map(({ file }) => file))], listed };
}

/**
 * Searches the saved files once for rules with distinct names, regardless of exceptions. Runs Git.
 * @returns a result for each rule, which is undefined if the rule doesn't look at the text of files
 */
export async function findProjectMatches(
  root: string,
  rules: readonly Rule[],
  excludedFiles: readonly string[] = [],
): Promise<(MatchList | undefined)[]> {
  const ruleSet = createRuleSet(rules.filter(hasPatterns), [], '');
  if (ruleSet.rules.length === 0) return rules.map(() => undefined);
  const { isRuleFile } = loadProjectRules(root);
  const { violations, problems } = await checkProject(root, { set: ruleSet, isRuleFile }, { all: true });
  const includedViolations = violations.filter(({ file }) => !excludedFiles.includes(file));
  const byRule = groupBy(includedViolations, ({ rule }) => rule.id);
  return rules.map((rule) =>
    hasPatterns(rule) ? toMatchList(byRule.get(rule.id) ?? [], problems.length === 0) : undefined,
  );
}

/**
 * Whether a change to some files or folders can change a rule's matches. Runs Git.
 * @param matchedFiles the files that had a match before the change, which may have been deleted
 */
export async function canAffectMatches(
  root: string,
  rule: Rule,
  changedPaths: readonly string[],
  matchedFiles: readonly string[],
): Promise<boolean> {
  if (matchedFiles.some(createPathFilter(changedPaths))) return true;
  if (changedPaths.some((file) => /(?:^|\/)\.git(?:ignore|attributes)$/.test(file))) return true;
  return (await listProjectFiles(root, changedPaths)).some((file) => rule.matchesPath(file.normalize('NFC')));
}

/** Searches unsaved text, skipping the files that {@link findProjectMatches} would skip. Runs Git. */
export async function findMatchesInUnsaved(
  root: string,
  rule: Rule,
  unsaved: readonly UnsavedFile[],
): Promise<MatchList> {
  const coveredFiles = unsaved.filter(({ file }) => rule.matchesPath(file.normalize('NFC')));
  if (coveredFiles.length === 0) return toMatchList([], true);
  const ruleSet = createRuleSet([rule], [], '');
  const { isRuleFile } = loadProjectRules(root);
  const projectFiles = new Set(await listProjectFiles(root, []));
  const checkedFiles = coveredFiles.filter(
    ({ file, text }) => projectFiles.has(file) && !isRuleFile(file) && !isGeneratedFile(file, text),
  );
  const filesWithinLimit = checkedFiles.filter(({ text }) => Buffer.byteLength(text) <= MAX_CHECKED_FILE_BYTES);
  const violations = filesWithinLimit.flatMap(({ file, text }) =>
    checkText(ruleSet, { path: file, text }).violations.map((violation) => ({ ...violation, file })),
  );
  return toMatchList(violations, filesWithinLimit.length === checkedFiles.length);
}
