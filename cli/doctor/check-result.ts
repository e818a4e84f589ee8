/** The result of a single `ctx doctor` check. */

import { ERROR_CODE_INFO, type ErrorCode, type HubError } from '../../core/base/errors';
import { sanitizeLine } from '../common/output';

export interface CheckResult {
  /** `warning` means that the setup works but needs attention. `skipped` means that there was nothing to check. */
  readonly status: 'ok' | 'warning' | 'failed' | 'skipped';
  readonly message: string;
  /** The suggested fix, in one sentence. */
  readonly next?: string | undefined;
  /** The exit code, if the check failed. */
  readonly exitCode?: number;
}

/** Results by check name, in dependency order. */
export type CheckResults = Readonly<Record<string, CheckResult>>;

export const okResult = (message: string): CheckResult => ({ status: 'ok', message });
export const skippedResult = (message: string, advice?: string): CheckResult => ({
  status: 'skipped',
  message,
  next: advice,
});
export const warningResult = (message: string, advice: string): CheckResult => ({
  status: 'warning',
  message,
  next: advice,
});
export const failedResult = (message: string, advice: string, code: ErrorCode): CheckResult => ({
  status: 'failed',
  message,
  next: advice,
  exitCode: ERROR_CODE_INFO[code].exit,
});

/** Returns an error's message without the suggested fix, which is printed on a separate line. */
export const describeFailure = (error: HubError): string => sanitizeLine(error.problem.replace(/\.$/, ''));

export const errorResult = (error: HubError): CheckResult =>
  failedResult(describeFailure(error), error.advice ?? 'Try again.', error.code);

/** Creates the result for a check that couldn't read a required file. */
export const unreadableResult = ({ message, code }: HubError): CheckResult =>
  failedResult(sanitizeLine(message), 'Fix that file, then run "ctx doctor" again.', code);
