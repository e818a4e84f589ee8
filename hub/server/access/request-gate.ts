/**
 * Admits sessions and HTTP requests, checking the host and origin first and then the token. All authentication errors
 * look the same, and repeated failures from one address get delayed responses.
 */

import type { IncomingMessage } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { onHubError } from '../../../core/base/errors';
import { AUTH_FAILURE_DELAY_MS, FREE_AUTH_FAILURES_PER_MINUTE, MAX_DELAYED_AUTH_FAILURES } from '../../config/limits';
import type { AuditLog } from '../../monitoring/audit-log';
import { RejectionLog } from '../../monitoring/logger';
import { findGuardViolation, getSender, type OriginGuard, type Sender } from '../../network/origin-guard';
import {
  type Authenticator,
  createSignInExpiredError,
  getAuditName,
  hasExpired,
  type Identity,
  isJob,
} from '../common/authenticator';
import { RateLimiter } from '../common/rate-limiter';
import { readTabSession, type WebUiSignIn } from './web-ui-sign-in';

const GUARD_MESSAGES = {
  origin: 'Requests from this origin are not allowed.',
  host: 'This host name is not allowed over plain HTTP. Use an https:// URL.',
  plain: 'HTTPS is required. Use an https:// URL.',
} as const;

export class RequestGate {
  failureCount = 0;
  private delayedResponseCount = 0;
  /**
   * Slows down brute-force attempts by delaying responses after a few failures from one address. Valid tokens are never
   * delayed, so an attacker can't lock out other users.
   */
  private readonly failureLimiter = new RateLimiter(FREE_AUTH_FAILURES_PER_MINUTE, FREE_AUTH_FAILURES_PER_MINUTE / 60);
  /** Merges identical rejections into one log line, so that a flood can't fill the disk. */
  private readonly rejections: RejectionLog;
  /** Called when a request has shown a valid credential. */
  onAuthenticated: (request: IncomingMessage) => void = () => undefined;

  constructor(
    readonly guard: OriginGuard,
    private readonly auth: Authenticator,
    audit: AuditLog,
    log: Logger,
    /** The web UI's sign-in handler. Absent until the web UI is available. */
    private readonly signIn?: WebUiSignIn,
    private readonly refreshClients?: () => Promise<void>,
  ) {
    this.rejections = new RejectionLog(({ from, reason, count, details }) => {
      audit.note('refused', { from, why: reason, times: count, ...details });
      log.warn({ from, forwarded_for: details['forwarded_for'], why: reason, times: count }, 'requests rejected');
    });
  }

  close(): void {
    this.rejections.close();
  }

  recordRejection(
    { from, ...forwarded }: Sender,
    reason: string,
    details: Readonly<Record<string, string | number>> = {},
  ): void {
    this.rejections.record(from, reason, { ...forwarded, ...details });
  }

  /** Whether the request passes the origin guard, which protects against malicious websites and eavesdropping. */
  passesGuard(request: IncomingMessage): boolean {
    const { host = '', origin = '' } = request.headers;
    const violation = findGuardViolation(this.guard, request);
    if (violation !== undefined) this.recordRejection(getSender(this.guard, request), violation, { host, origin });
    return violation === undefined;
  }

  /** Tells the sender why a request didn't pass the origin guard. */
  describeGuardViolation(request: IncomingMessage): string | undefined {
    const violation = findGuardViolation(this.guard, request);
    return violation && GUARD_MESSAGES[violation];
  }

  /**
   * Authenticates by token, web UI cookie or tab session.
   * @returns undefined if the credential is invalid, or 503 if it can't be checked now
   */
  async identify(request: IncomingMessage): Promise<Identity | undefined | 503> {
    const identity = await this.checkCredential(request);
    if (identity !== undefined && identity !== 503) this.onAuthenticated(request);
    return identity;
  }

  private async checkCredential({ headers }: IncomingMessage): Promise<Identity | undefined | 503> {
    const hasWebSession = headers.cookie !== undefined || readTabSession(headers) !== undefined;
    const usesWebSession = headers.authorization === undefined && hasWebSession;
    const findIdentity = (): Identity | undefined =>
      usesWebSession ? this.signIn?.identify(headers) : this.auth.authenticate(headers.authorization);
    const identity = findIdentity();
    if (identity !== undefined || this.refreshClients === undefined) return identity;
    // A request without any credential would fail on every node. Don't risk a 503: a browser needs the 401 to sign in.
    if (headers.authorization === undefined && this.signIn?.hasSession(headers) !== true) return undefined;

    // Reload the clients, because this client may have just registered with another hub process.
    return this.refreshClients().then(
      findIdentity,
      onHubError(() => 503),
    );
  }

  /**
   * Resolves after the delay for a failed authentication. If too many responses are already being delayed, this method
   * closes the connection and never resolves.
   * @throws HubError `sign_in_expired` if the token is right, but its user has to sign in again
   */
  async rejectUnauthenticated(request: IncomingMessage): Promise<401> {
    const sender = getSender(this.guard, request);
    const owner = this.auth.authenticateEvenIfExpired(request.headers.authorization);
    if (owner?.expiresAt !== undefined && hasExpired(owner.expiresAt) && !isJob(owner)) {
      const person = getAuditName(owner);
      this.recordRejection(sender, `sign-in of ${person} expired`, { person });
      throw createSignInExpiredError(owner.expiresAt);
    }

    this.failureCount++;
    this.recordRejection(sender, 'token');
    if (this.failureLimiter.tryConsume(sender.from, 1, performance.now()) === 0) return 401;

    if (this.delayedResponseCount >= MAX_DELAYED_AUTH_FAILURES) {
      request.socket.destroy();
      return new Promise(() => undefined);
    }
    this.delayedResponseCount++;
    await delay(AUTH_FAILURE_DELAY_MS, undefined, { ref: false });
    this.delayedResponseCount--;
    return 401;
  }
}
