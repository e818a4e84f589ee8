/**
 * Decides which versions of a plan are drafts. `Checkout.plan` calls this last.
 *
 * A "draft" is a version that is shared from a branch before it is merged. It has the branch's name in `meta.draft`, or
 * an empty string if no name can be given. Readers keep getting the version "in effect" as the entry's text, until the
 * draft is merged or accepted.
 */

import { lazy } from '../../base/lazy';
import { MAX_META_VALUE_BYTES } from '../../base/limits';
import { shellCommand } from '../../base/shell-quote';
import { findBranchProblem, formatBranchProblem, toGitProblem } from '../../machine/git/branch-problems';
import {
  findDefaultBranch,
  findPartlyFetchedRemote,
  isOnDefaultBranchByFiles,
  readCurrentBranch,
} from '../../machine/git/default-branch';
import { findGitFailure } from '../../machine/git/git-failure';
import { readBranchSetting } from '../../machine/git/project-settings';
import { findRepositoryRoot } from '../../machine/git/repository';
import { type EntryType, type PublishedEntry, utf8Length } from '../../model/entry/entry';
import { REPLACES_MARKER } from '../../model/fields/markers';
import { isWithdrawal } from '../../model/lifecycle/draft-ends';
import { findReplacedReferences } from '../../model/lifecycle/references';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { findSecret } from '../../model/protocol/secret-scanner';
import { VIA_NO_FILE } from '../history/provenance';
import type { EntryVersion } from '../outbox/entry-versions';
import { areEntriesIgnored } from '../project/ignored-files';
import { MergedTexts } from '../share-states/drafts';
import { SharedTexts } from '../share-states/shared-texts';
import type { Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { buildVersionInEffect } from './plan-promotion';

/** The types whose new entries are drafts on a branch. A rule is a convention. New learnings and tasks take effect at once. */
const DRAFTED_TYPES: readonly EntryType[] = ['decision', 'convention'];

function describeSingleBranchClone(remote: string): string {
  const command = shellCommand`git remote set-branches ${remote} "*"`;
  return `This clone lacks the default branch, so it can't tell when a draft is merged. To get that branch, run ${command}, and then fetch.`;
}

/** Returns the branch name to record in a draft. It is empty if there is none, or it is too long or like a secret. */
function toDraftName(branch: string | undefined): string {
  const isUsable =
    branch !== undefined && utf8Length(branch) <= MAX_META_VALUE_BYTES && findSecret(branch) === undefined;
  return isUsable ? branch : '';
}

/**
 * Finds the branch whose drafts this checkout shares.
 * @returns no branch if what is shared from here isn't a draft, and an empty one for a detached commit or an unusable
 * name
 */
async function findDraftBranch(
  { paths, askGit }: LoadedProject,
  steps: readonly Step[] = [],
): Promise<{ readonly branch?: string; readonly warning?: string | undefined }> {
  const { root } = paths;
  if (findRepositoryRoot(root) === undefined) return {};
  const [branch, defaultBranch] = await Promise.all([readCurrentBranch(root, askGit), findDefaultBranch(root, askGit)]);
  if (defaultBranch !== undefined && branch === defaultBranch.name) return {};

  const failure = defaultBranch === undefined ? await findGitFailure(root, askGit) : undefined;
  if (failure !== undefined) {
    const warning = formatBranchProblem(toGitProblem(failure));
    return (await isOnDefaultBranchByFiles(root)) ? { warning } : { branch: toDraftName(branch), warning };
  }

  // What Git ignores is never merged.
  const files = steps.map(({ location }) => location?.file).filter((file) => file !== undefined);
  if (await areEntriesIgnored(paths, files, askGit)) return {};
  const problem = await findBranchProblem(root, askGit);
  const warning = problem && formatBranchProblem(problem);
  // Without the default branch, its name is still enough to tell that this is another one.
  if (defaultBranch !== undefined || (await readBranchSetting(root, askGit)) !== undefined)
    return { branch: toDraftName(branch), warning };

  // If a clone fetches every branch and has no default one, its repository may really have only this one.
  const remote = await findPartlyFetchedRemote(root, askGit);
  if (remote === undefined) return { warning };
  return { branch: toDraftName(branch), warning: warning ?? describeSingleBranchClone(remote) };
}

/**
 * Predicts the branch of which a new entry that replaces nothing would be a draft.
 * @returns undefined if it would take effect at once
 */
export async function predictDraft(loaded: LoadedProject, type: EntryType): Promise<string | undefined> {
  if (await loaded.isMirrored()) return (await findDraftBranch(loaded)).branch ?? '';
  return DRAFTED_TYPES.includes(type) ? (await findDraftBranch(loaded)).branch : undefined;
}

/**
 * Whether a text newly replaces a decision or convention. A learning or task that does so must wait for its merge too.
 * Another project's entry has an unknown type, so it is assumed to be one.
 * @param contentInEffect the text that readers have now, whose replacements aren't new
 */
async function replacesDraftedType(loaded: LoadedProject, content: string, contentInEffect = ''): Promise<boolean> {
  const referencesInEffect = findReplacedReferences(contentInEffect);
  for (const { origin, id } of findReplacedReferences(content)) {
    if (referencesInEffect.some((reference) => reference.origin === origin && reference.id === id)) continue;
    const type = origin === undefined ? (await loaded.findItem(id))?.type : undefined;
    if (type === undefined || DRAFTED_TYPES.includes(type)) return true;
  }
  return false;
}

/** Whether the default branch has had an entry. This clone's own copy of that branch may not be pushed yet. */
async function wasMerged(loaded: LoadedProject, step: Step, versions: readonly EntryVersion[]): Promise<boolean> {
  const branch = await findDefaultBranch(loaded.paths.root, loaded.askGit);
  if (branch === undefined) return true;
  const refs = ['--ignore-missing', branch.ref, `refs/heads/${branch.name}`];
  const history = loaded.getHistory();
  if ((await history.listCommits(step, versions, refs)).length > 0) return true;
  return (await history.readHistory(step.type, refs))?.isTruncated === true;
}

/** Sharing an expired or withdrawn draft again needs a new version, because the hub would ignore a duplicate. */
async function renewEndedDraft(loaded: LoadedProject, step: Step): Promise<Step> {
  const { id, version, base } = step;
  if (version === undefined || version.id !== base?.id) return step;
  const versions = (await loaded.readVersions()).get(base.id) ?? [];
  const newest = versions.slice(-1);
  if ((await SharedTexts.load(loaded.getFolder(), newest)).dropEndedDrafts(newest).length > 0) return step;
  return { ...step, version: buildVersionInEffect({ ...version, id, versions }, await loaded.readSalts()) };
}

const withDraft = (version: PublishedEntry, draft: string | undefined): PublishedEntry =>
  draft === undefined ? version : { ...version, meta: { ...version.meta, draft } };

/**
 * Marks every new version as a draft, because in a mirrored project only the mirror publishes what is merged. The hub
 * would mark them too, but only this folder knows the branch, and its outbox needs the mark.
 */
async function markMirrored<P extends Plan>(loaded: LoadedProject, plan: P): Promise<P> {
  const index = await loaded.readVersions();
  const getVersions = ({ version }: Step) => index.get(version?.id ?? '') ?? [];
  const texts = await SharedTexts.load(loaded.getFolder(), plan.steps.flatMap(getVersions));
  const { branch = '' } = await findDraftBranch(loaded, plan.steps);
  const mark = (step: Step): Step => {
    const { version, clearsFlag } = step;
    if (version === undefined) return step;
    const repeated = getVersions(step).find(({ id }) => id === version.id);
    return {
      ...step,
      version: withDraft(version, repeated === undefined ? branch : texts.getDraft(repeated)),
      clearsFlag: clearsFlag === 'version' ? 'merge' : clearsFlag,
    };
  };
  return { ...plan, steps: plan.steps.map(mark) };
}

/** Returns the plan with a draft mark on each version that has to wait for a merge. */
export async function markDrafts<P extends Plan>(loaded: LoadedProject, plan: P): Promise<P> {
  // Sharing an unchanged text repeats its newest version, which may be this folder's own withdrawal.
  const withdraws = ({ version, base }: Step): boolean => isWithdrawal(version) && version?.id !== base?.id;
  if (plan.isResend === true || plan.steps.some(withdraws)) return plan;
  const steps: Step[] = [];
  for (const step of plan.steps) steps.push(await renewEndedDraft(loaded, step));
  if (await loaded.isMirrored()) return markMirrored(loaded, { ...plan, steps });
  return markUnmerged(loaded, { ...plan, steps });
}

function mayBecomeDraft({ type, version, base, takesEffectNow }: Step): boolean {
  if (version === undefined || takesEffectNow === true) return false;
  return DRAFTED_TYPES.includes(type) || base !== undefined || version.content.includes(REPLACES_MARKER);
}

/** Decides which versions of one plan are drafts, in a project without a mirror. Git is asked only when it matters. */
class DraftMarker {
  constructor(
    private readonly loaded: LoadedProject,
    private readonly plan: Plan,
    private readonly texts: SharedTexts,
  ) {}

  private readonly readBranch = lazy(() => findDraftBranch(this.loaded, this.plan.steps));
  private readonly openMerged = lazy(() => MergedTexts.open(this.loaded.getFolder(), this.loaded.project));

  /** @param versions those that the entry already has */
  async mark(step: Step, version: PublishedEntry, versions: readonly EntryVersion[]): Promise<Step> {
    const { texts } = this;
    const { content } = version;
    const newest = versions.at(-1);
    if (version.id === newest?.id) {
      const draft = texts.getDraft(newest);
      // Sharing a draft's text again promotes it if it was merged. Otherwise, it stays a draft, even if the hub has
      // lost it.
      const takesEffect = draft !== undefined && (await this.isMerged(step, content, versions));
      if (takesEffect)
        return { ...step, version: buildVersionInEffect({ ...version, versions }, await this.loaded.readSalts()) };
      return { ...step, version: withDraft(version, draft) };
    }

    const needsMerge = await this.needsMerge(step, version, versions);
    const { branch, warning: branchWarning } = needsMerge ? await this.readBranch() : {};
    const warnings = [step.warning, branchWarning].filter((text) => text !== undefined).join(' ');
    const warning = warnings === '' ? undefined : warnings;
    if (branch === undefined) return { ...step, warning };

    // Deleting an entry that was never in effect takes nothing from its readers.
    const isHarmless = isRemoval(content) && texts.dropLastDrafts(versions).length === 0;
    if (isHarmless || (await this.isMerged(step, content, versions))) return step;

    const isRepeated =
      newest !== undefined &&
      texts.getDraft(newest) !== undefined &&
      texts.getContent(newest) === content &&
      texts.dropEndedDrafts(versions).at(-1) === newest;
    // Readers get a draft in place of the flagged text only if no version is in effect.
    const keepsFlag = step.clearsFlag === 'version' && texts.dropLastDrafts(versions).length > 0;
    const clearsFlag = keepsFlag ? 'merge' : step.clearsFlag;
    return { ...step, warning, clearsFlag, version: isRepeated ? undefined : withDraft(version, branch) };
  }

  /** Whether a version takes effect only once the default branch has it. */
  private async needsMerge(step: Step, version: PublishedEntry, versions: readonly EntryVersion[]): Promise<boolean> {
    const { loaded, texts } = this;
    if (version.meta?.via === VIA_NO_FILE) return false;
    if (DRAFTED_TYPES.includes(step.type)) return true;

    // On a branch, an edit of a learning or task waits too, if the entry has a draft or was merged.
    const newest = versions.at(-1);
    if (newest !== undefined && (await this.readBranch()).branch !== undefined) {
      if (texts.getDraft(newest) !== undefined) return true;
      if (await wasMerged(loaded, step, versions)) return true;
    }

    const versionInEffect = texts.dropLastDrafts(versions).at(-1);
    return replacesDraftedType(loaded, version.content, versionInEffect && texts.getContent(versionInEffect));
  }

  private async isMerged(step: Step, content: string, versions: readonly EntryVersion[]): Promise<boolean> {
    // An entry that was written a moment ago can't have been merged.
    if (this.plan.isAddition === true && versions.length === 0) return false;
    const mergedTexts = await this.openMerged();
    return (await mergedTexts?.has({ ...step, versions }, content, this.texts)) === true;
  }
}

async function markUnmerged<P extends Plan>(loaded: LoadedProject, plan: P): Promise<P> {
  if (!plan.steps.some(mayBecomeDraft)) return plan;

  const folder = loaded.getFolder();
  const hasEdit = plan.steps.some(({ base }) => base !== undefined);
  const index = hasEdit ? await loaded.readVersions() : undefined;
  const getVersions = ({ base }: Step) => index?.get(base?.id ?? '') ?? [];
  const marker = new DraftMarker(loaded, plan, await SharedTexts.load(folder, plan.steps.flatMap(getVersions)));

  const steps: Step[] = [];
  for (const step of plan.steps) {
    if (step.version !== undefined && mayBecomeDraft(step))
      steps.push(await marker.mark(step, step.version, getVersions(step)));
    else steps.push(step);
  }
  return { ...plan, steps };
}
