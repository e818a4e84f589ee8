/**
 * Recognizes the violations that a checkout had before the agent's turn, even after the agent has moved them. Those are
 * the "known" findings, which the agent isn't blamed for. Line numbers change with every edit, so a finding is
 * identified by its `key`, a hash of its rule and its text.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { ProjectCheck } from '../../core/client/rules/check-project';
import { readWorkingTreeFile } from '../../core/client/rules/working-tree';
import { sha256Hex } from '../../core/machine/files/sha256';
import { MAX_CHECKED_FILE_BYTES } from '../../core/rules/base/limits';
import { listMatchedLines } from '../../core/rules/check';
import type { PathChange } from '../../core/rules/checks/change-check';
import type { FileViolation } from '../../core/rules/evaluate-change';
import type { KnownFinding } from './hook-state';

/** A violation in one file. A `requireChange` violation has one for each file that triggers it. */
export interface FileFinding extends KnownFinding {
  readonly violation: FileViolation;
}

/** An ignore comment that hides a violation. */
interface IgnoreFinding extends KnownFinding {
  readonly ignore: ProjectCheck['ignores'][number];
}

type Finding = FileFinding | IgnoreFinding;

/**
 * Returns a text that identifies a change to a file, for use in a finding's key. For an edit, this is the file's
 * content, so editing the file again makes a new finding. For an added or deleted file, the content is ignored.
 */
function identifyChange(root: string, { path: file, type }: PathChange): string {
  if (type !== 'edit') return type === 'add' ? type : `${type} ${file}`;
  const content = readWorkingTreeFile(root, file, MAX_CHECKED_FILE_BYTES);
  return `${content?.size ?? 0} ${content?.bytes.toString('latin1') ?? ''}`;
}

const toFileFindings = (root: string, violations: readonly FileViolation[]): FileFinding[] =>
  violations.flatMap((violation) => {
    const { file, rule, kind, pattern, detail, amount, changes } = violation;
    const toKey = (text: string): string => sha256Hex([rule.id, kind, text].join('\n')).slice(0, 12);
    if (changes !== undefined)
      return changes.map((change) => ({ violation, file: change.path, key: toKey(identifyChange(root, change)) }));
    return {
      violation,
      file,
      amount,
      key: toKey(detail === undefined ? listMatchedLines(violation).join('\n') : pattern),
    };
  });

export const listFindings = (root: string, { violations, ignores }: ProjectCheck): Finding[] => [
  ...toFileFindings(root, violations),
  ...ignores
    .filter(({ state }) => state === 'used')
    .map((ignore) => {
      const key = sha256Hex([ignore.reference, 'ignore', ignore.reason].join('\n')).slice(0, 12);
      return { ignore, file: ignore.file, key };
    }),
];

export const toKnownFindings = (findings: readonly Finding[]): KnownFinding[] =>
  findings.map(({ file, key, amount }) => ({ file, key, amount }));

/**
 * Returns the findings that aren't known, or whose amount has grown. A finding is matched with a known one that has the
 * same key, first in the same file and then in other files, in case the code was moved. Each known finding is matched
 * only once, so a copy of an old violation is new.
 */
export function selectNewFindings(
  root: string,
  findings: readonly Finding[],
  knownFindings: readonly KnownFinding[],
): Finding[] {
  const toLocationKey = ({ file, key }: KnownFinding): string => `${key} ${file}`;
  const hasGrown = (finding: Finding, knownFinding: KnownFinding): boolean =>
    (finding.amount ?? 0) > (knownFinding.amount ?? 0);

  const poolsByLocation = Map.groupBy(knownFindings, toLocationKey);
  const matches = findings.map((finding) => ({
    finding,
    knownFinding: poolsByLocation.get(toLocationKey(finding))?.pop(),
  }));

  // What is no longer in its file may have moved to another one. A whole file has moved only if its path is gone.
  const unmatchedFindings = [...poolsByLocation.values()].flat();
  const movedLinePools = Map.groupBy(unmatchedFindings, ({ key }) => key);
  const movedFilePools = Map.groupBy(
    unmatchedFindings.filter(({ file }) => !fs.existsSync(path.join(root, file))),
    ({ key }) => key,
  );

  const newFindings: Finding[] = [];
  for (const { finding, knownFinding } of matches) {
    const isWholeFile = 'violation' in finding && finding.violation.detail !== undefined;
    const movedPools = isWholeFile ? movedFilePools : movedLinePools;
    const originalFinding = knownFinding ?? movedPools.get(finding.key)?.pop();
    if (originalFinding === undefined || hasGrown(finding, originalFinding)) newFindings.push(finding);
  }
  return newFindings;
}
