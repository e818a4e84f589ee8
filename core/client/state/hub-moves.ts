/**
 * Remembers where a hub went after `ctx join <new-address>`. A move is applied whenever a connection is read, so it also
 * reaches projects that were on an unmounted disk at the time.
 */
import path from 'node:path';
import * as z from 'zod';
import { HubError, onHubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readChecked, readRegularFile } from '../../machine/files/regular-file';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import { deriveInstanceId, readHubFile } from '../../machine/local-hub/hub-file';
import type { PublicAddress } from '../../protocol/public-address';
import { CERTIFICATE_AUTHORITY, isTrust, splitTrust, type Trust, withTrust } from '../../protocol/token';

const moveSchema = z.looseObject({
  /** Changes with each move. */
  id: z.string(),
  hub_id: z.string(),
  addresses: z.array(z.string()).min(1).readonly(),
  trust: z.string().refine(isTrust),
  /** Every name that the hub is known to have had. See {@link listHubNames}. */
  names: z.array(z.string()).readonly(),
  /** The process that responded at the new address. */
  instance: z.string().optional(),
  /** Set if that process is on this machine: its data directory. */
  data_dir: z.string().optional(),
});
const fileSchema = z.object({ format: z.literal(1), moves: z.array(moveSchema) });

export type HubMove = Readonly<z.infer<typeof moveSchema>>;

/** Marks a connection that was saved after a move, and therefore must not be redirected by it. */
export interface MoveStamp {
  readonly id: string;
  readonly is_local: boolean;
}

interface Route {
  readonly hub_id: string;
  readonly trust: Trust;
  readonly hub_addr: string;
  readonly peers?: readonly string[] | undefined;
  readonly move?: MoveStamp | undefined;
}

/** Returns what identifies a hub besides its ID, which anyone can copy: its key, or else its certified addresses. */
export const listHubNames = ({ trust, addresses }: PublicAddress): readonly string[] =>
  trust === CERTIFICATE_AUTHORITY ? addresses : [trust];

const getMovesPath = (env: Env): string => ctxHome(env, 'moves.json');

export async function readHubMoves(env: Env): Promise<readonly HubMove[]> {
  const file = getMovesPath(env);
  const text = (await readRegularFile(file))?.bytes.toString('utf8');
  const moves = text === undefined ? [] : fileSchema.safeParse(tryParseJson(text)).data?.moves;
  if (moves !== undefined) return moves;
  const advice = 'Remove it, and run "ctx join <address>" again.';
  throw new HubError('config', `${file} cannot be used: it is corrupt.`, { advice });
}

export const isMoveOf = (move: HubMove, hubId: string, names: readonly string[]): boolean =>
  move.hub_id === hubId && names.some((name) => move.names.includes(name));

/** Saves a move in place of the hub's previous one. */
export async function saveHubMove(env: Env, move: HubMove): Promise<void> {
  const file = getMovesPath(env);
  await withLock(`${file}.lock`, { resourceName: file }, async () => {
    const otherMoves = (await readHubMoves(env)).filter((other) => !isMoveOf(other, move.hub_id, move.names));
    const text = `${JSON.stringify({ format: 1, moves: [...otherMoves, move] }, undefined, 2)}\n`;
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true });
  });
}

async function findMove(env: Env, { hub_id, trust, hub_addr }: Route): Promise<HubMove | undefined> {
  const names = listHubNames({ trust, addresses: [hub_addr] });
  return (await readHubMoves(env)).find((move) => isMoveOf(move, hub_id, names));
}

const toStamp = ({ id, data_dir }: HubMove): MoveStamp => ({ id, is_local: data_dir !== undefined });

/** Redirects a stored connection to its hub's new address, unless it was saved after the move. */
export async function applyMove<T extends Route>(env: Env, route: T): Promise<T> {
  const move = await findMove(env, route);
  if (move === undefined) return route;
  if (move.id === route.move?.id) return { ...route, move: toStamp(move) };
  const [hub_addr = '', ...peers] = move.addresses;
  return { ...route, hub_addr, peers, trust: move.trust, move: toStamp(move) };
}

/** Returns the stamp for a connection that is about to be saved. */
export async function getMoveStamp(env: Env, route: Route): Promise<MoveStamp | undefined> {
  const move = await findMove(env, route);
  return move && toStamp(move);
}

function readDataFile(dataDir: string, name: string): string {
  const file = path.join(dataDir, name);
  try {
    return readChecked(file).bytes.toString('utf8').trim();
  } catch (error) {
    // Without access, this user isn't the directory's owner.
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes(getErrno(error) ?? '')) return '';
    throw toFileError(error, 'read', file);
  }
}

/** A hub that used to run in one of this machine's data directories. */
export interface DepartedHub {
  readonly address: string;
  readonly peers: readonly string[];
  /** The old directory's admin token, with the new address's trust value. It works if the directory was copied. */
  readonly adminToken: string;
  readonly notice: string;
}

/** @returns where the hub went, if this data directory holds an old copy of it */
export async function findDepartedHub(env: Env, dataDir: string): Promise<DepartedHub | undefined> {
  const moves = await readHubMoves(env);
  if (moves.length === 0) return undefined;
  const { token, trust = '' } = splitTrust(readDataFile(dataDir, 'admin.token'));
  const move = moves.find((candidate) => isMoveOf(candidate, readDataFile(dataDir, 'hub.id'), [trust]));
  if (move === undefined || move.data_dir === path.resolve(dataDir)) return undefined;
  const nonce = readHubFile(dataDir)?.nonce;
  if (nonce !== undefined && deriveInstanceId(nonce) === move.instance) {
    // The user joined this very hub, in a directory that `ctx join` didn't know. A restart would change the instance.
    await saveHubMove(env, { ...move, data_dir: path.resolve(dataDir) });
    return undefined;
  }
  const [address = '', ...peers] = move.addresses;
  const notice = `${dataDir} is an old copy of the hub, which has moved to ${address}.`;
  return { address, peers, adminToken: withTrust(token, move.trust), notice };
}

/** Returns a `catch` handler for requests with the old admin token. The usual advice is about the old copy. */
export const explainDepartedHub = ({ address }: DepartedHub) =>
  onHubError((cause): never => {
    if (cause.step === 'tcp') {
      const advice = 'Check that the hub is running there. If it has moved again, run "ctx join <new-address>".';
      throw new HubError(cause.code, cause.problem, { cause, step: 'tcp', advice });
    }
    if (cause.code !== 'unauthenticated') throw cause;
    // A hub that was restored from a backup has a new admin token.
    const problem = `The hub has moved to ${address}, and doesn't accept this machine's old admin token.`;
    const advice = `On the hub's machine, run "ctx hub invite <your name> --role operator". Then run "ctx join <invitation>" here.`;
    throw new HubError('unauthenticated', problem, { cause, step: 'auth', advice });
  });
