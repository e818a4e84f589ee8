/**
 * Remembers where a hub went after `ctx join <new-address>`. A move is applied whenever a connection is read, so it
 * also reaches projects that were on an unmounted disk at the time.
 */

import { HubError } from '../../base/errors';
import { arrayOf, isString, objectOf, optional } from '../../base/shape';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import type { PublicAddress } from '../../model/protocol/public-address';
import { CERTIFICATE_AUTHORITY, isTrust, type Trust } from '../../model/protocol/token';

export interface HubMove {
  /** Changes with each move. */
  readonly id: string;
  readonly hub_id: string;
  readonly addresses: readonly string[];
  readonly trust: Trust;
  /** Every name that the hub is known to have had. See {@link listHubNames}. */
  readonly names: readonly string[];
  /** The process that responded at the new address. */
  readonly instance?: string | undefined;
  /** Set if that process is on this machine: its data directory. */
  readonly data_dir?: string | undefined;
}

const isHubMove = objectOf<HubMove>({
  id: isString,
  hub_id: isString,
  addresses: arrayOf(isString, 1),
  trust: (value): value is Trust => isString(value) && isTrust(value),
  names: arrayOf(isString),
  instance: optional(isString),
  data_dir: optional(isString),
});
const isMovesFile = objectOf({ format: (value: unknown) => value === 1, moves: arrayOf(isHubMove) });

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
  if (text === undefined) return [];
  const contents = tryParseJson(text);
  if (isMovesFile(contents)) return contents.moves;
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
