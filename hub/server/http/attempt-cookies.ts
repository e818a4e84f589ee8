/**
 * The cookies that store a browser's unfinished single sign-on attempts. Each attempt has its own cookie, so several
 * tabs can sign in at once.
 */

import type { IncomingHttpHeaders } from 'node:http';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { parseAttempt } from '../../sign-in/browser-sso';
import { SIGN_IN_WINDOW_MS } from '../../state/identities';
import { parseCookies } from '../access/web-ui-sign-in';

/** Older attempts are dropped beyond these limits, because a proxy may reject a `Cookie` header of 8 KiB. */
const MAX_ATTEMPTS = 10;
const MAX_TOTAL_LENGTH = 6_000;

/**
 * Builds a `Set-Cookie` header. An empty attempt deletes the cookie. It is `Lax`, because the browser wouldn't send a
 * `Strict` cookie when the provider redirects back.
 */
function formatCookie(name: string, attempt: string): string {
  const maxAgeSeconds = attempt === '' ? 0 : SIGN_IN_WINDOW_MS / 1_000;
  return `${name}=${attempt}; Path=/; Max-Age=${maxAgeSeconds}; HttpOnly; Secure; SameSite=Lax`;
}

export class AttemptCookies {
  private readonly baseName: string;

  constructor(sessionCookieName: string) {
    this.baseName = `${sessionCookieName}-sso`;
  }

  /** Returns the open attempts, newest first. */
  list(headers: IncomingHttpHeaders): readonly string[] {
    const attempts = new Set(this.readCookies(headers).map(({ value }) => value));
    return [...attempts].sort((a, b) => parseAttempt(b).startedAtMs - parseAttempt(a).startedAtMs);
  }

  /** Returns the `Set-Cookie` headers that store a new attempt, and delete those beyond the limits. */
  add(headers: IncomingHttpHeaders, attempt: string): readonly string[] {
    const cookies = [formatCookie(this.getName(attempt), attempt)];
    let totalLength = attempt.length;
    for (const [index, older] of this.list(headers).entries()) {
      totalLength += older.length;
      if (index + 1 >= MAX_ATTEMPTS || totalLength > MAX_TOTAL_LENGTH)
        cookies.push(formatCookie(this.getName(older), ''));
    }
    return cookies;
  }

  /** Returns the `Set-Cookie` headers that delete an attempt. */
  remove(headers: IncomingHttpHeaders, attempt: string): readonly string[] {
    return this.readCookies(headers)
      .filter(({ value }) => value === attempt)
      .map(({ name }) => formatCookie(name, ''));
  }

  private getName(attempt: string): string {
    return `${this.baseName}-${sha256Hex(attempt).slice(0, 8)}`;
  }

  private readCookies(headers: IncomingHttpHeaders): ReturnType<typeof parseCookies> {
    return parseCookies(headers).filter(({ name, value }) => name === this.getName(value));
  }
}
