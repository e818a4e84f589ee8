/**
 * Finds the "triggering lines" of a change. A rule about changes can have a line condition, so that it applies only if
 * a line that matches a pattern was changed. This reads the changed files that such rules cover, and compares their
 * matching lines before and after.
 */

import type { ChangedFile } from '../../machine/git/changes';
import type { TriggeringLines } from '../../rules/checks/change-check';
import {
  compareMatchingLines,
  findTriggeringLines,
  type LineBalance,
  type LineCondition,
} from '../../rules/checks/changed-lines';
import type { RuleProblem } from '../../rules/formats/model';
import { getRulesForPath, type RuleSet } from '../../rules/rule-set';
import { readChangedTexts } from './changed-texts';
import type { ProjectChanges } from './project-changes';

function listConditions({ rules }: Pick<RuleSet, 'rules'>): LineCondition[] {
  return rules
    .flatMap(({ checks }) => checks)
    .filter((check) => check.subject === 'change')
    .flatMap((check) => check.lineConditions ?? []);
}

const listFileConditions = (ruleSet: RuleSet, path: string): LineCondition[] =>
  path.startsWith('../') ? [] : listConditions({ rules: getRulesForPath(ruleSet, path) });

/**
 * Splits a move into a deletion and an addition if other line conditions apply at the new path. To a rule, a file that
 * moves into its scope is new, and one that moves out of it is deleted.
 */
function splitMove(ruleSet: RuleSet, file: ChangedFile): ChangedFile[] {
  const [previousVersion] = file.previousVersions;
  if (file.status !== 'renamed' || previousVersion === undefined) return [file];

  const { path } = previousVersion;
  const before = listFileConditions(ruleSet, path);
  const after = listFileConditions(ruleSet, file.path);
  if (before.length === after.length && before.every((condition) => after.includes(condition))) return [file];
  return [
    { path, status: 'deleted', hasContent: false, previousVersions: [previousVersion] },
    { ...file, status: 'added', previousVersions: [] },
  ];
}

/** A deleted file's last version is read in place of its content. */
function toReadableFile(file: ChangedFile): ChangedFile | undefined {
  if (file.hasContent) return file;
  if (file.status !== 'deleted') return undefined;
  const blob = file.previousVersions[0]?.blob;
  return blob === undefined ? undefined : { ...file, blob, previousVersions: [] };
}

/** @returns the lines, and a problem for each file that couldn't be read */
export async function readTriggeringLines(
  ruleSet: RuleSet,
  changes: ProjectChanges,
): Promise<{ readonly triggeringLines: TriggeringLines; readonly problems: readonly RuleProblem[] }> {
  const balances = new Map(listConditions(ruleSet).map((condition) => [condition, new Map<string, LineBalance>()]));
  const problems: RuleProblem[] = [];
  if (balances.size === 0 || changes.isWholeFiles) return { triggeringLines: new Map(), problems };

  const files = changes.files
    .flatMap((file) => splitMove(ruleSet, file))
    .map(toReadableFile)
    .filter((file) => file !== undefined)
    .map((file) => ({ ...file, conditions: listFileConditions(ruleSet, file.path) }))
    .filter(({ conditions }) => conditions.length > 0);

  for await (const [{ path, status, conditions }, content] of readChangedTexts(changes, files)) {
    const reportUnchecked = (reason: string, severity: RuleProblem['severity'] = 'warning'): void =>
      void problems.push({ file: path, line: 1, severity, message: `Not checked. ${reason}`, kind: 'unchecked-file' });
    if (content.kind === 'nothing') continue;
    if (content.kind === 'unreadable') {
      reportUnchecked(content.reason, status === 'deleted' ? 'warning' : content.severity);
      continue;
    }
    if (content.isPreviousUnknown) {
      reportUnchecked('Its previous version is in Git LFS.');
      continue;
    }

    const { currentVersion, previousVersions } = content;
    for (const condition of conditions) {
      const balance =
        status === 'deleted'
          ? compareMatchingLines(condition, undefined, [currentVersion])
          : compareMatchingLines(condition, currentVersion, previousVersions);
      balances.get(condition)?.set(path, balance);
    }
  }

  const triggeringLines = new Map(
    [...balances].map(([condition, balancesByPath]) => [condition, findTriggeringLines(condition, balancesByPath)]),
  );
  return { triggeringLines, problems };
}
