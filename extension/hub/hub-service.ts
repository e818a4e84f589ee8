/** Runs the local hub with the editor's settings, and remembers whether the user wants it to run. */
import path from 'node:path';
import * as vscode from 'vscode';
import { HubError, messageOf } from '../../core/errors';
import { ctxHome } from '../../core/machine/files/platform';
import { inform, setContext, setting, warn } from '../shared/editor';
import { type BundleCopy, copyBundles, removeOldCopies } from './bundle-copy';
import {
  ensureLocalHub,
  findRunningHub,
  hasCrashed,
  isOlder,
  type LocalHubOptions,
  readHubText,
  runCtx,
  type RunningHub,
  stopLocalHub,
} from './local-hub';

const WANTED = 'localHubWanted';
/** The version for which the user was offered a restart of the running hub. */
const SKEW_TOLD = 'versionSkewTold';
/** After more crashes, the user must find the cause. */
const MAX_REVIVALS = 3;
const REVIVALS_WITHIN_MS = 10 * 60_000;

export class HubService {
  /** When a crashed hub was started again. */
  #revivals: readonly number[] = [];
  #reviving: Promise<boolean> | undefined;

  constructor(
    private readonly context: vscode.ExtensionContext,
    private readonly log: vscode.LogOutputChannel,
    readonly version: string,
  ) {}

  get dataDir(): string {
    const own = setting('ctxHub.localHub.dataDirectory').trim();
    return own === '' ? ctxHome(process.env, 'hub-data') : path.resolve(own);
  }

  async find(): Promise<RunningHub | undefined> {
    const running = await findRunningHub(this.dataDir);
    setContext('ctxHub.localHubRuns', running !== undefined);
    return running;
  }

  /** Starts the hub if it does not run. From now on the extension starts it again after a crash or a reboot. */
  async start(): Promise<RunningHub> {
    await this.#want(true);
    const progress = { location: vscode.ProgressLocation.Window, title: 'Starting the local hub' };
    const hub = await vscode.window.withProgress(progress, () => ensureLocalHub(this.#options()));
    this.log.info(`the local hub runs on ${hub.address} (pid ${hub.pid}, version ${hub.version})`);
    return hub;
  }

  /** Stops the hub until the user starts it again. */
  async stop(): Promise<void> {
    await this.#want(false);
    await stopLocalHub(this.#options());
  }

  /** Starts the hub, for example after a reboot, if the user has not stopped it. */
  async startOnDemand(): Promise<RunningHub | undefined> {
    if (this.#isWanted) return this.start();
    this.log.info('the local hub is not running, and was not started');
    setContext('ctxHub.localHubLeft', true);
    return undefined;
  }

  /** Starts the hub again if it has crashed. @returns whether it runs now */
  revive(): Promise<boolean> {
    this.#reviving ??= this.#revive().finally(() => (this.#reviving = undefined));
    return this.#reviving;
  }

  async #revive(): Promise<boolean> {
    if (!this.#isWanted || !(await hasCrashed(this.dataDir))) return false;
    const recent = this.#revivals.filter((at) => at > Date.now() - REVIVALS_WITHIN_MS);
    if (recent.length === MAX_REVIVALS) {
      setContext('ctxHub.localHubLeft', true);
      return false;
    }
    this.#revivals = [...recent, Date.now()];
    this.log.warn('the local hub has crashed and is started again');
    try {
      await this.start();
      return true;
    } catch (error) {
      this.log.error(`the local hub was not started: ${messageOf(error)}`);
      return false;
    } finally {
      const file = vscode.Uri.file(path.join(this.dataDir, 'hub.log'));
      if (this.#revivals.length === MAX_REVIVALS) {
        void warn(`The local hub has crashed ${MAX_REVIVALS} times. The log of the hub says why.`, {
          title: 'Show Log',
          run: () => vscode.window.showTextDocument(file),
        });
      }
    }
  }

  get #isWanted(): boolean {
    const isWanted = this.context.globalState.get(WANTED) === true && setting('ctxHub.localHub.startOnDemand');
    return isWanted && vscode.workspace.isTrusted;
  }

  async #want(wanted: boolean): Promise<void> {
    await this.context.globalState.update(WANTED, wanted);
    setContext('ctxHub.localHubLeft', !wanted);
  }

  /** After an update of the extension, the old version of the hub runs until the user restarts it. */
  async offerRestart({ version }: RunningHub): Promise<void> {
    const told = this.context.globalState.get(SKEW_TOLD) === this.version;
    // Another editor started a newer one. An older version might not read its data.
    if (told || !isOlder(version, this.version)) return;
    await this.context.globalState.update(SKEW_TOLD, this.version);
    const which = `The local hub still runs version ${version}; this extension has version ${this.version}.`;
    await inform(`${which} Restarting it loses nothing.`, {
      title: 'Restart the Hub',
      run: async () => {
        await stopLocalHub(this.#options());
        await this.start();
      },
    });
  }

  localId(): Promise<string | undefined> {
    return readHubText(this.dataDir, 'hub.id');
  }

  adminToken(): Promise<string | undefined> {
    return readHubText(this.dataDir, 'admin.token');
  }

  /** `ctx` of this version, in a folder that an update of the extension does not delete. */
  commandLine(): Promise<BundleCopy> {
    const { distDir, home, version } = this.#options();
    return copyBundles(distDir, home, version);
  }

  /** Runs a command of `ctx` in a folder. @param isPartFine whether an answer counts although something failed */
  async ask<T>(cwd: string, words: readonly string[], timeoutMs: number, isPartFine = false): Promise<T> {
    const { script } = await this.commandLine();
    const { code, stdout, stderr } = await runCtx(script, [...words, '--json'], timeoutMs, cwd);
    if (stdout !== '' && (code === 0 || isPartFine)) return JSON.parse(stdout) as T;
    throw new HubError('bad_data', stderr.replaceAll(/^ctx: /gm, '').trim() || `exit code ${code}`);
  }

  /** Appends `ctx` to the PATH of integrated terminals, so that other programs of that name come first. */
  async offerCommandLine(): Promise<void> {
    const { binDir } = await this.commandLine();
    const variables = this.context.environmentVariableCollection;
    variables.description = 'Adds the command ctx';
    variables.append('PATH', path.delimiter + binDir);
    await removeOldCopies(ctxHome(process.env), (await this.find())?.version);
  }

  #options(): LocalHubOptions {
    return {
      distDir: path.join(this.context.extensionPath, 'dist'),
      home: ctxHome(process.env),
      dataDir: this.dataDir,
      port: setting('ctxHub.localHub.port'),
      version: this.version,
      log: (line) => this.log.info(line),
    };
  }
}
