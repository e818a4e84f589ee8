/**
 * Reports the outcome of sharing as text, JSON and an exit code. Exit code 75 means that an entry was saved but hasn't
 * been shared yet.
 */

import path from 'node:path';
import { ERROR_CODE_INFO } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import {
  type ChangeResult,
  getSharedName,
  type MergedDraft,
  type SharedOutcome,
  type ShareOutcome,
  WITHHELD_NOTES,
} from '../../../core/client/operations/change';
import type { Checkout, MentioningText } from '../../../core/client/operations/checkout';
import { formatDraftNote } from '../../../core/model/entry/stage-notes';
import { chooseWording, type Wording } from '../../../core/model/entry/wording';
import { createNoticePrinter, sanitizeLine, sanitizeTitle } from '../../common/output';

export function shareOutcomeToJson(outcome: ShareOutcome): object {
  const { id } = outcome;
  const state = outcome.kind;
  if (state === 'shared') {
    const { sequence, duplicate, number, draft, withheld } = outcome;
    return { id, state, sequence, duplicate, number, draft, withheld };
  }
  const error = state === 'pending' ? outcome.reason : outcome.error;
  return { id, state, code: error.code, reason: error.message };
}

/** Prints a reminder to share the given entries if they now differ from their shared versions. */
export async function printShareHint(checkout: Checkout, changedIds: readonly string[], io: ProgramIo): Promise<void> {
  if (await checkout.isMirrored()) return;
  for (const id of changedIds) {
    const item = await checkout.findItem(id);
    if (item === undefined || item.versions.length === 0) continue;
    if (['shared', 'pending', 'retracted'].includes(item.state)) continue;
    io.stderr('Other projects still have the previous version. To share your changes: ctx share --changed\n');
    return;
  }
}

/** Says which changes readers don't get yet, and any notice about an edited file. */
export function reportHeld({ steps }: ChangeResult, io: ProgramIo): void {
  const warn = createNoticePrinter(io);
  for (const { held, notice } of steps) {
    if (notice !== undefined) warn(notice);
    if (held !== undefined) warn(held);
  }
}

/** Says whom shared texts mention, and warns about a mention that reaches no user. */
export async function reportMentions(
  checkout: Checkout,
  texts: readonly MentioningText[],
  io: ProgramIo,
): Promise<void> {
  const { summary, warning } = await checkout.describeMentions(texts);
  if (summary !== undefined) io.stderr(`${sanitizeLine(summary)}\n`);
  if (warning !== undefined) createNoticePrinter(io)(warning);
}

/** Says which files a share has changed, because the user has yet to commit them. */
export function reportSuperseded({ steps }: Pick<ChangeResult, 'steps'>, io: ProgramIo): void {
  for (const { isChanged, title, location } of steps) {
    if (!isChanged || location === undefined) continue;
    const file = sanitizeLine(path.relative(io.cwd, location.file));
    io.stderr(`Marked as replaced in ${file}: ${sanitizeTitle(title)}\n`);
  }
}

/** Matches a hash or UUID, as opposed to an ID that the user chose. */
const GENERATED_ID = /^(?:[a-z]1-)?[0-9a-f-]{32,36}$/;

/** Returns the exit code. A rejected entry takes precedence over a pending one. */
export function getShareExitCode(outcomes: readonly ShareOutcome[]): number {
  const rejection = outcomes.find((outcome) => outcome.kind === 'refused');
  if (rejection !== undefined) return rejection.error.codeInfo.exit;
  const isPending = outcomes.some((outcome) => outcome.kind === 'pending');
  return isPending ? ERROR_CODE_INFO.not_shared.exit : 0;
}

function formatName(outcome: SharedOutcome): string {
  const name = getSharedName(outcome);
  return GENERATED_ID.test(outcome.id) ? name : `${name} (${outcome.id})`;
}

/** Returns the end of the sentence about a shared entry, which says who gets it. */
function describeReach(outcome: SharedOutcome, isOnlyOutcome: boolean): string {
  if (outcome.withheld !== undefined) return `, ${WITHHELD_NOTES[outcome.withheld]}.`;
  if (outcome.draft !== undefined) return `, ${formatDraftNote(outcome.draft)}.`;
  if (!isOnlyOutcome) return '';
  if (outcome.isPrivate === true) return ': only projects on this machine can see it, because the hub is private.';
  return ': other projects can now see it.';
}

/** Prints a single warning for all pending entries. */
function reportPending(outcomes: readonly ShareOutcome[], io: ProgramIo): void {
  const pending = outcomes.filter((outcome) => outcome.kind === 'pending');
  const [first] = pending;
  if (first === undefined) return;
  const subject = pending.length === 1 ? `Entry ${first.name ?? first.id} is` : `${pending.length} entries are`;
  io.stderr(
    `ctx: warning: saved locally, not shared (${first.reason.code}): ${first.reason.message}\n` +
      `${subject} queued in the outbox, and will be sent on the next sync. To retry now, run "ctx sync".\n`,
  );
}

/**
 * Prints each outcome. With JSON output, it prints only rejections and warnings.
 * @param steps tell which outcomes are retirements that go with a replacement
 * @returns the exit code
 */
export function reportShares(
  outcomes: readonly ShareOutcome[],
  io: ProgramIo,
  isJson = false,
  steps: ChangeResult['steps'] = [],
): number {
  const retirements = steps.filter((step) => step.awaitedId !== undefined);
  const replacedIds = new Set(retirements.map((step) => step.outcome?.id));
  const isOnlyOutcome = outcomes.length === 1;

  for (const outcome of outcomes) {
    if (outcome.kind === 'refused') {
      const { code, message } = outcome.error;
      io.stderr(`ctx: entry ${outcome.name ?? outcome.id} was rejected (${code}): ${message}\n`);
    }
    if (outcome.kind === 'shared' && !isJson) {
      const name = formatName(outcome);
      const statement = replacedIds.has(outcome.id) ? `Shared that ${name} is replaced` : `Shared as ${name}`;
      io.stdout(`${statement}${describeReach(outcome, isOnlyOutcome)}\n`);
    }
  }

  const isPrivate = outcomes.some((outcome) => outcome.kind === 'shared' && outcome.isPrivate === true);
  if (isPrivate && !isOnlyOutcome && !isJson && io.stderrIsTty)
    io.stderr('Only projects on this machine can see these entries, because the hub is private.\n');
  reportPending(outcomes, io);
  return getShareExitCode(outcomes);
}

/**
 * Prints only the rejections, for a command that reports the other outcomes in its own words.
 * @returns the exit code
 */
export function reportRejections(outcomes: readonly ShareOutcome[], io: ProgramIo): number {
  const rejections = outcomes.filter((outcome) => outcome.kind === 'refused');
  return reportShares(rejections, io);
}

/** Returns a sentence that follows the description of a change, or an empty string if nothing was to be shared. */
export function describeOutcome(outcome: ShareOutcome | undefined): string {
  if (outcome === undefined) return '';
  if (outcome.kind === 'pending') return ' The change will be shared when the hub is reachable.';
  if (outcome.kind === 'refused') return ' The change was not shared.';
  if (outcome.withheld !== undefined) return ` The change was shared, ${WITHHELD_NOTES[outcome.withheld]}.`;
  if (outcome.draft === undefined) return ' The change was shared.';
  return ` The change was shared, ${formatDraftNote(outcome.draft)}.`;
}

function formatMergedDraft({ title, isRetired }: MergedDraft, wording: Wording): string {
  const status = isRetired ? `now ${wording.retired}` : 'no longer a draft';
  return `Merged, and ${status}: ${sanitizeTitle(title)}\n`;
}

export const formatMergedDrafts = (drafts: readonly MergedDraft[], io: ProgramIo): string =>
  drafts.map((draft) => formatMergedDraft(draft, chooseWording(io))).join('');
