/** A private hub accepts connections only from this machine. Explains who that locks out, and how to open the hub. */

import { shellCommand } from '../../base/shell-quote';
import { isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import { type Env } from '../files/platform';
import type { HubFile } from './hub-file';
import {
  flagToEnvName,
  type SavedStart,
  toArguments,
  findMissingFlags,
  readSavedStart,
  ONE_TIME_FLAGS,
} from './saved-start';
import { hasTeammates, readMembers } from './teammates';

export const LOCKOUT_ALERT = 'loopback_only';

const isLoopbackAddress = (address: string): boolean => isLoopbackHost(parseHubAddress(address).host);

export const isPrivateHub = (file: HubFile): boolean => file.only_here ?? isLoopbackAddress(file.address);

/** Whether others rely on the hub, and therefore on its address. */
export async function isTeamHub(dataDir: string): Promise<boolean> {
  const { options = {}, not_saved = [] } = (await readSavedStart(dataDir)) ?? {};
  // A cluster needs each node at its address, and a database keeps the members where the editor can't see them.
  const isOneOfSeveral = ['--engine', '--cluster-secret-file'].some(
    (flag) => flag in options || not_saved.includes(flag),
  );
  return isOneOfSeveral || hasTeammates(await readMembers(dataDir));
}

/**
 * Whether a hub that the editor or `ctx init` starts may use `CTX_HUB_HOST`. Both promise a private hub, and the variable
 * may be meant for another one.
 */
export const mayInheritHost = async (dataDir: string): Promise<boolean> =>
  (await readSavedStart(dataDir))?.not_saved.includes('--host') === true && (await isTeamHub(dataDir));

const buildStartArguments = (dataDir: string, port: number, options: SavedStart['options']): readonly string[] => [
  'hub',
  'start',
  '--daemon',
  ...toArguments({ ...options, '--port': String(port), '--data-dir': dataDir }),
];

function buildOpenArguments(dataDir: string, port: number, saved: SavedStart): readonly string[] {
  const { '--host': host, ...options } = saved.options;
  const openHost = typeof host === 'string' && !isLoopbackHost(host) ? host : '0.0.0.0';
  return buildStartArguments(dataDir, port, { '--host': openHost, ...options });
}

/** How to restart a private hub on the network, as arguments of `ctx`. */
export interface OpeningPlan {
  /** What opening means, for the owner to agree to. */
  readonly explanation: string;
  readonly port: number;
  readonly openArguments: readonly string[];
  /** Brings the hub back if it can't be opened. */
  readonly privateArguments: readonly string[];
}

/** @returns undefined if ctx doesn't know all of the hub's options, so a restart could fail */
export async function planOpening(dataDir: string, { port }: HubFile, env: Env): Promise<OpeningPlan | undefined> {
  const saved = await readSavedStart(dataDir);
  if (saved === undefined || findMissingFlags(saved, env).length > 0) return undefined;
  // A cluster's nodes know each other by their addresses.
  if ([...Object.keys(saved.options), ...saved.not_saved].includes('--cluster-secret-file')) return undefined;

  return {
    explanation:
      `Opening the hub lets other machines on your network connect to port ${port}, even after a restart. Connections ` +
      `are encrypted, and only users you let in can read entries, including those already shared.`,
    port,
    openArguments: buildOpenArguments(dataDir, port, saved),
    privateArguments: buildStartArguments(dataDir, port, { ...saved.options, '--host': '127.0.0.1' }),
  };
}

/** @param saved undefined if the hub runs in the foreground, or its options are unknown */
export function formatOpenAdvice(dataDir: string, port: number, saved: SavedStart | undefined): string {
  if (saved === undefined) return 'Restart the hub with its current options and --host 0.0.0.0.';
  const variables = saved.not_saved.filter((flag) => !['--host', '--port', ...ONE_TIME_FLAGS].includes(flag));
  const condition = variables.length === 0 ? '' : ` with ${variables.map(flagToEnvName).join(', ')} set`;
  return (
    `To open it to your network, run "${shellCommand`ctx hub stop --data-dir ${dataDir}`}", ` +
    `then${condition}: ${shellCommand`ctx ${buildOpenArguments(dataDir, port, saved)}`}`
  );
}

const MAX_NAMES = 3;

/** A "lockout" is a hub that listens only on this machine, although it has users on others. */
export function describeLockout(users: readonly string[]): string {
  const names = users.length > MAX_NAMES ? [...users.slice(0, MAX_NAMES), `${users.length - MAX_NAMES} more`] : users;
  return `This hub listens only on this machine, so ${new Intl.ListFormat('en-US').format(names)} can't reach it.`;
}
