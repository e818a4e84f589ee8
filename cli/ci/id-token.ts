/** Gets the ID token that proves to the hub which repository, branch and workflow a CI job runs for. */

import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { Env } from '../../core/machine/files/platform';
import { describeProviderError, fetchFromProvider } from '../../core/machine/openid-provider';
import { readCiVariable } from './ci-variables';

/** GitLab creates the token before the job starts, with the audience from the pipeline's `id_tokens`. */
export function readGitLabIdToken(env: Env): string {
  // A fork's token has the fork's IDs, so the hub would suggest linking the fork.
  const sourceProjectId = readCiVariable(env, 'CI_MERGE_REQUEST_SOURCE_PROJECT_ID');
  if (sourceProjectId !== undefined && sourceProjectId !== readCiVariable(env, 'CI_MERGE_REQUEST_PROJECT_ID'))
    throw new HubError('forbidden', "A merge request from a fork can't sign in to the hub.");
  const token = readCiVariable(env, 'CTX_ID_TOKEN');
  if (token !== undefined) return token;
  const advice = "Use the current ctx template, and don't override its id_tokens.";
  throw new HubError('config', 'The job has no ID token in CTX_ID_TOKEN.', { advice });
}

export async function requestGitHubIdToken(env: Env, audience: string): Promise<string> {
  const endpoint = readCiVariable(env, 'ACTIONS_ID_TOKEN_REQUEST_URL');
  const requestToken = readCiVariable(env, 'ACTIONS_ID_TOKEN_REQUEST_TOKEN');
  if (endpoint === undefined || requestToken === undefined) {
    const advice = 'A pull request from a fork never gets one. Other jobs need the permission "id-token: write".';
    throw new HubError('config', "The job can't get an ID token.", { advice });
  }
  try {
    const url = new URL(endpoint);
    url.searchParams.set('audience', audience);
    const response = await fetchFromProvider(url.href, { headers: { authorization: `Bearer ${requestToken}` } });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return z.object({ value: z.string() }).parse(await response.json()).value;
  } catch (error) {
    const message = `The host did not issue an ID token: ${describeProviderError(error)}.`;
    throw new HubError('unreachable', message, { advice: 'Run the job again.', cause: error });
  }
}
