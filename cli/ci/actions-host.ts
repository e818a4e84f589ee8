/** What GitHub and Gitea have in common: the runner's conventions, and most of the REST API. */

import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import type { ApiClient } from '../../core/machine/api-client';
import type { ActionsRun } from './actions-runner';
import type { CodeHost, PullRequest } from './code-host';

const commentSchema = z.object({
  id: z.number(),
  body: z.string().default(''),
  user: z.object({ login: z.string() }).nullable(),
});

export const restPullSchema = z.object({
  number: z.number(),
  html_url: z.string(),
  title: z.string(),
  body: z.string().nullable(),
  state: z.enum(['open', 'closed']),
  merged_at: z.string().nullable(),
  auto_merge: z.object({}).nullish(),
  base: z.object({ ref: z.string() }),
  head: z.object({
    ref: z.string(),
    label: z.string().optional(),
    sha: z.string(),
    // Null if the pull request is from a fork that was deleted.
    repo: z.object({ full_name: z.string() }).nullable(),
  }),
});

export type RestPull = z.infer<typeof restPullSchema>;

export const convertRestPull = (pull: RestPull): PullRequest => ({
  number: pull.number,
  url: pull.html_url,
  title: pull.title,
  body: pull.body ?? '',
  state: pull.merged_at === null ? pull.state : 'merged',
  headCommit: pull.head.sha,
  hasAutoMerge: pull.auto_merge !== undefined && pull.auto_merge !== null,
});

/** Whether a pull request merges one of the job's repository's own branches into `base`. */
export function isPullBetween(pull: RestPull, { repository }: ActionsRun, branch: string, base: string): boolean {
  const { ref, label, repo } = pull.head;
  // Once a branch is deleted, Gitea reports its name only in the label.
  const sourceBranch = ref === `refs/pull/${pull.number}/head` ? label : ref;
  return (
    sourceBranch === branch && pull.base.ref === base && repo?.full_name.toLowerCase() === repository.toLowerCase()
  );
}

export const readRestLogin = async (api: ApiClient, { apiUrl }: ActionsRun): Promise<string> =>
  (await api.request('GET', `${apiUrl}/user`, z.object({ login: z.string() }))).login;

type HostSpecificMember = 'name' | 'hasAnnotations' | 'findPullRequest' | 'enableAutoMerge' | 'disableAutoMerge';

/** The text with which a host denies a token the right to open pull requests, and what to do about it. */
interface CreateDenial {
  readonly text: string;
  readonly advice: string;
}

/** @param readLogin returns the name of the token's user */
export function createActionsHost(
  run: ActionsRun,
  api: ApiClient,
  readLogin: () => Promise<string>,
  createDenial: CreateDenial,
): Omit<CodeHost, HostSpecificMember> {
  const { serverUrl, repository, token, branch, summaryFile } = run;
  return {
    serverUrl,
    gitUrl: `${serverUrl}/${repository}.git`,
    gitUser: 'x-access-token',
    token,
    fetchToken: token,
    branch,
    getDefaultBranch: async () =>
      run.defaultBranch ?? (await api.request('GET', '', z.object({ default_branch: z.string() }))).default_branch,
    findTarget: () => Promise.resolve(run.target),

    summaryFile,
    formatWarning: (line) => `::warning::${line.replaceAll('%', '%25')}`,
    // The workflow picks the secret, and the action passes it under a fixed name.
    getShareVariable: () => 'CTX_SHARE',
    formatSecretAdvice: (name) => `Save it as the secret ${name}, and pass it to the action.`,
    pushAdvice: 'Pushing requires a token with write access, or the permission "contents: write".',

    async findOwnComment(pullNumber, marker) {
      let login: string | undefined;
      for await (const comment of api.list(`/issues/${pullNumber}/comments`, commentSchema)) {
        if (!comment.body.startsWith(marker)) continue;
        login ??= await readLogin();
        if (comment.user?.login === login || comment.user?.login === `${login}[bot]`) return comment;
      }
      return undefined;
    },
    createComment: (pullNumber, body) => api.call('POST', `/issues/${pullNumber}/comments`, { body }),
    updateComment: (_pullNumber, id, body) => api.call('PATCH', `/issues/comments/${id}`, { body }),
    deleteComment: (_pullNumber, id) => api.call('DELETE', `/issues/comments/${id}`),

    createPullRequest: (head, base, text) =>
      api.request('POST', '/pulls', restPullSchema, { head, base, ...text }).then(
        convertRestPull,
        onHubError((cause) => {
          if (!cause.problem.includes(createDenial.text)) throw cause;
          throw new HubError('forbidden', cause.problem, { cause, advice: createDenial.advice });
        }),
      ),
    updatePullRequest: (pullNumber, text) => api.call('PATCH', `/pulls/${pullNumber}`, text),
    closePullRequest: (pullNumber, body) => api.call('PATCH', `/pulls/${pullNumber}`, { body, state: 'closed' }),
  };
}
