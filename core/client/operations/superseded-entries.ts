/** Finds the entries that another one replaced, and the status that they had before. */
import type { EntryType } from '../../entry/entry';
import { getEntryStatus } from '../../entry/status';
import { readCurrentBranch } from '../../git/default-branch';
import { getMetadataField } from '../../markdown/metadata-fields';
import { findUntitledReferences, isSupersededBy } from '../../review/references';
import { SharedTexts } from '../share-states/shared-texts';
import type { EntryVersion } from '../outbox/entry-versions';
import type { LocalEntry } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';

/** @param ids the IDs of the replacement's versions */
export const selectSuperseded = (entries: readonly LocalEntry[], ids: readonly string[]): LocalEntry[] =>
  entries.filter(({ entry, blocker }) => blocker === undefined && isSupersededBy(entry.content, ids));

/** Whether the text is superseded by an entry of this project that has been deleted or retired since. */
export function hasLostReplacement(entries: readonly LocalEntry[], content: string): boolean {
  const replacement = findUntitledReferences(content).find(({ id }) => isSupersededBy(content, [id]));
  if (replacement === undefined) return false;
  const { entry } = entries.find(({ id }) => id === replacement.id) ?? {};
  return entry === undefined || isRetiredWithoutSuccessor(entry);
}

export const isRetiredWithoutSuccessor = (entry: { readonly type: EntryType; readonly content: string }): boolean =>
  getEntryStatus(entry) === 'past' && !isSuperseded(entry.content);

export const isSuperseded = (content: string): boolean =>
  getMetadataField(content, 'status')?.startsWith('Superseded') === true;

/** Returns the status that an entry had before it became obsolete. An empty status removes the field. */
export async function findPreviousStatus(
  folder: HubFolder,
  type: EntryType,
  versions: readonly EntryVersion[],
): Promise<string> {
  const texts = await SharedTexts.load(folder, versions);
  const branch = (await readCurrentBranch(folder.project.root)) ?? '';
  const activeTexts = versions
    .flatMap((version) => texts.get(version) ?? [])
    .filter(({ content }) => getEntryStatus({ type, content }) !== 'past');
  // Another branch's draft has no say, unless the entry has never counted.
  const { content: lastCurrentText } =
    activeTexts.findLast(({ meta }) => (meta?.draft ?? branch) === branch) ?? activeTexts.at(-1) ?? {};
  const status = lastCurrentText && getMetadataField(lastCurrentText, 'status');
  if (status !== undefined && !status.includes('\n')) return status;
  return type === 'decision' ? 'Accepted' : '';
}
