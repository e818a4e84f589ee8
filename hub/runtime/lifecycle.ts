/**
 * Starts a hub. When the hub shuts down or fails to start, its resources are closed in the reverse of the order they
 * were opened.
 */

import { randomBytes } from 'node:crypto';
import fsp from 'node:fs/promises';
import type { Logger } from 'pino';
import { HubError } from '../../core/base/errors';
import { rethrowFileError } from '../../core/machine/files/file-errors';
import { processStartTime } from '../../core/machine/files/platform';
import { removeHubFile, writeHubFile, type HubFile } from '../../core/machine/local-hub/hub-file';
import { clearLastExit, findLastExit, writeLastExit } from '../../core/machine/local-hub/last-exit';
import { mintToken } from '../../core/machine/mint-token';
import type { HubConfig } from '../config/config';
import { createDataFolders, dataFiles, lockDataDirectory, prepareDataDirectory } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { DiskReserve } from '../data-dir/disk-reserve';
import { readWholeFile } from '../data-dir/durable-file';
import { recordAccess } from '../engine/access-recorder';
import { openFileEngine } from '../engine/file-engine';
import type { LogEngine } from '../engine/log-engine';
import { WithheldRecorder } from '../engine/withheld-recorder';
import { Alerts, formatAlert } from '../monitoring/alerts';
import { createStdoutAuditLog, openAuditLog } from '../monitoring/audit-log';
import type { WriteErrorHandler } from '../monitoring/logger';
import { createSecret, openCertificate, openHubKey, writeSecret } from '../network/tls-certificate';
import { openAdminToken, watchAdminToken } from './admin-token';
import { createBootstrapView } from './bootstrap-server';
import { listAccessAlerts } from './confirm-access';
import { explainFullDisk, watchCertificate, watchDisk } from './health-checks';
import { chooseHost, type ExposureOptions, isOnlyHere, saveStartOptions, watchLockout } from './network-exposure';
import { type OpenedEngine, openEngine } from './open-engine';
import { recover } from './recovery';
import { DATABASE_LOSS_SUBJECT, describeLoss, describeRecovery } from './recovery-report';
import type { RunningHubDeps } from './running-hub';

export type StartedHub = Awaited<ReturnType<typeof startHub>>;

interface StartOptions extends ExposureOptions {
  readonly config: HubConfig;
  readonly version: string;
  readonly openLog: (onWriteError: WriteErrorHandler) => Logger;
  readonly onProgress: (doneBytes: number, totalBytes: number) => void;
  /** Called with a message listing the nodes that a new cluster is still waiting for. */
  readonly onWaiting: (message: string) => void;
  /** Called once the data directory belongs to this process. */
  readonly onLocked: () => void;
  readonly signal: AbortSignal;
  /** Logs an unexpected error and exits, so that the hub doesn't acknowledge any more requests. */
  readonly crash: (error: unknown) => void;
}

type CleanupStep = () => void | Promise<void>;

/** Starts a hub, and closes whatever was already opened if that fails. */
export async function startHub(options: StartOptions) {
  const cleanupSteps: CleanupStep[] = [];
  const cleanUp = async (): Promise<void> => {
    for (const step of cleanupSteps.splice(0).reverse()) await step();
  };
  try {
    return await openHub(options, (step) => void cleanupSteps.push(step), cleanUp);
  } catch (error) {
    await cleanUp();
    throw error;
  }
}

/** Copies existing secrets into an empty secrets directory, because clients would reject a hub with a different key. */
async function copySecrets(dataDir: string, secretsDir: string): Promise<void> {
  const localFiles = dataFiles(dataDir);
  const sharedFiles = dataFiles(secretsDir);
  if (secretsDir === dataDir || (await nodeDisk.stat(sharedFiles.hubKey)) !== undefined) return;
  // Copy the key last, because an interrupted copy is retried only if the key is missing.
  for (const name of ['adminToken', 'hubKey'] as const) {
    const bytes = await readWholeFile(nodeDisk, localFiles[name]);
    if (bytes !== undefined) await createSecret(sharedFiles[name], bytes.toString());
  }
}

/** Refuses to start with a new hub key if existing clients have pinned the old key. */
async function rejectNewKey(file: string, { engine }: OpenedEngine): Promise<void> {
  const clientCount = engine.clients.list().filter(({ revoked_at }) => revoked_at === undefined).length;
  if (clientCount === 0) return;
  await fsp.unlink(file);
  const problem = `${file} is missing, and this hub's ${clientCount} clients would reject a new key`;
  const advice =
    'Restore it from a backup or from another hub on the same database. If it is permanently lost, start the hub with ' +
    '--new-key. Every project must then reconnect.';
  throw new HubError('config', `${problem}.`, { advice });
}

/** Opens everything that the server needs: the data directory, the logs, the keys and tokens, and the engine. */
async function prepareHub(options: StartOptions, addCleanup: (step: CleanupStep) => void) {
  const { config, version, crash, onWaiting } = options;
  const { dataDir, secretsDir } = config;
  process.umask(0o077);
  const reserve = new DiskReserve(dataDir);
  // Release the reserved space so that the hub can start on a full disk and still serve reads.
  reserve.release();
  await prepareDataDirectory(nodeDisk, dataDir);
  const lock = await lockDataDirectory(dataDir, crash);
  addCleanup(lock.release);
  options.onLocked();
  const lastExit = findLastExit(dataDir);

  // Raises the alert, or clears it when there is no error. It is safe to refer to `alerts` here: the logger reports
  // failures only when it writes, and nothing is logged before `alerts` is created.
  const reportWriteError = (logName: string, error: Error | undefined): void =>
    alerts.report(logName, error && { name: 'hub_log', what: `${logName} cannot be written: ${error.message}.` });
  const log = options.openLog((error) => reportWriteError("The hub's log", error));
  const alerts = new Alerts(log);
  addCleanup(() => alerts.close());
  const audit = config.auditToStdout
    ? createStdoutAuditLog()
    : openAuditLog(dataDir, (error) => reportWriteError('audit.jsonl', error));
  addCleanup(audit.close);

  // Validate the certificate first, because reading the log may take a while.
  if (config.certificate !== undefined) openCertificate(config.certificate);
  await createDataFolders(nodeDisk, secretsDir).catch(rethrowFileError('create', secretsDir));
  await copySecrets(dataDir, secretsDir);
  const { hubKey: hubKeyFile } = dataFiles(secretsDir);
  const hadKey = (await nodeDisk.stat(hubKeyFile)) !== undefined;
  let key = await openHubKey(hubKeyFile);
  const { trust: initialTrust } = key;

  const nonce = randomBytes(16).toString('hex');
  const controlToken = mintToken('ctl');
  const readerToken = mintToken('mac');
  const stopController = new AbortController();
  const stop = (): void => stopController.abort();
  const saveEndpoint = (endpoint: Pick<HubFile, 'address' | 'port' | 'waiting' | 'only_here'>): Promise<void> =>
    writeHubFile(dataDir, {
      pid: process.pid,
      nonce,
      version,
      ...endpoint,
      started_at: new Date().toISOString(),
      process_start: processStartTime(process.pid),
      control_token: controlToken.text(),
      reader_token: readerToken.text(),
      trust: key.trust,
    });

  const sharedDeps = { config, nonce, controlToken, audit, log, crash, stop };
  const signal = AbortSignal.any([options.signal, stopController.signal]);
  const warn = (message: string): void => log.warn(message);
  const hasDatabase = config.database !== undefined;
  const recoverData = async (engine: LogEngine) => {
    const recovery = await recover(engine, { dataDir, hubKeys: [key.key], hasDatabase, signal, warn });
    alerts.report(DATABASE_LOSS_SUBJECT, recovery.loss && describeLoss(recovery.loss));
    const notice = hasDatabase ? undefined : describeRecovery(recovery);
    if (notice !== undefined) options.onNotice(notice);
    return recovery;
  };
  const openedEngine = await openEngine({
    ...options,
    reserve,
    bootstrapView: createBootstrapView({ ...sharedDeps, onWaiting, saveEndpoint }),
    signal,
    key: () => key,
    replaceKey: async (pem) => {
      await writeSecret(hubKeyFile, pem);
      key = await openHubKey(hubKeyFile);
    },
    beforeConversion: async () => {
      const engine = await openFileEngine({ folder: dataDir, warn });
      await recoverData(engine).finally(() => engine.close());
    },
    warn,
  });
  addCleanup(() => openedEngine.engine.close());

  // A node that joins a cluster replaces the key that it generated with the cluster's.
  const hasGeneratedKey = !hadKey && key.trust === initialTrust;
  if (hasGeneratedKey && !config.newKey) await rejectNewKey(hubKeyFile, openedEngine);
  const { storedToken: storedAdminToken, tokenText: newAdminToken } = await openAdminToken(secretsDir, key.trust);
  if (newAdminToken !== undefined) audit.note('admin_token_made', { token_id: storedAdminToken.id });

  const listEngineAlerts = openedEngine.engine.alerts;
  alerts.addSource(
    config.database === undefined ? () => explainFullDisk(listEngineAlerts(), dataDir) : listEngineAlerts,
  );
  const recovery = config.cluster === undefined ? await recoverData(openedEngine.engine) : undefined;
  const accessRecorder = await recordAccess(openedEngine.engine, audit, key.trust);
  const withheldRecorder = new WithheldRecorder(openedEngine.engine, audit, key.key);
  withheldRecorder.followErasedLines();
  withheldRecorder.recordHolds(recovery?.holds ?? []);
  const recordingDeps = {
    withheldRecorder,
    audit: accessRecorder.audit,
    openedEngine: { ...openedEngine, engine: accessRecorder.engine },
  };
  const deps: RunningHubDeps = {
    ...sharedDeps,
    ...recordingDeps,
    version,
    alerts,
    key,
    adminToken: storedAdminToken,
    readerToken,
  };
  return { deps, reserve, lastExit, newAdminToken, stopSignal: stopController.signal, saveEndpoint };
}

/** Starts the server and the background checks. */
async function openHub(options: StartOptions, addCleanup: (step: CleanupStep) => void, cleanUp: CleanupStep) {
  const { deps, reserve, lastExit, newAdminToken, stopSignal, saveEndpoint } = await prepareHub(options, addCleanup);
  const { config, version, log, audit, openedEngine, alerts } = deps;
  const { dataDir } = config;

  // Import lazily, because the module is large and other commands don't need it.
  const { RunningHub } = await import('./running-hub');
  const host = chooseHost(deps, options);
  const isOnlyOnThisMachine = isOnlyHere(deps, host);
  const hub = new RunningHub(deps, isOnlyOnThisMachine);
  // Closing the hub closes its server and engine, in the right order.
  addCleanup(() => hub.close());
  if (config.certificate !== undefined) {
    const report = alerts.report.bind(alerts, 'certificate');
    addCleanup(watchCertificate(config.certificate, report, (certificate) => hub.useCertificate(certificate)));
  }

  alerts.addSource(() => listAccessAlerts(openedEngine.engine, dataDir));
  for (const cause of listAccessAlerts(openedEngine.engine, dataDir))
    options.onNotice(`warning: ${formatAlert(cause)}`);

  const port = await hub.listen(host, config.port);
  const { address } = hub;
  audit.note('hub_start', { version, address, protections: config.protections.join(' ') });
  const savedStart = await saveStartOptions(deps, port, options);
  if (isOnlyOnThisMachine) await watchLockout(deps, port, savedStart, options);
  await saveEndpoint({ address, port, only_here: isOnlyOnThisMachine });
  // The old `hub.json`, which has just been replaced, was the only trace of a kill.
  if (lastExit !== undefined) writeLastExit(dataDir, lastExit);

  // `watchDisk` also restores the disk space reserve, which startup may have used.
  addCleanup(watchDisk(openedEngine.engine, dataDir, reserve, alerts));
  addCleanup(() => removeHubFile(dataDir));
  if (config.database !== undefined)
    addCleanup(watchAdminToken(config.secretsDir, (storedAdminToken) => hub.replaceAdminToken(storedAdminToken)));

  log.info({ version, address, data_dir: dataDir, head: openedEngine.engine.head().sequence }, 'hub started');
  addCleanup(() => audit.note('hub_stop'));
  return {
    address,
    /**
     * The admin token and its trust suffix, if the token was created during this startup. The token is shown only once.
     */
    adminToken: newAdminToken,
    /** Aborted when local control asks the hub to stop. */
    stopSignal,
    stop: async (): Promise<void> => {
      log.info('hub stopping');
      clearLastExit(dataDir);
      await cleanUp();
      log.info('hub stopped');
    },
  };
}
