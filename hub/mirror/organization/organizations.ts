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

  /** The token can still read a repository that has turned private, and the next listing may be an hour away. */
  async verify(url: string, member: Membership, signal: AbortSignal): Promise<void> {
    const organization = await this.require(member);
    if (organization.includesPrivate || organization.tokenFile === undefined) return;
    const client = new HostClient(organization, await this.readToken(member), signal);
    const repository = await client.findRepository(member.id, getRepositoryName(organization, url));
    if (repository?.isPrivate === false) return;
    throw new HubError('config', 'The repository is no longer public in its organization, so nothing was published.');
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
