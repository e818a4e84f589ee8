/** Runs the file storage engine on a simulated disk with a fixed workload, and records the history. */

import { HubError } from '../../core/base/errors';
import { openFileEngine } from '../../hub/engine/file-engine';
import type { LogEngine } from '../../hub/engine/log-engine';
import type { Command } from '../../hub/state/commands';
import { entry, publish, record } from './entries';
import type { LoggedLine, Operation, Told } from './history';
import { Dead, type SimulatedDisk } from './simulated-disk';

export const FOLDER = '/srv/hub-data';

/** Waits for a dead process's pending microtasks to finish. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export interface Opened extends LogEngine {
  /** Simulates an idle period. */
  readonly idle: () => Promise<void>;
}

export class SimulatedHub {
  readonly operations: Operation[] = [];
  readonly warnings: string[] = [];
  private clock = 0;
  private hub: Opened | undefined;

  constructor(readonly disk: SimulatedDisk) {}

  async open(): Promise<Opened> {
    let timer: (() => void) | undefined;
    const opened = await openFileEngine({
      folder: FOLDER,
      disk: this.disk,
      now: () => 1_769_850_000_000 + this.clock,
      scheduler: (run) => {
        timer = run;
        return () => (timer = undefined);
      },
      warn: (message) => this.warnings.push(message),
    });
    const idle = async (): Promise<void> => {
      timer?.();
      await turn();
    };
    this.hub = { ...opened, idle };
    return this.hub;
  }

  get opened(): Opened {
    if (this.hub === undefined) throw new Error('the hub is not open');
    return this.hub;
  }

  /**
   * Publishes entries. Throws only if the process is dead.
   * @returns the result for each entry
   */
  async publish(client: string, ...ids: readonly string[]): Promise<readonly Told[]> {
    const invoked = this.clock++;
    const entries = ids.map((id) => entry(id, { content: contentOf(id), client }));
    const told = await this.propose(publish(...entries));
    const completed = this.clock++;
    const outcomes: Told[] = ids.map((_, i) => told[i] ?? { kind: 'unknown' });
    ids.forEach((id, i) =>
      this.operations.push({ client, id, invoked, completed, told: outcomes[i] ?? { kind: 'unknown' } }),
    );
    return outcomes;
  }

  private async propose(command: Command): Promise<readonly Told[]> {
    try {
      const result = await this.opened.propose(command);
      if (result.kind !== 'published') throw new Error(`a publish was answered with ${result.kind}`);
      return result.entries.map((outcome) =>
        outcome.kind === 'refused'
          ? { kind: 'refused', code: outcome.error.code }
          : { kind: 'ok', sequence: outcome.sequence },
      );
    } catch (error) {
      if (error instanceof Dead) return [];
      if (!(error instanceof HubError)) throw error;
      return command.kind !== 'publish' || error.outcome === 'unknown'
        ? []
        : command.entries.map(() => ({ kind: 'refused', code: error.code }));
    }
  }

  /**
   * Submits a command.
   * @returns whether the change was acknowledged
   */
  async change(command: Command): Promise<boolean> {
    try {
      await this.opened.propose(command);
      return true;
    } catch (error) {
      if (error instanceof HubError || error instanceof Dead) return false;
      throw error;
    }
  }

  async log(): Promise<readonly LoggedLine[]> {
    const lines: LoggedLine[] = [];
    let after = 0;
    for (;;) {
      const page = await this.opened.readAfter(after, 64 * 1024);
      if (page.length === 0) return lines;
      for (const { sequence, bytes } of page) {
        const text = Buffer.from(bytes).toString('utf8');
        lines.push({ sequence, id: (JSON.parse(text) as { id: string }).id, text });
        after = sequence;
      }
    }
  }
}

/** Returns entry content that ranges in size from less than one sector to several sectors. */
function contentOf(id: string): string {
  const size = 20 + (Number(/\d+$/.exec(id)?.[0] ?? '0') % 7) * 250;
  return `Title of ${id}\n\n${'words '.repeat(size / 6)}end`;
}

export const clientRecord = record;
