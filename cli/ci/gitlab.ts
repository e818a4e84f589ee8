/** GitLab, as seen from a job in GitLab CI/CD. */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { ApiClient } from '../../core/machine/api-client';
import { readCiVariable, requireCiVariable } from './ci-variables';
import { type CodeHost, pickPullRequest, type PullRequest } from './code-host';
import { readGitLabIdToken } from './id-token';

const PIPELINE_POLL_MS = 1000;
const MAX_PIPELINE_POLLS = 60;
/** The values of `detailed_merge_status` while GitLab is still processing a push. */
const PROCESSING_STATUSES = new Set(['unchecked', 'checking', 'preparing', 'approvals_syncing']);

const idSchema = z.object({ id: z.number() });
const noteSchema = z.object({ id: z.number(), body: z.string(), author: idSchema });

const mergeRequestSchema = z.object({
  iid: z.number(),
  web_url: z.string(),
  title: z.string(),
  description: z.string().nullable(),
  state: z.enum(['opened', 'locked', 'closed', 'merged']),
  source_project_id: z.number().nullable(),
  target_project_id: z.number(),
  source_branch: z.string(),
  target_branch: z.string(),
  sha: z.string().nullable(),
  merge_when_pipeline_succeeds: z.boolean().optional(),
  detailed_merge_status: z.string().optional(),
  head_pipeline: z.object({ sha: z.string(), ref: z.string() }).nullish(),
});

type MergeRequest = z.infer<typeof mergeRequestSchema>;

const toPullRequest = (mergeRequest: MergeRequest): PullRequest => ({
  number: mergeRequest.iid,
  url: mergeRequest.web_url,
  title: mergeRequest.title,
  body: mergeRequest.description ?? '',
  state: mergeRequest.state === 'opened' || mergeRequest.state === 'locked' ? 'open' : mergeRequest.state,
  headCommit: mergeRequest.sha ?? '',
  hasAutoMerge: mergeRequest.merge_when_pipeline_succeeds === true,
});

/** @param tokenVariable the variable that contains this job's access token. The job token can't write to the API. */
export function createGitLabHost({ env, signal }: Pick<ProgramIo, 'env' | 'signal'>, tokenVariable: string): CodeHost {
  const apiUrl = requireCiVariable(env, 'CI_API_V4_URL');
  const token = readCiVariable(env, tokenVariable, 'GITLAB_TOKEN') ?? '';
  const api = new ApiClient({
    baseUrl: `${apiUrl}/projects/${requireCiVariable(env, 'CI_MERGE_REQUEST_PROJECT_ID', 'CI_PROJECT_ID')}`,
    token,
    signal,
    permissionAdvice: `Set ${tokenVariable} to an access token with the api scope, and check the token's role and expiry date.`,
  });
  const branch = readCiVariable(env, 'CI_COMMIT_BRANCH');
  const getNotesPath = (pullNumber: number): string => `/merge_requests/${pullNumber}/notes`;

  const listMergeRequests = async (sourceBranch: string): Promise<MergeRequest[]> => {
    const query = `source_branch=${encodeURIComponent(sourceBranch)}&state=all&order_by=created_at&sort=desc&per_page=100`;
    const mergeRequests = await api.request('GET', `/merge_requests?${query}`, z.array(mergeRequestSchema));
    return mergeRequests.filter(
      (mergeRequest) =>
        mergeRequest.source_branch === sourceBranch &&
        mergeRequest.source_project_id === mergeRequest.target_project_id,
    );
  };

  /**
   * Waits until a pipeline has started for the commit. Without a pipeline, GitLab would either reject auto-merge or
   * merge without waiting for the tests.
   */
  const waitForPipeline = async (pullNumber: number, commit: string): Promise<void> => {
    for (let attempt = 0; attempt < MAX_PIPELINE_POLLS; attempt++) {
      const mergeRequest = await api.request('GET', `/merge_requests/${pullNumber}`, mergeRequestSchema);
      const pipeline = mergeRequest.head_pipeline;
      // A merged results pipeline runs on a temporary merge commit.
      const hasPipeline = pipeline?.sha === commit || pipeline?.ref.endsWith(`/${pullNumber}/merge`) === true;
      const isProcessing = PROCESSING_STATUSES.has(mergeRequest.detailed_merge_status ?? '');
      if (mergeRequest.sha === commit && hasPipeline && !isProcessing) return;
      await delay(PIPELINE_POLL_MS, undefined, { signal });
    }
    throw new HubError('timeout', 'No pipeline started for the merge request.');
  };

  return {
    name: 'GitLab',
    serverUrl: requireCiVariable(env, 'CI_SERVER_URL'),
    gitUrl: `${requireCiVariable(env, 'CI_MERGE_REQUEST_PROJECT_URL', 'CI_PROJECT_URL')}.git`,
    // GitLab requires this user name for a job token, and accepts it for an access token.
    gitUser: 'gitlab-ci-token',
    token,
    fetchToken: readCiVariable(env, 'CI_JOB_TOKEN') ?? token,
    branch,
    getDefaultBranch: () => Promise.resolve(requireCiVariable(env, 'CI_DEFAULT_BRANCH')),
    async findTarget() {
      const iid = readCiVariable(env, 'CI_MERGE_REQUEST_IID');
      if (iid !== undefined)
        return { number: Number(iid), baseBranch: requireCiVariable(env, 'CI_MERGE_REQUEST_TARGET_BRANCH_NAME') };
      // A branch pipeline isn't told which branch its merge request targets.
      const mergeRequests = branch === undefined ? [] : await listMergeRequests(branch);
      const openMergeRequest = mergeRequests.find((mergeRequest) => toPullRequest(mergeRequest).state === 'open');
      return openMergeRequest && { number: openMergeRequest.iid, baseBranch: openMergeRequest.target_branch };
    },

    hasAnnotations: false,
    summaryFile: undefined,
    formatWarning: (line) => `ctx: warning: ${line}`,
    getShareVariable: (secret) => secret,
    getIdToken: () => readGitLabIdToken(env),
    formatSecretAdvice: (name) =>
      `Save it as the CI/CD variable ${name}. A protected variable is available only on protected branches.`,
    pushAdvice: 'Pushing requires the Developer role.',

    async findOwnComment(pullNumber, marker) {
      const { id } = await api.request('GET', `${apiUrl}/user`, idSchema);
      for await (const note of api.list(`${getNotesPath(pullNumber)}?sort=asc`, noteSchema)) {
        if (note.author.id === id && note.body.startsWith(marker)) return note;
      }
      return undefined;
    },
    createComment: (pullNumber, body) => api.call('POST', getNotesPath(pullNumber), { body }),
    updateComment: (pullNumber, id, body) => api.call('PUT', `${getNotesPath(pullNumber)}/${id}`, { body }),
    deleteComment: (pullNumber, id) => api.call('DELETE', `${getNotesPath(pullNumber)}/${id}`),

    async findPullRequest(sourceBranch, targetBranch) {
      const mergeRequests = await listMergeRequests(sourceBranch);
      return pickPullRequest(
        mergeRequests.filter((mergeRequest) => mergeRequest.target_branch === targetBranch).map(toPullRequest),
      );
    },
    async createPullRequest(sourceBranch, targetBranch, { title, body }) {
      const fields = {
        source_branch: sourceBranch,
        target_branch: targetBranch,
        title,
        description: body,
        remove_source_branch: true,
      };
      return toPullRequest(await api.request('POST', '/merge_requests', mergeRequestSchema, fields));
    },
    updatePullRequest: (pullNumber, { title, body }) =>
      api.call('PUT', `/merge_requests/${pullNumber}`, { title, description: body }),
    closePullRequest: (pullNumber, body) =>
      api.call('PUT', `/merge_requests/${pullNumber}`, { description: body, state_event: 'close' }),

    async enableAutoMerge(pullNumber, commit) {
      await waitForPipeline(pullNumber, commit);
      // Send both names of the parameter, because GitLab 17.11 renamed it.
      const fields = { sha: commit, auto_merge: true, merge_when_pipeline_succeeds: true };
      const result = await api.request('PUT', `/merge_requests/${pullNumber}/merge`, mergeRequestSchema, fields);
      return result.state === 'merged';
    },
    disableAutoMerge: (pullNumber) =>
      api.call('POST', `/merge_requests/${pullNumber}/cancel_merge_when_pipeline_succeeds`),
  };
}
