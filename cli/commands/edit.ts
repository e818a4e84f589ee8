/** `ctx edit`: opens one entry or rule in the user's editor, saves it if it is valid, and offers to share it. */
import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { readItemState } from '../../core/client/changes/project-states';
import { saveLocalItem } from '../../core/client/publish/edit-item';
import { findLocalItem, type LocalItem } from '../../core/client/publish/local-item';
import { planShareById } from '../../core/client/publish/plan-share';
import { shareEntry, type ShareOutcome } from '../../core/client/publish/share';
import { isQueuedFromElsewhere, withdrawQueued } from '../../core/client/publish/withdraw-queued';
import { requireConnection } from '../../core/client/state/connection-file';
import type { Prompter } from '../../core/machine/terminal/prompter';
import { refreshRuleIndex } from '../agent-setup/rule-index';
import { editText } from '../common/draft-file';
import { offerToClearFlags } from '../common/flag-offer';
import { addCommand, createNoticePrinter, formatJsonOutput, sanitizeLine, sanitizeTitle } from '../common/output';
import { createPrompter, type InputFlags } from '../common/prompts';
import { toShareOptions } from '../common/share-options';
import type { CommandContext } from './command-context';
import { type OwnItem, receiveNewVersions, resolveOwnItem } from './own-item';
import { reportShares, shareOutcomeToJson } from './share-report';
import { SUMMARIES } from './summaries';

interface EditFlags extends InputFlags {
  readonly share?: boolean;
}

const formatRetracted = (id: string): string =>
  `It was retracted. If your version is safe to share, run: ctx share --id ${id}`;

/** Asks only if readers have an older version, or are about to get one. @returns `undefined` if there is nothing to ask */
async function askToShare(
  { folder, project }: OwnItem,
  id: string,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<boolean | undefined> {
  const { state, versions = [] } = (await readItemState(folder, project, id)) ?? {};
  if (versions.length === 0 || state === 'shared' || state === 'pending') return undefined;
  if (state !== 'retracted') return (await prompter?.confirm('Share the new version?')) === true;
  io.stderr(`${formatRetracted(id)}\n`);
  return undefined;
}

/** Keeps the text before the edit from being sent. @returns whether it was queued */
async function withdrawPreviousText({ folder, project }: OwnItem, id: string, io: ProgramIo): Promise<boolean> {
  const wasWithdrawn = await withdrawQueued(folder, id);
  if (!wasWithdrawn) return false;
  const isShared = (await findLocalItem(folder, project, id)).versions.length > 0;
  const state = isShared ? 'Other projects keep the version before it.' : "The entry isn't shared.";
  io.stderr(`The previous text was waiting in the outbox, and will not be sent. ${state}\n`);
  // Only the hub's response may have been lost, and no record of the attempt is kept.
  io.stderr('If sharing it timed out, the hub may have it anyway. "ctx status" then lists the entry.\n');
  return true;
}

/** @param originalItem the item before the edit */
async function shareEdit({ folder, project }: OwnItem, originalItem: LocalItem, io: ProgramIo): Promise<ShareOutcome> {
  const { id } = originalItem;
  await requireConnection(folder.project, io.env);
  const isUpToDate = await receiveNewVersions(folder, io);
  const newestVersion = (await findLocalItem(folder, project, id)).versions.at(-1);
  // A teammate may have retracted it for a secret that is still in the text.
  if (newestVersion?.redacted === true) throw new HubError('invalid', formatRetracted(id));
  const entry = await planShareById({ folder, project, signal: io.signal }, id, {
    shouldReplace: false,
    originalText: originalItem.content,
    resolveId: () => Promise.resolve(id),
  });
  // If a retraction may have been missed, keep the old text's time. The hub rejects text that predates a retraction.
  const oldTimestamp = isUpToDate ? undefined : (newestVersion?.entry?.timestamp ?? newestVersion?.received_at);
  return shareEntry(folder.project.root, { ...entry, timestamp: oldTimestamp ?? entry.timestamp }, toShareOptions(io));
}

async function runEdit(reference: string, flags: EditFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const ownItem = await resolveOwnItem(reference, 'edit', context);
  const { folder, project } = ownItem;
  const { item } = await findLocalItem(folder, project, ownItem.id);
  if (item === undefined) {
    const advice = `If it is on another branch, merge that first. To retire it: ctx delete ${ownItem.id} --share`;
    throw new HubError('bad_data', "This project shared it, but it isn't in this folder's files.", { advice });
  }
  const { id, kind, file, line } = item;
  const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  const prompter = createPrompter(flags, io);
  const keepsQueued = await isQueuedFromElsewhere(folder, project, id);
  const warnings = await editText(
    {
      fileName: kind === 'rule' ? path.basename(file) : `${kind}.md`,
      text: kind === 'rule' ? item.text : `${item.text.replaceAll(/\r\n?/g, '\n')}\n`,
      alternative: `Edit ${location} directly, then run "ctx share --changed" if it was shared.`,
      describeDraft: (draftFile) => `Your text is in ${draftFile}.`,
      save: (text) => saveLocalItem(folder, project, item, text),
    },
    flags,
    io,
    prompter,
  );
  const isChanged = warnings !== undefined;
  warnings?.forEach(createNoticePrinter(io));
  const updatedFiles = isChanged && kind === 'rule' ? await refreshRuleIndex(folder.project.root, io) : [];
  const saved = await findLocalItem(folder, project, id);
  const title = sanitizeTitle((saved.item ?? item).title);
  const lines = [
    isChanged
      ? `Saved ${kind} in ${location}: ${title}`
      : `Nothing was ${flags.share === true ? 'changed or shared' : 'changed'}, because the file was empty or unchanged.`,
    ...(updatedFiles.length === 0 ? [] : [`Updated ${sanitizeLine(updatedFiles.join(', '))}`]),
  ];
  if (flags.json !== true) io.stdout(`${lines.join('\n')}\n`);
  const shouldShare = isChanged ? (flags.share ?? (await askToShare(ownItem, id, io, prompter))) : undefined;
  const outcome =
    shouldShare === true
      ? await shareEdit(ownItem, item, io).catch(onHubError((error): ShareOutcome => ({ kind: 'refused', id, error })))
      : undefined;
  if (outcome !== undefined) context.exit.code = reportShares([outcome], io, flags.json);
  // A conflict means that the queued text is another branch's, and not the text that was just edited.
  const isHeldBack = shouldShare === false || (outcome?.kind === 'refused' && outcome.error.code !== 'id_conflict');
  const withdrawn = isHeldBack && !keepsQueued && (await withdrawPreviousText(ownItem, id, io));
  if (shouldShare === false)
    io.stderr(
      `${withdrawn ? '' : 'Other projects still have the previous version. '}To share yours: ctx share --id ${id}\n`,
    );
  if (outcome !== undefined) await offerToClearFlags(folder.project, [outcome], flags, io);
  const fields = {
    id,
    title,
    file,
    line,
    changed: isChanged,
    withdrawn,
    ...(outcome && { share: shareOutcomeToJson(outcome) }),
  };
  if (flags.json === true) io.stdout(formatJsonOutput('edited', fields));
}

const HELP = `
Opens one of this project's entries or rules in your editor ($VISUAL, $EDITOR or
Git's core.editor), and saves it if it is valid. An empty or unchanged file
cancels. If it was shared, asks whether to share the new version. Text that is
still waiting in the outbox is replaced if you share the edit, and otherwise
withdrawn.

Examples:
  $ ctx edit 12
  $ ctx edit no-console --share`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'edit', SUMMARIES.edit, HELP)
    .argument('<id>', 'An ID, a number assigned by the hub, or the name of a rule')
    .option('--share', 'Share the new version without asking')
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((id: string, flags: EditFlags) => runEdit(id, flags, context));
}
