/**
 * Decides what a CI job may do, from the claims in its ID token. The claims follow the references for GitHub Actions
 * and GitLab CI/CD. Anything that isn't listed here is refused.
 */

import type { LinkHost, RepositoryLink } from '../../core/model/protocol/repository-link';
import type { JobPurpose } from '../../core/model/protocol/sign-in';
import type { Claims } from './id-token';
import { quoteClaim, SignInError } from './sign-in-error';

/** A job's claims, in the same terms for each host. */
export interface JobClaims {
  readonly repository: string;
  readonly repositoryId: string;
  readonly ownerId: string;
  readonly event: string;
  /** What started the job: a branch, a change that awaits review, or something that the hub doesn't trust. */
  readonly trigger: 'branch' | 'review' | 'other';
  /** The full ref, such as `refs/heads/main`. */
  readonly ref: string;
  /** Undefined if the token doesn't say. */
  readonly isProtected: boolean | undefined;
  /** The workflow's repository, path and ref. */
  readonly workflowRef: string;
  /** The part of `workflowRef` that precedes the path, if the workflow is in the job's own repository. */
  readonly workflowPrefix: string;
  readonly isPublic: boolean;
}

const toText = (claim: unknown): string => (typeof claim === 'string' ? claim : '');

/** A missing claim counts as public. */
const isPublic = (visibility: unknown): boolean => visibility !== 'private' && visibility !== 'internal';

const readIsProtected = ({ ref_protected: claim }: Claims): boolean | undefined =>
  claim === undefined ? undefined : claim === 'true';

function classifyEvent(event: string, branchEvents: readonly string[], reviewEvents: readonly string[]) {
  if (branchEvents.includes(event)) return 'branch';
  return reviewEvents.includes(event) ? 'review' : 'other';
}

function readGitHubClaims(claims: Claims): JobClaims {
  const repository = toText(claims['repository']);
  // Dependabot's runs use code that nobody has reviewed, which is why GitHub withholds secrets from them.
  const event = claims['actor'] === 'dependabot[bot]' ? 'Dependabot' : toText(claims['event_name']);
  return {
    repository,
    repositoryId: toText(claims['repository_id']),
    ownerId: toText(claims['repository_owner_id']),
    event,
    trigger: classifyEvent(event, ['push', 'schedule', 'workflow_dispatch'], ['pull_request', 'merge_group']),
    ref: toText(claims['ref']),
    isProtected: readIsProtected(claims),
    workflowRef: toText(claims['workflow_ref']),
    workflowPrefix: `${repository}/`,
    isPublic: isPublic(claims['repository_visibility']),
  };
}

function readGitLabClaims(claims: Claims): JobClaims {
  const repository = toText(claims['project_path']);
  const repositoryId = toText(claims['project_id']);
  // In a merge request from a fork, `project_id` is the fork's even if the job runs in the target project.
  const isFork = (claims['job_project_id'] ?? repositoryId) !== repositoryId;
  const event = isFork ? 'a fork' : toText(claims['pipeline_source']);
  return {
    repository,
    repositoryId,
    ownerId: toText(claims['namespace_id']),
    event,
    trigger: classifyEvent(event, ['push', 'schedule', 'web', 'api'], ['merge_request_event']),
    ref: `refs/${claims['ref_type'] === 'branch' ? 'heads' : 'tags'}/${toText(claims['ref'])}`,
    isProtected: readIsProtected(claims),
    workflowRef: toText(claims['ci_config_ref_uri']),
    workflowPrefix: `${toText(claims.iss).replace(/^https?:\/\//, '')}/${repository}//`,
    isPublic: isPublic(claims['project_visibility']),
  };
}

export const readJobClaims = (host: LinkHost, claims: Claims): JobClaims =>
  host === 'github' ? readGitHubClaims(claims) : readGitLabClaims(claims);

function checkBranch(job: JobClaims, link: RepositoryLink): void {
  if (job.trigger !== 'branch') {
    const problem = `A job that was started by ${quoteClaim(job.event)} can't share.`;
    throw new SignInError('event', problem, `Share after the change is merged into ${link.branch}.`);
  }
  if (job.ref !== `refs/heads/${link.branch}`) {
    const problem = `The job runs on ${quoteClaim(job.ref)}, but the linked branch is ${link.branch}.`;
    throw new SignInError('branch', problem, 'If the default branch has changed, ask an operator to link it again.');
  }
  if (job.isProtected === undefined) {
    const problem = `The ID token has no "ref_protected" claim, so the hub can't tell whether ${link.branch} is protected.`;
    throw new SignInError(
      'branch',
      problem,
      'Ask an operator to replace the link with a token: ctx hub invite --repository',
    );
  }
  if (!job.isProtected) {
    const problem = `The branch ${link.branch} is not protected, so anyone who can push could skip the review.`;
    throw new SignInError('branch', problem, "Protect it in the repository's settings, then run the job again.");
  }
}

function checkWorkflow(job: JobClaims, link: RepositoryLink, purpose: JobPurpose): void {
  const linkedFile = `${job.workflowPrefix}${link.workflow}`;
  // A pull request runs its own version of the file. A job that shares must run the reviewed one.
  const isLinked =
    purpose === 'share'
      ? job.workflowRef === `${linkedFile}@refs/heads/${link.branch}`
      : job.workflowRef.startsWith(`${linkedFile}@refs/`);
  if (isLinked) return;
  const problem = `The job is defined in ${quoteClaim(job.workflowRef)}, but the linked workflow is ${link.workflow}.`;
  throw new SignInError('workflow', problem, 'Move the job there, or ask an operator to link again with --workflow.');
}

/**
 * Checks a job of the linked repository.
 * @throws SignInError
 */
export function authorizeJob(job: JobClaims, link: RepositoryLink, purpose: JobPurpose): void {
  if (job.ownerId !== link.owner_id) {
    const problem = `${quoteClaim(job.repository)} has a different owner than when it was linked.`;
    throw new SignInError('owner', problem, 'If it was transferred on purpose, ask an operator to link it again.');
  }
  if (job.trigger === 'other') {
    const problem = `A job that was started by ${quoteClaim(job.event)} can't sign in.`;
    throw new SignInError('event', problem, 'Run it on a push, a schedule, a manual run or a pull request.');
  }
  // On GitLab, many projects check their merge requests in the source branch's pipeline.
  const isBranchPipeline = link.host === 'gitlab' && job.event === 'push' && job.ref.startsWith('refs/heads/');
  if (purpose === 'share' || (job.trigger === 'branch' && !isBranchPipeline)) checkBranch(job, link);
  checkWorkflow(job, link, purpose);
  if (purpose === 'read' && job.isPublic && !link.allow_public_reads) {
    const problem = `${quoteClaim(job.repository)} is public, so its logs and comments could reveal private entries.`;
    const advice = 'To let it read anyway, ask an operator to link it again with --allow-public-reads.';
    throw new SignInError('public repository', problem, advice);
  }
}
