/**
 * Manages the local hub, which all windows share. The hub runs as a detached process from a copy of the CLI. This
 * module does not import `vscode`.
 */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import fs from 'node:fs/promises';
import net from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ERROR_CODE_INFO, HubError } from '../../core/base/errors';
import { shellCommand } from '../../core/base/shell-quote';
import { ignoreErrno } from '../../core/machine/files/file-errors';
import { type Env } from '../../core/machine/files/platform';
import { findLocalHub, localAddress, readLocalStatus } from '../../core/machine/local-hub/control-client';
import { type HubFile, readHubFile } from '../../core/machine/local-hub/hub-file';
import { findLastStart } from '../../core/machine/local-hub/hub-history';
import { isPrivateHub, isTeamHub, mayInheritHost, type OpeningPlan } from '../../core/machine/local-hub/private-hub';
import { findMissingFlags, readSavedStart, type SavedStart } from '../../core/machine/local-hub/saved-start';
import { getEditorProxyVariables } from '../../core/machine/proxy-settings';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import { copyBundles, saveStartedHub } from './bundle-copy';
import { findStandaloneNode } from './standalone-node';

export interface LocalHubInfo extends HubFile {
  /** Whether the hub responds but reports a health problem. */
  readonly degraded: boolean;
  /** Whether only this machine can reach the hub. */
  readonly isPrivate: boolean;
}

export interface LocalHubOptions {
  readonly distDir: string;
  /** The user's ctx directory. See `ctxHome`. */
  readonly home: string;
  readonly dataDir: string;
  readonly port: number;
  readonly version: string;
  readonly log: (line: string) => void;
}

const PORTS_TO_TRY = 20;
/** The startup timeout, which is long because the hub verifies its entire log when it starts. */
const START_TIMEOUT_MS = 130_000;
const STOP_TIMEOUT_MS = 20_000;
const RESPONSE_TIMEOUT_MS = 15_000;
const OTHER_WINDOW_TIMEOUT_MS = 2_000;
const POLL_MS = 50;

function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = net.createServer();
    probe.once('error', () => resolve(false));
    probe.listen({ host: '127.0.0.1', port, exclusive: true }, () => probe.close(() => resolve(true)));
  });
}

export async function findRunningHub(dataDir: string, timeoutMs = 0): Promise<LocalHubInfo | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const status = await findLocalHub(dataDir);
    if (status.kind === 'running') {
      const { file, degraded } = status;
      // Projects store this address, so it can't be a wildcard.
      return { ...file, address: localAddress(file), degraded, isPrivate: isPrivateHub(file) };
    }
    if (performance.now() >= deadline) return undefined;
    await delay(POLL_MS);
  }
}

/** Returns whether the hub has crashed. A clean shutdown removes `hub.json`, but a crash leaves the file behind. */
export const hasCrashed = async (dataDir: string): Promise<boolean> =>
  readHubFile(dataDir) !== undefined && (await findLocalHub(dataDir)).kind === 'stopped';

/** @returns `undefined` if another program took the port in the meantime */
async function startOnce(
  args: readonly string[],
  port: number,
  options: LocalHubOptions,
  env?: Env,
): Promise<LocalHubInfo | undefined> {
  const { dataDir, home } = options;
  const { script } = await copyBundles(options.distDir, home, options.version);
  options.log(shellCommand`starting: ctx ${args}`);
  const { code, stderr } = await runCtx(script, args, START_TIMEOUT_MS, undefined, env);
  if (code === 0 && stderr !== '') options.log(stderr.trim());

  // Another window may have started the hub first, and that hub may not be ready yet.
  const isStarting = code === 0 || code === ERROR_CODE_INFO.locked.exit;
  const runningHub = await findRunningHub(dataDir, isStarting ? RESPONSE_TIMEOUT_MS : 0);
  if (runningHub !== undefined) await saveStartedHub(home, { dataDir, nonce: runningHub.nonce });
  if (runningHub !== undefined || (code !== 0 && !(await isPortFree(port)))) return runningHub;

  const fallbackReason = code === 0 ? 'it is not responding' : `it exited with code ${code}`;
  // Remove each line's "ctx: " prefix, and the notice about reused options, which isn't the reason.
  const errorText = stderr.replaceAll(/^ctx: (?:reusing .*\n)?/gm, '').trim();
  const reason = stderr.trim() === '' ? fallbackReason : errorText;
  throw new HubError('unreachable', `The local hub did not start: ${reason}`);
}

/** Returns the port that teammates know. Without saved options, a stopped hub has it only in the audit log. */
async function findTeamPort(dataDir: string, saved: SavedStart | undefined): Promise<number | undefined> {
  const savedPort = saved?.options['--port'];
  if (savedPort !== undefined) return Number(savedPort);
  const address = readHubFile(dataDir)?.address ?? (await findLastStart(dataDir))?.address;
  return address === undefined ? undefined : parseHubAddress(address).port;
}

/**
 * Starts the hub unless it is already running.
 * @throws HubError explaining why the hub failed to start
 */
export async function ensureLocalHub(options: LocalHubOptions): Promise<LocalHubInfo> {
  const { dataDir, port: preferredPort } = options;
  const runningHub = await findRunningHub(dataDir);
  if (runningHub !== undefined) return runningHub;

  const saved = await readSavedStart(dataDir);
  const isShared = await isTeamHub(dataDir);
  const env = (await mayInheritHost(dataDir)) ? {} : { CTX_HUB_HOST: undefined };
  const startOn = async (port: number): Promise<LocalHubInfo | undefined> => {
    const args = ['hub', 'start', '--daemon', '--port', String(port), '--data-dir', dataDir];
    return port <= 65_535 && (await isPortFree(port)) ? startOnce(args, port, options, env) : undefined;
  };

  if (isShared) {
    const port = (await findTeamPort(dataDir, saved)) ?? preferredPort;
    // The program that has the port may be this hub, which another window is starting.
    const startedHub = (await startOn(port)) ?? (await findRunningHub(dataDir, OTHER_WINDOW_TIMEOUT_MS));
    if (startedHub !== undefined) return startedHub;
    const problem = `The local hub did not start: another program is using port ${port}, where your teammates expect the hub.`;
    throw new HubError('unreachable', problem, { advice: 'Stop that program, and start the hub again.' });
  }

  // Try the previous port first, because projects may have stored that address.
  const ports = [
    readHubFile(dataDir)?.port ?? preferredPort,
    ...Array.from({ length: PORTS_TO_TRY }, (_, offset) => preferredPort + offset),
  ];
  for (const port of new Set(ports)) {
    const startedHub = await startOn(port);
    if (startedHub !== undefined) return startedHub;
  }

  const advice = 'Choose a different port in the "ctxHub.localHub.port" setting.';
  throw new HubError('unreachable', `No free port found starting at ${preferredPort}. ${advice}`);
}

/** Restarts a private hub on the network. If that fails, the hub comes back as it was. */
export async function openLocalHub(plan: OpeningPlan, options: LocalHubOptions): Promise<void> {
  const { port, openArguments, privateArguments } = plan;
  await stopLocalHub(options);
  try {
    const started = await startOnce(openArguments, port, options);
    const isOpen = started?.isPrivate === false;
    if (!isOpen)
      throw new HubError('unreachable', `The hub was not opened, because another program has taken port ${port}.`);
  } catch (error) {
    await startOnce(privateArguments, port, options);
    throw error;
  }
}

/** Restarts the hub with semantic search turned on or off, and with its other options unchanged. */
export async function restartWithSemanticSearch(isOn: boolean, options: LocalHubOptions): Promise<void> {
  const { dataDir } = options;
  const hub = await ensureLocalHub(options);
  const saved = await readSavedStart(dataDir);
  const flag = isOn ? '--semantic-search' : '--no-semantic-search';
  if (saved === undefined || findMissingFlags(saved, process.env).length > 0) {
    const advice = `Restart it where it was started, with its options and ${flag}.`;
    throw new HubError('config', "The editor can't restart the hub, because it doesn't know all of its options.", {
      advice,
    });
  }

  const env = (await mayInheritHost(dataDir)) ? {} : { CTX_HUB_HOST: undefined };
  await stopLocalHub(options);
  const args = ['hub', 'start', '--daemon', '--port', String(hub.port), '--data-dir', dataDir, flag];
  const restartedHub = (await startOnce(args, hub.port, options, env)) ?? (await ensureLocalHub(options));

  const alert = (await readLocalStatus(restartedHub)).troubles?.find(({ name }) => name === 'semantic_search');
  if (alert !== undefined) throw new HubError('unreachable', alert.what, { advice: alert.next });
}

/** @returns false if no hub was running */
export async function stopLocalHub({ dataDir, distDir, home, version }: LocalHubOptions): Promise<boolean> {
  if ((await findRunningHub(dataDir)) === undefined) return false;
  const { script } = await copyBundles(distDir, home, version);
  const { code, stderr } = await runCtx(script, ['hub', 'stop', '--data-dir', dataDir], STOP_TIMEOUT_MS);
  if (code !== 0) throw new HubError('internal', `The local hub did not stop: ${stderr.trim()}`);
  return true;
}

/** Resolves a path from a setting, in which `~` is the home folder. The editor's current folder is arbitrary. */
export const resolveUserPath = (text: string, home: string): string =>
  path.resolve(home, text.replace(/^~(?=$|[/\\])/, '.'));

/** Reads the hub ID or admin token from the data directory. Returns `undefined` if the file is missing. */
export async function readHubText(dataDir: string, name: 'hub.id' | 'admin.token'): Promise<string | undefined> {
  return (await fs.readFile(path.join(dataDir, name), 'utf8').catch(ignoreErrno('ENOENT')))?.trim();
}

const PIPE_GRACE_MS = 500;

/** Runs `ctx` to completion. */
export async function runCtx(
  script: string,
  args: readonly string[],
  timeoutMs: number,
  cwd?: string,
  extraEnv?: Env,
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }> {
  // Remove VS Code's environment variables, which would change how the child process behaves.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(VSCODE_|ELECTRON_)/.test(name)));
  const standaloneNode = await findStandaloneNode();
  const node = standaloneNode !== undefined && existsSync(standaloneNode) ? standaloneNode : process.execPath;
  return new Promise((resolve, reject) => {
    const child = spawn(node, [script, ...args], {
      cwd,
      env: { ...env, ...getEditorProxyVariables(), ...extraEnv, ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: timeoutMs,
      windowsHide: true,
    });

    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));

    child.once('error', reject);
    child.once('exit', (code) => {
      const finish = (): void => resolve({ code, stdout, stderr });
      child.once('close', finish);
      // Don't wait indefinitely for the output to end, because a detached hub may keep a pipe open.
      setTimeout(finish, PIPE_GRACE_MS).unref();
    });
  });
}
