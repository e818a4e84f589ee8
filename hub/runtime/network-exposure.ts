/**
 * Decides whether a starting hub listens on the network, and saves its options for the next start. It also raises an
 * alert for a "lockout": a hub that listens only on this machine, although it has users on others.
 */

import { getErrorMessage } from '../../core/base/errors';
import { describeLockout, formatOpenAdvice, LOCKOUT_ALERT } from '../../core/machine/local-hub/private-hub';
import { type SavedStart, writeSavedStart } from '../../core/machine/local-hub/saved-start';
import { hasTeammates, loadRemoteUsers } from '../../core/machine/local-hub/teammates';
import { isLoopbackHost } from '../../core/model/protocol/hub-address';
import type { BackgroundStart } from '../config/background-start';
import { nodeDisk } from '../data-dir/disk';
import { writeProtectionsFile } from '../data-dir/protections-file';
import type { AlertCause } from '../monitoring/alerts';
import { isLoopbackOnly } from '../network/advertised-addresses';
import type { RunningHubDeps } from './running-hub';

/** What the next start needs to know about this one. */
export interface StartRecords {
  /** Undefined for a hub in the foreground. */
  readonly background: BackgroundStart | undefined;
  readonly protections: SavedStart;
}

export interface ExposureOptions extends StartRecords {
  /** Tells the user who started the hub. */
  readonly onNotice: (message: string) => void;
}

/**
 * Chooses the address to listen on. A remembered network address is dropped if the hub has no teammates. Otherwise, a
 * hub that was opened once to try it would be open on every network that its laptop joins.
 */
export function chooseHost(
  { config, openedEngine }: RunningHubDeps,
  { background, onNotice }: ExposureOptions,
): string {
  const isNeeded = config.cluster !== undefined || hasTeammates(openedEngine.engine.clients.table);
  if (background?.isHostReused !== true || isNeeded || isLoopbackHost(config.host)) return config.host;
  onNotice(`listening only on this machine instead of on ${config.host}, because no one is invited or has joined.`);
  return '127.0.0.1';
}

/** Whether no other machine can reach the hub, directly or through a proxy or tunnel. */
export function isOnlyHere({ config, openedEngine }: RunningHubDeps, host: string): boolean {
  if (!isLoopbackHost(host)) return false;
  // Only a proxy on this machine can connect to loopback.
  const { proxies } = config.guard;
  if (config.behindProxy) return !proxies.check('127.0.0.1', 'ipv4') && !proxies.check('::1', 'ipv6');
  // If `chooseHost` fell back to loopback, the advertised addresses lead nowhere. If the owner chose loopback, any
  // other address belongs to a tunnel.
  if (host !== config.host) return true;
  return config.publicAddresses === undefined && isLoopbackOnly(openedEngine.engine.addresses());
}

/** Saves this start's protections, and the options of a background start, which it returns. */
export async function saveStartOptions(
  { config, version }: RunningHubDeps,
  port: number,
  { background, protections, onNotice }: ExposureOptions,
): Promise<SavedStart | undefined> {
  let saved = background?.saved;
  // Save the actual port, because that is what clients remember after `--port 0`.
  if (saved !== undefined && !saved.not_saved.includes('--port'))
    saved = { ...saved, options: { ...saved.options, '--port': String(port) } };
  try {
    await writeProtectionsFile(nodeDisk, config.dataDir, { ...protections, isCopy: false });
    await writeSavedStart(config.dataDir, version, saved);
    return saved;
  } catch (error) {
    // A hub on a full disk can still serve reads.
    onNotice(`warning: the next start won't remember these options. ${getErrorMessage(error)}`);
    return undefined;
  }
}

/** Raises an alert on a private hub for as long as it has users on other machines. */
export async function watchLockout(
  { config, openedEngine: { engine }, alerts }: RunningHubDeps,
  port: number,
  saved: SavedStart | undefined,
  { onNotice }: ExposureOptions,
): Promise<void> {
  const listRemoteUsers = await loadRemoteUsers(config.dataDir);
  const check = (): AlertCause | undefined => {
    const users = listRemoteUsers(engine.clients.table);
    const next = formatOpenAdvice(config.dataDir, port, saved);
    const cause =
      users.length === 0 ? undefined : ({ name: LOCKOUT_ALERT, what: describeLockout(users), next } as const);
    alerts.report('address', cause);
    return cause;
  };
  const cause = check();
  if (cause === undefined) return;
  engine.onClients(check);
  onNotice(`warning: ${cause.what} ${cause.next ?? ''}`);
}
