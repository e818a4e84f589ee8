/** The network between the nodes of a test cluster. Tests can inject faults into each direction of each pair separately. */

export interface LinkFaults {
  /** The percentage of messages dropped. At 100, the link is cut and neither side is notified. */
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
  /** Returns the number of messages dropped, held or delayed so far from one node to the other. */
  readonly injected: (from: number, to: number) => Promise<number>;
  readonly close: () => Promise<void>;
}

export const FREE: LinkFaults = { lossPercent: 0, delayMs: 0 };
export const CUT: LinkFaults = { lossPercent: 100, delayMs: 0 };
