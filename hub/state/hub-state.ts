/**
 * The hub's state machine, which every engine runs. `plan` computes the effects of a batch of commands, and `commit`
 * applies them once they are durable. The state is the end of the log (its "head") and the "client table", which has
 * the users and tokens. A log line is an entry or a "mark", which redacts, hides, unhides or flags other entries.
 *
 * Invariants of this folder:
 * - A batch's effect depends only on the state and on the batch, which carries its own times and IDs. Otherwise, the
 *   nodes of a cluster would write different logs.
 * - Planning changes nothing. If the write then fails, a retry is stored, instead of being reported as a duplicate.
 * - A command may be delivered twice after a leader change, and the second one must add no entry or token.
 * - The client table is immutable, and has only digests of tokens. Each change makes a table with a higher version.
 */

import { HubError } from '../../core/base/errors';
import { sha256 } from '../../core/machine/files/sha256';
import { entryKey, type LineType } from '../../core/model/entry/entry';
import { decodeMark, encodeMark } from '../../core/model/entry/mark-form';
import {
  hashContent,
  type Cursor,
  encodeLine,
  deriveNonce,
  encodeJsonString,
  type LineFields,
} from '../../core/model/protocol/log-line';
import { isRepositoryClient } from '../../core/model/protocol/roles';
import { ClientDirectory } from './client-directory';
import {
  withCheckout,
  withEndedSessions,
  withErasedLines,
  withGranted,
  withRegistered,
  withRevoked,
  withSharedItems,
  withSignedOut,
  type ClientTable,
} from './client-table';
import type { AcceptedEntry, Command, CommandFields, CommandResult, EntryResult, StampedMark } from './commands';
import { withDoneMentions, withoutDoneMentions } from './done-lists';
import { createEarlyEditError, type Erasure, type Erasures, findOvertakenEdits } from './erasures';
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
  /** Whether a redaction has erased the line's text. */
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

/** The effects of a batch. The hub's state doesn't change until the plan is committed. */
export interface Plan {
  /** The lines to append as one batch. Each line's digest includes the sequence number of the batch's first line. */
  readonly lines: readonly LogLine[];
  /** The sequence numbers of the entries to redact once the lines are durable. */
  readonly redactedSequences: readonly number[];
  /** The client table after the batch, or undefined if it is unchanged. */
  readonly clients: ClientTable | undefined;
  /** One result per command, in order. */
  readonly results: readonly CommandResult[];
  /** The end of the log after the batch. */
  readonly head: Cursor;
  /** Applies the plan. Call this once, after the plan is durable and before making another plan. */
  readonly commit: () => void;
}

export class HubState {
  head: Cursor;
  private nextSequence: number;
  readonly directory: ClientDirectory;
  /** The engine fills this in. A cluster node needs all erasures, and any other engine those since its start. */
  readonly erasures = new Map<string, Erasure>();

  /** @param initialState If the end of the log was lost, `nextSequence` skips the lost sequence numbers. */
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
   * @param seed a random value for the lines' nonces. Only a batch in an old Raft log has none.
   */
  plan(commands: readonly Command[], receivedAt: string, lookUpEntry: EntryLookup, seed?: string): Plan {
    const previousHead = this.head;
    const planner = new BatchPlanner(previousHead, this.nextSequence, this.clients, receivedAt, lookUpEntry, seed);
    const results = commands.map((command) => planner.apply(command, this.erasures));
    const { head, lines, redactedSequences } = planner;
    const clients = planner.clients === this.clients ? undefined : planner.clients;

    const commit = (): void => {
      if (this.head !== previousHead) throw new Error('a plan was committed out of order');
      this.head = head;
      if (lines.length > 0) this.nextSequence = head.sequence + 1;
      if (clients !== undefined) this.directory.setTable(clients);
    };
    return { lines, redactedSequences, clients, results, head, commit };
  }
}

export const createUnknownEntryError = (origin: string, id: string): HubError =>
  new HubError('invalid', `Entry ${origin}/${id} was not found on this hub.`, { subcode: 'unknown_entry' });

/** An entry whose ID is taken is a duplicate if it is identical, and a conflict otherwise. */
export function compareWithStored(entry: AcceptedEntry, existingEntry: IndexedEntry): EntryResult {
  const { id } = entry;
  const hasSameMetadata = existingEntry.type === entry.type && existingEntry.supersedes === entry.supersedes;
  const isDuplicate = hasSameMetadata && existingEntry.contentHash === hashContent(sha256, entry.content);
  if (isDuplicate) return { kind: 'duplicate', id, sequence: existingEntry.sequence };

  const message = `Another entry already has the ID ${id}. To share a change, use a new ID that supersedes the old one.`;
  return { kind: 'refused', id, error: new HubError('id_conflict', message) };
}

const PLACEHOLDER_TEXT = 'Erased before a restore';

function toPersonResult({ people }: ClientTable, personName: string | undefined): CommandResult {
  const person = people.find(({ name }) => name === personName);
  if (person === undefined) throw new Error('the changed user is missing from the client table');
  return { kind: 'person', person };
}

/** Applies a batch to a working copy of the state, so that each command sees the effects of earlier ones. */
class BatchPlanner {
  readonly lines: LogLine[] = [];
  readonly redactedSequences: number[] = [];
  /** The entries that this batch adds, by key. The log doesn't have them yet. */
  private readonly newEntries = new Map<string, IndexedEntry>();
  private readonly batchFirstSequence: number;

  constructor(
    public head: Cursor,
    private nextSequence: number,
    public clients: ClientTable,
    private readonly receivedAt: string,
    private readonly lookUpEntry: EntryLookup,
    private readonly seed: string | undefined,
  ) {
    this.batchFirstSequence = nextSequence;
  }

  apply(command: Command, erasures: Erasures): CommandResult {
    const { clients } = this;
    switch (command.kind) {
      case 'publish':
        return this.publish(command, erasures);
      case 'mark':
        return this.mark(command);
      case 'register':
        return this.register(command);
      case 'checkout':
        return this.applyChange(withCheckout(clients, command));
      case 'revoke':
        return this.revoke(command);
      case 'grant': {
        const grantResult = withGranted(clients, command.clientId, command.access);
        if (grantResult instanceof HubError) return { kind: 'refused', error: grantResult };
        return this.applyChange(grantResult.table, () => ({ kind: 'granted', access: grantResult.access }));
      }
      case 'invite':
        return this.applyPersonChange(withInvited(clients, command), command.name);
      case 'join': {
        const invitee = clients.people.find(({ invitations }) =>
          invitations.some(({ id }) => id === command.invitationId),
        );
        return this.applyPersonChange(withJoined(clients, command), invitee?.name);
      }
      case 'role':
        return this.applyPersonChange(withRole(clients, command.name, command.role), command.name);
      case 'remove':
        return this.applyPersonChange(withoutPerson(clients, command), command.name);
      case 'seen':
        return this.applyChange(withSeen(clients, command.ids, command.day), () => ({ kind: 'seen' }));
      case 'mentions_done':
        return this.applyChange(withDoneMentions(clients, command));
      case 'mentions_moved':
        return this.applyChange(withoutDoneMentions(clients));
      case 'positions':
        return { kind: 'applied' };
      case 'link': {
        const error = validateNotMirrored(clients, command.project);
        return this.applyChange(error ?? withLinked(clients, command));
      }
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
        // Raise the version even if the change is refused. Stored Raft logs count on that, and a node's items may
        // differ from the others', while all nodes must reach the same version.
        this.clients = { ...clients, version: clients.version + 1 };
        return this.applyChange(withSharedItem(this.clients, command.item, command.base));
      case 'sign_out':
        this.clients = withSignedOut(clients, command);
        return { kind: 'applied' };
      case 'erased_lines': {
        const nextTable = { ...clients, version: clients.version + 1 };
        this.clients = withErasedLines(nextTable, clients.erasedLines, [command.group]);
        return { kind: 'applied' };
      }
    }
  }

  private publish(
    { entries, epoch, checkedAt = Infinity }: CommandFields<'publish'>,
    erasures: Erasures,
  ): CommandResult {
    const overtakenEdits = findOvertakenEdits(erasures, entries, checkedAt);
    // The command may have put erased text back in the Raft log. Redacting again purges that log.
    for (const { erasedSequences } of new Set(overtakenEdits.values())) this.redactedSequences.push(...erasedSequences);

    const hasOldEpoch = epoch !== undefined && !isCurrentEpoch(this.clients, epoch);
    if (hasOldEpoch) return { kind: 'refused', error: createOldEpochError() };
    const results = entries.map((entry) => this.publishEntry(entry, overtakenEdits));
    return { kind: 'published', entries: results };
  }

  private publishEntry(entry: AcceptedEntry, overtakenEdits: Erasures): EntryResult {
    const { id } = entry;
    const existingEntry = this.find(entry);
    if (existingEntry instanceof HubError) return { kind: 'refused', id, error: existingEntry };
    if (existingEntry !== undefined) {
      // Redact the entry again, because the command may have put its text back in the Raft log.
      if (existingEntry.isBlank === true) this.redactedSequences.push(existingEntry.sequence);
      return compareWithStored(entry, existingEntry);
    }

    if (overtakenEdits.size > 0 && overtakenEdits.has(entryKey(entry)))
      return { kind: 'refused', id, error: createEarlyEditError(entry) };
    return { kind: 'stored', id, sequence: this.append(entry) };
  }

  private find(entry: Pick<AcceptedEntry, 'origin' | 'id'>): IndexedEntry | HubError | undefined {
    const key = entryKey(entry);
    return this.newEntries.get(key) ?? this.lookUpEntry(key);
  }

  private mark({ mark: stampedMark, takesIds }: CommandFields<'mark'>): CommandResult {
    const existingMark = this.find(stampedMark);
    if (existingMark instanceof HubError) return { kind: 'refused', error: existingMark };
    if (existingMark !== undefined) {
      // Like a repeated entry, a repeated note may have put its erased text back in the Raft log.
      if (existingMark.isBlank === true) this.redactedSequences.push(existingMark.sequence);
      return { kind: 'marked', sequence: existingMark.sequence };
    }

    const decodedMark = decodeMark(stampedMark.mark);
    const { kind, origin, type, ids, notes, restates, awaited, parents, note_ids, person } = decodedMark;
    const { format, stance, outdates, resent, moved_to } = decodedMark;
    const conflict = takesIds === true ? this.addPlaceholders(stampedMark) : undefined;
    if (conflict !== undefined) return { kind: 'refused', error: conflict };

    // A mark that erases notes targets the notes' own lines, which are marks too.
    const targetType = notes === undefined ? type : 'mark';
    const sequences: number[] = [];
    for (const name of notes ?? ids.map((id) => ({ origin, id }))) {
      const target = this.find(name);
      if (target instanceof HubError) return { kind: 'refused', error: target };
      if (target?.type !== targetType) return { kind: 'refused', error: createUnknownEntryError(name.origin, name.id) };
      sequences.push(target.sequence);
    }

    if (kind === 'redacted') this.redactedSequences.push(...sequences);
    const details = {
      ...(notes && { notes }),
      ...(restates && { restates }),
      ...(awaited && { awaited }),
      ...(parents && { parents }),
      ...(note_ids && { note_ids }),
      ...(person !== undefined && { person }),
      ...(format && { format }),
      ...(stance && { stance }),
      ...(outdates && { outdates }),
      ...(resent && { resent }),
      ...(moved_to !== undefined && { moved_to }),
    };
    const mark = encodeMark({ kind, origin, type, ids, sequences, ...details });
    const content = encodeJsonString(stampedMark.content);
    const sequence = this.append({ ...stampedMark, content, type: 'mark', mark });
    return { kind: 'marked', sequence };
  }

  /**
   * Adds an entry for each of a mark's IDs, so that nobody can publish it again. The mark erases them in the same
   * batch, so no reader gets them.
   * @returns an error, and adds nothing, if an ID is taken
   */
  private addPlaceholders({ client, timestamp, mark: { origin, type, ids } }: StampedMark): HubError | undefined {
    for (const id of ids) {
      const existingEntry = this.find({ origin, id });
      if (existingEntry instanceof HubError) return existingEntry;
      if (existingEntry !== undefined) return new HubError('id_conflict', `Entry ${origin}/${id} has just arrived.`);
    }
    const content = encodeJsonString(PLACEHOLDER_TEXT);
    for (const id of ids) this.append({ id, type, content, origin, client, timestamp });
    return undefined;
  }

  /**
   * Adds a line to the plan.
   * @returns the line's sequence number
   */
  private append(entry: Omit<LineFields, 'received_at' | 'sequence'>): number {
    const sequence = this.nextSequence;
    this.nextSequence++;
    // List the fields explicitly, because spreading `entry` reduces the hub's publish throughput by about a tenth.
    const { id, type, content, origin, client, timestamp, meta, supersedes, mark } = entry;
    const received_at = this.receivedAt;
    const nonce = this.seed === undefined ? undefined : deriveNonce(sha256, this.seed, sequence);
    const line = { id, type, content, origin, client, timestamp, received_at, sequence, meta, supersedes, mark, nonce };
    const { bytes, digest, contentHash } = encodeLine(sha256, line, this.head.digest, this.batchFirstSequence);
    this.lines.push({ id, origin, sequence, type, digest, bytes });
    this.head = { sequence, digest };
    this.newEntries.set(entryKey(entry), { sequence, type, supersedes, contentHash });
    return sequence;
  }

  private register({ record, maxNewProjects }: CommandFields<'register'>): CommandResult {
    const { clients } = this;
    let error = validateRegistration(clients, record, maxNewProjects);
    error ??= validateNotLinked(clients, record);
    if (isRepositoryClient(record)) error ??= validateNotMirrored(clients, record.project);
    if (error !== undefined) return { kind: 'refused', error };

    const newTable = withRegistered(clients, record);
    return this.applyChange(newTable, () => ({ kind: 'registered', record }));
  }

  private revoke(command: CommandFields<'revoke'>): CommandResult {
    const { clients } = this;
    const { clientId } = command;
    const mirror = clients.records.filter(isActiveMirror).find(({ id }) => id === clientId);
    const error = validateNotMirrored(clients, mirror?.project);
    if (error !== undefined) return { kind: 'refused', error };

    const newTable = withRevoked(clients, clientId, command.at);
    return this.applyChange(newTable, () => ({ kind: 'revoked', clientId }));
  }

  private applyPersonChange(newTable: ClientTable | HubError, personName: string | undefined): CommandResult {
    return this.applyChange(newTable, (table) => toPersonResult(table, personName));
  }

  /** Replaces the client table, or rejects the command if the change has returned an error. */
  private applyChange(
    newTable: ClientTable | HubError,
    toResult: (newTable: ClientTable) => CommandResult = () => ({ kind: 'applied' }),
  ): CommandResult {
    if (newTable instanceof HubError) return { kind: 'refused', error: newTable };
    if (newTable !== this.clients) {
      // The functions that change access know only about clients and users, so carry over the table's other parts.
      const { erasedLines, endedSessions, sharedItems } = this.clients;
      let table = withErasedLines(newTable, erasedLines);
      table = withEndedSessions(table, endedSessions);
      this.clients = withSharedItems(table, newTable.sharedItems ?? sharedItems);
    }
    return toResult(newTable);
  }
}
