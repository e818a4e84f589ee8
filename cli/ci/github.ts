/** GitHub, as seen from a job in GitHub Actions. */

import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { ApiClient } from '../../core/machine/api-client';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { createActionsHost, convertRestPull, isPullBetween, readRestLogin, restPullSchema } from './actions-host';
import { readActionsRun } from './actions-runner';
import { readCiVariable, requireCiVariable } from './ci-variables';
import { type CodeHost, pickPullRequest } from './code-host';
import { requestGitHubIdToken } from './id-token';

const repositorySchema = z.object({
  allow_squash_merge: z.boolean().optional(),
  allow_merge_commit: z.boolean().optional(),
});

const graphQlSchema = z.object({
  data: z.object({ viewer: z.object({ login: z.string() }).optional() }).nullish(),
  errors: z.array(z.object({ message: z.string() })).default([]),
});

const VIEWER_QUERY = 'query { viewer { login } }';
const ENABLE_AUTO_MERGE = `mutation ($input: EnablePullRequestAutoMergeInput!) {
  enablePullRequestAutoMerge(input: $input) { clientMutationId }
}`;
const DISABLE_AUTO_MERGE = `mutation ($input: DisablePullRequestAutoMergeInput!) {
  disablePullRequestAutoMerge(input: $input) { clientMutationId }
}`;

/**
 * GitHub's reasons for rejecting auto-merge when all requirements are met, or when the branch has none. The status is
 * "unstable" if a check that isn't required is still running or has failed.
 */
const ALREADY_MERGEABLE_PATTERN = /(?:clean|unstable|has_hooks) status|Protected branch rules not configured/;

const PERMISSION_ADVICE =
  'Give the job the permission "pull-requests: write". Pull requests from forks get a read-only token.';
const CREATE_ADVICE =
  'In the repository settings, turn on "Allow GitHub Actions to create and approve pull requests", or pass another token.';

function chooseMergeMethod(allowsSquash: boolean, allowsMergeCommit: boolean): 'squash' | 'merge' | 'rebase' {
  if (allowsSquash) return 'squash';
  return allowsMergeCommit ? 'merge' : 'rebase';
}

export function createGitHubHost({ env, signal }: Pick<ProgramIo, 'env' | 'signal'>): CodeHost {
  const run = readActionsRun(env);
  const baseUrl = `${run.apiUrl}/repos/${run.repository}`;
  const api = new ApiClient({ baseUrl, token: run.token, signal, permissionAdvice: PERMISSION_ADVICE });
  const readNodeId = async (pullNumber: number): Promise<string> =>
    (await api.request('GET', `/pulls/${pullNumber}`, z.object({ node_id: z.string() }))).node_id;
  const queryGraphQl = async (query: string, input?: object) => {
    const url = requireCiVariable(env, 'GITHUB_GRAPHQL_URL');
    const { data, errors } = await api.request('POST', url, graphQlSchema, { query, variables: { input } });
    if (errors[0] !== undefined) throw new HubError('invalid', toSingleLine(errors[0].message, 300));
    return data;
  };
  // GitHub's REST endpoint for the current user rejects a workflow's token, so it is only the fallback.
  const readLogin = async (): Promise<string> =>
    readCiVariable(env, 'GITHUB_GRAPHQL_URL') === undefined
      ? readRestLogin(api, run)
      : ((await queryGraphQl(VIEWER_QUERY))?.viewer?.login ?? '');
  const actionsHost = createActionsHost(run, api, readLogin, {
    text: 'not permitted to create',
    advice: CREATE_ADVICE,
  });

  return {
    ...actionsHost,
    name: 'GitHub',
    hasAnnotations: true,
    getIdToken: (audience) => requestGitHubIdToken(env, audience),

    async findPullRequest(branch, base) {
      const head = encodeURIComponent(`${run.repository.split('/')[0] ?? ''}:${branch}`);
      const query = `state=all&sort=created&direction=desc&per_page=100&head=${head}`;
      const pulls = await api.request('GET', `/pulls?${query}`, z.array(restPullSchema));
      return pickPullRequest(pulls.filter((pull) => isPullBetween(pull, run, branch, base)).map(convertRestPull));
    },

    async enableAutoMerge(pullNumber, commit) {
      const repository = await api.request('GET', '', repositorySchema);
      const { allow_squash_merge: allowsSquash = true, allow_merge_commit: allowsMergeCommit = true } = repository;
      const mergeMethod = chooseMergeMethod(allowsSquash, allowsMergeCommit);
      const input = {
        pullRequestId: await readNodeId(pullNumber),
        mergeMethod: mergeMethod.toUpperCase(),
        expectedHeadOid: commit,
      };

      return queryGraphQl(ENABLE_AUTO_MERGE, input).then(
        () => false,
        onHubError(async (error) => {
          if (!ALREADY_MERGEABLE_PATTERN.test(error.message)) throw error;
          await api.call('PUT', `/pulls/${pullNumber}/merge`, { sha: commit, merge_method: mergeMethod });
          return true;
        }),
      );
    },
    disableAutoMerge: async (pullNumber) =>
      queryGraphQl(DISABLE_AUTO_MERGE, { pullRequestId: await readNodeId(pullNumber) }),
  };
}
