/**
 * A real VS Code workbench for tests. The VS Code server from npm runs as a separate process, and headless Chromium
 * pages act as its windows. All files, including the home directory, stay inside one temporary folder.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess, type ChildProcessByStdio } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { chromium, type BrowserContext, type Page } from 'playwright-core';
import { findCommand, isProcessAlive } from '../../../../core/machine/files/platform';
import { until } from '../../../support/processes';
import { readHub } from './hub';
import {
  LEAN_CHROME_FLAGS,
  LEAN_SETTINGS,
  linkBuiltInExtensions,
  preferHeadlessShell,
  READ_MESSAGES_DIRECTLY,
  SKIP_DRAWING,
} from './lean-workbench';

export interface ServerInstall {
  /** The path to the VS Code server's `server-main.js`. */
  readonly main: string;
  /** The Node executable that runs the server. */
  readonly node: string;
}

export interface WorkbenchOptions {
  readonly install: ServerInstall;
  readonly chrome: string;
  /** The extension to install before the server starts. */
  readonly vsix?: string | undefined;
  readonly env?: Readonly<Record<string, string>>;
  /** Leaves no Node.js on the server's PATH. */
  readonly withoutNode?: boolean;
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly keybindings?: readonly { readonly key: string; readonly command: string }[];
  /** Uses a default profile with no settings, and all built-in extensions. */
  readonly asItComes?: boolean;
  /** Draws every frame in a full browser with all built-in extensions, so that timings are realistic. */
  readonly isMeasured?: boolean;
  /** Machine-scoped settings, which a workspace can't override. */
  readonly machineSettings?: Readonly<Record<string, unknown>>;
  /**
   * Whether a window can load an extension under development and run tests. UI tests leave this option off, because
   * newer servers require a flag for it that also hides notifications.
   */
  readonly development?: boolean;
  /** Whether VS Code asks if a folder is trusted, as it does for real users. */
  readonly workspaceTrust?: boolean;
  /** The number of image pixels per CSS pixel in screenshots. */
  readonly deviceScaleFactor?: number;
}

export interface WindowOptions {
  /** A folder, or a `.code-workspace` file. Undefined for an empty window. */
  readonly open: string | undefined;
  readonly payload?: readonly (readonly [string, string])[];
  /** Runs before the page navigates to the workbench. */
  readonly prepare?: (page: Page) => Promise<void>;
}

export interface Workbench {
  /** The folder that holds all files written during this test run. */
  readonly dir: string;
  readonly home: string;
  readonly log: () => string;
  readonly uri: (file: string) => string;
  readonly openWindow: (options: WindowOptions) => Promise<Page>;
  /** Installs or updates an extension. Windows that open afterward use it. */
  readonly install: (vsix: string) => void;
  /** Stops VS Code, uninstalls an extension and restarts VS Code to run its uninstall hook. */
  readonly uninstall: (extension: string, isDone: () => boolean) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Turns off distracting features, so that only this extension is visible. */
const QUIET_SETTINGS = {
  'workbench.startupEditor': 'none',
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'workbench.tips.enabled': false,
  'telemetry.telemetryLevel': 'off',
  'extensions.autoCheckUpdates': false,
  'extensions.autoUpdate': false,
  'extensions.ignoreRecommendations': true,
  'chat.disableAIFeatures': true,
  'chat.commandCenter.enabled': false,
  'remote.autoForwardPorts': false,
  'git.enabled': false,
  // Match desktop VS Code. In a browser, auto save is on by default.
  'files.autoSave': 'off',
  'security.workspace.trust.untrustedFiles': 'open',
  'security.workspace.trust.startupPrompt': 'always',
  'window.commandCenter': false,
  // Tests change the theme by emulating the system's color scheme.
  'window.autoDetectColorScheme': true,
  // The browser paints without a GPU, so every animation costs CPU time.
  'workbench.reduceMotion': 'on',
  'editor.cursorBlinking': 'solid',
};

const CHROME_FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-dev-shm-usage',
];

/** A server started in another editor's terminal must not inherit that editor's settings. */
const FOREIGN_ENV = /^(CODE_SERVER_|VSCODE_|ELECTRON_|NODE_OPTIONS$|CTX_HOME$|CTX_ADMIN_TOKEN$|XDG_)/;

function cleanEnv(home: string, more: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !FOREIGN_ENV.test(name));
  return { ...Object.fromEntries(kept), HOME: home, USERPROFILE: home, ...more };
}

/** Creates a folder with the programs that the extension uses, but no Node.js, which many of its users lack. */
function linkProgramsExceptNode(folder: string): string {
  fs.mkdirSync(folder);
  for (const name of ['git', 'sh', 'bash'])
    fs.symlinkSync(findCommand(name, process.env) ?? assert.fail(`${name} is missing`), path.join(folder, name));
  return folder;
}

export function within<T>(promise: Promise<T>, deadlineMs: number, what: string): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`${what}: not within ${deadlineMs} ms`)), deadlineMs);
    promise.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}

function listeningPort(server: ChildProcess, log: () => string): Promise<number> {
  return new Promise((resolve, reject) => {
    const look = (): void => {
      const port = /Extension host agent listening on (\d+)/.exec(log())?.[1];
      if (port !== undefined) resolve(Number(port));
    };
    server.stdout?.on('data', look);
    server.stderr?.on('data', look);
    server.once('error', reject);
    server.once('exit', (code) => reject(new Error(`the VS Code server exited with ${code}\n${log().slice(-2000)}`)));
  });
}

/** Stops the server's whole process group, which includes extension hosts and language servers. */
function signalGroup(server: ChildProcess, name: NodeJS.Signals): void {
  try {
    if (server.pid !== undefined) process.kill(-server.pid, name);
  } catch {
    // The process group has already ended.
  }
}

async function endGroup(server: ChildProcess): Promise<void> {
  const gone = new Promise<void>((resolve) => {
    if (server.exitCode !== null || server.signalCode !== null) resolve();
    else server.once('exit', () => resolve());
  });
  signalGroup(server, 'SIGTERM');
  await within(gone, 5_000, 'end of the VS Code server').catch(() => undefined);
  signalGroup(server, 'SIGKILL');
}

/**
 * Stops the hub that a test started. The hub is designed to keep running after its window closes, so this function
 * finds it through hub.json.
 */
async function endHub(home: string): Promise<void> {
  const hub = readHub(home);
  if (hub === undefined || !isProcessAlive(hub.pid)) return;
  process.kill(hub.pid, 'SIGTERM');
  await until('the hub ends', () => !isProcessAlive(hub.pid), 20_000).catch((error: unknown) => {
    process.kill(hub.pid, 'SIGKILL');
    throw error;
  });
}

interface Layout {
  readonly dir: string;
  readonly home: string;
  readonly args: readonly string[];
}

function layOut({
  install,
  settings,
  keybindings = [],
  machineSettings,
  asItComes,
  isMeasured,
}: WorkbenchOptions): Layout {
  // Keep the folder name short, because socket paths must be shorter than 108 characters.
  const dir = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-ui-')));
  const make = (name: string): string => {
    fs.mkdirSync(path.join(dir, name), { recursive: true });
    return path.join(dir, name);
  };
  const user = make('user');
  const isLean = asItComes !== true && isMeasured !== true;
  const writeJson = (folder: string, value: unknown): void =>
    fs.writeFileSync(path.join(make(folder), 'settings.json'), JSON.stringify(value, null, 2));
  writeJson('user/User', { ...(asItComes === true ? {} : QUIET_SETTINGS), ...(isLean && LEAN_SETTINGS), ...settings });
  fs.writeFileSync(path.join(user, 'User/keybindings.json'), JSON.stringify(keybindings));
  // Browser windows treat this server as a remote machine with its own settings.
  writeJson('user/Machine', machineSettings ?? {});
  const args = ['--server-data-dir', make('server'), '--user-data-dir', user, '--extensions-dir', make('extensions')];
  if (isLean) args.push(...linkBuiltInExtensions(install.main, make('built-in')));
  return { dir, home: make('home'), args };
}

export async function openWorkbench(options: WorkbenchOptions): Promise<Workbench> {
  const layout = layOut(options);
  const env = cleanEnv(layout.home, options.env ?? {});
  if (options.withoutNode === true) env['PATH'] = linkProgramsExceptNode(path.join(layout.dir, 'bin'));
  const { main, node } = options.install;
  const install = (vsix: string): void =>
    void execFileSync(node, [main, '--install-extension', vsix, ...layout.args], { env, stdio: 'pipe' });
  if (options.vsix !== undefined) install(options.vsix);
  const flags = [
    ...['--host', '127.0.0.1', '--port', '0', '--without-connection-token', '--accept-server-license-terms'],
    ...['--telemetry-level', 'off'],
    ...(options.workspaceTrust === true ? [] : ['--disable-workspace-trust']),
    ...(options.development === true ? ['--enable-smoke-test-driver'] : []),
  ];
  const start = (): ChildProcessByStdio<null, Readable, Readable> =>
    spawn(node, [main, ...flags, ...layout.args], { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const server = start();
  let log = '';
  for (const stream of [server.stdout, server.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (log += text));
  }
  let browser: BrowserContext | undefined;
  const endAtExit = (): void => signalGroup(server, 'SIGKILL');
  process.once('exit', endAtExit);
  const close = async (): Promise<void> => {
    await browser?.close().catch(() => undefined);
    await endGroup(server);
    await endHub(layout.home);
    process.off('exit', endAtExit);
    if (process.env['CTX_TEST_KEEP'] === undefined) {
      fs.rmSync(layout.dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
    } else console.error(`kept ${layout.dir}`);
  };
  const runUntil = async (description: string, condition: () => boolean): Promise<void> => {
    const next = start();
    for (const stream of [next.stdout, next.stderr]) stream.resume();
    await until(description, condition, 60_000).finally(() => endGroup(next));
  };
  const uninstall = async (extension: string, isDone: () => boolean): Promise<void> => {
    await endGroup(server);
    execFileSync(node, [main, '--uninstall-extension', extension, ...layout.args], { env, stdio: 'pipe' });
    // Older versions mark the extension as removed on one start, and run its hook on the next.
    const marks = path.join(layout.dir, 'extensions', '.obsolete');
    const isMarked = (): boolean => isDone() || (fs.statSync(marks, { throwIfNoEntry: false })?.size ?? 0) > 0;
    await runUntil('the extension is marked as removed', isMarked);
    await runUntil('the uninstall hook has run', isDone);
  };
  try {
    const port = await within(
      listeningPort(server, () => log),
      30_000,
      'start of the VS Code server',
    );
    const isLean = options.isMeasured !== true;
    browser = await chromium.launchPersistentContext(path.join(layout.dir, 'chrome'), {
      executablePath: isLean ? preferHeadlessShell(options.chrome) : options.chrome,
      viewport: { width: 1280, height: 800 },
      deviceScaleFactor: options.deviceScaleFactor ?? 1,
      args: [...CHROME_FLAGS, ...(isLean ? LEAN_CHROME_FLAGS : [])],
    });
    const context = browser;
    await context.grantPermissions(['clipboard-read', 'clipboard-write']);
    if (isLean) await context.addInitScript(SKIP_DRAWING + READ_MESSAGES_DIRECTLY);
    const openWindow = (window: WindowOptions): Promise<Page> => goTo(context, port, window);
    const uri = (file: string): string => `vscode-remote://127.0.0.1:${port}${file}`;
    return { dir: layout.dir, home: layout.home, log: () => log, uri, openWindow, install, uninstall, close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function goTo(context: BrowserContext, port: number, window: WindowOptions): Promise<Page> {
  const page = await context.newPage();
  // The stack tells VS Code's own errors from those of the extension's pages.
  page.on('pageerror', (error) => console.error(`[page error] ${error.stack ?? error.message}`));
  await window.prepare?.(page);
  const payload = JSON.stringify([['skipWelcome', 'true'], ['skipReleaseNotes', 'true'], ...(window.payload ?? [])]);
  const query = new URLSearchParams({
    ...(window.open === undefined
      ? { ew: 'true' }
      : { [window.open.endsWith('.code-workspace') ? 'workspace' : 'folder']: window.open }),
    payload,
  });
  // The caller is responsible for waiting until the workbench loads.
  await page.goto(`http://127.0.0.1:${port}/?${query.toString()}`, { waitUntil: 'commit', timeout: 60_000 });
  return page;
}
