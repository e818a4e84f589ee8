/**
 * Makes the update branch and its pull request match a proposed update of the rules that a project follows. The CI job
 * that updates rules calls this on every run, so it opens, changes or closes the pull request only as needed.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import {
  formatUpdateDescription,
  formatUpdateMarker,
  hasUpdateMarker,
  listReviewReasons,
  type ProposedUpdate,
} from '../../../core/integrations/ci/update-description';
import type { PullRequest } from '../../ci/code-host';
import { isSameHostText, syncStickyComment } from '../../ci/sticky-comment';
import { fingerprintUpdate, type UpdateBranchTip } from '../../ci/update-commit';
import type { CiJob } from './job';

interface Proposal extends ProposedUpdate {
  readonly title: string;
  readonly commit: string;
  readonly baseCommit: string;
}

interface UpdateRequest {
  readonly branch: string;
  readonly baseBranch: string;
  /** Undefined if the branch doesn't exist. */
  readonly tip: UpdateBranchTip | undefined;
  /** Undefined if the default branch is up to date. */
  readonly proposal: Proposal | undefined;
  readonly autoMerge: boolean;
}

export interface UpdateOutcome {
  /**
   * - `current`: no update is needed, and no pull request is open.
   * - `closed`: no update is needed any more, so the pull request was closed.
   * - `declined`: someone has closed a pull request with this same update, so it isn't proposed again.
   * - `edited`: someone else has added commits to the branch, so it is left alone.
   */
  readonly state: 'current' | 'opened' | 'updated' | 'unchanged' | 'merged' | 'closed' | 'declined' | 'edited';
  readonly pullRequest?: PullRequest;
}

const PAUSED_MARKER = '<!-- ctx update paused -->';
const DETAILS_MARKER = '<!-- ctx update details -->';
const WITHDRAWN_MESSAGE = 'This rule update is no longer needed.';

/** Leaves other people's commits alone, and tells those people if their pull request is out of date. */
async function reportEditedBranch(
  job: CiJob,
  { branch, tip, proposal, autoMerge }: UpdateRequest,
  openPullRequest: PullRequest,
) {
  if (autoMerge && openPullRequest.hasAutoMerge) await job.host.disableAutoMerge(openPullRequest.number);
  const branchFingerprint =
    proposal && (await fingerprintUpdate(job.checkout, proposal.folder, proposal.files, tip?.commit));
  if (proposal !== undefined && branchFingerprint === proposal.fingerprint) {
    await syncStickyComment(job.host, openPullRequest.number, PAUSED_MARKER, '');
    return;
  }
  const message =
    proposal === undefined
      ? "This update is no longer needed. ctx didn't close it, because someone else added commits."
      : "The rules have changed again. ctx didn't update this branch, because someone else added commits. " +
        `Run \`ctx rules update\` on \`${branch}\`, or delete the branch to start over.`;
  job.warn(message);
  await syncStickyComment(job.host, openPullRequest.number, PAUSED_MARKER, message);
}

/** Closes the pull request of an unneeded update, and deletes the branch if ctx made its last commit. */
async function withdrawUpdate(
  { host, checkout }: CiJob,
  { branch, tip }: UpdateRequest,
  openPullRequest: PullRequest | undefined,
) {
  // Replacing the description removes its marker, so the same update isn't mistaken for a declined one later.
  if (openPullRequest !== undefined)
    await host.closePullRequest(
      openPullRequest.number,
      hasUpdateMarker(openPullRequest.body) ? WITHDRAWN_MESSAGE : openPullRequest.body,
    );
  if (tip?.fingerprint !== undefined) await checkout.deleteBranch(branch, tip.commit);
}

/** @returns whether the description changed */
async function syncDescription({ host }: CiJob, openPullRequest: PullRequest, body: string): Promise<boolean> {
  if (isSameHostText(openPullRequest.body, body)) return false;
  // Without the marker, someone opened this pull request by hand or rewrote its description, so use a comment instead.
  if (!hasUpdateMarker(openPullRequest.body))
    return syncStickyComment(host, openPullRequest.number, DETAILS_MARKER, body);
  // Keep the title, which someone may have changed to match the repository's conventions.
  await host.updatePullRequest(openPullRequest.number, { title: openPullRequest.title, body });
  return true;
}

/** @returns whether the pull request was merged immediately */
async function tryAutoMerge({ host, warn }: CiJob, { number }: PullRequest, commit: string): Promise<boolean> {
  return host.enableAutoMerge(number, commit).catch(
    onHubError(({ message }) => {
      warn(`Couldn't turn on auto-merge. The next run will try again. ${message}`);
      return false;
    }),
  );
}

async function publishProposal(
  job: CiJob,
  { branch, baseBranch, tip, autoMerge }: UpdateRequest,
  proposal: Proposal,
  openPullRequest: PullRequest | undefined,
): Promise<UpdateOutcome> {
  const { host, checkout } = job;
  const isSameContent = tip?.fingerprint === proposal.fingerprint;
  const isPushed = isSameContent && tip.parent === proposal.baseCommit;
  const mayMerge = autoMerge && listReviewReasons(proposal).length === 0;
  // Turn auto-merge off before pushing, or the host could merge text that still needs a review.
  if (openPullRequest?.hasAutoMerge === true && !mayMerge && (autoMerge || !isSameContent))
    await host.disableAutoMerge(openPullRequest.number);
  if (!isPushed) {
    await checkout.pushBranch(branch, proposal.commit, tip?.commit ?? '').catch(
      onHubError((cause) => {
        throw new HubError(cause.code, cause.message, { cause, advice: host.pushAdvice });
      }),
    );
  }

  const body = formatUpdateDescription(proposal);
  const pullRequest =
    openPullRequest ?? (await host.createPullRequest(branch, baseBranch, { title: proposal.title, body }));
  const isDescriptionCurrent = openPullRequest === undefined || !(await syncDescription(job, openPullRequest, body));

  const needsAutoMerge = mayMerge && !(isPushed && pullRequest.hasAutoMerge);
  if (needsAutoMerge && (await tryAutoMerge(job, pullRequest, isPushed ? tip.commit : proposal.commit)))
    return { state: 'merged', pullRequest };
  if (openPullRequest === undefined) return { state: 'opened', pullRequest };
  return { state: isPushed && isDescriptionCurrent ? 'unchanged' : 'updated', pullRequest };
}

export async function syncUpdatePullRequest(job: CiJob, request: UpdateRequest): Promise<UpdateOutcome> {
  const { branch, baseBranch, tip, proposal } = request;
  const latestPullRequest = await job.host.findPullRequest(branch, baseBranch);
  const openPullRequest = latestPullRequest?.state === 'open' ? latestPullRequest : undefined;
  const isMerged = latestPullRequest?.state === 'merged' && latestPullRequest.headCommit === tip?.commit;
  const isEdited = tip !== undefined && tip.fingerprint === undefined && !isMerged;

  if (isEdited && openPullRequest !== undefined) {
    await reportEditedBranch(job, request, openPullRequest);
    return { state: 'edited', pullRequest: openPullRequest };
  }
  if (proposal === undefined) {
    await withdrawUpdate(job, request, openPullRequest);
    return openPullRequest === undefined ? { state: 'current' } : { state: 'closed', pullRequest: openPullRequest };
  }
  if (
    latestPullRequest?.state === 'closed' &&
    latestPullRequest.body.includes(formatUpdateMarker(proposal.fingerprint))
  )
    return { state: 'declined', pullRequest: latestPullRequest };
  if (isEdited) {
    const advice = 'Merge or delete the branch, then run this job again.';
    throw new HubError('config', `The branch ${branch} has unmerged commits by someone else.`, { advice });
  }
  return publishProposal(job, request, proposal, openPullRequest);
}
