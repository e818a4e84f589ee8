/**
 * Joins a hub with an invitation. The machine generates its own secret, verifies the hub's identity, and sends only a
 * digest of the secret.
 */

import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { shellQuote } from '../../base/shell-quote';
import { type Env, userHome } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { getMachineName } from '../../machine/machine-name';
import { mintToken } from '../../machine/mint-token';
import { getWaitMs } from '../../machine/wait-setting';
import { nameRepositories } from '../../model/entry/untrusted-text';
import { type AccessString, type Invitation, deriveInvitationToken } from '../../model/protocol/invitation';
import { formatPublicAddress } from '../../model/protocol/public-address';
import { CERTIFICATE_AUTHORITY, formatToken, requireToken, type Token } from '../../model/protocol/token';
import { startReadMarks } from '../cache/read-marks';
import { requireProject } from '../project/project-directory';
import { writeConnection } from '../state/connection-file';
import { getMoveStamp } from '../state/hub-moves';
import { type JoinedHub, readJoinedHubs, type SavedHub, updateSavedHubs } from '../state/joined-hubs';
import { openFirstReachable, filterUsableAddresses } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';
import { openWithRenewal } from '../transport/sign-in-renewal';

interface JoinContext {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns the hub that an invitation is for, and whether this machine has already joined that hub. Makes no network
 * requests.
 */
export async function describeInvitation({ addresses, trust }: Invitation, env: Env) {
  const joinedHubs = await readJoinedHubs(env);
  // A certificate authority vouches for many hubs, so only a pinned key proves that this is the same hub.
  const joinedHub = trust === CERTIFICATE_AUTHORITY ? undefined : joinedHubs.find((hub) => hub.trust === trust);
  return { addresses, joined: joinedHub };
}

export async function openJoinedSession(
  hub: JoinedHub,
  { env, signal }: JoinContext,
  { acceptsOldHub = false } = {},
): Promise<HubSession> {
  const explainRejection = onHubError((cause) => {
    const problem = `The hub at ${hub.addresses[0] ?? ''} no longer accepts this machine (${nameRepositories(hub.client)}).`;
    const advice =
      hub.sign_in === undefined
        ? 'Ask a hub operator for a new invitation, then run: ctx join <invitation>.'
        : `To sign in again, run: ctx join ${shellQuote(formatPublicAddress(hub))}`;
    throw new HubError('unauthenticated', problem, { cause, advice });
  }, 'unauthenticated');

  const { token, trust } = hub;
  const move = await getMoveStamp(env, { ...hub, hub_addr: hub.addresses[0] ?? '' });
  const session = await openWithRenewal({ env, signal }, hub, () =>
    openFirstReachable(
      hub.addresses,
      { token, trust, move, acceptsOldHub },
      getWaitMs(env, REQUEST_TIMEOUT_MS),
      signal,
    ),
  ).catch(explainRejection);

  const addresses = [...new Set([...hub.addresses, ...filterUsableAddresses(session.hello.cluster)])];
  // The extra addresses are used only for failover, so don't fail the request if they can't be saved, as on a full
  // disk.
  if (addresses.length > hub.addresses.length) await saveAddresses(hub, addresses, env).catch(() => undefined);
  return session;
}

const saveAddresses = ({ token }: JoinedHub, addresses: string[], env: Env): Promise<void> =>
  updateSavedHubs(env, (hubs) =>
    hubs.map((savedHub) => (savedHub.token === token ? { ...savedHub, addresses } : savedHub)),
  );

/** Saves the new secret before using it, so that the request can be repeated if its response is lost. */
async function saveHubBeforeJoining(invitation: Invitation, invitationToken: Token, env: Env): Promise<SavedHub> {
  const token = mintToken('mac').text();
  const { addresses, trust } = invitation;
  let hub: SavedHub = { invitation: invitationToken.id, addresses: [...addresses], trust, token };
  await updateSavedHubs(env, (savedHubs) => {
    const existingHub = savedHubs.find(({ invitation: id }) => id === invitationToken.id);
    hub = existingHub ?? hub;
    return existingHub === undefined ? [...savedHubs, hub] : savedHubs;
  });
  return hub;
}

/** @throws HubError `forbidden` (if the invitation has been used or has expired), `unreachable` or `unauthenticated` */
export async function joinWithInvitation(invitation: Invitation, { env, signal }: JoinContext): Promise<JoinedHub> {
  const invitationToken = deriveInvitationToken(invitation.code, sha256Hex);
  const hub = await saveHubBeforeJoining(invitation, invitationToken, env);
  const { addresses: invitationAddresses, trust } = invitation;
  const sessionPromise = openFirstReachable(
    invitationAddresses,
    { token: formatToken(invitationToken), trust },
    getWaitMs(env, REQUEST_TIMEOUT_MS),
    signal,
  );

  return withSession(sessionPromise, async (session) => {
    const { id, secret } = requireToken(hub.token, 'mac', "This machine's token");
    const machine = { id, name: getMachineName(), token_digest: sha256Hex(secret) };
    const { client } = await session.request({ kind: 'join', machine }, 'joined');
    const hub_id = session.hello.hub;
    const addresses = [...new Set([session.address, ...invitationAddresses, ...session.hello.cluster])];
    const joinedHub = { ...hub, hub_id, client, addresses };

    const isPinned = hub.trust !== CERTIFICATE_AUTHORITY;
    const isReplaced = (savedHub: SavedHub): boolean => {
      // This is the item that `saveHubBeforeJoining` saved.
      if (savedHub.invitation === invitationToken.id) return true;
      if (savedHub.hub_id !== hub_id) return false;
      // Anyone can create a hub with this ID, so the key or the address must match too.
      return (isPinned && savedHub.trust === hub.trust) || savedHub.addresses.includes(session.address);
    };
    await updateSavedHubs(env, (savedHubs) => [...savedHubs.filter((savedHub) => !isReplaced(savedHub)), joinedHub]);
    await startReadMarks(env, session.hello);
    return joinedHub;
  });
}

/**
 * Joins a hub with a reusable token, such as a CI token. The token belongs to either a machine or the project in `cwd`.
 */
export async function joinWithToken(
  { addresses, token, trust }: AccessString,
  { env, signal, cwd }: JoinContext & { readonly cwd: string },
): Promise<JoinedHub> {
  const sessionPromise = openFirstReachable(
    addresses,
    { token, trust },
    getWaitMs(env, REQUEST_TIMEOUT_MS),
    signal,
  ).catch((error: unknown) => {
    if (!(error instanceof HubError) || error.code !== 'unauthenticated') throw error;
    // The usual advice is to register again, which a CI job can't do.
    const advice = 'It may have been revoked or replaced. Ask a hub operator for a new token.';
    throw new HubError(error.code, error.problem, { cause: error, step: 'auth', advice });
  });

  const { hub: hub_id, identity } = await withSession(sessionPromise, ({ hello }) => Promise.resolve(hello));
  const client = 'client' in identity ? identity.client : '';
  // A hub that is joined with a token has no invitation ID.
  const joinedHub = { invitation: '', addresses: [...addresses], trust, token, hub_id, client };
  if (identity.kind === 'client') {
    const [hub_addr = '', ...peers] = addresses;
    const connection = { hub_addr, peers, token, project: identity.project, client, hub_id, trust };
    await writeConnection(requireProject(cwd, userHome(env)), env, connection);
    return joinedHub;
  }

  await updateSavedHubs(env, (savedHubs) => [
    ...savedHubs.filter((savedHub) => savedHub.hub_id !== hub_id || savedHub.trust !== trust),
    joinedHub,
  ]);
  return joinedHub;
}
