/**
 * A hub's proof of its identity, for clients that can't see its key because a proxy terminates TLS
 * (docs/reference/protocol/wire.md#trust).
 */

import * as z from 'zod';

export const IDENTITY_PATH = '/v1/identity';

export const identityRequestSchema = z.object({ challenge: z.string().regex(/^[\w-]{22,128}$/) });

export const identityProofSchema = z.object({
  hub: z.string(),
  /** The addresses that the operator configured. They keep another server from relaying the proof as its own. */
  addresses: z.array(z.string()).readonly(),
  /** The hub's public key (SPKI, DER). This and the signature are base64url. */
  key: z.string(),
  signature: z.string(),
});
export type IdentityProof = Readonly<z.infer<typeof identityProofSchema>>;

/** Returns the text that the hub signs. */
export const formatIdentityStatement = (
  { hub, addresses }: Pick<IdentityProof, 'hub' | 'addresses'>,
  challenge: string,
): string => ['ctx-hub-identity.v1', challenge, hub, addresses.join(',')].join('\n');
