/**
 * Describes an update for review. Text from the source appears only as code or escaped, so that it can't pass for
 * one of our headings or become a link, an image or HTML.
 */
import { pluralize } from '../../core/base/units';
import { formatFlag, toSingleLine, wrapInFence } from '../../core/entry/untrusted-text';
import { isUnreviewedUpdate, listUpdateWarnings, REMOVAL_NOTES, UNREVIEWED_NOTE } from '../../core/rules/describe';
import { formatPinnedRule } from '../../core/rules/followed-file';
import { toCodeSpan, toInlineText } from '../../core/rules/inline-markdown';
import type { Rule } from '../../core/rules/model';
import { isWithdrawn, type RuleChange, type SourceUpdate } from '../../core/rules/source-update';
import type { PendingUpdate } from './rule-info';

const MAX_NOTE_LENGTH = 1_000;

function summarize({ source: { name }, changes }: SourceUpdate, isNewSource: boolean): string {
  const countText = pluralize(changes.length, 'rule');
  if (isNewSource) return `${countText} from ${name}`;
  if (changes.length === 0) return `${name} needs to be pinned again`;
  const kinds = new Set(changes.map(({ kind }) => kind));
  const verb = (['added', 'removed'] as const).find((kind) => kinds.size === 1 && kinds.has(kind)) ?? 'updated';
  return `${name} ${verb} ${countText}`;
}

function formatHeading({ kind, before, after, author, reason = 'deleted' }: RuleChange, isNewSource: boolean): string {
  const action = kind === 'renamed' ? `renamed from ${before?.name ?? ''}` : kind;
  const details = [
    ...(isNewSource ? [] : [action]),
    ...(author === undefined ? [] : [`by ${toCodeSpan(toSingleLine(author))}`]),
  ];
  const suffix = details.length === 0 ? '' : `, ${details.join(' ')}`;
  return `## ${(after ?? before)?.name ?? ''}${suffix}${REMOVAL_NOTES[reason]}`;
}

const formatRuleBlock = (rule: Rule | undefined): string[] =>
  rule === undefined ? [] : [wrapInFence(formatPinnedRule(rule), 'text')];

/** Lists what to know before following a source, as plain text. */
export const listOfferNotes = (update: SourceUpdate): string[] =>
  [
    ...(update.next.reviewed ? [] : [UNREVIEWED_NOTE]),
    ...update.flags.map(({ rule, flag }) => `${rule.name} was flagged: ${formatFlag(flag)}`),
    ...listUpdateWarnings(update),
  ].map((note) => toSingleLine(note, MAX_NOTE_LENGTH));

export function describeRuleUpdate(update: SourceUpdate, isNewSource: boolean): Omit<PendingUpdate, 'id'> {
  const { source, changes, flags } = update;
  const summary = summarize(update, isNewSource);
  const notes = [
    ...(changes.length === 0 ? ['No rule changes. Accepting regenerates the pinned file.'] : []),
    ...(isUnreviewedUpdate(update) ? [UNREVIEWED_NOTE] : []),
    ...flags.map(({ rule, flag }) => `${rule.name} was flagged: ${toCodeSpan(formatFlag(flag))}`),
    ...listUpdateWarnings(update).map((warning) => toInlineText(toSingleLine(warning, MAX_NOTE_LENGTH))),
  ].map((note) => `> ${note}`);
  const formatSide = (select: (change: RuleChange) => Rule | undefined): string => {
    const sections = changes.flatMap((change) => [
      formatHeading(change, isNewSource),
      ...formatRuleBlock(select(change)),
    ]);
    return `${[`# ${summary}`, ...notes, ...sections].join('\n\n')}\n`;
  };
  return {
    source: source.name,
    isNewSource,
    summary,
    // Withdrawn text may contain a secret.
    before: formatSide(({ before, reason }) => (isWithdrawn(reason) ? undefined : before)),
    after: formatSide(({ after }) => after),
    withdrawn: changes.flatMap(({ before, reason }) =>
      before !== undefined && isWithdrawn(reason) ? [before.id] : [],
    ),
  };
}
