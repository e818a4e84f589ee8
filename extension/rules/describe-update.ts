/**
 * Describes, in plain text, an update of the rules that a project follows, so that the user can review it. Accepting an
 * update pins it, which copies that version of the rules into `.context/followed/`.
 */

import { pluralize } from '../../core/base/units';
import { formatAuthor, formatFlag, toSingleLine } from '../../core/model/entry/untrusted-text';
import {
  isUnreviewedUpdate,
  listUpdateWarnings,
  REMOVAL_NOTES,
  UNREVIEWED_NOTE,
} from '../../core/rules/following/describe';
import { isWithheld, type RuleChange, type SourceUpdate } from '../../core/rules/following/source-update';
import { formatPinnedRule } from '../../core/rules/formats/followed-file';
import type { PendingUpdate, RuleTextChange } from './rule-info';

const MAX_NOTE_LENGTH = 1_000;

function summarize({ source: { name }, nextSource, changes }: SourceUpdate, isNewSource: boolean): string {
  if (isNewSource) return `${pluralize(nextSource.rules.length, 'rule')} from ${name}`;
  if (changes.length === 0) return `${name} needs to be pinned again`;

  let verb = 'updated';
  if (changes.every(({ kind }) => kind === 'added')) verb = 'added';
  else if (changes.every(({ kind }) => kind === 'removed')) verb = 'removed';
  return `${name} ${verb} ${pluralize(changes.length, 'rule')}`;
}

function toTextChange({ kind, oldRule, newRule, author, reason = 'deleted' }: RuleChange): RuleTextChange {
  // Don't show the old text of a rule that the hub now keeps from readers, because it may contain a secret.
  const shownOldRule = isWithheld(reason) ? undefined : oldRule;
  const name = (newRule ?? oldRule)?.name ?? '';
  const action = kind === 'renamed' ? `renamed from ${oldRule?.name ?? ''}` : kind;
  const byAuthor = author === undefined ? '' : ` by ${toSingleLine(formatAuthor(author))}`;
  return {
    title: (newRule ?? shownOldRule)?.title ?? name,
    description: `Rule ${name}, ${action}${byAuthor}${REMOVAL_NOTES[reason]}`,
    oldText: shownOldRule === undefined ? '' : formatPinnedRule(shownOldRule),
    newText: newRule === undefined ? '' : formatPinnedRule(newRule),
  };
}

function listNotes(update: SourceUpdate, isUnreviewed: boolean): string[] {
  const flagNotes = update.flags.map(({ rule, flag }) => `${rule.name} was flagged: ${formatFlag(flag)}`);
  const notes = [...flagNotes, ...listUpdateWarnings(update)];
  if (isUnreviewed) notes.unshift(UNREVIEWED_NOTE);
  return notes.map((note) => toSingleLine(note, MAX_NOTE_LENGTH));
}

/** Lists what to know before following a source. */
export const listOfferNotes = (update: SourceUpdate): string[] => listNotes(update, !update.nextSource.reviewed);

export function describeRuleUpdate(update: SourceUpdate, isNewSource: boolean): Omit<PendingUpdate, 'id'> {
  // A new source may have a leftover pinned file, but nothing in that file applies yet.
  const changes = isNewSource ? [] : update.changes;
  const repinNotes = update.changes.length === 0 ? ['No rule changes. Accepting regenerates the pinned file.'] : [];

  const withheld: string[] = [];
  for (const { oldRule, reason } of changes) {
    if (oldRule !== undefined && isWithheld(reason)) withheld.push(oldRule.id);
  }

  return {
    source: update.source.name,
    isNewSource,
    summary: summarize(update, isNewSource),
    notes: [...repinNotes, ...listNotes(update, isUnreviewedUpdate(update))],
    changes: changes.map(toTextChange),
    withheld,
  };
}
