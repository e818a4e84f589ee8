/** What an engine does: it orders commands, makes them durable, and returns their results. */
import { entryKey } from '../../core/entry/entry';
import type { HubError } from '../../core/base/errors';
import type { AlertCause } from '../monitoring/alerts';
import type { Watermark } from '../data-dir/meta-file';
import type { ClientDirectory } from '../state/client-directory';
import type { Command, CommandResult } from '../state/commands';
import type { HubState } from '../state/hub-state';
import type { LogReader } from '../store/log-reader';
import type { Store } from '../store/store';

export interface EngineStatus {
  readonly engine: string;
  readonly role: 'leader' | 'follower';
  /** Where the entries are and how they are protected there, for people. Absent if they are in the data directory. */
  readonly database?: string;
  /** Why writes are refused now, for the operator. Undefined when they are accepted. */
  readonly writeFault: string | undefined;
}

export interface LogEngine extends LogReader {
  /**
   * Resolves when the effect of the command is durable. Commands proposed during a write share the next one.
   * @throws HubError whose `outcome` says whether the command may still take effect: `disk_full`, `store_failed`,
   * `no_leader`, `going_away`, …
   */
  readonly propose: (command: Command) => Promise<CommandResult>;
  /** Resolves when everything that is in the log now was read here. @throws HubError */
  readonly caughtUp: () => Promise<void>;
  readonly status: () => EngineStatus;
  readonly clients: ClientDirectory;
  /** Reads the latest changes of other hub processes. Absent when there are none. @throws HubError */
  readonly refreshClients?: () => Promise<void>;
  /** Calls the listener after clients or people were added, changed or removed on any node. */
  readonly onClients: (listener: () => void) => void;
  /** Why no client's token can be trusted now: this node may have missed a revocation. */
  readonly tokensUntrustedBecause: () => HubError | undefined;
  /** The addresses that clients remember: those of all nodes, or the one that a single hub announces. May be empty. */
  readonly addresses: () => readonly string[];
  /** The addresses of the other nodes, the best one first. */
  readonly otherAddresses: () => readonly string[];
  /** What an operator should know of, such as a failed store or damage found at run time. */
  readonly alerts: () => readonly AlertCause[];
  /** Looks for what no request would show: the log was removed, or a disk that was full has space again. */
  readonly check: () => Promise<void>;
  /** The end of the log on disk. Everything before it never changes. */
  readonly durableEnd: () => Watermark;
  /** Transfers the leadership before a stop, if another node can take it. */
  readonly handOver: () => Promise<unknown>;
  /** Refuses new commands with `going_away`, finishes the current ones and closes the store. */
  readonly close: () => Promise<void>;
}

/** What every engine with a data directory answers from it. */
export const createStoreAccessors = (store: Store, state: HubState) =>
  ({
    hubId: store.hubId,
    clients: state.directory,
    head: () => state.head,
    readAfter: (sequence, maxBytes) => store.readAfter(sequence, maxBytes),
    isDamaged: () => store.isCorrupt,
    readDamaged: (sequence) => store.readCorrupt(sequence),
    knows: (cursor) => store.knows(cursor),
    find: (entry) => store.find(entryKey(entry)),
    marks: () => store.marks(),
    check: () => store.checkStillThere(),
    durableEnd: () => store.durableEnd,
  }) satisfies Partial<LogEngine>;

/** @param kind of its result @throws HubError why the command is refused */
export async function executeCommand<K extends CommandResult['kind']>(
  { propose }: Pick<LogEngine, 'propose'>,
  command: Command,
  kind: K,
): Promise<Extract<CommandResult, { kind: K }>> {
  const result = await propose(command);
  if (result.kind === 'refused') throw result.error;
  if (result.kind !== kind) throw new Error(`${command.kind} was answered ${result.kind}`);
  return result as Extract<CommandResult, { kind: K }>;
}
