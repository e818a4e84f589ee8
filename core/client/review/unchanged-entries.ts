/** Tells the entries that a change adds or edits from those that it leaves alone. */

import { onHubError } from '../../base/errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { showCommittedFile } from '../../machine/git/committed-files';
import { parseContext } from '../../model/context-files/parse';
import type { EntryView } from '../../reading/view/entry-view';

/** Generated files, which are excluded from the review because their diffs include unrelated changes. */
export const GENERATED_FILES = ['*.lock', '*-lock.json', '*-lock.yaml', '*go.sum', '*CHANGELOG.md'];

/** @param isChanged tests a path that is relative to `root` */
export async function keepUnchangedEntries(
  entries: readonly EntryView[],
  root: string,
  base: string,
  isChanged: (file: string) => boolean,
): Promise<EntryView[]> {
  const changedEntries = new Set(entries.filter(({ isRecord, path = '' }) => isRecord === true && isChanged(path)));
  const localEntries = entries.filter(({ source, isRecord }) => source === 'local' && isRecord !== true);
  for (const [file, fileEntries] of Map.groupBy(localEntries, (entry) => toRelativePath(root, entry.file))) {
    const type = fileEntries[0]?.type;
    if (type === undefined || !isChanged(file)) continue;
    const baseText = await showCommittedFile(root, base, file).catch(onHubError(() => ''));
    const baseContents = new Set(parseContext(type, baseText).entries.map(({ content }) => content));
    for (const entry of fileEntries) if (!baseContents.has(entry.content)) changedEntries.add(entry);
  }
  return entries.filter((entry) => !changedEntries.has(entry));
}
