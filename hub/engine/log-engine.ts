/**
 * The engine interface. An engine orders commands, makes them durable and returns their results.
 *
 * A "command" is any change to the hub, such as publishing entries or revoking a token. There are three engines:
 * `file-engine.ts` for a single hub, Raft in `hub/cluster`, and `postgres/`. The rest of the hub uses this interface.
 *
 * With Raft or PostgreSQL, several hub processes serve one log. Each is a "node", so both words mean the same here.
 */

import type { HubError } from '../../core/base/errors';
import { entryKey } from '../../core/model/entry/entry';
import type { Gap, Watermark } from '../data-dir/meta-file';
import type { AlertCause } from '../monitoring/alerts';
import type { ClientDirectory } from '../state/client-directory';
import type { Command, CommandResult } from '../state/commands';
import type { HubState } from '../state/hub-state';
import type { LogReader } from '../store/log-reader';
import type { PositionTable, UserPositions } from '../store/position-table';
import type { VersionsByKey } from '../store/quarantined-versions';
import type { Store } from '../store/store';

export interface EngineStatus {
  readonly engine: string;
  readonly role: 'leader' | 'follower';
  /** A human-readable description of the database and its durability. Absent if entries are in the data directory. */
  readonly database?: string;
  /** A message for the operator that explains why writes are being rejected. Undefined while writes are accepted. */
  readonly writeFailure: string | undefined;
  /** Whether other processes may have newer entries, because this one is cut off or doesn't keep up with the log. */
  readonly mayBeBehind?: boolean;
}

export interface RunningNode {
  /** The node's `nodeId`. */
  readonly id: string;
  readonly address: string;
  /** Whether the node has been heard from in the last moments. */
  readonly isLive: boolean;
}

export interface LogEngine extends LogReader {
  /**
   * Resolves when the command's effect is durable. Commands proposed during a write are batched into the next write.
   * @throws HubError whose `outcome` indicates whether the command may still take effect: `disk_full`, `store_failed`,
   * `no_leader`, `going_away`, …
   */
  readonly propose: (command: Command) => Promise<CommandResult>;
  /**
   * Resolves when this process has read everything currently in the log.
   * @throws HubError, also if that takes more than several seconds
   */
  readonly catchUp: () => Promise<void>;
  readonly status: () => EngineStatus;
  readonly clients: ClientDirectory;
  readonly positions: PositionTable;
  /**
   * Moves a user's positions on all nodes. Resolves when that is durable.
   * @throws HubError
   */
  readonly addPositions: (change: UserPositions) => Promise<void>;
  /**
   * Loads client changes made by other hub processes. Absent if there are no other processes.
   * @throws HubError
   */
  readonly refreshClients?: () => Promise<void>;
  /** Calls the listener after clients or users are added, changed or removed on any node. */
  readonly onClients: (listener: () => void) => void;
  /** Returns an error if client tokens can't be trusted because this node may have missed a revocation. */
  readonly getTokenTrustError: () => HubError | undefined;
  /**
   * Returns the addresses that clients should remember. A cluster returns the addresses of all nodes, and a single hub
   * returns its advertised address. The list may be empty.
   */
  readonly addresses: () => readonly string[];
  /** Returns the addresses of the other nodes, in order of preference. */
  readonly otherAddresses: () => readonly string[];
  /** Identifies this node, also after a restart. Absent if there are no other processes. */
  readonly nodeId?: string | undefined;
  /** Lists the hub's processes. Absent if there are no other processes. */
  readonly listRunningNodes?: () => readonly RunningNode[];
  /** Names the other processes, including those that are cut off. Absent if `listRunningNodes` includes those. */
  readonly listOtherProcessNames?: () => readonly string[];
  /**
   * Waits briefly for every process to apply what is committed now. Absent if there are no other processes.
   * @returns the names of those that haven't confirmed it. Never rejects.
   */
  readonly findUnconfirmedNodes?: () => Promise<readonly string[]>;
  /** Returns what an operator should know, but doesn't make the hub unhealthy. */
  readonly notes?: () => readonly string[];
  /** Returns the engine's alerts, such as a failed store or corruption detected at run time. */
  readonly alerts: () => readonly AlertCause[];
  /**
   * Checks for changes that would otherwise go unnoticed, such as the log being deleted or disk space becoming
   * available again.
   */
  readonly check: () => Promise<void>;
  /** Returns the end of the log on disk. Data before that point never changes. */
  readonly durableEnd: () => Watermark;
  /** Returns the sequence numbers that repairs have dropped. Absent if the entries aren't in the data directory. */
  readonly gaps?: () => readonly Gap[];
  /** Returns the versions that repairs have quarantined. Absent if the entries aren't in the data directory. */
  readonly readQuarantined?: () => Promise<VersionsByKey>;
  /** Transfers leadership before shutdown, if another node can take over. */
  readonly handOver: () => Promise<unknown>;
  /** Rejects new commands with `going_away`, finishes in-flight commands and closes the store. */
  readonly close: () => Promise<void>;
}

/** Creates the read methods shared by all engines that use a data directory. */
export const createStoreAccessors = (store: Store, state: HubState) =>
  ({
    hubId: store.hubId,
    clients: state.directory,
    positions: store.positions,
    head: () => state.head,
    readAfter: (sequence, maxBytes) => store.readAfter(sequence, maxBytes),
    readLines: (sequences) => store.readLines(sequences),
    isCorrupt: () => store.isCorrupt,
    readCorrupt: (sequence) => store.readCorrupt(sequence),
    hasCursor: (cursor) => store.hasCursor(cursor),
    find: (entry) => store.find(entryKey(entry)),
    marks: () => store.marks(),
    check: () => store.checkLogExists(),
    durableEnd: () => store.durableEnd,
    gaps: () => store.gaps,
    readQuarantined: () => store.readQuarantined(),
  }) satisfies Partial<LogEngine>;

/** Lists the nodes that haven't applied a revocation yet. Call this after it, and add the result to the response. */
export async function reportUnconfirmedNodes(
  engine: Pick<LogEngine, 'findUnconfirmedNodes'>,
): Promise<{ readonly unconfirmed_nodes?: readonly string[] }> {
  const nodes = (await engine.findUnconfirmedNodes?.()) ?? [];
  return nodes.length === 0 ? {} : { unconfirmed_nodes: nodes };
}

/**
 * Proposes a command and returns its result.
 * @param kind the expected result kind
 * @throws HubError if the command is rejected
 */
export async function executeCommand<K extends CommandResult['kind']>(
  { propose }: Pick<LogEngine, 'propose'>,
  command: Command,
  kind: K,
): Promise<Extract<CommandResult, { kind: K }>> {
  const result = await propose(command);
  if (result.kind === 'refused') throw result.error;
  if (result.kind !== kind) throw new Error(`unexpected result ${result.kind} for command ${command.kind}`);
  return result as Extract<CommandResult, { kind: K }>;
}
