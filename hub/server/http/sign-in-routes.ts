/** The HTTP routes for signing in with an ID token. They need no hub token, and every refusal is audited. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { HubError } from '../../../core/base/errors';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import { JOB_SIGN_IN_PATH, jobSignInRequestSchema, signInRequestSchema } from '../../../core/model/protocol/sign-in';
import { getSender, type Sender } from '../../network/origin-guard';
import { signInJob } from '../../sign-in/job-sign-in';
import { getSignInSettings, signInPerson, SSO_OFF_ERROR } from '../../sign-in/person-sign-in';
import type { SignInContext } from '../../sign-in/sign-in-context';
import { SignInError } from '../../sign-in/sign-in-error';
import { requireConfirmedAccess } from '../../state/unconfirmed-access';
import type { RequestGate } from '../access/request-gate';
import { allowOnly, readJsonBody, type Reply } from '../common/http-responses';
import type { HubContext } from '../common/hub-context';

/** Enough for an ID token that lists hundreds of groups. */
const MAX_BODY_BYTES = 64 * 1024;

type SignInRouteContext = SignInContext & Pick<HubContext, 'auth' | 'sso'> & { readonly gate: RequestGate };

async function signIn(context: SignInRouteContext, request: IncomingMessage, sender: Sender): Promise<Reply> {
  const { auth, sso } = context;
  const body = await readJsonBody(request, MAX_BODY_BYTES);
  if (body === undefined) throw new HubError('too_large', 'The ID token is too large. Put fewer groups in it.');
  requireConfirmedAccess(context.engine.clients.table);
  if (request.url === JOB_SIGN_IN_PATH)
    return signInJob(context, parseWithSchema(jobSignInRequestSchema, body, 'invalid', 'Invalid request'), sender);
  if (sso === undefined) throw SSO_OFF_ERROR;
  const findMachineId = (): string | undefined => {
    const identity = auth.authenticateEvenIfExpired(request.headers.authorization);
    return identity?.credential === 'machine' ? identity.id : undefined;
  };
  const signInRequest = parseWithSchema(signInRequestSchema, body, 'invalid', 'Invalid request');
  return signInPerson(context, sso, signInRequest, { sender, findMachineId });
}

/** @param action what was attempted, such as `job sign-in` */
export function recordRejection(gate: RequestGate, sender: Sender, action: string, error: HubError): void {
  const reason = error instanceof SignInError ? error.reason : error.code;
  gate.recordRejection(sender, `${action}: ${reason}`, {
    message: error.problem,
    ...(error instanceof SignInError && error.auditFields),
  });
}

export async function handleSignIn(
  context: SignInRouteContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Reply> {
  const { gate, sso } = context;
  const isJob = request.url === JOB_SIGN_IN_PATH;
  if (request.method === 'GET' && !isJob) return getSignInSettings(context, sso);
  if (request.method !== 'POST') return allowOnly(response, isJob ? 'POST' : 'GET, POST');
  const sender = getSender(gate.guard, request);
  try {
    return await signIn(context, request, sender);
  } catch (error) {
    if (error instanceof HubError) recordRejection(gate, sender, isJob ? 'job sign-in' : 'sign-in', error);
    throw error;
  }
}
