/**
 * Sends requests to a hub. Local requests use the control endpoint, and remote requests use a machine token or the
 * admin token.
 */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { openJoinedSession } from '../../core/client/setup/join';
import { type DepartedHub, explainDepartedHub, findDepartedHub } from '../../core/client/state/departed-hub';
import { findJoinedHub } from '../../core/client/state/joined-hubs';
import { type HubSession, withSession, openSession, type RequestBody } from '../../core/client/transport/hub-session';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { requestLocalHub, findLocalHub, createNotRunningError } from '../../core/machine/local-hub/control-client';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import { type HubResponse, parseServerMessage } from '../../core/model/protocol/responses';
import type { CommandFlags, CommandRun } from './command-helpers';

export type HubFlags<Texts extends string = never, Switches extends string = never> = CommandFlags<
  'addr' | 'tokenFile' | Texts,
  Switches
>;

export const addRemoteFlags = (command: Command): Command =>
  command
    .option('--addr <address>', 'Address of a remote hub, as host or host:port')
    .option('--token-file <file>', "File with the remote hub's admin token (- for standard input)");

/**
 * Reads the admin token. The token is never passed as an argument, because every process on the machine can see
 * arguments.
 */
export async function readToken(io: ProgramIo, { tokenFile }: HubFlags): Promise<string | undefined> {
  if (tokenFile === '-') return (await io.readStdin()).trim();
  if (tokenFile !== undefined) return readSmallFile(path.resolve(io.cwd, tokenFile)).trim();
  const envToken = io.env['CTX_ADMIN_TOKEN']?.trim();
  return envToken === '' ? undefined : envToken;
}

/**
 * Returns the hub that has moved away from this machine, if the command is meant for it. It is if `--addr` names the
 * hub's new address, or if neither `--addr` nor `--data-dir` is given.
 */
export async function findAddressedDepartedHub({
  io,
  flags,
  dataDir,
}: CommandRun<HubFlags>): Promise<DepartedHub | undefined> {
  if (flags.addr === undefined) return flags.dataDir === undefined ? findDepartedHub(io.env, dataDir) : undefined;
  const hub = await findDepartedHub(io.env, dataDir);
  return parseHubAddress(flags.addr).text === hub?.address ? hub : undefined;
}

/** Connects with the first credential that is available: a given admin token, a joined machine's, or a moved hub's. */
export async function openRemoteSession(
  run: CommandRun<HubFlags>,
  { acceptsOldHub = false } = {},
): Promise<HubSession> {
  const { io, flags, dataDir } = run;
  const { addr } = flags;
  const options = { signal: io.signal, acceptsOldHub };
  const token = addr === undefined ? undefined : await readToken(io, flags);
  if (addr !== undefined && token !== undefined) return openSession({ address: addr, token, ...options });
  const departedHub = await findAddressedDepartedHub(run);
  const joinedHub = await findJoinedHub(io.env, addr ?? departedHub?.address);
  if (joinedHub !== undefined) return openJoinedSession(joinedHub, io, options);
  if (departedHub !== undefined) {
    const { address, adminToken } = departedHub;
    return openSession({ address, token: adminToken, ...options }).catch(explainDepartedHub(departedHub));
  }
  if (addr === undefined) throw createNotRunningError(dataDir);
  throw new HubError(
    'usage',
    `This machine has not joined the hub at ${addr}. Pass the admin token with --token-file <file>, or set CTX_ADMIN_TOKEN.`,
  );
}

/** Sends a request to the local hub if one is running, or else to the hub that this machine has joined. */
export async function requestHub<K extends HubResponse['kind']>(
  run: CommandRun<HubFlags>,
  body: RequestBody,
  kind: K,
  timeoutMs?: number,
): Promise<Extract<HubResponse, { kind: K }>> {
  const { flags, dataDir } = run;
  const isLocal = flags.addr === undefined && (await findAddressedDepartedHub(run)) === undefined;
  if (isLocal && (await findLocalHub(dataDir)).kind !== 'stopped') {
    const { kind: action, ...parameters } = body;
    const response = await requestLocalHub(dataDir, action, parameters, timeoutMs);
    return parseServerMessage({ ...(response as object), kind, request: 0 }) as Extract<HubResponse, { kind: K }>;
  }

  if (flags.addr === undefined && flags.dataDir !== undefined) throw createNotRunningError(dataDir);
  return withSession(openRemoteSession(run), (session) => session.request(body, kind));
}
