/**
 * Finds out for `StateResolver` whether the newest shared version of an item (an entry or a rule) has reached the
 * default branch. It answers only when Git leaves no doubt, because the answer can lead a user to retire an entry.
 *
 * The revisions are in `git log` syntax. An empty list means the current branch, and `[branch.ref, '^HEAD']` means the
 * "incoming" commits, which the default branch has and the current branch lacks.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { hasCommittedPath } from '../../machine/git/committed-files';
import { type DefaultBranch, findDefaultBranch, readLastFetchTime } from '../../machine/git/default-branch';
import { hasShallowHistory, readCommitTime } from '../../machine/git/file-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import { listStashCommits } from '../../machine/git/revisions';
import { listOtherWorktrees } from '../../machine/git/worktrees';
import { isDerivedId } from '../../model/context-files/model';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { Evidence } from '../../model/entry/share-state';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { repositoryClientName } from '../../model/protocol/roles';
import { getProvenance, readCachedRepositoryId } from '../history/provenance';
import type { HubFolder } from '../state/hub-folder';
import type { ItemFacts } from './project-item';
import type { SharedTexts } from './shared-texts';
import { isFromOwnFile, isRestoredAfter, removeStaleWarning } from './version-base';

/** Reads an entry's or rule's text from Git. Each function returns text in the form that would be shared. */
export interface ItemHistory {
  /**
   * @param refs revisions in `git log` syntax
   * @returns the committed texts, or undefined if Git fails
   */
  readonly listTexts: (item: ItemFacts, refs: readonly string[]) => Promise<readonly string[] | undefined>;
  /** Like `listTexts`, with each text's commit. */
  readonly listCommits: (
    item: ItemFacts,
    refs: readonly string[],
  ) => Promise<readonly { readonly commit: string; readonly content: string }[]>;
  /** Whether `listTexts` may have left out older commits. */
  readonly isTruncated?: (item: ItemFacts, refs: readonly string[]) => Promise<boolean>;
  readonly isDeletedIn: (item: ItemFacts, refs: readonly string[]) => Promise<boolean>;
  /** @returns `deleted` if the branch doesn't have the item, or undefined if Git fails */
  readonly readTipText: (item: ItemFacts, ref: string) => Promise<{ text: string } | 'deleted' | undefined>;
  /** Reads the item in another checkout of the project. */
  readonly readFileText: (item: ItemFacts, root: string) => Promise<string | undefined>;
  readonly removeFormatting: (text: string) => string;
  /** Whether a client is this folder's, or has shared a version of any item that is in this checkout. */
  readonly isContributor: (client: string) => Promise<boolean>;
}

/**
 * Where the newest version is:
 *
 * - `default branch`: it was merged.
 * - `elsewhere`: it is on another branch, or in a stash or worktree.
 * - `nowhere`: this clone doesn't have it.
 * - undefined: Git leaves doubt.
 */
type Location = Evidence['location'];

export class MergeLocator {
  private readonly root: string;

  constructor(
    private readonly folder: HubFolder,
    private readonly texts: SharedTexts,
    private readonly history: ItemHistory,
  ) {
    this.root = folder.project.root;
  }

  /** Locates an item that this branch has never had. */
  async locateEntry(item: ItemFacts): Promise<Location> {
    const branch = await this.findBranch();
    if (branch === undefined) return undefined;

    const incomingRefs = [branch.ref, '^HEAD'];
    const mergedTexts = await this.history.listTexts(item, incomingRefs);
    if (mergedTexts === undefined) return undefined;
    if (mergedTexts.length > 0) return 'default branch';
    if ((await this.history.isTruncated?.(item, incomingRefs)) === true) return undefined;

    const otherTexts = await this.history.listTexts(item, await this.listOtherRefs());
    if (otherTexts === undefined) return undefined;
    const isInRepository = otherTexts.length > 0;
    if (!(await this.isFromBranch(item, { isInRepository }))) return undefined;
    return isInRepository ? 'elsewhere' : this.locateUnseen(item);
  }

  /** Locates the newest version of an item whose file has other text. */
  async locateEdit(item: ItemFacts): Promise<Location> {
    const { isNewest, isOlder, isRemoval } = this.createMatchers(item);
    const branch = await this.findBranch();
    if (branch === undefined) return undefined;

    const tip = await this.history.readTipText(item, branch.ref);
    if (tip === undefined) return undefined;
    if (tip === 'deleted') {
      const wasRemoved = isRemoval && ((await this.history.listTexts(item, [branch.ref])) ?? []).length > 0;
      return wasRemoved ? 'default branch' : undefined;
    }
    if (isNewest(tip.text)) return 'default branch';
    const incomingTexts = await this.history.listTexts(item, [branch.ref, '^HEAD']);
    if (incomingTexts?.some(isNewest) === true) return 'default branch';

    // Text that was never shared may be a later edit of the newest version, as after a squash merge.
    if (!isOlder(tip.text) || !(await this.isFromBranch(item, { isInRepository: true }))) return undefined;
    // If this branch has had the newest version, it has reverted that version, which isn't waiting for a merge.
    const branchTexts = await this.history.listTexts(item, []);
    if (branchTexts === undefined || branchTexts.some(isNewest)) return undefined;
    const deletion = isRemoval ? item.versions.at(-1) : undefined;
    if (deletion && (await isRestoredAfter(this.folder, { ...item, content: tip.text }, deletion, branch.ref)))
      return undefined;

    const otherRefs = await this.listOtherRefs();
    const otherTexts = await this.history.listTexts(item, otherRefs);
    if (otherTexts === undefined) return undefined;
    const isElsewhere =
      otherTexts.some((text) => !isOlder(text)) || (isRemoval && (await this.history.isDeletedIn(item, otherRefs)));
    return isElsewhere ? 'elsewhere' : this.locateUnseen(item);
  }

  /** Whether this branch or the default branch has gone back from the newest version to the file's text. */
  async isReverted(item: ItemFacts & { readonly content: string }): Promise<boolean> {
    const { isNewest } = this.createMatchers(item);
    const isFileText = this.createFileMatcher(item);
    const branch = await this.findBranch();
    const incomingTexts = branch && (await this.history.listTexts(item, [branch.ref, '^HEAD']));
    if (branch !== undefined && incomingTexts?.some(isNewest) === true) {
      const tip = await this.history.readTipText(item, branch.ref);
      return typeof tip === 'object' && isFileText(tip.text);
    }

    const texts = (await this.history.listTexts(item, [])) ?? [];
    const newestIndex = texts.findIndex(isNewest);
    return newestIndex !== -1 && newestIndex < texts.findLastIndex(isFileText);
  }

  /** Lists the texts that this branch has committed since it last had the newest version, if it ever had that. */
  async listTextsAfterNewest(item: ItemFacts): Promise<ReadonlySet<string>> {
    const texts = (await this.history.listTexts(item, [])) ?? [];
    const newestIndex = texts.findIndex(this.createMatchers(item).isNewest);
    return new Set(newestIndex === -1 ? [] : texts.slice(0, newestIndex));
  }

  /** Whether this branch had the file's text before it had any version that readers can see. */
  async precedesReadableVersions(item: ItemFacts & { readonly content: string }): Promise<boolean> {
    const { isNewest, isOlder } = this.createMatchers(item);
    const texts = (await this.history.listTexts(item, [])) ?? [];
    const firstIndex = texts.findLastIndex((text) => isNewest(text) || isOlder(text));
    return firstIndex !== -1 && firstIndex < texts.findLastIndex(this.createFileMatcher(item));
  }

  /**
   * Whether the file has the default branch's text, and that text is the newest version as it was reworded in review.
   * After a squash or rebase, no merged commit has the version's own text, so this is inferred from the branch that the
   * version came from, or from commit times if that branch is gone.
   */
  async isRewordedInReview(item: ItemFacts & { readonly content: string }): Promise<boolean> {
    const { history } = this;
    const newest = item.versions.at(-1);
    const { isNewest, isOlder } = this.createMatchers(item);
    const branch = await this.findBranch();
    if (branch === undefined || newest === undefined || item.versions.some(({ redacted }) => redacted)) return false;

    const isFileText = this.createFileMatcher(item);
    const tip = await history.readTipText(item, branch.ref);
    if (typeof tip !== 'object' || !isFileText(tip.text) || !(await this.isFromBranch(item, { isInRepository: true })))
      return false;

    const merged = await history.listCommits(item, [branch.ref]);
    if (merged.some(({ content }) => isNewest(content))) return false;
    const isFirstMerge =
      !merged.some(({ content }) => isOlder(content)) && (await history.isTruncated?.(item, [branch.ref])) !== true;

    const otherCommits = await history.listCommits(item, await this.listOtherRefs());
    const sourceCommit = otherCommits.findLast(({ content }) => isNewest(content));
    // No branch has the newest version anymore. It was reviewed if the item was first merged after it was shared.
    if (sourceCommit === undefined) {
      const shared = this.texts.get(newest);
      const repository = shared && getProvenance(shared).repository;
      const isFromHere = repository !== undefined && repository === (await readCachedRepositoryId(this.folder));
      // An unrelated repository may have an entry with the same heading, or a rule with the same name.
      const isIdFromName = isDerivedId(item.id) || isRuleEntryId(item.id);
      if (isIdFromName && !isFromOwnFile(newest) && !isFromHere) return false;
      if (!isFirstMerge) return false;

      const firstMergedAtMs = await readCommitTime(this.root, merged.at(-1)?.commit ?? branch.ref);
      return firstMergedAtMs > Date.parse(shared?.received_at ?? '');
    }

    // If the source branch had the file's text before the newest version, the file is simply outdated.
    const earlier = await history.listCommits(item, [sourceCommit.commit]);
    if (earlier.some(({ content }) => isFileText(content))) return false;
    const isAddedOnBranch =
      isFirstMerge && !earlier.some(({ commit }) => merged.some((other) => other.commit === commit));
    if (isAddedOnBranch || isFromOwnFile(newest)) return true;

    // A teammate's version may be an open pull request, unless their branch went on to this text.
    const later = await history.listCommits(item, ['--all', '--ancestry-path', `^${sourceCommit.commit}`]);
    return later.some(({ content }) => isFileText(content));
  }

  /**
   * Locates a version that no branch seems to have. If only part of the history was read, an older commit may have it.
   */
  private async locateUnseen(item: ItemFacts): Promise<Location> {
    return (await this.history.isTruncated?.(item, await this.listOtherRefs())) === true ? 'elsewhere' : 'nowhere';
  }

  /** Whether another worktree has the newest version, without having committed it. */
  async isInOtherWorktree(item: ItemFacts): Promise<boolean> {
    const { isOlder } = this.createMatchers(item);
    for (const root of this.listOtherWorktrees()) {
      const text = await this.history.readFileText(item, root).catch(onHubError(() => undefined));
      if (text !== undefined && (item.content === undefined || !isOlder(text))) return true;
    }
    return false;
  }

  /** Returns when this clone last looked at the default branch, in epoch milliseconds. */
  readonly readCheckTime = lazy(async (): Promise<number> => {
    const branch = await findDefaultBranch(this.root, this.folder.askGit);
    return branch === undefined ? 0 : readLastFetchTime(this.root, branch);
  });

  /**
   * Finds the default branch, if its history can be relied on. A shallow clone lacks history, and some teams don't
   * commit `.context` at all.
   */
  private readonly findBranch = lazy(async (): Promise<DefaultBranch | undefined> => {
    if (findRepositoryRoot(this.root) === undefined) return undefined;
    const branch = await findDefaultBranch(this.root, this.folder.askGit);
    if (branch === undefined) return undefined;
    const isShallow = await hasShallowHistory(this.root, this.folder.askGit).catch(onHubError(() => true));
    if (isShallow) return undefined;
    const hasProject = await hasCommittedPath(
      this.root,
      branch.ref,
      `./${path.basename(this.folder.project.contextDir)}`,
    );
    return hasProject ? branch : undefined;
  });

  /**
   * Lists the `git log` arguments for all commits outside this branch, including stashes. `^3` is a stash's third
   * parent, which has its untracked files.
   */
  private readonly listOtherRefs = lazy(async (): Promise<readonly string[]> => {
    const stashes = (await listStashCommits(this.root, this.folder.askGit)).flatMap((commit) => [
      commit,
      `${commit}^3`,
    ]);
    return ['--ignore-missing', '--all', ...stashes, '^HEAD'];
  });

  private readonly listOtherWorktrees = lazy(() => listOtherWorktrees(this.root));

  private createFileMatcher({ content }: { readonly content: string }): (text: string) => boolean {
    const plainText = this.history.removeFormatting(content);
    return (text) => this.history.removeFormatting(text) === plainText;
  }

  /** Creates tests for whether a text is that of the newest version or of an older one, apart from formatting. */
  private createMatchers({ versions }: ItemFacts) {
    const normalize = (text: string): string => this.history.removeFormatting(removeStaleWarning(text));
    const contents = versions.map((version) => this.texts.getContent(version));
    const [newestText, ...olderTexts] = contents.map((text) => text && normalize(text)).toReversed();
    const isNewest = (text: string): boolean => normalize(text) === newestText;
    return {
      isNewest,
      isOlder: (text: string): boolean => !isNewest(text) && olderTexts.includes(normalize(text)),
      isRemoval: isRemoval(contents.at(-1)),
    };
  }

  /**
   * Whether the newest version was shared from a file in this repository, and not by the job that runs after a merge.
   * @param isInRepository whether Git has any version of the item
   */
  private async isFromBranch(
    { versions }: ItemFacts,
    { isInRepository }: { readonly isInRepository: boolean },
  ): Promise<boolean> {
    const [first, newest] = [versions[0], versions.at(-1)].map((version) => version && this.texts.get(version));
    if (newest?.client === undefined || newest.client === repositoryClientName(newest.origin ?? '')) return false;

    const { source, repository } = getProvenance(newest);
    if (source === 'no file') return false;
    if (isInRepository) return true;

    // Git has never seen the item, so it may come from another repository that shares under the same project name.
    if (getProvenance(first ?? newest).source !== 'file') return false;
    if (repository !== undefined) return repository === (await readCachedRepositoryId(this.folder));
    return versions.at(-1)?.entry !== undefined || this.history.isContributor(newest.client);
  }
}
