/** The Done command on one of the project's own tasks. */

import { toPlainTitle } from '../../core/entry/untrusted-text';
import { showInfo } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entry-actions';
import { openEditorCheckout } from '../project/open-checkout';
import { saveEntryFiles } from '../share/local-entry';
import { confirmStep } from '../share/share-questions';
import { type App, requireTrust } from './app';
import { reportChange } from './own-entries';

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
  await reportChange(sharing, project, result, `Done: "${toPlainTitle(entry.title, 60)}"`);
}
