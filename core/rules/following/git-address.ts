/** Validates the address and ref of a Git source. Both come from a committed file, so neither is trusted. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { findSecret } from '../../model/protocol/secret-scanner';

const HOST = String.raw`(?:[a-z0-9][a-z0-9._-]*|\[[0-9a-f:]+\])`;
const USER = String.raw`(?:\w[\w.+-]*@)?`;
const PATH = String.raw`[\w.~/][\w.~/%+@-]*`;
const URL_ADDRESS = new RegExp(String.raw`^(?:https|ssh)://${USER}${HOST}(?::\d{1,5})?/${PATH}$`, 'i');
const SCP_ADDRESS = new RegExp(`^${USER}${HOST}:(?!//)${PATH}$`, 'i');
const MAX_ADDRESS_LENGTH = 1000;

/**
 * Whether an address is a local path. Paths that start with two slashes aren't allowed, because Windows treats them as
 * network shares and would send the user's credentials to the server.
 */
const isLocalPath = (address: string): boolean =>
  /^(?:[a-z]:[\\/])?[^:\p{Cc}]+$/iu.test(address) && !/^(?:-|[\\/]{2})/.test(address);

/** Matches a URL that has a colon and a password between its user name and the `@`. */
const URL_WITH_PASSWORD = /^[a-z+]+:\/\/[^/:]*:[^/@]*@/i;

/**
 * Classifies an address as remote or local.
 * @throws HubError `config` if the address is neither a path nor an HTTPS or SSH address without a password
 */
export function classifyGitAddress(address: string): 'remote' | 'path' {
  if (address.length > MAX_ADDRESS_LENGTH) throw new HubError('config', 'The Git address is too long.');
  if (URL_WITH_PASSWORD.test(address) || findSecret(address) !== undefined) {
    const advice = 'Remove it, because the address is committed, and use a Git credential helper or an SSH key.';
    throw new HubError('config', 'The Git address contains a password or token.', { advice });
  }
  if (isLocalPath(address)) return 'path';
  if (URL_ADDRESS.test(address) || SCP_ADDRESS.test(address)) return 'remote';
  const advice = 'Use https://host/path, ssh://host/path, user@host:path, or the path of a local repository.';
  throw new HubError('config', `"${toSingleLine(address)}" is not a supported Git address.`, { advice });
}

/** @throws HubError `config` for anything that Git could read as an option, a refspec or a revision expression */
export function validateGitRef(ref: string): void {
  if (/^[\p{L}\p{N}_][\p{L}\p{N}_./+@-]{0,250}$/u.test(ref) && !ref.includes('..')) return;
  throw new HubError('config', `"${toSingleLine(ref)}" is not a valid branch, tag or commit.`);
}

/** Whether a ref could be an abbreviated commit ID. It could also be the name of a branch or tag. */
export const isShortCommitId = (ref: string): boolean => /^[0-9a-f]{4,39}$/i.test(ref);
