/** `ctx ci update` runs `ctx rules update` on the default branch, and proposes the result. */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { requireValidConfig } from '../../../core/client/follow/update-sources';
import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import {
  formatRuleChanges,
  formatUpdateTitle,
  type ProposedUpdate,
} from '../../../core/integrations/ci/update-description';
import type { Env } from '../../../core/machine/files/platform';
import { addGitSettings, getGitAuthSettings } from '../../../core/machine/git/token-settings';
import { isInstructionFile } from '../../../core/rules/base/agent-block';
import { readCiVariable } from '../../ci/ci-variables';
import { commitUpdate, fetchUpdateBranch, fingerprintUpdate } from '../../ci/update-commit';
import { sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { applySourceUpdates, finishUpdate } from '../rules/follow';
import { toUpdateJson } from '../rules/update-report';
import { type CiJob, createMissingSecretError, joinHubForJob, requireDefaultBranch, runCiJob } from './job';
import { syncUpdatePullRequest, type UpdateOutcome } from './update-pull-request';

export interface UpdateJobOptions {
  readonly autoMerge?: boolean;
}

const TOKEN_VARIABLE = 'CTX_UPDATE_TOKEN';

const OUTCOME_MESSAGES: Readonly<Record<UpdateOutcome['state'], string>> = {
  current: 'The followed rules are up to date',
  opened: 'Opened',
  updated: 'Updated',
  unchanged: 'Already up to date:',
  merged: 'Merged',
  closed: 'The followed rules are up to date. Closed',
  declined: 'Skipped this update, because it was closed without merging:',
  edited: 'Left unchanged, because someone else added commits:',
};

/** Returns an environment in which Git can fetch private sources from the job's own host. */
function getSourceEnv({ host, io }: CiJob): Env {
  const token = readCiVariable(io.env, 'CTX_SOURCE_TOKEN');
  const { hostname } = new URL(host.serverUrl);
  // A token works only over HTTPS. Without one, an SSH address is left alone, because the runner may have a key.
  const urlRewrites = (token === undefined ? [] : [`git@${hostname}:`, `ssh://git@${hostname}/`]).map(
    (prefix) => [`url.${host.serverUrl}/.insteadOf`, prefix] as const,
  );
  return addGitSettings(io.env, [...getGitAuthSettings(host, token ?? host.fetchToken), ...urlRewrites]);
}

const toProjectFile = ({ folder }: CiJob, file: string): string => path.posix.relative(`/${folder}`, `/${file}`);

/**
 * Lists the files that earlier steps changed.
 * @throws HubError `config` if those could end up in the update
 */
async function listUnrelatedChanges(job: CiJob): Promise<ReadonlySet<string>> {
  const files = await job.checkout.listDirtyFiles();
  const relatedFile = files
    .map((file) => toProjectFile(job, file))
    .find((file) => file.startsWith(`${CONTEXT_DIR}/`) || isInstructionFile(file));
  if (relatedFile === undefined) return new Set(files);
  throw new HubError(
    'config',
    `${sanitizeLine(relatedFile)} has uncommitted changes. Run this job in a fresh checkout.`,
  );
}

async function proposeUpdate(options: UpdateJobOptions, job: CiJob): Promise<void> {
  const { host, checkout, paths, folder, projectSuffix, io } = job;
  const baseBranch = await requireDefaultBranch(job);
  if (host.token === '') throw createMissingSecretError(job, TOKEN_VARIABLE, 'an access token that can push');
  const unrelatedFiles = await listUnrelatedChanges(job);
  const branch = `ctx/update-rules${projectSuffix}`;
  const [baseTip, branchTip] = await checkout.readRemoteBranches([baseBranch, branch]);
  // Move to the branch's latest commit. Otherwise, a rerun of an old job would propose an update that is already
  // merged.
  if (baseTip !== (await checkout.git(['rev-parse', 'HEAD']))) {
    await checkout.git(['checkout', '--quiet', '--detach', await checkout.fetchBranch(baseBranch, 'tip')]);
  }

  const usesHub = requireValidConfig(paths.root).sources.some(({ git }) => git === undefined);
  if (usesHub && !(await joinHubForJob(job, 'read'))) {
    throw createMissingSecretError(job, 'CTX_JOIN', 'a read-only hub token to fetch rules from the hub');
  }
  const sourceContext = { ...job, io: { ...io, env: getSourceEnv(job) } };
  const result = await applySourceUpdates([], {}, sourceContext);
  await finishUpdate(result, {}, sourceContext);

  const changedFiles = (await checkout.listDirtyFiles()).filter((file) => !unrelatedFiles.has(file));
  const files = changedFiles.map((file) => toProjectFile(job, file));
  const sources = result.updates.map(toUpdateJson).filter((source) => source.changed);
  const update: ProposedUpdate = {
    folder,
    sources,
    files,
    fingerprint: await fingerprintUpdate(checkout, folder, files),
  };
  const title = formatUpdateTitle(projectSuffix);
  const commit = files.length === 0 ? undefined : await commitUpdate(checkout, changedFiles, title, update.fingerprint);
  const { state, pullRequest } = await syncUpdatePullRequest(job, {
    branch,
    baseBranch,
    tip: branchTip === undefined ? undefined : await fetchUpdateBranch(checkout, branch),
    proposal:
      commit === undefined
        ? undefined
        : { ...update, title, commit, baseCommit: await checkout.git(['rev-parse', 'HEAD']) },
    autoMerge: options.autoMerge === true,
  });
  const lines = [
    ...formatRuleChanges(update),
    `${OUTCOME_MESSAGES[state]} ${sanitizeLine(pullRequest?.url ?? '')}`.trimEnd(),
  ];
  io.stdout(`${lines.join('\n')}\n`);
}

export const runUpdateJob = (options: UpdateJobOptions, context: CommandContext): Promise<void> =>
  runCiJob(context, TOKEN_VARIABLE, (job) => proposeUpdate(options, job));
