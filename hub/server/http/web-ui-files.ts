/** Serves the parts of the web UI that need no session: static files, redirects and pages with one message. */

import fs from 'node:fs/promises';
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import path from 'node:path';
import { promisify } from 'node:util';
import { gzipSync, gzip } from 'node:zlib';
import { allowOnly, rejectRequest, type Reply, sendText } from '../common/http-responses';
import { isFromBrowser } from './guard-page';

/**
 * The static files, keyed by path. esbuild.mjs builds them from `hub/web-ui`. File names include a hash, and the app
 * shell is served at `/`.
 */
declare const CTX_PAGE: Readonly<Record<string, { readonly type: string; readonly text: string }>>;

/**
 * The paths that return the app shell, such as `/`, `/e/42`, `/g/app/docs/setup.md` and `/projects/app`. Routing within
 * the app happens in the browser.
 */
export const SHELL_PATH = /^\/(?:e\/\d{1,16}|g\/[\w.-]+\/.+|overview|projects(?:\/[\w.-]+)?|rules|hub|for-you|join)?$/;

const SECURITY_HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; " +
    'trusted-types diagram-worker',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

const gzipCache = new Map<string, Buffer>();

const acceptsGzip = ({ headers }: IncomingMessage): boolean => /\bgzip\b/.test(String(headers['accept-encoding']));

function sendFile(
  request: IncomingMessage,
  response: ServerResponse,
  body: Buffer,
  headers: OutgoingHttpHeaders,
): void {
  response.writeHead(200, {
    ...SECURITY_HEADERS,
    ...(acceptsGzip(request) ? { 'content-encoding': 'gzip' } : {}),
    'content-length': String(body.length),
    // Files other than the app shell can be cached indefinitely, because their names include a hash.
    'cache-control': 'public, max-age=31536000, immutable',
    vary: 'accept-encoding',
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

export function serveFile(path: string, request: IncomingMessage, response: ServerResponse): void {
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return rejectRequest(response, allowOnly(response, 'GET, HEAD'));
  const file = CTX_PAGE[path];
  if (file === undefined) return rejectUnknownUrl(request, response);
  let body = acceptsGzip(request) ? gzipCache.get(path) : Buffer.from(file.text);
  if (body === undefined) {
    body = gzipSync(file.text, { level: 9 });
    gzipCache.set(path, body);
  }
  sendFile(request, response, body, {
    'content-type': file.type,
    ...(path === '/' && { 'cache-control': 'no-cache' }),
  });
}

interface DiagramScript {
  readonly plain: Buffer;
  readonly gzipped: Buffer;
}

let script: Promise<DiagramScript> | undefined;

async function readScript(): Promise<DiagramScript> {
  const plain = await fs.readFile(path.join(__dirname, 'diagrams.js'));
  return { plain, gzipped: await promisify(gzip)(plain) };
}

/** The diagram worker's script is larger than the rest of the hub, so it is read only when a page first needs it. */
function loadDiagramScript(): Promise<DiagramScript> {
  script ??= readScript().catch((error: unknown) => {
    script = undefined;
    throw error;
  });
  return script;
}

export async function serveDiagramScript(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
  if (request.method !== 'GET' && request.method !== 'HEAD') return allowOnly(response, 'GET, HEAD');
  const script = await loadDiagramScript().catch(() => undefined);
  if (script === undefined) {
    rejectRequest(response, 404, 'The hub can’t read diagrams.js next to hub.js. Reinstall ctx.');
    return undefined;
  }
  sendFile(request, response, acceptsGzip(request) ? script.gzipped : script.plain, {
    'content-type': 'text/javascript; charset=utf-8',
    // A worker has its own policy. This one can't send a request, not even to the hub.
    'content-security-policy': "default-src 'none'",
  });
  return undefined;
}

export function sendRedirect(response: ServerResponse, location: string): void {
  response.writeHead(302, { ...SECURITY_HEADERS, location, 'cache-control': 'no-store' }).end();
}

interface Message {
  readonly title: string;
  readonly text: string;
  readonly link: { readonly href: string; readonly label: string };
}

const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

/** Sends a page that has the web UI's styles and icon, but no script. */
export function sendMessagePage(response: ServerResponse, status: number, { title, text, link }: Message): void {
  const body = `<body><main class="center">
<h1>${escapeHtml(title)}</h1>
<p>${escapeHtml(text)}</p>
<p><a href="${escapeHtml(link.href)}">${escapeHtml(link.label)}</a></p>
</main></body>`;
  const page = (CTX_PAGE['/']?.text ?? '')
    .replace(/<script[^>]*><\/script>/, '')
    .replace('<title>', () => `<title>${escapeHtml(title)} · `)
    .replace(/<body>[^]*<\/body>/, () => body);
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) response.setHeader(name, value);
  sendText(response, status, 'text/html; charset=utf-8', page);
}

/** Rejects an unknown URL with a page for a browser, and with JSON for any other client. */
export function rejectUnknownUrl(request: IncomingMessage, response: ServerResponse): void {
  if (!isFromBrowser(request)) return rejectRequest(response, 404);
  sendMessagePage(response, 404, {
    title: 'Page not found',
    text: 'This hub has no page at this address. Check the link for typos.',
    link: { href: '/', label: 'Go to the entries' },
  });
}
