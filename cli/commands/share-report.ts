/**
 * Reports the outcome of sharing as text, JSON and an exit code. Exit code 75 means that an entry was saved but hasn't
 * been shared yet.
 */

import path from 'node:path';
import { ERROR_CODE_INFO } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { ChangeResult, MergedDraft, ShareOutcome } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { formatDraftNote } from '../../core/entry/stage-notes';
import { createNoticePrinter, sanitizeLine, sanitizeTitle } from '../common/output';

export function shareOutcomeToJson(outcome: ShareOutcome): object {
  const { id, kind: state } = outcome;
  if (state === 'shared')
    return {
      id,
      state,
      sequence: outcome.sequence,
      duplicate: outcome.duplicate,
      number: outcome.number,
      draft: outcome.draft,
    };
  const { code, message: reason } = state === 'pending' ? outcome.reason : outcome.error;
  return { id, state, code, reason };
}

/** Prints a reminder to share the given entries if they now differ from their shared versions. */
export async function printShareHint(checkout: Checkout, changedIds: readonly string[], io: ProgramIo): Promise<void> {
  if (await checkout.isMirrored()) return;
  for (const id of changedIds) {
    const { versions = [], state = 'local' } = (await checkout.findItem(id)) ?? {};
    if (versions.length === 0 || ['shared', 'pending', 'retracted'].includes(state)) continue;
    io.stderr('Other projects still have the previous version. To share your changes: ctx share --changed\n');
    return;
  }
}

/** Says which changes readers don't get yet. */
export function reportHeld({ steps }: ChangeResult, io: ProgramIo): void {
  for (const { held } of steps) if (held !== undefined) createNoticePrinter(io)(held);
}

/** Says which files a share has changed, because the user has yet to commit them. */
export function reportSuperseded({ steps }: Pick<ChangeResult, 'steps'>, io: ProgramIo): void {
  for (const { isChanged, title, location } of steps) {
    if (!isChanged || location === undefined) continue;
    io.stderr(
      `Marked as superseded in ${sanitizeLine(path.relative(io.cwd, location.file))}: ${sanitizeTitle(title)}\n`,
    );
  }
}

/** Matches a user-chosen ID, as opposed to a hash or UUID. */
const CUSTOM_ID_PATTERN = /^(?!(?:[a-z]1-)?[0-9a-f-]{32,36}$)/;

/** Returns the exit code. A rejected entry takes precedence over a pending one. */
export function getShareExitCode(outcomes: readonly ShareOutcome[]): number {
  const rejection = outcomes.find((outcome) => outcome.kind === 'refused');
  if (rejection !== undefined) return rejection.error.codeInfo.exit;
  return outcomes.some(({ kind }) => kind === 'pending') ? ERROR_CODE_INFO.not_shared.exit : 0;
}

/**
 * Prints each outcome, with a single warning for all pending entries.
 * @param steps tell which outcomes are retirements that go with a replacement
 * @returns the exit code
 */
export function reportShares(
  outcomes: readonly ShareOutcome[],
  io: ProgramIo,
  isJson = false,
  steps: ChangeResult['steps'] = [],
): number {
  const replacedIds = new Set(
    steps.filter(({ awaitedId }) => awaitedId !== undefined).map(({ outcome }) => outcome?.id),
  );
  const isPrivate = outcomes.some((outcome) => outcome.kind === 'shared' && outcome.isPrivate === true);
  const audience = isPrivate
    ? 'only projects on this machine can see it, because the hub is private'
    : 'other projects can now see it';
  const suffix = outcomes.length === 1 ? `: ${audience}.` : '';
  for (const outcome of outcomes) {
    const { id, kind } = outcome;
    if (kind === 'shared' && !isJson) {
      const { sequence, number = sequence, draft } = outcome;
      const ending = draft === undefined ? suffix : `, ${formatDraftNote(draft)}.`;
      const name = `#${number}${CUSTOM_ID_PATTERN.test(id) ? ` (${id})` : ''}`;
      io.stdout(`Shared ${replacedIds.has(id) ? `that ${name} is replaced` : `as ${name}`}${ending}\n`);
    }
    if (kind === 'refused')
      io.stderr(`ctx: entry ${id} was rejected (${outcome.error.code}): ${outcome.error.message}\n`);
  }
  if (isPrivate && !isJson && outcomes.length > 1 && io.stderrIsTty)
    io.stderr('Only projects on this machine can see these entries, because the hub is private.\n');
  const pendingCount = outcomes.filter(({ kind }) => kind === 'pending').length;
  const firstPending = outcomes.find((outcome) => outcome.kind === 'pending');
  if (firstPending !== undefined) {
    const subject = pendingCount === 1 ? `Entry ${firstPending.id} is` : `${pendingCount} entries are`;
    io.stderr(
      `ctx: warning: saved locally, not shared (${firstPending.reason.code}): ${firstPending.reason.message}\n` +
        `${subject} in the outbox and will be sent on the next sync. To retry now, run "ctx share".\n`,
    );
  }
  return getShareExitCode(outcomes);
}

/** Returns a sentence that follows the description of a change, or an empty string if nothing was to be shared. */
export function describeOutcome(outcome: ShareOutcome | undefined): string {
  if (outcome === undefined) return '';
  if (outcome.kind === 'pending') return ' The change will be shared when the hub is reachable.';
  if (outcome.kind === 'refused') return ' The change was not shared.';
  return ` The change was shared${outcome.draft === undefined ? '' : `, ${formatDraftNote(outcome.draft)}`}.`;
}

export const formatMergedDrafts = (drafts: readonly MergedDraft[]): string =>
  drafts
    .map(
      ({ title, isRetired }) =>
        `Merged, and ${isRetired ? 'now obsolete' : 'no longer a draft'}: ${sanitizeTitle(title)}\n`,
    )
    .join('');
