/** Asks whether an entry replaces the entries that it resembles, before or after it is shared. */

import type { ShareOutcome } from '../../core/client/operations/change';
import type { ProjectItem } from '../../core/client/share-states/project-item';
import { toPlainTitle } from '../../core/model/entry/untrusted-text';
import { findReplacedReferences, formatReference } from '../../core/model/lifecycle/references';
import type { EntryView } from '../../core/reading/view/entry-view';
import { pickMany } from '../common/pick-many';
import { toQuickPickText } from '../common/safe-text';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { saveEntryFiles } from './local-entry';
import { shareLocalEntry } from './share-entry';
import type { Sharing } from './sharing';

/** Lists the local entries that resemble an entry, unless the entry already says what it replaces. */
async function listCandidates(
  project: Project,
  { id, title, content = '' }: Pick<ProjectItem, 'id' | 'title' | 'content'>,
): Promise<EntryView[]> {
  if (findReplacedReferences(content).length > 0) return [];
  const similarEntries = await project.openCatalog().findSimilar({ id, title, content });
  return similarEntries.filter(({ source, stage }) => source === 'local' && stage !== 'obsolete');
}

/**
 * Writes the entries that the user picks into the entry's `Replaces` field.
 * @returns the number of picked entries, or undefined if the user canceled
 */
async function askForPredecessors(
  project: Project,
  id: string,
  candidates: readonly EntryView[],
): Promise<number | undefined> {
  const items = candidates.map((candidate) => ({
    label: toQuickPickText(candidate.title),
    description: candidate.type,
    reference: formatReference({ id: candidate.id, title: candidate.title }),
  }));
  const picked = await pickMany(items, {
    title: 'Does the new entry replace one of these?',
    placeholder: 'Select any entries this replaces, then press Enter to share',
  });
  if (picked === undefined) return undefined;
  if (picked.length === 0) return 0;

  await saveEntryFiles(project);
  const fields = { replaces: picked.map(({ reference }) => reference).join('; ') };
  const checkout = await openEditorCheckout(project.paths);
  await checkout.change({ kind: 'update', updates: [{ id, fields }], isLocal: true });
  return picked.length;
}

/** Like {@link shareLocalEntry}, but first asks what a new entry replaces. */
export async function shareWithPredecessors(
  sharing: Sharing,
  project: Project,
  id: string,
): Promise<ShareOutcome | undefined> {
  const checkout = await openEditorCheckout(project.paths);
  const item = await checkout.findItem(id);
  const isNew = item?.versions.length === 0 && item.blocker === undefined;
  const candidates = isNew ? await listCandidates(project, item) : [];
  if (candidates.length > 0) {
    const pickedCount = await askForPredecessors(project, id, candidates);
    if (pickedCount === undefined) {
      showSuccess('Saved in .context, not shared');
      return undefined;
    }
  }
  return shareLocalEntry(sharing, project, id);
}

/** Asks in a message what an entry replaces, if the entry was shared without that question. */
export async function offerPredecessors(sharing: Sharing, project: Project, id: string): Promise<void> {
  const checkout = await openEditorCheckout(project.paths);
  const item = await checkout.findContent(id);
  if (item === undefined) return;
  const candidates = await listCandidates(project, item);
  const [firstCandidate] = candidates;
  if (firstCandidate === undefined) return;
  const run = async (): Promise<void> => {
    const pickedCount = await askForPredecessors(project, id, candidates);
    if (pickedCount !== undefined && pickedCount > 0) await shareLocalEntry(sharing, project, id);
  };
  void showInfo(`Does the new entry replace "${toPlainTitle(firstCandidate.title, 60)}"?`, { title: 'Replace…', run });
}
