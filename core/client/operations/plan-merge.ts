/**
 * Plans `ctx share --merged`, which the CI job runs to make the hub match the branch. Unlike the other plans, this one
 * includes new and deleted entries, and may override a draft that was shared from another branch.
 */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import type { PublishedEntry } from '../../entry/entry';
import { JOB_TOOL } from '../../entry/stage';
import { isBehindDefaultBranch } from '../../git/default-branch';
import { REMOVED_STATUS } from '../../lifecycle/verdicts';
import { sha256Hex } from '../../machine/files/sha256';
import { setStatusField } from '../../text/edit';
import { readLastChangeTime } from '../history/entry-history';
import { buildVersion } from '../outbox/build-version';
import { wasRetracted } from '../outbox/share-ledger';
import { describeUnreadEntryFiles } from '../project/entry-files';
import { listForms } from '../project/legacy-text';
import { describeHiddenEntries } from '../share-states/overshared-text';
import { getComparedText, type ProjectItem } from '../share-states/project-item';
import {
  isCorrectedAfterRetraction,
  isNewAndCurrent,
  type ProjectStates,
  usesRules,
} from '../share-states/project-states';
import { SharedTexts } from '../share-states/shared-texts';
import { isCommittedAfter } from '../share-states/version-base';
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
  readonly notices: readonly string[];
}

function buildNextVersion(item: ProjectItem, content = item.content ?? ''): PublishedEntry {
  const version = buildVersion({ ...item, content, legacyContent: undefined }, new Date());
  return { ...version, meta: { ...version.meta, tool: JOB_TOOL } };
}

/** Creates a function that returns the version to send for an entry, if any. */
function createPlanner(loaded: LoadedProject, imports: ImportEvidence | undefined) {
  const history = loaded.getHistory();
  const isOldCheckout = lazy(() => isBehindDefaultBranch(loaded.paths.root));
  const isBranchNewer = async ({ type, versions }: ProjectItem): Promise<boolean> => {
    const newest = versions.at(-1);
    const branch = await history.readHistory(type);
    if (newest === undefined || branch === undefined) return false;
    return isCommittedAfter(newest, await loaded.askGit(readLastChangeTime, loaded.paths, type));
  };
  // The default branch may override a draft from another branch, but an old checkout must not override a correction.
  const mayOverride = async (item: ProjectItem): Promise<boolean> =>
    (await isBranchNewer(item)) && !(await isOldCheckout());

  // The default branch's text may always replace a draft.
  const isBasedOnCounted = async (item: ProjectItem, content: string): Promise<boolean> => {
    if (item.draft === undefined) return false;
    const versions = (await SharedTexts.load(loaded.getFolder(), item.versions)).dropLastDrafts(item.versions);
    return (await history.findBase({ ...item, content }, versions)) === 'newest' && !(await isOldCheckout());
  };

  // A text that was never shared may be an edit of retracted text. A later clone knows only that some version is missing.
  const mayRepeatRetractedText = async ({ versions }: ProjectItem, textHash: string): Promise<boolean> => {
    if (versions.some(({ sha256 }) => sha256 === textHash)) return false;
    return versions.some(({ redacted }) => redacted === true) || (await loaded.readUnseenIds()).size > 0;
  };

  const planRemoval = async (item: ProjectItem): Promise<PublishedEntry | undefined> => {
    const [lastCommit] = await history.listCommits(item, item.versions);
    if (lastCommit === undefined || wasRetracted(item.versions, lastCommit.sha256)) return undefined;
    const { content, sendableContent } = lastCommit;
    const isAllowed =
      (await history.findBase({ ...item, content }, item.versions)) !== 'older' ||
      (await isBasedOnCounted(item, content)) ||
      (await mayOverride(item));
    if (!isAllowed) return undefined;
    const isDoubtful = await mayRepeatRetractedText(item, lastCommit.sha256);
    const text = isDoubtful ? await history.readNewestText(item.versions, item) : sendableContent;
    return text === undefined ? undefined : buildNextVersion(item, setStatusField(text, REMOVED_STATUS));
  };

  const shouldOverride = async (item: ProjectItem): Promise<boolean> => {
    const { state, content = '', versions } = item;
    if (wasRetracted(versions, sha256Hex(getComparedText(item) ?? ''))) return false;
    if (state === 'diverged' && ((await isBasedOnCounted(item, content)) || (await mayOverride(item)))) return true;
    const wasRestored = listForms({ ...item, content }).some(
      (text) => versions.at(-1)?.sha256 === sha256Hex(setStatusField(text, REMOVED_STATUS)),
    );
    if (wasRestored && item.draft === undefined && (await isBranchNewer(item))) return true;
    return (await imports?.isSourceNewer(item)) === true && !(await isOldCheckout());
  };

  return async (item: ProjectItem): Promise<PublishedEntry | undefined> => {
    if (item.state === 'deleted') return planRemoval(item);
    const isMeantForOthers = item.isLocalGuideline !== true || imports?.sharedGuidelineIds.has(item.id) === true;
    const shouldShare =
      item.hasUnsharedEdit ||
      (item.awaitedId !== undefined && item.newerVersion === undefined) ||
      (isNewAndCurrent(item) && isMeantForOthers) ||
      (item.newerVersion !== undefined && (await shouldOverride(item)));
    return shouldShare ? buildNextVersion(item) : undefined;
  };
}

const needsAttention = (item: ProjectItem): boolean =>
  item.newerVersion !== undefined ||
  item.state === 'deleted' ||
  item.state === 'unmerged' ||
  isCorrectedAfterRetraction(item);

export async function planMergeShare(loaded: LoadedProject, { imports }: Change<'share merged'>): Promise<MergePlan> {
  if (await loaded.isMirrored())
    throw new HubError(
      'usage',
      `${loaded.project} is mirrored, so the hub publishes what is merged. There is nothing to share.`,
    );
  const folder = loaded.getFolder();
  const { signal = new AbortController().signal } = loaded.options;
  const { items, blockedItems, conflicts, overshared } = await loaded.readEntryStates();
  const planVersion = createPlanner(loaded, imports);
  const steps: Step[] = [];
  const skippedItems: ProjectItem[] = [];
  const leftOutItems: ProjectItem[] = [];
  const sectionNotices: string[] = [];
  const { steps: promotions } = await planPromotions(loaded, true);
  const promotedIds = new Set(promotions.map(({ id }) => id));
  for (const item of items.filter(({ versions }) => !promotedIds.has(versions.at(-1)?.id ?? ''))) {
    // An open pull request's draft is none of the job's business, and an abandoned one does no harm.
    if (
      item.draft !== undefined &&
      (item.state === 'behind' || item.state === 'unmerged') &&
      (await imports?.isSourceNewer(item)) !== true
    )
      continue;
    const version = await planVersion(item);
    const step = version && toBulkStep(item, version);
    if (step?.held !== undefined) sectionNotices.push(step.held);
    else if (step !== undefined) steps.push(step);
    else if (needsAttention(item)) skippedItems.push(item);
    else if (item.versions.length === 0) leftOutItems.push(item);
  }
  const rulePlan = (await usesRules(folder))
    ? await (await import('../share-states/merged-rules')).planMergedRules(folder, signal)
    : undefined;
  return {
    steps: [...promotions, ...steps, ...(rulePlan?.entries ?? []).map(toVersionStep)].map((step) => ({
      ...step,
      countsNow: true,
    })),
    skipped: {
      // The job's log is for the whole team.
      items: [...skippedItems, ...(rulePlan?.skipped.items ?? [])].map((item) => ({ ...item, isColleagues: false })),
      conflicts: [...conflicts, ...(rulePlan?.skipped.conflicts ?? [])],
      blockedCount: blockedItems.length,
    },
    leftOutItems,
    notices: [
      ...describeUnreadEntryFiles(folder.project),
      ...describeHiddenEntries({ overshared }),
      ...sectionNotices,
      ...(rulePlan?.notices ?? []),
    ],
  };
}
