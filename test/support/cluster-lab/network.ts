/**
 * The network that connects a test cluster's nodes. Tests can inject faults between any two nodes, separately for each
 * direction.
 */

export interface LinkFaults {
  /** The percentage of messages to drop. A value of 100 cuts the link without notifying either side. */
  readonly lossPercent: number;
  readonly delayMs: number;
}

/** A node's location in the network. */
export interface NodePlace {
  readonly host: string;
  readonly port: number;
  /** The address that other nodes use to reach this node. */
  readonly advertise: string;
  /** The command prefix that runs the node at this location. */
  readonly wrap: readonly string[];
}

/** A test network. Nodes are numbered from 1. Clients use a separate, fault-free network. */
export interface Network {
  readonly places: readonly NodePlace[];
  readonly link: (from: number, to: number, faults: LinkFaults) => Promise<void>;
  /** Returns how many messages from the first node to the second have been dropped, held or delayed so far. */
  readonly injected: (from: number, to: number) => Promise<number>;
  readonly close: () => Promise<void>;
}

export const FREE: LinkFaults = { lossPercent: 0, delayMs: 0 };
export const CUT: LinkFaults = { lossPercent: 100, delayMs: 0 };
