/**
 * Schemas for the client, user, machine and invitation records stored in `clients.json`.
 *
 * Here, a "record" is a row of the client table, never a decision record.
 */

import * as z from 'zod';
import { isClientName } from '../../core/model/entry/entry';
import { mirrorSourceSchema, readerNoteSchema } from '../../core/model/protocol/mirror';
import { linkSchema } from '../../core/model/protocol/repository-link';
import type { DeepReadonly } from '../../core/model/protocol/responses';
import { isPersonName, ROLES } from '../../core/model/protocol/roles';
import { accessSchema, doneMentionsSchema, projectSchema } from '../../core/model/protocol/schemas';
import { JOB_PURPOSES } from '../../core/model/protocol/sign-in';
import { withCurrentName } from './stored-forms/repository-client';

/** The public part of a token. */
const tokenIdSchema = z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hex digits');
/** The SHA-256 of a token's secret. No record contains the secret itself. */
const digestSchema = z.string().regex(/^[0-9a-f]{64}$/, 'must be 64 hex digits');
const personNameSchema = z.string().refine(isPersonName, 'is not a valid user name');
/** A user and machine name, such as `ada@laptop`. */
const clientNameSchema = z.string().refine(isClientName, 'is not a valid client name');
/** The UTC date of the last connection. */
const lastSeenSchema = z.string().exactOptional();
/** Read limits. Absent for unlimited access. */
const optionalAccessSchema = accessSchema.exactOptional();

/** The mentions that the user is done with. See `user-rows.ts`. */
const doneSchema = doneMentionsSchema().exactOptional();

/** The short-lived token of a linked repository's CI job. */
export const jobSchema = z.object({
  id: tokenIdSchema,
  token_digest: digestSchema,
  purpose: z.enum(JOB_PURPOSES),
  /** A hash of the issuer and ID of the job's ID token, which can't be used again. */
  jti_digest: z.string(),
  expires_at: z.string(),
});

/** An account at an OpenID provider. The subject's limits are from OpenID Connect Core, section 2. */
export const accountSchema = z.object({
  issuer: z.string(),
  subject: z.string().regex(/^[ -~]{1,255}$/, 'must be 1 to 255 printable ASCII characters'),
});

const identitySchema = accountSchema.extend({
  /** The expiry of the user's clients that belong to no machine. It is never renewed. */
  expires_at: z.string(),
  /** The nonces of recent sign-ins, each of which can enroll only one machine. */
  nonces: z.array(z.object({ value: z.string(), used_at: z.string() })),
  /** Set by a restore that can't tell whether the user still has access. The user can't sign in until it is cleared. */
  is_unconfirmed: z.literal(true).exactOptional(),
});

/** What a pass stores if its node shares the mirror's settings. Other nodes can then serve guides and take over. */
export const sharedPassSchema = z.object({
  /** The commit whose guides are published. Missing if there are none, or they were removed. */
  guide_commit: z.string().optional(),
  /** Set if every `excludeGuides` pattern that used to match still matches in that commit. */
  exclusions_intact: z.literal(true).optional(),
  /** Whether it has held something back, or has other news for an operator. */
  has_findings: z.literal(true).optional(),
});
export type SharedPass = Readonly<z.infer<typeof sharedPassSchema>>;

export const recordSchema = z.looseObject({
  id: tokenIdSchema,
  project: projectSchema,
  client: clientNameSchema,
  /** The user who owns the client. Absent for clients registered with the admin token, which have the writer role. */
  person: personNameSchema.exactOptional(),
  token_digest: digestSchema,
  created_at: z.string(),
  last_seen: lastSeenSchema,
  done_mentions: doneSchema,
  access: optionalAccessSchema,
  /** Set when a user with read limits connects another user's project. A guest can't read that project's entries. */
  is_guest: z.literal(true).exactOptional(),
  /** The repository identifier that the client reported. All clones of a repository have the same identifier. */
  repository: z.string().exactOptional(),
  /** The identifier of the repository's remote, which a shallow clone has too. */
  remote: z.string().exactOptional(),
  /** The identifier of the remote's server. */
  host: z.string().exactOptional(),
  /** Set for a repository token until a job has shown it a checkout. */
  is_unused: z.literal(true).exactOptional(),
  revoked_at: z.string().exactOptional(),
  /** The machine of the operator who created this repository token, such as `ada@laptop`. */
  created_by: clientNameSchema.exactOptional(),
  /** Set for a repository client whose jobs sign in with ID tokens. */
  link: linkSchema.exactOptional(),
  /** The operator who created the link. Absent if it was created on the hub's machine. */
  linked_by: personNameSchema.exactOptional(),
  jobs: z.array(jobSchema).exactOptional(),
  /** When a restore dropped the jobs. Older ID tokens are refused, because they may have been used. */
  jobs_after: z.string().exactOptional(),
  /** Set for the repository client of a mirrored project. */
  mirror: mirrorSourceSchema.exactOptional(),
  /** When the hub stopped following the repository. The project stays mirrored. */
  archived_at: z.string().exactOptional(),
  last_pass: z
    .object({
      commit: z.string().exactOptional(),
      succeeded_at: z.string().exactOptional(),
      /** Whether the mirror's node publishes guides. Other nodes then say that they couldn't search them. */
      has_guides: z.literal(true).exactOptional(),
      held: z.array(readerNoteSchema).readonly().exactOptional(),
      has_failed: z.literal(true).exactOptional(),
      shared: sharedPassSchema.exactOptional(),
    })
    .exactOptional(),
});

/** For a client that an earlier version may have stored. */
export const storedRecordSchema = recordSchema.overwrite(withCurrentName);

/**
 * A machine from which a user can register projects. The machine generates its own token secret, so the hub stores only
 * a digest.
 */
export const machineSchema = z.looseObject({
  id: tokenIdSchema,
  /** A name that is unique among the user's machines. Entries from the machine are attributed to `<person>@<name>`. */
  name: z.string().refine(isPersonName, 'is not a valid machine name'),
  token_digest: digestSchema,
  joined_at: z.string(),
  last_seen: lastSeenSchema,
  /** The operator who issued the invitation. See `by` in {@link invitationSchema}. */
  invited_by: clientNameSchema.exactOptional(),
  /** Set for a read-only token that an operator created for an agent or CI job. */
  is_agent: z.literal(true).exactOptional(),
  /** Set for a browser that signed in without ctx. No token matches its digest. */
  is_browser: z.literal(true).exactOptional(),
  /** When the machine and its clients lose access, unless the user signs in again. */
  expires_at: z.string().exactOptional(),
});

/**
 * An invitation for one machine. The record is kept after the invitation is used, so that trying to use it again
 * produces a helpful error.
 */
export const invitationSchema = z.looseObject({
  id: tokenIdSchema,
  token_digest: digestSchema,
  created_at: z.string(),
  expires_at: z.string(),
  /** The operator who issued the invitation. Absent if it was issued with the admin token or on the hub's machine. */
  by: clientNameSchema.exactOptional(),
  /** Set for a sign-in link. No token matches its digest. */
  is_browser: z.literal(true).exactOptional(),
  used: z.object({ at: z.string(), from: z.string(), machine: tokenIdSchema }).exactOptional(),
});

export const personSchema = z.looseObject({
  /** The user's name. Names are never reused, even after a user is removed. */
  name: personNameSchema,
  role: z.enum(ROLES),
  created_at: z.string(),
  /** The operator who first invited this user. */
  invited_by: personNameSchema.exactOptional(),
  /** The read limits for all of this user's clients. */
  access: optionalAccessSchema,
  /** The account that the user signs in with. */
  identity: identitySchema.exactOptional(),
  machines: z.array(machineSchema),
  invitations: z.array(invitationSchema),
  done_mentions: doneSchema,
  removed_at: z.string().exactOptional(),
});

/** The record fields that this version of ctx recognizes. */
type KnownFields<T extends z.ZodObject> = DeepReadonly<z.infer<z.ZodObject<T['shape']>>>;

export type ClientRecord = KnownFields<typeof recordSchema>;
export type MachineRecord = KnownFields<typeof machineSchema>;
export type InvitationRecord = KnownFields<typeof invitationSchema>;
export type PersonRecord = KnownFields<typeof personSchema>;
export type JobRecord = KnownFields<typeof jobSchema>;
export type Account = KnownFields<typeof accountSchema>;
