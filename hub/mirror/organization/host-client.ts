/**
 * Lists an organization's repositories through the REST API of GitHub, GitLab or Gitea. `hosts.ts` has what differs
 * between those.
 *
 * A mirror is paused if its repository isn't in the list, so an incomplete list is an error.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { shellCommand } from '../../../core/base/shell-quote';
import { ApiClient } from '../../../core/machine/api-client';
import { isPlainTextError } from '../../../core/machine/tls-pinning';
import type { Organization } from '../../data-dir/organization-list';
import { isBelow, isSameAddress } from './address';
import { type HostedRepository, HOSTS, isGitHubCloud } from './hosts';

export type Location = Pick<Organization, 'url' | 'host' | 'serverUrl'>;

export interface Repository extends HostedRepository {
  /** Its path within the organization. */
  readonly name: string;
}

export interface Listing {
  readonly repositories: readonly Repository[];
  /** How many more repositories the host reports than it lists, because the account can't see them. */
  readonly hiddenCount: number;
}

interface HostList {
  readonly listed: ReadonlyMap<number, HostedRepository>;
  /** The number of repositories that the host reports, or 0 if it reports none. */
  readonly total: number;
}

/** Whether anyone can read the repositories that a server calls public. */
export type PublicAccess = 'open' | 'sign_in' | 'unknown';

const ACCESS_TIMEOUT_MS = 10_000;

const createPartialError = (detail: string): HubError =>
  new HubError('unreachable', `The list of repositories is incomplete (${detail}), so nothing was changed.`);

export class HostClient {
  private readonly api: ApiClient;
  private readonly name: string;

  constructor(
    private readonly location: Location,
    private readonly token: string,
    signal: AbortSignal,
  ) {
    const { url, host, serverUrl } = location;
    const { getApiUrl, pageSizeParameter } = HOSTS[host];
    this.name = url.slice(serverUrl.length + 1);
    this.api = new ApiClient({
      baseUrl: getApiUrl(serverUrl),
      token,
      signal,
      pageSizeParameter,
      permissionAdvice:
        token === ''
          ? 'Pass a read-only token with --token-file.'
          : "Put a token that can read the organization and its repositories in the token's file.",
      retryAdvice: token === '' ? 'Pass a token with --token-file, or try again' : 'Try again',
    });
  }

  /** Returns the organization's name as the host spells it, or undefined if it doesn't have one. */
  findName(): Promise<string | undefined> {
    const { getOrganizationRoute, nameSchema } = HOSTS[this.location.host];
    return this.api.find(getOrganizationRoute(this.name), nameSchema);
  }

  /** @returns undefined if the organization no longer has the repository, as far as the token can see */
  async findRepository(id: number, name: string): Promise<Repository | undefined> {
    const { getRepositoryRoute, repositorySchema } = HOSTS[this.location.host];
    const repository = await this.api.find(getRepositoryRoute({ id, path: `${this.name}/${name}` }), repositorySchema);
    return repository?.id === id ? this.addName(repository)[0] : undefined;
  }

  /**
   * Lists all repositories, oldest first.
   * @param mirroredNames the names of the mirrored repositories by ID. If one is missing, the host must confirm that.
   * @throws HubError if the list is empty or incomplete
   */
  async listRepositories(mirroredNames: ReadonlyMap<number, string>): Promise<Listing> {
    const explainDenial = async (error: HubError): Promise<never> => {
      await this.requireSameName();
      throw error;
    };
    const { listed, total } = await this.readWholeList().catch(onHubError(explainDenial, 'forbidden'));

    const repositories = [...listed.values()].flatMap((repository) => this.addName(repository));
    if (repositories.length === 0) {
      await this.requireSameName();
      throw new HubError('bad_data', `${this.location.url} lists no repositories, so nothing was changed.`, {
        advice:
          this.token === ''
            ? 'To see private ones, pass --token-file.'
            : 'Check which repositories the token can read.',
      });
    }

    for (const [id, name] of mirroredNames)
      if (!listed.has(id) && (await this.findRepository(id, name)) !== undefined)
        throw createPartialError(`it lacks ${name}`);
    return { repositories: repositories.sort((a, b) => a.id - b.id), hiddenCount: Math.max(0, total - listed.size) };
  }

  /** Throws if the organization was renamed. GitHub then forgets the old name, while GitLab and Gitea redirect it. */
  private async requireSameName(): Promise<void> {
    const { url, serverUrl } = this.location;
    const name = await this.findName();
    if (name !== undefined && isSameAddress(name, this.name)) return;
    const change =
      name === undefined ? 'renamed or deleted, or the hub can no longer see it' : `renamed to ${serverUrl}/${name}`;
    throw new HubError('config', `${url} was ${change}, so nothing was changed.`, {
      advice: `To keep its projects after a rename, add the new address with --org and the same options. Then run: ${shellCommand`ctx hub mirror --remove ${url}`}`,
    });
  }

  private async readWholeList(): Promise<HostList> {
    const first = await this.readList();
    if (first.listed.size >= first.total) return first;
    // Gitea lists the last changed repository first, so a push between two pages is enough to miss one.
    const second = await this.readList();
    if (second.listed.size >= second.total) return second;
    if (HOSTS[this.location.host].countsHidden !== true)
      throw createPartialError('it has fewer than the host has counted');
    return { listed: new Map([...first.listed, ...second.listed]), total: second.total };
  }

  private async readList(): Promise<HostList> {
    const { getOrganizationRoute, listRoute, repositorySchema } = HOSTS[this.location.host];
    const route = getOrganizationRoute(this.name) + listRoute;
    const repositories = new Map<number, HostedRepository>();
    let expectedCount = NaN;
    for await (const { items, total } of this.api.listPages(route, repositorySchema)) {
      for (const repository of items) repositories.set(repository.id, repository);
      expectedCount = total;
    }
    return { listed: repositories, total: expectedCount || 0 };
  }

  /** Adds a repository's name within the organization. Returns nothing for one that is deleted or belongs elsewhere. */
  private addName(repository: HostedRepository): readonly Repository[] {
    return isBelow(repository.path, this.name) && repository.isDeleted !== true
      ? [{ ...repository, name: repository.path.slice(this.name.length + 1) }]
      : [];
  }
}

/** Checks whether a public repository can be read without the token. Some servers require a sign-in even for those. */
export async function checkPublicAccess(
  location: Location,
  { id, name }: Repository,
  signal: AbortSignal,
): Promise<PublicAccess> {
  if (location.serverUrl === 'https://github.com') return 'open';
  const client = new HostClient(location, '', AbortSignal.any([signal, AbortSignal.timeout(ACCESS_TIMEOUT_MS)]));
  try {
    return (await client.findRepository(id, name)) === undefined ? 'sign_in' : 'open';
  } catch (error) {
    signal.throwIfAborted();
    return error instanceof HubError && ['forbidden', 'bad_data'].includes(error.code) ? 'sign_in' : 'unknown';
  }
}

/**
 * Lists the ways to split an organization's URL into a kind of host and a server's address. A server may be installed
 * under a path, and a GitLab group may be inside another.
 */
function listLocations(url: string): readonly Location[] {
  const { origin, pathname } = new URL(url);
  if (isGitHubCloud(origin)) return [{ url, host: 'github', serverUrl: origin }];

  const parts = pathname.split('/').slice(1);
  const getServerUrl = (depth: number): string => [origin, ...parts.slice(0, depth)].join('/');
  const locations = parts
    .slice(0, 3)
    .map((_, depth): Location => ({ url, host: 'gitlab', serverUrl: getServerUrl(depth) }));
  locations.push({ url, host: 'gitea', serverUrl: getServerUrl(parts.length - 1) });
  if (parts.length === 1) locations.push({ url, host: 'github', serverUrl: origin });
  return locations;
}

function suggestHttp(error: HubError): never {
  if (!isPlainTextError(error)) throw error;
  throw new HubError(error.code, "The server doesn't use HTTPS.", {
    advice: 'If that is intended, start the address with http://.',
  });
}

/** Finds out which kind of host has an organization, by asking the same server in each kind's way. */
export async function locateOrganization(url: string, token: string, signal: AbortSignal): Promise<Location> {
  let denial: HubError | undefined;
  for (const location of listLocations(url)) {
    // A server responds to another kind's route with a page, or a demand to sign in.
    const skip = (error: HubError): undefined => {
      if (error.code === 'forbidden') denial ??= error;
    };
    const client = new HostClient(location, token, signal);
    const name = await client
      .findName()
      .catch(onHubError(skip, 'forbidden', 'bad_data', 'invalid'))
      .catch(onHubError(suggestHttp, 'unreachable'));
    if (name !== undefined) return { ...location, url: `${location.serverUrl}/${name}` };
  }
  throw (
    denial ??
    new HubError('config', `${url} isn't a GitHub organization, a GitLab group or a Gitea organization.`, {
      advice: `Check the address. If it is private, ${token === '' ? 'pass --token-file' : 'check that the token can read it'}. A user's repositories are mirrored one by one, without --org.`,
    })
  );
}
