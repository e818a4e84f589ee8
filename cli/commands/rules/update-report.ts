/**
 * Formats the report of `ctx rules update`, as text or as JSON. A source is a Git repository or a hub project whose
 * rules this project follows. All text from a source is untrusted.
 */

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

  const shownLines = lines.slice(0, MAX_DIFF_LINES);
  const omittedCount = lines.length - shownLines.length;
  if (omittedCount > 0) shownLines.push(`  … ${pluralize(omittedCount, 'more line')}`);
  return shownLines.map((line) => `  ${line}`.trimEnd());
}

/** A removed rule is shown with its old title, unless the hub now keeps that rule's text from readers. */
function getTitle({ oldRule, newRule, reason }: RuleChange): string | undefined {
  const oldTitle = isWithheld(reason) ? undefined : oldRule?.title;
  return newRule?.title ?? oldTitle;
}

function formatName({ kind, oldRule, newRule }: RuleChange): string {
  if (kind === 'renamed') return `${oldRule?.name ?? ''} -> ${newRule?.name ?? ''}`;
  const rule = newRule ?? oldRule;
  return rule?.name ?? '';
}

function formatChange(change: RuleChange): string[] {
  const { kind, author, reason = 'deleted' } = change;
  const name = formatName(change);
  const title = getTitle(change);
  const titleSuffix = title === undefined ? '' : `: ${title}`;
  const details = `${titleSuffix}${REMOVAL_NOTES[reason]}`;
  const byAuthor = author === undefined ? '' : ` (by ${formatAuthor(author)})`;
  return [`  ${kind.padEnd(7)}  ${name}${details}${byAuthor}`, ...formatDiff(change)];
}

/** Formats a line such as `team: 1a2b3c4d5e6f -> 6f5e4d3c2b1a (4 rules)`. */
function formatHeading({ source, previousSource, nextSource, text: newFileText }: PreparedUpdate): string {
  const ruleCountText = pluralize(nextSource.rules.length, 'rule');
  if (newFileText === undefined) return `${source.name}: up to date (${ruleCountText})`;

  const hasNewVersion = previousSource !== undefined && previousSource.version !== nextSource.version;
  const previousVersionText = hasNewVersion ? `${shortenVersion(previousSource)} -> ` : '';
  return `${source.name}: ${previousVersionText}${shortenVersion(nextSource)} (${ruleCountText})`;
}

export function formatUpdate(update: PreparedUpdate): string[] {
  const { changes, flags } = update;
  const lines = [
    formatHeading(update),
    ...changes.flatMap(formatChange),
    ...flags.map(({ rule, flag }) => `  flagged  ${rule.name}: ${formatFlag(flag)}`),
  ];
  if (isUnreviewedUpdate(update)) lines.push(`  ${UNREVIEWED_NOTE}`);
  return lines;
}

function toChangeJson(change: RuleChange) {
  const { kind, oldRule, newRule } = change;
  const rule = newRule ?? oldRule;
  const renamedRule = kind === 'renamed' ? oldRule : undefined;
  return {
    kind,
    rule: rule?.id ?? '',
    previous_rule: renamedRule?.id ?? null,
    title: getTitle(change) ?? null,
    author: change.author ?? null,
    reason: change.reason ?? null,
    ...(changesFix(change) && { changes_fix: true }),
  };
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
    changes: changes.map(toChangeJson),
    flags: flags.map(({ rule, flag }) => ({ rule: rule.id, ...flag })),
    warnings: listUpdateWarnings(update),
  };
}
