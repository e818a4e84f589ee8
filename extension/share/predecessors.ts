/** Shares an entry that is in its file, and asks whether it replaces the entries that it resembles. */

import type { ShareOutcome } from '../../core/client/operations/change';
import type { ProjectItem } from '../../core/client/share-states/project-item';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { findReplacedReferences, formatReference } from '../../core/lifecycle/references';
import type { EntryView } from '../../core/view/entry-view';
import { pickMany } from '../common/pick-many';
import { toQuickPickText } from '../common/safe-text';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { saveEntryFiles } from './local-entry';
import type { Sharing } from './sharing';

interface ShareOptions {
  /** The entry's content before an edit that ctx has just made. */
  readonly originalText?: string | undefined;
  /** Whether the caller has a message of its own for success. */
  readonly isSuccessReported?: boolean;
}

export async function shareLocalEntry(
  sharing: Sharing,
  project: Project,
  id: string,
  { originalText, isSuccessReported = false }: ShareOptions = {},
): Promise<ShareOutcome | undefined> {
  const checkout = await openEditorCheckout(project.paths);
  const plan = await checkout.plan({ kind: 'share', ids: [id], isDeliberate: true, originalText });
  return sharing.share(project, plan, { isSuccessReported });
}

const findItem = async ({ paths }: Project, id: string): Promise<ProjectItem | undefined> =>
  (await openEditorCheckout(paths)).findItem(id);

/** Lists the local entries that resemble an entry, unless that says itself what it replaces. */
async function listCandidates(project: Project, { id, title, content = '' }: ProjectItem): Promise<EntryView[]> {
  if (findReplacedReferences(content).length > 0) return [];
  const similarEntries = await project.openCatalog().findSimilar({ id, title, content });
  return similarEntries.filter(({ source, stage }) => source === 'local' && stage !== 'obsolete');
}

/**
 * Writes the entries that the user picks into the entry's `Replaces` field.
 * @returns their number, or undefined if the user canceled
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
  if (picked === undefined || picked.length === 0) return picked?.length;
  await saveEntryFiles(project);
  const fields = { replaces: picked.map(({ reference }) => reference).join('; ') };
  await (await openEditorCheckout(project.paths)).change({ kind: 'update', updates: [{ id, fields }], isLocal: true });
  return picked.length;
}

/** Like {@link shareLocalEntry}, but first asks what a new entry replaces. */
export async function shareWithPredecessors(
  sharing: Sharing,
  project: Project,
  id: string,
): Promise<ShareOutcome | undefined> {
  const item = await findItem(project, id);
  const isNew = item?.versions.length === 0 && item.blocker === undefined;
  const candidates = isNew ? await listCandidates(project, item) : [];
  if (candidates.length === 0 || (await askForPredecessors(project, id, candidates)) !== undefined)
    return shareLocalEntry(sharing, project, id);
  showSuccess('Saved in .context, not shared');
  return undefined;
}

/** Offers that question in a message, for an entry that was shared without it. */
export async function offerPredecessors(sharing: Sharing, project: Project, id: string): Promise<void> {
  const item = await findItem(project, id);
  const candidates = item === undefined ? [] : await listCandidates(project, item);
  if (candidates[0] === undefined) return;
  const run = async (): Promise<void> => {
    if (((await askForPredecessors(project, id, candidates)) ?? 0) > 0) await shareLocalEntry(sharing, project, id);
  };
  void showInfo(`Does the new entry replace "${toPlainTitle(candidates[0].title, 60)}"?`, { title: 'Replace…', run });
}
