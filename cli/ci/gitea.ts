/** Gitea, as seen from a job in Gitea Actions. Forgejo has the same API. */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { ApiClient } from '../../core/machine/api-client';
import {
  createActionsHost,
  convertRestPull,
  isPullBetween,
  readRestLogin,
  type RestPull,
  restPullSchema,
} from './actions-host';
import { readActionsRun } from './actions-runner';
import type { CodeHost } from './code-host';

/** Gitea can't filter pull requests by source branch, so the search of the closed ones needs a limit. */
const MAX_CLOSED_PULLS = 1000;
const MERGE_POLL_MS = 500;
const MAX_MERGE_POLLS = 120;
/** Gitea's response to a merge while it is still testing the branch for conflicts. */
const MERGE_CHECK_PENDING_PATTERN = /try again later/i;
const MERGE_SCHEDULED_EVENT = 'pull_scheduled_merge';
const MERGE_CANCELED_EVENT = 'pull_cancel_scheduled_merge';

const PERMISSION_ADVICE =
  'Give the token write access to the repository and its issues. Pull requests from forks get a read-only token.';
const CREATE_ADVICE =
  "The job's own token can't open pull requests in a private repository. Set CTX_UPDATE_TOKEN to a bot account's token.";

export function createGiteaHost({ env, signal }: Pick<ProgramIo, 'env' | 'signal'>): CodeHost {
  const run = readActionsRun(env);
  const api = new ApiClient({
    baseUrl: `${run.apiUrl}/repos/${run.repository}`,
    token: run.token,
    signal,
    permissionAdvice: PERMISSION_ADVICE,
    pageSizeParameter: 'limit',
  });

  /** Searches from the newest pull request to the oldest. */
  const findPull = async (
    state: string,
    branch: string,
    base: string,
    limit: number,
  ): Promise<RestPull | undefined> => {
    let searchedCount = 0;
    for await (const pull of api.list(`/pulls?state=${state}`, restPullSchema.nullable())) {
      if (pull !== null && isPullBetween(pull, run, branch, base)) return pull;
      if (++searchedCount === limit) break;
    }
    return undefined;
  };

  /** Only a pull request's timeline shows whether a merge is scheduled. */
  const isMergeScheduled = async (pullNumber: number): Promise<boolean> => {
    let isScheduled = false;
    for await (const { type } of api.listUntilEmpty(`/issues/${pullNumber}/timeline`, z.object({ type: z.string() }))) {
      if (type === MERGE_SCHEDULED_EVENT || type === MERGE_CANCELED_EVENT) isScheduled = type === MERGE_SCHEDULED_EVENT;
    }
    return isScheduled;
  };

  const disableAutoMerge = (pullNumber: number): Promise<void> => api.call('DELETE', `/pulls/${pullNumber}/merge`);

  const actionsHost = createActionsHost(run, api, () => readRestLogin(api, run), {
    text: "Can't read pulls",
    advice: CREATE_ADVICE,
  });

  return {
    ...actionsHost,
    name: 'Gitea',
    hasAnnotations: false,

    async findPullRequest(branch, base) {
      const openPull = await findPull('open', branch, base, Infinity);
      if (openPull !== undefined)
        return { ...convertRestPull(openPull), hasAutoMerge: await isMergeScheduled(openPull.number) };
      const closedPull = await findPull('closed', branch, base, MAX_CLOSED_PULLS);
      return closedPull && convertRestPull(closedPull);
    },

    async enableAutoMerge(pullNumber, commit) {
      const repository = await api.request('GET', '', z.object({ default_merge_style: z.string().default('merge') }));
      const fields = { Do: repository.default_merge_style, head_commit_id: commit, merge_when_checks_succeed: true };
      // Gitea rejects a request to schedule a merge that is already scheduled.
      if (await isMergeScheduled(pullNumber)) await disableAutoMerge(pullNumber);

      for (let attempt = 0; attempt < MAX_MERGE_POLLS; attempt++) {
        const isAccepted = await api.call('POST', `/pulls/${pullNumber}/merge`, fields).then(
          () => true,
          onHubError((error) => {
            if (MERGE_CHECK_PENDING_PATTERN.test(error.problem)) return false;
            throw error;
          }),
        );
        if (isAccepted) return (await api.request('GET', `/pulls/${pullNumber}`, restPullSchema)).merged_at !== null;
        await delay(MERGE_POLL_MS, undefined, { signal });
      }
      throw new HubError('timeout', 'Gitea is still checking the pull request for conflicts.');
    },
    disableAutoMerge,
  };
}
