/** What several hub commands share: flags, answers, and the way to the data of a stopped hub. */
import fs from 'node:fs';
import type { Command } from 'commander';
import { addCommand as begin, printResult as print } from '../../core/command-line/program';
import { HubError } from '../../core/base/errors';
import { type ProgressReporter, showProgress } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { assertNotClusterNode } from '../cluster/node-data';
import { auditPath, openAuditLog } from '../monitoring/audit-log';
import { resolveDataDir } from '../config/config';
import { dataFiles, lockDataDirectory } from '../data-dir/data-directory';
import { asIoError, nodeDisk } from '../data-dir/disk';
import { assertNotInDatabase } from '../data-dir/database-marker';
import { recordMarks } from '../engine/access-recorder';
import type { LogEngine } from '../engine/log-engine';
import { openFileEngine } from '../engine/file-engine';
import type { HubCommandContext } from '../runtime/serve';

export type { HubCommandContext };

/** Flags with a text, and without. Nearly every command has the first two. */
export type CommandFlags<Texts extends string = never, Switches extends string = never> = Readonly<
  Partial<Record<'dataDir' | Texts, string> & Record<'json' | Switches, boolean>>
>;

/** What a command gets beside its arguments. */
export class CommandRun<Own extends CommandFlags = CommandFlags> {
  readonly io: ProgramIo;
  readonly exit: HubCommandContext['exit'];
  readonly dataDir: string;

  constructor(
    { io, exit }: Pick<HubCommandContext, 'io' | 'exit'>,
    readonly flags: Own,
  ) {
    this.io = io;
    this.exit = exit;
    this.dataDir = resolveDataDir(flags.dataDir, io);
  }

  readonly answer = (kind: string, members: object, text: string): void =>
    print(this.flags, this.io, kind, members, text);

  /** Shows the progress of long work. @param trouble what an error of the disk means */
  readonly progress = async <T>(
    what: string,
    trouble: string,
    work: (update: ProgressReporter['update']) => Promise<T>,
  ): Promise<T> => {
    const progress = showProgress(this.io, what);
    try {
      return await work(progress.update);
    } catch (error) {
      throw asIoError(error, trouble);
    } finally {
      progress.end();
    }
  };

  readonly requireDirectory = (): void => {
    if (fs.existsSync(this.dataDir)) return;
    throw new HubError('usage', `There is no data directory ${this.dataDir}. Name another one with --data-dir.`);
  };

  /** Keeps hubs away from the data directory during the work. @throws HubError `locked` while a hub runs on it */
  readonly locked = async <T>(work: () => Promise<T>): Promise<T> => {
    this.requireDirectory();
    const lock = await lockDataDirectory(this.dataDir);
    try {
      return await work();
    } finally {
      await lock.release();
    }
  };

  /** Opens the entries of a single hub that is stopped. The caller has its lock. */
  readonly opened = async <T>(work: (engine: LogEngine) => Promise<T>): Promise<T> => {
    const warn = (message: string): void => this.io.stderr(`ctx: ${message}\n`);
    const engine = await openFileEngine({ folder: this.dataDir, warn });
    try {
      return await work(engine);
    } finally {
      await engine.close();
    }
  };

  /** Locks and opens them. @param instead tells the operator of a node of a cluster what to do */
  readonly stopped = <T>(instead: string, work: (engine: LogEngine) => Promise<T>): Promise<T> =>
    this.locked(async () => {
      await assertNotInDatabase(nodeDisk, this.dataDir);
      await assertNotClusterNode(nodeDisk, this.dataDir, instead);
      return this.opened((engine) => this.audited(engine, work));
    });

  /** Records the marks that the work makes, if a hub keeps its audit log here. A backup's copy stays unchanged. */
  private async audited<T>(engine: LogEngine, work: (engine: LogEngine) => Promise<T>): Promise<T> {
    const file = auditPath(this.dataDir);
    if (!fs.existsSync(file) || !fs.existsSync(dataFiles(this.dataDir).knownClients)) return work(engine);
    const audit = openAuditLog(this.dataDir, (error) => {
      if (error !== undefined) this.io.stderr(`ctx: warning: can't write ${file}: ${error.message}\n`);
    });
    recordMarks(engine, audit);
    return work(engine).finally(audit.close);
  }
}

export const DATA_DIR_FLAG = ['--data-dir <dir>', 'data directory of the hub (default: ~/.ctx/hub-data)'] as const;

export const addCommonFlags = (command: Command): Command =>
  command.option(...DATA_DIR_FLAG).option('--json', 'print one line of JSON');

/** @param usage the name of the command, and its arguments @param help below its options */
export function addHubCommand<Own extends CommandFlags>(
  parent: Command,
  context: HubCommandContext,
  usage: string,
  description: string,
  help: string,
  run: (run: CommandRun<Own>, ...args: string[]) => Promise<void>,
): Command {
  const command = addCommonFlags(begin(parent, usage, description, help));
  return command.action((...given: unknown[]) => {
    // The parser puts the flags and the command behind the arguments.
    return run(new CommandRun(context, given.at(-2) as Own), ...(given.slice(0, -2) as string[]));
  });
}

/** The flag takes a file, never the URL itself, because every process of the machine can see arguments. */
export const ENGINE_URL_FLAG = [
  '--engine-url-file <file>',
  'file with the URL of the database (else: $CTX_HUB_ENGINE_URL)',
] as const;

/** Cells are printed unchanged, so they must contain only text that the hub has checked. */
export function formatTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [header, ...rows];
  const widths = header.map((_, column) => Math.max(...all.map((row) => row[column]?.length ?? 0)));
  const lines = all.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '));
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}
