/**
 * Signs a browser in to the hub's page: it sends a code that works once, and gets a cookie. The hub stores neither. A
 * cookie names a registered client, and a keyed hash proves that this hub made it. It grants the client's current read
 * access, and ends on every node when the client is revoked or registers again.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { isSameOrigin } from '../network/origin-guard';
import type { Authenticator, WebIdentity } from './authenticator';
import { DAY_MS } from '../../core/base/units';

const CODE_MS = 60_000;
const MAX_CODES = 1_000;
/** Base 32 without letters that are easily confused. */
const LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const CODE_LENGTH = 10;
/** A cookie ends after this time without use. */
const IDLE_MS = 30 * DAY_MS;
/** An operator's rights end this long after the code was used. */
const OPERATOR_MS = DAY_MS / 2;

type Owner = Pick<WebIdentity, 'kind' | 'id'>;

/** People may type a code in lower case, with spaces, or with similar letters. */
function normalCode(text: string): string {
  return text.slice(0, 64).toUpperCase().replaceAll(/[\s-]/g, '').replaceAll('O', '0').replaceAll(/[IL]/g, '1');
}

const COOKIE = /^((client|admin)\.([0-9a-f]{16})\.([0-9a-z]{1,11})\.([0-9a-z]{1,11}))\.([\w-]{43})$/;

export class WebUiSignIn {
  private readonly codes = new Map<string, { readonly owner: Owner; readonly until: number }>();
  private readonly name: string;

  /** @param key the hub's private key, which all its nodes have */
  constructor(
    private readonly auth: Authenticator,
    hubId: string,
    private readonly key: string,
  ) {
    // The `__Host-` prefix keeps other hosts from setting it, and the hub's id keeps two hubs on one machine apart.
    this.name = `__Host-ctx-${hubId.slice(0, 8)}`;
  }

  /** @returns a code such as `7K2QF-9MXTA`, which works once within a minute */
  newCode({ kind, id }: Owner): string {
    const now = Date.now();
    for (const [code, { until }] of this.codes)
      if (until < now || this.codes.size >= MAX_CODES) this.codes.delete(code);
    const code = Array.from(randomBytes(CODE_LENGTH), (byte) => LETTERS.charAt(byte % LETTERS.length)).join('');
    this.codes.set(code, { owner: { kind, id }, until: now + CODE_MS });
    return `${code.slice(0, CODE_LENGTH / 2)}-${code.slice(CODE_LENGTH / 2)}`;
  }

  /** Uses up a code. @returns the `Set-Cookie` header and its owner, or undefined if the code does not work */
  redeem(text: string): { readonly cookie: string; readonly identity: WebIdentity } | undefined {
    const code = normalCode(text);
    const found = this.codes.get(code);
    this.codes.delete(code);
    const now = Date.now();
    if (found === undefined || found.until < now) return undefined;
    const identity = this.ownerOf(found.owner);
    return identity === undefined ? undefined : { identity, cookie: this.cookieFor(identity, now) };
  }

  get noCookie(): string {
    return this.setCookie('', 0);
  }

  /** Who sent the cookie, if the request comes from the hub's own page. */
  identify(headers: IncomingHttpHeaders): WebIdentity | undefined {
    const read = this.isOwnPage(headers) ? this.read(headers) : undefined;
    if (read === undefined) return undefined;
    const { identity, since } = read;
    const isLate = Date.now() > since + OPERATOR_MS;
    if (identity.kind === 'admin') return isLate ? undefined : { ...identity, page: since + OPERATOR_MS };
    return { ...identity, page: Infinity, role: isLate && identity.role === 'operator' ? 'writer' : identity.role };
  }

  /** Renews a cookie that is a day old, so that it does not end while it is used. */
  renewed(headers: IncomingHttpHeaders): string | undefined {
    const read = this.read(headers);
    const isOld = read !== undefined && Date.now() - read.madeAt > DAY_MS;
    return isOld ? this.cookieFor(read.identity, read.since) : undefined;
  }

  /** By its origin, which browsers state, and pages of other origins cannot change. */
  isOwnPage(headers: IncomingHttpHeaders): boolean {
    const site = headers['sec-fetch-site'];
    if (site !== undefined && site !== 'same-origin') return false;
    return headers.origin === undefined ? site !== undefined : isSameOrigin(headers.origin, headers.host);
  }

  private ownerOf(owner: Owner): WebIdentity | undefined {
    const identity = this.auth.ownerOf(owner);
    return identity?.kind === 'client' || identity?.kind === 'admin' ? identity : undefined;
  }

  /** @param since when its code was used */
  private cookieFor(identity: WebIdentity, since: number): string {
    const text = [identity.kind, identity.id, since.toString(36), Date.now().toString(36)].join('.');
    return this.setCookie(`${text}.${this.proofOf(text, identity)}`, IDLE_MS / 1_000);
  }

  private setCookie(value: string, seconds: number): string {
    return `${this.name}=${value}; Path=/; Max-Age=${seconds}; HttpOnly; Secure; SameSite=Strict`;
  }

  private proofOf(text: string, { digest }: WebIdentity): string {
    return createHmac('sha256', this.key).update(`ctx-page-cookie.v1\n${text}\n${digest}`).digest('base64url');
  }

  /** `since`: when its code was used; `madeAt`: when the cookie was made, which is renewed while it is used */
  private read(headers: IncomingHttpHeaders) {
    const start = `${this.name}=`;
    const cookies = headers.cookie?.split(';').map((each) => each.trim()) ?? [];
    const value = cookies.find((each) => each.startsWith(start)) ?? '';
    const [, text, kind, id = '', begun = '', made = '', proof = ''] = COOKIE.exec(value.slice(start.length)) ?? [];
    if (text === undefined) return undefined;
    const identity = this.ownerOf({ kind: kind as Owner['kind'], id });
    const [since, madeAt] = [parseInt(begun, 36), parseInt(made, 36)];
    if (identity === undefined || Date.now() - madeAt > IDLE_MS) return undefined;
    const isOurs = timingSafeEqual(Buffer.from(this.proofOf(text, identity)), Buffer.from(proof));
    return isOurs ? { identity, since, madeAt } : undefined;
  }
}
