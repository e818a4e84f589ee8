/** Signs a client's challenge with the hub key. The route needs no token, because the client doesn't trust us yet. */

import { createPublicKey, sign } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  formatIdentityStatement,
  type IdentityProof,
  identityRequestSchema,
} from '../../../core/model/protocol/hub-identity';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import { allowOnly, readJsonBody, type Reply } from '../common/http-responses';

const MAX_BODY_BYTES = 1024;

export async function proveIdentity(
  claim: Pick<IdentityProof, 'hub' | 'addresses'>,
  hubKey: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Reply> {
  if (request.method !== 'POST') return allowOnly(response, 'POST');
  const body = await readJsonBody(request, MAX_BODY_BYTES);
  if (body === undefined) return 413;
  const { challenge } = parseWithSchema(identityRequestSchema, body, 'invalid', 'Invalid request');
  return {
    ...claim,
    key: createPublicKey(hubKey).export({ type: 'spki', format: 'der' }).toString('base64url'),
    signature: sign('sha256', Buffer.from(formatIdentityStatement(claim, challenge)), hubKey).toString('base64url'),
  } satisfies IdentityProof;
}
