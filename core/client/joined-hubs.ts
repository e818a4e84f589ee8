/** The hubs that this user has joined from this machine. With one of them, projects connect without another secret. */
import { HubError } from '../errors';
import { parseHubAddress } from '../hub-address';
import { isTrust } from '../token';
import { writeFileAtomic } from '../machine/files/atomic-file';
import { ctxHome, type Env, PRIVATE_FILE_MODE } from '../machine/files/platform';
import { withLock } from '../machine/files/file-lock';
import { readPlainFile } from '../machine/files/plain-file';
import { readOrMakeUserKey, Seal } from './hub-folder/sealed-file';

export interface KnownHub {
  readonly invitation: string;
  /** Absent until the hub has answered. Until then, the same request is sent again. */
  readonly hub_id?: string | undefined;
  readonly addresses: readonly string[];
  readonly trust: string;
  /** Such as `ada@laptop`; absent until the hub has answered. */
  readonly client?: string | undefined;
  readonly token: string;
}
export type JoinedHub = KnownHub & { readonly hub_id: string; readonly client: string };

export const joinedHubsPath = (env: Env): string => ctxHome(env, 'hubs.json');

const sealOf = (env: Env): Seal => new Seal(readOrMakeUserKey(env), 'joined hubs');

/** Without a schema, which would be a tenth of the work of every search. */
const isWhole = ({ invitation, hub_id = '', addresses, trust, client = '', token }: KnownHub): boolean =>
  Array.isArray(addresses) &&
  [invitation, hub_id, addresses[0], trust, client, token]
    .concat(addresses)
    .every((each) => typeof each === 'string') &&
  isTrust(trust);

async function readKnownHubs(env: Env): Promise<readonly KnownHub[]> {
  const file = joinedHubsPath(env);
  const text = (await readPlainFile(file))?.bytes.toString('utf8');
  if (text === undefined) return [];
  try {
    const { format, hubs } = JSON.parse(text) as { readonly format: unknown; readonly hubs: readonly KnownHub[] };
    if (format !== 1 || !hubs.every(isWhole)) throw new Error('It has another form.');
    const seal = sealOf(env);
    return hubs.map((hub) => ({ ...hub, token: seal.decrypt(hub.token) }));
  } catch (error) {
    const why = 'it is damaged, or belongs to another key';
    const advice = 'Remove it, ask for a new invitation, and run "ctx join" again.';
    throw new HubError('config', `${file} cannot be used: ${why}.`, { advice, cause: error });
  }
}

/** An editor and a terminal may join at the same time, and the invitation of a lost token cannot be used again. */
export async function changeKnownHubs(
  env: Env,
  change: (known: readonly KnownHub[]) => readonly KnownHub[],
): Promise<void> {
  const seal = sealOf(env);
  const file = joinedHubsPath(env);
  await withLock(`${file}.lock`, { what: file }, async () => {
    const hubs = change(await readKnownHubs(env)).map((hub) => ({ ...hub, token: seal.encrypt(hub.token) }));
    const text = `${JSON.stringify({ format: 1, hubs }, undefined, 2)}\n`;
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true });
  });
}

const isJoined = (hub: KnownHub): hub is JoinedHub => hub.hub_id !== undefined && hub.client !== undefined;

export const joinedHubs = async (env: Env): Promise<readonly JoinedHub[]> =>
  (await readKnownHubs(env)).filter(isJoined);

/** The hub at that address, the one that the project usually uses, or the only one. @throws HubError `usage` */
export async function findJoinedHub(env: Env, address?: string, usual = ''): Promise<JoinedHub | undefined> {
  const hubs = await joinedHubs(env);
  const wanted = address === undefined ? undefined : parseHubAddress(address).text;
  const found = wanted === undefined ? hubs : hubs.filter(({ addresses }) => addresses.includes(wanted));
  const same = found.find(({ addresses }) => addresses.includes(usual));
  if (found.length < 2 || same !== undefined) return same ?? found[0];
  const places = found.map(({ addresses }) => addresses[0]).join(', ');
  throw new HubError('usage', `This machine has joined several hubs. Give the address of one: ${places}.`);
}
