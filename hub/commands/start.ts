/** `ctx hub start`: runs a hub in the foreground until a signal or `ctx hub stop`, or with `--daemon` in its own process. */
import { type Command, Option } from 'commander';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../core/base/errors';
import { DEFAULT_PORT } from '../../core/base/limits';
import { isOpenToOthers, isProcessAlive, processStartTime } from '../../core/machine/files/platform';
import { type HubFile, hubLockPath } from '../../core/machine/local-hub/hub-file';
import { sendControlRequest, findLocalHub } from '../../core/machine/local-hub/control-client';
import type { ProgramIo } from '../../core/base/program-io';
import { getUnreachableHint } from '../config/cluster-config';
import { resolveDataDir, parseHubConfig, type HubConfig, type StartFlags } from '../config/config';
import { serveHub, type ServeFlags, startDaemon } from '../runtime/serve';
import { DATA_DIR_FLAG, ENGINE_URL_FLAG, type HubCommandContext, addCommonFlags } from './command-helpers';

type Flags = StartFlags & ServeFlags;

const EXAMPLES = `
Examples:
  $ ctx hub start                              on this machine only, port ${DEFAULT_PORT}
  $ ctx hub start --daemon --data-dir /srv/hub in the background
  $ ctx hub start --host 0.0.0.0               for other machines too
  $ ctx hub start --approve-registrations      new clients cannot read until you approve them
  $ ctx hub start --port 0 --json              on a free port, for scripts
  $ ctx hub start --host 10.0.0.1 --advertise 10.0.0.1:9900 --peers 10.0.0.1:9900,10.0.0.2:9900,10.0.0.3:9900 \\
      --cluster-secret-file /etc/ctx/cluster.secret
                                               a node of a cluster
  $ ctx hub start --engine postgres --engine-url-file /etc/ctx/database.url --secrets /etc/ctx/secrets
                                               one of any number of hubs over a database
`;

const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

export function addStartCommand(hub: Command, context: HubCommandContext): void {
  addCommonFlags(hub.command('start').description('start a hub'))
    .option('--port <n>', `port to listen on; 0 = a free one (default: ${DEFAULT_PORT})`)
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--tls-cert <file>', 'certificate for browsers, with its chain, in PEM; clients need none')
    .option('--tls-key <file>', 'PEM file with its private key')
    .option(
      '--secrets <dir>',
      'folder of hub.key and admin.token, for hubs that share a database (default: --data-dir)',
    )
    .option('--daemon', 'run in the background; returns when the hub is ready')
    .option('--behind-proxy <range>', 'address or range of proxies that end TLS for this hub (repeatable)', collect)
    .option('--allow-origin <origin>', 'web page that may connect (repeatable)', collect)
    .option('--max-sessions <n>', 'maximum number of open sessions')
    .option('--max-sessions-per-token <n>', 'maximum number of open sessions per token')
    .option('--publish-burst <n>', 'entries that a person can publish at once')
    .option('--publish-rate <n>', 'entries per second that a person can publish in the long run')
    .option('--publish-per-day <MiB>', 'MiB that a person can publish in a day (default: 1024)')
    .option('--no-rate-limit', 'let everybody publish as fast as they can')
    .option('--audit <where>', 'stdout: write the audit log to standard output, for containers')
    .option('--metrics-token-file <file>', 'file with a token that reads /metrics and nothing else')
    .option('--new-key', 'go on with a new key when hub.key is lost; every project has to connect again')
    .option('--approve-registrations', 'new clients cannot read until you run: ctx hub client approve <id>')
    .option('--peers <addresses>', 'start a cluster: addresses of all nodes, including this one, separated by commas')
    .option('--advertise <address>', 'address that clients remember for this hub, and other nodes use')
    .option('--cluster-secret-file <file>', 'file with the secret that all nodes of the cluster share')
    .option('--raft-keep-entries <n>', 'entries kept for nodes that lag (default: 1000)')
    .option('--max-auth-age <time>', 'refuse clients after this time without a leader (default: 10m)')
    .option('--engine <name>', 'postgres: keep the entries in a database that any number of hubs share')
    .option(...ENGINE_URL_FLAG)
    .addOption(new Option('--daemon-child').hideHelp())
    .addHelpText('after', EXAMPLES)
    .action(async (flags: Flags) => {
      const config = parseHubConfig(flags, context.io);
      await refuseSecond(config.dataDir);
      warn(config, flags, context.io);
      // The child of a daemon has the same environment, which may contain `--daemon` too.
      const run = flags.daemon === true && flags.daemonChild !== true ? startDaemon : serveHub;
      context.exit.code = await run(config, flags, context);
    });
}

/** Says where the hub runs. The lock keeps out a second one in any case. */
async function refuseSecond(dataDir: string): Promise<void> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind !== 'running') return;
  const { address, pid } = hub.file;
  const advice = `To stop it: ctx hub stop --data-dir ${dataDir}`;
  throw new HubError('locked', `The hub of ${dataDir} is running already, on ${address} (process ${pid}).`, { advice });
}

function warn({ host, cluster }: HubConfig, { clusterSecretFile }: Flags, io: ProgramIo): void {
  const hint = cluster?.advertise && getUnreachableHint(host, cluster.advertise, cluster.peers);
  if (hint !== undefined) io.stderr(`ctx: warning: ${hint}\n`);
  const file = clusterSecretFile === undefined ? undefined : path.resolve(io.cwd, clusterSecretFile);
  if (file === undefined || !isOpenToOthers(fs.statSync(file).mode)) return;
  io.stderr(
    `ctx: warning: other users of this machine can read ${file}, the secret of the cluster. Run: chmod 600 ${file}\n`,
  );
}

// `ctx hub stop`: asks the running hub to stop by local control, and waits until it has ended. It sends no signals.

const GONE_DEADLINE_MS = 60_000;
const POLL_MS = 20;

/** The hub releases its lock last, after it has closed all files. @returns undefined when there is no lock */
function lockOf(dataDir: string): string | undefined {
  try {
    return fs.readFileSync(hubLockPath(dataDir), 'utf8');
  } catch {
    return undefined;
  }
}

/** Another process may have its pid by now, or may always have had it, if the hub runs in another container. */
async function gone(dataDir: string, { pid, process_start }: HubFile, lock: string | undefined): Promise<boolean> {
  const deadline = performance.now() + GONE_DEADLINE_MS;
  while (performance.now() < deadline) {
    const isReleased = lock === undefined || lockOf(dataDir) !== lock;
    if (isReleased && (!isProcessAlive(pid) || processStartTime(pid) !== process_start)) return true;
    await delay(POLL_MS);
  }
  return false;
}

async function stop(dataDir: string, io: ProgramIo): Promise<void> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind === 'stopped') {
    io.stdout(`No hub is running on ${dataDir}.\n`);
    return;
  }
  const { pid, address } = hub.file;
  if (hub.kind === 'silent') {
    const what = `Process ${pid}, the hub of ${dataDir}, does not answer on ${address}`;
    throw new HubError('unreachable', `${what}. If it hangs, end it yourself.`);
  }
  const lock = lockOf(dataDir);
  const answer = await sendControlRequest(hub.file, 'stop', {});
  if (answer.status !== 200) throw new HubError('internal', `The hub answered HTTP ${answer.status} to stop.`);
  if (!(await gone(dataDir, hub.file, lock))) {
    const late = `is still running after ${GONE_DEADLINE_MS / 1_000} s`;
    throw new HubError('timeout', `The hub on ${dataDir} (process ${pid}) ${late}.`);
  }
  io.stdout(`The hub on ${dataDir} has stopped.\n`);
}

export function addStopCommand(hub: Command, { io }: HubCommandContext): void {
  hub
    .command('stop')
    .description('stop the hub of a data directory, and wait until it has ended')
    .option(...DATA_DIR_FLAG)
    .addHelpText('after', '\nExample:\n  $ ctx hub stop\n')
    .action((flags: { dataDir?: string }) => stop(resolveDataDir(flags.dataDir, io), io));
}
