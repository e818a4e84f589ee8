/**
 * Decides what happens to each existing mirror when an organization's repositories are listed again, for `plan.ts`. An
 * "organization" is a group of repositories on a code host, and a "member" is the mirror of one of them.
 */

import path from 'node:path';
import picomatch from 'picomatch';
import { isSameRepository, normalizeRemoteUrl } from '../../../core/machine/git/remote-url';
import type { Membership, Pause, StoredMirror } from '../../data-dir/mirror-list';
import type { Organization } from '../../data-dir/organization-list';
import { getCloneUrl, getRepositoryName } from './address';
import type { Repository } from './host-client';

/**
 * One step in changing a mirror. The less obvious ones are:
 * - `adopt` makes it a member of this organization, as when it was first added on its own.
 * - `pause` stops it, because its repository is missing, private or excluded, and `resume` ends that pause.
 * - `restart` ends the pause that follows a restore of the hub.
 */
export type ChangeKind = 'adopt' | 'rename' | 'archive' | 'unarchive' | 'pause' | 'resume' | 'restart' | 'remove';

/** What happens to a mirror that the hub already has. */
export interface MemberChange extends Pick<StoredMirror, 'project' | 'url' | 'folder'> {
  readonly kinds: readonly ChangeKind[];
  /** The repository's name in the organization. */
  readonly name: string;
  readonly member: Membership;
}

/** Why the organization's settings leave a repository out. */
export type Omission = Exclude<Pause, 'missing'> | 'fork';

/** Compiles globs. As in `.gitignore`, one without a slash matches at any depth, and a subgroup includes all in it. */
function compileGlobs(globs: readonly string[]): (repository: Repository) => boolean {
  const patterns = globs.flatMap((glob) => {
    const pattern = glob.includes('/') ? glob : `**/${glob}`;
    return [pattern, `${pattern}/**`];
  });
  const isMatch = picomatch(patterns, { nocase: true, dot: true, nonegate: true, windows: false });
  return ({ name }) => isMatch(name);
}

/** Lists the globs that match no repository, because a typo in `--exclude` would publish what should stay out. */
export const listUnusedGlobs = (
  { include, exclude }: Organization,
  repositories: readonly Repository[],
): readonly string[] => [...include, ...exclude].filter((glob) => !repositories.some(compileGlobs([glob])));

/** Returns a function that says why the organization's settings leave a repository out. */
export function createFilter(organization: Organization): (repository: Repository) => Omission | undefined {
  const { include, exclude, includesPrivate } = organization;
  const isIncluded = compileGlobs(include.length === 0 ? ['*'] : include);
  const isExcluded = compileGlobs(exclude);
  return (repository) => {
    if (!isIncluded(repository) || isExcluded(repository)) return 'excluded';
    if (repository.isFork) return 'fork';
    return repository.isPrivate && !includesPrivate ? 'private' : undefined;
  };
}

/** Returns a function that finds a mirror's repository: by its ID, or by its address if it was added on its own. */
export function createRepositoryFinder(
  organization: Organization,
  repositories: readonly Repository[],
): (mirror: Pick<StoredMirror, 'url' | 'member'>) => Repository | undefined {
  const getLastName = (url: string): string => path.posix.basename(normalizeRemoteUrl(url));
  const byId = new Map(repositories.map((repository) => [repository.id, repository]));
  const byName = Map.groupBy(repositories, ({ name }) => getLastName(getCloneUrl(organization, name)));
  return ({ url, member }) => {
    // A repository keeps its ID when it moves to another organization on the same server.
    if (member !== undefined)
      return member.organization.startsWith(`${organization.serverUrl}/`) ? byId.get(member.id) : undefined;
    return byName
      .get(getLastName(url))
      ?.find(({ name }) => isSameRepository(normalizeRemoteUrl(getCloneUrl(organization, name)), url));
  };
}

/**
 * Decides what happens to one existing mirror. Returns undefined if nothing does.
 * @param omission why the settings leave the repository out
 * @param isRequested whether an operator confirms the change
 */
export function planMemberChange(
  organization: Organization,
  mirror: Pick<StoredMirror, 'project' | 'url' | 'folder' | 'member' | 'paused'> & { readonly isArchived: boolean },
  repository: Repository | undefined,
  omission: Omission | undefined,
  isRequested: boolean,
): MemberChange | undefined {
  const { project, folder } = mirror;
  const previous = mirror.member?.organization === organization.url ? mirror.member : undefined;

  if (repository === undefined || omission !== undefined) {
    // An archived mirror publishes nothing, and removing it would make its entries look current.
    if (previous === undefined || mirror.isArchived) return undefined;
    const pause = omission === 'fork' ? 'excluded' : (omission ?? 'missing');
    const kind = pause === 'excluded' && isRequested ? 'remove' : 'pause';
    if (kind === 'pause' && previous.pause === pause) return undefined;
    const name = repository?.name ?? getRepositoryName(organization, mirror.url);
    return { kinds: [kind], project, name, url: mirror.url, folder, member: { ...previous, pause } };
  }

  const { id, name, isArchived } = repository;
  const url = getCloneUrl(organization, name);
  const wasArchived = mirror.member?.archived === true;
  // After a restore, only an operator may start a pass.
  const mayPublish = isRequested || !mirror.paused;

  const kinds: ChangeKind[] = [];
  if (previous === undefined) kinds.push('adopt');
  if (previous !== undefined && url !== mirror.url) kinds.push('rename');
  if (previous?.pause !== undefined) kinds.push('resume');
  if (mirror.paused && isRequested) kinds.push('restart');
  if (isArchived && !wasArchived && mayPublish) kinds.push('archive');
  if (!isArchived && wasArchived && mayPublish) kinds.push('unarchive');

  const member = { organization: organization.url, id, archived: wasArchived };
  return kinds.length === 0 ? undefined : { kinds, project, name, url, folder, member };
}
