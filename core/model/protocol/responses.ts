/**
 * Schemas for hub messages in the `ctx-hub.v1` subprotocol (docs/reference/protocol/wire.md#wire). See `requests.ts`
 * for client messages. Messages in both directions are JSON text frames. Unknown fields are ignored in messages but
 * rejected in published entries.
 */

import * as z from 'zod';
import { HubError, isWireCode, type ErrorCode, type WireCode } from '../../base/errors';
import { DAY_MS } from '../../base/units';
import {
  ENTRY_TYPES,
  isClientName,
  isEntryId,
  isTimestamp,
  META_KEYS,
  type PublishedEntry,
  type StoredEntry,
} from '../entry/entry';
import { SALT_PATTERN } from '../entry/salts';
import { escapeLine } from '../entry/untrusted-text';
import type { WithheldVersion } from '../entry/version-chains';
import { mirrorInfoSchema, mirrorSourceSchema, heldFilesSchema } from './mirror';
import { CHECKOUT_MATCHES } from './repository-identity';
import { linkSchema } from './repository-link';
import { ROLES } from './roles';
import {
  cursorSchema,
  doneMentionsSchema,
  parseWithSchema,
  positionsSchema,
  projectSchema,
  reportedAccessSchema,
} from './schemas';

export const SUBPROTOCOL = 'ctx-hub.v1';
export const PROTOCOL_VERSION = 1;

/** Makes a type recursively read-only. Messages are immutable. */
export type DeepReadonly<T> = T extends Error
  ? T
  : T extends object
    ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> }
    : T;

const requestIdSchema = z.int().min(0);

/**
 * The type validated by the schema that a factory returns. Schemas are slow to build, so each is built on first use.
 */
type InferLazy<Schema extends () => z.ZodType> = DeepReadonly<z.infer<ReturnType<Schema>>>;

/** The fields common to a request and its response: the kind and the request number. */
export const envelopeFields = <Kind extends string>(kind: Kind) => ({
  kind: z.literal(kind),
  request: requestIdSchema,
});

/** The message of the `invalid` error for a request that the hub doesn't know. Clients look for it. */
export const UNKNOWN_REQUEST = 'unknown message kind';

/** The fields of a published entry. */
const PUBLISHED_FIELDS = [
  'id',
  'type',
  'content',
  'timestamp',
  'origin',
  'meta',
  ...META_KEYS,
  'supersedes',
  'allow_secret',
];

/** Encodes `publish` with only the published fields, because the hub rejects an entry that has any others. */
export function encodePublish(request: number, entries: readonly PublishedEntry[]): string {
  return `{"kind":"publish","request":${request},"entries":${JSON.stringify(entries, PUBLISHED_FIELDS)}}`;
}

export const wireErrorSchema = z.object({
  code: z.string().transform((code): WireCode => (isWireCode(code) ? code : 'internal')),
  message: z.string(),
  retry: z.boolean().default(false),
  outcome: z.enum(['refused', 'unknown']).default('unknown'),
  retry_after_ms: z.number().min(0).optional(),
  subcode: z.string().optional(),
});
/** A serialized error. The local control channel also uses codes that are never sent over the network. */
export type WireError<Code extends ErrorCode = WireCode> = DeepReadonly<
  Omit<z.infer<typeof wireErrorSchema>, 'code'>
> & {
  readonly code: Code;
};

const hubLimitsSchema = z.object({
  frame_bytes: z.int().min(1),
  content_bytes: z.int().min(1),
  batch_entries: z.int().min(1),
  heartbeat_ms: z.int().min(1),
});
export type HubLimits = DeepReadonly<z.infer<typeof hubLimitsSchema>>;

const readLimitsSchema = () =>
  z.object({ types: z.array(z.enum(ENTRY_TYPES)).optional(), origins: z.array(z.string()).optional() });

/** The names that mention a user, and the mentions that the user is done with. */
const mentionStateSchema = () =>
  z.object({
    names: z.array(z.string()),
    /** The teams' names that mention the user too, in texts that the hub has received since a time. */
    teams: z.object({ names: z.array(z.string()), since: z.string() }).optional(),
    /** Changes with the response to `user_names`. Absent for a user who can't ask for that. */
    users_digest: z.string().optional(),
    /** Always empty. */
    done: doneMentionsSchema(),
    positions_digest: z.string().optional(),
    /** In a message to a listener, the positions that have just moved. */
    positions: positionsSchema().optional(),
  });
export type MentionState = InferLazy<typeof mentionStateSchema>;

/** The first frame that the hub sends in a session. */
const helloSchema = () =>
  z.object({
    kind: z.literal('hello'),
    versions: z.array(z.int()),
    /** The hub's version of ctx. See `upgrade/oldest-hub.ts`. */
    version: z
      .string()
      .regex(/^[\w.+-]{1,64}$/)
      .optional(),
    hub: z.string(),
    role: z.enum(['leader', 'follower']),
    /** A hash of the hub process's nonce, which changes each time the hub starts. */
    instance: z.string(),
    /** The end of the log. */
    head: cursorSchema,
    limits: hubLimitsSchema,
    /** The addresses of all cluster nodes. Empty for a single hub. */
    cluster: z.array(z.string()),
    /** True if this node can't reach a leader, or has fallen behind. Other nodes may have newer entries then. */
    leaderless: z.boolean().optional(),
    /** The origin of the web UI, if browsers on other machines can open it. */
    web_address: z.string().optional(),
    /** The sequence numbers that repairs have dropped from the log. */
    gaps: z.array(z.object({ first: z.int(), last: z.int() })).optional(),
    /** The owner of the token. */
    identity: z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('client'), project: z.string(), client: z.string(), role: z.enum(ROLES).optional() }),
      /** A machine that has joined the hub. */
      z.object({ kind: z.literal('machine'), client: z.string(), role: z.enum(ROLES) }),
      z.object({ kind: z.literal('invitation'), person: z.string() }),
      z.object({ kind: z.literal('admin') }),
    ]),
    /** The client's read limits. Absent if there are none. */
    access: reportedAccessSchema.optional(),
    /** The project's salt, if the client may publish. See `entry/salts.ts`. */
    salt: z.string().regex(SALT_PATTERN).optional(),
    /** All users who publish entries under the client's project name. */
    sharing: z.array(z.string()).optional(),
    /** Present if the hub offers semantic search. `machine` is a hash of its host name. */
    semantic_search: z.object({ machine: z.string().max(64) }).optional(),
    /** Likewise, if mirrors publish guides. */
    guide_search: z.object({ machine: z.string().max(64) }).optional(),
    /** `supported`, for programs that check it before they send `meta.draft`. */
    drafts: z.string().optional(),
    /** Set if the client's project is mirrored. `status` has the details. */
    mirrored: z.boolean().optional(),
    /** Changes whenever `hide_notices` may have. Absent if none of the project's entries was ever hidden. */
    hides: z.string().optional(),
    /** The archived projects that the client may read. Absent if there are none. */
    archived: z.array(z.string()).optional(),
    /** The readable entries whose files a mirror couldn't publish. Absent if there are none. */
    held: heldFilesSchema.optional(),
    /** Absent unless the token is a user's. */
    mention_state: mentionStateSchema().optional(),
    /** A value that changes whenever any of the fields above changes. */
    etag: z
      .string()
      .regex(/^[\w-]{1,100}$/)
      .optional(),
    /** The hub's current time, in RFC 3339 format. */
    time: z.string().refine(isTimestamp, 'is not a valid time'),
  });
export type Hello = InferLazy<typeof helloSchema>;

/** A log entry. Unknown fields are preserved, and a newer hub may send unknown types and marks. */
const storedEntrySchema = () =>
  z.looseObject({
    id: z.string(),
    type: z.string(),
    content: z.string(),
    // Use the same field order as the log line, because the journal preserves field order.
    content_sha256: z.string().optional(),
    origin: z.string(),
    client: z.string(),
    timestamp: z.string(),
    received_at: z.string(),
    sequence: z.int().min(1),
    meta: z.record(z.string(), z.string()).optional(),
    supersedes: z.string().optional(),
    mark: z.unknown().optional(),
    nonce: z.string().optional(),
    digest: z.string(),
  }) as unknown as z.ZodType<StoredEntry>;

/** The hidden or redacted versions that a message's entries supersede. */
function withheldSchema() {
  const id = z.string().refine(isEntryId);
  const sequence = z.int().min(1);
  const first = z.object({ sequence, client: z.string().refine(isClientName) }).optional();
  const version = z.object({ origin: z.string(), type: z.string(), id, sequence, supersedes: id, first });
  return z.array(version as z.ZodType<WithheldVersion>).optional();
}

const publishResultSchema = () =>
  z.union([
    z.object({ id: z.string(), error: wireErrorSchema }),
    z.object({
      id: z.string(),
      sequence: z.int().min(1),
      duplicate: z.boolean(),
      /** Set if the hub stored the entry as a draft although it wasn't sent as one. */
      draft: z.string().optional(),
      /** Set if the hub has the entry, but keeps it from readers. */
      withheld: z.enum(['hidden', 'redacted']).optional(),
    }),
  ]);
export type PublishResult = InferLazy<typeof publishResultSchema>;

/** An entry listed in a mark report, whether or not the mark was applied to it. */
const markedEntrySchema = () =>
  z.object({
    id: z.string(),
    type: z.enum(ENTRY_TYPES),
    origin: z.string(),
    client: z.string(),
    sequence: z.int().min(1),
  });
export type MarkedEntry = InferLazy<typeof markedEntrySchema>;

const repeatSchema = () =>
  z.object({
    kind: z.enum(['entry', 'guide']),
    /** An entry's number, or a guide's project and path. */
    name: z.string(),
    /** How many of the lines it has. */
    lines: z.int().min(0),
  });
export type Repeat = InferLazy<typeof repeatSchema>;

const markReportSchema = () =>
  z.object({
    count: z.int().min(0),
    /** How many entries the counted versions belong to, if those are fewer. */
    entry_count: z.int().min(0).optional(),
    /** The affected entries. The list may be truncated. */
    entries: z.array(markedEntrySchema()),
    /** Other authors' versions of the same entry, which this client isn't allowed to retract. */
    others: z.array(markedEntrySchema()),
    /** After an unhide, how many earlier versions stay hidden. */
    still_hidden: z.int().min(0).optional(),
    /** How many of their notes readers get again, and how many stay hidden with them. */
    kept_notes: z.int().min(0).optional(),
    hidden_notes: z.int().min(0).optional(),
    /** The ID of the flag or answer, whether it was stored now or before, or that of the user's erased note. */
    note_id: z.string().optional(),
    /** After a redaction, the readable entries that quote the redacted title or text. */
    copies: z.array(markedEntrySchema()).optional(),
    /** The project's readable entries and guides that have lines of the redacted or hidden text. */
    repeats: z.array(repeatSchema()).optional(),
    /** How many notes were erased, hidden or unhidden, and the sequence numbers of those that couldn't be. */
    notes: z.int().min(0).optional(),
    remaining_notes: z.array(z.int()).optional(),
    /** After one note was erased, the oldest of its entry's other notes that have text, and how many more there are. */
    other_notes: z.array(z.object({ sequence: z.int(), client: z.string() })).optional(),
    omitted_notes: z.int().min(0).optional(),
    /** That a chat has the title, why notes remain, or why the hub won't recognize redacted lines in another text. */
    warning: z.string().optional(),
    /** What happened to a mirrored guide or, without `path`, to all of a project's. */
    guides: z
      .object({ path: z.string().optional(), unchanged: z.boolean().optional(), notice: z.string().optional() })
      .optional(),
  });
export type MarkReport = InferLazy<typeof markReportSchema>;
export type GuideMarkReport = NonNullable<MarkReport['guides']>;

/**
 * What has become of a note.
 * - `stored`: the log has it, with its text.
 * - `erased`: it has no text, or no longer has any.
 * - `wanted`: a restore has lost it, and its writer may resend it.
 * - `waiting`: the same, once its entry is back.
 * - `unknown`: the hub has no record of it, so it can't tell whether it was erased.
 */
const noteStateSchema = () =>
  z.object({
    id: z.string(),
    state: z.enum(['stored', 'erased', 'wanted', 'waiting', 'unknown']),
    sequence: z.int().optional(),
  });
export type NoteState = InferLazy<typeof noteStateSchema>;

const clientInfoSchema = () =>
  z.object({
    client_id: z.string(),
    project: z.string(),
    client: z.string(),
    created_at: z.string(),
    /** The date (UTC) on which the client last connected. */
    last_seen: z.string().optional(),
    access: reportedAccessSchema.optional(),
    revoked_at: z.string().optional(),
    /** Set for a linked repository, whose jobs sign in instead of using a token. */
    link: linkSchema.optional(),
    /** Set for the publisher of a mirrored project. */
    mirror: mirrorSourceSchema.optional(),
  });
export type ClientInfo = InferLazy<typeof clientInfoSchema>;

/**
 * The read-only token of an AI agent or CI job. The token doesn't belong to a project, so it doesn't count as a client.
 */
const agentInfoSchema = () =>
  z.object({
    /** The name to pass to `hub client grant` and `hub remove`. */
    name: z.string(),
    client: z.string(),
    created_at: z.string(),
    last_seen: z.string().optional(),
    access: reportedAccessSchema.optional(),
  });
export type AgentInfo = InferLazy<typeof agentInfoSchema>;

/** An audit log line: the time, the event, and event-specific fields such as the actor. */
const auditLineSchema = () =>
  z.object({ at: z.string(), event: z.string() }).catchall(z.union([z.string(), z.number()]));
export type AuditLine = z.infer<ReturnType<typeof auditLineSchema>>;

const personInfoSchema = () =>
  z.object({
    name: z.string(),
    role: z.enum(ROLES),
    created_at: z.string(),
    invited_by: z.string().optional(),
    /** The date (UTC) on which any of the user's machines last connected. */
    last_seen: z.string().optional(),
    machines: z.array(
      z.object({
        name: z.string(),
        joined_at: z.string(),
        last_seen: z.string().optional(),
        /** When the machine loses access, unless its user signs in again. */
        expires_at: z.string().optional(),
      }),
    ),
    /** The account that the user signs in with. */
    identity: z.object({ issuer: z.string(), subject: z.string() }).optional(),
    projects: z.array(z.string()),
    /** Read limits that apply to all of this user's or agent's machines and clients. */
    access: reportedAccessSchema.optional(),
    /** Unused invitations that haven't expired. */
    open_invitations: z.array(z.object({ expires_at: z.string(), by: z.string().optional() })),
    /** Other users who publish under the same project names as this user, keyed by project. */
    shared_with: z.record(z.string(), z.array(z.string())).optional(),
    removed_at: z.string().optional(),
  });
export type PersonInfo = InferLazy<typeof personInfoSchema>;

/** A hidden entry, as its author is told of it. `id` is that of its first version. */
const hideNoticeSchema = () =>
  z.object({
    id: z.string(),
    type: z.enum(ENTRY_TYPES),
    title: z.string(),
    at: z.string(),
    reason: z.string().optional(),
  });
export type HideNotice = InferLazy<typeof hideNoticeSchema>;

/** A hidden entry, and the sequence number of its new version. */
const hiddenUpdateSchema = () => z.object({ origin: z.string(), id: z.string(), sequence: z.int() });
export type HiddenUpdate = InferLazy<typeof hiddenUpdateSchema>;

const statusInfoSchema = () =>
  z.object({
    hub: z.string(),
    instance: z.string(),
    version: z.string(),
    engine: z.string(),
    /** Describes the external database and its durability. Absent if entries are stored in the data directory. */
    database: z.string().optional(),
    role: z.enum(['leader', 'follower']),
    head: cursorSchema,
    address: z.string(),
    data_dir: z.string().optional(),
    pid: z.int(),
    started_at: z.string(),
    sessions: z.int(),
    listeners: z.int(),
    clients: z.int(),
    /** Absent if semantic search is off. The state is `downloading`, `loading`, `indexing`, `ready` or `failed`. */
    semantic_search: z
      .object({ state: z.string(), percent: z.int().optional(), pending: z.int().optional() })
      .optional(),
    /** The mirrored projects that the caller may read. Absent if there are none. */
    mirrors: z.array(mirrorInfoSchema).optional(),
    /** Problems that need an operator's attention. Empty if the hub is healthy. */
    problems: z.array(z.string()),
    /** The same problems as structured alerts. Optional, because the status of any hub must be readable. */
    troubles: z.array(z.object({ name: z.string(), what: z.string(), next: z.string(), since: z.string() })).optional(),
    /** Only for an operator. Absent if there are none. */
    hidden_updates: z.array(hiddenUpdateSchema()).optional(),
    /** What an operator should know, but doesn't make the hub unhealthy. Absent if there is nothing. */
    notes: z.array(z.string()).optional(),
  });
export type StatusInfo = InferLazy<typeof statusInfoSchema>;
export type SemanticStatus = NonNullable<StatusInfo['semantic_search']>;

/** The nodes that may not have applied a change to access yet. Absent if all have. */
export const unconfirmedFields = () => ({ unconfirmed_nodes: z.array(z.string()).optional() });

const responseSchemas = {
  published: () => z.object({ ...envelopeFields('published'), results: z.array(publishResultSchema()) }),
  listening: () => z.object({ ...envelopeFields('listening'), head: cursorSchema }),
  page: () =>
    z.object({
      ...envelopeFields('page'),
      entries: z.array(storedEntrySchema()),
      cursor: cursorSchema,
      more: z.boolean(),
      withheld: withheldSchema(),
    }),
  marked: () => markReportSchema().extend(envelopeFields('marked')),
  /** `repeated` is set if the hub had this reply already, so that nothing was stored. */
  replied: () =>
    z.object({
      ...envelopeFields('replied'),
      sequence: z.int(),
      note_id: z.string(),
      repeated: z.boolean().optional(),
    }),
  /** `head` is where the log ended when the notes were checked. */
  note_states: () =>
    z.object({ ...envelopeFields('note_states'), notes: z.array(noteStateSchema()), head: z.int().min(0) }),
  unhide_notes: () =>
    z.object({
      ...envelopeFields('unhide_notes'),
      /** The list may be truncated. */
      notes: z.array(z.object({ sequence: z.int(), client: z.string(), text: z.string() })),
      count: z.int().min(0),
    }),
  status: () => z.object({ ...envelopeFields('status'), status: statusInfoSchema() }),
  page_code: () => z.object({ ...envelopeFields('page_code'), code: z.string().regex(/^[0-9A-Z-]{1,40}$/) }),
  registered: () =>
    z.object({
      ...envelopeFields('registered'),
      token: z.string(),
      client_id: z.string(),
      hub: z.string(),
      /** Other users who publish under the same project name. */
      others: z.array(z.string()).optional(),
      /** Users who publish from a different repository under this project name. */
      strangers: z.array(z.string()).optional(),
    }),
  clients: () =>
    z.object({
      ...envelopeFields('clients'),
      clients: z.array(clientInfoSchema()),
      agents: z.array(agentInfoSchema()).optional(),
    }),
  revoked: () => z.object({ ...envelopeFields('revoked'), client_id: z.string(), ...unconfirmedFields() }),
  joined: () => z.object({ ...envelopeFields('joined'), client: z.string(), role: z.enum(ROLES) }),
  invited: () =>
    z.object({
      ...envelopeFields('invited'),
      name: z.string(),
      role: z.enum(ROLES),
      /** The invitation. See core/model/protocol/invitation. */
      line: z.string(),
      expires_at: z.string(),
      /** Whether the hub listens only on loopback, so the invitation won't work from other machines. */
      only_here: z.boolean(),
      /**
       * Clients that were previously registered under this name with the admin token and now belong to the invited
       * user.
       */
      adopted: z.array(z.string()),
      /** The client name of a machine that joined immediately, such as `helper@agent`. */
      client: z.string().optional(),
      /** An address at which agents that don't run ctx can verify the hub's certificate. */
      agent_address: z.string().optional(),
      /** Set if `line` is a sign-in link. `warning` says why browsers won't trust the hub's certificate. */
      browser: z.object({ warning: z.string().optional() }).optional(),
    }),
  people: () =>
    z.object({
      ...envelopeFields('people'),
      people: z.array(personInfoSchema()),
      /** The tokens that never expire. Present only if the hub uses sign-in. */
      no_expiry: z.array(z.string()).optional(),
    }),
  projects_found: () =>
    z.object({
      ...envelopeFields('projects_found'),
      projects: z.array(z.object({ name: projectSchema, match: z.enum(CHECKOUT_MATCHES) })),
    }),
  checkout_checked: () => z.object({ ...envelopeFields('checkout_checked'), accepted: z.boolean() }),
  hide_notices: () =>
    z.object({ ...envelopeFields('hide_notices'), revision: z.string(), notices: z.array(hideNoticeSchema()) }),
  user_names: () =>
    z.object({
      ...envelopeFields('user_names'),
      names: z.array(z.string()),
      teams: z.array(z.string()).optional(),
      without_access: z.array(z.string()).optional(),
      limits: z.array(z.object({ name: z.string(), reads: z.array(readLimitsSchema()) })).optional(),
    }),
  mentions_done: () => z.object(envelopeFields('mentions_done')),
  positions: () => z.object({ ...envelopeFields('positions'), positions: positionsSchema() }),
  positions_added: () => z.object(envelopeFields('positions_added')),
  /** `more` means that older entries didn't fit, and `indexing` that the hub may find others in a moment. */
  for_you: () =>
    z.object({
      ...envelopeFields('for_you'),
      entries: z.array(storedEntrySchema()),
      withheld: withheldSchema(),
      more: z.boolean(),
      indexing: z.boolean(),
    }),
  identity: () => z.object({ ...envelopeFields('identity'), expires_at: z.string() }),
  linked: () => z.object({ ...envelopeFields('linked'), client_id: z.string(), revoked_token: z.boolean() }),
  address: () => z.object({ ...envelopeFields('address'), address: z.string().regex(/^[\w.:,[\]/-]+$/) }),
  person: () => z.object({ ...envelopeFields('person'), person: personInfoSchema(), ...unconfirmedFields() }),
  removed: () =>
    z.object({
      ...envelopeFields('removed'),
      removed: z.array(z.string()),
      /** Users who were invited by the removed user and still have access. */
      invited: z.array(z.string()),
      /** The agent and repository tokens that the removed user created. They have ended, unless the request kept them. */
      tokens: z.array(z.string()).optional(),
      ...unconfirmedFields(),
    }),
  /** `other_nodes` lists the addresses of unreachable nodes, whose audit lines are missing. */
  audit: () =>
    z.object({ ...envelopeFields('audit'), lines: z.array(auditLineSchema()), other_nodes: z.array(z.string()) }),
  error: () => z.object({ kind: z.literal('error'), request: requestIdSchema.nullable(), error: wireErrorSchema }),
};
/** A hub's response to a request. */
export type HubResponse = InferLazy<(typeof responseSchemas)[keyof typeof responseSchemas]>;

export const messageSchemas = {
  hello: helloSchema,
  ...responseSchemas,
  /**
   * A batch of entries for a listener. `cursor` is the last position scanned. When types are filtered, this position
   * may be later than the last entry sent. Every listener with the same filter gets the same frame, so the frame has no
   * request number.
   */
  entries: () =>
    z.object({
      kind: z.literal('entries'),
      cursor: cursorSchema,
      entries: z.array(storedEntrySchema()),
      withheld: withheldSchema(),
    }),
  /** Updates `leaderless` of the `hello`. Sent only to listeners that asked for it. */
  leader: () => z.object({ kind: z.literal('leader'), leaderless: z.boolean() }),
  /** Replaces `archived` of the `hello`. Sent only to listeners that asked for it. */
  archived: () => z.object({ kind: z.literal('archived'), projects: z.array(z.string()) }),
  /** Replaces `held` of the `hello`, in the same way. See `HeldFiles`. */
  held: () => z.object({ kind: z.literal('held'), held: heldFilesSchema }),
  /** Adds `guide_search` to a `hello` that lacked it. Sent only to listeners that asked for it. */
  guide_search: () => z.object({ kind: z.literal('guide_search'), machine: z.string().max(64) }),
  /** Replaces `mention_state` of the `hello`. Sent only to listeners that asked for it. */
  mention_state: () => mentionStateSchema().extend({ kind: z.literal('mention_state') }),
  /**
   * Sent before the hub closes the session. `addresses` lists alternative nodes. If the list is empty, the client
   * should retry later.
   */
  going_away: () => z.object({ kind: z.literal('going_away'), message: z.string(), addresses: z.array(z.string()) }),
};
export type ServerMessage = InferLazy<(typeof messageSchemas)[keyof typeof messageSchemas]>;
export type EntriesPush = Extract<ServerMessage, { kind: 'entries' }>;

/**
 * Parses a message from a hub. Entries of an unrecognized type stay in the list, with a `type` that isn't an
 * {@link EntryType}. Such entries are never displayed, but the cursor still moves past them.
 * @throws HubError `unsupported_version` if the message is invalid
 */
export function parseServerMessage(value: unknown): ServerMessage {
  const { kind } = (value ?? {}) as { readonly kind?: unknown };
  // Any schema will reject an unknown kind, so fall back to an arbitrary one.
  const schemaKind = MESSAGE_KINDS.find((messageKind) => messageKind === kind) ?? 'hello';
  const schema = schemaCache.get(schemaKind) ?? z.discriminatedUnion('kind', [messageSchemas[schemaKind]()]);
  schemaCache.set(schemaKind, schema);
  const errorPrefix = 'The hub sent a message that this version of ctx does not support';
  return parseWithSchema(schema as unknown as z.ZodType<ServerMessage>, value, 'unsupported_version', errorPrefix);
}

const MESSAGE_KINDS = Object.keys(messageSchemas) as readonly ServerMessage['kind'][];
const schemaCache = new Map<ServerMessage['kind'], z.ZodType>();

/**
 * Parses a `/v1/status` response body.
 * @throws HubError `unsupported_version` if the format is unrecognized
 */
export function parseStatus(body: string): StatusInfo {
  const { status } = JSON.parse(body) as { readonly status?: unknown };
  return parseWithSchema(statusInfoSchema(), status, 'unsupported_version', "Cannot parse the hub's status");
}

const isWireSubcode = (subcode: string | undefined) => subcode === 'unknown_entry' || subcode === 'other_remote';

export function toWireError<Code extends ErrorCode>(error: HubError, code: Code): WireError<Code> {
  return {
    code,
    message: error.message,
    retry: error.codeInfo.retry,
    outcome: error.outcome,
    ...(error.retryAfterMs === undefined ? {} : { retry_after_ms: error.retryAfterMs }),
    ...(isWireSubcode(error.subcode) && { subcode: error.subcode }),
  };
}

/** Error messages from a hub are truncated to this length for display in a terminal. */
const MAX_MESSAGE_LENGTH = 1_000;
/**
 * The longest retry delay that a client accepts. Hubs never request a delay longer than one day, and a delay of more
 * than 24 days would overflow a timer and make it fire immediately.
 */
const MAX_RETRY_AFTER_MS = DAY_MS;

/** Converts a wire error to a `HubError`. The message is untrusted, so it is reduced to one escaped line. */
export function fromWireError(error: WireError<ErrorCode>): HubError {
  return new HubError(error.code, escapeLine(error.message.slice(0, MAX_MESSAGE_LENGTH)), {
    outcome: error.outcome,
    ...(isWireSubcode(error.subcode) && { subcode: error.subcode }),
    ...(error.retry_after_ms === undefined ? {} : { retryAfterMs: Math.min(error.retry_after_ms, MAX_RETRY_AFTER_MS) }),
  });
}
