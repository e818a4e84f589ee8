/** Runs a hub in this process until it is asked to stop, or with `--daemon` in a process of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Logger } from 'pino';
import { formatJsonOutput, type JsonFlag } from '../../core/command-line/program';
import { type ErrorCode, HubError } from '../../core/base/errors';
import { showProgress } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import type { HubConfig } from '../config/config';
import { createLogger } from '../monitoring/logger';
import { asIoError } from '../data-dir/disk';
import { adminTokenPath } from './admin-token';
import { type StartedHub, startHub } from './lifecycle';

export interface HubCommandContext {
  readonly io: ProgramIo;
  readonly version: string;
  /** The arguments after `ctx hub`. */
  readonly argv: readonly string[];
  /** Set by commands that answer with their exit code, such as `status --exit-code`. */
  readonly exit: { code: number };
}

export interface ServeFlags extends JsonFlag {
  /** Set for the child of `--daemon`, which logs to a file and reports to its parent instead of a terminal. */
  readonly daemonChild?: boolean;
}

const READING_LOG = 'Reading the log';
const STANDARD_ERROR = 2;
/** If a stop takes longer than this, the process ends anyway. Acknowledged entries are on disk. */
const STOP_DEADLINE_MS = 60_000;
const BUG_EXIT_CODE = 70;

const hubLogPath = (dataDir: string): string => path.join(dataDir, 'hub.log');

/** @param showToken false when a service manager may store the output */
function announcement(
  { address, adminToken }: StartedHub,
  { dataDir, secrets }: HubConfig,
  asJson: boolean,
  showToken: boolean,
): string {
  const file = adminTokenPath(secrets);
  const shown = showToken ? adminToken : undefined;
  if (asJson) {
    const about = { address, data_dir: dataDir, pid: process.pid, admin_token_file: file };
    return formatJsonOutput('hub_started', { ...about, ...(shown === undefined ? {} : { admin_token: shown }) });
  }
  const lines = [`ctx hub listening on ${address}`, `Data directory: ${dataDir}`];
  if (shown !== undefined) lines.push(`Admin token (shown once, kept in ${file}): ${shown}`);
  else if (adminToken !== undefined) lines.push(`Admin token: kept in ${file}`);
  return `${lines.join('\n')}\n`;
}

/** Ends the process after any unexpected error, so that nothing more is acknowledged. */
function crashOn(log: () => Logger | undefined): (error: unknown) => void {
  const crash = (error: unknown): void => {
    if (error instanceof HubError) {
      log()?.fatal({ code: error.code }, error.message);
      process.stderr.write(`ctx: ${error.message}\n`);
      process.exit(error.codeInfo.exit);
    }
    const err = error instanceof Error ? error : new Error(String(error));
    const logger = log();
    if (logger === undefined) process.stderr.write(`ctx: ${err.stack ?? err.message}\n`);
    else logger.fatal({ err }, 'an unexpected error: the hub stops');
    process.exit(BUG_EXIT_CODE);
  };
  process.on('uncaughtException', crash);
  process.on('unhandledRejection', crash);
  return crash;
}

export async function serveHub(
  config: HubConfig,
  flags: ServeFlags,
  { io, version }: HubCommandContext,
): Promise<number> {
  let log: Logger | undefined;
  const report = flags.daemonChild === true ? reportToParent : undefined;
  const crash = crashOn(() => log);
  const progress = showProgress(io, READING_LOG);
  let hub: StartedHub;
  try {
    hub = await startHub({
      config,
      version,
      crash,
      signal: io.signal,
      onProgress: (done, all) => (report ? report({ kind: 'reading', done, all }) : progress.update(done, all)),
      onWaiting: (text) => report?.({ kind: 'waiting', text }),
      openLog: (failed) => (log = createLogger(report ? hubLogPath(config.dataDir) : STANDARD_ERROR, failed)),
    });
  } catch (thrown) {
    const error = asIoError(thrown, `The hub of ${config.dataDir} cannot start`);
    if (!(error instanceof HubError)) throw error;
    if (error.code === 'going_away' && report === undefined) {
      // The start was cancelled while it waited for other nodes, which is a normal stop.
      log?.info(error.message);
      return 0;
    }
    log?.fatal({ code: error.code }, error.message);
    report?.({ kind: 'failed', code: error.code, message: error.message });
    throw error;
  } finally {
    progress.end();
  }
  // From here on the hub keeps running, even if its standard output is closed.
  process.stdout
    .removeAllListeners('error')
    .on('error', (error) => log?.warn({ err: error }, 'standard output failed'));
  const text = announcement(hub, config, flags.json === true, report !== undefined || io.stdoutIsTty);
  if (report === undefined) io.stdout(text);
  else report({ kind: 'serving', text });
  const stopping = AbortSignal.any([hub.stopRequested, io.signal]);
  if (!stopping.aborted) await once(stopping, 'abort');
  setTimeout(() => crash(new Error(`stopping took more than ${STOP_DEADLINE_MS} ms`)), STOP_DEADLINE_MS).unref();
  await hub.stop();
  return 0;
}

/** What the child of `--daemon` tells its parent: how far it is, and last that it serves or why it cannot. */
type Report =
  | { readonly kind: 'reading'; readonly done: number; readonly all: number }
  | { readonly kind: 'waiting'; readonly text: string }
  | { readonly kind: 'serving'; readonly text: string }
  | { readonly kind: 'failed'; readonly code: ErrorCode; readonly message: string };

/** The hub goes on after its parent has ended. */
function reportToParent(report: Report): void {
  if (process.send === undefined || !process.connected) return;
  process.send(report, undefined, {}, () => {
    const isLast = report.kind === 'serving' || report.kind === 'failed';
    if (isLast && process.connected) process.disconnect();
  });
}

/** The longest allowed time without a report. */
const SILENCE_DEADLINE_MS = 120_000;

/** Starts the hub in its own process, and waits until it serves or reports why it cannot. */
export async function startDaemon(config: HubConfig, _: ServeFlags, { io, argv }: HubCommandContext): Promise<number> {
  // The same command line for the child. Relative paths stay valid, because it has the same working directory.
  const own = argv.filter((each) => each !== '--daemon');
  const child = spawn(process.execPath, [path.join(__dirname, 'ctx.js'), 'hub', ...own, '--daemon-child'], {
    cwd: io.cwd,
    env: io.env,
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    windowsHide: true,
  });
  const progress = showProgress(io, READING_LOG);
  // An interrupt cancels the start.
  const callOff = (): void => void child.kill();
  io.signal.addEventListener('abort', callOff);
  let timer: NodeJS.Timeout | undefined;
  const serving = new Promise<string>((resolve, reject) => {
    const fail = (why: string): void =>
      reject(new HubError('cannot_create', `The hub did not start: ${why}. See ${hubLogPath(config.dataDir)}`));
    const expectReport = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        child.kill();
        fail(`it reported nothing for ${SILENCE_DEADLINE_MS / 1_000} s`);
      }, SILENCE_DEADLINE_MS);
    };
    expectReport();
    child.once('error', (error) => fail(error.message));
    child.once('exit', (code, signal) => fail(`its process ended with ${signal ?? `code ${code ?? '?'}`}`));
    child.on('message', (message) => {
      const report = message as Report;
      if (report.kind === 'serving') resolve(report.text);
      else if (report.kind === 'failed') reject(new HubError(report.code, report.message));
      else if (report.kind === 'reading') {
        expectReport();
        progress.update(report.done, report.all);
      } else {
        // It waits for other nodes, which somebody has to start, so there is no deadline.
        clearTimeout(timer);
        io.stderr(`ctx: ${report.text}\n`);
      }
    });
  });
  const text = await serving.finally(() => {
    clearTimeout(timer);
    io.signal.removeEventListener('abort', callOff);
    progress.end();
    child.removeAllListeners();
    if (child.connected) child.disconnect();
    child.unref();
  });
  io.stdout(text);
  return 0;
}
