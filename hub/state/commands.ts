/** The commands that change hub state, and their results. A command carries everything a replica needs to apply it. */

import * as z from 'zod';
import { entryKey, isEntryId, isTimestamp, type StampedEntry } from '../../core/model/entry/entry';
import { commitSchema, mirrorSourceSchema, readerNoteSchema } from '../../core/model/protocol/mirror';
import { linkSchema } from '../../core/model/protocol/repository-link';
import { stampedMarkSchema, stampedFields } from '../../core/model/protocol/requests';
import { fromWireError, type DeepReadonly, wireErrorSchema } from '../../core/model/protocol/responses';
import { repositoryClientName, ROLES } from '../../core/model/protocol/roles';
import { accessSchema, limitsSchema, projectSchema } from '../../core/model/protocol/schemas';
import { endedSessionSchema } from './ended-sessions';
import { hashGroupSchema } from './erased-lines';
import {
  accountSchema,
  type ClientRecord,
  jobSchema,
  invitationSchema,
  type MachineRecord,
  machineSchema,
  type PersonRecord,
  personSchema,
  recordSchema,
  sharedPassSchema,
  withCurrentName,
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

/**
 * The minimum command version. The proposer sets it when the required version can't be determined from the command's
 * fields alone.
 */
const minVersionSchema = z.int().min(1).optional();

/** A command as sent between nodes, excluding entry content. */
export const commandSchema = z.discriminatedUnion('kind', [
  /** `epoch` is the ID of a mirror's publisher. The entries are refused if another node has since taken over. */
  z.object({ kind: z.literal('publish'), entries: z.array(acceptedEntrySchema), epoch: z.string().optional() }),
  /** With `takesIds`, the mark redacts entries that the log lacks. An empty placeholder takes each of their IDs. */
  z.object({ kind: z.literal('mark'), mark: stampedMarkSchema, takesIds: z.literal(true).optional() }),
  /**
   * Replaces any active record with the same project and client name, regardless of ID. Read limits are preserved.
   * `maxNewProjects` overrides the user's daily limit. It is part of the command so that older logs replay unchanged.
   */
  z.object({ kind: z.literal('register'), record: recordSchema, maxNewProjects: z.int().min(1).optional() }),
  z.object({ kind: z.literal('revoke'), clientId: z.string(), at: timestampSchema }),
  /** `clientId` is a client ID or a user name. A change to one client applies to all of that user's clients. */
  z.object({
    kind: z.literal('grant'),
    clientId: z.string(),
    access: accessChangeSchema,
    minVersion: minVersionSchema,
  }),
  /** Adds an invitation, and creates the user if needed. */
  z.object({
    kind: z.literal('invite'),
    name: personSchema.shape.name,
    role: z.enum(ROLES).optional(),
    invitation: invitationSchema,
    minVersion: minVersionSchema,
  }),
  z.object({ kind: z.literal('join'), invitationId: z.string(), machine: machineSchema, from: z.string() }),
  z.object({ kind: z.literal('role'), name: z.string(), role: z.enum(ROLES) }),
  /** Removes a user, or one of their machines. */
  z.object({ kind: z.literal('remove'), name: z.string(), machine: z.string().optional(), at: timestampSchema }),
  z.object({ kind: z.literal('seen'), ids: z.array(z.string()), day: z.string() }),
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
    /**
     * Whether the mirror publishes guides. Earlier versions ignore it, which is safe because it only causes a notice.
     */
    guides: z.boolean().optional(),
    /** The files that are held back. Earlier versions ignore this too, but every report repeats it. */
    held: z.array(readerNoteSchema).readonly().optional(),
    /** Earlier versions ignore these too. */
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

export type Command =
  | { readonly kind: 'publish'; readonly entries: readonly AcceptedEntry[]; readonly epoch?: string | undefined }
  | Exclude<DeepReadonly<z.infer<typeof commandSchema>>, { readonly kind: 'publish' }>;

export type CommandFields<Kind extends Command['kind']> = Omit<Extract<Command, { readonly kind: Kind }>, 'kind'>;

/**
 * The newest command version that this build supports. Each version added:
 * - 2: the `unflagged` mark; agent, repository and guest tokens; and grants that leave a user's other clients pending
 * - 3: `maxNewProjects`
 * - 4: sign-in
 * - 5: drafts
 * - 6: mirrors
 * - 7: archived mirrors
 * - 8: hashes of erased lines, and browser sign-in
 * - 9: ending web UI sessions, and sharing mirrors between nodes
 * - 10: erasing notes
 * - 11: replies, and marks on entries that a restore has lost
 */
export const COMMAND_VERSION = 11;

/** Version 1 accepts agent, repository and guest tokens, but ignores their restrictions. */
export const RESTRICTED_TOKEN_VERSION = 2;
/** In version 1, any grant to a user also approves all of that user's pending clients. */
export const PER_CLIENT_APPROVAL_VERSION = 2;
/** Earlier versions ignore links and expiry. */
const SIGN_IN_VERSION = 4;
/** Earlier versions can't decode an entry that has `meta.draft`. */
export const DRAFT_VERSION = 5;
/** Earlier versions would make anyone's version current in a mirrored project, instead of marking it as a draft. */
const MIRROR_VERSION = 6;
/** Earlier versions would present an archived project's entries as current. */
const ARCHIVE_VERSION = 7;
/** Earlier versions can't decode the command, but may still serve a table that has its result. */
const ERASED_LINES_VERSION = 8;
/** Earlier versions reject sign-in links and browser sessions, so they may still serve a table that has them. */
export const BROWSER_VERSION = 8;
/** Earlier versions can't decode the command. They ignore its result, and so may still serve the table. */
const SIGN_OUT_VERSION = 9;
/** Earlier versions can't decode `share` or `mirror_claim`, but may still serve a table that has their results. */
export const SHARING_VERSION = 9;
/** Earlier versions would drop the mark's new fields, and so write a different line. They can still read the line. */
const NOTES_VERSION = 10;
/** Like {@link NOTES_VERSION}. */
const REPLY_VERSION = 11;
/** Earlier versions would refuse a mark on a missing entry. They can still read its lines. */
const LOST_ENTRIES_VERSION = 11;

/** Names the features that make a cluster require this version. */
export function describeRestrictions(version: number): string {
  if (version >= ARCHIVE_VERSION) return 'archived projects, which need ctx 0.8.0';
  if (version >= MIRROR_VERSION) return 'mirrored projects, which need ctx 0.7.0';
  if (version >= SIGN_IN_VERSION) return 'linked repositories or single sign-on, which need ctx 0.3.0';
  return 'agent, repository or guest tokens';
}

function getClientMinVersion(record: ClientRecord): number {
  if (record.mirror !== undefined) return record.archived_at === undefined ? MIRROR_VERSION : ARCHIVE_VERSION;
  if (record.link !== undefined) return SIGN_IN_VERSION;
  const isRepository = withCurrentName(record).client === repositoryClientName(record.project);
  return isRepository || record.is_guest === true ? RESTRICTED_TOKEN_VERSION : 1;
}

const getMachineMinVersion = ({ is_agent }: MachineRecord): number =>
  is_agent === true ? RESTRICTED_TOKEN_VERSION : 1;

function getMarkVersion({ mark, takesIds }: CommandFields<'mark'>): number {
  const { kind, notes, restates, reply, awaited } = mark.mark;
  if (takesIds === true || awaited !== undefined) return LOST_ENTRIES_VERSION;
  if (reply !== undefined) return REPLY_VERSION;
  if (notes !== undefined || restates !== undefined) return NOTES_VERSION;
  return kind === 'unflagged' ? 2 : 1;
}

/**
 * Returns the oldest version that applies a command correctly. The command is proposed only if all nodes support that
 * version.
 */
export function getCommandVersion(command: Command): number {
  switch (command.kind) {
    case 'mark':
      return getMarkVersion(command);
    case 'register':
      return command.maxNewProjects === undefined ? getClientMinVersion(command.record) : 3;
    case 'join':
      return getMachineMinVersion(command.machine);
    case 'grant':
    case 'invite':
      return command.minVersion ?? 1;
    case 'enroll':
      return command.machine.is_browser === true ? BROWSER_VERSION : SIGN_IN_VERSION;
    case 'link':
    case 'job':
    case 'renew':
    case 'identity':
      return SIGN_IN_VERSION;
    case 'mirror':
    case 'unmirror':
    case 'mirror_pass':
      return MIRROR_VERSION;
    case 'archive':
      return ARCHIVE_VERSION;
    case 'erased_lines':
      return ERASED_LINES_VERSION;
    case 'sign_out':
      return SIGN_OUT_VERSION;
    case 'share':
    case 'mirror_claim':
      return SHARING_VERSION;
    case 'publish':
      return command.entries.some(({ meta }) => meta?.draft !== undefined) ? DRAFT_VERSION : 1;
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

/** Caches the required version for each immutable table, because a leader may check the version on every batch. */
const requiredVersions = new WeakMap<TokenOwners, number>();

/**
 * Returns the oldest version that enforces the restrictions on all active tokens. Nodes that run an older version must
 * not serve these clients.
 */
export function getMinNodeVersion(table: TokenOwners): number {
  const cachedVersion = requiredVersions.get(table);
  if (cachedVersion !== undefined) return cachedVersion;

  let version = 1;
  for (const record of table.records) {
    if (record.revoked_at === undefined) version = Math.max(version, getClientMinVersion(record));
  }
  for (const { identity, machines } of table.people) {
    if (identity !== undefined) version = Math.max(version, SIGN_IN_VERSION);
    for (const machine of machines) version = Math.max(version, getMachineMinVersion(machine));
  }

  requiredVersions.set(table, version);
  return version;
}

/**
 * Returns the keys of the entries that the commands refer to. These keys must be looked up in the log before planning.
 */
export function getEntryKeys(commands: readonly Command[]): readonly string[] {
  const keys: string[] = [];
  for (const command of commands) {
    if (command.kind === 'publish') for (const entry of command.entries) keys.push(entryKey(entry));
    if (command.kind !== 'mark') continue;
    const { origin, ids, notes = [], reply } = command.mark.mark;
    if (reply !== undefined) keys.push(entryKey({ origin, id: reply.to }));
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
