/** The commands that change hub state, and their results. A command carries everything a replica needs to apply it. */

import * as z from 'zod';
import { entryKey, isEntryId, isTimestamp, type StampedEntry } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { commitSchema, mirrorSourceSchema, readerNoteSchema } from '../../core/model/protocol/mirror';
import { linkSchema } from '../../core/model/protocol/repository-link';
import { stampedMarkSchema, stampedFields } from '../../core/model/protocol/requests';
import { fromWireError, type DeepReadonly, wireErrorSchema } from '../../core/model/protocol/responses';
import { ROLES } from '../../core/model/protocol/roles';
import {
  accessSchema,
  doneMentionsSchema,
  limitsSchema,
  positionsSchema,
  projectSchema,
} from '../../core/model/protocol/schemas';
import { endedSessionSchema } from './ended-sessions';
import { hashGroupSchema } from './erased-lines';
import {
  accountSchema,
  jobSchema,
  invitationSchema,
  machineSchema,
  personSchema,
  recordSchema,
  storedRecordSchema,
  sharedPassSchema,
} from './records';
import { sharedItemSchema } from './shared-items';

const idSchema = z.string().refine(isEntryId, 'is not a valid ID');
const timestampSchema = z.string().refine(isTimestamp, 'is not a valid timestamp');

/**
 * Validates only the fields that the log depends on. The node that accepted the entry has already validated the rest.
 */
const acceptedEntrySchema = z
  .object({ ...stampedFields, id: idSchema, timestamp: timestampSchema, supersedes: idSchema.optional() })
  .omit({ content: true });

const accessChangeSchema = z.union([
  z.strictObject({ approve: z.literal(true) }),
  z.strictObject({ limits: z.strictObject(limitsSchema.shape) }),
]);
/**
 * An access change, which each node applies to its own copy of the record. Omitted fields stay unchanged, unless `all`
 * is set to clear the limits.
 */
export type AccessChange = DeepReadonly<z.infer<typeof accessChangeSchema>>;

/** A mark that is complete except for its position in the log. */
export type StampedMark = DeepReadonly<z.infer<typeof stampedMarkSchema>>;

/** A command as sent between nodes, excluding entry content. */
export const commandSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('publish'),
    entries: z.array(acceptedEntrySchema),
    /** The ID of a mirror's publisher. The entries are refused if another node has since taken over. */
    epoch: z.string().optional(),
    /** The sequence number of the last mark that the entrance knew. Stored commands without it replay unchanged. */
    checkedAt: z.int().min(0).optional(),
  }),
  /** With `takesIds`, the mark redacts entries that the log lacks. An empty placeholder takes each of their IDs. */
  z.object({ kind: z.literal('mark'), mark: stampedMarkSchema, takesIds: z.literal(true).optional() }),
  /**
   * Replaces any active record with the same project and client name, regardless of ID. Read limits are preserved.
   * `maxNewProjects` overrides the user's daily limit. It is part of the command so that older logs replay unchanged.
   */
  z.object({ kind: z.literal('register'), record: storedRecordSchema, maxNewProjects: z.int().min(1).optional() }),
  /** Records the repository in which a repository token was used, unless that token was replaced meanwhile. */
  z.object({
    kind: z.literal('checkout'),
    clientId: z.string(),
    token_digest: z.string(),
    repository: z.string().optional(),
    remote: z.string().optional(),
  }),
  z.object({ kind: z.literal('revoke'), clientId: z.string(), at: timestampSchema }),
  /** `clientId` is a client ID or a user name. A change to one client applies to all of that user's clients. */
  z.object({ kind: z.literal('grant'), clientId: z.string(), access: accessChangeSchema }),
  /** Adds an invitation, and creates the user if needed. */
  z.object({
    kind: z.literal('invite'),
    name: personSchema.shape.name,
    role: z.enum(ROLES).optional(),
    invitation: invitationSchema,
  }),
  z.object({ kind: z.literal('join'), invitationId: z.string(), machine: machineSchema, from: z.string() }),
  z.object({ kind: z.literal('role'), name: z.string(), role: z.enum(ROLES) }),
  /** Removes a user, or one of their machines. */
  z.object({ kind: z.literal('remove'), name: z.string(), machine: z.string().optional(), at: timestampSchema }),
  z.object({ kind: z.literal('seen'), ids: z.array(z.string()), day: z.string() }),
  /** Only a stored Raft log has this. See `done-lists.ts`. */
  z.object({ kind: z.literal('mentions_done'), name: z.string(), done: doneMentionsSchema(), at: timestampSchema }),
  /** Drops those lists, once they have become positions. */
  z.object({ kind: z.literal('mentions_moved') }),
  /** Only a cluster needs a command for this. See `LogEngine.addPositions`. */
  z.object({ kind: z.literal('positions'), name: z.string(), positions: positionsSchema() }),
  // The node that proposes the following commands has already verified the ID token, so that replicas don't need to.
  z.object({
    kind: z.literal('link'),
    id: machineSchema.shape.id,
    project: projectSchema,
    link: linkSchema,
    by: personSchema.shape.name.optional(),
    at: timestampSchema,
  }),
  z.object({
    kind: z.literal('job'),
    linkId: z.string(),
    job: jobSchema,
    issued_at: timestampSchema,
    at: timestampSchema,
  }),
  z.object({
    kind: z.literal('enroll'),
    account: accountSchema,
    preferredName: personSchema.shape.name,
    nonce: z.string(),
    machine: machineSchema.extend({ expires_at: timestampSchema }),
  }),
  z.object({ kind: z.literal('renew'), account: accountSchema, machineId: z.string(), expires_at: timestampSchema }),
  /** `role` is the role that the caller's permission was checked against. */
  z.object({
    kind: z.literal('identity'),
    name: personSchema.shape.name,
    role: z.enum(ROLES),
    account: accountSchema,
    by: personSchema.shape.name.optional(),
    expires_at: timestampSchema,
    at: timestampSchema,
  }),
  z.object({
    kind: z.literal('mirror'),
    id: machineSchema.shape.id,
    project: projectSchema,
    source: mirrorSourceSchema,
    /** Not in `source`, which readers get, because they could use it to confirm a guess of the address. */
    remote: z.string().optional(),
    at: timestampSchema,
  }),
  z.object({ kind: z.literal('unmirror'), clientId: z.string(), at: timestampSchema }),
  z.object({ kind: z.literal('erased_lines'), group: hashGroupSchema }),
  z.object({ kind: z.literal('sign_out'), session: endedSessionSchema, at: timestampSchema }),
  z.object({ kind: z.literal('share'), item: sharedItemSchema, base: z.int().min(0) }),
  /** Moves a mirror to `node`, with the new publisher ID `id`, provided that its publisher ID is still `epoch`. */
  z.object({
    kind: z.literal('mirror_claim'),
    project: projectSchema,
    epoch: z.string(),
    id: machineSchema.shape.id,
    node: z.string(),
  }),
  z.object({ kind: z.literal('archive'), clientId: z.string(), at: timestampSchema }),
  z.object({
    kind: z.literal('mirror_pass'),
    project: projectSchema,
    ok: z.boolean(),
    commit: commitSchema.optional(),
    /** Whether the mirror publishes guides. */
    guides: z.boolean().optional(),
    /** The files that are held back. */
    held: z.array(readerNoteSchema).readonly().optional(),
    shared: sharedPassSchema.optional(),
    epoch: z.string().optional(),
    at: timestampSchema,
  }),
]);

/** A validated entry, stamped with its session's project and client. */
export interface AcceptedEntry extends Omit<StampedEntry, 'content'> {
  /** The content as JSON-encoded bytes without the surrounding quotes, as stored in the log. */
  readonly content: Uint8Array;
}

declare const ADMITTED: unique symbol;
/** A version that has passed the entrance (`hub/engine/entrance.ts`). No other module can make one. */
export type AdmittedEntry = AcceptedEntry & { readonly [ADMITTED]: true };

export interface PublishCommand {
  readonly kind: 'publish';
  readonly entries: readonly AdmittedEntry[];
  readonly epoch?: string | undefined;
  readonly checkedAt?: number | undefined;
}

export type Command =
  | PublishCommand
  | Exclude<DeepReadonly<z.infer<typeof commandSchema>>, { readonly kind: 'publish' }>;

export type CommandFields<Kind extends Command['kind']> = Omit<Extract<Command, { readonly kind: Kind }>, 'kind'>;

/**
 * The version of the commands and of their effect. Nodes work together only if theirs are equal. Raise it with any change
 * that would make two builds apply a command differently, or store shared state differently.
 */
export const COMMAND_VERSION = 15;

/**
 * Returns the keys of the entries that the commands refer to. These keys must be looked up in the log before planning.
 */
export function getEntryKeys(commands: readonly Command[]): readonly string[] {
  const keys: string[] = [];
  for (const command of commands) {
    if (command.kind === 'publish') for (const entry of command.entries) keys.push(entryKey(entry));
    if (command.kind !== 'mark') continue;
    const { origin, ids, notes = [] } = decodeMark(command.mark.mark);
    keys.push(entryKey(command.mark), ...ids.map((id) => entryKey({ origin, id })), ...notes.map(entryKey));
  }
  return keys;
}

const errorSchema = wireErrorSchema.transform(fromWireError);

/**
 * The result for one published entry. An error is `id_conflict`, `invalid` or `too_large`, with the outcome `refused`.
 */
const entryResultSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.enum(['stored', 'duplicate']), id: z.string(), sequence: z.int() }),
  z.object({ kind: z.literal('refused'), id: z.string(), error: errorSchema }),
]);
export type EntryResult = DeepReadonly<z.infer<typeof entryResultSchema>>;

export const resultSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('published'), entries: z.array(entryResultSchema) }),
  z.object({ kind: z.literal('marked'), sequence: z.int() }),
  z.object({ kind: z.literal('registered'), record: recordSchema }),
  z.object({ kind: z.literal('revoked'), clientId: z.string() }),
  z.object({ kind: z.literal('granted'), access: accessSchema.optional() }),
  /** The user's record after `invite`, `join`, `role` or `remove`. */
  z.object({ kind: z.literal('person'), person: personSchema }),
  z.object({ kind: z.literal('seen') }),
  z.object({ kind: z.literal('applied') }),
  z.object({ kind: z.literal('refused'), error: errorSchema }),
]);
export type CommandResult = DeepReadonly<z.infer<typeof resultSchema>>;
