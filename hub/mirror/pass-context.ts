/**
 * The services that all of the hub's mirror code shares, and small helpers that look up or change a mirror through
 * them. `MirrorService` creates the one `PassContext`.
 *
 * A "pass" is one update of a mirror. A mirror's "publisher" is the client ID under which it writes to the log. A
 * project has one at a time, so a new publisher shuts out the mirror that had the old one.
 */

import { getErrorMessage, HubError, onHubError } from '../../core/base/errors';
import { toRemoteId } from '../../core/machine/git/repository-identity';
import type { Membership, MirrorSettings, StoredMirror } from '../data-dir/mirror-list';
import { createPublisherId, type MirrorAdmin } from '../server/access/mirror-admin';
import type { HubContext } from '../server/common/hub-context';
import { type Clones, removeClone } from './clones';
import type { CallFailure, Remote } from './messages';
import type { MirrorProcess } from './mirror-process';
import type { PendingMirrors } from './pending-mirrors';
import type { PublishedGuides } from './published-guides';
import type { SharedState } from './sharing/shared-state';
import type { StoredList } from './sharing/stored-list';

/** What a mirror needs from the organization that its repository belongs to. */
export interface OrganizationAccess {
  /** Returns '' for an organization without a token. */
  readonly readToken: (member: Membership) => Promise<string>;
  /** @throws HubError if the repository's commits must not be published */
  readonly verify: (url: string, member: Membership, signal: AbortSignal) => Promise<void>;
  /**
   * Finds an address among the repositories that an organization may mirror, and spells it as the organization does.
   */
  readonly findMember: (url: string) => Pick<MirrorSettings, 'url' | 'member'> | undefined;
}

export interface PassContext {
  readonly hub: HubContext & { readonly mirrorAdmin: MirrorAdmin };
  readonly process: MirrorProcess;
  readonly clones: Clones;
  readonly mirrors: StoredList<StoredMirror>;
  readonly pending: PendingMirrors;
  readonly guides: PublishedGuides;
  readonly organizations: OrganizationAccess;
  readonly sharing: SharedState;
  /** Takes in what other nodes have changed, as far as this node has received it. */
  readonly sync: () => Promise<void>;
}

export const toHubError = (error: unknown): HubError =>
  error instanceof HubError ? error : new HubError('io_failed', `${getErrorMessage(error)}.`, { cause: error });

export const toCallFailure = ({ code, problem, advice }: HubError): CallFailure => ({ code, problem, advice });

export const findMirror = ({ mirrors }: PassContext, project: string): StoredMirror | undefined =>
  mirrors.all.find((mirror) => mirror.project === project);

export const changeMirror = (
  { mirrors }: PassContext,
  project: string,
  change: (mirror: StoredMirror) => StoredMirror,
): Promise<void> =>
  mirrors.update((all) => all.map((mirror) => (mirror.project === project ? change(mirror) : mirror)));

/** Whether the client table still names this mirror as its project's publisher. If not, it was removed or replaced. */
export const isPublisher = ({ hub }: PassContext, { project, publisher }: StoredMirror): boolean =>
  hub.mirrorAdmin.findPublisher(project, publisher) !== undefined;

export const isArchived = ({ hub }: PassContext, project: string): boolean =>
  hub.engine.clients.findMirror(project)?.archived_at !== undefined;

/**
 * Makes a mirror the project's only publisher. Call this in an update of the list, and store the result there. If that
 * fails, the mirror stays pending.
 */
export async function setPublisher(
  { hub, pending }: PassContext,
  settings: Omit<StoredMirror, 'publisher'>,
): Promise<StoredMirror> {
  const { project, branch, folder, repository } = settings;
  const source = { project, branch, ...(repository && { repository }), ...(folder && { folder }) };
  const mirror = { ...settings, publisher: createPublisherId() };
  await pending.add(mirror);
  await hub.mirrorAdmin.set({ ...source, remote: toRemoteId(settings.url, folder) }, mirror.publisher);
  return mirror;
}

export const getRemote = async (
  { organizations }: PassContext,
  { url, member }: Pick<MirrorSettings, 'url' | 'member'>,
): Promise<Remote> => ({ url, token: member && (await organizations.readToken(member)) });

/**
 * Runs `work`, and again with a new clone if Git can't read the present one, which fails with the code `config`.
 * @param retry replaces the second run, if `work` doesn't fetch the clone itself
 */
export const retryWithNewClone = <T>(clone: string, work: () => Promise<T>, retry = work): Promise<T> =>
  work().catch(onHubError(() => removeClone(clone).then(retry), 'config'));
