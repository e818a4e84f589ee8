/** What a hub keeps about clients, people, their machines and their invitations, as `clients.json` has it. */
import * as z from 'zod';
import { accessSchema, projectSchema } from '../../core/protocol/schemas';
import { isClientName } from '../../core/entry/entry';
import { isPersonName, repositoryClientName, ROLES } from '../../core/protocol/roles';
import type { DeepReadonly } from '../../core/protocol/responses';

/** Public part of a token. */
const tokenId = z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hex digits');
/** SHA-256 of a token's secret. No record contains the secret itself. */
const digest = z.string().regex(/^[0-9a-f]{64}$/, 'must be 64 hex digits');
const personName = z.string().refine(isPersonName, 'is not a valid name of a person');
/** The name of a person and machine, such as `ada@laptop`. */
const clientName = z.string().refine(isClientName, 'is not a valid client name');
/** The last day on which it was connected, by UTC. */
const lastSeen = z.string().exactOptional();
/** What somebody may read; absent = everything. */
const access = accessSchema.exactOptional();

const record = z.looseObject({
  id: tokenId,
  project: projectSchema,
  client: clientName,
  /** Absent if the admin token registered the client, which is then a writer. */
  person: personName.exactOptional(),
  token_digest: digest,
  created_at: z.string(),
  last_seen: lastSeen,
  access,
  /** Set when a person with limits connects a project of others: it does not even read that project's entries. */
  is_guest: z.literal(true).exactOptional(),
  /** What the client said of the project's repository: the same for all clones of one. */
  repository: z.string().exactOptional(),
  revoked_at: z.string().exactOptional(),
});

/** The client of a repository may still have an earlier name, which somebody named `repository` can have, too. */
export function withCurrentName<R extends Pick<ClientRecord, 'project' | 'client' | 'person' | 'access'>>(given: R): R {
  const { project, client, person, access: reads } = given;
  const isOlder = client === `repository@${project}` && person === undefined && reads?.origins?.join() === project;
  return isOlder ? { ...given, client: repositoryClientName(project) } : given;
}

export const recordSchema = record.overwrite(withCurrentName);

/** A machine on which a person may register projects. It made the secret of its token, which the hub has never seen. */
export const machineSchema = z.looseObject({
  id: tokenId,
  /** Unique among the person's machines. Entries from it carry `<person>@<name>`. */
  name: z.string().refine(isPersonName, 'is not a valid name of a machine'),
  token_digest: digest,
  joined_at: z.string(),
  last_seen: lastSeen,
  /** Who made the invitation; see there. */
  invited_by: clientName.exactOptional(),
  /** Set when an operator made its token, for an agent or for CI jobs: they only read. */
  is_agent: z.literal(true).exactOptional(),
});

/** An invitation adds one machine. It is kept after its use, so that a second use can be explained. */
export const invitationSchema = z.looseObject({
  id: tokenId,
  token_digest: digest,
  created_at: z.string(),
  expires_at: z.string(),
  /** The operator who made it. Absent if the admin token or the hub's own machine was used. */
  by: clientName.exactOptional(),
  used: z.object({ at: z.string(), from: z.string(), machine: tokenId }).exactOptional(),
});

export const personSchema = z.looseObject({
  /** Never reused for another person, not even after this one has left. */
  name: personName,
  role: z.enum(ROLES),
  created_at: z.string(),
  /** The operator who first invited this person. */
  invited_by: personName.exactOptional(),
  /** Holds for all clients of this person. */
  access,
  machines: z.array(machineSchema),
  invitations: z.array(invitationSchema),
  removed_at: z.string().exactOptional(),
});

/** The members that this version knows. */
type Known<T extends z.ZodObject> = DeepReadonly<z.infer<z.ZodObject<T['shape']>>>;

export type ClientRecord = Known<typeof record>;
export type MachineRecord = Known<typeof machineSchema>;
export type InvitationRecord = Known<typeof invitationSchema>;
export type PersonRecord = Known<typeof personSchema>;
