/** `ctx delete`: removes one entry or rule from the project's files, and offers to retire it for its readers. */

import path from 'node:path';
import type { Command } from 'commander';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { getSharedName, type ShareOutcome, WITHHELD_NOTES } from '../../../core/client/operations/change';
import type { ProjectItem } from '../../../core/client/share-states/project-item';
import type { Prompter } from '../../../core/machine/terminal/prompter';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { getShareNote } from '../../../core/model/entry/share-notes';
import { getItemArgument } from '../../../core/model/entry/shared-versions';
import { formatDraftNote } from '../../../core/model/entry/stage-notes';
import { chooseWording } from '../../../core/model/entry/wording';
import { addCommand, createNoticePrinter, formatJsonOutput, sanitizeLine, sanitizeTitle } from '../../common/output';
import { offerToRestore } from '../../common/restore-offer';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';
import { reportShares, shareOutcomeToJson } from '../common/share-report';

interface DeleteFlags extends InputFlags {
  readonly share?: boolean;
  readonly yes?: boolean;
}

/** @throws HubError `usage` unless the user agrees */
async function confirmLoss(item: ProjectItem, prompter: Prompter | undefined): Promise<void> {
  const warning = `Git doesn't have the latest text of the ${getEntryKind(item)} "${sanitizeTitle(item.title)}", so it can't be restored.`;
  if (prompter === undefined) throw new HubError('usage', warning, { advice: 'To delete it anyway, add --yes.' });
  if (!(await prompter.confirm(`${warning} Delete it?`))) throw new HubError('usage', 'Nothing was deleted.');
}

/** Warns if the hub has a newer version. Retiring applies to that version, which the user may not have seen. */
function warnAboutNewerVersion(item: ProjectItem, io: ProgramIo): void {
  const { summary } =
    getShareNote({ type: item.type, share_state: item.state, newer_version: item.newerVersion }) ?? {};
  if (summary !== undefined)
    createNoticePrinter(io)(`${summary}. Your file doesn't have it, but retiring the entry retires that version too.`);
}

/** Describes a retirement that the hub has accepted. Retiring an entry that is only a draft withdraws that draft. */
function describeRetirement(outcome: Extract<ShareOutcome, { kind: 'shared' }>, isDraft: boolean): string {
  const name = getSharedName(outcome);
  if (isDraft) return `Withdrew the draft ${name}.`;
  if (outcome.withheld !== undefined) return `Retired as ${name}, ${WITHHELD_NOTES[outcome.withheld]}.`;
  if (outcome.draft === undefined) return `Retired as ${name}: other projects see that it no longer applies.`;
  return `Retired as ${name}, ${formatDraftNote(outcome.draft)}.`;
}

async function runDelete(reference: string, flags: DeleteFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context, flags.share);
  await checkout.receive();
  const plan = await checkout.plan({ kind: 'delete', id: await requireOwnId(checkout, reference, 'delete', io) });
  const { item, isInGit, isShared, isQueued, canRetire, isDraft, replacementIds } = plan;
  const { id, location } = item;
  const kind = getEntryKind(item);
  const name = getItemArgument(item, chooseWording(io));
  const prompter = createPrompter(flags, io);
  const print = (line: string): void => (flags.json === true ? undefined : io.stdout(`${line}\n`));

  // Warn about what would be lost.
  const hasFile = location !== undefined;
  const isMirrored = await checkout.isMirrored();
  if (hasFile && canRetire && !isMirrored) warnAboutNewerVersion(item, io);
  if (hasFile && !isInGit && flags.yes !== true) await confirmLoss(item, prompter);

  // Delete it here. A shared entry that isn't in this folder's files may still have a queued edit. Keep that edit,
  // unless --share is about to retire the entry.
  const isApplied = hasFile || isQueued || flags.share === true;
  const { files, warnings, retirement } = await checkout.delete(isApplied ? plan : { ...plan, steps: [] });
  for (const warning of warnings) createNoticePrinter(io)(warning);
  if (hasFile) {
    const file = sanitizeLine(path.relative(io.cwd, location.file));
    print(`Deleted ${kind} from ${file}: ${sanitizeTitle(item.title)}`);
  } else {
    print("It isn't in this folder's files.");
  }
  if (plan.original !== undefined)
    print(`That was a copy. Readers still get the decision from ${sanitizeLine(plan.original)}.`);
  if (files.length > 0) print(`Updated ${sanitizeLine(files.join(', '))}`);
  if (isQueued) print('It was still queued, and will not be sent.');

  // Retire it for other projects. If the hub mirrors the repository, merging the deletion does that, so ask only about
  // a draft.
  const needsMerge = isMirrored && !isDraft;
  const asker = needsMerge ? undefined : prompter;
  const shouldRetire =
    canRetire && (flags.share === true || (await asker?.confirm('Retire it for other projects too?')) === true);
  const outcome = shouldRetire
    ? await checkout.apply(retirement).then(
        ({ outcomes }) => outcomes[0],
        onHubError((error): ShareOutcome => ({ kind: 'refused', id, error })),
      )
    : undefined;

  // Say what other projects see now.
  if (outcome?.kind === 'shared') {
    print(describeRetirement(outcome, isDraft));
  } else if (outcome !== undefined) {
    context.exit.code = reportShares([outcome], io);
  } else if (shouldRetire) {
    print('Its retirement is already shared, as a draft.');
  } else if (isDraft) {
    io.stderr(`Other projects still see it as a draft. To withdraw it: ctx withdraw ${name}\n`);
  } else if (canRetire && needsMerge) {
    if (hasFile) print('Readers see it as retired once this is merged.');
    else io.stderr('To retire it, pull, delete it, and merge that.\n');
  } else if (canRetire) {
    io.stderr(`Other projects still see it as current. To retire it: ctx delete ${name} --share\n`);
  } else if (!isQueued && plan.original === undefined) {
    const expectsRetirement = !hasFile || flags.share === true;
    if (expectsRetirement) print("Other projects don't see it as current, so there is nothing to retire.");
  }
  if (!hasFile && canRetire && !shouldRetire) context.exit.code = ERROR_CODE_INFO.bad_data.exit;

  if (isShared) io.stderr(`Its text stays on the hub. If it contains a secret, erase it: ctx retract ${name}\n`);

  // If the deleted entry replaced an older one, offer to restore that. Don't share the restored entry while readers
  // still see the deleted one as current, because they would then have both.
  const shouldShare = !canRetire || (outcome !== undefined && outcome.kind !== 'refused');
  const superseded = await offerToRestore(checkout, replacementIds, { prompter, shouldShare }, io);

  if (flags.json !== true) return;
  const fields = { id, file: location?.file ?? null, deleted: hasFile, superseded };
  io.stdout(formatJsonOutput('deleted', { ...fields, ...(outcome && { share: shareOutcomeToJson(outcome) }) }));
}

const HELP = `
Removes an entry from its file, or deletes a rule's file. Asks first if Git
doesn't have the text. If it was shared, asks whether to retire it, which tells
other projects that it no longer applies. If it replaced another entry, offers
to restore that one. To erase a secret from the hub, use "ctx retract".

Examples:
  $ ctx delete 12
  $ ctx delete no-console --share --yes`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'delete', 'Delete an entry or rule', HELP)
    .argument('<id>', 'An ID, a number assigned by the hub, or the name of a rule')
    .option('--share', 'Retire it for other projects without asking')
    .option('-y, --yes', "Delete text that Git doesn't have without asking")
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((id: string, flags: DeleteFlags) => runDelete(id, flags, context));
}
