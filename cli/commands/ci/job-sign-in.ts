/** Exchanges a CI job's ID token for a hub token that lasts 15 minutes. */

import { sendSignInRequest, SIGN_IN_RETRY_MS } from '../../../core/client/transport/sign-in-request';
import { mintToken } from '../../../core/machine/mint-token';
import type { AccessString } from '../../../core/protocol/invitation';
import type { PublicAddress } from '../../../core/protocol/public-address';
import {
  JOB_SIGN_IN_PATH,
  JOB_TOKEN_KINDS,
  jobSignedInSchema,
  type JobSignInRequest,
} from '../../../core/protocol/sign-in';

/**
 * @returns the token, in the same form as one that an operator created
 * @throws HubError
 */
export async function exchangeJobToken(
  hub: PublicAddress,
  request: Omit<JobSignInRequest, 'token'>,
  signal?: AbortSignal,
): Promise<AccessString> {
  const token = mintToken(JOB_TOKEN_KINDS[request.purpose]);
  const { address } = await sendSignInRequest(hub, {
    path: JOB_SIGN_IN_PATH,
    body: { ...request, token: { id: token.id, token_digest: token.digest } },
    responseSchema: jobSignedInSchema,
    retryMs: SIGN_IN_RETRY_MS,
    signal,
  });
  // The node that responded already knows the token. The others may take a moment.
  const addresses = [...new Set([address, ...hub.addresses])];
  return { addresses, trust: hub.trust, token: token.text() };
}
