/** `ctx hub status`: shows the status of a local or remote hub. */
import fs from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import { parseHubAddress } from '../../core/protocol/hub-address';
import { REQUEST_TIMEOUT_MS } from '../../core/base/limits';
import { readConnection } from '../../core/client/state/connection-file';
import { describeSocketError } from '../../core/client/transport/connect';
import { type HubSession, withSession } from '../../core/client/transport/hub-session';
import { openJoinedSession } from '../../core/client/setup/join';
import { findJoinedHub } from '../../core/client/state/joined-hubs';
import { openProjectSession } from '../../core/client/transport/address-failover';
import { findProject } from '../../core/client/project/project-directory';
import { userHome } from '../../core/machine/files/platform';
import {
  findLocalHub,
  sendHttpRequest,
  createNotRespondingError,
  createNotRunningError,
  parseHealth,
  sendStatusRequest,
} from '../../core/machine/local-hub/control-client';
import type { ProgramIo } from '../../core/base/program-io';
import { CERTIFICATE_AUTHORITY, splitTrust } from '../../core/protocol/token';
import { parseStatus, type StatusInfo } from '../../core/protocol/responses';
import type { PeerRow } from '../cluster/member-status';
import { type HubFlags, readToken, addRemoteFlags } from './hub-request';
import { addHubCommand, type HubCommandContext, type CommandRun } from './command-helpers';
import { requestPeers, formatPeerTable } from './peer';

type StatusRun = CommandRun<HubFlags<never, 'exitCode' | 'watch'>>;

/** Exit codes for `--exit-code`. `waiting` means that the node hasn't joined a cluster yet. */
const EXIT = { healthy: 0, degraded: 1, waiting: 1, stopped: 3 } as const;

interface Report {
  readonly state: keyof typeof EXIT;
  /** The hub's data directory or address. */
  readonly where: string;
  readonly status?: StatusInfo | undefined;
  readonly peers?: readonly PeerRow[] | undefined;
  readonly error?: HubError;
  readonly waiting?: string | undefined;
}

const stateOf = (isDegraded: boolean): 'degraded' | 'healthy' => (isDegraded ? 'degraded' : 'healthy');

/**
 * Reports the status of the current project's hub, falling back to the hub that this machine has joined. Used when
 * there is no local hub.
 */
async function projectsReport(io: ProgramIo): Promise<Report | undefined> {
  const paths = findProject(io.cwd, userHome(io.env));
  const connection = paths === undefined ? undefined : await readConnection(paths, io.env);
  if (paths !== undefined && connection !== undefined) {
    const project = { paths, env: io.env };
    return askedIn(connection.hub_addr, openProjectSession(project, connection, REQUEST_TIMEOUT_MS, io.signal));
  }
  const joined = await findJoinedHub(io.env);
  return joined && askedIn(joined.addresses[0] ?? '', openJoinedSession(joined, io));
}

const askedIn = (where: string, opening: Promise<HubSession>): Promise<Report> =>
  withSession(opening, async (session): Promise<Report> => {
    const status = await session.status();
    return { state: stateOf(status.problems.length > 0), where: session.address, status };
  }).catch(onHubError((error) => ({ state: 'stopped', where, error })));

async function localReport({ io, flags, dataDir }: StatusRun): Promise<Report> {
  const hub = await findLocalHub(dataDir);
  const where = dataDir;
  switch (hub.kind) {
    case 'stopped': {
      const elsewhere = flags.dataDir === undefined && !fs.existsSync(dataDir) ? await projectsReport(io) : undefined;
      return elsewhere ?? { state: 'stopped', where, error: createNotRunningError(dataDir) };
    }
    case 'silent':
      return { state: 'stopped', where, error: createNotRespondingError(dataDir, hub.file) };
    case 'waiting':
      return { state: 'waiting', where, waiting: hub.why };
    case 'running': {
      const status = parseStatus((await sendStatusRequest(hub.file)).body);
      const peers = status.engine === 'raft' ? await requestPeers(dataDir) : undefined;
      const isWhole = peers?.every(({ reachable, why }) => reachable && why === undefined) ?? true;
      return { state: stateOf(status.problems.length > 0 || !isWhole), where: status.address, status, peers };
    }
  }
}

async function remoteReport(address: string, { io, flags }: StatusRun): Promise<Report> {
  const where = parseHubAddress(address).text;
  const given = await readToken(io, flags);
  const { token, trust = CERTIFICATE_AUTHORITY } = splitTrust(given ?? '');
  // Without a token the request contains no secrets, so the hub's identity doesn't need to be verified.
  const options = { timeoutMs: REQUEST_TIMEOUT_MS, trust: given === undefined ? undefined : trust };
  const stopped = (message: string, cause?: unknown): Report => ({
    state: 'stopped',
    where,
    error: new HubError('unreachable', message, { cause }),
  });
  let answer;
  try {
    answer = await sendHttpRequest(where, '/healthz', options);
  } catch (error) {
    if (error instanceof HubError) return { state: 'stopped', where, error };
    const why = `${describeSocketError(error)}. Check the address, the firewall, and that the hub is running.`;
    return stopped(`No hub is responding at ${where}: ${why}`, error);
  }
  const health = parseHealth(answer.body);
  if (health === undefined) return stopped(`The server at ${where} is not a ctx hub (HTTP ${answer.status}).`);
  if (!health.ok) return { state: 'waiting', where, waiting: 'It is not ready yet' };
  const state = stateOf(health.degraded);
  if (given === undefined) return { state, where };
  const detailed = await sendHttpRequest(where, '/v1/status', { ...options, token });
  if (detailed.status === 401) throw new HubError('unauthenticated', `The hub at ${where} rejected the token.`);
  return { state, where, status: parseStatus(detailed.body) };
}

function asText({ status, waiting, where, state, peers }: Report): string {
  if (waiting !== undefined) return `Hub at ${where}: not part of a cluster yet. ${waiting}\n`;
  if (status === undefined) {
    return `Hub at ${where}: ${state === 'stopped' ? 'not running' : `${state} (use --token-file for details)`}\n`;
  }
  const { engine, role, database, data_dir, problems, troubles } = status;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['Hub', `${status.address}  ${state}`],
    ['Hub ID', status.hub],
    ['Version', `${status.version}, engine ${engine}${engine === 'raft' ? `, ${role}` : ''}`],
    ['Database', database],
    ['Sequence', String(status.head.sequence)],
    ['Sessions', `${status.sessions} (${status.listeners} listening)`],
    ['Clients', `${status.clients} registered`],
    ['Data', data_dir],
    ['Process', `${status.pid}, since ${status.started_at}`],
    ...(troubles?.map(({ what, next, since }) => `${what} ${next} (since ${since})`) ?? problems).map(
      (problem) => ['Problem', problem] as const,
    ),
  ];
  const lines = rows.map(([name, value]) => (value === undefined ? '' : `${`${name}:`.padEnd(10)} ${value}\n`));
  return lines.join('') + (peers === undefined ? '' : `\n${formatPeerTable(peers)}`);
}

async function statusOnce(run: StatusRun): Promise<void> {
  const { io, flags, exit } = run;
  const report = flags.addr === undefined ? await localReport(run) : await remoteReport(flags.addr, run);
  const { state, where, status, peers, waiting, error } = report;
  // With --exit-code, an unreachable hub is a result to report, not an error.
  if (error !== undefined && flags.exitCode !== true) throw error;
  if (error !== undefined) io.stderr(`ctx: ${error.message}\n`);
  run.answer('hub_status', { state, address: status?.address ?? where, status, peers, waiting }, asText(report));
  if (flags.exitCode === true) exit.code = EXIT[state];
}

const WATCH_MS = 2_000;

async function status(run: StatusRun): Promise<void> {
  if (run.flags.watch !== true) return statusOnce(run);
  const { signal } = run.io;
  while (!signal.aborted) {
    await statusOnce(run);
    // An interrupt rejects the promise and ends the loop.
    await delay(WATCH_MS, undefined, { signal }).catch(() => undefined);
  }
}

const HELP = `
Checks the local hub, or the current project's hub if there is no local one. A
remote hub reports its basic health without a token.

Exit codes with --exit-code:
  0  Healthy
  1  Degraded, or not part of a cluster yet
  3  Not running

Examples:
  $ ctx hub status
  $ ctx hub status --addr hub.example.org:9900
  $ ctx hub status --exit-code > /dev/null
`;

export function addHubStatusCommand(hub: Command, context: HubCommandContext): void {
  addRemoteFlags(addHubCommand(hub, context, 'status', "Show the hub's status and health", HELP, status))
    .option('--exit-code', "Report the hub's health in the exit code")
    .option('--watch', 'Refresh the status every 2 seconds until interrupted');
}
