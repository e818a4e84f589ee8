/** `ctx accept`: makes a proposal, a draft or an earlier decision current. */

import type { Command } from 'commander';
import type { StepResult } from '../../core/client/operations/change';
import { getAcceptanceLabel } from '../../core/model/entry/stage-notes';
import { chooseWording } from '../../core/model/entry/wording';
import { capitalize } from '../../core/model/fields/labels';
import { IDENTIFIER_HELP } from '../common/entry-options';
import { addCommand, type JsonFlag, printResult, sanitizeTitle } from '../common/output';
import type { CommandContext } from './command-context';
import { openCurrentCheckout, requireOwnId } from './own-item';
import { describeOutcome, reportHeld, reportShares, shareOutcomeToJson } from './share-report';

const toJson = ({ id, title, outcome }: StepResult): object => ({
  id,
  title,
  ...(outcome && { share: shareOutcomeToJson(outcome) }),
});

async function runAccept(reference: string, flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context);
  await checkout.receive();
  const plan = await checkout.plan({ kind: 'accept', id: await requireOwnId(checkout, reference, 'accept', io) });
  const { id, title, was, note } = plan;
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

Example:
  $ ctx accept 12`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'accept', 'Make a proposal, draft or earlier decision current', HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--json', 'Print the result as JSON')
    .action((id: string, flags: JsonFlag) => runAccept(id, flags, context));
}
