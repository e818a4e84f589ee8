/** Exchanges a CI job's ID token for a short-lived hub token, as in PyPI's trusted publishing. */

import path from 'node:path';
import { onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';
import { toProjectName } from '../../core/model/entry/entry';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { AUDIENCE_PREFIX, formatPublicAddress, parsePublicAddress } from '../../core/model/protocol/public-address';
import type { JobSignInRequest, SignedInJob } from '../../core/model/protocol/sign-in';
import type { Sender } from '../network/origin-guard';
import { isActiveLink, type LinkRecord, withJob } from '../state/links';
import { type Claims, isOwnAddress, MAX_TOKEN_AGE_MS, readUnverifiedClaims, verifyIdToken } from './id-token';
import { authorizeJob, readJobClaims } from './job-claims';
import { proposeIfEffective, type SignInContext } from './sign-in-context';
import { quoteClaim, type SignInErrorReason, SignInError } from './sign-in-error';

/**
 * How long a job's token works. The job's record also stops its ID token from being used again. It is kept for a while
 * after this time, so it outlasts the ID token even if clocks differ.
 */
const JOB_LIFETIME_MS = MAX_TOKEN_AGE_MS;
const MAX_LINK_FIELD_LENGTH = 255;
/** Matches a claim that is safe in a shell command without quotes, such as `acme/shop` or `https://gitlab.com`. */
const SHELL_SAFE_CLAIM = /^[\w.:/-]{1,150}$/;

/** Tells the job how to get linked. Only the job sees the command, so it may quote unverified claims. */
function createUnlinkedError(reason: SignInErrorReason, claims: Claims, request: JobSignInRequest): SignInError {
  const { folder, default_branch: branch } = request;
  const host = 'project_id' in claims ? 'gitlab' : 'github';
  const { repository, repositoryId, ownerId, workflowRef, workflowPrefix } = readJobClaims(host, claims);
  const project = toProjectName(path.posix.basename(folder === '' ? repository : folder));
  const workflow = workflowRef.startsWith(workflowPrefix) ? workflowRef.slice(workflowPrefix.length) : '';

  const flagValues = {
    'code-host': host,
    issuer: claims.iss,
    repository,
    'repository-id': repositoryId,
    'owner-id': ownerId,
  };
  const flags: string[] = [];
  for (const [name, value] of Object.entries(flagValues))
    if (typeof value === 'string' && SHELL_SAFE_CLAIM.test(value)) flags.push(`--${name} ${value}`);
  // Without one of these, the command would link something else, so they are quoted instead of left out.
  for (const [name, value = ''] of Object.entries({ folder, branch, workflow: workflow.split('@refs/')[0] }))
    if (value !== '') flags.push(`--${name} ${escapeLine(shellQuote(value.slice(0, MAX_LINK_FIELD_LENGTH)))}`);

  const problem = `The repository ${quoteClaim(repository)} at ${quoteClaim(claims.iss)} is not linked to this hub.`;
  const folderNote = folder === '' ? '' : ' Each folder needs its own link.';
  const advice = `Ask an operator to run: ctx hub link ${project} ${flags.join(' ')}`;
  return new SignInError(reason, `${problem}${folderNote}`, advice);
}

function checkAudience({ getAddress }: SignInContext, { aud }: Claims): void {
  const [audience = '', ...otherAudiences] = [aud].flat();
  const ownAddress = getAddress();
  try {
    const hasPrefix = typeof audience === 'string' && audience.startsWith(AUDIENCE_PREFIX);
    const claimedAddress = hasPrefix ? parsePublicAddress(audience.slice(AUDIENCE_PREFIX.length)) : undefined;
    if (otherAudiences.length === 0 && isOwnAddress(claimedAddress, ownAddress)) return;
  } catch (error) {
    // A malformed address is just a wrong audience. This rethrows any other error.
    onHubError(() => undefined, 'usage')(error);
  }
  const advice = `Set the job's hub address to ${formatPublicAddress(ownAddress)}`;
  throw new SignInError('audience', `The ID token is for ${quoteClaim(aud)}, not for this hub.`, advice);
}

const listLinks = ({ engine }: SignInContext, issuer: unknown): readonly LinkRecord[] =>
  engine.clients.table.records.filter(isActiveLink).filter(({ link }) => link.issuer === issuer);

/** @throws HubError if the job may not sign in */
export async function signInJob(
  context: SignInContext,
  request: JobSignInRequest,
  sender: Sender,
): Promise<SignedInJob> {
  const { id_token, purpose, folder, token } = request;
  const { engine, keys, audit } = context;
  const unverifiedClaims = await readUnverifiedClaims(id_token);
  // The repository may just have been linked through another hub process.
  if (listLinks(context, unverifiedClaims.iss).length === 0) await engine.refreshClients?.();
  const issuer = listLinks(context, unverifiedClaims.iss)[0]?.link.issuer;
  if (issuer === undefined) throw createUnlinkedError('issuer', unverifiedClaims, request);

  const claims = await verifyIdToken(id_token, issuer, keys.createKeyFinder(issuer), context.now());
  checkAudience(context, claims);
  if (typeof claims.jti !== 'string' || claims.jti === '')
    throw new SignInError('malformed', 'The ID token has no "jti" claim.', 'Use a repository token on this host.');

  await engine.catchUp();
  const linkRecord = listLinks(context, issuer).find(
    ({ link }) => link.repository_id === readJobClaims(link.host, claims).repositoryId && link.folder === folder,
  );
  if (linkRecord === undefined) throw createUnlinkedError('repository', claims, request);
  const jobClaims = readJobClaims(linkRecord.link.host, claims);
  authorizeJob(jobClaims, linkRecord.link, purpose);

  const now = context.now();
  const expires_at = new Date(now.getTime() + JOB_LIFETIME_MS).toISOString();
  const job = {
    ...token,
    purpose,
    expires_at,
    jti_digest: sha256Hex(`${issuer}\n${claims.jti}`).slice(0, 32),
  };
  const issued_at = new Date(claims.iat * 1_000).toISOString();
  const command = {
    kind: 'job',
    linkId: linkRecord.id,
    job,
    issued_at,
    at: now.toISOString(),
  } as const;
  const { client: actor, project } = linkRecord;
  if (await proposeIfEffective(context, command, withJob)) {
    const { repository, event: trigger, ref } = jobClaims;
    const runId = quoteClaim(claims['run_id'] ?? claims['job_id']).replaceAll('"', '');
    audit.note('job_sign_in', {
      by: actor,
      client_id: job.id,
      project,
      purpose,
      repository,
      trigger,
      ref,
      run: runId,
      ...sender,
    });
  }
  return {
    project,
    expires_at: engine.clients.job(job.id)?.expires_at ?? expires_at,
  };
}
