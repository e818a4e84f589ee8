/** Runs the local hub using the extension's settings, and remembers whether the user wants it running. */

import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { isOlderVersion } from '../../core/base/version-order';
import { type DepartedHub, findDepartedHub } from '../../core/client/state/departed-hub';
import { ctxHome, isProcessAlive } from '../../core/machine/files/platform';
import { readLocalStatus } from '../../core/machine/local-hub/control-client';
import { getDevContainerWarning } from '../../core/machine/local-hub/dev-container';
import { readHubFile } from '../../core/machine/local-hub/hub-file';
import { isTeamHub, LOCKOUT_ALERT, type OpeningPlan, planOpening } from '../../core/machine/local-hub/private-hub';
import { readSavedStart } from '../../core/machine/local-hub/saved-start';
import {
  showInfo,
  setContext,
  getSetting,
  showWarning,
  createAction,
  DISMISS_ACTION,
  showConfirmation,
  showError,
  showSuccess,
} from '../common/vscode-helpers';
import { type BundleCopy, copyBundles, readStartedHub, removeOldCopies } from './bundle-copy';
import {
  ensureLocalHub,
  findRunningHub,
  hasCrashed,
  type LocalHubOptions,
  readHubText,
  runCtx,
  type LocalHubInfo,
  stopLocalHub,
  openLocalHub,
  resolveUserPath,
  restartWithSemanticSearch,
} from './local-hub';
import { findUpdateWarning } from './standalone-node';

const AUTO_START_KEY = 'localHubWanted';
/** Storage key for the extension version that last offered to restart the hub. */
const RESTART_OFFERED_KEY = 'versionSkewTold';
/** Storage key for the platform warning that the user last saw. */
const PLATFORM_WARNING_KEY = 'platformWarningShown';
/** Automatic restarts stop after this many crashes, so the user can investigate. */
const MAX_RESTARTS = 3;
const RESTART_WINDOW_MS = 10 * 60_000;

const MAX_PORT = 65_535;

export class HubService {
  private restartTimes: readonly number[] = [];
  /** The nonce of the hub process that was last checked for locked-out teammates. */
  private checkedNonce: string | undefined;
  private pendingRestart: Promise<boolean> | undefined;

  constructor(
    private readonly context: vscode.ExtensionContext,
    private readonly log: vscode.LogOutputChannel,
    readonly version: string,
  ) {
    // The menus need to know this even in Restricted Mode, where the extension doesn't contact the hub.
    const pid = readHubFile(this.dataDir)?.pid;
    setContext('ctxHub.localHubRuns', pid !== undefined && isProcessAlive(pid));
  }

  get dataDir(): string {
    const configuredDir = getSetting('ctxHub.localHub.dataDirectory').trim();
    return configuredDir === '' ? ctxHome(process.env, 'hub-data') : resolveUserPath(configuredDir, os.homedir());
  }

  /** Whether the hub was shut down cleanly. A crash leaves `hub.json` behind. */
  get isShutDown(): boolean {
    return readHubFile(this.dataDir) === undefined;
  }

  async find(): Promise<LocalHubInfo | undefined> {
    const runningHub = await findRunningHub(this.dataDir);
    setContext('ctxHub.localHubRuns', runningHub !== undefined);
    if (runningHub !== undefined) void this.checkAlerts(runningHub);
    return runningHub;
  }

  /** Starts the hub if needed, and enables automatic restarts after a crash or reboot. */
  async start(): Promise<LocalHubInfo> {
    await this.setAutoStart(true);
    const progress = { location: vscode.ProgressLocation.Window, title: 'Starting the local hub' };
    const hub = await vscode.window.withProgress(progress, () => ensureLocalHub(this.getOptions()));
    this.log.info(`the local hub is running on ${hub.address} (pid ${hub.pid}, version ${hub.version})`);
    setContext('ctxHub.localHubRuns', true);
    void this.warnAboutPlatform();
    void this.checkAlerts(hub);
    return hub;
  }

  /** Starts the hub without being asked. A failure is worth a notification only if teammates depend on the hub. */
  private async startAutomatically(): Promise<LocalHubInfo | undefined> {
    try {
      const hub = await this.start();
      if (!hub.isPrivate) showSuccess(`The local hub is open to your network again, on port ${hub.port}`);
      return hub;
    } catch (error) {
      this.log.error(`failed to start the local hub: ${getErrorMessage(error)}`);
      if (await isTeamHub(this.dataDir))
        void showError(getErrorMessage(error), createAction('Start Local Hub', 'ctxHub.startLocalHub'));
      return undefined;
    }
  }

  /**
   * Explains what opening a private hub means.
   * @returns undefined unless the user agreed
   */
  async askToOpen(hub: LocalHubInfo): Promise<OpeningPlan | undefined> {
    const plan = await planOpening(this.dataDir, hub, process.env);
    if (plan === undefined) {
      const problem =
        "The hub is private, and the editor can't open it, because it doesn't know all of the hub's options.";
      const advice = isOlderVersion(hub.version, this.version)
        ? 'If it has none, run "Stop Local Hub" and try again. Otherwise, restart it in a terminal with its options and --host 0.0.0.0.'
        : 'Restart it where it was started, with its options and --host 0.0.0.0.';
      void showWarning(`${problem} ${advice}`, DISMISS_ACTION);
      return undefined;
    }
    const detail = `Only this machine can reach your hub now. ${plan.explanation}`;
    return (await showConfirmation('Open your hub to the network?', detail, 'Open to Network')) ? plan : undefined;
  }

  async open(plan: OpeningPlan): Promise<void> {
    await this.setAutoStart(true);
    const progress = { location: vscode.ProgressLocation.Window, title: 'Opening the hub' };
    await vscode.window.withProgress(progress, () => openLocalHub(plan, this.getOptions()));
    showSuccess(`The local hub is open to your network, on port ${plan.port}`);
  }

  async setSemanticSearch(isOn: boolean): Promise<void> {
    const title = isOn ? 'Downloading and loading the model for semantic search' : 'Restarting the local hub';
    const progress = { location: vscode.ProgressLocation.Notification, title };
    // Otherwise, a project that loses its connection would start the hub again with the previous options.
    await this.setAutoStart(false);
    try {
      await vscode.window.withProgress(progress, () => restartWithSemanticSearch(isOn, this.getOptions()));
    } finally {
      await this.setAutoStart(true);
    }
  }

  /** Looks at each hub process once. An update of VS Code starts the extension again, so that is often enough. */
  private async checkAlerts(hub: LocalHubInfo): Promise<void> {
    if (this.checkedNonce === hub.nonce) return;
    this.checkedNonce = hub.nonce;
    if ((await this.localId()) === undefined) return;
    const status = await readLocalStatus(hub).catch(() => undefined); // The hub may have just stopped.
    const alerts = status?.troubles ?? [];

    // A hub that was started outside the editor may have environment variables that the editor lacks.
    const isOwn = readStartedHub(ctxHome(process.env))?.nonce === hub.nonce;
    if (isOwn && this.canAutoStart && alerts.some(({ name }) => name === 'node_deleted'))
      return this.restartOnNewNode();
    const lockout = alerts.find(({ name }) => name === LOCKOUT_ALERT);
    if (hub.isPrivate && lockout !== undefined) await this.warnAboutLockout(lockout);
  }

  private async restartOnNewNode(): Promise<void> {
    this.log.info("an update has deleted the local hub's Node.js; restarting the hub");
    await stopLocalHub(this.getOptions()).catch((error: unknown) => this.log.error(getErrorMessage(error)));
    await this.startAutomatically();
  }

  private async warnAboutLockout(lockout: { readonly what: string }): Promise<void> {
    const run = async (): Promise<void> => {
      const currentHub = await this.start();
      const plan = currentHub.isPrivate ? await this.askToOpen(currentHub) : undefined;
      if (plan !== undefined) await this.open(plan);
    };
    await showWarning(lockout.what, { title: 'Open to Network…', run }).catch((error: unknown) =>
      showError(getErrorMessage(error), DISMISS_ACTION),
    );
  }

  /** Tells the user, once, if this environment will stop the hub or delete its data. */
  private async warnAboutPlatform(): Promise<void> {
    const warning = (await findUpdateWarning()) ?? getDevContainerWarning(this.dataDir, process.env);
    if (warning === undefined || this.context.globalState.get(PLATFORM_WARNING_KEY) === warning) return;
    await this.context.globalState.update(PLATFORM_WARNING_KEY, warning);
    await showWarning(warning);
  }

  /** Stops the hub until the user starts it again. */
  async stop(): Promise<void> {
    await this.setAutoStart(false);
    await stopLocalHub(this.getOptions());
    setContext('ctxHub.localHubRuns', false);
  }

  /** Starts the hub (after a reboot, for example) unless the user has explicitly stopped it. */
  async startOnDemand(): Promise<LocalHubInfo | undefined> {
    if (this.canAutoStart) return this.startAutomatically();
    this.log.info('the local hub is not running, and automatic start is off');
    return undefined;
  }

  /** @returns whether the hub was restarted */
  restartIfCrashed(): Promise<boolean> {
    this.pendingRestart ??= this.restartOnce().finally(() => (this.pendingRestart = undefined));
    return this.pendingRestart;
  }

  private async restartOnce(): Promise<boolean> {
    if (!(await hasCrashed(this.dataDir))) return false;
    // A crash leaves `hub.json` behind, so the file watcher doesn't report it.
    setContext('ctxHub.localHubRuns', false);
    if (!this.canAutoStart || (await this.findDeparted()) !== undefined) return false;

    const recentRestarts = this.restartTimes.filter((time) => time > Date.now() - RESTART_WINDOW_MS);
    if (recentRestarts.length === MAX_RESTARTS) return false;
    this.restartTimes = [...recentRestarts, Date.now()];

    this.log.warn('the local hub crashed; restarting it');
    try {
      return (await this.startAutomatically()) !== undefined;
    } finally {
      const logUri = vscode.Uri.file(path.join(this.dataDir, 'hub.log'));
      if (this.restartTimes.length === MAX_RESTARTS) {
        void showWarning(`The local hub has crashed ${MAX_RESTARTS} times. Check its log for the cause.`, {
          title: 'Show Log',
          run: () => vscode.window.showTextDocument(logUri),
        });
      }
    }
  }

  private get canAutoStart(): boolean {
    const shouldAutoStart =
      this.context.globalState.get(AUTO_START_KEY) === true && getSetting('ctxHub.localHub.startOnDemand');
    return shouldAutoStart && vscode.workspace.isTrusted;
  }

  private async setAutoStart(isEnabled: boolean): Promise<void> {
    await this.context.globalState.update(AUTO_START_KEY, isEnabled);
  }

  /** Offers to restart the hub after an extension update, because the hub is still running the old version. */
  async offerRestart({ version, isPrivate }: LocalHubInfo): Promise<void> {
    const alreadyOffered = this.context.globalState.get(RESTART_OFFERED_KEY) === this.version;
    // Never downgrade a newer hub that another editor started, because this version might not be able to read its data.
    if (alreadyOffered || !isOlderVersion(version, this.version)) return;
    await this.context.globalState.update(RESTART_OFFERED_KEY, this.version);

    const mismatch = `The local hub is running version ${version}, but the extension is version ${this.version}.`;
    // Without its options, an open hub would come back private and unprotected.
    if (!isPrivate && (await readSavedStart(this.dataDir)) === undefined)
      return showInfo(`${mismatch} To update it, restart it in a terminal with the same options.`, DISMISS_ACTION);
    await showInfo(`${mismatch} Restart the hub to update it. No data will be lost.`, {
      title: 'Restart Hub',
      run: async () => {
        await stopLocalHub(this.getOptions());
        await this.start();
      },
    });
  }

  /**
   * Returns the local hub's ID. It is undefined after the hub has moved away, so that no project uses or starts the old
   * copy.
   */
  async localId(): Promise<string | undefined> {
    return (await this.findDeparted()) === undefined ? readHubText(this.dataDir, 'hub.id') : undefined;
  }

  /** Whether others can read what the local hub receives, now or when it is next opened. */
  async isShared(): Promise<boolean> {
    if ((await this.localId()) === undefined) return false;
    return (await this.find())?.isPrivate === false || isTeamHub(this.dataDir);
  }

  /** Finds out where the local hub has gone, if the data directory has only an old copy of it. */
  findDeparted(): Promise<DepartedHub | undefined> {
    return findDepartedHub(process.env, this.dataDir);
  }

  adminToken(): Promise<string | undefined> {
    return readHubText(this.dataDir, 'admin.token');
  }

  /**
   * Returns the copy of the CLI for this extension version. The copy is in a folder that survives extension updates.
   */
  installCli(): Promise<BundleCopy> {
    const { distDir, home, version } = this.getOptions();
    return copyBundles(distDir, home, version);
  }

  /**
   * Runs a `ctx` command and parses its JSON output.
   * @param allowPartial accept the output even if the command exits with an error
   */
  async runJsonCommand<T>(cwd: string, args: readonly string[], timeoutMs: number, allowPartial = false): Promise<T> {
    const { script } = await this.installCli();
    const { code, stdout, stderr } = await runCtx(script, [...args, '--json'], timeoutMs, cwd);
    if (stdout !== '' && (code === 0 || allowPartial)) return JSON.parse(stdout) as T;
    throw new HubError('bad_data', stderr.replaceAll(/^ctx: /gm, '').trim() || `exit code ${code}`);
  }

  /**
   * Appends the `ctx` launcher's folder to the integrated terminal's PATH, so that any existing program named ctx takes
   * precedence.
   */
  async addCliToPath(): Promise<void> {
    const { binDir } = await this.installCli();
    const variables = this.context.environmentVariableCollection;
    variables.description = 'Adds the ctx command to the PATH';
    variables.append('PATH', path.delimiter + binDir);
    await removeOldCopies(ctxHome(process.env), (await this.find())?.version);
  }

  /** The setting wins if the user has set it. Otherwise, the editor uses the port that `ctx` in a terminal does. */
  private getPort(): number {
    const settingPort = getSetting('ctxHub.localHub.port');
    const isSet = vscode.workspace.getConfiguration().inspect('ctxHub.localHub.port')?.globalValue !== undefined;
    const text = process.env['CTX_HUB_PORT']?.trim() ?? '';
    if (isSet || text === '') return settingPort;

    const port = Number(text);
    if (/^\d+$/.test(text) && port >= 1 && port <= MAX_PORT) return port;
    this.log.warn(`CTX_HUB_PORT isn't a port from 1 to ${MAX_PORT}, so the local hub uses ${settingPort}`);
    return settingPort;
  }

  private getOptions(): LocalHubOptions {
    return {
      distDir: path.join(this.context.extensionPath, 'dist'),
      home: ctxHome(process.env),
      dataDir: this.dataDir,
      port: this.getPort(),
      version: this.version,
      log: (line) => this.log.info(line),
    };
  }
}
