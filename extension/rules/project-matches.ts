/** Finds what rules match in a project's saved files, whether or not the rules are in effect. Does not import `vscode`. */
import { groupBy } from '../../core/base/group-by';
import { checkProject } from '../../core/client/rules/check-project';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { hasPatterns, type Rule } from '../../core/rules/model';
import { createRuleSet } from '../../core/rules/rule-set';
import type { MatchList } from './rule-info';

const MAX_LISTED_MATCHES = 200;
const MAX_LINE_LENGTH = 200;
/** How much of a long line is kept before the match. */
const LEADING_LENGTH = 40;

/**
 * Searches the project once for rules with distinct names, regardless of exceptions. Runs Git.
 * @returns a result for each rule, which is undefined if the rule doesn't look at the text of files
 */
export async function findProjectMatches(root: string, rules: readonly Rule[]): Promise<(MatchList | undefined)[]> {
  const set = createRuleSet(rules.filter(hasPatterns), [], '');
  if (set.rules.length === 0) return rules.map(() => undefined);
  const { isRuleFile } = loadProjectRules(root);
  const { violations, problems } = await checkProject(root, { set, isRuleFile }, { all: true });
  const byRule = groupBy(violations, ({ rule }) => rule.id);
  return rules.map((rule) => {
    if (!hasPatterns(rule)) return undefined;
    const found = byRule.get(rule.id) ?? [];
    const listed = found.slice(0, MAX_LISTED_MATCHES).map(({ file, line, column, endColumn, lineText, detail }) => {
      const start = Math.max(0, column - 1 - LEADING_LENGTH);
      const text = detail ?? (start > 0 ? '…' : '') + lineText.slice(start, start + MAX_LINE_LENGTH).trim();
      return { file, line, column, endColumn, text };
    });
    const files = [...new Set(found.map(({ file }) => file))];
    return { count: found.length, isComplete: problems.length === 0, files, listed };
  });
}
