/** Joins a hub with an invitation. The machine makes its own secret, and sends a proven hub only its digest. */
import { randomBytes } from 'node:crypto';
import { HubError, onHubError } from '../../base/errors';
import { type AccessString, type Invitation, deriveInvitationToken } from '../../protocol/invitation';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { CERTIFICATE_AUTHORITY, formatToken, requireToken, type Token } from '../../protocol/token';
import { type Env, userHome } from '../../machine/files/platform';
import { writeConnection } from '../state/connection-file';
import { requireProject } from '../project/project-directory';
import { sha256Hex } from '../../machine/files/sha256';
import { machineName } from '../project/client-name';
import { type HubSession, withSession } from '../transport/hub-session';
import { type JoinedHub, readJoinedHubs, type KnownHub, updateKnownHubs } from '../state/joined-hubs';
import { openFirstReachable, filterUsableAddresses } from '../transport/address-failover';

interface JoinContext {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
}

/** Where an invitation leads, and whether this machine has joined that hub before. Sends nothing. */
export async function describeInvitation({ addresses, trust }: Invitation, env: Env) {
  // A certificate authority vouches for many hubs, so only a key proves that this is the same one.
  const joined = (await readJoinedHubs(env)).find((hub) => trust !== CERTIFICATE_AUTHORITY && hub.trust === trust);
  return { addresses, joined };
}

export async function openJoinedSession(hub: JoinedHub, { env, signal }: JoinContext): Promise<HubSession> {
  const refused = onHubError((cause) => {
    const fact = `The hub at ${hub.addresses[0] ?? ''} no longer lets in this machine, ${hub.client}.`;
    const advice = 'Ask an operator of the hub for a new invitation, and use it: ctx join <line>.';
    throw new HubError('unauthenticated', fact, { cause, advice });
  }, 'unauthenticated');
  const { token, trust } = hub;
  const session = await openFirstReachable(hub.addresses, { token, trust }, REQUEST_TIMEOUT_MS, signal).catch(refused);
  const addresses = [...new Set([...hub.addresses, ...filterUsableAddresses(session.hello.cluster)])];
  // They only help later, and a full disk must not keep anybody from talking to the hub now.
  if (addresses.length > hub.addresses.length) await changeAddresses(hub, addresses, env).catch(() => undefined);
  return session;
}

const changeAddresses = ({ token }: JoinedHub, addresses: string[], env: Env): Promise<void> =>
  updateKnownHubs(env, (all) => all.map((each) => (each.token === token ? { ...each, addresses } : each)));

/** The secret is stored before it is used: if the answer gets lost, the same request gets the same answer. */
async function prepared(invitation: Invitation, used: Token, env: Env): Promise<KnownHub> {
  const id = randomBytes(8).toString('hex');
  const token = formatToken({ kind: 'mac', id, secret: randomBytes(32).toString('hex') });
  const { addresses, trust } = invitation;
  let hub: KnownHub = { invitation: used.id, addresses: [...addresses], trust, token };
  await updateKnownHubs(env, (known) => {
    const before = known.find(({ invitation: id }) => id === used.id);
    hub = before ?? hub;
    return before === undefined ? [...known, hub] : known;
  });
  return hub;
}

/** @throws HubError `forbidden` when the invitation was used or has expired; `unreachable`, `unauthenticated` */
export async function joinWithInvitation(invitation: Invitation, { env, signal }: JoinContext): Promise<JoinedHub> {
  const used = deriveInvitationToken(invitation.code, sha256Hex);
  const hub = await prepared(invitation, used, env);
  const { addresses: invited, trust } = invitation;
  const opening = openFirstReachable(invited, { token: formatToken(used), trust }, REQUEST_TIMEOUT_MS, signal);
  return withSession(opening, async (session) => {
    const { id, secret } = requireToken(hub.token, 'mac', "This machine's token");
    const machine = { id, name: machineName(), token_digest: sha256Hex(secret) };
    const { client } = await session.request({ kind: 'join', machine }, 'joined');
    const hub_id = session.hello.hub;
    const addresses = [...new Set([session.address, ...invited, ...session.hello.cluster])];
    const joined = { ...hub, hub_id, client, addresses };
    // Anybody can create a hub with this id, so it replaces a known one only if it has the same key or the same
    // address.
    const isKey = hub.trust !== CERTIFICATE_AUTHORITY;
    const isReplaced = (each: KnownHub): boolean =>
      each.invitation === used.id ||
      (each.hub_id === hub_id && ((isKey && each.trust === hub.trust) || each.addresses.includes(session.address)));
    await updateKnownHubs(env, (known) => [...known.filter((each) => !isReplaced(each)), joined]);
    return joined;
  });
}

/** With a token that works any number of times, such as for a CI job: of a machine, or of the project in `cwd`. */
export async function joinWithToken(
  { addresses, token, trust }: AccessString,
  { env, signal, cwd }: JoinContext & { readonly cwd: string },
): Promise<JoinedHub> {
  const opening = openFirstReachable(addresses, { token, trust }, REQUEST_TIMEOUT_MS, signal);
  const { hub: hub_id, identity } = await withSession(opening, ({ hello }) => Promise.resolve(hello));
  const client = 'client' in identity ? identity.client : '';
  const joined = { invitation: '', addresses: [...addresses], trust, token, hub_id, client };
  if (identity.kind === 'client') {
    const [hub_addr = '', ...peers] = addresses;
    const connection = { hub_addr, peers, token, project: identity.project, client, hub_id, trust };
    await writeConnection(requireProject(cwd, userHome(env)), env, connection);
    return joined;
  }
  await updateKnownHubs(env, (known) => [
    ...known.filter((each) => each.hub_id !== hub_id || each.trust !== trust),
    joined,
  ]);
  return joined;
}

/** Finds a joined hub that moved without announcing its new address. Its key proves that it is the same hub. */
export async function relocateHub(address: string, { env, signal }: JoinContext): Promise<JoinedHub> {
  const known = await readJoinedHubs(env);
  const byKey = known.filter(({ trust }) => trust !== CERTIFICATE_AUTHORITY);
  if (byKey.length === 0) {
    const why =
      known.length === 0
        ? 'This machine has not joined a hub'
        : 'The certificate of your hub proves its name, but not that it is the same hub at another address';
    const next = known.length === 0 ? '' : ' Then connect each project again: ctx connection register.';
    const how = `Ask for an invitation, and give the whole line: ctx join <line>.${next} Nothing was sent.`;
    throw new HubError('usage', `${why}. ${how}`);
  }
  const failures: unknown[] = [];
  for (const hub of byKey) {
    try {
      const { token, trust } = hub;
      const session = await openFirstReachable([address], { token, trust }, REQUEST_TIMEOUT_MS, signal);
      await session.close();
      const { hello } = session;
      if (hello.hub !== hub.hub_id) throw new HubError('diverged', `The hub at ${address} is another one than before.`);
      const moved = { ...hub, addresses: [...new Set([session.address, ...hello.cluster])] };
      await changeAddresses(hub, moved.addresses, env);
      return moved;
    } catch (error) {
      failures.push(error);
    }
  }
  throw failures[0];
}
