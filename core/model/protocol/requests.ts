/** Schemas for client requests and the entries and marks they contain (docs/reference/protocol/wire.md#wire). */

import * as z from 'zod';
import {
  MAX_BATCH_ENTRIES,
  MAX_CHECKED_NOTES,
  MAX_MARK_IDS,
  MAX_REASON_LENGTH,
  MAX_REPLY_LENGTH,
  MAX_SUBSCRIBED_PROJECTS,
  MAX_SYNC_IDS,
} from '../../base/limits';
import { ENTRY_TYPES, isEntryId, isTimestamp, FLAG_KINDS, MARK_KINDS, type META_KEYS, STANCES } from '../entry/entry';
import { isNoteId } from '../entry/note-id';
import { nameCheckSchema, repositoryIdentitySchema } from './repository-identity';
import { linkSchema } from './repository-link';
import { envelopeFields, type DeepReadonly, UNKNOWN_REQUEST } from './responses';
import { ROLES } from './roles';
import { cursorSchema, doneMentionsSchema, parseWithSchema, positionsSchema, projectSchema } from './schemas';

/** Entry fields shared by several schemas, so that they all validate entries the same way. */
export const metaSchema = z.strictObject({
  display_name: z.string().exactOptional(),
  host: z.string().exactOptional(),
  tool: z.string().exactOptional(),
  via: z.string().exactOptional(),
  draft: z.string().exactOptional(),
  source_hash: z.string().exactOptional(),
  resent: z.string().exactOptional(),
} satisfies Record<(typeof META_KEYS)[number], unknown>);

/**
 * The origin or client name that a hub has already assigned to an entry. The value is copied into the log line
 * verbatim.
 */
const stampSchema = z.string().regex(/^[^"\\\u0000-\u001f]{1,256}$/, 'is not a valid name');

/** The fields of an entry that already has an origin and client, such as an imported entry. */
export const stampedFields = {
  id: z.string(),
  type: z.enum(ENTRY_TYPES),
  content: z.string(),
  origin: stampSchema,
  client: stampSchema,
  timestamp: z.string(),
  meta: metaSchema.optional(),
  supersedes: z.string().optional(),
};

export const joiningMachineSchema = z.object({
  id: z.string().regex(/^[0-9a-f]{16}$/),
  name: z.string(),
  token_digest: z.string().regex(/^[0-9a-f]{64}$/),
});

const resentSchema = z.object({ at: z.string(), overtaken: z.literal(true).exactOptional() }).optional();

const erasedNoteSchema = z.object({
  origin: stampSchema,
  id: z.string(),
  was: z
    .object({
      kind: z.enum([...FLAG_KINDS, 'unflagged']),
      version: z.string(),
      client: z.string(),
      at: z.string(),
      resent: resentSchema,
    })
    .optional(),
});

/** A mark that already has an origin and client, in the form used to forward it between nodes. */
export const stampedMarkSchema = z.object({
  id: stampedFields.id,
  content: z.string().min(1),
  origin: stampSchema,
  client: stampSchema,
  timestamp: z.string(),
  mark: z
    .object({
      kind: z.enum(MARK_KINDS),
      origin: stampSchema,
      type: z.enum(ENTRY_TYPES),
      ids: z.array(z.string()).max(MAX_MARK_IDS),
      notes: z.array(erasedNoteSchema).min(1).max(MAX_MARK_IDS).exactOptional(),
      restates: z.object({ sequence: z.int().min(1), at: z.string() }).exactOptional(),
      reply: z
        .object({
          to: z.string(),
          format: z.string().exactOptional(),
          stance: z.string().exactOptional(),
          outdates: z.string().exactOptional(),
        })
        .exactOptional(),
      awaited: z.array(z.string()).min(1).max(MAX_MARK_IDS).exactOptional(),
      parents: z.array(z.string()).max(MAX_MARK_IDS).exactOptional(),
      person: z.string().exactOptional(),
      note_ids: z.array(z.string()).min(1).max(MAX_MARK_IDS).exactOptional(),
      resent: resentSchema,
      moved_to: z.string().exactOptional(),
    })
    .refine(
      ({ ids, notes, reply, awaited, note_ids }) =>
        [ids.length > 0, notes, reply, awaited, note_ids].filter(Boolean).length === 1,
      'must have exactly one kind of target',
    ),
});

/** The ID that a client gives a note, so that it can send the note again. */
const noteIdSchema = z.string().refine(isNoteId, 'must be "note-" and a UUID in lowercase').optional();

/** The fields of a mark request. Each field of `of` narrows the selection, and absent fields match everything. */
export const markRequestFields = {
  mark: z.enum(MARK_KINDS),
  /** A reason for people. That of a flag or a clearing is its note. */
  reason: z.string().max(MAX_REASON_LENGTH),
  of: z.strictObject({
    origin: z.string().optional(),
    type: z.enum(ENTRY_TYPES).optional(),
    id: z.string().optional(),
    /** The entries' author, identified by user name or client name. */
    person: z.string().optional(),
    /** Selects entries that the hub received at or after this RFC 3339 time. */
    since: z.string().refine(isTimestamp, 'is not a valid time').optional(),
  }),
  /** Also unhides the versions from before an entry's newest one. */
  all_versions: z.boolean().optional(),
  /** Leaves the notes hidden that are on a version that stays hidden. */
  without_notes: z.boolean().optional(),
  /** Only for a flag or an answer. */
  note_id: noteIdSchema,
};

/** A request to mark entries, with a reason. */
export type MarkRequest = DeepReadonly<z.infer<z.ZodObject<typeof markRequestFields>>>;

/** The start position and filters shared by `listen` and `sync`. */
const readFields = {
  /** If absent, reading starts at the beginning of the log. */
  cursor: cursorSchema.optional(),
  /** Skips entries received before this time. Applies only when there is no cursor. */
  since: z.string().refine(isTimestamp, 'is not an RFC 3339 date-time').optional(),
  types: z.array(z.enum(ENTRY_TYPES)).min(1).max(ENTRY_TYPES.length).optional(),
  origins: z.array(projectSchema).min(1).max(MAX_SUBSCRIBED_PROJECTS).optional(),
};

const publishedEntrySchema = z.strictObject({
  id: z.string(),
  type: z.enum(ENTRY_TYPES),
  content: z.string(),
  timestamp: z.string(),
  origin: z.string().exactOptional(),
  meta: metaSchema.exactOptional(),
  supersedes: z.string().exactOptional(),
  allow_secret: z.literal(true).exactOptional(),
});

/** Each request has a number that is unique among the pending requests of its session. */
export const requestSchemas = [
  /** Stores entries and returns a separate result for each one. */
  z.object({ ...envelopeFields('publish'), entries: z.array(publishedEntrySchema).min(1).max(MAX_BATCH_ENTRIES) }),
  /**
   * Streams everything after the cursor, then new entries as they arrive. A session can have only one `listen` request.
   */
  z.object({
    ...envelopeFields('listen'),
    ...readFields,
    /** Asks for `leader` messages. */
    watch_leader: z.boolean().optional(),
    /** The same for `archived` messages. */
    watch_archived: z.boolean().optional(),
    /** The same for `held` messages. */
    watch_held: z.boolean().optional(),
    /** The same for a `guide_search` message. */
    watch_guides: z.boolean().optional(),
    /** The same for `mention_state` messages. */
    watch_mentions: z.boolean().optional(),
  }),
  /** Returns one page of entries after `cursor`, stopping at `to`. */
  z.object({
    ...envelopeFields('sync'),
    ...readFields,
    to: cursorSchema.optional(),
    /** Limits the results to entries that supersede another entry or whose ID is in this list. */
    versions_and: z.array(z.string()).max(MAX_SYNC_IDS).optional(),
  }),
  /** Retracts, hides, unhides or flags entries. */
  z.object({ ...envelopeFields('mark'), ...markRequestFields }),
  /** Replies to a version of an entry. */
  z.object({
    ...envelopeFields('reply'),
    to: z.strictObject({ origin: z.string(), type: z.enum(ENTRY_TYPES), id: z.string() }),
    text: z.string().max(MAX_REPLY_LENGTH),
    format: z.literal('markdown').optional(),
    stance: z.enum(STANCES).optional(),
    note_id: noteIdSchema,
  }),
  /** Asks what has become of some of the user's notes. */
  z.object({ ...envelopeFields('notes_check'), ids: z.array(z.string()).max(MAX_CHECKED_NOTES) }),
  /** Hands back a note that a restore has lost. An empty text says that it was erased. */
  z.object({ ...envelopeFields('note_resend'), id: z.string(), text: z.string().max(MAX_REPLY_LENGTH) }),
  /** Lists the notes that an unhide would show, although their versions would stay hidden. */
  z.object({ ...envelopeFields('unhide_notes'), of: markRequestFields.of }),
  /** Erases one of the user's own replies, flags or answers. */
  z.object({ ...envelopeFields('note_erase'), sequence: z.int().min(1) }),
  /** Repeats the retraction of exactly one version of the token's project, which a restore has lost. */
  z.object({
    ...envelopeFields('retract_again'),
    id: z.string().refine(isEntryId, 'is not a valid ID'),
    type: z.enum(ENTRY_TYPES),
  }),
  z.object(envelopeFields('status')),
  /** Requests a sign-in code for the web UI. */
  z.object(envelopeFields('page_code')),
  /**
   * Creates a client token for a project. When the request uses the admin token, `client` sets the new client's name,
   * and any existing client with that name is replaced. When the request comes from a machine that has joined the hub,
   * the hub chooses the name, and `client_id` identifies the folder's previous client, which is replaced. The
   * `repository` value is the same for every clone of a repository.
   */
  z.object({
    ...envelopeFields('register'),
    project: z.string(),
    client: z.string().optional(),
    client_id: z.string().optional(),
    /** Proves that the admin token's holder is on the hub's machine. An address doesn't, because a tunnel can end there. */
    control_token: z.string().optional(),
    ...repositoryIdentitySchema.shape,
    /** Fail with `id_conflict` if only other repositories have had the project's name. */
    unless_taken: nameCheckSchema.optional(),
  }),
  /** Lists the projects that were connected from a checkout's repository. */
  z.object({ ...envelopeFields('project_find'), checkout: repositoryIdentitySchema }),
  /** Asks whether a job may share a checkout as its token's project. */
  z.object({
    ...envelopeFields('checkout_check'),
    checkout: repositoryIdentitySchema,
    /** Whether the checkout's project file names that project for its remote. */
    is_named: z.boolean().optional(),
    dry_run: z.boolean().optional(),
  }),
  z.object(envelopeFields('client_list')),
  z.object({ ...envelopeFields('client_revoke'), client_id: z.string() }),
  /**
   * Redeems an invitation. The joining machine generates its own token and sends only a digest of the token's secret.
   */
  z.object({ ...envelopeFields('join'), machine: joiningMachineSchema }),
  /** Creates an invitation. `addresses` overrides the addresses that the hub would advertise. */
  z.object({
    ...envelopeFields('person_invite'),
    name: z.string(),
    role: z.enum(ROLES).optional(),
    valid_ms: z.int().min(1).optional(),
    addresses: z.array(z.string()).max(16).optional(),
    /**
     * If set, the specified machine joins immediately. The operator then passes the machine's token to a CI job or to
     * an agent that doesn't run ctx.
     */
    machine: joiningMachineSchema.optional(),
    /** Asks for a link that signs a browser in to the web UI. */
    browser: z.literal(true).optional(),
    /** The repository that a repository token is meant for. Fails with `id_conflict` if the name is another's. */
    checkout: repositoryIdentitySchema.optional(),
  }),
  z.object(envelopeFields('person_list')),
  /** Returns the names that a text can mention. With `entry`, also those of the users who can't read such an entry. */
  z.object({
    ...envelopeFields('user_names'),
    entry: z.object({ origin: projectSchema, type: z.enum(ENTRY_TYPES) }).optional(),
  }),
  /** Returns how far the user has read each conversation, and is done with it. */
  z.object(envelopeFields('positions_get')),
  /** Moves some of those positions forward. */
  z.object({ ...envelopeFields('positions_add'), positions: positionsSchema() }),
  /** Moves the user's done positions up to these mentions. */
  z.object({ ...envelopeFields('mentions_done'), done: doneMentionsSchema() }),
  /** Returns the entries that are for the user, but that this subscription leaves out, with their notes. */
  z.object({
    ...envelopeFields('for_you'),
    since: readFields.since,
    types: z.array(z.enum(ENTRY_TYPES)).max(ENTRY_TYPES.length).optional(),
    origins: readFields.origins,
  }),
  z.object(envelopeFields('hide_notices')),
  z.object({ ...envelopeFields('person_role'), name: z.string(), role: z.enum(ROLES) }),
  /**
   * Removes a user. If `machine` is set, only that machine is removed. If `invited` is set, everyone the user invited
   * is also removed.
   */
  z.object({
    ...envelopeFields('person_remove'),
    name: z.string(),
    machine: z.string().optional(),
    invited: z.literal(true).optional(),
    keep_tokens: z.literal(true).optional(),
  }),
  /** Links a user to an account at the hub's OpenID provider, and creates the user if needed. */
  z.object({ ...envelopeFields('person_identity'), name: z.string(), subject: z.string() }),
  /** Lets a repository's CI jobs sign in as a project. To unlink, revoke the link's client. */
  z.object({ ...envelopeFields('link'), project: projectSchema, link: linkSchema }),
  /** Returns the hub's public address. */
  z.object(envelopeFields('address')),
  /** Returns the most recent audit log lines. */
  z.object({ ...envelopeFields('audit'), since: z.string().optional(), person: z.string().optional() }),
] as const;
const requestSchema = z.discriminatedUnion('kind', requestSchemas, { error: UNKNOWN_REQUEST });

export type Request = DeepReadonly<z.infer<typeof requestSchema>>;
export type RequestKind = Request['kind'];

/**
 * Validates a request.
 * @throws HubError `invalid`, identifying the invalid field
 */
export const parseRequest = (value: unknown): Request =>
  parseWithSchema(requestSchema, value, 'invalid', 'Invalid request');
