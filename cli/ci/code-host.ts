/** What the CI jobs need from GitHub, Gitea or GitLab. A GitLab merge request is called a pull request here. */

interface HostComment {
  readonly id: number;
  readonly body: string;
}

interface PullRequestText {
  readonly title: string;
  readonly body: string;
}

export interface PullRequest extends PullRequestText {
  readonly number: number;
  readonly url: string;
  readonly state: 'open' | 'closed' | 'merged';
  readonly headCommit: string;
  readonly hasAutoMerge: boolean;
}

/** The change that a job checks. */
export interface CheckTarget {
  /** The pull request's number. A merge queue checks several pull requests together, so it has none. */
  readonly number?: number;
  readonly baseBranch: string;
  /** The commit that the checkout must contain, if the workflow could have checked out another one. */
  readonly requiredCommit?: string;
}

export interface CodeHost {
  /** For messages only. A difference in behavior gets its own property. */
  readonly name: string;
  readonly serverUrl: string;
  /** The repository's Git URL. For a pull request from a fork, this is the target repository. */
  readonly gitUrl: string;
  /** The user name that Git sends with a token. */
  readonly gitUser: string;
  /** The token for the API and for pushing, or '' if the job has none. */
  readonly token: string;
  /** The token for fetching. */
  readonly fetchToken: string;
  /** The branch that the job runs on, or undefined for a pull request or a tag. */
  readonly branch: string | undefined;
  readonly getDefaultBranch: () => Promise<string>;
  readonly findTarget: () => Promise<CheckTarget | undefined>;

  /** Whether the host shows `::error` log commands next to the code. */
  readonly hasAnnotations: boolean;
  /** The file for the job's Markdown summary, if the host has one. */
  readonly summaryFile: string | undefined;
  /** Formats a line of safe text as a warning in the job's log. */
  readonly formatWarning: (line: string) => string;
  /** Returns the environment variable that contains the repository token, given the name of its secret. */
  readonly getShareVariable: (secret: string) => string;
  /** Gets the job's ID token. Absent if the host issues none. */
  readonly getIdToken?: (audience: string) => Promise<string> | string;
  /** Explains how to give the job a secret. */
  readonly formatSecretAdvice: (name: string) => string;
  /** Explains which permission a push requires. */
  readonly pushAdvice: string;

  /** Finds the comment that this token's user wrote and that starts with `marker`. */
  readonly findOwnComment: (pullNumber: number, marker: string) => Promise<HostComment | undefined>;
  readonly createComment: (pullNumber: number, body: string) => Promise<unknown>;
  readonly updateComment: (pullNumber: number, id: number, body: string) => Promise<unknown>;
  readonly deleteComment: (pullNumber: number, id: number) => Promise<unknown>;

  /**
   * Finds the open pull request from `branch` to `base`, or else the newest closed one. Excludes forks. The caller may
   * change the result, so implementations check its branches and repository, and don't rely on the server's filter.
   */
  readonly findPullRequest: (branch: string, base: string) => Promise<PullRequest | undefined>;
  readonly createPullRequest: (branch: string, base: string, text: PullRequestText) => Promise<PullRequest>;
  readonly updatePullRequest: (pullNumber: number, text: PullRequestText) => Promise<unknown>;
  readonly closePullRequest: (pullNumber: number, body: string) => Promise<unknown>;
  /**
   * Merges `commit` once the repository's requirements are met.
   * @returns whether the pull request was merged immediately
   */
  readonly enableAutoMerge: (pullNumber: number, commit: string) => Promise<boolean>;
  readonly disableAutoMerge: (pullNumber: number) => Promise<unknown>;
}

/** Returns the open pull request, or else the first one. */
export const pickPullRequest = (pullsNewestFirst: readonly PullRequest[]): PullRequest | undefined =>
  pullsNewestFirst.find(({ state }) => state === 'open') ?? pullsNewestFirst[0];
