/** The organizations that this process follows, and what their mirrors need from them. */
import { HubError } from '../../../core/base/errors';
import { nodeDisk } from '../../data-dir/disk';
import type { Membership, MirrorSettings } from '../../data-dir/mirror-list';
import { type Organization, readOrganizationList, writeOrganizationList } from '../../data-dir/organization-list';
import type { OrganizationAccess } from '../pass-context';
import { loadOnce, StoredList } from '../stored-list';
import { getCloneUrl, getRepositoryName, isSameAddress } from './address';
import { HostClient, type Repository } from './host-client';
import { readTokenFile } from './token-file';

export class Organizations implements OrganizationAccess {
  private readonly list: StoredList<Organization>;
  /** The repositories that each organization may mirror, as of its last listing. */
  readonly selections = new Map<string, readonly Repository[]>();

  readonly load = loadOnce(() => this.list.load());

  constructor(dataDir: string) {
    this.list = new StoredList(
      () => readOrganizationList(nodeDisk, dataDir),
      (organizations) => writeOrganizationList(nodeDisk, dataDir, organizations),
    );
  }

  get all(): readonly Organization[] {
    return this.list.all;
  }

  find(url: string): Organization | undefined {
    return this.all.find((organization) => isSameAddress(organization.url, url));
  }

  save(organization: Organization): Promise<void> {
    return this.list.update((all) => [...all.filter(({ url }) => !isSameAddress(url, organization.url)), organization]);
  }

  async remove(url: string): Promise<void> {
    await this.list.update((all) => all.filter((organization) => organization.url !== url));
    this.selections.delete(url);
  }

  async readToken(member: Membership): Promise<string> {
    return readTokenFile((await this.require(member)).tokenFile);
  }

  /** Git may still read a repository that has turned private, or another one at its address, before the next listing. */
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
    return undefined;
  }

  private async require({ organization: url }: Membership): Promise<Organization> {
    await this.load();
    const organization = this.find(url);
    if (organization !== undefined) return organization;
    throw new HubError('config', `The hub no longer follows ${url}.`, { advice: 'Add it again with --org.' });
  }
}
