/** What a check of `ctx doctor` has found. */
import { ERROR_CODE_INFO, type ErrorCode, type HubError } from '../../core/base/errors';
import { sanitizeLine } from '../common/output';

export interface CheckResult {
  /** `warning`: it works, but perhaps not for long or not as intended; `skipped`: nothing could be checked. */
  readonly status: 'ok' | 'warning' | 'failed' | 'skipped';
  readonly message: string;
  /** What to do about it, in one sentence. */
  readonly next?: string | undefined;
  /** Exit code of a failure. */
  readonly exit?: number;
}

/** By the name of the check, in the order in which they depend on each other. */
export type CheckResults = Readonly<Record<string, CheckResult>>;

export const okResult = (message: string): CheckResult => ({ status: 'ok', message });
export const skippedResult = (message: string, next?: string): CheckResult => ({ status: 'skipped', message, next });
export const warningResult = (message: string, next: string): CheckResult => ({ status: 'warning', message, next });
export const failedResult = (message: string, next: string, code: ErrorCode): CheckResult => ({
  status: 'failed',
  message,
  next,
  exit: ERROR_CODE_INFO[code].exit,
});

/** For a check that could not read what it needs. */
export const unreadableResult = ({ message, code }: HubError): CheckResult =>
  failedResult(sanitizeLine(message), 'Repair that file, then run "ctx doctor" again.', code);
