/** Helpers for hub commands: common options, output, and access to a stopped hub's data. */

import fs from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import { type DepartedHub, findDepartedHub } from '../../core/client/state/departed-hub';
import { addCommand as begin, printResult as print } from '../../core/machine/command-line/program';
import { type ProgressReporter, promptConfirm, showProgress } from '../../core/machine/terminal/process-io';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { assertNotClusterNode } from '../cluster/node-data';
import { resolveDataDir } from '../config/config';
import { dataFiles, lockDataDirectory } from '../data-dir/data-directory';
import { assertNotInDatabase } from '../data-dir/database-marker';
import { asIoError, nodeDisk } from '../data-dir/disk';
import { recordMarks } from '../engine/access-recorder';
import { openFileEngine } from '../engine/file-engine';
import type { LogEngine } from '../engine/log-engine';
import { auditPath, openAuditLog } from '../monitoring/audit-log';
import { recover, type Recovery, type RecoveryOptions } from '../runtime/recovery';
import { describeRecovery } from '../runtime/recovery-report';
import type { HubCommandContext } from '../runtime/serve';
import { readHubKeys } from '../store/restore';

export type { HubCommandContext };

/** A command's string and boolean options. Nearly every command has `--data-dir` and `--json`. */
export type CommandFlags<Texts extends string = never, Switches extends string = never> = Readonly<
  Partial<Record<'dataDir' | Texts, string> & Record<'json' | Switches, boolean>>
>;

/** The options, I/O and helpers for one invocation of a command. */
export class CommandRun<Flags extends CommandFlags = CommandFlags> {
  readonly io: ProgramIo;
  readonly exit: HubCommandContext['exit'];
  readonly dataDir: string;

  constructor(
    { io, exit }: Pick<HubCommandContext, 'io' | 'exit'>,
    readonly flags: Flags,
  ) {
    this.io = io;
    this.exit = exit;
    this.dataDir = resolveDataDir(flags.dataDir, io);
  }

  readonly printResult = (kind: string, fields: object, text: string): void =>
    print(this.flags, this.io, kind, fields, text);

  /**
   * Shows progress during a long operation.
   * @param failureMessage the message prefix for I/O errors
   */
  readonly withProgress = async <T>(
    label: string,
    failureMessage: string,
    work: (update: ProgressReporter['update']) => Promise<T>,
  ): Promise<T> => {
    const progress = showProgress(this.io, label);
    try {
      return await work(progress.update);
    } catch (error) {
      throw asIoError(error, failureMessage);
    } finally {
      progress.end();
    }
  };

  readonly requireDirectory = (): void => {
    if (fs.existsSync(this.dataDir)) return;
    throw new HubError('usage', `There is no data directory ${this.dataDir}. Specify one with --data-dir.`);
  };

  /**
   * Holds the data directory's lock while `work` runs.
   * @throws HubError `locked` if a hub is running
   */
  readonly withLock = async <T>(work: () => Promise<T>): Promise<T> => {
    this.requireDirectory();
    const lock = await lockDataDirectory(this.dataDir);
    try {
      return await work();
    } finally {
      await lock.release();
    }
  };

  /** Opens the log of a stopped single-node hub. The caller must hold the lock. */
  readonly withEngine = async <T>(work: (engine: LogEngine) => Promise<T>): Promise<T> => {
    const engine = await openFileEngine({ folder: this.dataDir, warn: this.warn, keepsFormat: true });
    try {
      return await work(engine);
    } finally {
      await engine.close();
    }
  };

  /** Runs the recovery of a start on a stopped hub, so that a command doesn't work on data that lacks an erasure. */
  readonly recover = async (
    engine: LogEngine,
    sources?: Pick<RecoveryOptions, 'hubKeys' | 'restore'>,
  ): Promise<Recovery> => {
    const { dataDir, warn, io } = this;
    const hubKeys = await readHubKeys(nodeDisk, dataFiles(dataDir));
    const recovery = await recover(engine, { dataDir, warn, signal: io.signal, hubKeys, ...sources });
    // A restore has its own report.
    const notice = sources === undefined ? describeRecovery(recovery) : undefined;
    if (notice !== undefined) warn(notice);
    return recovery;
  };

  private readonly warn = (message: string): void => this.io.stderr(`ctx: ${message}\n`);

  /**
   * Locks the data directory and opens its log.
   * @param clusterAdvice the alternative to suggest if the directory belongs to a cluster node
   */
  readonly withStoppedHub = <T>(clusterAdvice: string, work: (engine: LogEngine) => Promise<T>): Promise<T> =>
    this.withLock(async () => {
      await assertNotInDatabase(nodeDisk, this.dataDir);
      await assertNotClusterNode(nodeDisk, this.dataDir, clusterAdvice);
      return this.withEngine(async (engine) => {
        await this.recover(engine);
        return this.withAuditLog(engine, work);
      });
    });

  /**
   * Runs `work` and writes an audit event for each mark that it creates, unless the directory is a backup or has no
   * audit log.
   */
  private async withAuditLog<T>(engine: LogEngine, work: (engine: LogEngine) => Promise<T>): Promise<T> {
    const file = auditPath(this.dataDir);
    if (!fs.existsSync(file) || !fs.existsSync(dataFiles(this.dataDir).knownClients)) return work(engine);
    const audit = openAuditLog(this.dataDir, (error) => {
      if (error !== undefined) this.io.stderr(`ctx: warning: can't write ${file}: ${error.message}\n`);
    });
    recordMarks(engine, audit);
    return work(engine).finally(audit.close);
  }
}

/**
 * @param action what `--yes` would do, such as "add the mirror"
 * @throws HubError `usage` if there is nobody to ask
 */
export async function confirm(
  { io, flags }: CommandRun<CommandFlags<never, 'yes'>>,
  question: string,
  action: string,
): Promise<boolean> {
  if (flags.yes === true) return true;
  if (io.stdinIsTty) return promptConfirm(`${question} [y/N] `, io.signal);
  throw new HubError('usage', `Nothing was changed. To ${action} without a prompt, pass --yes.`);
}

export const DATA_DIR_FLAG = ['--data-dir <dir>', 'Data directory (default: ~/.ctx/hub-data)'] as const;

export const addCommonFlags = (command: Command): Command =>
  command.option(...DATA_DIR_FLAG).option('--json', 'Print the result as JSON');

/**
 * Finds out whether the data directory is the old copy of a hub that has moved to another machine. An error is only a
 * warning, because the commands that call this must work even if the record of moves is unreadable.
 */
export const checkForOldCopy = (io: HubCommandContext['io'], dataDir: string): Promise<DepartedHub | undefined> =>
  findDepartedHub(io.env, dataDir).catch(
    onHubError(({ message }): undefined => {
      io.stderr(`ctx: warning: can't tell whether this hub has moved. ${message}\n`);
    }),
  );

/**
 * Sends the user to the hub that this machine uses, because starting one here would split their team.
 * @returns undefined if there is none, or the user has chosen a data directory
 */
async function adviseOtherHub({ io, dataDir, flags }: CommandRun): Promise<string | undefined> {
  if (flags.dataDir !== undefined) return undefined;
  const { listOtherHubAddresses } = await import('../../core/client/setup/move-hub');
  const addresses = await listOtherHubAddresses(io.env, dataDir).catch(onHubError(() => []));
  if (addresses.length === 0) return undefined;
  const advice = `Run it on the machine of the hub at ${escapeLine(addresses.join(' or '))}.`;
  if (!fs.existsSync(path.join(dataDir, 'hub.id'))) return advice;
  return `${advice} ${shellCommand`For the stopped hub on this machine, add: --data-dir ${dataDir}`}`;
}

/**
 * Adds a command with the common options.
 * @param usage the command's name and arguments
 * @param help text to show below the options
 */
export function addHubCommand<Flags extends CommandFlags>(
  parent: Command,
  context: HubCommandContext,
  usage: string,
  description: string,
  help: string,
  run: (run: CommandRun<Flags>, ...args: string[]) => Promise<void>,
): Command {
  const command = addCommonFlags(begin(parent, usage, description, help));
  // A command that has `--addr` follows a hub to its new machine, unless `--data-dir` names the old copy.
  const canFollowMove = (flags: Flags): boolean =>
    flags.dataDir === undefined && command.options.some(({ long }) => long === '--addr');
  return command.action(async (...args: unknown[]) => {
    // Commander passes the options and the command after the arguments.
    const commandRun = new CommandRun(context, args.at(-2) as Flags);
    const { io, flags, dataDir } = commandRun;
    const departedHub = canFollowMove(flags) ? undefined : await checkForOldCopy(io, dataDir);
    if (departedHub !== undefined) io.stderr(`ctx: warning: ${departedHub.notice}\n`);
    await run(commandRun, ...(args.slice(0, -2) as string[])).catch(
      onHubError(async (error) => {
        if (error.subcode !== 'hub_not_running') throw error;
        const advice =
          departedHub === undefined ? await adviseOtherHub(commandRun) : "Run this command on the hub's new machine.";
        throw advice === undefined ? error : new HubError(error.code, error.problem, { advice });
      }),
    );
  });
}

/** This option takes a file rather than the URL, because arguments are visible to every process on the machine. */
export const ENGINE_URL_FLAG = [
  '--engine-url-file <file>',
  'File with the database URL (or set CTX_HUB_ENGINE_URL)',
] as const;

/** Formats a table. Cells are not escaped, so they must contain only validated text. */
export function formatTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const allRows = [header, ...rows];
  const widths = header.map((_, column) => Math.max(...allRows.map((row) => row[column]?.length ?? 0)));
  const lines = allRows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '));
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}
