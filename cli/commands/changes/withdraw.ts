/** `ctx withdraw`: hides a draft from readers, or drops text that the hub has rejected. */

import { type Command, Option } from 'commander';
import { HubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import { formatEntryName } from '../../../core/model/entry/entry-name';
import { formatDraftName } from '../../../core/model/entry/stage-notes';
import { chooseWording } from '../../../core/model/entry/wording';
import { describeRecord } from '../../../core/reading/view/entry-view';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { addCommand, type JsonFlag, pluralize, printResult, sanitizeLine, sanitizeTitle } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';

interface WithdrawFlags extends JsonFlag {
  readonly branch?: string;
  readonly rejected?: boolean;
}

async function withdrawDraft(reference: string, flags: WithdrawFlags, { io }: CommandContext): Promise<void> {
  const checkout = await openCurrentCheckout({ io });
  await checkout.receive(REQUEST_TIMEOUT_MS);
  const id = await requireOwnId(checkout, reference, 'withdraw', io);
  const plan = await checkout.plan({ kind: 'withdraw draft', id, branch: flags.branch });
  const { draft } = plan;
  const version = plan.steps[0]?.version;
  const label = version && describeRecord(version)?.label;
  const isUsable = label !== undefined && (await checkout.catalog.isUsableLabel(label, draft.number));
  await checkout.withdrawDraft(plan);

  const retirements = plan.steps.slice(1).map((step) => ({ id: step.id, title: step.title }));
  const name = formatEntryName({ label: isUsable ? label : undefined, number: draft.number });
  const lines = [
    `Withdrew ${sanitizeLine(formatDraftName(draft))}: ${name} ${sanitizeTitle(draft.title)}`,
    ...retirements.map(({ title }) => `Also withdrew the draft retirement of: ${sanitizeTitle(title)}`),
    chooseWording(io).withdrawal,
  ];
  printResult(flags, io, 'draft_withdrawn', { id, ...draft, retirements }, `${lines.join('\n')}\n`);
}

async function dropRejected(reference: string, flags: WithdrawFlags, { io }: CommandContext): Promise<void> {
  const checkout = await openCurrentCheckout({ io });
  // Try the reference as it is first, because a rejected edit has an ID that is only in the list of rejected versions.
  let count = await checkout.dropRejected(reference);
  if (count === 0) count = await checkout.dropRejected(await requireOwnId(checkout, reference, 'withdraw', io));
  if (count === 0)
    throw new HubError('bad_data', 'This entry has no rejected text.', {
      advice: 'To list rejected entries, run "ctx status".',
    });
  printResult(
    flags,
    io,
    'rejected_dropped',
    { count },
    `Dropped ${pluralize(count, 'rejected version')}. Your files are unchanged.\n`,
  );
}

const HELP = `
Hides a draft from readers: a new entry, an edit or a retirement. Any writer in
the project can withdraw a draft, and "ctx status" tells its author who did.

This changes no file and no current text, and the draft still becomes current if
it is merged. To erase a secret from the hub, use "ctx retract".

Examples:
  $ ctx withdraw 12
  $ ctx withdraw ADR-7 --branch try-kafka`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'withdraw', 'Withdraw a draft, or drop rejected text', HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--branch <name>', 'The branch, if several have a draft (default: yours)')
    .addOption(new Option('--rejected', 'Drop the text that the hub rejected instead').conflicts('branch'))
    .option('--json', 'Print the result as JSON')
    .action((id: string, flags: WithdrawFlags) =>
      flags.rejected === true ? dropRejected(id, flags, context) : withdrawDraft(id, flags, context),
    );
}
