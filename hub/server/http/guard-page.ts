/** Tells a person what to do after opening the hub's address in a browser over plain HTTP. */

import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { sendText } from '../common/http-responses';

/** The style is inline, because the hub would reject the request for a style sheet too. */
const STYLE =
  ':root{color-scheme:light dark}body{max-width:34em;margin:15vh auto;padding:0 1em;font:15px/1.6 system-ui,sans-serif}' +
  'h1{font-size:1.4em}pre{padding:.8em 1em;border-radius:6px;background:#8882}';
const STYLE_HASH = createHash('sha256').update(STYLE).digest('base64');

export const isFromBrowser = ({ method, url = '', headers }: IncomingMessage): boolean =>
  method === 'GET' && !url.startsWith('/v1/') && headers.accept?.includes('text/html') === true;

/** Sends the page. It reveals nothing about the hub, and echoes only the entry's number from a path like `/e/42`. */
export function sendGuardPage({ url = '' }: IncomingMessage, response: ServerResponse): void {
  const sequence = /^\/e\/(\d{1,16})(?:\?|$)/.exec(url)?.[1];
  const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>ctx Hub</title>
<style>${STYLE}</style>
<main>
<h1>Open this hub with ctx</h1>
<p>This is a ctx Hub, and it shows nothing over plain HTTP. In a project that is connected to it, run:</p>
<pre>ctx open${sequence === undefined ? '' : ` ${sequence}`}</pre>
<p>In VS Code, run <b>ctx Hub: Open Web UI</b>. If your team has an <code>https://</code> address for the hub, you can use that too.</p>
<p>Haven’t joined yet? Ask a teammate for an invitation.</p>
</main>
`;

  response.setHeader('connection', 'close');
  response.setHeader(
    'content-security-policy',
    `default-src 'none'; style-src 'sha256-${STYLE_HASH}'; frame-ancestors 'none'`,
  );
  sendText(response, 403, 'text/html; charset=utf-8', page);
}
