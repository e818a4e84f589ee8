/** Runs a hub in the foreground until it is stopped, or in a background process with `--daemon`. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Logger } from 'pino';
import { type ErrorCode, getErrorMessage, HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { formatJsonOutput, type JsonFlag } from '../../core/machine/command-line/program';
import { writeLastExit } from '../../core/machine/local-hub/last-exit';
import { showProgress } from '../../core/machine/terminal/process-io';
import type { HubConfig } from '../config/config';
import { asIoError } from '../data-dir/disk';
import { createLogger } from '../monitoring/logger';
import { adminTokenPath } from './admin-token';
import { type StartedHub, startHub } from './lifecycle';
import type { StartRecords } from './network-exposure';

export interface HubCommandContext {
  readonly io: ProgramIo;
  readonly version: string;
  /** The arguments after `ctx hub`. */
  readonly argv: readonly string[];
  /** Set by commands that report their result through the exit code, such as `status --exit-code`. */
  readonly exit: { code: number };
}

export interface ServeFlags extends JsonFlag {
  /** Whether this is the `--daemon` child process, which logs to a file and reports to its parent. */
  readonly daemonChild?: boolean;
}

const READING_LOG_LABEL = 'Reading the log';
const STANDARD_ERROR = 2;
/**
 * The shutdown timeout. It is safe to exit when the timeout expires, because acknowledged entries are already on disk.
 */
const STOP_DEADLINE_MS = 60_000;
const BUG_EXIT_CODE = 70;

const hubLogPath = (dataDir: string): string => path.join(dataDir, 'hub.log');

/**
 * Builds the startup message.
 * @param showToken whether the output is a terminal. Anything else may be stored, as a log or an agent's transcript is.
 */
function formatStartupMessage(
  { address, adminToken }: StartedHub,
  { dataDir, secretsDir }: HubConfig,
  asJson: boolean,
  showToken: boolean,
): string {
  const file = adminTokenPath(secretsDir);
  const visibleToken = showToken ? adminToken : undefined;
  if (asJson) {
    const fields = { address, data_dir: dataDir, pid: process.pid, admin_token_file: file };
    return formatJsonOutput('hub_started', {
      ...fields,
      ...(visibleToken === undefined ? {} : { admin_token: visibleToken }),
    });
  }
  const lines = [`ctx hub listening on ${address}`, `Data directory: ${dataDir}`];
  if (visibleToken !== undefined) lines.push(`Admin token (shown once, saved in ${file}): ${visibleToken}`);
  else if (adminToken !== undefined) lines.push(`Admin token: saved in ${file}`);
  return `${lines.join('\n')}\n`;
}

/** Installs a handler that exits on any unexpected error, so that the hub doesn't acknowledge any more requests. */
function installCrashHandler(
  getLogger: () => Logger | undefined,
  recordExit: (error: unknown) => void,
): (error: unknown) => void {
  const crash = (error: unknown): void => {
    recordExit(error);
    if (error instanceof HubError) {
      getLogger()?.fatal({ code: error.code }, error.message);
      process.stderr.write(`ctx: ${error.message}\n`);
      process.exit(error.codeInfo.exit);
    }
    const err = error instanceof Error ? error : new Error(String(error));
    const logger = getLogger();
    if (logger === undefined) process.stderr.write(`ctx: ${err.stack ?? err.message}\n`);
    else logger.fatal({ err }, 'unexpected error; stopping the hub');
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
  records: StartRecords,
): Promise<number> {
  let log: Logger | undefined;
  const sendReport = flags.daemonChild === true ? reportToParent : undefined;
  let hasLock = false;
  const recordExit = (error: unknown): void => {
    // Without the lock, the directory and its record belong to another hub.
    if (!hasLock || (error instanceof HubError && error.code === 'locked')) return;
    writeLastExit(config.dataDir, { reason: getErrorMessage(error), at: new Date().toISOString() });
  };
  const crash = installCrashHandler(() => log, recordExit);
  const progress = showProgress(io, READING_LOG_LABEL);
  // On Windows, a folder can't be renamed or deleted while it is a process's working directory.
  if (sendReport !== undefined) process.chdir(path.parse(config.dataDir).root);

  let hub: StartedHub;
  try {
    hub = await startHub({
      config,
      version,
      crash,
      ...records,
      // In the foreground, standard error is the log.
      onNotice: (text) => (sendReport ? sendReport({ kind: 'notice', text }) : log?.warn(text)),
      signal: io.signal,
      onLocked: () => (hasLock = true),
      onProgress: (doneBytes, totalBytes) =>
        sendReport
          ? sendReport({ kind: 'reading', done: doneBytes, all: totalBytes })
          : progress.update(doneBytes, totalBytes),
      onWaiting: (text) => sendReport?.({ kind: 'waiting', text }),
      openLog: (onWriteError) =>
        (log = createLogger(sendReport ? hubLogPath(config.dataDir) : STANDARD_ERROR, onWriteError)),
    });
  } catch (cause) {
    const error = asIoError(cause, `Cannot start the hub in ${config.dataDir}`);
    if (!(error instanceof HubError)) throw error;
    if (error.code === 'going_away' && sendReport === undefined) {
      // Startup was canceled while the hub was waiting for other nodes. Treat the cancellation as a normal shutdown.
      log?.info(error.message);
      return 0;
    }
    if (error.code !== 'going_away') recordExit(error);
    log?.fatal({ code: error.code }, error.message);
    sendReport?.({ kind: 'failed', code: error.code, message: error.message });
    throw error;
  } finally {
    progress.end();
  }

  // From here on the hub keeps running, even if its standard output is closed.
  process.stdout
    .removeAllListeners('error')
    .on('error', (error) => log?.warn({ err: error }, 'failed to write to standard output'));
  const formatMessage = (showToken: boolean): string =>
    formatStartupMessage(hub, config, flags.json === true, showToken);
  if (sendReport === undefined) io.stdout(formatMessage(io.stdoutIsTty));
  else sendReport({ kind: 'serving', text: formatMessage(false), terminalText: formatMessage(true) });

  const stopSignal = AbortSignal.any([hub.stopSignal, io.signal]);
  if (!stopSignal.aborted) await once(stopSignal, 'abort');
  setTimeout(() => crash(new Error(`shutdown took more than ${STOP_DEADLINE_MS} ms`)), STOP_DEADLINE_MS).unref();
  await hub.stop();
  return 0;
}

/** A message from the `--daemon` child to its parent: progress updates, then success or the startup error. */
type Report =
  | { readonly kind: 'reading'; readonly done: number; readonly all: number }
  | { readonly kind: 'waiting' | 'notice'; readonly text: string }
  | { readonly kind: 'serving'; readonly text: string; readonly terminalText: string }
  | { readonly kind: 'failed'; readonly code: ErrorCode; readonly message: string };

/** Sends a report to the parent process. The hub keeps running if the parent has exited. */
function reportToParent(report: Report): void {
  if (process.send === undefined || !process.connected) return;
  process.send(report, undefined, {}, () => {
    const isLast = report.kind === 'serving' || report.kind === 'failed';
    if (isLast && process.connected) process.disconnect();
  });
}

/** How long the parent waits for the next report before giving up. */
const PROGRESS_TIMEOUT_MS = 120_000;

/** Starts the hub in a background process and waits until it is ready or fails. */
export async function startDaemon(
  dataDir: string,
  { io, argv }: Pick<HubCommandContext, 'io' | 'argv'>,
): Promise<number> {
  // Reuse the command line. The child resolves relative paths before it leaves the working directory.
  const args = argv.filter((arg) => arg !== '--daemon');
  const child = spawn(process.execPath, [path.join(__dirname, 'ctx.js'), 'hub', ...args, '--daemon-child'], {
    cwd: io.cwd,
    env: io.env,
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    windowsHide: true,
  });

  const progress = showProgress(io, READING_LOG_LABEL);
  // An interrupt cancels startup.
  const cancel = (): void => void child.kill();
  io.signal.addEventListener('abort', cancel);
  let timer: NodeJS.Timeout | undefined;

  const startupMessage = new Promise<string>((resolve, reject) => {
    const fail = (reason: string): void =>
      reject(new HubError('cannot_create', `The hub did not start: ${reason}. See ${hubLogPath(dataDir)}`));
    const restartTimeout = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        child.kill();
        fail(`it reported no progress for ${PROGRESS_TIMEOUT_MS / 1_000} s`);
      }, PROGRESS_TIMEOUT_MS);
    };
    restartTimeout();

    child.once('error', (error) => fail(error.message));
    child.once('exit', (code, signal) => fail(`the process exited with ${signal ?? `code ${code ?? '?'}`}`));
    child.on('message', (message) => {
      const report = message as Report;
      if (report.kind === 'serving') resolve(io.stdoutIsTty ? report.terminalText : report.text);
      else if (report.kind === 'failed') reject(new HubError(report.code, report.message));
      else if (report.kind === 'reading') {
        restartTimeout();
        progress.update(report.done, report.all);
      } else {
        // A hub that waits for other nodes needs someone to start them, so disable the timeout.
        if (report.kind === 'waiting') clearTimeout(timer);
        io.stderr(`ctx: ${report.text}\n`);
      }
    });
  });

  const text = await startupMessage.finally(() => {
    clearTimeout(timer);
    io.signal.removeEventListener('abort', cancel);
    progress.end();
    child.removeAllListeners();
    if (child.connected) child.disconnect();
    child.unref();
  });
  io.stdout(text);
  return 0;
}
