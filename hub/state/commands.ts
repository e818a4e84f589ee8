/** The commands that change a hub, and their results. A command has all stamps that a replica needs to apply it. */
import * as z from 'zod';
import { accessSchema, limitsSchema } from '../../core/schema';
import { entryKey, isEntryId, isTimestamp, type StampedEntry } from '../../core/entry';
import { ROLES } from '../../core/people';
import { stampedMarkSchema, stampedMembers } from '../../core/requests';
import { fromWireError, type Sent, wireError } from '../../core/wire';
import { invitationSchema, machineSchema, personSchema, recordSchema } from './records';

const id = z.string().refine(isEntryId, 'is not a valid id');
const time = z.string().refine(isTimestamp, 'is not a valid time');

/** Only the fields that the log needs: the node that accepted the entry has checked all other rules. */
const accepted = z
  .object({ ...stampedMembers, id, timestamp: time, supersedes: id.optional() })
  .omit({ content: true });

const accessChange = z.union([
  z.strictObject({ approve: z.literal(true) }),
  z.strictObject({ limits: z.strictObject(limitsSchema.shape) }),
]);
/** Every node applies the change to its own record. What it omits stays, unless `all` removes the previous limits. */
export type AccessChange = Sent<z.infer<typeof accessChange>>;

/** A mark with everything except its position in the log. */
export type StampedMark = Sent<z.infer<typeof stampedMarkSchema>>;

/** As nodes send them to each other, but for the contents of the entries. */
export const commandSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('publish'), entries: z.array(accepted) }),
  z.object({ kind: z.literal('mark'), mark: stampedMarkSchema }),
  /** Replaces an active record of the same project and client, whatever its id. The limits stay. */
  z.object({ kind: z.literal('register'), record: recordSchema }),
  z.object({ kind: z.literal('revoke'), clientId: z.string(), at: time }),
  /** The id of a client or the name of a person. A change for a person's client applies to all of that person's. */
  z.object({ kind: z.literal('grant'), clientId: z.string(), access: accessChange }),
  /** Adds an invitation, and the person if it is the first. */
  z.object({
    kind: z.literal('invite'),
    name: personSchema.shape.name,
    role: z.enum(ROLES).optional(),
    invitation: invitationSchema,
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
  | Exclude<Sent<z.infer<typeof commandSchema>>, { readonly kind: 'publish' }>;

/** The newest version that this program knows. Version 2 has the mark `unflagged`. */
export const COMMAND_VERSION = 2;

/** A command is proposed only when all nodes know its version. */
export const commandSince = (command: Command): number =>
  command.kind === 'mark' && command.mark.mark.kind === 'unflagged' ? 2 : 1;

/** Keys of the entries that the commands refer to. A plan looks them up in the log. */
export const keysIn = (commands: readonly Command[]): readonly string[] =>
  commands.flatMap((command) => {
    if (command.kind === 'publish') return command.entries.map(entryKey);
    if (command.kind !== 'mark') return [];
    const { origin, ids } = command.mark.mark;
    return [entryKey(command.mark), ...ids.map((id) => entryKey({ origin, id }))];
  });

const error = wireError.transform(fromWireError);

/** One per published entry, in order. The error is `id_conflict`, `invalid` or `too_large`, with the outcome `refused`. */
const entryResult = z.discriminatedUnion('kind', [
  z.object({ kind: z.enum(['stored', 'duplicate']), id: z.string(), sequence: z.int() }),
  z.object({ kind: z.literal('refused'), id: z.string(), error }),
]);
export type EntryResult = Sent<z.infer<typeof entryResult>>;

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
export type CommandResult = Sent<z.infer<typeof resultSchema>>;
