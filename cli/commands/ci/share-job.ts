/** `ctx ci share` shares the default branch's entries and rules as the repository. */

import { HubError } from '../../../core/base/errors';
import { getShareSecretName } from '../../../core/integrations/ci/project-slug';
import type { CommandContext } from '../common/command-context';
import { runShare } from '../connection/share';
import {
  type CiJob,
  createMissingSecretError,
  joinHubForJob,
  requireDefaultBranch,
  requireSharingBranch,
  runCiJob,
} from './job';

async function shareMergedEntries(job: CiJob): Promise<void> {
  const { host, checkout, projectSuffix, paths } = job;
  const branch = await requireDefaultBranch(job);
  await requireSharingBranch(paths.root, branch);
  // The history shows which entries were deleted, and whether this job is a rerun of an old one.
  const ref = await checkout.fetchBranch(branch, 'full');
  if (!(await checkout.isAncestor('HEAD', ref))) {
    throw new HubError('config', "The checkout has commits that aren't on the default branch, so nothing was shared.");
  }
  await checkout.git(['symbolic-ref', 'refs/remotes/origin/HEAD', ref]);
  const secretName = getShareSecretName(projectSuffix);
  const isJoined = await joinHubForJob(job, 'share', host.getShareVariable(secretName));
  if (!isJoined) throw createMissingSecretError(job, secretName, 'a repository token');
  job.exit.code = await runShare(undefined, undefined, { merged: true }, job);
}

export const runShareJob = (context: CommandContext): Promise<void> =>
  runCiJob(context, 'GITLAB_TOKEN', shareMergedEntries);
