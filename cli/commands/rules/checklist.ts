/** `ctx rules --changed` lists the rules that apply to a change but have no check, for a reviewer to go through. */

import { pluralize } from '../../../core/base/units';
import { buildReviewChecklist } from '../../../core/client/rules/review-checklist';
import { requireRuleRoot } from '../../../core/client/rules/rule-projects';
import { userHome } from '../../../core/machine/files/platform';
import type { Rule } from '../../../core/rules/formats/model';
import { type JsonFlag, printResult } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { formatRuleProblem } from './check-report';
import { createPathRebaser } from './project-paths';
import { formatRuleBody } from './rule-body';
import { resolveCheckedPaths } from './run-check';
import { toSafeLines } from './safe-lines';

const MAX_SHOWN_FILES = 20;

function formatItem(rule: Rule, files: readonly string[]): string[] {
  const omittedCount = files.length - MAX_SHOWN_FILES;
  const details = [...formatRuleBody(rule), ...files.slice(0, MAX_SHOWN_FILES).map((file) => `- ${file}`)];
  if (omittedCount > 0) details.push(`- and ${pluralize(omittedCount, 'other file')}`);
  return [`[ ] ${rule.id}: ${rule.title}`, ...details.map((line) => `    ${line}`.trimEnd()), ''];
}

export async function printChecklist(
  args: readonly string[],
  options: JsonFlag & { readonly base?: string },
  { io, exit }: CommandContext,
): Promise<void> {
  const { base } = options;
  const home = userHome(io.env);
  const root = await requireRuleRoot(io.cwd, home);
  const paths = await resolveCheckedPaths(root, io, args, base);
  const checklist = await buildReviewChecklist(root, { home, base, paths });
  // A rule that can't be read may be missing from the list.
  const problems = checklist.problems.filter(({ severity }) => severity === 'error');
  if (problems.length > 0) exit.code = 1;
  const rebasePath = createPathRebaser(root, io.cwd);
  if (options.json !== true) for (const problem of problems) io.stderr(formatRuleProblem(problem, rebasePath));

  const items = [...checklist.uncheckedRules];
  const fileCountText = pluralize(checklist.selectedFileCount, checklist.isWholeFiles ? 'file' : 'changed file');
  const summary =
    checklist.selectedFileCount === 0
      ? 'No files have changed. To include commits, use --base.'
      : `${items.length === 0 ? 'No rules' : pluralize(items.length, 'rule')} to review by hand in ${fileCountText}.`;
  const lines = [...items.flatMap(([rule, files]) => formatItem(rule, files.map(rebasePath))), summary];
  const rules = items.map(([{ id, title, body, file }, files]) => ({ id, title, body, file, files }));
  printResult(options, io, 'rule_checklist', { rules, problems }, toSafeLines(lines));
}
