/** Runs the slow work that follows a batch, off the receive path: the Markdown export, then erasing retracted text. */

import { SerialQueue } from '../../base/serial-queue';
import { asHubError } from '../../machine/files/file-errors';
import type { EntryType } from '../../model/entry/entry';
import { assertNotTracked } from '../project/hub-directory';
import type { HubFolder } from '../state/hub-folder';
import { sweepRetractions } from './erase-retracted';
import { writeExport } from './markdown-export';
import type { ProjectCache } from './project-cache';

const MIN_DELAY_MS = 500;
/** The pause after each export, as a multiple of the CPU time that the export took. */
const DELAY_PER_CPU_TIME = 10;

interface ExportSource {
  readonly cache: ProjectCache;
  /** See `formatExportPosition`. */
  readonly position: string;
  readonly isAuthorized: boolean;
}

interface SchedulerOptions {
  readonly folder: HubFolder;
  readonly log: (message: string) => void;
  readonly exportDelayMs?: number | undefined;
}

export class ExportScheduler {
  /** The position of the export that is on disk or being written. */
  exportedPosition: string | undefined;
  private readonly staleTypes = new Set<EntryType>();
  private hasCheckedGit = false;
  private needsSweep = false;
  private readonly queue = new SerialQueue();
  private timer: NodeJS.Timeout | undefined;
  private delayMs = MIN_DELAY_MS;

  /** @param getSource called when the work starts, because the project may have switched databases by then */
  constructor(
    private readonly options: SchedulerOptions,
    private readonly getSource: () => ExportSource,
  ) {}

  /**
   * Asks for a sweep, which erases retracted text from the user's other files. It runs with the work that the next call
   * to {@link schedule} starts.
   */
  requestSweep(): void {
    this.needsSweep = true;
  }

  schedule(changedTypes: readonly EntryType[]): void {
    for (const type of changedTypes) this.staleTypes.add(type);
    if (this.staleTypes.size > 0 || this.needsSweep)
      this.timer ??= setTimeout(() => this.startWork(), this.options.exportDelayMs ?? this.delayMs).unref();
  }

  /** Runs a task while no export or sweep is running. */
  runExclusively(task: () => Promise<void>): Promise<void> {
    return this.queue.run(task);
  }

  /** Does the scheduled work now, and waits for it. */
  async flush(): Promise<void> {
    clearTimeout(this.timer);
    this.startWork();
    await this.queue.settled();
  }

  private startWork(): void {
    this.timer = undefined;
    const logError = (error: unknown): void => this.options.log(asHubError(error).message);
    this.queue.run(() => this.exportStaleTypes()).catch(logError);
    this.queue.run(() => this.sweepIfRequested()).catch(logError);
  }

  private async exportStaleTypes(): Promise<void> {
    const types = [...this.staleTypes];
    this.staleTypes.clear();
    const { position, isAuthorized } = this.getSource();
    if (types.length === 0 && (position === this.exportedPosition || !isAuthorized)) return;

    this.exportedPosition = position;
    const startCpuUsage = process.cpuUsage();
    const { folder } = this.options;
    if (!this.hasCheckedGit) await assertNotTracked(folder.project, folder.askGit);
    this.hasCheckedGit = true;
    await writeExport(folder, this.getSource().cache, types, position).catch((error: unknown) => {
      for (const type of types) this.staleTypes.add(type);
      throw error;
    });

    // Throttle exports, which would otherwise take up most of the time during the first sync with a large hub.
    // Count only CPU time, so that waiting for a lock, a slow disk or a sleeping laptop doesn't delay the next export.
    const { user: userMicroseconds, system: systemMicroseconds } = process.cpuUsage(startCpuUsage);
    this.delayMs = Math.max(MIN_DELAY_MS, (DELAY_PER_CPU_TIME * (userMicroseconds + systemMicroseconds)) / 1_000);
  }

  private async sweepIfRequested(): Promise<void> {
    if (!this.needsSweep) return;
    this.needsSweep = false;
    await sweepRetractions(this.options.folder, this.getSource().cache, this.options.log);
  }
}
