/** `ctx accept`: makes a proposal, a draft or an earlier decision current. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import { pluralize } from '../../../core/base/units';
import { findRepliesBeforeAccepting, saveReadPositions } from '../../../core/client/catalog/user-feed';
import type { StepResult } from '../../../core/client/operations/change';
import type { Checkout, PlanOf } from '../../../core/client/operations/checkout';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { keepNewestNotes } from '../../../core/model/entry/notes';
import { getAcceptanceLabel } from '../../../core/model/entry/stage-notes';
import { describeTally } from '../../../core/model/entry/tally';
import { chooseWording } from '../../../core/model/entry/wording';
import { capitalize } from '../../../core/model/fields/labels';
import { toPositions } from '../../../core/model/lifecycle/audience';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { addCommand, printResult, sanitizeLine, sanitizeTitle } from '../../common/output';
import { getTerminalStyle } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';
import { describeOutcome, reportHeld, reportShares, shareOutcomeToJson } from '../common/share-report';
import { SUMMARIES } from '../common/summaries';
import { quoteReply } from '../feed/feed-text';

const toJson = ({ id, title, outcome }: StepResult): object => ({
  id,
  title,
  ...(outcome && { share: shareOutcomeToJson(outcome) }),
});

interface AcceptFlags extends InputFlags {
  readonly message?: string;
}

/**
 * Prints the entry's objections and unread replies. A script isn't stopped by them.
 * @returns whether the entry has any replies
 * @throws HubError `usage` if the user then declines
 */
async function showReplies(
  { catalog }: Checkout,
  plan: PlanOf<'accept'>,
  flags: InputFlags,
  io: ProgramIo,
): Promise<boolean> {
  const { entry, objections = [], unread = [] } = (await findRepliesBeforeAccepting(catalog, plan)) ?? {};
  if (entry === undefined) return false;
  const style = getTerminalStyle(io);
  const title = sanitizeTitle(entry.title);

  const lines: string[] = [];
  if (objections.length > 0) lines.push(`${pluralize(objections.length, 'open objection')} to ${title}:`);
  for (const objection of objections) lines.push(...quoteReply(objection, entry, style));
  const { notes, omitted } = keepNewestNotes(unread);
  if (unread.length > 0) lines.push(`${pluralize(unread.length, 'unread reply', 'unread replies')} to ${title}:`);
  if (omitted > 0)
    lines.push(`    ${pluralize(omitted, 'earlier reply', 'earlier replies')}: ctx show ${entry.number} --all-notes`);
  for (const reply of notes) lines.push(...quoteReply(reply, entry, style));
  const tally = describeTally(entry.tally);
  if (tally !== undefined) lines.push(tally);
  if (lines.length > 0) io.stderr(`${lines.join('\n')}\n`);

  const prompter = objections.length + unread.length > 0 ? createPrompter(flags, io) : undefined;
  if (prompter !== undefined) {
    await saveReadPositions(catalog.reader, io.env, toPositions(entry, [...objections, ...notes], 'read'));
    if (!(await prompter.confirm('Accept it anyway?'))) throw new HubError('usage', 'Nothing was accepted.');
  }
  return entry.reply_count !== undefined;
}

async function runAccept(reference: string, flags: AcceptFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context);
  const outcome = flags.message;
  await checkout.receive();
  const ownId = await requireOwnId(checkout, reference, 'accept', io);
  const plan = await checkout.plan({ kind: 'accept', id: ownId, outcome });
  const { id, title, was, note } = plan;
  const hasReplies = plan.steps.length > 0 && (await showReplies(checkout, plan, flags, io));
  // A user may have answered while this one was reading.
  const isOutdated =
    hasReplies &&
    outcome !== undefined &&
    (await checkout.plan({ kind: 'accept', id: ownId, outcome })).outcome !== plan.outcome;
  if (isOutdated)
    throw new HubError('bad_data', 'Another answer has just arrived, so nothing was accepted. Run this again.');
  const result = await checkout.apply(plan);

  const acceptanceStep = result.steps.find((step) => step.id === id);
  const retirements = result.steps.filter((step) => step !== acceptanceStep);
  const replacedLabel = capitalize(chooseWording(io).replacementVerb);
  const isOnlyOutcome = was === 'current' && outcome !== undefined;
  const label = isOnlyOutcome ? 'Outcome added' : getAcceptanceLabel(was, acceptanceStep?.edit !== undefined);
  const lines = [
    `${label}: ${sanitizeTitle(title)}.${describeOutcome(acceptanceStep?.outcome)}`,
    ...retirements.map((step) => `${replacedLabel}: ${sanitizeTitle(step.title)}.${describeOutcome(step.outcome)}`),
  ];
  if (note !== undefined) lines.push(note);
  if (plan.outcome !== undefined) lines.push(`Outcome: ${sanitizeLine(plan.outcome)}`);
  const fields = { id, title, was, ...(acceptanceStep && toJson(acceptanceStep)), retired: retirements.map(toJson) };
  printResult(flags, io, 'accepted', fields, `${lines.join('\n')}\n`);
  if (hasReplies && outcome === undefined && was !== 'obsolete')
    io.stderr(
      `To record the outcome, and who agreed: ${sanitizeLine(shellCommand`ctx accept ${reference}`)} -m "<text>"\n`,
    );

  context.exit.code = reportShares(
    result.outcomes.filter(({ kind }) => kind !== 'shared'),
    io,
  );
  reportHeld(result, io);
}

const HELP = `
Makes one of this project's entries current, and says what else that changes:
  - A proposal is accepted, and takes the place of the entries that it replaces
  - A draft becomes current, without waiting for its branch to be merged
  - A retired or replaced entry is restored, and replaces its successor

On a branch, accepting a proposal or restoring an entry is itself a draft. In a
mirrored project, it always is, and only a merge makes a draft current.

Prints open objections and unread replies first. In a terminal, it then asks
whether to go on.

With -m, adds that outcome to the end of the entry or ADR, with the names of
those who agreed to this text and those who objected. The names stay in Git.

Examples:
  $ ctx accept 12
  $ ctx accept 12 -m "Billing moves last, in March."`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'accept', SUMMARIES.accept, HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('-m, --message <outcome>', 'Record the outcome, and who agreed and objected')
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((id: string, flags: AcceptFlags) => runAccept(id, flags, context));
}
