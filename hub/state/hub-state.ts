/**
 * The hub's state machine, which does no I/O. `plan` computes a batch's effects, and `commit` applies them once they
 * are durable.
 */

import { HubError } from '../../core/base/errors';
import { entryKey, type LineType } from '../../core/entry/entry';
import { sha256 } from '../../core/machine/files/sha256';
import { hashContent, type Cursor, encodeLine, encodeJsonString, type LineFields } from '../../core/protocol/log-line';
import { isRepositoryClient } from '../../core/protocol/roles';
import { ClientDirectory } from './client-directory';
import {
  withEndedSessions,
  withErasedLines,
  withGranted,
  withRegistered,
  withRevoked,
  withSharedItems,
  withSignedOut,
  type ClientTable,
} from './client-table';
import type { AcceptedEntry, Command, CommandResult, EntryResult, StampedMark } from './commands';
import { withEnrolled, withIdentity, withRenewed } from './identities';
import { validateNotLinked, withJob, withLinked } from './links';
import {
  createOldEpochError,
  isActiveMirror,
  isCurrentEpoch,
  validateNotMirrored,
  withArchived,
  withClaim,
  withMirror,
  withPass,
} from './mirrors';
import { validateRegistration, withInvited, withJoined, withoutPerson, withRole, withSeen } from './people';
import { withSharedItem } from './shared-items';

/** The entry metadata needed for deduplication. */
export interface IndexedEntry {
  readonly sequence: number;
  readonly type: string;
  readonly supersedes: string | undefined;
  readonly contentHash: string;
  readonly isBlank?: boolean;
}

/** Looks up a log entry by key. Returns an error if the log can't be read. */
type EntryLookup = (key: string) => IndexedEntry | HubError | undefined;

export interface LogLine {
  readonly id: string;
  readonly origin: string;
  readonly sequence: number;
  readonly type: LineType;
  readonly digest: string;
  /** The line as stored and sent, without the trailing newline. */
  readonly bytes: Uint8Array;
}

export type Plan = ReturnType<HubState['plan']>;

export const createUnknownEntryError = (origin: string, id: string): HubError =>
  new HubError('invalid', `Entry ${origin}/${id} was not found on this hub.`, { subcode: 'unknown_entry' });

function toPersonResult({ people }: ClientTable, personName: string | undefined): CommandResult {
  const person = people.find(({ name }) => name === personName);
  if (person === undefined) throw new Error('the changed user is missing from the client table');
  return { kind: 'person', person };
}

class Draft {
  readonly lines: LogLine[] = [];
  readonly redactedSequences: number[] = [];
  private readonly newEntries = new Map<string, IndexedEntry>();
  private readonly batchFirstSequence: number;

  constructor(
    public head: Cursor,
    private nextSequence: number,
    public clients: ClientTable,
    private readonly receivedAt: string,
    private readonly lookUpEntry: EntryLookup,
  ) {
    this.batchFirstSequence = nextSequence;
  }

  apply(command: Command): CommandResult {
    const { clients } = this;
    switch (command.kind) {
      case 'publish':
        if (command.epoch !== undefined && !isCurrentEpoch(clients, command.epoch))
          return { kind: 'refused', error: createOldEpochError() };
        return { kind: 'published', entries: command.entries.map((entry) => this.publish(entry)) };
      case 'mark':
        return this.mark(command.mark);
      case 'register': {
        const { record, maxNewProjects } = command;
        const newTable =
          validateRegistration(clients, record, maxNewProjects) ??
          validateNotLinked(clients, record) ??
          (isRepositoryClient(record) ? validateNotMirrored(clients, record.project) : undefined) ??
          withRegistered(clients, record);
        return this.applyChange(newTable, () => ({ kind: 'registered', record }));
      }
      case 'revoke': {
        const { clientId, at: revokedAt } = command;
        const mirror = clients.records.filter(isActiveMirror).find(({ id }) => id === clientId);
        const newTable = validateNotMirrored(clients, mirror?.project) ?? withRevoked(clients, clientId, revokedAt);
        return this.applyChange(newTable, () => ({ kind: 'revoked', clientId }));
      }
      case 'grant': {
        const grantResult = withGranted(clients, command.clientId, command.access);
        if (grantResult instanceof HubError) return { kind: 'refused', error: grantResult };
        return this.applyChange(grantResult.table, () => ({ kind: 'granted', access: grantResult.access }));
      }
      case 'invite':
        return this.applyChange(withInvited(clients, command), (table) => toPersonResult(table, command.name));
      case 'join': {
        const invitee = clients.people.find(({ invitations }) =>
          invitations.some(({ id }) => id === command.invitationId),
        );
        return this.applyChange(withJoined(clients, command), (table) => toPersonResult(table, invitee?.name));
      }
      case 'role':
        return this.applyChange(withRole(clients, command.name, command.role), (table) =>
          toPersonResult(table, command.name),
        );
      case 'remove':
        return this.applyChange(withoutPerson(clients, command), (table) => toPersonResult(table, command.name));
      case 'seen':
        return this.applyChange(withSeen(clients, command.ids, command.day), () => ({ kind: 'seen' }));
      case 'link':
        return this.applyChange(validateNotMirrored(clients, command.project) ?? withLinked(clients, command));
      case 'job':
        return this.applyChange(withJob(clients, command));
      case 'enroll':
        return this.applyChange(withEnrolled(clients, command));
      case 'renew':
        return this.applyChange(withRenewed(clients, command));
      case 'identity':
        return this.applyChange(withIdentity(clients, command));
      case 'mirror':
        return this.applyChange(withMirror(clients, command));
      case 'unmirror':
        return this.applyChange(withRevoked(clients, command.clientId, command.at));
      case 'archive':
        return this.applyChange(withArchived(clients, command));
      case 'mirror_pass':
        return this.applyChange(withPass(clients, command));
      case 'mirror_claim':
        return this.applyChange(withClaim(clients, command));
      case 'share':
        // A node that was rolled back may accept what the others refuse, and all must reach the same version.
        this.clients = { ...clients, version: clients.version + 1 };
        return this.applyChange(withSharedItem(this.clients, command.item, command.base));
      case 'sign_out':
        this.clients = withSignedOut(clients, command);
        return { kind: 'applied' };
      case 'erased_lines':
        this.clients = withErasedLines({ ...clients, version: clients.version + 1 }, clients.erasedLines, [
          command.group,
        ]);
        return { kind: 'applied' };
    }
  }

  private applyChange(
    newTable: ClientTable | HubError,
    toResult: (newTable: ClientTable) => CommandResult = () => ({ kind: 'applied' }),
  ): CommandResult {
    if (newTable instanceof HubError) return { kind: 'refused', error: newTable };
    // The functions that change access know only about clients and users.
    const { erasedLines, endedSessions, sharedItems } = this.clients;
    if (newTable !== this.clients)
      this.clients = withSharedItems(
        withEndedSessions(withErasedLines(newTable, erasedLines), endedSessions),
        newTable.sharedItems ?? sharedItems,
      );
    return toResult(newTable);
  }

  private publish(entry: AcceptedEntry): EntryResult {
    const { id } = entry;
    const existingEntry = this.find(entry);
    if (existingEntry instanceof HubError) return { kind: 'refused', id, error: existingEntry };
    if (existingEntry === undefined) return { kind: 'stored', id, sequence: this.append(entry) };
    const hasSameMetadata = existingEntry.type === entry.type && existingEntry.supersedes === entry.supersedes;
    if (hasSameMetadata && existingEntry.contentHash === hashContent(sha256, entry.content)) {
      // Redact the entry again, because the duplicate command contains the text and may have put it back in the Raft
      // log.
      if (existingEntry.isBlank === true) this.redactedSequences.push(existingEntry.sequence);
      return { kind: 'duplicate', id, sequence: existingEntry.sequence };
    }
    const message = `Another entry already has the ID ${id}. To share a change, use a new ID that supersedes the old one.`;
    return { kind: 'refused', id, error: new HubError('id_conflict', message) };
  }

  private find(entry: Pick<AcceptedEntry, 'origin' | 'id'>): IndexedEntry | HubError | undefined {
    const key = entryKey(entry);
    return this.newEntries.get(key) ?? this.lookUpEntry(key);
  }

  private mark(stampedMark: StampedMark): CommandResult {
    const existingMark = this.find(stampedMark);
    if (existingMark instanceof HubError) return { kind: 'refused', error: existingMark };
    if (existingMark !== undefined) return { kind: 'marked', sequence: existingMark.sequence };
    const { kind, origin, type, ids } = stampedMark.mark;
    const sequences: number[] = [];
    for (const id of ids) {
      const entry = this.find({ origin, id });
      if (entry instanceof HubError) return { kind: 'refused', error: entry };
      if (entry?.type !== type) return { kind: 'refused', error: createUnknownEntryError(origin, id) };
      sequences.push(entry.sequence);
    }
    if (kind === 'redacted') this.redactedSequences.push(...sequences);
    const mark = { kind, origin, type, ids, sequences };
    const sequence = this.append({
      ...stampedMark,
      content: encodeJsonString(stampedMark.content),
      type: 'mark',
      mark,
    });
    return { kind: 'marked', sequence };
  }

  private append(entry: Omit<LineFields, 'received_at' | 'sequence'>): number {
    const sequence = this.nextSequence++;
    // List the fields explicitly, because spreading `entry` reduces the hub's publish throughput by about a tenth.
    const { id, type, content, origin, client, timestamp, meta, supersedes, mark } = entry;
    const { receivedAt: received_at } = this;
    const line = { id, type, content, origin, client, timestamp, received_at, sequence, meta, supersedes, mark };
    const { bytes, digest, contentHash } = encodeLine(sha256, line, this.head.digest, this.batchFirstSequence);
    this.lines.push({ id, origin, sequence, type, digest, bytes });
    this.head = { sequence, digest };
    this.newEntries.set(entryKey(entry), { sequence, type, supersedes, contentHash });
    return sequence;
  }
}

export class HubState {
  head: Cursor;
  private nextSequence: number;
  readonly directory: ClientDirectory;

  /**
   * @param initialState the initial state. If the end of the log was lost, `nextSequence` skips the lost sequence numbers.
   */
  constructor(initialState: { readonly head: Cursor; readonly nextSequence?: number; readonly clients: ClientTable }) {
    this.head = initialState.head;
    this.nextSequence = initialState.nextSequence ?? initialState.head.sequence + 1;
    this.directory = new ClientDirectory(initialState.clients);
  }

  get clients(): ClientTable {
    return this.directory.table;
  }

  /** Adopts another replica's state: the log up to `head`, and the client table if provided. */
  adopt(head: Cursor, clients?: ClientTable): void {
    this.head = head;
    this.nextSequence = head.sequence + 1;
    if (clients !== undefined) this.directory.setTable(clients);
  }

  /**
   * Plans a batch.
   * @param receivedAt the RFC 3339 timestamp for every line
   * @param lookUpEntry looks up an entry in the log as of {@link head}
   */
  plan(commands: readonly Command[], receivedAt: string, lookUpEntry: EntryLookup) {
    const previousHead = this.head;
    const draft = new Draft(previousHead, this.nextSequence, this.clients, receivedAt, lookUpEntry);
    const results: readonly CommandResult[] = commands.map((command) => draft.apply(command));
    const { head } = draft;
    const lines: readonly LogLine[] = draft.lines;
    const redactedSequences: readonly number[] = draft.redactedSequences;
    const clients = draft.clients === this.clients ? undefined : draft.clients;
    return {
      /**
       * The lines to append as one batch. Each line's digest includes the sequence number of the batch's first line.
       */
      lines,
      /** The sequence numbers of the entries to redact once the lines are durable. */
      redactedSequences,
      /** The client table after the batch, or undefined if it is unchanged. */
      clients,
      /** One result per command, in order. */
      results,
      head,
      /** Applies the plan. Call this once, after the plan is durable and before making another plan. */
      commit: (): void => {
        if (this.head !== previousHead) throw new Error('a plan was committed out of order');
        this.head = head;
        if (lines.length > 0) this.nextSequence = head.sequence + 1;
        if (clients !== undefined) this.directory.setTable(clients);
      },
    };
  }
}
