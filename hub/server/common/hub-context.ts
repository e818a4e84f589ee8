/** The state and services shared by the components of a running hub. */

import type { SsoConfig } from '../../config/sso-config';
import type { HiddenEntries } from '../../engine/hidden-entries';
import type { LogEngine } from '../../engine/log-engine';
import type { LogSummary } from '../../engine/log-summary';
import type { ProjectLines } from '../../engine/project-lines';
import type { WithheldBodies } from '../../engine/withheld-bodies';
import type { WithheldRecorder } from '../../engine/withheld-recorder';
import type { AuditLog } from '../../monitoring/audit-log';
import type { GuideHold } from '../../state/guide-holds';
import type { Authenticator } from './authenticator';

export interface HubContext {
  readonly engine: LogEngine;
  readonly hiddenEntries: HiddenEntries;
  readonly summary: LogSummary;
  readonly withheldBodies: WithheldBodies;
  readonly lines: ProjectLines;
  readonly listGuideHolds: (project: string) => readonly GuideHold[];
  readonly getSalt: (project: string) => string;
  readonly audit: AuditLog;
  readonly withheldRecorder: Pick<WithheldRecorder, 'recordHolds'>;
  readonly auth: Authenticator;
  /** Whether clients registered with the admin token need operator approval before they can read. */
  readonly needsApproval: boolean;
  /** Undefined if people can't sign in with an OpenID provider. */
  readonly sso: SsoConfig | undefined;
  /** Handles an unexpected error, after which the hub must not acknowledge anything. */
  readonly crash: (error: unknown) => void;
}
