/**
 * Recognizes a data directory that contains an old copy of a hub that has moved, so that ctx uses the hub at its new
 * address instead.
 */

import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import type { Env } from '../../machine/files/platform';
import { readChecked } from '../../machine/files/regular-file';
import { deriveInstanceId, readHubFile } from '../../machine/local-hub/hub-file';
import { splitTrust, withTrust } from '../../model/protocol/token';
import { isMoveOf, readHubMoves, saveHubMove } from './hub-moves';

/** @returns an empty string if the file is missing, or belongs to another user */
export function readDataFile(dataDir: string, name: string): string {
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

/** @returns where the hub went, if this data directory contains an old copy of it */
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
