/** Claims as GitHub's and GitLab's references describe them, and the requests that carry ID tokens to a hub. */

import { fetchSignInSettings } from '../../../core/client/transport/sign-in-request';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { mintToken } from '../../../core/machine/mint-token';
import { deriveNonce, requirePublicAddress } from '../../../core/model/protocol/public-address';
import type { RepositoryLink } from '../../../core/model/protocol/repository-link';
import { JOB_TOKEN_KINDS, type JobPurpose } from '../../../core/model/protocol/sign-in';
import { createChallenge } from '../../../hub/sign-in/challenge';
import type { Claims, TestIssuer } from './issuer';

export const CLIENT_ID = 'ctx';
export const SSO_FLAGS = ['--sso-client-id', CLIENT_ID, '--sso-require', 'groups=engineering'];

export const SAMPLE_LINK: RepositoryLink = {
  host: 'github',
  issuer: 'https://token.actions.githubusercontent.com',
  owner_id: '65',
  repository_id: '74',
  repository: 'acme/shop',
  folder: '',
  branch: 'main',
  workflow: '.github/workflows/ctx.yml',
  allow_public_reads: false,
};

export const GITLAB_LINK: RepositoryLink = {
  ...SAMPLE_LINK,
  host: 'gitlab',
  owner_id: '72',
  repository_id: '20',
  repository: 'acme/billing',
  workflow: '.gitlab-ci.yml',
};

/** A push to the protected default branch. */
export const gitHubClaims = (address: string, ref = 'refs/heads/main', repository = 'acme/shop'): Claims => ({
  sub: `repo:${repository}:ref:${ref}`,
  aud: `ctx-hub:${address}`,
  actor: 'octocat',
  event_name: 'push',
  ref,
  ref_type: ref.startsWith('refs/tags/') ? 'tag' : 'branch',
  ref_protected: 'true',
  repository,
  repository_id: '74',
  repository_owner: 'acme',
  repository_owner_id: '65',
  repository_visibility: 'private',
  run_id: '302',
  workflow_ref: `${repository}/.github/workflows/ctx.yml@${ref}`,
  job_workflow_ref: `${repository}/.github/workflows/ctx.yml@${ref}`,
});

/** A push to the protected default branch. */
export const gitLabClaims = (address: string, issuer: string, branch = 'main'): Claims => ({
  sub: `project_path:acme/billing:ref_type:branch:ref:${branch}`,
  aud: `ctx-hub:${address}`,
  namespace_id: '72',
  namespace_path: 'acme',
  project_id: '20',
  project_path: 'acme/billing',
  project_visibility: 'private',
  job_id: '302',
  job_project_id: '20',
  pipeline_source: 'push',
  ref: branch,
  ref_type: 'branch',
  ref_path: `refs/heads/${branch}`,
  ref_protected: 'true',
  ci_config_ref_uri: `${new URL(issuer).host}/acme/billing//.gitlab-ci.yml@refs/heads/${branch}`,
});

export const personClaims = (name: string): Claims => ({
  sub: `id-of-${name}`,
  aud: CLIENT_ID,
  preferred_username: name,
  groups: ['everyone', 'engineering'],
});

/** @returns the request, and the token that it asks the hub to accept */
export function buildJobRequest(id_token: string, purpose: JobPurpose = 'share', folder = '') {
  const { id, digest, text } = mintToken(JOB_TOKEN_KINDS[purpose]);
  return { request: { id_token, purpose, folder, token: { id, token_digest: digest } }, token: text() };
}

export const MEMORY_HUB_KEY = 'the key of the hub in memory';

/** Asks a real hub. Any address that isn't on loopback stands for the hub in memory. */
async function getChallenge(address: string): Promise<string> {
  if (!address.startsWith('127.0.0.1:')) return createChallenge(MEMORY_HUB_KEY, new Date());
  return (await fetchSignInSettings(requirePublicAddress(address, 'address'))).provider?.challenge ?? '';
}

/**
 * Builds the request with which a new machine signs in.
 * @returns it with the machine's token
 */
export async function buildEnrollment(issuer: TestIssuer, address: string, claims: Claims, challenge?: string) {
  const { id, digest: token_digest, text } = mintToken('mac');
  const enroll = {
    machine: { id, name: 'laptop', token_digest },
    address,
    challenge: challenge ?? (await getChallenge(address)),
  };
  const nonce = deriveNonce({ ...enroll, token_digest }, sha256Hex);
  return { request: { id_token: await issuer.sign({ nonce, ...claims }), enroll }, token: text(), nonce };
}
