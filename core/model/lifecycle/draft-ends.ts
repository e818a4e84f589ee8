/**
 * Finds the drafts that have ended, so that feeds and searches leave them out. A draft, which is a version shared from
 * an unmerged branch, ends when it expires or a user withdraws it.
 *
 * A withdrawal is sent as another draft with the same text and branch. That way, no client or hub, of any version, can
 * take it for a change to the text in effect.
 */

import { DAY_MS } from '../../base/units';
import { getPersonName, type StoredEntry } from '../entry/entry';
import { type DraftEnd, WITHDRAW_TOOL } from '../entry/stage';

/** How long readers are shown a draft, so that an abandoned one needs no cleanup. */
export const DRAFT_LIFETIME_MS = 30 * DAY_MS;

type DraftVersion = { readonly [Key in 'content' | 'client' | 'received_at' | 'meta']?: StoredEntry[Key] | undefined };

/** Whether a version is a withdrawal, or the deletion of an entry that was only a draft. Neither prevents a merge. */
export const endsDraft = ({ meta }: DraftVersion): boolean => meta?.tool?.startsWith(WITHDRAW_TOOL) === true;

export const isWithdrawal = (version: DraftVersion = {}): boolean =>
  version.meta?.draft !== undefined && endsDraft(version);

/**
 * Finds the branch of each draft. One that names none belongs to the branch on which its author has continued it, as
 * when work starts on the default branch.
 * @param versions one entry's versions, oldest first
 */
export function findDraftBranches<V extends DraftVersion>(versions: readonly V[]): Map<V, string> {
  const branches = new Map<V, string>();
  const nextBranchByUser = new Map<string, string>();
  for (const version of versions.toReversed()) {
    const { meta, client = '' } = version;
    if (meta?.draft === undefined) continue;
    const user = getPersonName(client);
    const isContinued = meta.draft === '' && !isWithdrawal(version);
    const branch = isContinued ? (nextBranchByUser.get(user) ?? '') : meta.draft;
    branches.set(version, branch);
    // A user may withdraw a teammate's draft, which doesn't move their own work to that branch.
    if (!isWithdrawal(version)) nextBranchByUser.set(user, branch);
  }
  return branches;
}

/**
 * @param versions one entry's versions, oldest first
 * @returns the drafts that have ended, including the withdrawals themselves
 */
export function findDraftEnds<V extends DraftVersion>(versions: readonly V[], nowMs: number): Map<V, DraftEnd> {
  const ends = new Map<V, DraftEnd>();
  // The loop goes back in time, so these contain what came after the version at hand.
  const withdrawalsByText = new Map<string, DraftEnd>();
  const withdrawalsByWork = new Map<string, DraftEnd>();
  let deletion: DraftEnd | undefined;
  const branches = findDraftBranches(versions);

  for (const version of versions.toReversed()) {
    const { meta, content, client = '', received_at: at = '' } = version;
    if (meta?.draft === undefined) {
      if (endsDraft(version)) deletion = { withdrawn: { client, at } };
      continue;
    }

    const branch = branches.get(version);
    const work = branch === '' ? `by ${getPersonName(client)}` : `on ${branch}`;
    const text = `${meta.draft}\n${content}`;
    if (isWithdrawal(version)) withdrawalsByText.set(text, { withdrawn: { client, at } });
    const withdrawal = withdrawalsByText.get(text) ?? withdrawalsByWork.get(work) ?? deletion;
    // The branch's earlier drafts must not take the withdrawn one's place.
    if (withdrawal !== undefined && !isWithdrawal(version)) withdrawalsByWork.set(work, withdrawal);

    if (withdrawal !== undefined) ends.set(version, withdrawal);
    else if (nowMs - Date.parse(at) > DRAFT_LIFETIME_MS) ends.set(version, { expired: true });
  }
  return ends;
}
