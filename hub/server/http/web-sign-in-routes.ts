/** The routes that start and end a web UI session: with a code from ctx, a sign-in link or single sign-on. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { HubError, onHubError } from '../../../core/base/errors';
import { type SignedOut, type SignInOptions, SSO_START_PATH } from '../../../core/model/protocol/browser-sign-in';
import type { SignedIn } from '../../../core/model/protocol/web-api';
import { executeCommand } from '../../engine/log-engine';
import { getSender, needsTabSession, type Sender } from '../../network/origin-guard';
import { LINKS_DISABLED, redeemLink, wasRedeemedBy } from '../../sign-in/browser-link';
import { BrowserSso, createAttempt, parseAttempt } from '../../sign-in/browser-sso';
import type { SignInContext } from '../../sign-in/sign-in-context';
import { SignInError } from '../../sign-in/sign-in-error';
import { requireConfirmedAccess } from '../../state/unconfirmed-access';
import type { Redemption } from '../access/web-ui-sign-in';
import { findTrustError, getAuditName, type SessionIdentity } from '../common/authenticator';
import { allowOnly, readJsonBody, type Reply } from '../common/http-responses';
import { RateLimiter } from '../common/rate-limiter';
import type { SessionContext } from '../sessions/session';
import { AttemptCookies } from './attempt-cookies';
import { recordRejection } from './sign-in-routes';
import { sendMessagePage, sendRedirect, SHELL_PATH } from './web-ui-files';
import { findReplyAccess } from './web-user-requests';

const MAX_BODY_BYTES = 16 * 1024;
/** The page's address goes into a cookie, and nginx by default accepts only 4 KiB of response headers. */
const MAX_PAGE_LENGTH = 1_500;
/** Per address. Anyone can send a callback, and each one can cause a request to the provider. */
const CALLBACK_BURST = 120;
const CALLBACKS_PER_SECOND = 2;

/** Returns as much of a web UI page's path and query as fits in a cookie, or undefined for any other address. */
function parsePage(text: string): string | undefined {
  const origin = 'https://hub.invalid';
  if (!text.startsWith('/') || !URL.canParse(text, origin)) return undefined;
  const url = new URL(text, origin);
  if (url.origin !== origin || !SHELL_PATH.test(url.pathname)) return undefined;
  return [url.pathname + url.search, url.pathname].find((page) => page.length <= MAX_PAGE_LENGTH) ?? '/';
}

const describeFailedSignOut = ({ problem }: HubError): SignedOut => ({ ended: false, reason: problem });

export class WebSignInRoutes {
  private readonly sso: BrowserSso | undefined;
  private readonly attemptCookies: AttemptCookies;
  private readonly callbackLimiter = new RateLimiter(CALLBACK_BURST, CALLBACKS_PER_SECOND);

  constructor(
    private readonly context: SessionContext & SignInContext,
    getSigningKey: () => string,
  ) {
    const { sso, signIn } = context;
    this.attemptCookies = new AttemptCookies(signIn.cookieName);
    this.sso = sso?.web === undefined ? undefined : new BrowserSso(context, sso, sso.web, getSigningKey);
  }

  describeOptions({ method, headers }: IncomingMessage, response: ServerResponse): SignInOptions | 405 {
    if (method !== 'GET') return allowOnly(response, 'GET');
    return {
      // The attempt's cookie has to be set on the host that the provider redirects to.
      sso_url: this.sso && new URL(SSO_START_PATH, this.sso.web.redirectUri).href,
      links: this.context.sso?.isRequired !== true,
      session_ended: this.context.signIn.hasEndedSession(headers),
    };
  }

  describeUser(identity: SessionIdentity, hasAdminSession = false): SignedIn {
    const hub = { hub: this.context.engine.hubId, web_address: this.context.getWebAddress() };
    const replies = findReplyAccess(identity);
    if (identity.kind !== 'client' && identity.kind !== 'machine')
      return { ...hub, name: 'operator', operator: true, replies };

    const user = { ...hub, name: identity.client, operator: hasAdminSession || identity.role === 'operator', replies };
    if (identity.kind === 'client') return { ...user, project: identity.project };
    // A single sign-on has an end, and a link's session has none.
    return identity.isBrowser === true && identity.expiresAt === undefined ? { ...user, needs_link: true } : user;
  }

  async signInOrOut(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const { signIn, gate } = this.context;
    if (!signIn.isFromWebUi(request.headers)) return 403;
    if (request.method === 'DELETE') {
      response.setHeader('set-cookie', signIn.expiredCookie);
      return this.signOut(request).then((): SignedOut => ({ ended: true }), onHubError(describeFailedSignOut));
    }

    if (request.method !== 'POST') return allowOnly(response, 'GET, POST, DELETE');
    const parameters = await readJsonBody(request, MAX_BODY_BYTES);
    if (parameters === undefined) return 413;
    const { code, link } = parameters;

    const signedIn = signIn.identify(request.headers);
    if (typeof link === 'string' && signedIn !== undefined && wasRedeemedBy(this.context, link, signedIn.id))
      return this.describeUser(signedIn);

    const redemption =
      typeof link === 'string'
        ? await this.redeemLink(link, getSender(gate.guard, request))
        : await this.redeemCode(typeof code === 'string' ? code : '');
    if (redemption === undefined) return gate.rejectUnauthenticated(request);

    const isAdmin = redemption.identity.kind === 'admin';
    const keepsUser = isAdmin && signedIn !== undefined && this.readsEverything(signedIn);
    const { identity, cookie, session } = keepsUser ? signIn.addToUserSession(request.headers, redemption) : redemption;
    const user = this.describeUser({ ...identity, credential: 'page' }, isAdmin);
    if (needsTabSession(request.headers)) return { ...user, session };
    response.setHeader('set-cookie', cookie);
    return user;
  }

  /** Whether this is a user who can read all that `ctx hub open` promises. */
  private readsEverything(identity: SessionIdentity): boolean {
    const { types, origins } = this.context.auth.getReadFilter(identity);
    const problem = types ?? origins ?? findTrustError(this.context.engine, identity);
    return problem === undefined && findReplyAccess(identity) !== 'no_user';
  }

  startSso(query: URLSearchParams, request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const page = parsePage(query.get('next') ?? '/');
    return this.runSsoStep(request, response, page ?? '/', async (sso) => {
      if (page === undefined)
        throw new SignInError(
          'redirect',
          "This link leads to an address that isn't a page of this hub.",
          'Sign in from the hub instead.',
        );
      return this.openAttempt(sso, createAttempt(page, this.context.now()), request, response);
    });
  }

  finishSso(query: URLSearchParams, request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const attempts = this.attemptCookies.list(request.headers);
    // Without a match, the sign-in fails, and links back to the newest attempt's page.
    const attempt =
      attempts.find((candidate) => this.sso?.isResponseTo(candidate, query) === true) ?? attempts[0] ?? '';
    const page = parsePage(parseAttempt(attempt).page) ?? '/';
    return this.runSsoStep(request, response, page, async (sso, sender) => {
      if (this.callbackLimiter.tryConsume(sender.from, 1, performance.now()) > 0)
        throw new HubError('rate_limited', 'There were too many sign-ins from your address. Try again in a minute.');
      const result = await sso.finish(attempt, query, sender);
      if ('retryWith' in result)
        return this.openAttempt(sso, createAttempt(page, this.context.now(), result.retryWith), request, response);
      const { cookie } = this.startBrowserSession(result.machineId);
      response.setHeader('set-cookie', [cookie, ...this.attemptCookies.remove(request.headers, attempt)]);
      return page;
    });
  }

  /** @returns the address of the provider's sign-in page */
  private async openAttempt(
    sso: BrowserSso,
    attempt: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<string> {
    const location = await sso.start(attempt);
    response.setHeader('set-cookie', this.attemptCookies.add(request.headers, attempt));
    return location;
  }

  /** Redirects to the address that the step returns, or explains its failure with a link back to `page`. */
  private async runSsoStep(
    request: IncomingMessage,
    response: ServerResponse,
    page: string,
    step: (sso: BrowserSso, sender: Sender) => Promise<string>,
  ): Promise<Reply> {
    if (request.method !== 'GET') return allowOnly(response, 'GET');
    const { gate } = this.context;
    const sender = getSender(gate.guard, request);

    const redirect = async (): Promise<void> => {
      if (this.sso === undefined)
        throw new HubError(
          'forbidden',
          "Single sign-on is off for this hub's web UI. An operator can turn it on with --sso-web-redirect-uri.",
        );
      requireConfirmedAccess(this.context.engine.clients.table);
      sendRedirect(response, await step(this.sso, sender));
    };

    await redirect().catch(
      onHubError((error) => {
        recordRejection(gate, sender, 'browser sign-in', error);
        const link = { href: page, label: 'Back to the hub' };
        sendMessagePage(response, error.codeInfo.http, { title: 'You weren’t signed in', text: error.message, link });
      }),
    );
    return undefined;
  }

  /** @throws HubError if the session may still work */
  private async signOut({ headers }: IncomingMessage): Promise<void> {
    const { signIn, engine, audit } = this.context;
    // If this node doesn't recognize the session, catch up first, because another node may just have started it.
    if (signIn.hasSession(headers) && signIn.prepareSignOut(headers) === undefined) await engine.catchUp();
    for (const { identity, session } of [1, 0].flatMap((index) => signIn.prepareSignOut(headers, index) ?? [])) {
      await executeCommand(engine, { kind: 'sign_out', session, at: this.context.now().toISOString() }, 'applied');
      audit.note('sign_out', { by: getAuditName(identity), client_id: identity.id });
    }
  }

  private async redeemCode(code: string): Promise<Redemption | undefined> {
    const redemption = await this.context.signIn.redeem(code);
    if (redemption !== undefined)
      this.context.audit.note('page_sign_in', { client_id: redemption.identity.id, by: redemption.identity.kind });
    return redemption;
  }

  private async redeemLink(secret: string, sender: Sender): Promise<Redemption | undefined> {
    const { context } = this;
    try {
      if (context.sso?.isRequired === true) throw new HubError('forbidden', LINKS_DISABLED);
      requireConfirmedAccess(context.engine.clients.table);
      const machineId = await redeemLink(context, secret, sender);
      return machineId === undefined ? undefined : this.startBrowserSession(machineId);
    } catch (error) {
      if (error instanceof HubError) recordRejection(context.gate, sender, 'sign-in link', error);
      throw error;
    }
  }

  private startBrowserSession(machineId: string): Redemption {
    const redemption = this.context.signIn.startSession({ kind: 'machine', id: machineId });
    if (redemption !== undefined) return redemption;
    throw new SignInError('machine', 'Your access has just expired or been revoked.', 'Sign in again.');
  }
}
