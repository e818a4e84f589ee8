/** Receives the provider's redirect on a loopback address (RFC 8252, section 7.3), or from the user's clipboard. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { getErrorMessage, HubError } from '../../base/errors';

export interface RedirectListener {
  /** The redirect address, with the port that is in use. */
  readonly uri: string;
  /** Resolves with the redirect address and the provider's parameters. */
  readonly redirect: Promise<URL>;
  /** Takes an address that the user copied from the browser. @returns false if it isn't from this sign-in */
  readonly acceptPasted: (text: string) => boolean;
  readonly close: () => void;
}

const PAGES = {
  received: ['You can close this tab', 'Go back to your terminal or editor, where ctx finishes signing you in.'],
  refused: ["You weren't signed in", 'Go back to your terminal or editor to see why.'],
  unknown: ['This sign-in is out of date', 'Use the newest address that ctx showed you, or start again.'],
} as const;

const formatPage = ([heading, text]: readonly [string, string]): string =>
  `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>ctx Hub</title>` +
  `<body style="font: 1.1rem system-ui; margin: 20vh 2rem; text-align: center"><p style="opacity: 0.7">ctx Hub</p>` +
  `<h1 style="font-size: 1.75rem">${heading}</h1><p>${text}</p>`;

/** @param state identifies this sign-in. Any program or web page can send other requests to the port. */
export async function listenForRedirect(registeredUri: string, state: string): Promise<RedirectListener> {
  const uri = new URL(registeredUri);
  let onRedirect: (url: URL) => void = () => undefined;
  const redirectPromise = new Promise<URL>((resolve) => (onRedirect = resolve));
  const acceptRedirect = (text: string): boolean => {
    const parameters = new URLSearchParams(/\?([^#"'<>]*)/.exec(text.replaceAll(/\s/g, ''))?.[1] ?? '');
    // The address of the sign-in page has the same state, and is likely to be on the clipboard.
    if (parameters.get('state') !== state || !(parameters.has('code') || parameters.has('error'))) return false;
    onRedirect(new URL(`?${parameters.toString()}`, uri));
    return true;
  };
  const server = http.createServer(({ url = '' }, response) => {
    const isAccepted = url.startsWith(`${uri.pathname}?`) && acceptRedirect(url);
    const page = !isAccepted ? PAGES.unknown : /[?&]error=/.test(url) ? PAGES.refused : PAGES.received;
    const headers = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store', connection: 'close' };
    response.writeHead(isAccepted ? 200 : 400, headers).end(formatPage(page));
  });
  await once(server.listen(Number(uri.port), '127.0.0.1'), 'listening').catch((error: unknown) => {
    const problem = `Cannot listen at ${registeredUri} for the provider's response: ${getErrorMessage(error)}.`;
    throw new HubError('cannot_create', problem, { advice: 'Stop the program that uses the port, and try again.' });
  });
  uri.port = String((server.address() as AddressInfo).port);
  // A browser may keep a spare connection open, which must not keep this process alive.
  server.on('connection', (socket) => socket.unref());
  return { uri: uri.href, redirect: redirectPromise, acceptPasted: acceptRedirect, close: () => void server.close() };
}
