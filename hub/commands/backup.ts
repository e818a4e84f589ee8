/** `ctx hub backup`: makes a verified copy of a hub's data, whether or not the hub is running. */

import fs from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { pluralize } from '../../core/base/units';
import { getErrno } from '../../core/machine/files/file-errors';
import { requestLocalHub, createNotRespondingError, findLocalHub } from '../../core/machine/local-hub/control-client';
import type { ProgressReporter } from '../../core/machine/terminal/process-io';
import { type DatabaseUrl, readDatabaseUrl } from '../config/database-url';
import { dataFiles } from '../data-dir/data-directory';
import { assertNotInDatabase } from '../data-dir/database-marker';
import { nodeDisk } from '../data-dir/disk';
import { readWholeFile } from '../data-dir/durable-file';
import { DATA_FORMAT, OLDEST_DATA_FORMAT, type Watermark } from '../data-dir/meta-file';
import { backUpData, backUpLines, type BackupReport } from '../store/backup';
import { requireIntact } from '../store/integrity/diagnose';
import { readPages } from '../store/log-reader';
import {
  addHubCommand,
  type HubCommandContext,
  ENGINE_URL_FLAG,
  type CommandFlags,
  type CommandRun,
} from './command-helpers';

type BackupRun = CommandRun<CommandFlags<'secrets' | 'engineUrlFile' | 'keep'>>;

const watermarkSchema = z.object({ sequence: z.int().min(0), length: z.int().min(0), digest: z.string() });

function isReadOnly(dataDir: string): boolean {
  try {
    fs.accessSync(dataDir, fs.constants.W_OK);
    return false;
  } catch (error) {
    return getErrno(error) === 'EROFS';
  }
}

async function readHubKey({ io, flags, dataDir }: BackupRun): Promise<Buffer | undefined> {
  const secretsDir = path.resolve(io.cwd, flags.secrets ?? dataDir);
  const key = await readWholeFile(nodeDisk, dataFiles(secretsDir).hubKey);
  if (key === undefined) {
    io.stderr(
      `ctx: warning: hub.key was not found in ${secretsDir}, so clients won't recognize a hub restored from this backup. Specify the key's directory with --secrets.\n`,
    );
  }
  return key;
}

async function backUp(run: BackupRun, target: string, onProgress: ProgressReporter['update']): Promise<BackupReport> {
  const { dataDir, withLock } = run;
  const copyUpTo = async (watermark: Watermark): Promise<BackupReport> =>
    backUpData({ disk: nodeDisk, folder: dataDir, target, watermark, onProgress, key: await readHubKey(run) });
  const hub = await findLocalHub(dataDir);
  if (hub.kind === 'silent' && hub.host !== undefined) throw createNotRespondingError(dataDir, hub);
  if (hub.kind === 'running') {
    return copyUpTo(watermarkSchema.parse(await requestLocalHub(dataDir, 'backup_point')));
  }
  const verifyAndCopy = async (): Promise<BackupReport> => {
    await assertNotInDatabase(nodeDisk, dataDir);
    const { end } = await requireIntact({ disk: nodeDisk, folder: dataDir, onProgress }, 'No backup was made.');
    return copyUpTo(end);
  };
  // Skip the lock on a read-only file system, where the data can't change and a lock file can't be created.
  return isReadOnly(dataDir) ? verifyAndCopy() : withLock(verifyAndCopy);
}

/** Backs up a hub whose entries are in a database. The hub keeps running. */
async function backUpDatabase(
  run: BackupRun,
  url: DatabaseUrl,
  target: string,
  onRead: ProgressReporter['update'],
): Promise<BackupReport> {
  const { io, dataDir: folder } = run;
  const { openPostgresEngine } = await import('../engine/postgres/open');
  const engine = await openPostgresEngine({
    url,
    localNode: undefined,
    maxAuthAgeMs: Infinity,
    warn: (message) => io.stderr(`ctx: ${message}\n`),
    crash: (error) => {
      throw error;
    },
    signal: io.signal,
  });
  try {
    const { hubId, clients, marks } = engine;
    const contents = {
      // The backup before an upgrade is the way back, so the running version must be able to restore it.
      format: engine.isOlder === true ? OLDEST_DATA_FORMAT : DATA_FORMAT,
      hubId,
      clients: clients.table,
      positions: engine.positions,
      key: await readHubKey(run),
      lines: readPages(engine, { onRead }),
      marks,
      now: new Date(),
    };
    return await backUpLines({ disk: nodeDisk, target, ...contents, ...(fs.existsSync(folder) ? { folder } : {}) });
  } finally {
    await engine.close();
  }
}

/**
 * Rejects a target inside the data directory. A backup there would be lost along with the directory, and could prevent
 * the hub from starting.
 */
function assertOutside(dataDir: string, target: string): void {
  let parent = path.dirname(target);
  try {
    parent = fs.realpathSync(parent);
  } catch {
    return; // The target does not exist yet. Any error is reported when it is created.
  }
  const relativePath = path.relative(dataDir, path.join(parent, path.basename(target)));
  const isOutside = relativePath === '..' || relativePath.startsWith(`..${path.sep}`) || path.isAbsolute(relativePath);
  if (isOutside) return;
  throw new HubError(
    'usage',
    `${target} is inside the data directory. Choose another location, preferably on another disk.`,
  );
}

const MAX_RETAINED_BACKUPS = 10_000;
/** Matches the timestamped directories that `--keep` creates, such as `ctx-hub-20260314T093000123Z`. */
const TIMESTAMPED_NAME = /^ctx-hub-\d{8}T\d{9}Z$/;

/** Lists the paths of the backups that `--keep` has created in a directory, oldest first. */
export function listTimestampedBackups(parentDir: string): string[] {
  const names = fs.readdirSync(parentDir).filter((name) => TIMESTAMPED_NAME.test(name));
  return names.sort().map((name) => path.join(parentDir, name));
}

function parseKeepCount(text: string): number {
  const keepCount = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (keepCount >= 1 && keepCount <= MAX_RETAINED_BACKUPS) return keepCount;
  throw new HubError('usage', `--keep must be a whole number from 1 to ${MAX_RETAINED_BACKUPS}, not "${text}".`);
}

async function runBackup(run: BackupRun, destination: string): Promise<void> {
  const { io, flags, dataDir } = run;
  const url = readDatabaseUrl(flags.engineUrlFile, io);
  if (destination === '') throw new HubError('usage', 'The backup path must not be empty.');
  const destinationPath = path.resolve(io.cwd, destination);

  const keepCount = flags.keep === undefined ? undefined : parseKeepCount(flags.keep);
  if (keepCount !== undefined) fs.mkdirSync(destinationPath, { recursive: true, mode: 0o700 });
  const timestampedName = `ctx-hub-${new Date().toISOString().replaceAll(/[-:.]/g, '')}`;
  const target = keepCount === undefined ? destinationPath : path.join(destinationPath, timestampedName);
  if (url === undefined) {
    run.requireDirectory();
    assertOutside(dataDir, target);
  }

  const report = await run.withProgress('Copying', `The backup to ${target} failed`, (update) =>
    url === undefined ? backUp(run, target, update) : backUpDatabase(run, url, target, update),
  );

  // Prune only timestamped backups, and only after the new backup is complete.
  if (keepCount !== undefined) {
    for (const backupDir of listTimestampedBackups(destinationPath).slice(0, -keepCount)) {
      fs.rmSync(backupDir, { recursive: true, force: true });
    }
  }

  const { entries, bytes, sequence } = report;
  const text = `Backed up ${pluralize(entries, 'entry', 'entries')} (${bytes} bytes, up to sequence ${sequence}) to ${target}\n`;
  run.printResult('hub_backup', { folder: target, entries, bytes, sequence }, text);
  if (flags.json === true) return;
  const auditFile = fs.existsSync(dataDir) ? shellQuote(path.join(dataDir, 'audit.jsonl')) : "<a hub's audit.jsonl>";
  io.stderr(
    url === undefined
      ? `To restore it, stop the hub and run: ctx hub restore ${shellQuote(target)} --data-dir ${shellQuote(dataDir)}\n`
      : `To restore it, run: ctx hub restore ${shellQuote(target)} --data-dir <folder> --audit-file ${auditFile}\n`,
  );
  io.stderr(
    "Don't copy it back by hand, or start a hub in it: that would undo any later user removals and redactions.\n",
  );
}

const HELP = `
The hub can keep running during the backup.

Examples:
  $ ctx hub backup /mnt/backup/ctx-hub

  # Run daily to keep two weeks of backups
  $ ctx hub backup /mnt/backup --keep 14
`;

export function addBackupCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(hub, context, 'backup', "Create a verified backup of the hub's data", HELP, runBackup)
    .argument('<dir>', 'Directory to create')
    .option('--secrets <dir>', 'Directory with hub.key, if the hub was started with this option (default: --data-dir)')
    .option(...ENGINE_URL_FLAG)
    .option('--keep <n>', 'Create a timestamped backup in <dir>, and keep only the newest <n> backups');
}
