/** The harness that an engine provides to the conformance suite: open, crash, inject faults and read the log. */
import type { LogEngine } from '../../../../hub/engine/log-engine';
import type { NodeLog } from '../../../support/history';

/** Injects disk faults. In a cluster, they affect a majority of the nodes. */
export interface LabFaults {
  readonly fillDisk: () => unknown;
  readonly freeSpace: () => unknown;
  /** Lets the next append be written, but fails its fsync. Absent if another program owns the disk. */
  readonly failNextSync?: () => void;
}

/** A test harness around the data of one hub or cluster. */
export interface EngineLab {
  /** Opens the engine on its data, which may be new, cleanly closed or left by a crash. */
  readonly open: () => Promise<LogEngine>;
  /** Simulates a power failure: everything that is not on disk is lost, and pending promises never settle. */
  readonly crash: () => Promise<void>;
  /** Reads each node's log file. The engine must be closed. */
  readonly logs: () => Promise<readonly NodeLog[]>;
  /** Absent if the disk cannot be made to fail. */
  readonly faults?: LabFaults;
  readonly dispose: () => Promise<void>;
}

export type MakeLab = () => Promise<EngineLab>;
