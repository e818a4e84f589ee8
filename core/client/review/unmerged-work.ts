/**
 * Adds to a review the entries on which the hub and the default branch disagree, such as a colleague's draft that was
 * never merged, and says whose branch explains each.
 */

import { onHubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import { listBranches } from '../../machine/git/revisions';
import { getPersonName, type StoredEntry } from '../../model/entry/entry';
import { getShareNote } from '../../model/entry/share-notes';
import { getStageNotes } from '../../model/entry/stage-notes';
import { toSafeName } from '../../model/entry/untrusted-text';
import { RELEASED_WORDING, type Wording } from '../../model/entry/wording';
import type { ReviewFinding } from '../../reading/review/findings';
import { type EntryView, getNewestSequence } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import { getProvenance } from '../history/provenance';
import { readConnection } from '../state/connection-file';

type Finding = ReviewFinding<EntryView>;

/**
 * Reports an entry that is behind a version which was shared without a file. Such a version is on no branch, so no
 * merge will ever bring it to this one.
 */
function describeDisagreement(entry: EntryView, newest: StoredEntry | undefined): Finding | undefined {
  const { id, number = id, share_state: state, newer_version: newerVersion } = entry;
  if (state !== 'behind' || newerVersion?.merged === true || newest === undefined) return undefined;
  if (newerVersion?.revertedTo !== undefined) return undefined;
  if (newest.meta?.draft !== undefined || getProvenance(newest).source !== 'no file') return undefined;

  const followCommand =
    newerVersion?.declaredStage === 'obsolete' ? shellCommand`ctx delete ${number}` : shellCommand`ctx edit ${number}`;
  const why = [
    `${getShareNote(entry, RELEASED_WORDING)?.summary ?? ''}, but no branch has that change.`,
    `To make the same change in the file: ${followCommand}`,
    shellCommand`To undo the change for all readers: ctx share --id ${id} --replace`,
  ];
  return { entry, why };
}

async function findDisagreements(catalog: Catalog, entries: readonly EntryView[]): Promise<Finding[]> {
  const disagreements: Finding[] = [];
  for (const entry of entries) {
    if (entry.source !== 'local' || entry.share_state !== 'behind') continue;
    const newest = await catalog.getVersion(entry.newer_version?.sequence ?? 0).catch(onHubError(() => undefined));
    if (newest?.sequence !== getNewestSequence(entry)) continue;

    const disagreement = describeDisagreement(entry, newest);
    if (disagreement !== undefined) disagreements.push(disagreement);
  }
  return disagreements;
}

/**
 * Names the author and branch of each unmerged finding, and adds colleagues' drafts, which are the least urgent.
 * @param entries the project's
 */
export async function addUnmergedWork(
  catalog: Catalog,
  findings: readonly Finding[],
  entries: readonly EntryView[],
  wording: Wording,
): Promise<readonly Finding[]> {
  // Loading the findings has already reported an unusable cache.
  const drafts = await catalog.listDrafts().catch(onHubError(() => []));
  const disagreements = await findDisagreements(catalog, entries);

  const draftsBySequence = new Map<number | undefined, EntryView>(drafts.map((entry) => [entry.sequence, entry]));
  const branches = drafts.length === 0 ? [] : await listBranches(catalog.paths.root);
  const describeDraft = (entry: EntryView) => {
    const hasBranch = branches.some(({ name }) => name === entry.draft?.branch);
    const why = getStageNotes(entry, wording).map(({ text }) => text);
    return { hasBranch, why: hasBranch ? why : [...why, 'This clone has no such branch.'] };
  };

  const describedFindings = findings.map((finding): Finding => {
    const { share_state: state, client } = finding.entry;
    if (state !== 'unmerged') return finding;
    const draft = draftsBySequence.get(getNewestSequence(finding.entry));
    const authorReasons = client === undefined ? [] : [`Its author is ${toSafeName(getPersonName(client))}.`];
    const { why, hasBranch } = draft?.draft ? describeDraft(draft) : { why: authorReasons, hasBranch: false };
    return { ...finding, why: [...finding.why, ...why], hasBranch };
  });

  const listedSequences = new Set(findings.map(({ entry }) => getNewestSequence(entry)));
  const isUnlisted = (entry: EntryView): boolean => !listedSequences.has(getNewestSequence(entry));
  const user = getPersonName((await readConnection(catalog.reader, catalog.options.env))?.client ?? '');
  const otherDrafts = drafts.filter(
    ({ draft, dormant }) => draft !== undefined && dormant !== true && getPersonName(draft.client) !== user,
  );

  return [
    ...disagreements,
    ...describedFindings,
    ...otherDrafts.filter(isUnlisted).map((entry) => ({ entry, ...describeDraft(entry) })),
  ];
}
