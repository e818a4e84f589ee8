/** `ctx hub status`: shows the status of a local or remote hub. */

import fs from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../core/base/limits';
import type { ProgramIo } from '../../core/base/program-io';
import { tryParseJson } from '../../core/base/try-parse-json';
import { findProject } from '../../core/client/project/project-directory';
import { openJoinedSession } from '../../core/client/setup/join';
import { readConnection } from '../../core/client/state/connection-file';
import { findJoinedHub } from '../../core/client/state/joined-hubs';
import { openProjectSession } from '../../core/client/transport/address-failover';
import { type HubSession, withSession } from '../../core/client/transport/hub-session';
import { userHome } from '../../core/machine/files/platform';
import {
  findLocalHub,
  sendHttpRequest,
  createNotRespondingError,
  createNotRunningError,
  parseHealth,
  requestLocalHub,
  readLocalStatus,
} from '../../core/machine/local-hub/control-client';
import { findLastExit, formatLastExit, type LastExit, readLastExit } from '../../core/machine/local-hub/last-exit';
import { describeSocketError } from '../../core/machine/outgoing-connection';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { describeHiddenUpdate } from '../../core/model/protocol/hide-messages';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import { parseStatus, type StatusInfo } from '../../core/model/protocol/responses';
import { CERTIFICATE_AUTHORITY, splitTrust } from '../../core/model/protocol/token';
import type { PeerRow } from '../cluster/member-status';
import type { MirrorList } from '../mirror/organization/organization-actions';
import { addHubCommand, type HubCommandContext, type CommandRun } from './command-helpers';
import { findAddressedDepartedHub, type HubFlags, openRemoteSession, readToken, addRemoteFlags } from './hub-request';
import { summarizeMirrors } from './mirror-text';
import { describeSemanticStatus } from './model-progress';
import { requestPeers, formatPeerTable } from './peer';

type StatusRun = CommandRun<HubFlags<never, 'exitCode' | 'watch' | 'dismiss'>>;

/** Exit codes for `--exit-code`. `waiting` means that the node hasn't joined a cluster yet. */
const EXIT_CODES = { healthy: 0, degraded: 1, waiting: 1, stopped: 3 } as const;

interface Report {
  readonly state: keyof typeof EXIT_CODES;
  /** The hub's data directory or address. */
  readonly location: string;
  readonly status?: StatusInfo | undefined;
  readonly peers?: readonly PeerRow[] | undefined;
  /** The mirrors in detail, including what they hold back. Only a report from the hub's own machine has them. */
  readonly mirrors?: MirrorList | undefined;
  readonly error?: HubError;
  readonly lastExit?: LastExit | undefined;
  /** Whether the hub's process is alive, although it can't be reached. */
  readonly isAlive?: boolean;
  readonly waitReason?: string | undefined;
  /** Why the hub gave no details although it was sent a token. */
  readonly refusal?: string;
}

/** An operator checks the old hub's status before an upgrade. */
const ANY_HUB = { acceptsOldHub: true };

const MAX_REFUSAL_LENGTH = 500;
const refusalSchema = z.object({ error: z.object({ message: z.string() }) });

const toHealthState = (isDegraded: boolean): 'degraded' | 'healthy' => (isDegraded ? 'degraded' : 'healthy');

/**
 * Reports the status of the current project's hub, falling back to the hub that this machine has joined. Used when
 * there is no local hub.
 */
async function getProjectHubReport(io: ProgramIo): Promise<Report | undefined> {
  const paths = findProject(io.cwd, userHome(io.env));
  const connection = paths === undefined ? undefined : await readConnection(paths, io.env);
  if (paths !== undefined && connection !== undefined) {
    const project = { paths, env: io.env, ...ANY_HUB };
    return requestReport(connection.hub_addr, openProjectSession(project, connection, REQUEST_TIMEOUT_MS, io.signal));
  }
  const joinedHub = await findJoinedHub(io.env);
  return joinedHub && requestReport(joinedHub.addresses[0] ?? '', openJoinedSession(joinedHub, io, ANY_HUB));
}

const requestReport = (location: string, sessionPromise: Promise<HubSession>): Promise<Report> =>
  withSession(sessionPromise, async (session): Promise<Report> => {
    const status = await session.status();
    return { state: toHealthState(status.problems.length > 0), location: session.address, status };
  }).catch(onHubError((error) => ({ state: 'stopped', location, error })));

/**
 * Requests the mirrors' details, or returns undefined if that fails. The status then still names the mirrors, and `ctx
 * hub mirror` says what is wrong.
 */
const requestMirrors = (dataDir: string): Promise<Report['mirrors']> =>
  requestLocalHub(dataDir, 'mirror_list').then(
    (response) => response as MirrorList,
    onHubError(() => undefined),
  );

async function getLocalReport(run: StatusRun): Promise<Report> {
  const { io, flags, dataDir } = run;
  const departedHub = await findAddressedDepartedHub(run);
  if (departedHub !== undefined)
    return (await getProjectHubReport(io)) ?? requestReport(departedHub.address, openRemoteSession(run, ANY_HUB));

  const hub = await findLocalHub(dataDir);
  const location = dataDir;
  switch (hub.kind) {
    case 'stopped': {
      const projectHubReport =
        flags.dataDir === undefined && !fs.existsSync(dataDir) ? await getProjectHubReport(io) : undefined;
      return (
        projectHubReport ?? {
          state: 'stopped',
          location,
          error: createNotRunningError(dataDir),
          lastExit: findLastExit(dataDir),
        }
      );
    }
    case 'silent':
      return { state: 'stopped', location, error: createNotRespondingError(dataDir, hub), isAlive: true };
    case 'waiting':
      return { state: 'waiting', location, waitReason: hub.why };
    case 'running': {
      const requestStatus = (): Promise<StatusInfo> => readLocalStatus(hub.file);
      const firstStatus = await requestStatus();
      const peers = firstStatus.engine === 'raft' ? await requestPeers(dataDir) : undefined;
      // Listing the peers has updated the alerts about them, so request the status again.
      const status = peers === undefined ? firstStatus : await requestStatus();

      const state = toHealthState(status.problems.length > 0);
      const mirrors = status.mirrors && (await requestMirrors(dataDir));
      return { state, location: status.address, status, peers, mirrors, lastExit: readLastExit(dataDir) };
    }
  }
}

async function getRemoteReport(address: string, { io, flags }: StatusRun): Promise<Report> {
  const location = parseHubAddress(address).text;
  const tokenText = await readToken(io, flags);
  const { token, trust = CERTIFICATE_AUTHORITY } = splitTrust(tokenText ?? '');
  // Without a token the request contains no secrets, so the hub's identity doesn't need to be verified.
  const options = { timeoutMs: REQUEST_TIMEOUT_MS, trust: tokenText === undefined ? undefined : trust };
  const createStoppedReport = (message: string, cause?: unknown): Report => ({
    state: 'stopped',
    location,
    error: new HubError('unreachable', message, { cause }),
  });

  let healthResponse;
  try {
    healthResponse = await sendHttpRequest(location, '/healthz', options);
  } catch (error) {
    if (error instanceof HubError) return { state: 'stopped', location, error };
    const reason = `${describeSocketError(error)}. Check the address, the firewall, and that the hub is running.`;
    return createStoppedReport(`No hub is responding at ${location}: ${reason}`, error);
  }

  const health = parseHealth(healthResponse.body);
  if (health === undefined)
    return createStoppedReport(`The server at ${location} is not a ctx hub (HTTP ${healthResponse.status}).`);
  if (!health.ok) return { state: 'waiting', location, waitReason: 'It is not ready yet' };
  const state = toHealthState(health.degraded);
  if (tokenText === undefined) return { state, location };

  const statusResponse = await sendHttpRequest(location, '/v1/status', { ...options, token });
  if (statusResponse.status === 401)
    throw new HubError('unauthenticated', `The hub at ${location} rejected the token.`);
  // A node that has been behind for too long accepts only the admin token.
  if (statusResponse.status === 503) {
    const refusal = refusalSchema.safeParse(tryParseJson(statusResponse.body)).data;
    const message = refusal?.error.message ?? 'It gave no details (HTTP 503).';
    return { state: 'degraded', location, refusal: toSingleLine(message, MAX_REFUSAL_LENGTH) };
  }
  return { state, location, status: parseStatus(statusResponse.body) };
}

function formatReport({
  status,
  waitReason,
  refusal,
  location,
  state,
  peers,
  mirrors,
  lastExit,
  isAlive,
}: Report): string {
  if (isAlive === true) return `Hub at ${location}: not reachable\n`;
  if (waitReason !== undefined) return `Hub at ${location}: not part of a cluster yet. ${waitReason}\n`;
  if (refusal !== undefined) return `Hub at ${location}: ${state}. ${refusal}\n`;
  if (status === undefined) {
    return `Hub at ${location}: ${state === 'stopped' ? 'not running' : `${state} (use --token-file for details)`}\n`;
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
    ['Search', status.semantic_search && describeSemanticStatus(status.semantic_search)],
    ...summarizeMirrors(mirrors?.mirrors ?? status.mirrors ?? []).map((line) => ['Mirror', line] as const),
    ['Data', data_dir],
    ['Process', `${status.pid}, since ${status.started_at}`],
    ...(troubles?.map(({ what, next, since }) => `${what} ${next} (since ${since})`) ?? problems).map(
      (problem) => ['Problem', problem] as const,
    ),
    ...(status.hidden_updates ?? []).map((update) => ['Hidden', describeHiddenUpdate(update)] as const),
    ...(status.notes ?? []).map((note) => ['Note', note] as const),
    ['Note', lastExit && formatLastExit(lastExit)],
  ];

  const lines = rows.map(([name, value]) => (value === undefined ? '' : `${`${name}:`.padEnd(10)} ${value}\n`));
  return lines.join('') + (peers === undefined ? '' : `\n${formatPeerTable(peers)}`);
}

async function printStatus(run: StatusRun): Promise<void> {
  const { io, flags, exit } = run;
  const report = flags.addr === undefined ? await getLocalReport(run) : await getRemoteReport(flags.addr, run);
  const { state, location, status, peers, waitReason, error } = report;
  // With --exit-code, an unreachable hub is a result to report, not an error.
  if (error !== undefined && flags.exitCode !== true) throw error;
  if (error !== undefined) io.stderr(`ctx: ${error.message}\n`);
  run.printResult(
    'hub_status',
    { state, address: status?.address ?? location, status, peers, waiting: waitReason, last_exit: report.lastExit },
    formatReport(report),
  );
  if (flags.exitCode === true) exit.code = EXIT_CODES[state];
}

const WATCH_MS = 2_000;

async function dismissLoss({ dataDir, flags, io }: StatusRun): Promise<void> {
  if (flags.addr !== undefined) throw new HubError('usage', "Run this on the hub's machine, without --addr.");
  const { dismissed } = (await requestLocalHub(dataDir, 'loss_dismiss')) as { readonly dismissed: boolean };
  if (!dismissed) io.stderr('This hub reports no older database, so nothing was dismissed.\n');
}

async function runStatus(run: StatusRun): Promise<void> {
  if (run.flags.dismiss === true) await dismissLoss(run);
  if (run.flags.watch !== true) return printStatus(run);
  const { signal } = run.io;
  while (!signal.aborted) {
    await printStatus(run);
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
  addRemoteFlags(addHubCommand(hub, context, 'status', "Show the hub's status and health", HELP, runStatus))
    .option('--exit-code', "Report the hub's health in the exit code")
    .option('--dismiss', 'Clear the problem of a database that was older')
    .option('--watch', 'Refresh the status every 2 seconds until interrupted');
}
