/** How GitHub, GitLab and Gitea describe an organization and its repositories. */

import * as z from 'zod';
import type { Organization } from '../../data-dir/organization-list';

export interface HostedRepository {
  readonly id: number;
  /** With its owner, such as `acme/shop`. */
  readonly path: string;
  readonly defaultBranch: string | undefined;
  /** Whether reading it takes an account, as it does for an internal repository. */
  readonly isPrivate: boolean;
  readonly isArchived: boolean;
  readonly isFork: boolean;
  /** GitLab keeps a deleted project in the list for some days. */
  readonly isDeleted?: boolean;
  /** GitLab also lists a project whose code the account can't read. */
  readonly isUnreadable?: boolean;
}

interface HostApi {
  readonly getApiUrl: (serverUrl: string) => string;
  readonly pageSizeParameter: string;
  readonly getOrganizationRoute: (name: string) => string;
  /** Gives the organization's name as the host spells it. */
  readonly nameSchema: z.ZodType<string>;
  /** Follows the organization's route. The oldest come first, so that a new repository doesn't shift the pages. */
  readonly listRoute: string;
  /** Whether the list's count includes the repositories that the account can't see. */
  readonly countsHidden?: boolean;
  readonly getRepositoryRoute: (repository: Pick<HostedRepository, 'id' | 'path'>) => string;
  readonly repositorySchema: z.ZodType<HostedRepository>;
}

/** A name such as `acme/shop`. It becomes part of an address, so it must not have a `.` or `..` segment. */
const pathSchema = z.string().regex(/^(?!(?:.*\/)?\.\.?(?:\/|$))[\w.-]+(?:\/[\w.-]+)*$/);

/** The default branch, which is undefined for an empty repository. */
const branchSchema = z
  .string()
  .nullish()
  .transform((name) => (name === '' || name === null ? undefined : name));

const commonFields = { id: z.number(), default_branch: branchSchema, archived: z.boolean().default(false) };

/** Matches the name of a security advisory's private fork. It has an undisclosed fix, and isn't marked as a fork. */
const ADVISORY_FORK = /-ghsa(?:-[a-z\d]{4}){3}(?:-\d+)?$/i;

/** Gitea's API follows GitHub's. In Gitea, a repository is only as public as its owner. */
const restRepositorySchema = z
  .object({
    ...commonFields,
    full_name: pathSchema,
    private: z.boolean(),
    fork: z.boolean(),
    visibility: z.string().default('public'),
    owner: z.object({ visibility: z.string().default('public') }),
  })
  .transform((fields) => ({
    id: fields.id,
    path: fields.full_name,
    defaultBranch: fields.default_branch,
    isPrivate: fields.private || fields.visibility !== 'public' || fields.owner.visibility !== 'public',
    isArchived: fields.archived,
    isFork: fields.fork || (fields.private && ADVISORY_FORK.test(fields.full_name)),
  }));

/** Without a token, GitLab lists only public projects, and may leave out fields. */
const gitLabProjectSchema = z
  .object({
    ...commonFields,
    // GitLab omits this if the account can't read the code. For an empty repository, it may be null.
    default_branch: z.string().nullish(),
    empty_repo: z.boolean().optional(),
    path_with_namespace: pathSchema,
    visibility: z.string().default('public'),
    repository_access_level: z.string().default('enabled'),
    forked_from_project: z.unknown().optional(),
    marked_for_deletion_on: z.string().nullish(),
  })
  .transform((fields) => ({
    id: fields.id,
    path: fields.path_with_namespace,
    defaultBranch:
      fields.repository_access_level === 'disabled' ? undefined : branchSchema.parse(fields.default_branch),
    isUnreadable:
      fields.repository_access_level !== 'disabled' &&
      !fields.default_branch &&
      !(fields.empty_repo ?? fields.default_branch !== undefined),
    isPrivate: fields.visibility !== 'public' || fields.repository_access_level === 'private',
    isArchived: fields.archived,
    isFork: Boolean(fields.forked_from_project),
    isDeleted: Boolean(fields.marked_for_deletion_on),
  }));

const restApi = {
  getOrganizationRoute: (name) => `/orgs/${name}`,
  getRepositoryRoute: ({ path }) => `/repos/${path}`,
  repositorySchema: restRepositorySchema,
} satisfies Partial<HostApi>;

/** Whether GitHub hosts the server. Its API is then at `api.<host>`, and not below `/api/v3` on the same host. */
export const isGitHubCloud = (serverUrl: string): boolean => /^https:\/\/(?:github|[\w-]+\.ghe)\.com$/.test(serverUrl);

export const HOSTS: Readonly<Record<Organization['host'], HostApi>> = {
  gitea: {
    ...restApi,
    getApiUrl: (serverUrl) => `${serverUrl}/api/v1`,
    pageSizeParameter: 'limit',
    nameSchema: z.object({ username: pathSchema }).transform(({ username }) => username),
    listRoute: '/repos',
    countsHidden: true,
  },
  gitlab: {
    getApiUrl: (serverUrl) => `${serverUrl}/api/v4`,
    pageSizeParameter: 'per_page',
    getOrganizationRoute: (name) => `/groups/${encodeURIComponent(name)}`,
    nameSchema: z.object({ full_path: pathSchema }).transform(({ full_path }) => full_path),
    listRoute: '/projects?include_subgroups=true&with_shared=false&order_by=id&sort=asc',
    getRepositoryRoute: ({ id }) => `/projects/${id}`,
    repositorySchema: gitLabProjectSchema,
  },
  github: {
    ...restApi,
    getApiUrl: (serverUrl) => (isGitHubCloud(serverUrl) ? serverUrl.replace('//', '//api.') : `${serverUrl}/api/v3`),
    pageSizeParameter: 'per_page',
    nameSchema: z.object({ login: pathSchema }).transform(({ login }) => login),
    listRoute: '/repos?type=all&sort=created&direction=asc',
  },
};
