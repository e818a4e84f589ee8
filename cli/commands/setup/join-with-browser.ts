/** The terminal's side of signing in with the company's OpenID provider. */

import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { formatUtcTime } from '../../../core/base/units';
import { type BrowserRequest, requireProvider, signInWithBrowser } from '../../../core/client/setup/browser-sign-in';
import type { JoinedHub } from '../../../core/client/state/joined-hubs';
import { fetchSignInSettings } from '../../../core/client/transport/sign-in-request';
import { hasDesktop, openLink } from '../../../core/machine/terminal/browser';
import { readInputLines } from '../../../core/machine/terminal/process-io';
import type { PublicAddress } from '../../../core/model/protocol/public-address';
import { sanitizeLine } from '../../common/output';

export interface BrowserFlags {
  /** False with `--no-browser`. */
  readonly browser: boolean;
  /** False with `--no-input`. */
  readonly input: boolean;
}

async function readPastedAddresses(
  getRequest: () => BrowserRequest,
  io: ProgramIo,
  signal: AbortSignal,
): Promise<void> {
  for await (const line of readInputLines(signal)) {
    const { redirectUri, acceptPasted } = getRequest();
    if (!acceptPasted(line) && line.trim() !== '')
      io.stderr(
        `That isn't where this sign-in ended. Copy the whole address, which starts with ${redirectUri}, and paste it again.\n`,
      );
  }
}

/**
 * Returns a function that sends the user to the browser. A sign-in may call it twice, but standard input can be read
 * only once, so both calls share one loop, which reads it until `signal` is aborted.
 */
function createBrowserPrompt(
  flags: BrowserFlags,
  io: ProgramIo,
  signal: AbortSignal,
): (request: BrowserRequest) => Promise<void> {
  let latestRequest: BrowserRequest;
  let reading: Promise<void> | undefined;
  return async (request) => {
    latestRequest = request;
    const { url } = request;
    const isOpened = flags.browser && hasDesktop(io.env) && (await openLink(url, io.env));
    io.stderr(
      `\n${isOpened ? "If your browser doesn't open, go to" : 'Open this address in a browser'}:\n\n${url}\n\n`,
    );
    if (!flags.input) return;
    io.stderr(
      "If the browser is on another machine, it ends at a page that can't be loaded. Paste that page's address here.\n",
    );
    reading ??= readPastedAddresses(() => latestRequest, io, signal);
    await reading;
  };
}

export const hasSignIn = async (address: PublicAddress, { signal }: ProgramIo): Promise<boolean> =>
  (await fetchSignInSettings(address, signal)).provider !== undefined;

export async function joinWithBrowser(address: PublicAddress, flags: BrowserFlags, io: ProgramIo): Promise<JoinedHub> {
  const { env, signal } = io;
  const finished = new AbortController();
  try {
    const settings = await fetchSignInSettings(address, signal);
    const { issuer } = requireProvider(settings);
    io.stderr(`Signing in to the hub at ${address.addresses.join(', ')} with ${sanitizeLine(issuer)}\n`);
    const options = { env, signal, showBrowser: createBrowserPrompt(flags, io, finished.signal) };
    const hub = await signInWithBrowser(address, settings, options);
    if (hub.sign_in !== undefined && hub.sign_in.refresh_token === undefined) {
      const expiry = formatUtcTime(hub.sign_in.expires_at);
      io.stderr(`ctx: warning: the provider issued no refresh token, so you must sign in again by ${expiry}.\n`);
    }
    return hub;
  } catch (error) {
    throw signal.aborted ? new HubError('unauthenticated', 'The sign-in was canceled.') : error;
  } finally {
    finished.abort();
  }
}
