/** Asks a hub by local control on its own machine, and from others with the token of a machine or the admin token. */
import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { type HubSession, inSession, openSession, type RequestBody } from '../../core/client/transport/hub-session';
import { openJoined } from '../../core/client/setup/join';
import { findJoinedHub } from '../../core/client/state/joined-hubs';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { askLocalHub, findLocalHub, notRunning } from '../../core/machine/local-hub/control-client';
import type { ProgramIo } from '../../core/base/program-io';
import { type Answer, parseServerMessage } from '../../core/protocol/responses';
import type { Flags, Run } from './command-helpers';

export type HubFlags<Texts extends string = never, Switches extends string = never> = Flags<
  'addr' | 'tokenFile' | Texts,
  Switches
>;

export const withRemoteFlags = (command: Command): Command =>
  command
    .option('--addr <address>', 'address of another hub: host or host:port')
    .option('--token-file <file>', 'copy of the admin.token of that hub; - = standard input');

/** Never from an argument, which every process of the machine can see. */
export async function tokenFrom(io: ProgramIo, { tokenFile }: HubFlags): Promise<string | undefined> {
  if (tokenFile === '-') return (await io.readStdin()).trim();
  if (tokenFile !== undefined) return readSmallFile(path.resolve(io.cwd, tokenFile)).trim();
  const fromEnv = io.env['CTX_ADMIN_TOKEN']?.trim();
  return fromEnv === '' ? undefined : fromEnv;
}

async function openRemote({ io, flags, dataDir }: Run<HubFlags>): Promise<HubSession> {
  const { addr } = flags;
  const token = addr === undefined ? undefined : await tokenFrom(io, flags);
  if (addr !== undefined && token !== undefined) return openSession({ address: addr, token, signal: io.signal });
  const joined = await findJoinedHub(io.env, addr);
  if (joined !== undefined) return openJoined(joined, io);
  if (addr === undefined) throw notRunning(dataDir);
  throw new HubError(
    'usage',
    `This machine has not joined the hub at ${addr}. Give the admin token with --token-file <file>, or set CTX_ADMIN_TOKEN.`,
  );
}

/** Asks the hub of this machine if there is one; otherwise the hub that this machine has joined. */
export async function askHub<K extends Answer['kind']>(
  run: Run<HubFlags>,
  body: RequestBody,
  kind: K,
  timeoutMs?: number,
): Promise<Extract<Answer, { kind: K }>> {
  const { flags, dataDir } = run;
  if (flags.addr === undefined && (await findLocalHub(dataDir)).kind !== 'stopped') {
    const { kind: action, ...parameters } = body;
    const answer = await askLocalHub(dataDir, action, parameters, timeoutMs);
    return parseServerMessage({ ...(answer as object), kind, request: 0 }) as Extract<Answer, { kind: K }>;
  }
  if (flags.addr === undefined && flags.dataDir !== undefined) throw notRunning(dataDir);
  return inSession(openRemote(run), (session) => session.ask(body, kind));
}
