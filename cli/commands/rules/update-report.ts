/** Formats the changes made by a rule update. All text from a rule source is untrusted. */

import { pluralize } from '../../../core/base/units';
import type { PreparedUpdate } from '../../../core/client/follow/update-sources';
import type { SourceUpdateSummary } from '../../../core/integrations/ci/update-description';
import { formatAuthor, formatFlag } from '../../../core/model/entry/untrusted-text';
import {
  isUnreviewedUpdate,
  listUpdateWarnings,
  REMOVAL_NOTES,
  UNREVIEWED_NOTE,
} from '../../../core/rules/following/describe';
import { changesFix, isWithheld, type RuleChange } from '../../../core/rules/following/source-update';
import { formatPinnedRule, getFollowedFile, type PinnedSource } from '../../../core/rules/formats/followed-file';
import { formatLineDiff } from '../../common/line-diff';

/** The maximum number of diff lines to print. A longer change is easier to review with `git diff`. */
const MAX_DIFF_LINES = 20;

const shortenVersion = ({ version }: PinnedSource): string => version.slice(0, 12);

function formatDiff({ oldRule, newRule, reason }: RuleChange): string[] {
  if (oldRule === undefined || newRule === undefined || isWithheld(reason)) return [];
  const diff = formatLineDiff(`${formatPinnedRule(oldRule)}\n`, `${formatPinnedRule(newRule)}\n`);
  const lines = diff.replaceAll('\t', '    ').split('\n').slice(0, -1);
  const overflowNote =
    lines.length > MAX_DIFF_LINES ? [`  … ${pluralize(lines.length - MAX_DIFF_LINES, 'more line')}`] : [];
  return [...lines.slice(0, MAX_DIFF_LINES), ...overflowNote].map((line) => `  ${line}`.trimEnd());
}

function getTitle({ oldRule, newRule, reason }: RuleChange): string | undefined {
  return newRule?.title ?? (isWithheld(reason) ? undefined : oldRule?.title);
}

function formatChange(change: RuleChange): string[] {
  const { kind, oldRule, newRule, author, reason = 'deleted' } = change;
  const name =
    kind === 'renamed' ? `${oldRule?.name ?? ''} -> ${newRule?.name ?? ''}` : ((newRule ?? oldRule)?.name ?? '');
  const title = getTitle(change);
  const details = `${title === undefined ? '' : `: ${title}`}${REMOVAL_NOTES[reason]}`;
  const byAuthor = author === undefined ? '' : ` (by ${formatAuthor(author)})`;
  return [`  ${kind.padEnd(7)}  ${name}${details}${byAuthor}`, ...formatDiff(change)];
}

export function formatUpdate(update: PreparedUpdate): string[] {
  const { source, previousSource, nextSource, changes, flags, text: newFileText } = update;
  const { name } = source;
  const ruleCountText = pluralize(nextSource.rules.length, 'rule');
  const previousVersionText =
    previousSource === undefined || previousSource.version === nextSource.version
      ? ''
      : `${shortenVersion(previousSource)} -> `;

  const lines = [
    newFileText === undefined
      ? `${name}: up to date (${ruleCountText})`
      : `${name}: ${previousVersionText}${shortenVersion(nextSource)} (${ruleCountText})`,
    ...changes.flatMap(formatChange),
    ...flags.map(({ rule, flag }) => `  flagged  ${rule.name}: ${formatFlag(flag)}`),
  ];
  if (isUnreviewedUpdate(update)) lines.push(`  ${UNREVIEWED_NOTE}`);
  return lines;
}

export function toUpdateJson(update: PreparedUpdate): SourceUpdateSummary & Readonly<Record<string, unknown>> {
  const { source, previousSource, nextSource, changes, flags, text: newFileText } = update;
  return {
    name: source.name,
    file: getFollowedFile(source.name),
    changed: newFileText !== undefined,
    version: nextSource.version,
    previous_version: previousSource?.version ?? null,
    reviewed: nextSource.reviewed,
    rules: nextSource.rules.length,
    changes: changes.map((change) => ({
      kind: change.kind,
      rule: (change.newRule ?? change.oldRule)?.id ?? '',
      previous_rule: change.kind === 'renamed' ? (change.oldRule?.id ?? null) : null,
      title: getTitle(change) ?? null,
      author: change.author ?? null,
      reason: change.reason ?? null,
      ...(changesFix(change) && { changes_fix: true }),
    })),
    flags: flags.map(({ rule, flag }) => ({ rule: rule.id, ...flag })),
    warnings: listUpdateWarnings(update),
  };
}
