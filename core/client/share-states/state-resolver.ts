/**
 * Gathers the facts that decide the share state of an "item", which is an entry or a rule, and passes them to
 * `getShareState`. `entry-states.ts` and `rule-states.ts` call it for each item. Only text that differs from the newest
 * shared version needs the cache of received entries, or Git.
 *
 * Terms:
 * - The version "in effect" is the one that readers get as the item's text. An unmerged draft isn't in effect.
 * - A "withheld" version is one that the hub keeps from readers, because it was retracted or hidden.
 * - An "unseen" version was withheld before this folder could receive it, so the folder doesn't know its text.
 * - "Evidence" is what Git shows: which version the file's text matches, whether it is based on the newest one, and
 *   whether that one was merged.
 *
 * The invariants of this folder:
 *
 * 1. Without a mirror, an entry's text is an edit only if it is based on the newest version in effect. Otherwise, an
 *    outdated checkout would undo a teammate's correction for every reader. See `version-base.ts`.
 * 2. Retracted or hidden text is never an edit, even if this folder never received the version. Files and commits keep
 *    such text, so the next `ctx share --changed` would publish it again.
 * 3. An item that no file has is deleted only if this branch or folder once had it. It may also be on another branch,
 *    in a file that ctx doesn't read, or behind a merge conflict, and retiring it would take it from its readers.
 * 4. A version is called unmerged only if Git leaves no doubt, because the user may then retire it. See
 *    `merge-location.ts`.
 *
 * Evidence is cached until a ref or one of its hashed inputs changes. Whatever else it depends on can be out of date
 * until then, so the files of another worktree are read again for each query.
 */

import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { sha256Hex } from '../../machine/files/sha256';
import { isOnDefaultBranch } from '../../machine/git/default-branch';
import { getPersonName, getTitle, type PublishedEntry, type StoredEntry } from '../../model/entry/entry';
import { type Evidence, getShareState, MERGE_WAIT_MS, type NewerVersion } from '../../model/entry/share-state';
import { isPlaceholder } from '../../model/entry/shared-versions';
import { getDeclaredStage } from '../../model/entry/status';
import { isBookkeepingField } from '../../model/fields/field-table';
import { readLabelKey } from '../../model/fields/labels';
import { listForms } from '../../stored-forms/shares/legacy-text';
import type { EntryVersion } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
import { wasRetracted } from '../outbox/share-ledger';
import {
  hasUnseenSuccessor,
  recognizeCommittedVersions,
  recognizeUnseenVersion,
  type Unseen,
} from '../outbox/unseen-versions';
import { isMirrored } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { EvidenceCache } from './evidence-cache';
import { type ItemHistory, MergeLocator } from './merge-location';
import { type ItemFacts, type ProjectItem, getComparedText } from './project-item';
import { SharedTexts } from './shared-texts';
import { isFromOwnFile, removeStaleWarning } from './version-base';

/** The part of the comparison that differs between entries and rules. */
export interface ItemComparer extends ItemHistory {
  readonly unseen: Unseen;
  /** Whether this branch has ever had the item. */
  readonly wasCommitted: (item: ItemFacts) => Promise<boolean>;
  /**
   * Whether the file's text is based on the newest version. For an item that is in no file, whether it was deleted
   * here, as opposed to never having been here.
   * @param isOlderVersion whether the file has the text of an earlier version
   */
  readonly isBasedOnNewest: (item: ItemFacts, isOlderVersion: boolean) => Promise<boolean>;
  /** Whether the hub already has the version that sharing would create, and withholds it from readers. */
  readonly isWithheld: (item: ItemFacts & { readonly content: string }) => boolean;
}

/** The evidence for an item whose file has the newest version's text. */
const IDENTICAL: Evidence = { match: 'newest', isBasedOnNewest: true };

/** Whether the item's text is exactly that of its newest version, or there is no such text to compare it with. */
export function isUnchanged(item: Pick<ItemFacts, 'content' | 'legacyContents' | 'versions'>): boolean {
  const content = getComparedText(item);
  const newest = item.versions.at(-1);
  if (newest === undefined || newest.redacted === true) return true;
  return content !== undefined && (newest.entry?.content === content || newest.sha256 === sha256Hex(content));
}

/** Use one instance per query. */
export class StateResolver {
  private readonly cache: EvidenceCache;
  private readonly locator: MergeLocator;
  private readonly isOnDefaultBranch: () => Promise<boolean>;

  private constructor(
    folder: HubFolder,
    readonly texts: SharedTexts,
    private readonly rejections: readonly { readonly entry: PublishedEntry; readonly error: Error }[],
    private readonly comparer: ItemComparer,
    cacheName: string,
    readonly isMirrored: boolean,
  ) {
    this.cache = new EvidenceCache(folder, cacheName);
    this.isOnDefaultBranch = lazy(() => isOnDefaultBranch(folder.project.root, folder.askGit));
    this.locator = new MergeLocator(folder, texts, comparer);
  }

  /** @param differingItems the items for which {@link isUnchanged} is false */
  static async open(
    folder: HubFolder,
    differingItems: readonly ItemFacts[],
    comparer: ItemComparer,
    cacheName: string,
  ): Promise<StateResolver> {
    const versions = differingItems.flatMap((item) => item.versions);
    const rejections = await new Outbox(folder).listRejected().catch(onHubError(() => []));
    const texts = await SharedTexts.load(folder, versions);
    return new StateResolver(
      folder,
      texts,
      rejections,
      comparer,
      cacheName,
      await isMirrored(folder.project, folder.env),
    );
  }

  /** Returns the state of an item for which {@link isUnchanged} is true. */
  resolveUnchanged(item: ItemFacts): ProjectItem {
    return this.toItemState(item, IDENTICAL);
  }

  /**
   * Returns an item's state. If the item lacks only drafts that expired or were withdrawn without being merged, it is
   * compared again without them.
   */
  async resolve(facts: ItemFacts): Promise<ProjectItem> {
    const { content } = facts;
    const { unseen } = this.comparer;
    const item = content === undefined ? facts : { ...facts, versions: recognizeUnseenVersion(facts, content, unseen) };
    const result = await this.compare(item);
    const lacksNewest = result.state === 'behind' || result.state === 'unmerged';
    if (!lacksNewest || result.newerVersion?.merged === true) return result;

    const versions = this.texts.dropEndedDrafts(item.versions);
    if (versions.length === item.versions.length) return result;
    if (versions.length === 0) return this.resolveUnchanged(item);
    const withoutEndedDrafts = await this.compare({ ...item, versions }, `${item.id} without ended drafts`);
    return { ...withoutEndedDrafts, versions: item.versions };
  }

  private resolveWithheld(item: ItemFacts): ProjectItem {
    return this.toItemState(item, IDENTICAL, { isWithheld: true });
  }

  private async compare(item: ItemFacts, cacheKey = item.id): Promise<ProjectItem> {
    const { legacyContents, versions } = item;
    const content = getComparedText(item);
    const newest = versions.at(-1);
    if (newest === undefined || isUnchanged(item)) return this.resolveUnchanged(item);

    // Text that is already known to be withheld, and any text in a mirrored project, can be judged without Git.
    const isRetractedText = content !== undefined && wasRetracted(versions, sha256Hex(content));
    if (content !== undefined && !isRetractedText && this.comparer.isWithheld({ ...item, content }))
      return this.resolveWithheld(item);
    if (this.isMirrored) {
      if (isRetractedText) return this.resolveWithheld(item);
      return this.toItemState(item, this.compareWithMirror(item));
    }

    // Ask Git, unless an earlier query with the same inputs has saved the answer.
    const sharedAtMs = Date.parse(this.texts.get(newest)?.received_at ?? '');
    const mayBeOverdue = newest.entry !== undefined || Date.now() - sharedAtMs >= MERGE_WAIT_MS;
    const versionKeys = versions.map((version) => [version.id, version.redacted, version.entry !== undefined]);
    const inputs = [content, legacyContents, versionKeys, sharedAtMs, mayBeOverdue, this.comparer.unseen.ids.size];
    let evidence = await this.cache.get(cacheKey, inputs, () =>
      this.gatherEvidence({ ...item, content }, mayBeOverdue),
    );
    if (evidence.match === 'withheld') return this.resolveWithheld(item);

    // Retracted text is never sent again, so it isn't an edit, even if there is nothing left to pull.
    if (isRetractedText && (evidence.isBasedOnNewest || evidence.revertedTo !== undefined))
      evidence = { ...evidence, isBasedOnNewest: false, revertedTo: 'retracted' };

    // A draft that the file lacks doesn't stop an edit from being shared, if the edit is based on the version in
    // effect.
    const mayBeSent = !isRetractedText && evidence.revertedTo !== 'retracted';
    if (mayBeSent && (await this.replacesDraft({ ...item, content }, evidence, inputs)))
      evidence = { match: 'none', isBasedOnNewest: true };

    const isUnmerged = evidence.location !== undefined && evidence.location !== 'default branch';
    if (!isUnmerged || !mayBeOverdue) return this.toItemState(item, evidence);

    // For an unmerged version, add whether another worktree has it, and how long it has waited. Neither can be cached,
    // because both change while all refs stay the same.
    if (evidence.location === 'nowhere' && (await this.locator.isInOtherWorktree(item)))
      evidence = { ...evidence, location: 'elsewhere' };
    const isRecent = Date.now() - sharedAtMs < MERGE_WAIT_MS;
    const waitedMs = isRecent ? 0 : (await this.locator.readCheckTime()) - sharedAtMs;
    return this.toItemState(item, evidence, { waitedMs });
  }

  /** Saves what Git has shown, for the next query. */
  close(): Promise<void> {
    return this.cache.save();
  }

  /** In a mirrored project, the version in effect is the default branch's, so Git has nothing to add. */
  private compareWithMirror(item: ItemFacts): Evidence {
    const { content, versions } = item;
    if (content === undefined) return { match: 'none', isBasedOnNewest: false };
    const matchIndex = versions.findLastIndex(this.createMatcher({ ...item, content }));
    if (matchIndex === -1) return { match: 'none', isBasedOnNewest: true };
    const inEffectIndex = this.texts.dropLastDrafts(versions).length - 1;
    const isOlder = matchIndex < inEffectIndex;
    return { match: isOlder ? 'older' : 'newest', isBasedOnNewest: !isOlder, location: 'default branch' };
  }

  /** Creates a test for the versions that have the item's text, apart from formatting. */
  private createMatcher(item: ItemFacts & { readonly content: string }): (version: EntryVersion) => boolean {
    const sha256 = sha256Hex(item.content);
    const plainTexts = listForms(item).map((text) => this.comparer.removeFormatting(text));
    return (version) => {
      if (version.sha256 === sha256) return true;
      const text = this.texts.getContent(version);
      return text !== undefined && plainTexts.includes(this.comparer.removeFormatting(text));
    };
  }

  /**
   * Asks Git how the item's text relates to its versions: which one it matches, whether it is based on the newest, and
   * where the newest has been committed.
   */
  private async gatherEvidence(item: ItemFacts, mayBeOverdue: boolean): Promise<Evidence> {
    const { content, versions } = item;
    if (content === undefined) {
      const isBasedOnNewest = await this.comparer.isBasedOnNewest(item, false);
      const mayBeUnmerged = mayBeOverdue && !(await this.comparer.wasCommitted(item));
      const location = mayBeUnmerged ? await this.locator.locateEntry(item) : undefined;
      return { match: 'none', isBasedOnNewest, location };
    }

    // Which version has the file's text?
    const isMatch = this.createMatcher({ ...item, content });
    if (versions.slice(-1).some(isMatch)) return IDENTICAL;
    const isOlderVersion = versions.some(isMatch);
    if (!isOlderVersion) {
      // Text that matches no readable version may still be withheld text, or an edit of it.
      if (await this.hasUnseenBase(item)) return { match: 'withheld', isBasedOnNewest: false };
      if (await this.isUnseenFirstVersion({ ...item, content }))
        return { match: 'older', isBasedOnNewest: false, revertedTo: 'retracted' };
      if ((await this.hasRetractedBase(item)) || (await this.repeatsRetractedLine({ ...item, content })))
        return { match: 'withheld', isBasedOnNewest: false };
    }

    // Is the text based on the newest version? A reviewer's rewording of that version qualifies too.
    const mayBeReviewed = !isOlderVersion && this.texts.getDraft(versions.at(-1)) === undefined;
    const isBasedOnNewest =
      (await this.comparer.isBasedOnNewest(item, isOlderVersion)) ||
      (mayBeReviewed && (await this.locator.isRewordedInReview({ ...item, content })));

    // With stacked branches, promoting the lower draft makes it the newest version. The upper draft's text is still
    // shared, and isn't an edit.
    const draftIndex = isBasedOnNewest ? this.texts.findPromotedDraftIndex(versions) : undefined;
    if (draftIndex !== undefined && versions.slice(draftIndex + 1).some(isMatch)) return IDENTICAL;

    // If the file lacks the newest version, where has that been committed, and was it reverted there? A version that
    // only adds the CI job's "not confirmed" warning is never committed, so there is no point in looking for it.
    const [newestText = ''] = versions.slice(-1).map((version) => this.texts.getContent(version));
    const mayBeMerged = (isOlderVersion || !isBasedOnNewest) && removeStaleWarning(newestText) !== content;
    const location = mayBeMerged ? await this.locator.locateEdit(item) : undefined;
    const mayBeReverted = isOlderVersion && mayBeMerged && !isBasedOnNewest && location !== 'elsewhere';
    const isReverted = mayBeReverted && (await this.locator.isReverted({ ...item, content }));
    const evidence: Evidence = { match: isOlderVersion ? 'older' : 'none', isBasedOnNewest, location };
    return isReverted ? { ...evidence, revertedTo: 'earlier' } : evidence;
  }

  /**
   * Whether the file's text is probably a first version that was retracted before this folder received it. The ledger
   * has no hash of such a version, so Git's history has to tell.
   */
  private async isUnseenFirstVersion(item: ItemFacts & { readonly content: string }): Promise<boolean> {
    const [first] = item.versions;
    if (first === undefined) return false;
    const isUnseen = isPlaceholder(first) || this.comparer.unseen.ids.has(first.supersedes ?? '');
    return isUnseen && this.locator.precedesReadableVersions(item);
  }

  private mayHaveRetractedText({ versions }: ItemFacts): boolean {
    return this.comparer.unseen.ids.size > 0 || versions.some(({ redacted }) => redacted === true);
  }

  /** Whether this branch has gone back from the newest version to retracted text, which an edit may then repeat. */
  private async hasRetractedBase(item: ItemFacts): Promise<boolean> {
    const { unseen } = this.comparer;
    if (!this.mayHaveRetractedText(item)) return false;
    for (const content of await this.locator.listTextsAfterNewest(item)) {
      if (wasRetracted(recognizeUnseenVersion(item, content, unseen), sha256Hex(content))) return true;
      if (await this.isUnseenFirstVersion({ ...item, content })) return true;
    }
    return false;
  }

  /**
   * Whether the file has a line that only a retracted text of this branch has had. That happens without anyone typing it,
   * if Git merges a teammate's retracted edit into the correction.
   */
  private async repeatsRetractedLine(item: ItemFacts & { readonly content: string }): Promise<boolean> {
    const { unseen, listTexts } = this.comparer;
    const { content, versions } = item;
    if (!this.mayHaveRetractedText(item)) return false;
    const sharedTexts = versions.map((version) => this.texts.getContent(version) ?? '');
    if (sharedTexts.at(-1) === '') return false;

    // Any edit may have the same status or date as a retracted text.
    const isProse = (line: string): boolean => /\p{L}/u.test(line) && !isBookkeepingField(readLabelKey(line));
    const sharedLines = new Set(sharedTexts.flatMap((text) => text.split('\n')));
    const addedLines = new Set(content.split('\n').filter((line) => isProse(line) && !sharedLines.has(line)));
    const committedTexts = (await listTexts(item, [])) ?? [];
    const known = recognizeCommittedVersions(item, committedTexts, unseen);
    return committedTexts.some(
      (text) => wasRetracted(known, sha256Hex(text)) && text.split('\n').some((line) => addedLines.has(line)),
    );
  }

  /**
   * Whether the file's text may be shared over the newest version, because that is only a draft. An edit only has to be
   * based on the version in effect. If all versions are drafts, this applies only on the default branch.
   */
  private async replacesDraft(item: ItemFacts, evidence: Evidence, inputs: readonly unknown[]): Promise<boolean> {
    const { match, isBasedOnNewest, location } = evidence;
    if (item.content === undefined || match === 'newest' || isBasedOnNewest) return false;
    // A draft that is on the default branch has been merged, so the user has to pull it first.
    if (location === 'default branch') return false;
    // An edit would take a queued draft's place, and its text would be lost.
    if (item.versions.at(-1)?.sequence === undefined) return false;

    const versions = this.texts.dropLastDrafts(item.versions);
    if (versions.length === item.versions.length) return false;
    // An edit of retracted text may repeat it, so sharing that has to be deliberate.
    if (versions.at(-1)?.redacted === true) return false;
    if (versions.length === 0 && !(await this.isOnDefaultBranch())) return false;

    const isRevert = match === 'older';
    if (isRevert && this.findNewerVersion(item, evidence) !== versions.at(-1)) return false;
    const compare = async (): Promise<Evidence> => ({
      match,
      isBasedOnNewest: versions.length === 0 || (await this.comparer.isBasedOnNewest({ ...item, versions }, isRevert)),
    });
    return (await this.cache.get(`${item.id} without drafts`, inputs, compare)).isBasedOnNewest;
  }

  /**
   * Returns the version that an outdated file is missing. That is the newest one, unless the file also lacks the
   * version in effect, which matters more than the drafts after it.
   */
  private findNewerVersion(item: ItemFacts, { match }: Evidence): EntryVersion | undefined {
    const { versions, content = '' } = item;
    if (match !== 'older') return versions.at(-1);
    const inEffectIndex = this.texts.dropLastDrafts(versions).length - 1;
    const versionInEffect = versions[inEffectIndex];
    const endsWithDraft = inEffectIndex < versions.length - 1;
    if (!endsWithDraft || versionInEffect?.redacted === true) return versions.at(-1);

    const { removeFormatting } = this.comparer;
    const plainTexts = listForms({ ...item, content }).map(removeFormatting);
    const matchIndex = versions.findLastIndex((version) =>
      plainTexts.includes(removeFormatting(this.texts.getContent(version) ?? '')),
    );
    return matchIndex < inEffectIndex ? versionInEffect : versions.at(-1);
  }

  /** Whether this branch has had a later version, which was withheld before this folder could receive it. */
  private async hasUnseenBase(item: ItemFacts): Promise<boolean> {
    const { unseen, listTexts } = this.comparer;
    return unseen.ids.size > 0 && hasUnseenSuccessor(item, (await listTexts(item, [])) ?? [], unseen);
  }

  /** Whether only later drafts were retracted, so that readers still have the file's text. */
  private isStillMirrored(item: ItemFacts): boolean {
    if (!this.isMirrored) return false;
    const sha256 = sha256Hex(getComparedText(item) ?? '');
    return item.versions.some((version) => version.sha256 === sha256) && !wasRetracted(item.versions, sha256);
  }

  /** Finds the hub's latest rejection of the item's present text, as a first version or as an edit. */
  private findRejection({ id, content, versions }: ItemFacts) {
    const isVersionOfItem = (entry: PublishedEntry): boolean =>
      entry.id === id || versions.some((version) => version.id === entry.supersedes);
    return this.rejections.findLast(({ entry }) => entry.content === content && isVersionOfItem(entry));
  }

  private toItemState(item: ItemFacts, evidence: Evidence, { waitedMs = 0, isWithheld = false } = {}): ProjectItem {
    const { content, versions } = item;
    const newest = versions.at(-1);
    const rejection = this.findRejection(item);
    const newestFacts = newest && {
      isPending: newest.sequence === undefined,
      isRetracted: (newest.redacted === true && !this.isStillMirrored(item)) || isWithheld,
      isFromThisFolder: isFromOwnFile(newest),
      waitedMs,
    };
    const isInFile = content !== undefined;
    const state = getShareState({ ...evidence, isInFile, isRejected: rejection !== undefined, newest: newestFacts });

    const hasNewerVersion = state === 'behind' || state === 'diverged' || (state === 'unmerged' && isInFile);
    const newestText = evidence === IDENTICAL ? undefined : newest && this.texts.get(newest);
    const { client, meta } = newestText ?? {};
    // A reverted draft was never in effect, so readers have lost nothing.
    const isRevertedDraft = evidence.revertedTo === 'earlier' && meta?.draft !== undefined;
    const revertedTo = state === 'behind' && !isRevertedDraft ? evidence.revertedTo : undefined;

    return {
      ...item,
      ...(client !== undefined && {
        isColleagues: getPersonName(client) !== getPersonName(this.texts.ownClient ?? ''),
        draft: meta?.draft,
      }),
      ...(this.isMirrored && { isMirrored: true as const }),
      state,
      hasUnsharedEdit: evidence.match !== 'newest' && evidence.isBasedOnNewest && state !== 'behind',
      newerVersion: hasNewerVersion ? this.describeNewerVersion(item, evidence, revertedTo) : undefined,
      rejection: state === 'rejected' ? rejection?.error.message : undefined,
    };
  }

  private describeNewerVersion(
    item: ItemFacts,
    evidence: Evidence,
    revertedTo: Evidence['revertedTo'],
  ): NewerVersion | undefined {
    const version = this.findNewerVersion(item, evidence);
    if (version === undefined) return undefined;

    // Git was asked only about the newest version. With a mirror, the version in effect is always merged.
    const isLocated = version === item.versions.at(-1) || this.isMirrored;
    const newerVersion = toNewerVersion(version, this.texts.get(version), isLocated ? evidence.location : undefined);
    return revertedTo === undefined ? newerVersion : { ...newerVersion, revertedTo };
  }
}

function toNewerVersion(
  { id, type, sequence }: EntryVersion,
  text: Partial<StoredEntry> | undefined,
  location: Evidence['location'],
): NewerVersion {
  const { client, received_at, content, meta } = text ?? {};
  const merged = location === undefined ? undefined : location === 'default branch';
  const version = { id, sequence, client, received_at, merged };
  if (content === undefined) return version;
  return {
    ...version,
    ...(meta?.draft !== undefined && { draft: meta.draft }),
    declaredStage: getDeclaredStage({ type, content }),
    title: getTitle(content),
    content,
  };
}
