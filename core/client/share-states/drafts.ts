/**
 * Compares a project's drafts with its default branch, to find those that have been merged. A draft is a version that
 * was shared from an unmerged branch. It takes effect, which means that readers get it as the entry's text, once the
 * default branch has it. A "final" version is any that isn't a draft.
 */

import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { CachedVersions } from '../../machine/cache-db/version-source';
import { findDefaultBranch } from '../../machine/git/default-branch';
import { readCommitTime } from '../../machine/git/file-history';
import { removeFormatting } from '../../model/context-files/formatting';
import { type EntryType, getTitle } from '../../model/entry/entry';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { type Versions, type Version, listOpenDrafts } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { listForms, type TextForms } from '../../stored-forms/shares/legacy-text';
import { findProjectCache } from '../cache/project-cache';
import { readBranchTip } from '../history/entry-history';
import { readVersions } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';
import { toPlainText } from './plain-text';
import type { ItemFacts } from './project-item';
import { SharedTexts } from './shared-texts';
import { listVersionIds, VersionHistory } from './version-base';

type VersionedItem = Pick<ItemFacts, 'id' | 'type' | 'versions'>;
type TipReader = (type: EntryType) => Promise<ReadonlyMap<string, TextForms> | undefined>;

/** Counts the separate runs of a text in a history. For example, A occurs in two runs in [A, A, B, A]. */
const countRuns = (texts: readonly string[], text: string): number =>
  texts.filter((other, index) => other === text && texts[index - 1] !== text).length;

/** Reads the entries' texts on the default branch, which are what the team has merged. Use one instance per command. */
export class MergedTexts {
  private readonly tips = new Map<EntryType, ReturnType<TipReader>>();
  private readonly history: VersionHistory;
  private readonly root: string;

  private readonly openRules = lazy(
    async () => new (await import('./committed-rule-texts')).CommittedRuleTexts(this.root),
  );

  /** @param readTip returns the branch's entries by ID. By default, they are those of its last commit. */
  constructor(
    folder: HubFolder,
    project: string,
    private readonly ref: string,
    private readonly readTip: TipReader = (type) => folder.askGit(readBranchTip, folder.project, project, type, ref),
  ) {
    this.history = new VersionHistory(folder, project);
    this.root = folder.project.root;
  }

  /** @returns undefined if Git can't tell what was merged. A colleague's working copy may have unreviewed commits. */
  static async open(folder: HubFolder, project: string): Promise<MergedTexts | undefined> {
    const branch = await findDefaultBranch(folder.project.root, folder.askGit);
    return branch === undefined || branch.isInWorkingCopy ? undefined : new MergedTexts(folder, project, branch.ref);
  }

  /**
   * @param reduceRecord makes an ADR's text comparable
   * @returns the branch's text without formatting, no text if it lacks the entry, or undefined if Git fails
   */
  async read(
    item: VersionedItem,
    content?: string,
    reduceRecord = removeFormatting,
  ): Promise<readonly string[] | undefined> {
    const ruleId = getRuleEntryId(item.id);
    if (ruleId !== undefined) {
      const ruleTexts = await (await this.openRules()).readTip(ruleId, this.ref);
      return ruleTexts?.map((text) => toPlainText(ruleId, text));
    }

    const recordTexts = await this.history.listRecordTexts({ ...item, content }, item.versions);
    if (recordTexts.length > 0) {
      const records = await this.history.openRecords();
      return (await records.readTip(recordTexts, this.ref))?.map((text) => reduceRecord(text));
    }

    const tip = this.tips.get(item.type) ?? this.readTip(item.type);
    this.tips.set(item.type, tip);
    const entries = await tip;
    if (entries === undefined) return undefined;

    const forms = listVersionIds(item, item.versions)
      .map((id) => entries.get(id))
      .filter((form) => form !== undefined);
    return forms.flatMap(listForms).map(removeFormatting);
  }

  /** Lists the committed texts of an entry or rule, newest first. */
  async listCommits(
    item: VersionedItem,
    refs: readonly string[],
  ): Promise<readonly (TextForms & { readonly commit: string })[]> {
    const ruleId = getRuleEntryId(item.id);
    if (ruleId === undefined) return this.history.listCommits(item, item.versions, refs);
    return (await this.openRules()).listCommits(ruleId, refs);
  }

  /** Whether the branch has this text of an entry, or if it is a deletion, has deleted the entry. */
  async has(item: VersionedItem, content: string, texts: SharedTexts): Promise<boolean> {
    const mergedTexts = await this.read(item, content);
    if (mergedTexts === undefined) return false;

    if (isRemoval(content)) {
      if (mergedTexts.length > 0) return false;
      // A clone that hasn't fetched for a while also lacks the entry, but none of its commits has had it.
      const commits = await this.listCommits(item, [this.ref]);
      return commits.length > 0;
    }

    const plainText = toPlainText(item.id, content);
    if (!mergedTexts.includes(plainText)) return false;

    const finalVersions = item.versions.filter((version) => texts.getDraft(version) === undefined);
    const finalTexts = finalVersions.map((version) => toPlainText(item.id, texts.getContent(version) ?? ''));
    const isRevert = finalTexts.slice(0, -1).includes(plainText);
    if (!isRevert) return true;

    const [lastSharedAt = ''] = finalVersions.slice(-1).map((version) => texts.get(version)?.received_at);
    return this.isRevertMerged(item, plainText, finalTexts, lastSharedAt);
  }

  /**
   * Whether the branch has merged a return to an earlier text, as in A, B and A again. That the branch has A proves
   * nothing, because a clone that never fetched B has it too.
   * @param plainText the text that the draft returns to, without formatting
   * @param finalTexts the texts of the final versions, oldest first, without formatting
   */
  private async isRevertMerged(
    item: VersionedItem,
    plainText: string,
    finalTexts: readonly string[],
    lastSharedAt: string,
  ): Promise<boolean> {
    // The branch must have had the text in between, which is B in the example.
    const commits = await this.listCommits(item, [this.ref]);
    const lastText = finalTexts.at(-1) ?? '';
    const distinctTexts = new Set(commits.flatMap(listForms));
    if (![...distinctTexts].some((text) => toPlainText(item.id, text) === lastText)) return false;
    if (countRuns(finalTexts, lastText) === 1) return true;

    // The text has changed back and forth several times, so an outdated clone has both texts too. The revert was merged
    // if the branch has returned to this text more often than the shared versions have.
    const mainline = await this.listCommits(item, ['--first-parent', this.ref]);
    const mainlineTexts = mainline.map((commit) => toPlainText(item.id, commit.content));
    if (countRuns(mainlineTexts, plainText) > countRuns(finalTexts, plainText)) return true;

    // Some of those changes were squashed or never committed. Check whether the commit that introduced the branch's
    // current text is newer than the last final version.
    const introduction = mainline[mainlineTexts.findIndex((text) => text !== mainlineTexts[0]) - 1];
    return (
      introduction !== undefined && (await readCommitTime(this.root, introduction.commit)) > Date.parse(lastSharedAt)
    );
  }
}

/** An entry that has a draft which may still be merged. */
export interface DraftEntry extends VersionedItem {
  readonly title: string;
  readonly number: number;
  readonly received: Versions;
  /** Whether the newest draft would change nothing, such as a retirement in favor of a deleted entry. */
  readonly isIdle: boolean;
  /** The drafts that may still be merged, from any branch. They include those that have expired or were withdrawn. */
  readonly openDrafts: readonly Version[];
  /** The draft whose text the default branch has. */
  readonly merged: Version | undefined;
  /** Whether the default branch has the entry with text that was never shared, as after a reviewer's edit. */
  readonly isReworded: boolean;
}

/**
 * Lists a project's drafts, as of the last sync.
 * @param openMerged is called only if there are any
 */
export async function listDrafts(
  folder: HubFolder,
  project: string,
  openMerged = (): Promise<MergedTexts | undefined> => MergedTexts.open(folder, project),
): Promise<readonly DraftEntry[]> {
  const cache = await findProjectCache(folder.project, folder.env, () => undefined).catch(onHubError(() => undefined));
  const entries = await cache?.entries.read((sql) => {
    const source = new CachedVersions(sql);
    const withOpenDrafts: Pick<DraftEntry, 'received' | 'openDrafts' | 'isIdle'>[] = [];
    for (const received of source.listEverDrafted(project)) {
      const openDrafts = listOpenDrafts(received);
      if (openDrafts.length === 0) continue;
      const isIdle = source.lifecycles.describe(received).fields.draft === undefined;
      withOpenDrafts.push({ received, openDrafts, isIdle });
    }
    return withOpenDrafts;
  });
  if (entries === undefined || entries.length === 0) return [];

  const index = await readVersions(folder);
  const mergedTexts = await openMerged();
  const texts = await SharedTexts.load(
    folder,
    entries.flatMap(({ received: [{ id }] }) => index.get(id) ?? []),
  );

  const drafts: DraftEntry[] = [];
  for (const { received, openDrafts, isIdle } of entries) {
    const [first] = received;
    const last = received.at(-1);
    const newest = openDrafts.at(-1) ?? first;
    const item = { id: first.id, type: newest.type, versions: index.get(newest.id) ?? [] };
    // Skip an entry whose newest version isn't in the cache. The ledger also lists queued, hidden and retracted ones.
    if (item.versions.at(-1)?.id !== last?.id) continue;

    let merged: Version | undefined;
    for (const draft of openDrafts) if ((await mergedTexts?.has(item, draft.content, texts)) === true) merged = draft;

    // Until a correction is merged, the default branch has the withheld text, which matches no received version either.
    const isCorrection = texts.dropLastDrafts(item.versions).at(-1)?.redacted === true;
    const branchTexts = isCorrection ? [] : ((await mergedTexts?.read(item)) ?? []);
    const isReworded =
      branchTexts.length > 0 && !received.some(({ content }) => branchTexts.includes(toPlainText(item.id, content)));
    drafts.push({
      ...item,
      title: getTitle(newest.content),
      number: first.sequence,
      isIdle,
      received,
      openDrafts,
      merged,
      isReworded,
    });
  }
  return drafts;
}
