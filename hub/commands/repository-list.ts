/** Reads the list of repositories for `ctx hub link`, as the REST API of GitHub or GitLab returns it. */

import * as z from 'zod';
import { decodeLeniently } from '../../core/base/decode';
import { HubError } from '../../core/base/errors';
import { REPOSITORIES_INPUT } from '../../core/base/input-limits';
import type { ProgramIo } from '../../core/base/program-io';
import { tryParseJson } from '../../core/base/try-parse-json';
import { readFileOrStdin, STDIN_NAME } from '../../core/machine/files/read-input';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import type { LinkHost, RepositoryLink } from '../../core/model/protocol/repository-link';

const MAX_REPOSITORIES = 1_000;
const MAX_QUOTED_LENGTH = 200;

export const DEFAULT_ISSUERS: Readonly<Record<LinkHost, string>> = {
  github: 'https://token.actions.githubusercontent.com',
  gitlab: 'https://gitlab.com',
};

/** What a host's API says about a repository. An empty repository has no default branch. */
export type RepositoryInfo = Pick<RepositoryLink, 'host' | 'issuer' | 'owner_id' | 'repository_id' | 'repository'> &
  Partial<Record<'branch' | 'workflow', string | undefined>> &
  Partial<Readonly<Record<'isPublic' | 'isListed', boolean>>>;

function getGitHubIssuer({ hostname, origin }: URL): string {
  if (hostname === 'github.com') return DEFAULT_ISSUERS.github;
  return hostname.endsWith('.ghe.com') ? `https://token.actions.${hostname}` : `${origin}/_services/token`;
}

const commonFields = { id: z.int(), default_branch: z.string().nullish(), visibility: z.string().nullish() };

const gitHubSchema = z
  .object({ ...commonFields, full_name: z.string(), html_url: z.url(), owner: z.object({ id: z.int() }) })
  .transform((repository): RepositoryInfo => ({
    host: 'github',
    issuer: getGitHubIssuer(new URL(repository.html_url)),
    owner_id: String(repository.owner.id),
    repository_id: String(repository.id),
    repository: repository.full_name,
    branch: repository.default_branch ?? undefined,
    isPublic: repository.visibility === 'public',
  }));

const gitLabSchema = z
  .object({
    ...commonFields,
    path_with_namespace: z.string(),
    web_url: z.url(),
    namespace: z.object({ id: z.int() }),
    ci_config_path: z.string().nullish(),
  })
  .transform((project): RepositoryInfo => ({
    host: 'gitlab',
    // GitLab can be installed under a path, which is part of its issuer.
    issuer: project.web_url.slice(0, -`/${project.path_with_namespace}`.length),
    owner_id: String(project.namespace.id),
    repository_id: String(project.id),
    repository: project.path_with_namespace,
    branch: project.default_branch ?? undefined,
    isPublic: project.visibility === 'public',
    workflow: project.ci_config_path === '' ? undefined : (project.ci_config_path ?? undefined),
  }));

const repositorySchema = z.union([gitHubSchema, gitLabSchema]);

/**
 * One page of an API response. Most pages are plain arrays, but a search wraps its results in `items`, and the list of
 * an app's repositories is in `repositories`.
 */
const pageSchema = z.union([
  z.array(z.unknown()),
  z.object({ items: z.array(z.unknown()) }).transform(({ items }) => items),
  z.object({ repositories: z.array(z.unknown()) }).transform(({ repositories }) => repositories),
]);

/** The body of an error response. `gh` and `glab` both print it to standard output, so it can end up in the list. */
const hostErrorSchema = z.object({ message: z.string() });

const FORMAT_ADVICE =
  'Use the output of "gh api repos/<owner>/<name>" or "glab api projects/<id>". "gh repo list" lacks the numeric IDs.';

const createListError = (problem: string, advice = FORMAT_ADVICE): HubError =>
  new HubError('bad_data', `${problem}, so nothing was linked.`, { advice });

/** Parses JSON values that follow each other, as `--paginate` and `--jq` print them. */
function parseJsonValues(text: string, source: string): unknown[] {
  if (text.includes('\0')) throw createListError(`${source} is not UTF-8 text`, 'Save it as UTF-8.');
  // Turn `{…} {…}` into `{…}, {…}`, so that the values can be parsed as one array. The pattern also matches strings,
  // but only to skip the brackets in them. Files that were concatenated may each start with a byte order mark.
  const commaSeparatedText = text
    .replaceAll('\uFEFF', '')
    .replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[\]}](?=\s*[[{])/g, (match) =>
      match.startsWith('"') ? match : `${match},`,
    );
  const values = tryParseJson(`[${commaSeparatedText}]`);
  if (Array.isArray(values)) return values;
  throw createListError(`${source} is not JSON`);
}

function parseRepository(item: unknown, position: string): RepositoryInfo {
  const repository = repositorySchema.safeParse(item).data;
  if (repository !== undefined) return repository;
  const message = hostErrorSchema.safeParse(item).data?.message;
  if (message === undefined) throw createListError(`${position} is not a repository with numeric IDs`);
  const problem = `${position} is the error "${escapeLine(message.slice(0, MAX_QUOTED_LENGTH))}"`;
  throw createListError(problem, "Check the repository's name, and that your account can read it.");
}

/**
 * Parses the output of `gh api` or `glab api`, which is one repository or pages of repositories.
 * @param source the input's name, for error messages
 */
export function parseRepositoryList(text: string, source: string): readonly RepositoryInfo[] {
  const toItems = (value: unknown): unknown[] => pageSchema.safeParse(value).data ?? [value];
  const values = parseJsonValues(text, source);
  // With `--slurp`, the pages are in one more array.
  const items = values.flatMap(toItems).flatMap(toItems);
  if (items.length > MAX_REPOSITORIES)
    throw new HubError('usage', `${source} has more than ${MAX_REPOSITORIES} repositories. Link them in parts.`);
  if (items.length === 0) throw createListError(`${source} has no repositories`);
  // The input is a list, unless it is a single repository with no array or page around it.
  const isListed = items.length > 1 || items[0] !== values[0];
  return items.map((item, index) => ({ ...parseRepository(item, `${source}: item ${index + 1}`), isListed }));
}

/** @param source a path, or `-` for standard input */
export async function readRepositoryList(source: string, io: ProgramIo): Promise<readonly RepositoryInfo[]> {
  const text = await readFileOrStdin(source, REPOSITORIES_INPUT, io, decodeLeniently);
  return parseRepositoryList(text, source === '-' ? STDIN_NAME : escapeLine(source));
}
