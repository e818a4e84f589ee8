/** What a check of `ctx doctor` has found. */
import { CODE_FACTS, type ErrorCode, type HubError } from '../../core/base/errors';
import { shown } from '../common/output';

export interface Finding {
  /** `warning`: it works, but perhaps not for long or not as intended; `skipped`: nothing could be checked. */
  readonly status: 'ok' | 'warning' | 'failed' | 'skipped';
  readonly message: string;
  /** What to do about it, in one sentence. */
  readonly next?: string | undefined;
  /** Exit code of a failure. */
  readonly exit?: number;
}

/** By the name of the check, in the order in which they depend on each other. */
export type Findings = Readonly<Record<string, Finding>>;

export const ok = (message: string): Finding => ({ status: 'ok', message });
export const skipped = (message: string, next?: string): Finding => ({ status: 'skipped', message, next });
export const warning = (message: string, next: string): Finding => ({ status: 'warning', message, next });
export const failed = (message: string, next: string, code: ErrorCode): Finding => ({
  status: 'failed',
  message,
  next,
  exit: CODE_FACTS[code].exit,
});

/** For a check that could not read what it needs. */
export const unreadable = ({ message, code }: HubError): Finding =>
  failed(shown(message), 'Repair that file, then run "ctx doctor" again.', code);
