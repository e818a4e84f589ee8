/**
 * The hub's side of the child process that runs Git and the parsers for all mirrors (`process/main.ts`). The process
 * starts with the first call, and again after a crash.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { formatSeconds } from '../../core/base/program-io';
import { withTimeout } from '../../core/machine/deadline';
import { type Env, isWindows } from '../../core/machine/files/platform';
import { findNodeProgram } from '../worker/node-program';
import { GitBackoff } from './git-backoff';
import { CHECK_TIMEOUT_MS, FETCH_TIMEOUT_MS, READ_TIMEOUT_MS } from './limits';
import type {
  Call,
  CallName,
  CallOutcome,
  CallRequest,
  CallResult,
  HubMessage,
  ProcessMessage,
  Remote,
} from './messages';
import { Slots } from './slots';

/** A process that takes this long to cancel a call or to exit is hung. */
const HUNG_AFTER_MS = 10_000;
const MAX_ERROR_LENGTH = 2_000;

/** Matches the variables that Git, SSH and credential helpers need. The hub's other variables include secrets. */
const PASSED_VARIABLE = new RegExp(
  `^(?:${[
    'PATH|HOME|USER|LOGNAME|TZ|TMPDIR|LANG|LC_\\w+|XDG_\\w+|DBUS_SESSION_BUS_ADDRESS|ELECTRON_RUN_AS_NODE',
    'CTX_GIT|SSH_AUTH_SOCK|KRB5CCNAME|GIT_(?:SSH\\w*|SSL_\\w+|CONFIG_\\w+|EXEC_PATH|PROXY_\\w+)|GCM_\\w+|GH_CONFIG_DIR',
    '(?:HTTPS?|ALL|NO)_PROXY|SSL_CERT_(?:FILE|DIR)|CURL_CA_BUNDLE',
    'SYSTEMROOT|WINDIR|COMSPEC|PATHEXT|TE?MP|USER(?:PROFILE|NAME)|HOME(?:DRIVE|PATH)|(?:LOCAL)?APPDATA|PROGRAM(?:DATA|FILES)',
  ].join('|')})$`,
  'i',
);

export const selectGitVariables = (env: Env): Env =>
  Object.fromEntries(Object.entries(env).filter(([name]) => PASSED_VARIABLE.test(name)));

const SEMI_SPACE_OPTION = /(?<=^|\s)--max[-_]semi[-_]space[-_]size=\d+(?=\s|$)/g;
/** By default, Node.js lets new objects take up to 192 MiB in each thread, although the process mostly waits for Git. */
const DEFAULT_SEMI_SPACE_OPTION = '--max-semi-space-size=4';

/**
 * Returns the process's options for Node.js. Of `NODE_OPTIONS`, it gets only the semi-space size. Git's helpers would
 * inherit the variable itself, `--inspect` would clash with the hub's port, and `--max-old-space-size` would replace the
 * limit for reading a repository.
 */
export function selectNodeOptions(env: Env): readonly string[] {
  return env['NODE_OPTIONS']?.match(SEMI_SPACE_OPTION) ?? [DEFAULT_SEMI_SPACE_OPTION];
}

interface CallLimits {
  /** Which slots the call waits for. */
  readonly pool: 'network' | 'read' | 'blob';
  readonly timeoutMs: number;
  /** The start of the error for a timeout. The time follows it. */
  readonly problem: string;
}

const READ_LIMITS: CallLimits = {
  pool: 'read',
  timeoutMs: READ_TIMEOUT_MS,
  problem: 'Reading the repository took longer than',
};
const FETCH_LIMITS: CallLimits = {
  pool: 'network',
  timeoutMs: FETCH_TIMEOUT_MS,
  problem: 'Fetching the repository took longer than',
};
const CALL_LIMITS: Readonly<Record<CallName, CallLimits>> = {
  check: { pool: 'network', timeoutMs: CHECK_TIMEOUT_MS, problem: "The repository's server didn't respond within" },
  fetch: FETCH_LIMITS,
  peek: FETCH_LIMITS,
  blob: { pool: 'blob', timeoutMs: CHECK_TIMEOUT_MS, problem: 'Reading an image took longer than' },
  prune: READ_LIMITS,
  survey: READ_LIMITS,
  inspect: READ_LIMITS,
  plan: READ_LIMITS,
};

interface Child {
  readonly process: ChildProcess;
  readonly pendingCalls: Map<number, (outcome: CallOutcome) => void>;
  readonly exited: Promise<void>;
}

export class MirrorProcess {
  readonly backoff = new GitBackoff();
  private child: Child | undefined;
  private callCount = 0;
  /** Eight calls may use the network at once. Waiting costs nothing, so a slow one frees its slot after 2 seconds. */
  private readonly networkSlots = new Slots(8, 2_000);
  private readonly readSlots = new Slots(2);
  /** A reader's images don't wait for passes or fetches. */
  private readonly blobSlots = new Slots(2);

  /** @param onCrash gets the end of the process's error output */
  constructor(private readonly onCrash: (output: string) => void) {}

  /**
   * Makes a call in the process, once a slot for its kind of work is free.
   * @throws HubError, or the signal's reason
   */
  call<Name extends CallName>(name: Name, request: CallRequest<Name>, signal: AbortSignal): Promise<CallResult<Name>> {
    const { pool, timeoutMs, problem } = CALL_LIMITS[name];
    const createTimeoutError = (): HubError => new HubError('timeout', `${problem} ${formatSeconds(timeoutMs)}.`);
    const send = (limitedSignal: AbortSignal): Promise<unknown> => this.send({ name, request } as Call, limitedSignal);
    const run = (): Promise<CallResult<Name>> =>
      withTimeout(timeoutMs, createTimeoutError, signal, send) as Promise<CallResult<Name>>;

    if (pool === 'blob') return this.blobSlots.run(run);
    if (pool === 'read') return this.readSlots.run(run);
    return this.networkSlots.run(() => this.backoff.run(request as Remote, run));
  }

  /** Ends the process. A later call starts another one. */
  async stop(): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    this.child = undefined;
    const watchdog = setTimeout(() => child.process.kill('SIGKILL'), HUNG_AFTER_MS);
    if (child.process.connected) child.process.disconnect();
    await child.exited;
    clearTimeout(watchdog);
  }

  private async send(call: Call, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted();
    this.child ??= this.start();
    const { child } = this;
    const callId = ++this.callCount;
    // Sending fails only if the process is ending, which makes the call fail.
    const post = (message: HubMessage): void => void child.process.send(message, () => undefined);

    let watchdog: NodeJS.Timeout | undefined;
    // Sending only the ID cancels the call. Still wait for its response, so that the next pass has the clone to itself.
    const cancel = (): void => {
      post({ callId });
      watchdog = setTimeout(() => child.process.kill('SIGKILL'), HUNG_AFTER_MS);
    };
    signal.addEventListener('abort', cancel);

    const outcome = await new Promise<CallOutcome>((resolve) => {
      child.pendingCalls.set(callId, resolve);
      if (child.process.connected) post({ callId, call });
    });
    child.pendingCalls.delete(callId);
    signal.removeEventListener('abort', cancel);
    clearTimeout(watchdog);

    signal.throwIfAborted();
    if ('result' in outcome) return outcome.result;
    const { code, problem, advice } = outcome.failure;
    throw new HubError(code, problem, advice === undefined ? {} : { advice });
  }

  private start(): Child {
    const childProcess = spawnMirror();
    const pendingCalls: Child['pendingCalls'] = new Map();

    let output = '';
    childProcess.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => (output = (output + text).slice(-MAX_ERROR_LENGTH)));

    let gitPids: readonly number[] = [];
    childProcess.on('message', (message: ProcessMessage) => {
      if ('gitPids' in message) gitPids = message.gitPids;
      else pendingCalls.get(message.callId)?.(message);
    });

    const exited = new Promise<string>((resolve) => {
      childProcess.on('error', (error) => resolve(error.message));
      childProcess.once('exit', (code, signal) => resolve(signal ?? `exit code ${code ?? '?'}`));
    }).then((reason) => {
      // A process that exits by itself has stopped Git.
      if (childProcess.exitCode !== 0) gitPids.forEach(killSession);
      if (this.child?.process === childProcess) {
        this.child = undefined;
        this.onCrash(output || reason);
      }

      const problem = `The mirror process stopped (${reason}).`;
      for (const resolveCall of pendingCalls.values())
        resolveCall({ failure: { code: 'going_away', problem, advice: 'The hub starts it again for the next pass.' } });
    });

    return { process: childProcess, pendingCalls, exited };
  }
}

function killSession(pid: number): void {
  try {
    process.kill(isWindows ? pid : -pid, 'SIGKILL');
  } catch {
    // Git has already exited.
  }
}

function spawnMirror(): ChildProcess {
  const node = findNodeProgram();
  try {
    return spawn(node, [...selectNodeOptions(process.env), path.join(__dirname, 'mirror.js')], {
      env: selectGitVariables(process.env),
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      windowsHide: true,
    });
  } catch (error) {
    // Node emits only some errors as events. It throws the others, such as a lack of memory.
    throw new HubError('io_failed', `The mirror process can't be started (${getErrorMessage(error)}).`);
  }
}
