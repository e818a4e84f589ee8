/** The commands that change a hub, and their results. A command has all stamps that a replica needs to apply it. */
import * as z from 'zod';
import { accessSchema, limitsSchema } from '../../core/protocol/schemas';
import { entryKey, isEntryId, isTimestamp, type StampedEntry } from '../../core/entry/entry';
import { repositoryClientName, ROLES } from '../../core/protocol/roles';
import { stampedMarkSchema, stampedFields } from '../../core/protocol/requests';
import { fromWireError, type DeepReadonly, wireErrorSchema } from '../../core/protocol/responses';
import {
  type ClientRecord,
  invitationSchema,
  type MachineRecord,
  machineSchema,
  type PersonRecord,
  personSchema,
  recordSchema,
  withCurrentName,
} from './records';

const id = z.string().refine(isEntryId, 'is not a valid id');
const time = z.string().refine(isTimestamp, 'is not a valid time');

/** Only the fields that the log needs: the node that accepted the entry has checked all other rules. */
const accepted = z.object({ ...stampedFields, id, timestamp: time, supersedes: id.optional() }).omit({ content: true });

const accessChange = z.union([
  z.strictObject({ approve: z.literal(true) }),
  z.strictObject({ limits: z.strictObject(limitsSchema.shape) }),
]);
/** Every node applies the change to its own record. What it omits stays, unless `all` removes the previous limits. */
export type AccessChange = DeepReadonly<z.infer<typeof accessChange>>;

/** A mark with everything except its position in the log. */
export type StampedMark = DeepReadonly<z.infer<typeof stampedMarkSchema>>;

/** Set by the proposer when the version that a command needs depends on its context and not on its fields. */
const minVersion = z.int().min(1).optional();

/** As nodes send them to each other, but for the contents of the entries. */
export const commandSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('publish'), entries: z.array(accepted) }),
  z.object({ kind: z.literal('mark'), mark: stampedMarkSchema }),
  /** Replaces an active record of the same project and client, whatever its id. The limits stay. */
  z.object({ kind: z.literal('register'), record: recordSchema }),
  z.object({ kind: z.literal('revoke'), clientId: z.string(), at: time }),
  /** The id of a client or the name of a person. A change for a person's client applies to all of that person's. */
  z.object({ kind: z.literal('grant'), clientId: z.string(), access: accessChange, minVersion }),
  /** Adds an invitation, and the person if it is the first. */
  z.object({
    kind: z.literal('invite'),
    name: personSchema.shape.name,
    role: z.enum(ROLES).optional(),
    invitation: invitationSchema,
    minVersion,
  }),
  z.object({ kind: z.literal('join'), invitationId: z.string(), machine: machineSchema, from: z.string() }),
  z.object({ kind: z.literal('role'), name: z.string(), role: z.enum(ROLES) }),
  /** Removes a person, or only one machine. */
  z.object({ kind: z.literal('remove'), name: z.string(), machine: z.string().optional(), at: time }),
  z.object({ kind: z.literal('seen'), ids: z.array(z.string()), day: z.string() }),
]);

/** An entry that passed every check, with the stamps of its session. */
export interface AcceptedEntry extends Omit<StampedEntry, 'content'> {
  /** The bytes of its JSON string, without the quotes, as stored in the log. */
  readonly content: Uint8Array;
}

export type Command =
  | { readonly kind: 'publish'; readonly entries: readonly AcceptedEntry[] }
  | Exclude<DeepReadonly<z.infer<typeof commandSchema>>, { readonly kind: 'publish' }>;

/**
 * The newest command version that this program knows. Version 2 adds the `unflagged` mark, agent, repository and guest
 * tokens, and grants that leave a person's other clients pending.
 */
export const COMMAND_VERSION = 2;

/** Version 1 accepts agent, repository and guest tokens, but ignores their restrictions. */
export const RESTRICTED_TOKEN_VERSION = 2;
/** In version 1, any grant to a person also approves all of that person's pending clients. */
export const PER_CLIENT_APPROVAL_VERSION = 2;

function clientSince(record: ClientRecord): number {
  const isRepository = withCurrentName(record).client === repositoryClientName(record.project);
  return isRepository || record.is_guest === true ? RESTRICTED_TOKEN_VERSION : 1;
}

const machineSince = ({ is_agent }: MachineRecord): number => (is_agent === true ? RESTRICTED_TOKEN_VERSION : 1);

/** The oldest version that applies a command correctly. A command is proposed only when all nodes know that version. */
export function getCommandVersion(command: Command): number {
  switch (command.kind) {
    case 'mark':
      return command.mark.mark.kind === 'unflagged' ? 2 : 1;
    case 'register':
      return clientSince(command.record);
    case 'join':
      return machineSince(command.machine);
    case 'grant':
    case 'invite':
      return command.minVersion ?? 1;
    case 'publish':
    case 'revoke':
    case 'role':
    case 'remove':
    case 'seen':
      return 1;
  }
}

interface TokenOwners {
  readonly records: readonly ClientRecord[];
  readonly people: readonly PersonRecord[];
}

/** Tables are immutable, and a leader may ask for every batch. */
const requiredVersions = new WeakMap<TokenOwners, number>();

/** The oldest version that enforces the restrictions of all active tokens. Older nodes must not serve these clients. */
export function getMinNodeVersion(table: TokenOwners): number {
  const cached = requiredVersions.get(table);
  if (cached !== undefined) return cached;
  const clients = table.records.filter(({ revoked_at }) => revoked_at === undefined);
  const machines = table.people.flatMap((person) => person.machines);
  const version = [...clients.map(clientSince), ...machines.map(machineSince)].reduce((a, b) => Math.max(a, b), 1);
  requiredVersions.set(table, version);
  return version;
}

/** Keys of the entries that the commands refer to. A plan looks them up in the log. */
export function getEntryKeys(commands: readonly Command[]): readonly string[] {
  const keys: string[] = [];
  for (const command of commands) {
    if (command.kind === 'publish') for (const entry of command.entries) keys.push(entryKey(entry));
    if (command.kind !== 'mark') continue;
    const { origin, ids } = command.mark.mark;
    keys.push(entryKey(command.mark), ...ids.map((id) => entryKey({ origin, id })));
  }
  return keys;
}

const error = wireErrorSchema.transform(fromWireError);

/** One per published entry, in order. The error is `id_conflict`, `invalid` or `too_large`, with the outcome `refused`. */
const entryResult = z.discriminatedUnion('kind', [
  z.object({ kind: z.enum(['stored', 'duplicate']), id: z.string(), sequence: z.int() }),
  z.object({ kind: z.literal('refused'), id: z.string(), error }),
]);
export type EntryResult = DeepReadonly<z.infer<typeof entryResult>>;

export const resultSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('published'), entries: z.array(entryResult) }),
  z.object({ kind: z.literal('marked'), sequence: z.int() }),
  z.object({ kind: z.literal('registered'), record: recordSchema }),
  z.object({ kind: z.literal('revoked'), clientId: z.string() }),
  z.object({ kind: z.literal('granted'), access: accessSchema.optional() }),
  /** The person after `invite`, `join`, `role` or `remove`. */
  z.object({ kind: z.literal('person'), person: personSchema }),
  z.object({ kind: z.literal('seen') }),
  z.object({ kind: z.literal('refused'), error }),
]);
export type CommandResult = DeepReadonly<z.infer<typeof resultSchema>>;
