/**
 * Plans `ctx share --merged`, which the CI job runs to make the hub match the branch. Unlike the other plans, this one
 * includes new and deleted entries, and may override a draft that was shared from another branch.
 *
 * Comments here call that CI job "the job". A "draft" is a version that was shared from a branch before it was merged,
 * and the version "in effect" is the last one before the drafts.
 */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { pluralize } from '../../base/units';
import { sha256Hex } from '../../machine/files/sha256';
import { isBehindDefaultBranch } from '../../machine/git/default-branch';
import { findFetchCommand } from '../../machine/git/missing-history';
import type { PublishedEntry } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { isMergeTool, JOB_TOOL } from '../../model/entry/stage';
import { setStatusField } from '../../model/fields/edit';
import { REMOVED_STATUS } from '../../model/lifecycle/verdicts';
import { listForms } from '../../stored-forms/shares/legacy-text';
import { listTextsWithStatus } from '../../stored-forms/whole-line-status';
import { type CommittedText, wasPrivateIn } from '../history/entry-history';
import { buildVersion } from '../outbox/build-version';
import type { EntryVersion } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import { describeUnreadEntryFiles } from '../project/entry-files';
import { omitWithheldVersions } from '../share-states/exposed-items';
import type { MergedRules } from '../share-states/merged-rules';
import { describeHiddenEntries } from '../share-states/overshared-text';
import {
  describePrivateItems,
  getComparedText,
  isExposed,
  isPrivate,
  type ProjectItem,
} from '../share-states/project-item';
import {
  isCorrectedAfterRetraction,
  isNewAndCurrent,
  type ProjectStates,
  usesRules,
} from '../share-states/project-states';
import { SharedTexts } from '../share-states/shared-texts';
import { TextDater } from '../share-states/text-age';
import { listVersionIds, type TextAge, type VersionHistory } from '../share-states/version-base';
import { toBulkStep } from './bulk-step';
import type { Change, ImportEvidence, Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { planPromotions } from './plan-promotion';
import { toVersionStep } from './share-rules';

export interface MergePlan extends Plan {
  /** What won't be shared and needs a person's attention. */
  readonly skipped: Pick<ProjectStates, 'items' | 'conflicts'> & { readonly blockedCount: number };
  /** The entries that were never shared, and are obsolete or only of local use. */
  readonly leftOutItems: readonly ProjectItem[];
  /** The private entries and rules that readers still have. The job can't hide them, so it must not pass. */
  readonly exposedItems: readonly ProjectItem[];
  readonly notices: readonly string[];
}

function buildNextVersion(item: ProjectItem, salts: Salts, content = item.content ?? ''): PublishedEntry {
  const version = buildVersion({ ...item, content, legacyContents: undefined }, salts, new Date());
  return { ...version, meta: { ...version.meta, tool: JOB_TOOL } };
}

/** Compares the time of the branch's change to an entry with that of its newest version. */
type DateChange = (newest: EntryVersion) => Promise<TextAge>;

/** Decides which version the job sends for each entry. Use one instance per plan. */
class MergePlanner {
  /** The entries that are skipped only because the clone lacks the history to date their text. */
  readonly undatedItems = new Set<ProjectItem>();
  private readonly history: VersionHistory;
  private readonly dater: TextDater;

  constructor(
    private readonly loaded: LoadedProject,
    private readonly imports: ImportEvidence | undefined,
  ) {
    this.history = loaded.getHistory();
    this.dater = new TextDater(loaded.getFolder(), loaded.project);
  }

  private readonly isOldCheckout = lazy(() => isBehindDefaultBranch(this.loaded.paths.root, this.loaded.askGit));

  /** @returns undefined if there is nothing to send, or sending isn't safe */
  async planVersion(item: ProjectItem): Promise<PublishedEntry | undefined> {
    if (item.state === 'deleted') return this.planRemoval(item);
    return (await this.shouldShare(item)) ? buildNextVersion(item, await this.loaded.readSalts()) : undefined;
  }

  private async shouldShare(item: ProjectItem): Promise<boolean> {
    if (item.hasUnsharedEdit) return true;
    if (item.awaitedId !== undefined && item.newerVersion === undefined) return true;

    const isMeantForOthers = item.isLocalGuideline !== true || this.imports?.sharedGuidelineIds.has(item.id) === true;
    if (isNewAndCurrent(item) && isMeantForOthers) return true;
    return item.newerVersion !== undefined && this.shouldOverride(item);
  }

  /** Builds the version that marks a deleted entry as removed, from its last committed text. */
  private async planRemoval(item: ProjectItem): Promise<PublishedEntry | undefined> {
    const { history } = this;
    const [lastCommit] = await history.listCommits(item, item.versions);
    if (lastCommit === undefined || wasRetracted(item.versions, lastCommit.sha256)) return undefined;

    const { content, sendableContent } = lastCommit;
    const isAllowed =
      (await history.findBase({ ...item, content }, item.versions)) !== 'older' ||
      (await this.isBasedOnVersionInEffect(item, content)) ||
      (await this.mayOverride(item, (newest) => this.dater.dateDeletion(item, content, newest)));
    if (!isAllowed) return undefined;

    const isDoubtful =
      (await this.mayRepeatRetractedText(item, lastCommit.sha256)) || (await this.isPrivateEdit(item, lastCommit));
    const text = isDoubtful ? await history.readNewestText(item.versions, item) : sendableContent;
    if (text === undefined) return undefined;
    return buildNextVersion(item, await this.loaded.readSalts(), setStatusField(text, REMOVED_STATUS));
  }

  /** Whether a committed text was never shared, and its file was private then. */
  private async isPrivateEdit(item: ProjectItem, { commit, sha256, isPrivate }: CommittedText): Promise<boolean> {
    const { type, versions } = item;
    if (versions.some((version) => version.sha256 === sha256)) return false;
    const { paths, project } = this.loaded;
    return isPrivate ?? wasPrivateIn(paths, project, { type, ids: listVersionIds(item, versions) }, commit);
  }

  /** Whether the branch's text replaces a newer version that it isn't based on. */
  private async shouldOverride(item: ProjectItem): Promise<boolean> {
    const { state, content = '', versions } = item;
    if (wasRetracted(versions, sha256Hex(getComparedText(item) ?? ''))) return false;

    if (state === 'diverged') {
      if (await this.isBasedOnVersionInEffect(item, content)) return true;
      if (await this.mayOverride(item, (newest) => this.dater.dateText(item, content, newest))) return true;
    }

    // The newest version may be this very text marked as removed. The entry was then deleted, and is back.
    const wasRestored = listForms({ ...item, content })
      .flatMap((text) => listTextsWithStatus(text, REMOVED_STATUS))
      .some((removal) => versions.at(-1)?.sha256 === sha256Hex(removal));
    if (wasRestored && item.draft === undefined) {
      if (await this.isNewer(item, (newest) => this.dater.dateRestoration(item, content, newest))) return true;
    }

    return (await this.isSourceNewer(item)) && !(await this.isOldCheckout());
  }

  async isSourceNewer(item: ProjectItem): Promise<boolean> {
    const { imports } = this;
    return imports !== undefined && this.isNewer(item, () => imports.dateSource(item));
  }

  /**
   * Whether the checkout is recent enough to override the newest version. The default branch may override a draft from
   * another branch, but an old checkout must not override a correction.
   */
  private async mayOverride(item: ProjectItem, date: DateChange): Promise<boolean> {
    return !(await this.isOldCheckout()) && this.isNewer(item, date);
  }

  private async isNewer(item: ProjectItem, date: DateChange): Promise<boolean> {
    const newest = item.versions.at(-1);
    const age = newest && (await date(newest));
    if (age !== 'unknown') return age === 'newer';
    // A shallow clone can date no text. It may still share an ordinary edit, which has no correction to undo.
    if (!(await this.mayEndInCorrection(item))) return true;
    this.undatedItems.add(item);
    return false;
  }

  /** Whether a person has changed the text in effect, and the default branch isn't known to have had that change. */
  private async mayEndInCorrection({ versions }: ProjectItem): Promise<boolean> {
    const texts = await SharedTexts.load(this.loaded.getFolder(), versions);
    const finalVersions = texts.dropLastDrafts(versions);
    const last = finalVersions.at(-1);
    if (last === undefined || finalVersions.every(({ sha256 }) => sha256 === last.sha256)) return false;
    const tool = texts.get(last)?.meta?.tool ?? '';
    return !tool.startsWith(JOB_TOOL) && !isMergeTool(tool);
  }

  /**
   * Whether the newest version is a draft, and the text is based on the last version before it. The default branch's
   * text may always replace a draft.
   */
  private async isBasedOnVersionInEffect(item: ProjectItem, content: string): Promise<boolean> {
    if (item.draft === undefined) return false;
    const texts = await SharedTexts.load(this.loaded.getFolder(), item.versions);
    const base = await this.history.findBase({ ...item, content }, texts.dropLastDrafts(item.versions));
    return base === 'newest' && !(await this.isOldCheckout());
  }

  /**
   * Whether a text that was never shared may be an edit of retracted text. A clone that was made after a retraction
   * knows only that some version is missing, so any such version raises the doubt.
   */
  private async mayRepeatRetractedText({ versions }: ProjectItem, textHash: string): Promise<boolean> {
    if (versions.some(({ sha256 }) => sha256 === textHash)) return false;
    return versions.some(({ redacted }) => redacted === true) || (await this.loaded.readUnseen()).ids.size > 0;
  }
}

const needsAttention = (item: ProjectItem): boolean =>
  item.newerVersion !== undefined ||
  item.state === 'deleted' ||
  item.state === 'unmerged' ||
  isCorrectedAfterRetraction(item);

async function describeUndated(root: string, count: number): Promise<string[]> {
  if (count === 0) return [];
  const subject = pluralize(count, 'entry', 'entries');
  const problem = `This clone lacks the history to tell whether its text of ${subject} is newer than a teammate's version.`;
  const command = await findFetchCommand(root);
  return [command === undefined ? problem : `${problem} To get it, run: ${command}`];
}

export async function planMergeShare(loaded: LoadedProject, { imports }: Change<'share merged'>): Promise<MergePlan> {
  if (await loaded.isMirrored())
    throw new HubError(
      'usage',
      `${loaded.project} is mirrored, so the hub publishes what is merged. There is nothing to share.`,
    );

  const folder = loaded.getFolder();
  const { signal = new AbortController().signal } = loaded.options;
  const states = await loaded.readEntryStates();
  const { conflicts, overshared } = states;
  // A copy in `.context` is as private as the file that it was imported from.
  const items: ProjectItem[] = [];
  const blockedItems = [...states.blockedItems];
  for (const item of states.items) {
    const privateFile = imports?.privateSources.get(item.id);
    if (privateFile === undefined) items.push(item);
    else blockedItems.push({ ...item, privateFile });
  }
  const planner = new MergePlanner(loaded, imports);

  const steps: Step[] = [];
  const skippedItems: ProjectItem[] = [];
  const leftOutItems: ProjectItem[] = [];
  const sectionNotices: string[] = [];
  const privateIds = new Set(blockedItems.filter(isPrivate).map(({ versions }) => versions.at(-1)?.id));
  const promotionPlan = await planPromotions(loaded, { isMerged: true });
  const promotions = promotionPlan.steps.filter(({ id }) => !privateIds.has(id));
  const promotedIds = new Set(promotions.map(({ id }) => id));
  for (const item of items.filter(({ versions }) => !promotedIds.has(versions.at(-1)?.id ?? ''))) {
    // Ignore a draft that this branch lacks. Its pull request may still be open, and an abandoned one does no harm.
    const lacksDraft = item.draft !== undefined && (item.state === 'behind' || item.state === 'unmerged');
    if (lacksDraft && !(await planner.isSourceNewer(item))) continue;

    const version = await planner.planVersion(item);
    const step = version && toBulkStep(item, version);
    if (step?.held !== undefined) sectionNotices.push(step.held);
    else if (step !== undefined) steps.push(step);
    else if (needsAttention(item)) skippedItems.push(item);
    else if (item.versions.length === 0) leftOutItems.push(item);
  }

  let rulePlan: MergedRules | undefined;
  if (await usesRules(folder)) {
    const { planMergedRules } = await import('../share-states/merged-rules');
    rulePlan = await planMergedRules(folder, signal);
  }
  const ruleSteps = (rulePlan?.entries ?? []).map(toVersionStep);

  const privateRules = rulePlan?.privateItems ?? [];
  const privateItems = await omitWithheldVersions(folder, [...blockedItems, ...privateRules], signal);
  const undatedCount =
    skippedItems.filter((item) => planner.undatedItems.has(item)).length + (rulePlan?.undatedCount ?? 0);

  return {
    steps: [...promotions, ...steps, ...ruleSteps].map((step) => ({ ...step, takesEffectNow: true })),
    skipped: {
      // The job's log is for the whole team.
      items: [...skippedItems, ...(rulePlan?.skipped.items ?? [])].map((item) => ({ ...item, isColleagues: false })),
      conflicts: [...conflicts, ...(rulePlan?.skipped.conflicts ?? [])],
      blockedCount: blockedItems.length,
    },
    leftOutItems,
    exposedItems: privateItems.filter(isExposed),
    notices: [
      ...(await describeUndated(folder.project.root, undatedCount)),
      ...(await describeUnreadEntryFiles(folder.project)),
      ...describeHiddenEntries({ overshared }),
      ...describePrivateItems(
        privateItems.filter((item) => !isExposed(item)),
        true,
      ),
      ...sectionNotices,
      ...(rulePlan?.notices ?? []),
    ],
  };
}
