/**
 * Lists the user's drafts, and finds those that seem abandoned. That is only ever a reason to offer a withdrawal,
 * because the work may continue in a fork or on another machine. See ADR-10.
 *
 * A "draft" is a version that was shared from a branch before it was merged. `Checkout.listOwnDrafts` calls this.
 */

import { lazy } from '../../base/lazy';
import { findDefaultBranch, readCurrentBranch } from '../../machine/git/default-branch';
import { type Branch, listBranches, listStashCommits } from '../../machine/git/revisions';
import { getPersonName, getTitle } from '../../model/entry/entry';
import type { Abandonment, DraftEnd } from '../../model/entry/stage';
import { findRejection } from '../../model/fields/status-doubt';
import { DRAFT_LIFETIME_MS, findDraftBranches, findDraftEnds } from '../../model/lifecycle/draft-ends';
import type { Version } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { isDeletedInCommits } from '../history/entry-history';
import { VIA_NO_FILE } from '../history/provenance';
import { type DraftEntry, listDrafts, MergedTexts } from '../share-states/drafts';
import { toPlainText } from '../share-states/plain-text';
import { readConnection } from '../state/connection-file';
import type { LoadedProject } from './loaded-project';

export interface OwnDraft extends Pick<DraftEntry, 'id' | 'type' | 'title' | 'number' | 'isReworded'>, DraftEnd {
  readonly content: string;
  /** The branch that it was shared from. Empty if the draft names none, as with a detached commit. */
  readonly branch: string;
  readonly abandoned: Abandonment | undefined;
  /** Whether a text in the files that was never shared would be an edit of it. Set only in a mirrored project. */
  readonly isInProgress: boolean;
}

/** How many branches are searched for one draft's text. */
const MAX_BRANCHES = 20;

/**
 * Whether work may continue on a branch. Of several with one name, only the first in `allBranches` qualifies. That is
 * the local one, if there is one, so its remote copy doesn't hide a revert that isn't pushed yet.
 */
function isOpenBranch(branch: Branch, allBranches: readonly Branch[]): boolean {
  if (branch.isUpstreamGone) return false;
  return allBranches.find((other) => other.name === branch.name)?.ref === branch.ref;
}

/** Looks for a draft's text in the working files, branches and stashes. It caches Git's answers. */
class DraftLocator {
  private readonly tips = new Map<string, MergedTexts>();

  constructor(private readonly loaded: LoadedProject) {}

  private readonly readRefs = lazy(async () => {
    const { root } = this.loaded.paths;
    const { askGit } = this.loaded;
    const [main, current, branches, stashes] = await Promise.all([
      findDefaultBranch(root, askGit),
      readCurrentBranch(root, askGit),
      listBranches(root),
      listStashCommits(root, askGit),
    ]);
    return { main, current, branches, stashes };
  });

  /**
   * Returns why a draft seems abandoned: its branch is gone, or has reverted the text. Returns undefined if the text is
   * still on its branch, in the files, in a stash or on another open branch.
   */
  async findAbandonment(entry: DraftEntry, draft: Version): Promise<Abandonment | undefined> {
    const { main, current, branches, stashes } = await this.readRefs();
    if (main === undefined || draft.meta?.via === VIA_NO_FILE) return undefined;

    // Is the text still on the draft's own branch?
    const branchName = draft.meta?.draft === '' ? main.name : draft.meta?.draft;
    const isCheckedOut = branchName === current;
    const draftBranch = branches.find((branch) => branch.name === branchName && isOpenBranch(branch, branches));
    const hasDraft = createDraftTest(entry, draft);
    if (draftBranch !== undefined && hasDraft(await this.readTip(entry, draftBranch.ref))) return undefined;

    // Is it in the working files? That is ignored if the user is still on a branch that has been closed.
    const { content } = (await this.loaded.findItem(entry.id)) ?? {};
    const fileTexts = content === undefined ? [] : [toPlainText(entry.id, content)];
    const draftText = toPlainText(entry.id, draft.content);
    const isInFiles = isCheckedOut ? hasDraft(fileTexts) : fileTexts.includes(draftText);
    const isOnClosedBranch = isCheckedOut && draftBranch === undefined;
    if (isInFiles && !isOnClosedBranch) return undefined;

    // Is it anywhere else? The commit may have been merged or cherry-picked, or its branch renamed.
    const isDeletion = isRemoval(draft.content);
    const branchesWithText = await this.listBranchesWithText(entry, draftText);
    const openBranches = branchesWithText.filter((branch) => isOpenBranch(branch, branches));
    const refs = [main.ref, ...stashes, ...openBranches.map((branch) => branch.ref)];
    for (const ref of refs.slice(0, MAX_BRANCHES)) {
      const tipTexts = await this.readTip(entry, ref);
      const isAtTip = isDeletion ? tipTexts?.length === 0 : tipTexts?.includes(draftText) === true;
      if (isAtTip) return undefined;
    }
    if (draftBranch === undefined) return 'branch_gone';

    // The branch exists without the text. That is a revert only if the branch or this checkout once had the text.
    // Otherwise, it may be waiting for its first commit in another checkout of that branch.
    const wasSharedFromHere =
      isCheckedOut && entry.versions.some((version) => version.id === draft.id && version.entry !== undefined);
    const wasCommitted = isDeletion
      ? await isDeletedInCommits(this.loaded.paths, entry, [draftBranch.ref])
      : branchesWithText.some(({ ref }) => ref === draftBranch.ref);
    return wasSharedFromHere || wasCommitted ? 'reverted' : undefined;
  }

  /** Whether a draft is from this branch, and the files don't just have the default branch's text. */
  async isInProgress(entry: DraftEntry, branch: string): Promise<boolean> {
    const { main, current } = await this.readRefs();
    if (branch !== '' && branch !== current) return false;

    const { content = '' } = (await this.loaded.findItem(entry.id)) ?? {};
    const mergedTexts = main && (await this.readTip(entry, main.ref, content));
    return mergedTexts?.includes(toPlainText(entry.id, content)) !== true;
  }

  /** Lists the local and remote branches whose history has a commit with this text of the entry. */
  private async listBranchesWithText(entry: DraftEntry, plainText: string): Promise<readonly Branch[]> {
    const history = await this.openTip('HEAD').listCommits(entry, ['--branches', '--remotes']);
    const matches = history.filter(({ content }) => toPlainText(entry.id, content) === plainText);
    const commits = matches.map(({ commit }) => commit);
    return commits.length === 0 ? [] : listBranches(this.loaded.paths.root, commits);
  }

  /**
   * Reads an entry's text at the tip of a ref.
   * @param content the file's text. An ADR with the same document is returned in that form.
   */
  private readTip(entry: DraftEntry, ref: string, content?: string): Promise<readonly string[] | undefined> {
    return this.openTip(ref).read(entry, content);
  }

  private openTip(ref: string): MergedTexts {
    const tip = this.tips.get(ref) ?? new MergedTexts(this.loaded.getFolder(), this.loaded.project, ref);
    this.tips.set(ref, tip);
    return tip;
  }
}

/** Creates a test of whether a branch still has a draft. Text that was never shared is a later edit of it. */
function createDraftTest(
  { id, received }: DraftEntry,
  draft: Version,
): (texts: readonly string[] | undefined) => boolean {
  const otherTexts = new Set(received.map(({ content }) => toPlainText(id, content)));
  otherTexts.delete(toPlainText(id, draft.content));
  return (texts) => {
    if (isRemoval(draft.content)) return texts?.length === 0;
    const text = texts?.[0];
    return text !== undefined && !otherTexts.has(text);
  };
}

/**
 * Lists the user's latest draft of each entry on each branch. One that a teammate has withdrawn stays listed for a
 * while, so that its author learns of that.
 */
export async function listOwnDrafts(loaded: LoadedProject): Promise<readonly OwnDraft[]> {
  const connection = await readConnection(loaded.paths, loaded.options.env);
  if (connection === undefined) return [];
  const isOwn = ({ client = '' }: Pick<Version, 'client'>): boolean =>
    getPersonName(client) === getPersonName(connection.client);
  const openMerged = connection.mirrored === true ? () => Promise.resolve(undefined) : undefined;
  const locator = new DraftLocator(loaded);

  const ownDrafts: OwnDraft[] = [];
  for (const entry of await listDrafts(loaded.getFolder(), loaded.project, openMerged)) {
    const { id, type, number, received, openDrafts, isIdle, isReworded } = entry;
    const ends = findDraftEnds(received, Date.now());
    const branches = findDraftBranches(openDrafts);
    const latestByBranch = new Map(openDrafts.filter(isOwn).map((draft) => [branches.get(draft) ?? '', draft]));
    for (const [branch, draft] of latestByBranch) {
      const { expired, withdrawn } = ends.get(draft) ?? {};
      if (withdrawn !== undefined) {
        const isLongAgo = Date.now() - Date.parse(withdrawn.at) > DRAFT_LIFETIME_MS;
        if (isOwn(withdrawn) || isLongAgo) continue;
      }
      const changesNothing = isIdle && draft === received.at(-1);
      if (changesNothing) continue;

      // The branch of a rejected proposal is often deleted, and readers should still find the rejection.
      const mayBeAbandoned = withdrawn === undefined && !isReworded && findRejection(draft.content) === undefined;
      const abandoned = mayBeAbandoned ? await locator.findAbandonment(entry, draft) : undefined;
      const isOpen = !expired && withdrawn === undefined;
      const isInProgress = connection.mirrored === true && isOpen && (await locator.isInProgress(entry, branch));
      const { content } = draft;
      ownDrafts.push({
        id,
        type,
        title: getTitle(content),
        number,
        content,
        branch,
        isReworded,
        expired,
        withdrawn,
        abandoned,
        isInProgress,
      });
    }
  }
  return ownDrafts;
}
