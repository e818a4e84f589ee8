/**
 * Stores the hubs that this user has joined from this machine. Projects can connect to these hubs without another
 * invitation or token.
 */

import { HubError } from '../../base/errors';
import { arrayOf, isNumber, isString, objectOf, optional } from '../../base/shape';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { parseHubAddress } from '../../model/protocol/hub-address';
import { isTrust, type Trust } from '../../model/protocol/token';
import { ensureUserKey, Signer } from './signed-file';

/** What a machine needs to renew its sign-in. Times in milliseconds are by this machine's clock. */
export interface SignInState {
  readonly issuer: string;
  readonly client_id: string;
  readonly client_secret?: string | undefined;
  /** How the provider accepted that secret. */
  readonly secret_method?: string | undefined;
  /** Absent if the provider issued none, or no longer accepts it. */
  readonly refresh_token?: string | undefined;
  /** The scopes to request with the refresh token. */
  readonly scope?: string | undefined;
  readonly expires_at: string;
  readonly renew_at: number;
  /** The earliest time for another attempt, after one that didn't succeed. */
  readonly retry_at?: number | undefined;
  /** Why the last renewal failed. */
  readonly problem?: string | undefined;
}

const isSignInState = objectOf<SignInState>({
  issuer: isString,
  client_id: isString,
  client_secret: optional(isString),
  secret_method: optional(isString),
  refresh_token: optional(isString),
  scope: optional(isString),
  expires_at: isString,
  renew_at: isNumber,
  retry_at: optional(isNumber),
  problem: optional(isString),
});

/**
 * An item in `hubs.json`. It is saved before the join request is sent, and is a `JoinedHub` once the hub has responded.
 */
export interface SavedHub {
  /** The ID of the invitation's token. Empty if the hub was joined with a token or by signing in. */
  readonly invitation: string;
  /**
   * The hub's ID, which is absent until the hub responds. While the ID is absent, a retry repeats the same join
   * request.
   */
  readonly hub_id?: string | undefined;
  readonly addresses: readonly string[];
  readonly trust: Trust;
  /** The client name, such as `ada@laptop`. Absent until the hub responds. */
  readonly client?: string | undefined;
  readonly token: string;
  /** Set if the user signed in with the company's OpenID provider. */
  readonly sign_in?: SignInState | undefined;
}

const isSavedHub = objectOf<SavedHub>({
  invitation: isString,
  hub_id: optional(isString),
  addresses: arrayOf(isString, 1),
  trust: (value): value is Trust => isString(value) && isTrust(value),
  client: optional(isString),
  token: isString,
  sign_in: optional(isSignInState),
});

/** Unknown fields are preserved, because a newer version of ctx may use the same file. */
const isHubsFile = objectOf({ format: (value: unknown) => value === 1, hubs: arrayOf(isSavedHub) });

export type JoinedHub = SavedHub & { readonly hub_id: string; readonly client: string };

export const joinedHubsPath = (env: Env): string => ctxHome(env, 'hubs.json');

const createSigner = (env: Env): Signer => new Signer(ensureUserKey(env), 'joined hubs');

/** Encrypts or decrypts a hub's secrets. */
function mapSecrets(hub: SavedHub, convert: (secret: string) => string): SavedHub {
  const { token, sign_in } = hub;
  if (sign_in?.refresh_token === undefined) return { ...hub, token: convert(token) };
  return { ...hub, token: convert(token), sign_in: { ...sign_in, refresh_token: convert(sign_in.refresh_token) } };
}

async function readSavedHubs(env: Env): Promise<readonly SavedHub[]> {
  const file = joinedHubsPath(env);
  const text = (await readRegularFile(file))?.bytes.toString('utf8');
  if (text === undefined) return [];
  try {
    const contents: unknown = JSON.parse(text);
    if (!isHubsFile(contents)) throw new TypeError('A field is missing or invalid.');
    const signer = createSigner(env);
    return contents.hubs.map((hub) => mapSecrets(hub, (secret) => signer.decrypt(secret)));
  } catch (error) {
    const reason = 'it is corrupt or was created with a different key';
    const advice = 'Remove it, ask for a new invitation, and run "ctx join" again.';
    throw new HubError('config', `${file} cannot be used: ${reason}.`, { advice, cause: error });
  }
}

/**
 * Updates the list of joined hubs under a lock. An editor and a terminal command may join hubs at the same time, and an
 * overwritten token can't be recovered because invitations are single-use.
 */
export async function updateSavedHubs(
  env: Env,
  updateHubs: (hubs: readonly SavedHub[]) => readonly SavedHub[],
): Promise<void> {
  const signer = createSigner(env);
  const file = joinedHubsPath(env);
  await withLock(`${file}.lock`, { resourceName: file }, async () => {
    const hubs = updateHubs(await readSavedHubs(env)).map((hub) => mapSecrets(hub, (secret) => signer.encrypt(secret)));
    const text = `${JSON.stringify({ format: 1, hubs }, undefined, 2)}\n`;
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true });
  });
}

const isJoined = (hub: SavedHub): hub is JoinedHub => hub.hub_id !== undefined && hub.client !== undefined;

export const readJoinedHubs = async (env: Env): Promise<readonly JoinedHub[]> =>
  (await readSavedHubs(env)).filter(isJoined);

/**
 * Returns the address at which a hub responded when it was joined, if that is known. A hub can claim any other address,
 * including that of another hub. Joining with an invitation puts the responding address first.
 */
function findProvenAddress({ invitation, addresses }: JoinedHub): string | undefined {
  return invitation !== '' || addresses.length === 1 ? addresses[0] : undefined;
}

/** Lists the hubs that a project can connect to. A hub is left out if a later one has taken its address. */
export async function readAvailableHubs(env: Env): Promise<readonly JoinedHub[]> {
  const hubs = await readJoinedHubs(env);
  return hubs.filter(({ addresses }, index) => {
    const laterHubs = hubs.slice(index + 1);
    return !laterHubs.some((laterHub) => findProvenAddress(laterHub) === addresses[0]);
  });
}

/**
 * Finds the hub at `address`. Without an address, returns the project's usual hub or the only joined hub.
 * @throws HubError `usage`
 */
export async function findJoinedHub(env: Env, address?: string, preferredAddress = ''): Promise<JoinedHub | undefined> {
  const hubs = await readAvailableHubs(env);
  const normalizedAddress = address === undefined ? undefined : parseHubAddress(address).text;
  const candidates =
    normalizedAddress === undefined ? hubs : hubs.filter(({ addresses }) => addresses.includes(normalizedAddress));
  const preferredHub = candidates.find(({ addresses }) => addresses.includes(preferredAddress));
  if (candidates.length < 2 || preferredHub !== undefined) return preferredHub ?? candidates[0];
  const addressList = candidates.map(({ addresses }) => addresses[0]).join(', ');
  throw new HubError('usage', `This machine has joined several hubs. Specify one by address: ${addressList}.`);
}
