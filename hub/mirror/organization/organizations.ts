/**
 * Stores the organizations (groups of repositories on a code host) that the hub follows, and gives their mirrors what
 * they need: the token, and a check that a repository may still be published.
 *
 * In a cluster, one node is an organization's "runner", and lists its repositories. The "epoch" goes up whenever a node
 * claims the organization, so that a plan from before that isn't applied.
 */

import { HubError } from '../../../core/base/errors';
import type { Membership, MirrorSettings, StoredMirror } from '../../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../../data-dir/organization-list';
import type { OrganizationAccess } from '../pass-context';
import type { SharedState } from '../sharing/shared-state';
import { StoredList } from '../sharing/stored-list';
import { getCloneUrl, getRepositoryName, isSameAddress } from './address';
import { HostClient, type Repository } from './host-client';
import { readTokenFile } from './token-file';

const createOutdatedError = (): HubError =>
  new HubError('config', 'Another node has changed the organization meanwhile.', { advice: 'Try again.' });

export class Organizations implements OrganizationAccess {
  readonly list: StoredList<Organization>;
  /** The repositories that each organization may mirror, as of its last listing. */
  readonly selections = new Map<string, readonly Repository[]>();

  constructor(
    private readonly sharing: SharedState,
    private readonly listMirrors: () => readonly StoredMirror[],
  ) {
    this.list = new StoredList(ORGANIZATION_LIST, sharing);
  }

  load(): Promise<void> {
    return this.list.load();
  }

  get all(): readonly Organization[] {
    return this.list.all;
  }

  find(url: string): Organization | undefined {
    return this.all.find((organization) => isSameAddress(organization.url, url));
  }

  /**
   * Stores an organization's settings, and makes this node its runner.
   * @param organization with the epoch that its plan is based on
   * @returns it as it is stored
   * @throws HubError `config` if another node has changed it since
   */
  async claim(organization: Organization): Promise<Organization> {
    const { isShared, nodeId } = this.sharing;
    const claimed = isShared ? { ...organization, runner: nodeId, epoch: (organization.epoch ?? 0) + 1 } : organization;
    await this.list.update((all) => {
      if (all.find(({ url }) => isSameAddress(url, organization.url))?.epoch !== organization.epoch)
        throw createOutdatedError();
      return [...all.filter(({ url }) => !isSameAddress(url, organization.url)), claimed];
    });
    return claimed;
  }

  change(url: string, change: (organization: Organization) => Organization): Promise<void> {
    return this.list.update((all) =>
      all.map((organization) => (organization.url === url ? change(organization) : organization)),
    );
  }

  /** @throws HubError `config` if another node has taken it over or changed it */
  requireCurrent({ url, epoch }: Organization): void {
    const current = this.find(url);
    if (current === undefined || current.epoch !== epoch) throw createOutdatedError();
  }

  async remove(url: string): Promise<void> {
    await this.list.update((all) => all.filter((organization) => organization.url !== url));
    this.selections.delete(url);
  }

  async readToken(member: Membership): Promise<string> {
    return readTokenFile((await this.require(member)).tokenFile);
  }

  /**
   * Checks that a repository may still be published. Until the next listing, Git could read one that has turned
   * private, or another one at the same address.
   */
  async verify(url: string, member: Membership, signal: AbortSignal): Promise<void> {
    const organization = await this.require(member);
    const client = new HostClient(organization, await this.readToken(member), signal);
    const name = getRepositoryName(organization, url);
    const repository = await client.findRepository(member.id, name);
    const isSame = repository !== undefined && isSameAddress(repository.name, name);
    if (isSame && (organization.includesPrivate || !repository.isPrivate)) return;
    throw new HubError('forbidden', 'The repository was renamed, deleted or made private, so nothing was published.', {
      advice: 'The hub lists the organization again within minutes.',
    });
  }

  findMember(url: string): Pick<MirrorSettings, 'url' | 'member'> | undefined {
    const typedUrl = url.replace(/(?:\.git)?\/?$/, '.git');
    for (const [organization, repositories] of this.selections) {
      for (const { id, name } of repositories) {
        const cloneUrl = getCloneUrl({ url: organization }, name);
        if (isSameAddress(cloneUrl, typedUrl)) return { url: cloneUrl, member: { organization, id } };
      }
    }
    // Only the organization's runner has listed it, but every node knows its mirrors.
    const { url: cloneUrl, member } = this.listMirrors().find((mirror) => isSameAddress(mirror.url, typedUrl)) ?? {};
    if (cloneUrl === undefined || member === undefined || member.pause !== undefined) return undefined;
    return this.find(member.organization) && { url: cloneUrl, member };
  }

  private async require({ organization: url }: Membership): Promise<Organization> {
    await this.load();
    const organization = this.find(url);
    if (organization !== undefined) return organization;
    throw new HubError('config', `The hub no longer follows ${url}.`, { advice: 'Add it again with --org.' });
  }
}
