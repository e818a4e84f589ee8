/** What the parts of a serving hub share. */
import type { AuditLog } from '../monitoring/audit-log';
import type { HiddenEntries } from '../engine/hidden-entries';
import type { LogEngine } from '../engine/log-engine';
import type { LogSummary } from '../engine/log-summary';
import type { Authenticator } from './authenticator';

export interface HubContext {
  readonly engine: LogEngine;
  readonly hidden: HiddenEntries;
  readonly summary: LogSummary;
  readonly audit: AuditLog;
  readonly auth: Authenticator;
  /** What the admin token registers may read nothing until the operator has approved it. */
  readonly needsApproval: boolean;
  /** For unexpected errors: the hub must not acknowledge anything after one. */
  readonly crash: (error: unknown) => void;
}
