/** Creates links to entries, and finds the hub that a link refers to among those that this user has joined. */

import { HubError, onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { toSafeLink } from '../../model/entry/untrusted-markdown';
import type { LinkedHub } from '../../model/protocol/entry-link';
import { isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import { CERTIFICATE_AUTHORITY } from '../../model/protocol/token';
import type { ProjectPaths } from '../project/project-directory';
import { ensureReadOnlyProject } from '../setup/reader-project';
import { listConnectedProjects } from '../state/connected-projects';
import { type Connection, readConnection, requireConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';

/** A user is waiting, and a link for the editor works without the hub's answer. */
const HELLO_TIMEOUT_MS = 2_000;

const toOrigin = (address: string): string => new URL(`https://${address}`).origin;

/**
 * Finds out how links name a project's hub.
 * @throws HubError `config` if the project isn't connected
 */
export async function loadLinkedHub(paths: ProjectPaths, env: Env): Promise<LinkedHub> {
  const connection = await requireConnection(paths, env);
  const { hub_id: hubId, hub_addr: address, trust } = connection;
  if (trust === CERTIFICATE_AUTHORITY && !isLoopbackHost(parseHubAddress(address).host))
    return { hubId, webAddress: toOrigin(address) };

  const session = openProjectSession({ paths, env }, connection, HELLO_TIMEOUT_MS);
  const reportedAddress = await withSession(session, ({ hello }) => Promise.resolve(hello.web_address)).catch(
    onHubError(() => undefined),
  );
  return { hubId, webAddress: toSafeLink(reportedAddress ?? '')?.origin };
}

export const isLinkedHub = (
  { hub_id, hub_addr, peers = [] }: Connection,
  { hubId, webAddress }: Partial<LinkedHub>,
): boolean => hub_id === hubId || [hub_addr, ...peers].some((address) => toOrigin(address) === webAddress);

/**
 * Finds a project on this machine that is connected to a link's hub. Never contacts an address in the link.
 * @param preferredProjects the projects that the user is working in
 * @throws HubError `config` if there is none
 */
export async function findLinkedProject(
  link: Partial<LinkedHub>,
  preferredProjects: readonly ProjectPaths[],
  env: Env,
): Promise<ProjectPaths> {
  const otherProjects = (await listConnectedProjects(env)).map(({ folder }) => folder?.project);
  // The read-only project has no subscriptions that could exclude the entry.
  const readOnlyProject = await ensureReadOnlyProject(env);
  for (const paths of [...preferredProjects, readOnlyProject, ...otherProjects]) {
    if (paths === undefined) continue;
    const connection = await readConnection(paths, env).catch(onHubError(() => undefined));
    if (connection !== undefined && isLinkedHub(connection, link)) return paths;
  }

  // A hub's web address can differ from the address that its clients connect to, so ask each hub for it.
  if (link.webAddress !== undefined) {
    for (const paths of preferredProjects) {
      const hub = await loadLinkedHub(paths, env).catch(onHubError(() => undefined));
      if (hub?.webAddress === link.webAddress) return paths;
    }
  }

  const advice = 'Ask whoever sent the link for an invitation.';
  throw new HubError('config', 'This link is for a hub that none of your projects is connected to.', { advice });
}
