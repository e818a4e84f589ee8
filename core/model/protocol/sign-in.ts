/** Schemas for signing in with an ID token, over HTTP (docs/reference/protocol/wire.md#sign-in). */

import * as z from 'zod';
import { isTimestamp } from '../entry/entry';
import { joiningMachineSchema } from './requests';
import type { DeepReadonly } from './responses';
import { ROLES } from './roles';

export const SIGN_IN_PATH = '/v1/sign-in';
export const JOB_SIGN_IN_PATH = '/v1/sign-in/job';

/** Without a port, the client picks a free one, which providers must allow (RFC 8252, section 7.3). */
export const DEFAULT_REDIRECT_URI = 'http://127.0.0.1/callback';

export const isLoopbackRedirect = (text: string): boolean =>
  /^http:\/\/(?:127\.0\.0\.1|localhost)(?::[1-9]\d{3,4})?(?:\/[\w./-]*)?$/.test(text) && URL.canParse(text);

const timestampSchema = z.string().refine(isTimestamp, 'is not a valid time');

/** The client that the hub's operator registered at the company's OpenID provider. Nothing in it is confidential. */
const openIdClientSchema = z.object({
  issuer: z.string(),
  client_id: z.string(),
  /** Some providers, such as Google, give desktop clients a secret, although every user can read it. */
  client_secret: z.string().optional(),
});
export type OpenIdClient = DeepReadonly<z.infer<typeof openIdClientSchema>>;

export const signInSettingsSchema = z.object({
  time: timestampSchema,
  /** Absent if people can't sign in to this hub. */
  provider: openIdClientSchema
    .extend({
      redirect_uri: z.string().refine(isLoopbackRedirect, 'is not a loopback address'),
      /** Scopes that the client must request in addition to the standard ones. */
      scopes: z.array(z.string()),
      /** The claims that the hub requires. */
      claims: z.array(z.string()),
      /** An opaque value that starts a sign-in. It is valid for 15 minutes. */
      challenge: z.string(),
      /** Why the hub can't get the provider's keys. */
      problem: z.string().optional(),
    })
    .optional(),
});
export type SignInSettings = DeepReadonly<z.infer<typeof signInSettingsSchema>>;
export type ProviderSettings = NonNullable<SignInSettings['provider']>;

export const signInRequestSchema = z.object({
  id_token: z.string(),
  /** The machine to enroll, unless the request has a known machine's token. Absent with a refreshed ID token. */
  enroll: z.object({ machine: joiningMachineSchema, address: z.string(), challenge: z.string() }).optional(),
});
export type SignInRequest = DeepReadonly<z.infer<typeof signInRequestSchema>>;

export const signedInSchema = z.object({
  hub: z.string(),
  cluster: z.array(z.string()),
  machine_id: z.string(),
  client: z.string(),
  role: z.enum(ROLES),
  expires_at: timestampSchema,
  time: timestampSchema,
});
export type SignedInMachine = DeepReadonly<z.infer<typeof signedInSchema>>;

/** A `share` job gets the permissions of a repository token, and a `read` job gets those of an agent token. */
export const JOB_PURPOSES = ['share', 'read'] as const;
export type JobPurpose = (typeof JOB_PURPOSES)[number];
export const JOB_TOKEN_KINDS = { share: 'cli', read: 'mac' } as const;

export const jobSignInRequestSchema = z.object({
  id_token: z.string(),
  purpose: z.enum(JOB_PURPOSES),
  /** The project's folder in the repository, or '' for the root. */
  folder: z.string().max(1_000),
  /** Used only to suggest a link, if the repository has none. */
  default_branch: z.string().max(1_000).optional(),
  /** The job generates its own token, so that it can repeat a request whose response was lost. */
  token: joiningMachineSchema.omit({ name: true }),
});
export type JobSignInRequest = DeepReadonly<z.infer<typeof jobSignInRequestSchema>>;

export const jobSignedInSchema = z.object({ project: z.string(), expires_at: timestampSchema });
export type SignedInJob = DeepReadonly<z.infer<typeof jobSignedInSchema>>;
