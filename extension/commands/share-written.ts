/** Shares an entry that ctx has just written from prompts or from a document, and reports the result. */

import type { ShareOutcome } from '../../core/client/operations/change';
import type { EntryType } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { createAction, showInfo, showSuccess } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entry-actions';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { offerPredecessors } from '../share/predecessors';
import { describeShared } from '../share/sharing';
import type { App } from './app';
import { ensureConnected } from './connect';

export interface WrittenEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  /** The entry's content before an edit. Absent for a new entry. */
  readonly originalText?: string | undefined;
}

/** Nothing on the screen shows the entry, so every result needs a message. A rejection and an outage have their own. */
function reportOutcome(selected: SelectedEntry, outcome: ShareOutcome | undefined): void {
  const open = createAction('Open', 'ctxHub.feed.openEntry', selected);
  const title = toPlainTitle(selected.entry.title, 60);
  if (outcome === undefined) void showInfo(`Saved in .context, not shared: ${title}`, open);
  else if (outcome.kind === 'pending') showSuccess(`Saved in .context, and queued: ${title}`);
  else if (outcome.kind === 'shared')
    void showInfo(describeShared(outcome, title), open, createAction('Copy Link', 'ctxHub.feed.copyLink', selected));
}

/**
 * Connects the project first if needed.
 * @returns the outcome, or undefined if nothing was shared or queued
 */
export async function shareWrittenEntry(
  app: App,
  project: Project,
  { id, type, title, originalText }: WrittenEntry,
): Promise<ShareOutcome | undefined> {
  const share = async (): Promise<ShareOutcome | undefined> => {
    const checkout = await openEditorCheckout(project.paths);
    const plan = await checkout.plan({ kind: 'share', ids: [id], isDeliberate: true, originalText });
    return app.sharing.share(project, plan, { isSuccessReported: true });
  };
  const outcome = (await ensureConnected(app, project)) ? await share() : undefined;
  reportOutcome({ source: project.id, entry: { origin: project.origin, type, id, title } }, outcome);
  const isSent = outcome?.kind === 'shared' || outcome?.kind === 'pending';
  if (isSent && originalText === undefined) await offerPredecessors(app.sharing, project, id);
  return outcome;
}
