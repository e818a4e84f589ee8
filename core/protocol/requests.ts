/** What clients send to a hub (PROTOCOL.md, section "Wire"): requests, and the entries and marks in them. */
import * as z from 'zod';
import { cursorSchema, parseWithSchema, projectSchema } from './schemas';
import { ENTRY_TYPES, isTimestamp, MARK_KINDS, type META_KEYS } from '../entry/entry';
import { MAX_BATCH_ENTRIES, MAX_MARK_IDS, MAX_REASON_LENGTH, MAX_SUBSCRIBED_PROJECTS } from '../base/limits';
import { ROLES } from './roles';
import { envelopeFields, type DeepReadonly } from './responses';

/** Members of an entry that several schemas share, so that all of them check entries in the same way. */
export const metaSchema = z.strictObject({
  display_name: z.string().exactOptional(),
  host: z.string().exactOptional(),
  tool: z.string().exactOptional(),
  via: z.string().exactOptional(),
} satisfies Record<(typeof META_KEYS)[number], unknown>);

/** Origin or client of an entry that is already stamped. It is copied into the line as it is. */
const stampSchema = z.string().regex(/^[^"\\\u0000-\u001f]{1,256}$/, 'is not a valid name');

/** Members of an entry that is already stamped, for example in an import. */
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

const joiningMachine = z.object({
  id: z.string().regex(/^[0-9a-f]{16}$/),
  name: z.string(),
  token_digest: z.string().regex(/^[0-9a-f]{64}$/),
});

/** A mark that a hub has stamped, as its nodes forward it. */
export const stampedMarkSchema = z.object({
  id: stampedFields.id,
  content: z.string().min(1),
  origin: stampSchema,
  client: stampSchema,
  timestamp: z.string(),
  mark: z.object({
    kind: z.enum(MARK_KINDS),
    origin: stampSchema,
    type: z.enum(ENTRY_TYPES),
    ids: z.array(z.string()).min(1).max(MAX_MARK_IDS),
  }),
});

/** What a person or client asks a hub to mark. An absent member of `of` does not narrow the choice. */
export const markRequestFields = {
  mark: z.enum(MARK_KINDS),
  /** For people, in one line. */
  reason: z.string().max(MAX_REASON_LENGTH),
  of: z.strictObject({
    origin: z.string().optional(),
    type: z.enum(ENTRY_TYPES).optional(),
    id: z.string().optional(),
    /** Who wrote them: a person, or one client of a person. */
    person: z.string().optional(),
    /** RFC 3339: only entries that the hub received then or later. */
    since: z.string().refine(isTimestamp, 'is not a valid time').optional(),
  }),
};

/** What to mark, and why. */
export type MarkRequest = DeepReadonly<z.infer<z.ZodObject<typeof markRequestFields>>>;

/** Where to read from, and what. */
const readMembers = {
  /** Absent = from the start. */
  cursor: cursorSchema.optional(),
  /** Without a cursor: skip what the hub received before this time. */
  since: z.string().refine(isTimestamp, 'is not an RFC 3339 date-time').optional(),
  types: z.array(z.enum(ENTRY_TYPES)).min(1).max(ENTRY_TYPES.length).optional(),
  origins: z.array(projectSchema).min(1).max(MAX_SUBSCRIBED_PROJECTS).optional(),
};

const publishedEntry = z.strictObject({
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
const requests = [
  /** Stores entries, each with its own result. */
  z.object({ ...envelopeFields('publish'), entries: z.array(publishedEntry).min(1).max(MAX_BATCH_ENTRIES) }),
  /** Streams everything after the cursor, then new entries as they arrive. One listen per session. */
  z.object({ ...envelopeFields('listen'), ...readMembers }),
  /** One page of the entries after `cursor`, at most up to `to`. */
  z.object({ ...envelopeFields('sync'), ...readMembers, to: cursorSchema.optional() }),
  /** Takes back, hides, shows or flags entries. */
  z.object({ ...envelopeFields('mark'), ...markRequestFields }),
  z.object(envelopeFields('status')),
  /** Asks for a code that signs a browser in to the hub's page. */
  z.object(envelopeFields('page_code')),
  /**
   * Creates a client token for a project. With the admin token, `client` names the client, and replaces an earlier one
   * of that name. For a machine that has joined, the hub knows the name; `client_id` is the client of the same folder,
   * which is replaced. `repository` is the same for all clones of one.
   */
  z.object({
    ...envelopeFields('register'),
    project: z.string(),
    client: z.string().optional(),
    client_id: z.string().optional(),
    repository: z
      .string()
      .regex(/^[0-9a-f]{16}$/)
      .optional(),
  }),
  z.object(envelopeFields('client_list')),
  z.object({ ...envelopeFields('client_revoke'), client_id: z.string() }),
  /** Uses an invitation. The machine makes its own token, and sends only the digest of the secret. */
  z.object({ ...envelopeFields('join'), machine: joiningMachine }),
  /** `addresses`: how colleagues can reach the hub, if the operator knows better than the hub. */
  z.object({
    ...envelopeFields('person_invite'),
    name: z.string(),
    role: z.enum(ROLES).optional(),
    valid_ms: z.int().min(1).optional(),
    addresses: z.array(z.string()).max(16).optional(),
    /** Joins at once, with a token that the operator hands on: for an agent without ctx, or a CI job. */
    machine: joiningMachine.optional(),
  }),
  z.object(envelopeFields('person_list')),
  z.object({ ...envelopeFields('person_role'), name: z.string(), role: z.enum(ROLES) }),
  /** `machine`: only this one; `invited`: also everybody whom this person invited. */
  z.object({
    ...envelopeFields('person_remove'),
    name: z.string(),
    machine: z.string().optional(),
    invited: z.literal(true).optional(),
  }),
  /** The newest lines of the audit log. */
  z.object({ ...envelopeFields('audit'), since: z.string().optional(), person: z.string().optional() }),
] as const;
const requestSchema = z.discriminatedUnion('kind', requests, { error: 'its kind is unknown' });

export type Request = DeepReadonly<z.infer<typeof requestSchema>>;
export type RequestKind = Request['kind'];

/** @throws HubError `invalid`, which names the wrong member */
export const parseRequest = (value: unknown): Request =>
  parseWithSchema(requestSchema, value, 'invalid', 'The message was not understood');
