/** What the conformance suite needs from an engine: to open it, crash it, make it fail, and read its log. */
import type { LogEngine } from '../../../../hub/engine/log-engine';
import type { NodeLog } from '../../../support/history';

/** Faults of the engine's disk; in a cluster, of the disks of a majority. */
export interface LabFaults {
  readonly fillDisk: () => unknown;
  readonly freeSpace: () => unknown;
  /** The next append is written, and then its fsync fails. Absent if another program owns the disk. */
  readonly failNextSync?: () => void;
}

/** The data of one hub or one cluster. */
export interface EngineLab {
  /** Opens the existing data: new, cleanly closed, or after a crash. */
  readonly open: () => Promise<LogEngine>;
  /** Simulates a power failure: everything that is not on disk is lost, and pending promises never settle. */
  readonly crash: () => Promise<void>;
  /** The log of each node as in its file, while the engine is closed. */
  readonly logs: () => Promise<readonly NodeLog[]>;
  /** Absent if the disk cannot be made to fail. */
  readonly faults?: LabFaults;
  readonly dispose: () => Promise<void>;
}

export type MakeLab = () => Promise<EngineLab>;
