/** Limits a check to the rules that the user named. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../entry/untrusted-text';
import { refersToRule } from '../../rules/formats/model';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import type { ProjectRules } from './load-rules';

const MAX_REASON_LENGTH = 500;

/**
 * A misspelled name would select no rule, and the check would pass.
 * @throws HubError `usage`
 */
export function assertRulesExist(names: readonly string[], projects: readonly ProjectRules[]): void {
  const rules = projects.flatMap(({ set }) => set.rules);
  const unknownName = names.find((name) => !rules.some((rule) => refersToRule(name, rule)));
  if (unknownName === undefined) return;
  const errors = projects.flatMap(({ problems }) => problems.filter(({ severity }) => severity === 'error'));
  const ownErrors = errors.filter(({ file }) => `-${getRuleNameFromPath(file)}`.endsWith(`-${unknownName}`));
  if (ownErrors.length > 0) {
    const reasons = ownErrors.map(({ file, line, message }) =>
      toSingleLine(`${file}:${line}: ${message}`, MAX_REASON_LENGTH),
    );
    throw new HubError('usage', `The rule "${toSingleLine(unknownName)}" is invalid.`, { advice: reasons.join(' ') });
  }
  const hasInvalidRules = errors.length > 0;
  throw new HubError(
    'usage',
    `There is no ${hasInvalidRules ? 'valid ' : ''}rule named "${toSingleLine(unknownName)}".`,
    {
      advice: `Run "ctx rules" to list the rules${hasInvalidRules ? ' and their errors' : ''}.`,
    },
  );
}
