/** `ctx hub start` and `ctx hub stop`. A hub runs in the foreground, or as a background process with `--daemon`. */

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { DEFAULT_PORT } from '../../core/base/limits';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand, shellQuote } from '../../core/base/shell-quote';
import { collectValues } from '../../core/machine/command-line/program';
import { isOpenToOthers, isProcessAlive, processStartTime } from '../../core/machine/files/platform';
import {
  sendControlRequest,
  createNotRespondingError,
  findLocalHub,
} from '../../core/machine/local-hub/control-client';
import { getDevContainerWarning } from '../../core/machine/local-hub/dev-container';
import { type HubFile, hubLockPath } from '../../core/machine/local-hub/hub-file';
import { planBackgroundStart } from '../config/background-start';
import { getUnreachableHint } from '../config/cluster-config';
import { resolveDataDir, parseHubConfig, type HubConfig, type StartFlags } from '../config/config';
import { keepProtections } from '../config/keep-protections';
import { nodeDisk } from '../data-dir/disk';
import { serveHub, type ServeFlags, startDaemon } from '../runtime/serve';
import { readProtections } from '../upgrade/files/logged-protections';
import {
  DATA_DIR_FLAG,
  ENGINE_URL_FLAG,
  type HubCommandContext,
  addCommonFlags,
  checkForOldCopy,
} from './command-helpers';
import { waitForModel } from './model-progress';

type Flags = StartFlags & ServeFlags;

const EXAMPLES = `
With --daemon, and no options other than --port, --data-dir, --json and those
for semantic search, the hub reuses the options of its last background start.
Every start keeps the last one's approval, sign-in, TLS and proxy options.

Examples:
  # Run in the background. A new hub accepts only local connections
  $ ctx hub start --daemon

  # Accept connections from other machines
  $ ctx hub start --host 0.0.0.0 --data-dir /srv/hub

  # Also find entries that say the same in other words
  $ ctx hub start --daemon --semantic-search

  # Pick a free port, for scripts
  $ ctx hub start --port 0 --json

  # Start one node of a cluster
  $ ctx hub start --host 10.0.0.1 --advertise 10.0.0.1:9900 \\
      --peers 10.0.0.1:9900,10.0.0.2:9900,10.0.0.3:9900 \\
      --cluster-secret-file /etc/ctx/cluster.secret

  # Start one of several hubs that share a database
  $ ctx hub start --engine postgres --engine-url-file /etc/ctx/database.url \\
      --secrets /etc/ctx/secrets`;

export function addStartCommand(hub: Command, context: HubCommandContext): void {
  addCommonFlags(hub.command('start').description('Start a hub'))
    .option('--daemon', 'Run in the background, and return when the hub is ready')
    .option('--approve-registrations', 'Require operator approval before new clients can read entries')
    .option('--audit <where>', 'Set to "stdout" to write the audit log to standard output')
    .option('--metrics-token-file <file>', 'File with a token that can only read /metrics')
    .option('--new-key', 'Replace a lost hub.key. Every project must then reconnect')
    .option(
      '--without <option>',
      'Turn off a protection of the last start, such as sso or tls (repeatable)',
      collectValues,
    )
    .optionsGroup('Network:')
    .option('--host <host>', 'Address to listen on (default: 127.0.0.1)')
    .option('--port <n>', `Port to listen on, or 0 for any free port (default: ${DEFAULT_PORT})`)
    .option('--advertise <address>', 'Address that clients and other nodes use to reach this hub')
    .option('--public-address <addresses>', 'Addresses to give to users and CI jobs, such as a load balancer')
    .option('--allow-origin <origin>', 'Web origin that is allowed to connect (repeatable)', collectValues)
    .optionsGroup('TLS:')
    .option('--tls-cert <file>', "PEM certificate chain for browsers (ctx clients don't need one)")
    .option('--tls-key <file>', 'PEM private key for the certificate')
    .option('--behind-proxy <range>', 'Address or range of a proxy that terminates TLS (repeatable)', collectValues)
    .optionsGroup('Single sign-on:')
    .option('--sso-issuer <url>', "Issuer of your company's OpenID provider")
    .option('--sso-client-id <id>', 'Client ID of the native app that you registered there')
    .option('--sso-require <claim=value>', 'Claim that every user must have (repeatable)', collectValues)
    .option('--sso-require-any <claim=value>', 'Claims of which a user needs at least one (repeatable)', collectValues)
    .option('--sso-allow-everyone', 'Admit every account at the provider')
    .option('--sso-max-age <time>', 'How long access lasts without a new ID token (default: 7d)')
    .option('--sso-required', 'Disable invitations, sign-in links and remote use of the admin token to register')
    .option('--sso-scope <scope>', 'Additional scope to request (repeatable)', collectValues)
    .option('--sso-redirect-uri <url>', 'Registered redirect address (default: http://127.0.0.1/callback)')
    .option(
      '--sso-web-redirect-uri <url>',
      'Turn on single sign-on in the web UI, with this registered address: https://<hub>/sign-in/callback',
    )
    .option('--sso-web-client-id <id>', 'Client ID for the web UI (default: --sso-client-id)')
    .option('--sso-web-secret-file <file>', "File with the web UI's client secret, which only the provider gets")
    .option('--sso-desktop-secret <text>', "A desktop client's secret, which the hub gives to anyone")
    .optionsGroup('Semantic search:')
    .option('--semantic-search', 'Also search by meaning, in English (23 MB download, 400 MB of memory)')
    .option('--no-semantic-search', 'Turn semantic search off, and delete its index')
    .option('--semantic-model <dir>', "Folder with the model's files, instead of downloading them")
    .optionsGroup('Limits:')
    .option('--max-sessions <n>', 'Maximum number of open sessions')
    .option('--max-sessions-per-token <n>', 'Maximum number of open sessions per token')
    .option('--publish-burst <n>', 'Maximum number of entries a user can share in one burst')
    .option('--publish-rate <n>', 'Sustained entries per second per user')
    .option('--publish-per-day <MiB>', 'Daily upload quota per user (default: 1024)')
    .option('--no-rate-limit', 'Disable rate limits on sharing')
    .optionsGroup('Cluster:')
    .option('--peers <addresses>', 'Comma-separated addresses of all nodes, including this one')
    .option('--cluster-secret-file <file>', 'File with the secret shared by all nodes')
    .option('--raft-keep-entries <n>', 'Raft log entries to retain for lagging nodes (default: 1000)')
    .option('--max-auth-age <time>', 'Reject clients once this node has been behind for this long (default: 10m)')
    .optionsGroup('PostgreSQL:')
    .option('--engine <name>', 'Set to "postgres" to store entries in a database that several hubs can share')
    .option(...ENGINE_URL_FLAG)
    .option('--secrets <dir>', 'Directory with the shared hub.key and admin.token (default: --data-dir)')
    .addOption(new Option('--daemon-child').hideHelp())
    .addHelpText('after', EXAMPLES)
    .action(async (_: Flags, command: Command) => {
      context.exit.code = await runStart(command, context);
    });
}

async function runStart(command: Command, context: HubCommandContext): Promise<number> {
  const { io } = context;
  const { daemon, daemonChild, dataDir: dataDirFlag } = command.opts<Flags>();
  const dataDir = resolveDataDir(dataDirFlag, io);
  await assertNotRunning(dataDir);

  // The daemon's child process inherits the environment, which may also set `--daemon`.
  const isParent = daemon === true && daemonChild !== true;
  const note = (message: string): void => io.stderr(`ctx: ${message}\n`);
  const departedHub = daemonChild === true ? undefined : await checkForOldCopy(io, dataDir);
  if (departedHub !== undefined)
    note(`warning: ${departedHub.notice} To move back to this copy, run "ctx join" with its address.`);

  // For a background start, both processes make the plan: the parent to report problems, and the child to use it.
  const background =
    isParent || daemonChild === true ? await planBackgroundStart(command, dataDir, io, note) : undefined;
  const protections = keepProtections(command, await readProtections(nodeDisk, dataDir), io, note);
  const flags = command.opts<Flags>();
  const config = parseHubConfig(flags, io);
  printConfigWarnings(config, flags, io);

  if (!isParent) return serveHub(config, flags, context, { background, protections });
  const exitCode = await startDaemon(dataDir, context);
  // Wait for the model only if this command line asks for semantic search. A start that reuses saved options doesn't
  // wait, so that the hub is back as quickly as it would be without semantic search.
  const isModelRequested = ['semanticSearch', 'semanticModel'].some(
    (name) => command.getOptionValueSource(name) === 'cli',
  );
  if (exitCode === 0 && config.model !== undefined && isModelRequested) await waitForModel(dataDir, config.model, io);
  return exitCode;
}

/**
 * If a hub is already running, throws an error that includes its address. This is only an early check: the lock is what
 * actually prevents a second hub from starting.
 */
async function assertNotRunning(dataDir: string): Promise<void> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind !== 'running') return;
  const { address, pid } = hub.file;
  const advice = shellCommand`To stop it: ctx hub stop --data-dir ${dataDir}`;
  throw new HubError('locked', `A hub is already running for ${dataDir}, on ${address} (process ${pid}).`, { advice });
}

function printConfigWarnings({ host, cluster, dataDir }: HubConfig, { clusterSecretFile }: Flags, io: ProgramIo): void {
  const dataLossWarning = getDevContainerWarning(dataDir, io.env);
  if (dataLossWarning !== undefined) io.stderr(`ctx: warning: ${dataLossWarning}\n`);
  const hint = cluster?.advertise && getUnreachableHint(host, cluster.advertise, cluster.peers);
  if (hint !== undefined) io.stderr(`ctx: warning: ${hint}\n`);
  const file = clusterSecretFile === undefined ? undefined : path.resolve(io.cwd, clusterSecretFile);
  if (file === undefined || !isOpenToOthers(fs.statSync(file).mode)) return;
  io.stderr(
    `ctx: warning: other users of this machine can read the cluster secret in ${file}. Run: chmod 600 ${shellQuote(file)}\n`,
  );
}

const EXIT_TIMEOUT_MS = 60_000;
const POLL_MS = 20;

/**
 * Reads the lock file, which the hub releases only after closing all other files.
 * @returns undefined if there is no lock
 */
function readLock(dataDir: string): string | undefined {
  try {
    return fs.readFileSync(hubLockPath(dataDir), 'utf8');
  } catch {
    return undefined;
  }
}

/**
 * Waits for the hub to exit. Checking the PID isn't enough, because the PID may have been reused or may belong to
 * another container.
 */
async function waitForExit(
  dataDir: string,
  { pid, process_start }: HubFile,
  lockContents: string | undefined,
): Promise<boolean> {
  const deadline = performance.now() + EXIT_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const isReleased = lockContents === undefined || readLock(dataDir) !== lockContents;
    if (isReleased && (!isProcessAlive(pid) || processStartTime(pid) !== process_start)) return true;
    await delay(POLL_MS);
  }
  return false;
}

/** Stops the hub through its local control endpoint, never with a signal. */
export async function stopHub(dataDir: string, io: ProgramIo): Promise<void> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind === 'stopped') {
    io.stdout(`No hub is running on ${dataDir}.\n`);
    return;
  }
  const { pid, address } = hub.file;
  if (hub.kind === 'silent') {
    if (hub.host !== undefined) throw createNotRespondingError(dataDir, hub);
    const problem = `The hub for ${dataDir} (process ${pid}) is not responding on ${address}`;
    throw new HubError('unreachable', `${problem}. If it is hung, kill the process.`);
  }

  const lockContents = readLock(dataDir);
  let failureNote = '';
  // A stopping hub may close the connection before its response is sent, so wait for it to exit anyway.
  const response = await sendControlRequest(hub.file, 'stop', {}).catch((error: unknown) => {
    failureNote = ` It didn't answer the stop request: ${getErrorMessage(error)}`;
    return undefined;
  });
  if (response !== undefined && response.status !== 200)
    throw new HubError('internal', `The stop request failed with HTTP ${response.status}.`);

  if (!(await waitForExit(dataDir, hub.file, lockContents))) {
    const timeoutNote = `is still running after ${EXIT_TIMEOUT_MS / 1_000} s`;
    throw new HubError('timeout', `The hub on ${dataDir} (process ${pid}) ${timeoutNote}.${failureNote}`);
  }
  io.stdout(`The hub on ${dataDir} has stopped.\n`);
}

export function addStopCommand(hub: Command, { io }: HubCommandContext): void {
  hub
    .command('stop')
    .description('Stop the hub and wait for it to exit')
    .option(...DATA_DIR_FLAG)
    .addHelpText('after', '\nExample:\n  $ ctx hub stop')
    .action((flags: { dataDir?: string }) => stopHub(resolveDataDir(flags.dataDir, io), io));
}
