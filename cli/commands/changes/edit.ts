/** `ctx edit`: opens one entry or rule in the user's editor, saves it if it is valid, and offers to share it. */

import path from 'node:path';
import type { Command } from 'commander';
import { COLOR_CODES_NOTICE, hasColorCodes } from '../../../core/base/color-codes';
import { HubError, onHubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { type ChangeResult, listSharedTexts, type ShareOutcome } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { isQueuedFromElsewhere, type ProjectItem } from '../../../core/client/share-states/project-item';
import { requireConnection } from '../../../core/client/state/connection-file';
import { fromEntryDocument, toEntryDocument } from '../../../core/documents/authoring/entry-document';
import { readRegularFile } from '../../../core/machine/files/regular-file';
import type { Prompter } from '../../../core/machine/terminal/prompter';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { toLf } from '../../../core/model/context-files/fields';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { formatRetractionAdvice, getItemArgument } from '../../../core/model/entry/shared-versions';
import { getStateLabel } from '../../../core/model/entry/stage';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { chooseWording } from '../../../core/model/entry/wording';
import { editFile, editText } from '../../common/draft-file';
import { offerToClearFlags } from '../../common/flag-offer';
import { offerToJoin } from '../../common/join-offer';
import {
  addCommand,
  createNoticePrinter,
  formatJsonOutput,
  printResult,
  sanitizeLine,
  sanitizeTitle,
} from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId } from '../common/own-item';
import {
  printShareHint,
  reportHeld,
  reportMentions,
  reportShares,
  reportSuperseded,
  shareOutcomeToJson,
} from '../common/share-report';
import { SUMMARIES } from '../common/summaries';

interface EditFlags extends InputFlags {
  readonly share?: boolean;
}

/**
 * Asks only if readers have an older version, or are about to get one.
 * @returns `undefined` if there is nothing to ask
 */
async function askToShare(
  { id, state, versions }: ProjectItem,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<boolean | undefined> {
  if (versions.length === 0 || state === 'shared' || state === 'pending') return undefined;
  if (state !== 'retracted') return (await prompter?.confirm('Share the new version?')) === true;
  io.stderr(`It was retracted. ${formatRetractionAdvice(id, versions)}\n`);
  return undefined;
}

/**
 * Keeps the text before the edit from being sent.
 * @returns whether it was queued
 */
async function unqueuePreviousText(checkout: Checkout, id: string, io: ProgramIo): Promise<boolean> {
  const { steps } = await checkout.change({ kind: 'unqueue', id });
  if (!steps.some(({ wasUnqueued }) => wasUnqueued)) return false;
  const { versions = [] } = (await checkout.findItem(id)) ?? {};
  const state = versions.length > 0 ? 'Other projects keep the version before it.' : "The entry isn't shared.";
  io.stderr(`The previous text was still queued, and will not be sent. ${state}\n`);
  // Only the hub's response may have been lost, and no record of the attempt is kept.
  io.stderr('If sharing it timed out, the hub may have it anyway. "ctx status" then lists the entry.\n');
  return true;
}

/**
 * Reports that an edit has changed the entry's stage. Any edit makes a section that states a status take effect, which
 * its author may not expect.
 */
function reportNewStage(oldItem: ProjectItem, newItem: ProjectItem, io: ProgramIo): void {
  const getStage = ({ type, content = '' }: ProjectItem) => getDeclaredStage({ type, content });
  const stage = getStage(newItem);
  if (stage !== getStage(oldItem))
    io.stderr(`By its status, this ${getEntryKind(newItem)} is now ${getStateLabel({ stage }) ?? stage}.\n`);
}

/** @param originalItem the item before the edit */
async function shareEdit(
  checkout: Checkout,
  { id, content }: ProjectItem,
  flags: EditFlags,
  io: ProgramIo,
): Promise<readonly ShareOutcome[]> {
  await requireConnection(checkout.paths, io.env);
  await checkout.receive(REQUEST_TIMEOUT_MS);
  const plan = await checkout.plan({ kind: 'share', ids: [id], originalText: content });
  const result = await checkout.apply(await offerToJoin(checkout, plan, flags, io));
  reportSuperseded(result, io);
  reportHeld(result, io);
  await reportMentions(checkout, listSharedTexts(result), io);
  return result.outcomes;
}

/** A decision record is a document of its own, so it is edited in place. */
async function editRecord(
  checkout: Checkout,
  item: ProjectItem,
  record: string,
  flags: EditFlags,
  { io, exit }: CommandContext,
): Promise<void> {
  const { id, title } = item;
  const file = path.join(checkout.paths.root, record);
  const name = sanitizeLine(path.relative(io.cwd, file));
  const readText = async (): Promise<string | undefined> => (await readRegularFile(file))?.bytes.toString();
  const oldText = await readText();
  if (oldText === undefined) {
    const advice = 'Pull, or check out the default branch.';
    throw new HubError('bad_data', `"${sanitizeTitle(title)}" comes from ${name}, which isn't in this folder.`, {
      advice,
    });
  }

  await editFile(file, `Edit ${name} directly, and merge the change.`, flags, io);
  const changed = (await readText()) !== oldText;
  if (flags.share === true) checkout.keepGitAnswers();
  else checkout.reload();

  const isMirrored = await checkout.isMirrored();
  const text = changed
    ? `Saved ${name}.${isMirrored ? ' Readers get the change once it is merged.' : ''}`
    : `${name} is unchanged.`;
  if (flags.json !== true) io.stdout(`${text}\n`);

  const savedItem = changed && !isMirrored ? await checkout.findItem(id) : undefined;
  const shouldShare =
    changed && (flags.share ?? (savedItem && (await askToShare(savedItem, io, createPrompter(flags, io)))));
  const outcomes = shouldShare === true ? await shareEdit(checkout, item, flags, io) : [];
  exit.code = reportShares(outcomes, io, flags.json);
  if (changed && shouldShare !== true) await printShareHint(checkout, [id], io);

  const fields = {
    id,
    title,
    file,
    line: 1,
    changed,
    withdrawn: false,
    ...(outcomes[0] && { share: shareOutcomeToJson(outcomes[0]) }),
  };
  printResult(flags, io, 'edited', fields, '');
}

async function runEdit(reference: string, flags: EditFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context, flags.share);
  await checkout.receive();
  const item = await checkout.findItemToEdit(await requireOwnId(checkout, reference, 'edit', io));

  const { id } = item;
  const kind = getEntryKind(item);
  const record = await checkout.findRecord(item);
  if (record !== undefined) return editRecord(checkout, item, record, flags, context);
  if (item.location === undefined) {
    const advice = `If it is on another branch, merge that first. To retire it: ctx delete ${getItemArgument(item, chooseWording(io))} --share`;
    throw new HubError('bad_data', "This project shared it, but it isn't in this folder's files.", { advice });
  }

  const { file, line, text: oldText } = item.location;
  const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  const prompter = createPrompter(flags, io);
  const write = async (text: string): Promise<ChangeResult | undefined> =>
    text === toLf(oldText) ? undefined : checkout.change({ kind: 'edit', item, text });
  const save = (document: string, draftFile: string): Promise<ChangeResult | undefined> => {
    if (kind === 'rule') return write(document);
    return checkout.writeWithPastedFiles({ file: draftFile, text: document, oldText }, async (moved) => {
      const warn = createNoticePrinter(io);
      for (const warning of moved.warnings) warn(warning);
      const written = await write(fromEntryDocument(kind, oldText, moved.text));
      if (written !== undefined && hasColorCodes(moved.text)) warn(COLOR_CODES_NOTICE);
      return written;
    });
  };

  const result = await editText(
    {
      fileName: kind === 'rule' ? path.basename(file) : `${kind}.md`,
      text: kind === 'rule' ? oldText : toEntryDocument(kind, oldText),
      alternative: `Edit ${location} directly, then run "ctx share --changed" if it was shared.`,
      describeDraft: (draftFile) => `Your text is in ${draftFile}.`,
      save,
    },
    flags,
    io,
    prompter,
  );
  if (flags.share === true) checkout.keepGitAnswers();

  const isChanged = result !== undefined;
  const { files: updatedFiles = [], warnings = [] } = result?.steps[0]?.ruleUpdate ?? {};
  for (const warning of warnings) createNoticePrinter(io)(warning);
  const savedItem = (await checkout.findItem(id)) ?? item;
  const title = sanitizeTitle(savedItem.title);
  const unchangedText = `Nothing was ${flags.share === true ? 'changed or shared' : 'changed'}, because the file was empty or unchanged.`;
  const lines = [isChanged ? `Saved ${kind} in ${location}: ${title}` : unchangedText];
  if (updatedFiles.length > 0) lines.push(`Updated ${sanitizeLine(updatedFiles.join(', '))}`);
  if (flags.json !== true) io.stdout(`${lines.join('\n')}\n`);
  reportNewStage(item, savedItem, io);

  const shouldShare = isChanged ? (flags.share ?? (await askToShare(savedItem, io, prompter))) : undefined;
  const refuse = (error: HubError): readonly ShareOutcome[] => [{ kind: 'refused', id, error }];
  const outcomes = shouldShare === true ? await shareEdit(checkout, item, flags, io).catch(onHubError(refuse)) : [];
  const [outcome] = outcomes;
  context.exit.code = reportShares(outcomes, io, flags.json);

  // A conflict means that the queued text is another branch's, and not the text that was just edited.
  const isHeldBack = shouldShare === false || (outcome?.kind === 'refused' && outcome.error.code !== 'id_conflict');
  const wasUnqueued = isHeldBack && !isQueuedFromElsewhere(item) && (await unqueuePreviousText(checkout, id, io));
  if (shouldShare === false && (await checkout.isMirrored())) io.stderr('Readers get the edit once it is merged.\n');
  else if (shouldShare === false)
    io.stderr(
      `${wasUnqueued ? '' : 'Other projects still have the previous version. '}To share yours: ctx share --id ${getItemArgument(savedItem, chooseWording(io))}\n`,
    );
  if (outcome !== undefined) await offerToClearFlags(checkout, [outcome], flags, io);

  const fields = {
    id,
    title,
    file,
    line,
    changed: isChanged,
    withdrawn: wasUnqueued,
    ...(outcome && { share: shareOutcomeToJson(outcome) }),
  };
  if (flags.json === true) io.stdout(formatJsonOutput('edited', fields));
}

const HELP = `
Opens one of this project's entries or rules in your editor ($VISUAL, $EDITOR or
Git's core.editor), and saves it if it is valid. A decision or learning opens as
a Markdown document, "# Title" and its text, and keeps its ID and date. An empty
or unchanged file cancels. If it was shared, asks whether to share the new
version. Text that is still queued in the outbox is replaced if you share the
edit, and otherwise dropped.

Examples:
  $ ctx edit 12
  $ ctx edit no-console --share`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'edit', SUMMARIES.edit, HELP)
    .argument('<id>', 'An ID, a number assigned by the hub, or the name of an ADR or rule')
    .option('--share', 'Share the new version without asking')
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((id: string, flags: EditFlags) => runEdit(id, flags, context));
}
