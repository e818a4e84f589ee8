/**
 * Lists the user's drafts, and finds those that seem abandoned. That is only ever a reason to offer a withdrawal,
 * because the work may continue in a fork or on another machine. See ADR-10.
 */

import { lazy } from '../../base/lazy';
import { findDefaultBranch, readCurrentBranch } from '../../machine/git/default-branch';
import { type Branch, listBranches, listStashCommits } from '../../machine/git/revisions';
import { removeFormatting } from '../../model/context-files/formatting';
import { getPersonName, getTitle } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { Abandonment, DraftEnd } from '../../model/entry/stage';
import { DRAFT_LIFETIME_MS, findDraftEnds } from '../../model/lifecycle/draft-ends';
import type { Version } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { isDeletedInCommits } from '../history/entry-history';
import { VIA_NO_FILE } from '../history/provenance';
import { type DraftEntry, listDrafts, MergedTexts } from '../share-states/drafts';
import { readConnection } from '../state/connection-file';
import type { LoadedProject } from './loaded-project';

export interface OwnDraft extends Pick<DraftEntry, 'id' | 'type' | 'title' | 'number' | 'isReworded'>, DraftEnd {
  readonly content: string;
  /** Empty if it has none. */
  readonly branch: string;
  readonly abandoned: Abandonment | undefined;
}

/** How many branches are searched for one draft's text. */
const MAX_BRANCHES = 20;

class DraftLocator {
  private readonly tips = new Map<string, MergedTexts>();

  constructor(private readonly loaded: LoadedProject) {}

  private readonly readRefs = lazy(async () => {
    const { root } = this.loaded.paths;
    const { askGit } = this.loaded;
    const [main, current, branches, stashes] = await Promise.all([
      findDefaultBranch(root, askGit),
      askGit(readCurrentBranch, root),
      listBranches(root),
      askGit(listStashCommits, root),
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

    const name = draft.meta?.draft === '' ? main.name : draft.meta?.draft;
    // A local branch comes first, so its remote copy doesn't hide a revert that isn't pushed yet.
    const isOpen = (branch: Branch): boolean =>
      !branch.isUpstreamGone && branches.find((other) => other.name === branch.name)?.ref === branch.ref;
    const own = branches.find((branch) => branch.name === name && isOpen(branch));
    const isOnClosedBranch = own === undefined && name === current;
    const hasDraft = createDraftTest(entry, draft);
    if (own !== undefined && hasDraft(await this.readTip(entry, own.ref))) return undefined;

    const { content } = (await this.loaded.findItem(entry.id)) ?? {};
    const fileTexts = content === undefined ? [] : [removeFormatting(content)];
    const text = removeFormatting(draft.content);
    const isInFiles = name === current ? hasDraft(fileTexts) : fileTexts.includes(text);
    if (isInFiles && !isOnClosedBranch) return undefined;

    // The commit may have been merged or cherry-picked, or its branch renamed.
    const history = await this.loaded.getHistory().listCommits(entry, entry.versions, ['--branches', '--remotes']);
    const commits = history.filter((commit) => removeFormatting(commit.content) === text).map(({ commit }) => commit);
    const holders = commits.length === 0 ? [] : await listBranches(this.loaded.paths.root, commits);
    const refs = [main.ref, ...stashes, ...holders.filter(isOpen).map((branch) => branch.ref)];
    for (const ref of refs.slice(0, MAX_BRANCHES)) {
      const texts = await this.readTip(entry, ref);
      if (isRemoval(draft.content) ? texts?.length === 0 : texts?.includes(text) === true) return undefined;
    }
    if (own === undefined) return 'branch_gone';

    // Without a commit, the text may be in another checkout of that branch.
    const wasHere =
      name === current && entry.versions.some(({ id, entry: sent }) => id === draft.id && sent !== undefined);
    const wasCommitted = isRemoval(draft.content)
      ? await isDeletedInCommits(this.loaded.paths, entry, [own.ref])
      : holders.some(({ ref }) => ref === own.ref);
    return wasHere || wasCommitted ? 'reverted' : undefined;
  }

  /**
   * Reads an entry's text at the tip of a ref. Rules aren't read, so only the checkout and the branch's name tell what
   * became of one.
   */
  private async readTip(entry: DraftEntry, ref: string): Promise<readonly string[] | undefined> {
    if (isRuleEntryId(entry.id)) return undefined;
    const tip = this.tips.get(ref) ?? new MergedTexts(this.loaded.getFolder(), this.loaded.project, ref);
    this.tips.set(ref, tip);
    return tip.read(entry);
  }
}

/** Creates a test of whether a branch still has a draft. Text that was never shared is a later edit of it. */
function createDraftTest({ received }: DraftEntry, draft: Version): (texts: readonly string[] | undefined) => boolean {
  const otherTexts = new Set(received.map(({ content }) => removeFormatting(content)));
  otherTexts.delete(removeFormatting(draft.content));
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
    const latestByBranch = new Map(openDrafts.filter(isOwn).map((own) => [own.meta?.draft ?? '', own]));
    for (const [branch, draft] of latestByBranch) {
      const { expired, withdrawn } = ends.get(draft) ?? {};
      const isSettled = withdrawn && (isOwn(withdrawn) || Date.now() - Date.parse(withdrawn.at) > DRAFT_LIFETIME_MS);
      if (isSettled === true || (isIdle && draft === received.at(-1))) continue;

      const abandoned = withdrawn !== undefined || isReworded ? undefined : await locator.findAbandonment(entry, draft);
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
      });
    }
  }
  return ownDrafts;
}
