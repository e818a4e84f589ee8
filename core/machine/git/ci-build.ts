/** Reads what a CI system says it is building. Its checkout often has no branch, and no trace of the default one. */

import { onHubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import type { Env } from '../files/platform';
import { readRegularFile } from '../files/regular-file';

export interface CiBuild {
  /** Whether it builds a pull request. Its branch may have any name, even the default branch's, if it is a fork's. */
  readonly isPullRequest: boolean;
  /** Undefined for a tag too. */
  readonly branch: string | undefined;
  readonly defaultBranch: string | undefined;
  readonly commit: string | undefined;
}

// The variables of GitHub and Gitea, GitLab and Woodpecker, Azure, Bitbucket, Buildkite, CircleCI, Drone and Jenkins.
const PULL_REQUEST_VARIABLES = [
  'GITHUB_HEAD_REF',
  'CI_MERGE_REQUEST_IID',
  'CI_COMMIT_PULL_REQUEST',
  'SYSTEM_PULLREQUEST_PULLREQUESTID',
  'BITBUCKET_PR_ID',
  'BUILDKITE_PULL_REQUEST',
  'CIRCLE_PR_NUMBER',
  'DRONE_PULL_REQUEST',
  'CHANGE_ID',
];
const REF_VARIABLES = ['GITHUB_REF', 'BUILD_SOURCEBRANCH'];
const BRANCH_VARIABLES = [
  'CI_COMMIT_BRANCH',
  'BITBUCKET_BRANCH',
  'BUILDKITE_BRANCH',
  'CIRCLE_BRANCH',
  'DRONE_BRANCH',
  'BRANCH_NAME',
];
const DEFAULT_BRANCH_VARIABLES = [
  'CI_DEFAULT_BRANCH',
  'CI_REPO_DEFAULT_BRANCH',
  'BUILDKITE_PIPELINE_DEFAULT_BRANCH',
  'DRONE_REPO_BRANCH',
];
const COMMIT_VARIABLES = [
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILD_SOURCEVERSION',
  'BITBUCKET_COMMIT',
  'BUILDKITE_COMMIT',
  'CIRCLE_SHA1',
  'DRONE_COMMIT_SHA',
  'GIT_COMMIT',
];

/** Some systems set a variable that doesn't apply to an empty string, or to `false`. */
const readFirst = (env: Env, names: readonly string[]): string | undefined =>
  names.map((name) => env[name]?.trim() ?? '').find((value) => value !== '' && value !== 'false');

/** GitHub and Gitea name the default branch only in the file that describes the event. */
async function readEventDefaultBranch(env: Env): Promise<string | undefined> {
  const file = readFirst(env, ['GITHUB_EVENT_PATH']);
  if (file === undefined) return undefined;
  const { bytes } = (await readRegularFile(file).catch(onHubError(() => undefined))) ?? {};
  const event = tryParseJson(bytes?.toString() ?? '') as { repository?: { default_branch?: unknown } } | undefined;
  const name = event?.repository?.default_branch;
  return typeof name === 'string' && name !== '' ? name : undefined;
}

/** Outside CI, all facts are unknown. */
export async function readCiBuild(env: Env): Promise<CiBuild> {
  const ref = readFirst(env, REF_VARIABLES) ?? '';
  return {
    isPullRequest: ref.startsWith('refs/pull/') || readFirst(env, PULL_REQUEST_VARIABLES) !== undefined,
    branch: /^refs\/heads\/(.+)/.exec(ref)?.[1] ?? readFirst(env, BRANCH_VARIABLES),
    defaultBranch: readFirst(env, DEFAULT_BRANCH_VARIABLES) ?? (await readEventDefaultBranch(env)),
    commit: readFirst(env, COMMIT_VARIABLES),
  };
}
