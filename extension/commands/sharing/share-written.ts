/** Shares an entry that ctx has just written from prompts or from a document, and reports the result. */

import type { ShareOutcome } from '../../../core/client/operations/change';
import type { EntryType } from '../../../core/model/entry/entry';
import { toMessageTitle } from '../../common/safe-text';
import { createAction, showInfo } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import type { Project } from '../../project/project';
import { addMentionSummary } from '../../share/mentions';
import { offerPredecessors } from '../../share/predecessors';
import { shareLocalEntry } from '../../share/share-entry';
import { describeShared, type ReportedOutcome } from '../../share/sharing';
import type { App } from '../common/app';
import { ensureConnected } from '../hubs/connect';

export interface WrittenEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  /** The entry's content before an edit. Absent for a new entry. */
  readonly originalText?: string | undefined;
  /** Whether ctx has just added the entry to its file. */
  readonly isAddition?: boolean;
}

/**
 * Shows a message for the outcome, because nothing else on the screen shows the entry. `Sharing` reports rejections and
 * outages.
 */
function reportOutcome(selected: SelectedEntry, outcome: ReportedOutcome | undefined): void {
  const open = createAction('Open', 'ctxHub.feed.openEntry', selected);
  const title = toMessageTitle(selected.entry.title, 60);
  if (outcome === undefined) {
    void showInfo(`Saved in .context, not shared: ${title}`, open);
  } else if (outcome.kind === 'shared') {
    const copyLink = createAction('Copy Link', 'ctxHub.feed.copyLink', selected);
    void showInfo(addMentionSummary(describeShared(outcome, title), outcome.mentionSummary), open, copyLink);
  }
}

/**
 * Shares an entry that is in its file, and connects the project first if needed.
 * @returns the outcome, or undefined if nothing was shared or queued
 */
export async function shareWrittenEntry(
  app: App,
  project: Project,
  { id, type, title, originalText, isAddition = false }: WrittenEntry,
): Promise<ShareOutcome | undefined> {
  const options = { originalText, isAddition, isSuccessReported: true };
  const isConnected = await ensureConnected(app, project);
  const outcome = isConnected ? await shareLocalEntry(app.sharing, project, id, options) : undefined;
  const selected = { source: project.id, entry: { origin: project.origin, type, id, title } };
  reportOutcome(selected, outcome);
  const isNew = originalText === undefined;
  const isSent = outcome?.kind === 'shared' || outcome?.kind === 'pending';
  if (isNew && isSent) await offerPredecessors(app.sharing, project, id);
  return outcome;
}
