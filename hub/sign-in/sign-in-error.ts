/** The error for a sign-in that the hub rejects. */

import { HubError } from '../../core/base/errors';
import { escapeLine } from '../../core/model/entry/untrusted-text';

/** The check that failed. The audit log counts rejections by this name. */
export type SignInErrorReason =
  | 'malformed'
  | 'issuer'
  | 'signature'
  | 'time'
  | 'audience'
  | 'nonce'
  | 'state'
  | 'redirect'
  | 'provider'
  | 'machine'
  | 'claim'
  | 'repository'
  | 'owner'
  | 'event'
  | 'branch'
  | 'workflow'
  | 'public repository';

export class SignInError extends HubError {
  /**
   * @param advice what to do. It stays out of the audit log, because it may quote an unverified token.
   * @param auditFields details that must reach the audit log even if the problem is cut off there
   */
  constructor(
    readonly reason: SignInErrorReason,
    problem: string,
    advice: string,
    readonly auditFields: Readonly<Record<string, string>> = {},
  ) {
    super('forbidden', problem, { advice });
  }
}

const MAX_QUOTED_LENGTH = 120;

/** Formats a claim for a message. Nested values are left out, because a deep one would overflow the stack. */
export function quoteClaim(value: unknown): string {
  const items = [value].flat().filter((item) => typeof item === 'string' || typeof item === 'number');
  return items.length === 0 ? '(none)' : escapeLine(`"${items.join('", "')}"`.slice(0, MAX_QUOTED_LENGTH));
}
