/**
 * What a hub sends in the subprotocol `ctx-hub.v1` (PROTOCOL.md, section "Wire"); `requests.ts` has what clients send. Both
 * are JSON text frames. Unknown members of a message are ignored, but unknown members of a published entry are refused.
 */
import * as z from 'zod';
import { cursorSchema, parseWithSchema, reportedAccessSchema } from './schemas';
import { ROLES } from './roles';
import { ENTRY_TYPES, isTimestamp, META_KEYS, type PublishedEntry, type StoredEntry } from '../entry/entry';
import { HubError, isWireCode, type ErrorCode, type WireCode } from '../base/errors';
import { escapeLine } from '../entry/untrusted-text';
import { DAY_MS } from '../base/units';

export const SUBPROTOCOL = 'ctx-hub.v1';
export const PROTOCOL_VERSION = 1;

/** A message never changes, whoever made it. */
export type DeepReadonly<T> = T extends Error
  ? T
  : T extends object
    ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> }
    : T;

const requestId = z.int().min(0);

/** Schemas take long to make, so each message has a function that makes its own when the first one arrives. */
type Made<Schema extends () => z.ZodType> = DeepReadonly<z.infer<ReturnType<Schema>>>;

/** The kind of a request or of its answer, and the number that both have. */
export const envelopeFields = <Kind extends string>(kind: Kind) => ({ kind: z.literal(kind), request: requestId });

/** Members of a published entry, in their order on the wire. */
const PUBLISHED_MEMBERS = [
  ...['id', 'type', 'content', 'timestamp', 'origin'],
  ...['meta', ...META_KEYS],
  ...['supersedes', 'allow_secret'],
];

/** The only form of `publish` that hubs of ctx 0.1.0 accept (PROTOCOL.md, section "Publish"). */
export function encodePublish(request: number, entries: readonly PublishedEntry[]): string {
  return `{"kind":"publish","request":${request},"entries":${JSON.stringify(entries, PUBLISHED_MEMBERS)}}`;
}

export const wireErrorSchema = z.object({
  code: z.string().transform((code): WireCode => (isWireCode(code) ? code : 'internal')),
  message: z.string(),
  retry: z.boolean().default(false),
  outcome: z.enum(['refused', 'unknown']).default('unknown'),
  retry_after_ms: z.number().min(0).optional(),
});
/** Local control stays on the machine, so it also has codes that are never sent over the wire. */
export type WireError<Code extends ErrorCode = WireCode> = DeepReadonly<
  Omit<z.infer<typeof wireErrorSchema>, 'code'>
> & {
  readonly code: Code;
};

const limits = z.object({
  frame_bytes: z.int().min(1),
  content_bytes: z.int().min(1),
  batch_entries: z.int().min(1),
  heartbeat_ms: z.int().min(1),
});
export type HubLimits = DeepReadonly<z.infer<typeof limits>>;

/** The hub's first frame. */
const hello = () =>
  z.object({
    kind: z.literal('hello'),
    versions: z.array(z.int()),
    hub: z.string(),
    role: z.enum(['leader', 'follower']),
    /** Hash of the running process's nonce, which distinguishes one start of a hub from the next. */
    instance: z.string(),
    /** End of the log. */
    head: cursorSchema,
    limits,
    /** Addresses of all nodes of the cluster; empty for a single hub. */
    cluster: z.array(z.string()),
    /** The owner of the token. */
    identity: z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('client'), project: z.string(), client: z.string(), role: z.enum(ROLES).optional() }),
      /** A machine that has joined. */
      z.object({ kind: z.literal('machine'), client: z.string(), role: z.enum(ROLES) }),
      z.object({ kind: z.literal('invitation'), person: z.string() }),
      z.object({ kind: z.literal('admin') }),
    ]),
    /** What the client may read; absent = everything. */
    access: reportedAccessSchema.optional(),
    /** Everybody who shares as the client's project. */
    sharing: z.array(z.string()).optional(),
    /** Changes when any member above does. Older hubs do not send it. */
    etag: z
      .string()
      .regex(/^[\w-]{1,100}$/)
      .optional(),
    /** RFC 3339, by the hub's clock. */
    time: z.string().refine(isTimestamp, 'is not a valid time'),
  });
export type Hello = Made<typeof hello>;

/** Other members are kept. A newer hub may send types and marks that this version does not know. */
const storedEntry = () =>
  z.looseObject({
    id: z.string(),
    type: z.string(),
    content: z.string(),
    // In the order of the line: a journal keeps it.
    content_sha256: z.string().optional(),
    origin: z.string(),
    client: z.string(),
    timestamp: z.string(),
    received_at: z.string(),
    sequence: z.int().min(1),
    meta: z.record(z.string(), z.string()).optional(),
    supersedes: z.string().optional(),
    mark: z.unknown().optional(),
    digest: z.string(),
  }) as unknown as z.ZodType<StoredEntry>;

const publishResult = () =>
  z.union([
    z.object({ id: z.string(), error: wireErrorSchema }),
    z.object({ id: z.string(), sequence: z.int().min(1), duplicate: z.boolean() }),
  ]);
export type PublishResult = Made<typeof publishResult>;

/** An entry that was marked, or one that was left unchanged. */
const markedEntry = () =>
  z.object({
    id: z.string(),
    type: z.enum(ENTRY_TYPES),
    origin: z.string(),
    client: z.string(),
    sequence: z.int().min(1),
  });
export type MarkedEntry = Made<typeof markedEntry>;

const markReport = () =>
  z.object({
    count: z.int().min(0),
    /** The first of them. */
    entries: z.array(markedEntry()),
    /** Versions of the same entry that others wrote, and that this client may not take back. */
    others: z.array(markedEntry()),
    /** After a redaction: readable entries that contain a copy of its title or text. Absent on an older hub. */
    copies: z.array(markedEntry()).optional(),
  });
export type MarkReport = Made<typeof markReport>;

const clientInfo = () =>
  z.object({
    client_id: z.string(),
    project: z.string(),
    client: z.string(),
    created_at: z.string(),
    /** The last day on which it was connected, by UTC. */
    last_seen: z.string().optional(),
    access: reportedAccessSchema.optional(),
    revoked_at: z.string().optional(),
  });
export type ClientInfo = Made<typeof clientInfo>;

/** The read-only token of an AI agent or CI job. It belongs to no project, so it is not a client. */
const agentInfo = () =>
  z.object({
    /** The name that `hub client grant` and `hub remove` take. */
    name: z.string(),
    client: z.string(),
    created_at: z.string(),
    last_seen: z.string().optional(),
    access: reportedAccessSchema.optional(),
  });
export type AgentInfo = Made<typeof agentInfo>;

/** A line of the audit log: who did what, when, and more facts that depend on the event. */
const auditLine = () => z.object({ at: z.string(), event: z.string() }).catchall(z.union([z.string(), z.number()]));
export type AuditLine = z.infer<ReturnType<typeof auditLine>>;

const personInfo = () =>
  z.object({
    name: z.string(),
    role: z.enum(ROLES),
    created_at: z.string(),
    invited_by: z.string().optional(),
    /** The last day on which one of the person's machines was connected, by UTC. */
    last_seen: z.string().optional(),
    machines: z.array(z.object({ name: z.string(), joined_at: z.string(), last_seen: z.string().optional() })),
    projects: z.array(z.string()),
    /** Read limits that apply to all machines and clients of this person or agent. */
    access: reportedAccessSchema.optional(),
    /** Invitations that can still be used. */
    open_invitations: z.array(z.object({ expires_at: z.string(), by: z.string().optional() })),
    /** Other people who share as one of these projects, by project. */
    shared_with: z.record(z.string(), z.array(z.string())).optional(),
    removed_at: z.string().optional(),
  });
export type PersonInfo = Made<typeof personInfo>;

const statusInfo = () =>
  z.object({
    hub: z.string(),
    instance: z.string(),
    version: z.string(),
    engine: z.string(),
    /** Describes where the entries are stored, and how they are kept safe there; absent = in the data directory. */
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
    /** Problems that a person should act on; empty = healthy. */
    problems: z.array(z.string()),
    /** The same in parts. Older hubs do not send it. */
    troubles: z.array(z.object({ name: z.string(), what: z.string(), next: z.string(), since: z.string() })).optional(),
  });
export type StatusInfo = Made<typeof statusInfo>;

const answers = {
  published: () => z.object({ ...envelopeFields('published'), results: z.array(publishResult()) }),
  listening: () => z.object({ ...envelopeFields('listening'), head: cursorSchema }),
  page: () =>
    z.object({ ...envelopeFields('page'), entries: z.array(storedEntry()), cursor: cursorSchema, more: z.boolean() }),
  marked: () => markReport().extend(envelopeFields('marked')),
  status: () => z.object({ ...envelopeFields('status'), status: statusInfo() }),
  page_code: () => z.object({ ...envelopeFields('page_code'), code: z.string().regex(/^[0-9A-Z-]{1,40}$/) }),
  registered: () =>
    z.object({
      ...envelopeFields('registered'),
      token: z.string(),
      client_id: z.string(),
      hub: z.string(),
      /** Other people who share as the same project. */
      others: z.array(z.string()).optional(),
      /** Those who share another repository under this name. */
      strangers: z.array(z.string()).optional(),
    }),
  clients: () =>
    z.object({ ...envelopeFields('clients'), clients: z.array(clientInfo()), agents: z.array(agentInfo()).optional() }),
  revoked: () => z.object({ ...envelopeFields('revoked'), client_id: z.string() }),
  joined: () => z.object({ ...envelopeFields('joined'), client: z.string(), role: z.enum(ROLES) }),
  invited: () =>
    z.object({
      ...envelopeFields('invited'),
      name: z.string(),
      role: z.enum(ROLES),
      /** See core/protocol/invitation. */
      line: z.string(),
      expires_at: z.string(),
      /** The hub listens only on its own machine, so nobody else can use the line. */
      only_here: z.boolean(),
      /** Clients that were registered under this name with the admin token, and now belong to the person. */
      adopted: z.array(z.string()),
      /** Of the machine that has joined at once, such as `helper@agent`. */
      client: z.string().optional(),
      /** Where agents without ctx can check the hub's certificate. */
      agent_address: z.string().optional(),
    }),
  people: () => z.object({ ...envelopeFields('people'), people: z.array(personInfo()) }),
  person: () => z.object({ ...envelopeFields('person'), person: personInfo() }),
  removed: () =>
    z.object({
      ...envelopeFields('removed'),
      removed: z.array(z.string()),
      /** People whom the removed person had invited, and who stay. */
      invited: z.array(z.string()),
    }),
  /** `other_nodes`: the addresses of nodes that did not answer, so that their lines are missing. */
  audit: () => z.object({ ...envelopeFields('audit'), lines: z.array(auditLine()), other_nodes: z.array(z.string()) }),
  error: () => z.object({ kind: z.literal('error'), request: requestId.nullable(), error: wireErrorSchema }),
};
/** What the hub sends after `hello`. */
export type HubResponse = Made<(typeof answers)[keyof typeof answers]>;

const messages = {
  hello,
  ...answers,
  /**
   * A batch of entries for a listener. `cursor` is the last position scanned, which may be after the last entry sent
   * when types are filtered. Every listener with the same filter gets the same frame, so it has no request number.
   */
  entries: () => z.object({ kind: z.literal('entries'), cursor: cursorSchema, entries: z.array(storedEntry()) }),
  /** The hub closes the session after this. `addresses` says where to connect instead (empty: come back later). */
  going_away: () => z.object({ kind: z.literal('going_away'), message: z.string(), addresses: z.array(z.string()) }),
};
export type ServerMessage = Made<(typeof messages)[keyof typeof messages]>;
export type EntriesPush = Extract<ServerMessage, { kind: 'entries' }>;

/**
 * Parses a hub's message. Entries of a type that this version does not know stay in the list, with a `type` outside
 * {@link EntryType}. Code that shows entries skips them, but the cursor moves past them.
 * @throws HubError `unsupported_version` when the message is not understood
 */
export function parseServerMessage(value: unknown): ServerMessage {
  const { kind } = (value ?? {}) as { readonly kind?: unknown };
  // Any schema refuses an unknown kind.
  const known = KINDS.find((each) => each === kind) ?? 'hello';
  const schema = schemas.get(known) ?? z.discriminatedUnion('kind', [messages[known]()]);
  schemas.set(known, schema);
  const what = 'The hub sent a message this version does not understand';
  return parseWithSchema(schema as unknown as z.ZodType<ServerMessage>, value, 'unsupported_version', what);
}

const KINDS = Object.keys(messages) as readonly ServerMessage['kind'][];
const schemas = new Map<ServerMessage['kind'], z.ZodType>();

/** @param body of `/v1/status` @throws HubError `unsupported_version` for a form that this version does not know */
export function parseStatus(body: string): StatusInfo {
  const { status } = JSON.parse(body) as { readonly status?: unknown };
  return parseWithSchema(statusInfo(), status, 'unsupported_version', "The hub's status was not understood");
}

export function toWireError<Code extends ErrorCode>(error: HubError, code: Code): WireError<Code> {
  return {
    code,
    message: error.message,
    retry: error.codeInfo.retry,
    outcome: error.outcome,
    ...(error.retryAfterMs === undefined ? {} : { retry_after_ms: error.retryAfterMs }),
  };
}

/** Longer messages from a hub are cut, because people read them in a terminal. */
const MAX_MESSAGE_LENGTH = 1_000;
/** Our hubs never ask for more than a day. More than 24 days would overflow a timer, which would then fire at once. */
const MAX_RETRY_AFTER_MS = DAY_MS;

/** The message comes from the hub, so it is untrusted: show it as one visible line. */
export function fromWireError(error: WireError<ErrorCode>): HubError {
  return new HubError(error.code, escapeLine(error.message.slice(0, MAX_MESSAGE_LENGTH)), {
    outcome: error.outcome,
    ...(error.retry_after_ms === undefined ? {} : { retryAfterMs: Math.min(error.retry_after_ms, MAX_RETRY_AFTER_MS) }),
  });
}
