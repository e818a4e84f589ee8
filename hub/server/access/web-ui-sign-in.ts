/**
 * Web UI sign-in. The browser exchanges a one-time code for a cookie. The hub stores neither the code nor the cookie on
 * disk. The cookie identifies a client or joined machine and is signed with an HMAC. It grants its owner's current
 * read access, and becomes invalid on every node when the owner's token is revoked or replaced, or when
 * the user signs out.
 *
 * A browser that can't keep the cookie gets the same value as a tab session. The web UI stores the value in the tab and
 * sends it explicitly, so it never reaches a server on another port.
 *
 * A user who also runs `ctx hub open` has two sessions, as `<user's>~<admin's>`. A request acts as only one of them, so
 * that neither gains rights from the other.
 */

import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { DAY_MS } from '../../../core/base/units';
import { TAB_SESSION_HEADER, TAB_SESSION_PROTOCOL } from '../../../core/model/protocol/web-api';
import { isSameOrigin } from '../../network/origin-guard';
import { type EndedSession, formatSessionOwner } from '../../state/ended-sessions';
import {
  type Authenticator,
  createSignInExpiredError,
  hasExpired,
  type Identity,
  isJob,
  type WebIdentity,
} from '../common/authenticator';
import type { SignInCodes } from './sign-in-codes';

/** A cookie expires after this long without use. */
const IDLE_TIMEOUT_MS = 30 * DAY_MS;
/**
 * A sign-out is remembered for longer than a cookie lasts, because a node may learn of it late, or its clock may
 * differ.
 */
const SIGN_OUT_RETENTION_MS = IDLE_TIMEOUT_MS + DAY_MS;
/** How far a sign-in time may be moved ahead to keep it unique. A larger lead means that the clock was set back. */
const MAX_SIGN_IN_LEAD_MS = 1_000;
/** Operator permissions expire this long after sign-in. */
const OPERATOR_LIFETIME_MS = DAY_MS / 2;

type Owner = Pick<WebIdentity, 'kind' | 'id'>;

/**
 * Matches `<kind>.<owner ID>.<sign-in time>.<renewal time>.r.<signature>`. Both times are in base 36. The first group is
 * the text that is signed. The `r` gives a session its user's role, and stored cookies may lack it.
 */
const COOKIE_PATTERN =
  /^((client|machine|browser|admin)\.([0-9a-f]{16})\.([0-9a-z]{1,11})\.([0-9a-z]{1,11})(\.r)?)\.([\w-]{43})$/;

/** Returns the tab session that a request carries, if any. */
export function readTabSession(headers: IncomingHttpHeaders): string | undefined {
  const header = headers[TAB_SESSION_HEADER];
  if (typeof header === 'string') return header;
  const protocols = headers['sec-websocket-protocol']?.split(',').map((protocol) => protocol.trim());
  return protocols?.find((protocol) => protocol.startsWith(TAB_SESSION_PROTOCOL))?.slice(TAB_SESSION_PROTOCOL.length);
}

export function parseCookies({
  cookie = '',
}: IncomingHttpHeaders): { readonly name: string; readonly value: string }[] {
  return cookie.split(';').map((text) => {
    const [name = '', ...rest] = text.trim().split('=');
    return { name, value: rest.join('=') };
  });
}

const isBrowser = (identity: WebIdentity): boolean => 'isBrowser' in identity;

function toWebIdentity(identity: Identity | undefined): WebIdentity | undefined {
  // A job or an agent never uses the web UI.
  if (identity === undefined || isJob(identity) || identity.credential === 'agent') return undefined;
  return identity.kind === 'control' || identity.kind === 'invitation' ? undefined : identity;
}

export interface Redemption {
  readonly identity: WebIdentity;
  /** The `Set-Cookie` header. */
  readonly cookie: string;
  /** The cookie's value, for use as a tab session. */
  readonly session: string;
}

export class WebUiSignIn {
  readonly cookieName: string;
  private lastSignInMs = 0;

  /** @param getSigningKey returns a key that all nodes share, and that can't be derived from a backup */
  constructor(
    private readonly auth: Authenticator,
    hubId: string,
    private readonly getSigningKey: () => string,
    readonly codes: SignInCodes,
  ) {
    // The `__Host-` prefix stops other hosts from setting the cookie. Including the hub ID gives each hub on the same
    // machine a separate cookie.
    this.cookieName = `__Host-ctx-${hubId.slice(0, 8)}`;
  }

  /**
   * Redeems a code.
   * @returns undefined if the code is invalid
   */
  async redeem(text: string): Promise<Redemption | undefined> {
    const owner = await this.codes.redeem(text);
    return owner && this.startSession(owner);
  }

  /**
   * The caller must have authenticated the owner.
   * @returns undefined if the owner no longer has access
   */
  startSession(owner: Owner): Redemption | undefined {
    const identity = toWebIdentity(this.auth.findOwner(owner));
    if (identity === undefined) return undefined;
    // The time identifies the session, so two sign-ins must not share it.
    const now = Date.now();
    const isTaken = now <= this.lastSignInMs && now > this.lastSignInMs - MAX_SIGN_IN_LEAD_MS;
    this.lastSignInMs = isTaken ? this.lastSignInMs + 1 : now;
    const session = this.createSession(identity, this.lastSignInMs);
    return { identity, session, cookie: this.formatCookie(session) };
  }

  /** Keeps the user's session in the request, beside a new admin session. */
  addToUserSession(headers: IncomingHttpHeaders, admin: Redemption): Redemption {
    const user = this.verify(this.readSession(headers));
    if (user === undefined) return admin;
    // This renews the user's session, so the admin's ends before the next renewal would leave it out.
    const session = `${this.createSession(user.identity, user.signedInAt)}~${admin.session}`;
    return { identity: user.identity, session, cookie: this.formatCookie(session) };
  }

  /** Returns the admin session that a request has beside its user's. */
  identifyAdmin(headers: IncomingHttpHeaders): WebIdentity | undefined {
    const identity = this.identify(headers, 1);
    return identity?.kind === 'admin' ? identity : undefined;
  }

  get expiredCookie(): string {
    return this.formatCookie('', 0);
  }

  /**
   * Returns the signed-in identity. Browsers attach cookies by themselves, so one is used only if the request comes
   * from the web UI's own origin.
   */
  identify(headers: IncomingHttpHeaders, index = 0): WebIdentity | undefined {
    const session = this.verify(this.readSession(headers, index));
    if (session === undefined || hasExpired(session.identity.expiresAt)) return undefined;
    const { signedInAt } = session;
    const identity = { ...session.identity, webSessionStartMs: signedInAt };
    const isOperatorExpired = Date.now() > signedInAt + OPERATOR_LIFETIME_MS;
    if (identity.kind === 'admin') {
      if (isOperatorExpired) return undefined;
      return { ...identity, credential: 'page', webSessionEndMs: signedInAt + OPERATOR_LIFETIME_MS };
    }
    return {
      ...identity,
      credential: 'page',
      role: isOperatorExpired && identity.role === 'operator' ? 'writer' : identity.role,
    };
  }

  /** @throws HubError `sign_in_expired` if the single sign-on behind a genuine session has expired */
  rejectIfExpired(headers: IncomingHttpHeaders): void {
    const identity = this.verify(this.readSession(headers))?.identity;
    if (identity?.expiresAt !== undefined && hasExpired(identity.expiresAt))
      throw createSignInExpiredError(identity.expiresAt, isBrowser(identity) ? 'Sign in again.' : undefined);
  }

  hasEndedSession(headers: IncomingHttpHeaders): boolean {
    return this.readSession(headers) !== '' && this.identify(headers) === undefined;
  }

  hasSession(headers: IncomingHttpHeaders): boolean {
    return COOKIE_PATTERN.test(this.readSession(headers));
  }

  /**
   * Builds the record that ends a valid session. This also works after the single sign-on has expired, because ctx
   * could renew that and so bring the session back.
   */
  prepareSignOut(
    headers: IncomingHttpHeaders,
    index = 0,
  ): { readonly identity: WebIdentity; readonly session: EndedSession } | undefined {
    const session = this.verify(this.readSession(headers, index));
    if (session === undefined) return undefined;
    const { identity, signedInAt } = session;
    const expires_at = new Date(Date.now() + SIGN_OUT_RETENTION_MS).toISOString();
    return { identity, session: { owner: formatSessionOwner(identity), signed_in: signedInAt, expires_at } };
  }

  /** Renews a cookie that is at least a day old, so that it doesn't expire while in use. */
  renewCookie(headers: IncomingHttpHeaders): string | undefined {
    const session = this.verify(this.readCookie(headers).split('~')[0] ?? '');
    const isOld = session !== undefined && Date.now() - session.renewedAt > DAY_MS;
    return isOld ? this.formatCookie(this.createSession(session.identity, session.signedInAt)) : undefined;
  }

  /** Whether the request comes from the web UI, based on browser headers that other origins can't forge. */
  isFromWebUi(headers: IncomingHttpHeaders): boolean {
    const site = headers['sec-fetch-site'];
    if (site !== undefined && site !== 'same-origin') return false;
    return headers.origin === undefined ? site !== undefined : isSameOrigin(headers.origin, headers.host);
  }

  private readSession(headers: IncomingHttpHeaders, index = 0): string {
    const sessions = readTabSession(headers) ?? (this.isFromWebUi(headers) ? this.readCookie(headers) : '');
    return sessions.split('~')[index] ?? '';
  }

  /** Builds the value of a cookie or tab session. */
  private createSession(identity: WebIdentity, signedInAt: number): string {
    const kind = isBrowser(identity) ? 'browser' : identity.kind;
    const roleMark = identity.isOldWebSession === true ? '' : '.r';
    const text = [kind, identity.id, signedInAt.toString(36), Date.now().toString(36)].join('.') + roleMark;
    return `${text}.${this.sign(text, identity)}`;
  }

  private formatCookie(value: string, maxAgeSeconds = IDLE_TIMEOUT_MS / 1_000): string {
    return `${this.cookieName}=${value}; Path=/; Max-Age=${maxAgeSeconds}; HttpOnly; Secure; SameSite=Strict`;
  }

  private sign(text: string, { digest }: WebIdentity): string {
    return createHmac('sha256', this.getSigningKey())
      .update(`ctx-page-cookie.v1\n${text}\n${digest}`)
      .digest('base64url');
  }

  private readCookie(headers: IncomingHttpHeaders): string {
    return parseCookies(headers).find(({ name }) => name === this.cookieName)?.value ?? '';
  }

  /** Parses and verifies a session. Its owner's sign-in may have expired. */
  private verify(value: string) {
    const [, text, kind, id = '', signedInText = '', renewedText = '', roleMark, signature = ''] =
      COOKIE_PATTERN.exec(value) ?? [];
    if (text === undefined) return undefined;
    const ownerKind = kind === 'browser' ? 'machine' : (kind as Owner['kind']);
    const signedInAt = parseInt(signedInText, 36);
    const identity = toWebIdentity(
      this.auth.findOwnerEvenIfExpired({ kind: ownerKind, id, webSessionStartMs: signedInAt }),
    );
    const renewedAt = parseInt(renewedText, 36);
    if (identity === undefined || Date.now() - renewedAt > IDLE_TIMEOUT_MS) return undefined;
    const isSignatureValid = timingSafeEqual(Buffer.from(this.sign(text, identity)), Buffer.from(signature));
    if (!isSignatureValid) return undefined;
    if (roleMark !== undefined) return { identity, signedInAt, renewedAt };
    const role = isBrowser(identity) ? 'reader' : identity.role;
    return { identity: { ...identity, role, isOldWebSession: true }, signedInAt, renewedAt };
  }
}
