/**
 * Decides who may open a session or send an HTTP request: first by host and origin, then by token. All authentication
 * errors look the same, and after a few failures from an address, further ones are answered later.
 */
import type { IncomingMessage } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { onHubError } from '../../core/base/errors';
import type { AuditLog } from '../monitoring/audit-log';
import { AUTH_FAILURE_DELAY_MS, FREE_AUTH_FAILURES_PER_MINUTE, MAX_DELAYED_AUTH_FAILURES } from '../config/limits';
import { RejectionLog } from '../monitoring/logger';
import { findGuardViolation, getRemoteAddress, type OriginGuard } from '../network/origin-guard';
import type { Authenticator, Identity } from './authenticator';
import type { WebUiSignIn } from './web-ui-sign-in';
import { RateLimiter } from './rate-limiter';

export class RequestGate {
  failures = 0;
  private delayed = 0;
  /**
   * Slows down guessing: after a few failures of an address, each further one is answered later. Valid tokens are never
   * delayed, so nobody can lock others out.
   */
  private readonly guesses = new RateLimiter(FREE_AUTH_FAILURES_PER_MINUTE, FREE_AUTH_FAILURES_PER_MINUTE / 60);
  /** Combines equal refusals into one log line, so that many refusals cannot fill the disk. */
  readonly refusals: RejectionLog;

  constructor(
    readonly guard: OriginGuard,
    private readonly auth: Authenticator,
    audit: AuditLog,
    log: Logger,
    /** Absent until there is a page. */
    private readonly page?: WebUiSignIn,
    private readonly refreshClients?: () => Promise<void>,
  ) {
    this.refusals = new RejectionLog(({ from, why, times, facts }) => {
      audit.note('refused', { from, why, times, ...facts });
      log.warn({ from, why, times }, 'requests were refused');
    });
  }

  close(): void {
    this.refusals.close();
  }

  /** Protects against web pages in a browser, and against readers on the network. */
  passesGuard(request: IncomingMessage): boolean {
    const { host = '', origin = '' } = request.headers;
    const why = findGuardViolation(this.guard, request);
    if (why !== undefined) this.refusals.record(getRemoteAddress(this.guard, request), why, { host, origin });
    return why === undefined;
  }

  /** By token or the page's cookie. @returns undefined if that is invalid; 503 if the hub cannot check it now */
  async identify({ headers }: IncomingMessage): Promise<Identity | undefined | 503> {
    const find = (): Identity | undefined =>
      headers.authorization === undefined && headers.cookie !== undefined
        ? this.page?.identify(headers)
        : this.auth.authenticate(headers.authorization);
    const identity = find();
    if (identity !== undefined || this.refreshClients === undefined) return identity;
    // The client may have registered at another hub process a moment ago.
    return this.refreshClients().then(
      find,
      onHubError(() => 503),
    );
  }

  /** Resolves when it is time to answer; never if too many are already waiting: then it ends the connection. */
  async failed(request: IncomingMessage): Promise<401> {
    const from = getRemoteAddress(this.guard, request);
    this.failures++;
    this.refusals.record(from, 'token');
    if (this.guesses.take(from, 1, performance.now()) === 0) return 401;
    if (this.delayed >= MAX_DELAYED_AUTH_FAILURES) {
      request.socket.destroy();
      return new Promise(() => undefined);
    }
    this.delayed++;
    await delay(AUTH_FAILURE_DELAY_MS, undefined, { ref: false });
    this.delayed--;
    return 401;
  }
}
