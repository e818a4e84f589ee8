/** The harness that the conformance suite uses to open an engine, crash it, inject faults and read its log. */

import type { LogEngine } from '../../../../hub/engine/log-engine';
import type { NodeLog } from '../../../support/history';

/** Injects disk faults. In a cluster, the faults affect a majority of the nodes. */
export interface LabFaults {
  readonly fillDisk: () => unknown;
  readonly freeSpace: () => unknown;
  /**
   * Lets the next append write its data, but makes the following fsync fail. Absent if another program manages the
   * storage.
   */
  readonly failNextSync?: () => void;
}

/** A test harness for one hub's or cluster's data. */
export interface EngineLab {
  /** Opens the engine. Its data may be new, or left over from a clean shutdown or a crash. */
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
