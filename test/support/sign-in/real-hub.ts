/** Sends sign-in requests to real hub processes. */

import { sendSignInRequest } from '../../../core/client/transport/sign-in-request';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import type { RepositoryLink } from '../../../core/model/protocol/repository-link';
import {
  JOB_SIGN_IN_PATH,
  jobSignedInSchema,
  type JobSignInRequest,
  SIGN_IN_PATH,
  signedInSchema,
  type SignInRequest,
} from '../../../core/model/protocol/sign-in';
import { splitTrust } from '../../../core/model/protocol/token';
import type { HubProcess } from '../hub-process';

export const toPublicAddress = (...hubs: readonly [HubProcess, ...HubProcess[]]) => ({
  addresses: hubs.map(({ address }) => address),
  trust: splitTrust(hubs[0].adminToken).trust ?? '',
});

export const linkProject = (hub: HubProcess, project: string, link: RepositoryLink) =>
  requestLocalHub(hub.dataDir, 'link', { project, link }) as Promise<{ client_id: string }>;

export const postJob = async (hub: HubProcess, body: JobSignInRequest) =>
  (await sendSignInRequest(toPublicAddress(hub), { path: JOB_SIGN_IN_PATH, body, responseSchema: jobSignedInSchema }))
    .response;

export const postPerson = async (hub: HubProcess, body: SignInRequest, token?: string) =>
  (await sendSignInRequest(toPublicAddress(hub), { path: SIGN_IN_PATH, body, token, responseSchema: signedInSchema }))
    .response;
