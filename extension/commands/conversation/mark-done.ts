/** Done, which takes an entry's mentions off "For you" without a reply. */

import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import type { Undoable } from '../../feed/model/pending-moves';
import type { App } from '../common/app';

const MAX_TITLE_LENGTH = 60;

function offerUndo(title: string, { undo }: Undoable): void {
  const run = async (): Promise<void> => {
    if (!(await undo())) await showWarning('Done can only be undone for ten seconds. You can still reply.');
  };
  void showInfo(`Done with "${toPlainTitle(title, MAX_TITLE_LENGTH)}".`, { title: 'Undo', run });
}

export async function markDone({ projects, feed }: App, { source, entry }: SelectedEntry): Promise<void> {
  // A page may name an earlier version than the feed does.
  const page = await readEntry(projects, { ...entry, source });
  const done = await feed.markDone(page?.shared?.newest ?? entry);
  if (done === undefined) showSuccess('No mention waits for you on this entry');
  else offerUndo(page?.shared?.entry.title ?? 'this entry', done);
}
