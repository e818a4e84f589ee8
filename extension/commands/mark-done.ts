/** Done, which takes an entry's mentions off "For you" without a reply. */

import { showSuccess } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entry-actions';
import { readEntry } from '../feed/entry-reader';
import type { App } from './app';

export async function markDone({ projects, feed }: App, { source, entry }: SelectedEntry): Promise<void> {
  // A page may name an earlier version than the feed does.
  const page = await readEntry(projects, { ...entry, source });
  const hadMentions = await feed.markDone(page?.shared?.newest ?? entry);
  showSuccess(hadMentions ? 'Done' : 'No mention waits for you on this entry');
}
