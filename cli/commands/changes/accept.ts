/** `ctx accept`: makes a proposal, a draft or an earlier decision current. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { pluralize } from '../../../core/base/units';
import { findUnreadReplies, saveReadPositions } from '../../../core/client/catalog/user-feed';
import type { StepResult } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { keepNewestNotes } from '../../../core/model/entry/notes';
import { getAcceptanceLabel } from '../../../core/model/entry/stage-notes';
import { chooseWording } from '../../../core/model/entry/wording';
import { capitalize } from '../../../core/model/fields/labels';
import { toPositions } from '../../../core/model/lifecycle/audience';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { addCommand, printResult, sanitizeTitle } from '../../common/output';
import { getTerminalStyle } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';
import { describeOutcome, reportHeld, reportShares, shareOutcomeToJson } from '../common/share-report';
import { quoteReply } from '../feed/feed-text';

const toJson = ({ id, title, outcome }: StepResult): object => ({
  id,
  title,
  ...(outcome && { share: shareOutcomeToJson(outcome) }),
});

/**
 * Prints the entry's unread replies, because one may be an objection. A script isn't stopped by them.
 * @throws HubError `usage` if the user then declines
 */
async function showUnreadReplies({ catalog }: Checkout, id: string, flags: InputFlags, io: ProgramIo): Promise<void> {
  const { entry, replies } = (await findUnreadReplies(catalog, id)) ?? {};
  if (entry === undefined || replies === undefined) return;

  const { notes, omitted } = keepNewestNotes(replies);
  const lines = [`${pluralize(replies.length, 'unread reply', 'unread replies')} to ${sanitizeTitle(entry.title)}:`];
  if (omitted > 0)
    lines.push(`    ${pluralize(omitted, 'earlier reply', 'earlier replies')}: ctx show ${entry.number} --all-notes`);
  for (const reply of notes) lines.push(...quoteReply(reply, entry, getTerminalStyle(io)));
  io.stderr(`${lines.join('\n')}\n`);

  const prompter = createPrompter(flags, io);
  if (prompter === undefined) return;
  await saveReadPositions(catalog.reader, io.env, toPositions(entry, notes, 'read'));
  if (!(await prompter.confirm('Accept it anyway?'))) throw new HubError('usage', 'Nothing was accepted.');
}

async function runAccept(reference: string, flags: InputFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context);
  await checkout.receive();
  const plan = await checkout.plan({ kind: 'accept', id: await requireOwnId(checkout, reference, 'accept', io) });
  const { id, title, was, note } = plan;
  if (plan.steps.length > 0) await showUnreadReplies(checkout, id, flags, io);
  const result = await checkout.apply(plan);

  const acceptanceStep = result.steps.find((step) => step.id === id);
  const retirements = result.steps.filter((step) => step !== acceptanceStep);
  const replacedLabel = capitalize(chooseWording(io).replacementVerb);
  const label = getAcceptanceLabel(was, acceptanceStep?.edit !== undefined);
  const lines = [
    `${label}: ${sanitizeTitle(title)}.${describeOutcome(acceptanceStep?.outcome)}`,
    ...retirements.map((step) => `${replacedLabel}: ${sanitizeTitle(step.title)}.${describeOutcome(step.outcome)}`),
  ];
  if (note !== undefined) lines.push(note);
  const fields = { id, title, was, ...(acceptanceStep && toJson(acceptanceStep)), retired: retirements.map(toJson) };
  printResult(flags, io, 'accepted', fields, `${lines.join('\n')}\n`);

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

If the entry has replies that you haven't read, prints them first. In a
terminal, it then asks whether to go on.

Example:
  $ ctx accept 12`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'accept', 'Make a proposal, draft or earlier decision current', HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((id: string, flags: InputFlags) => runAccept(id, flags, context));
}
