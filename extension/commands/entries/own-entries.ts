/** Edit, Accept, Withdraw, Keep, Done, Retire and Delete for a project's own entries. */

import fs from 'node:fs';
import * as vscode from 'vscode';
import { MAX_REASON_LENGTH } from '../../../core/base/limits';
import { pluralize } from '../../../core/base/units';
import { findRepliesBeforeAccepting, type RepliesBeforeAccepting } from '../../../core/client/catalog/user-feed';
import type { Change, ChangeResult } from '../../../core/client/operations/change';
import { toEntryDocument } from '../../../core/documents/authoring/entry-document';
import { hasHeadingEntries } from '../../../core/model/context-files/parse';
import { keepNewestNotes, type Note } from '../../../core/model/entry/notes';
import { formatDraftName, getAcceptanceLabel } from '../../../core/model/entry/stage-notes';
import { describeTally } from '../../../core/model/entry/tally';
import { WORDING } from '../../../core/model/entry/wording';
import { summarizeNote } from '../../../core/reading/view/previews';
import { toMessageText, toMessageTitle } from '../../common/safe-text';
import { askText, SavedText } from '../../common/text-prompt';
import {
  confirmRisk,
  createAction,
  DISMISS_ACTION,
  showConfirmation,
  showInfo,
  showSuccess,
} from '../../common/vscode-helpers';
import { type SelectedEntry, toSelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { describePlanAudience } from '../../share/audience';
import { copyImages, linkToImageCopies } from '../../share/document-images';
import { showFollowUpOffers, showRestoreOffer } from '../../share/follow-up-offers';
import { saveEntryFiles } from '../../share/local-entry';
import { confirmStep } from '../../share/share-questions';
import type { Sharing } from '../../share/sharing';
import { startWriting } from '../../share/start-writing';
import { type App, requireTrust } from '../common/app';

const KEPT_MESSAGE = 'Kept without sharing. To share later, use Share Existing Entries.';
const GONE_MESSAGE = "This entry is no longer in the project's files.";

/** Opens a decision or a learning in its own document. If the user has already started to edit it, they continue there. */
async function editInDocument({ documents }: App, project: Project, id: string): Promise<void> {
  const started = await documents.findEdit(project.id, id);
  if (started !== undefined) return documents.show(started);
  await saveEntryFiles(project);
  const { type, location } = await (await openEditorCheckout(project.paths)).findItemToEdit(id);
  if (location === undefined) return void showInfo(GONE_MESSAGE);

  const { text, images } = linkToImageCopies(project.paths.root, toEntryDocument(type, location.text));
  const original = { id, text: location.text };
  const { file } = await documents.create({ root: project.id, type, untouchedText: text, original, images }, text);
  await copyImages(project.paths.root, images, file);
  // Put the cursor at the end of the title. The text may end with a status, which the first key would change.
  await startWriting(file, text.indexOf('\n'));
}

/**
 * Opens an entry for editing. A decision or learning gets a document of its own. An ADR already is a document, and a
 * task or a convention is a line in a list, so those are edited in their file.
 */
export async function editEntry(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { owner, local, record } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (owner === undefined || local === undefined || !fs.existsSync(local.file)) return void showInfo(GONE_MESSAGE);
  // In Restricted Mode, ctx writes no files, but the user may.
  if (record === undefined && hasHeadingEntries(local.type) && vscode.workspace.isTrusted)
    return editInDocument(app, owner, local.id);

  const document = await vscode.workspace.openTextDocument(local.file);
  const { range, text } = document.lineAt(Math.min(local.line, document.lineCount) - 1);
  // Put the cursor after the title. A key that is typed in front of a heading would make its entry a part of the one
  // above.
  const { title } = local;
  const column = text.includes(title) ? text.indexOf(title) + title.length : text.length;
  await startWriting(local.file, document.offsetAt(range.start) + column);
}

const MAX_QUOTED_REPLIES = 3;

/** Quotes the open objections and the newest unread replies for a dialog, each on one line. */
function quoteReplies({ objections, unread }: RepliesBeforeAccepting): string[] {
  const quoteNewest = (replies: readonly Note[], count: string): string[] => {
    if (replies.length === 0) return [];
    const { notes, omitted } = keepNewestNotes(replies, MAX_QUOTED_REPLIES);
    return [
      `It has ${count}${omitted === 0 ? ':' : '. The latest:'}`,
      ...notes.map((note) => summarizeNote(note, MAX_REASON_LENGTH)),
    ];
  };
  return [
    ...quoteNewest(objections, pluralize(objections.length, 'open objection')),
    ...quoteNewest(unread, pluralize(unread.length, 'unread reply', 'unread replies')),
  ];
}

const OUTCOME_HINT =
  'An outcome is added to the file with the names of those who agreed and objected, which then stay in Git.';

/** @returns an empty string if the user wants no outcome, or undefined if they canceled */
async function askOutcome(
  name: string,
  { entry }: RepliesBeforeAccepting,
  saved: SavedText,
): Promise<string | undefined> {
  const tally = describeTally(entry.tally);
  const prompt = tally === undefined ? OUTCOME_HINT : `${tally}. ${OUTCOME_HINT}`;
  const placeholder = 'What was agreed? Optional';
  return (await askText({ title: `Accept ${name}`, prompt, placeholder, saved }))?.text;
}

/**
 * Makes a proposal, a draft or an obsolete entry current, after a confirmation with its objections and unread replies, and
 * what it retires. A proposal that was discussed can get an outcome.
 */
export async function acceptEntry(
  { projects, context, hub, sharing }: App,
  { source, entry }: SelectedEntry,
): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return;
  await saveEntryFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const plan = await checkout.plan({ kind: 'accept', id: entry.id });
  const name = `"${toMessageTitle(plan.title)}"`;
  const { id, was, note, steps } = plan;
  if (steps.length === 0) {
    showSuccess(`${name} is already current`);
    return;
  }

  const retiredTitles = steps.filter((step) => step.id !== id).map((step) => `"${toMessageTitle(step.title)}"`);
  const detail = [
    was === 'draft' ? 'It will be current for all readers, although it was not merged.' : 'It becomes current.',
  ];
  if (note !== undefined) detail.push(note);
  if (retiredTitles.length > 0) detail.push(`This retires ${retiredTitles.join(' and ')}.`);
  detail.push(await describePlanAudience(hub, project, plan));

  const verb = was === 'obsolete' ? 'Restore' : 'Accept';
  const question = `${verb} ${name}?`;
  const replies = await findRepliesBeforeAccepting(checkout.catalog, plan);
  const quotes = replies === undefined ? [] : quoteReplies(replies);
  const read = createAction('Read Replies', 'ctxHub.feed.openEntry', toSelectedEntry({ source, entry }));
  const isConfirmed = await (quotes.length === 0
    ? showConfirmation(question, detail.join(' '), verb)
    : confirmRisk(question, [detail.join(' '), ...quotes], read, `${verb} Anyway`));
  if (!isConfirmed) return;

  const saved = new SavedText(context.workspaceState, `outcome.${project.id}.${id}`);
  const takesOutcome = replies?.entry.reply_count !== undefined && was !== 'obsolete' && note === undefined;
  const outcome = takesOutcome ? await askOutcome(name, replies, saved) : '';
  if (outcome === undefined) return;
  const finalPlan = outcome === '' ? plan : await checkout.plan({ kind: 'accept', id, outcome });
  // The user has confirmed what they saw, and planning an outcome syncs.
  if (
    (finalPlan.tally?.objected ?? []).some(
      ({ sequence }) => !plan.tally?.objected.some((voice) => voice.sequence === sequence),
    )
  )
    return void showInfo(
      `A new objection to ${name} has arrived, so nothing was accepted. Your outcome is kept.`,
      read,
    );

  const label = getAcceptanceLabel(was, steps.find((step) => step.id === id)?.edit !== undefined);
  const result = await checkout.apply(finalPlan);
  saved.value = '';
  await reportChange(sharing, project, result, `${label}: ${name}`);
}

/** Hides a draft from readers, after a confirmation that names its author and branch. */
export async function withdrawDraft({ projects }: App, { source, entry }: SelectedEntry): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return;
  const checkout = await openEditorCheckout(project.paths);
  const plan = await checkout.plan({ kind: 'withdraw draft', id: entry.id, branch: entry.draft?.branch });
  const detail = `This is ${formatDraftName(plan.draft)}. ${WORDING.withdrawal}`;
  if (!(await showConfirmation(`Withdraw "${toMessageTitle(plan.draft.title)}"?`, detail, 'Withdraw'))) return;
  await checkout.withdrawDraft(plan);
  await project.refreshShares();
  showSuccess('Draft withdrawn');
}

export async function keepEntry({ projects, feed }: App, { source, entry }: SelectedEntry): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined) return void showInfo(GONE_MESSAGE);
  await feed.keepUnshared(project, entry.id);
  showSuccess(KEPT_MESSAGE);
}

export async function keepAllEntries({ feed }: App): Promise<void> {
  await feed.keepAllUnshared();
  showSuccess(KEPT_MESSAGE);
}

/** Checks the task's box in its file. If the task is shared, its readers get the new state, but no unshared edit. */
export async function finishTask({ projects, sharing }: App, { source, entry }: SelectedEntry): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined || entry.type !== 'task')
    return void showInfo("Select one of your project's tasks in the feed, and try again.");
  if (!(await requireTrust())) return;
  await saveEntryFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const { id } = (await checkout.findItem(entry.id)) ?? entry;
  const result = await checkout.change(
    { kind: 'update', updates: [{ id, state: 'done' }] },
    { ask: (question, step) => confirmStep(project, question, step) },
  );
  await reportChange(sharing, project, result, `Done: "${toMessageTitle(entry.title, 60)}"`);
}

/** Marks an entry or an ADR as obsolete. Its readers get the new status, and any unshared edit if the user agrees. */
export async function retireEntry(
  { projects, context, hub, sharing }: App,
  { source, entry }: SelectedEntry,
): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return;
  const name = `"${toMessageTitle(entry.title, 60)}"`;
  const checkout = await openEditorCheckout(project.paths);
  const { id } = (await checkout.findItem(entry.id)) ?? entry;
  const toChange = (reason?: string): Change<'update'> => ({
    kind: 'update',
    updates: [{ id, verdict: { kind: 'retire', reason } }],
  });

  const saved = new SavedText(context.workspaceState, `retirement.${id}`);
  const answer = await askText({
    title: `Retire ${name}`,
    placeholder: 'Reason (optional)',
    prompt: `Why does it no longer apply? ${await describePlanAudience(hub, project, await checkout.plan(toChange()))}`,
    saved,
  });
  if (answer === undefined) return;

  await saveEntryFiles(project);
  checkout.reload();
  const result = await checkout.change(answer.text === '' ? toChange() : toChange(answer.text), {
    ask: (question, step) => confirmStep(project, question, step),
  });
  saved.value = '';

  await reportChange(sharing, project, result, `Retired: ${name}`);
  if (result.steps.some(({ version }) => version !== undefined)) await showFollowUpOffers(project, result);
  else await showRestoreOffer(project, [id], false);
}

function describeProblem({ held, warning, outcome }: ChangeResult['steps'][number]): string | undefined {
  if (outcome?.kind === 'refused') return outcome.error.message;
  if (outcome?.kind === 'pending') return 'It will be shared when the hub is reachable.';
  return held ?? warning;
}

async function reportChange(sharing: Sharing, project: Project, result: ChangeResult, summary: string): Promise<void> {
  project.syncNow();
  await project.refreshShares();
  sharing.reportEarlierRejections(result);
  const problems = result.steps
    .flatMap((step) => [step.notice, describeProblem(step)])
    .filter((problem) => problem !== undefined);
  if (problems.length === 0) showSuccess(summary);
  else void showInfo(toMessageText(`${summary}. ${[...new Set(problems)].join(' ')}`), DISMISS_ACTION);
}

/** Removes an entry from its file after a confirmation. If readers see it as current, retires it for them too. */
export async function deleteEntry({ projects, sharing }: App, { source, entry }: SelectedEntry): Promise<void> {
  const project = projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return;
  await saveEntryFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const { id } = (await checkout.findItem(entry.id)) ?? {};
  // For an ADR, planning fails with the name of its file.
  const plan = id === undefined ? undefined : await checkout.plan({ kind: 'delete', id });
  const location = plan?.item.location;
  if (id === undefined || plan === undefined || location === undefined) return void showInfo(GONE_MESSAGE);

  const { item, isInGit, isQueued, isShared, canRetire, replacementIds } = plan;
  const detail = [
    `This removes the entry from ${vscode.workspace.asRelativePath(location.file)}.`,
    isInGit ? 'You can restore it from Git.' : "Git doesn't have this text, so it can't be restored.",
  ];
  if (isQueued) detail.push("It is still queued, and won't be sent.");
  if (canRetire) {
    const waitsForMerge = !plan.isDraft && (await checkout.isMirrored());
    detail.push(`Readers will see it as retired${waitsForMerge ? ' once this is merged' : ''}.`);
  }
  if (isShared) detail.push('To erase it from the hub, for example because of a secret, use Retract instead.');
  if (!(await showConfirmation(`Delete "${toMessageTitle(item.title)}"?`, detail.join(' '), 'Delete'))) return;

  // If the entry can't be retired, it has to keep its row, so that the user can try again.
  const { retirement } = await checkout.delete(plan, { mustRetire: true });
  const isRetiring = retirement.steps.some(({ version, refusal }) => version !== undefined || refusal !== undefined);
  const outcome = isRetiring ? await sharing.share(project, retirement) : undefined;
  await project.refreshShares();

  const isStillCurrent = isRetiring && (outcome === undefined || outcome.kind === 'refused');
  if (isStillCurrent)
    void showInfo(
      `Deleted here, but readers still see the entry. To retire it, run "ctx delete ${id} --share".`,
      DISMISS_ACTION,
    );
  else showSuccess(outcome?.kind === 'shared' ? 'Entry deleted and retired' : 'Entry deleted');
  // Sharing the retirement has already made this offer.
  if (outcome === undefined || isStillCurrent) await showRestoreOffer(project, replacementIds, !isStillCurrent);
}
