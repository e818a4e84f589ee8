/** The wording that the CLI and the editor share for rules, exceptions and updates. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import type { RuleException } from '../formats/config';
import type { Rule } from '../formats/model';
import { isWithheld, type SourceUpdate } from './source-update';

export function describeRuleScope({ scope, globs }: Rule): string {
  if (scope === 'globs') return globs.join(', ');
  return scope === 'always' ? 'Every change' : 'On demand (no globs)';
}

/** Returns a rule's text and settings for JSON output. `forbid` and `require` repeat the patterns of `checks`. */
export function toRuleDetailsJson({ title, body, scope, globs, checks, severity, examples }: Rule): object {
  const listPatterns = (name: string): string[] =>
    checks.filter(({ kind }) => kind === name).map(({ pattern }) => pattern);
  return {
    title,
    body,
    scope,
    globs,
    forbid: listPatterns('forbid'),
    require: listPatterns('require'),
    checks: checks.map(({ kind, value, description }) => ({ kind, value, description })),
    severity,
    examples: { pass: examples.pass, fail: examples.fail },
  };
}

export function describeRuleException({ paths, until, reason }: RuleException): string {
  const pathScope = paths.length === 0 ? '' : ` for ${paths.join(', ')}`;
  const period = until === undefined ? '' : ` until ${until}`;
  return `Off${pathScope}${period}: ${toSingleLine(reason)}`;
}

export const REMOVAL_NOTES = {
  deleted: '',
  deselected: ' (no longer selected)',
  unreviewed: " (not on the source's main branch)",
  retracted: ' (retracted)',
  hidden: ' (hidden by a hub operator)',
} as const;

export const UNREVIEWED_NOTE = 'These rules were shared from a working copy, and may not have been reviewed.';

export const isUnreviewedUpdate = ({ nextSource, changes }: SourceUpdate): boolean =>
  !nextSource.reviewed && changes.some(({ newRule }) => newRule !== undefined);

export function listUpdateWarnings({ source, changes, notices }: SourceUpdate): string[] {
  const warnings = notices.map((notice) => `${source.name}: ${notice}`);
  for (const { oldRule, reason } of changes) {
    if (!isWithheld(reason)) continue;
    warnings.push(
      `The pinned text of ${oldRule?.id ?? ''} was ${reason ?? ''}. If you committed it, it stays in your Git history.`,
    );
  }
  return warnings;
}
