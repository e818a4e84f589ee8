/** Tunnels to a hub through `$HTTPS_PROXY`. TLS runs inside the tunnel, so the proxy sees only encrypted data. */
import net from 'node:net';
import { isLoopbackHost, type HubAddress } from '../../protocol/hub-address';
import { raceAbort } from '../../machine/deadline';
import type { Env } from '../../machine/files/platform';

let editorVariables: Readonly<Record<string, string>> = {};

/**
 * Applies VS Code's `http` settings, which take precedence over the environment. The extension can't set `process.env`
 * instead, because it shares its process with other extensions.
 */
export function setEditorProxy(settings: Partial<Record<'proxy' | 'noProxy' | 'proxySupport', unknown>>): void {
  // VS Code doesn't enforce a setting's type.
  const toText = (value: unknown): string =>
    [value]
      .flat()
      .filter((item) => typeof item === 'string')
      .join(',')
      .trim();
  const [proxy, noProxy] = [toText(settings.proxy), toText(settings.noProxy)];
  editorVariables =
    settings.proxySupport === 'off'
      ? {}
      : { ...(proxy !== '' && { HTTPS_PROXY: proxy }), ...(noProxy !== '' && { NO_PROXY: noProxy }) };
}

/** Returns the editor's proxy settings as the variables to pass to a `ctx` that it starts. */
export const getEditorProxyVariables = (): typeof editorVariables => editorVariables;

const readProxyVariable = (env: Env, name: string): string =>
  editorVariables[name] ?? env[name] ?? env[name.toLowerCase()] ?? '';

/**
 * Whether a `NO_PROXY` list matches the address. Supports `*`, hosts, domains, IP addresses and ranges, with optional
 * ports.
 */
function matchesNoProxy({ host, port }: HubAddress, noProxyList: string): boolean {
  return noProxyList.split(/[\s,]+/).some((pattern) => {
    if (pattern === '*') return true;
    const [, name = pattern, patternPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(pattern) ?? [];
    if (name === '' || (patternPort !== undefined && Number(patternPort) !== port)) return false;
    if (net.isIP(host) !== 0 && name.includes('/')) return isInRange(host, name);
    const domain = name
      .toLowerCase()
      .replace(/^\*?\./, '')
      .replace(/^\[(.*)\]$/, '$1');
    return host.toLowerCase() === domain || host.toLowerCase().endsWith(`.${domain}`);
  });
}

function isInRange(host: string, range: string): boolean {
  const [address = '', prefixText = ''] = range.split('/');
  const family = net.isIP(address);
  const prefixLength = Number(prefixText);
  if (family === 0 || prefixText === '' || !(prefixLength <= (family === 4 ? 32 : 128))) return false;
  const blockList = new net.BlockList();
  blockList.addSubnet(address, prefixLength, family === 4 ? 'ipv4' : 'ipv6');
  return blockList.check(host, net.isIPv6(host) ? 'ipv6' : 'ipv4');
}

export function findProxy(address: HubAddress, env: Env): URL | undefined {
  const proxySetting = readProxyVariable(env, 'HTTPS_PROXY') || readProxyVariable(env, 'ALL_PROXY');
  if (
    proxySetting === '' ||
    isLoopbackHost(address.host) ||
    matchesNoProxy(address, readProxyVariable(env, 'NO_PROXY'))
  )
    return undefined;
  const url = proxySetting.includes('://') ? proxySetting : `http://${proxySetting}`;
  return URL.canParse(url) ? new URL(url) : undefined;
}

const MAX_RESPONSE_BYTES = 16 * 1024;
const DEFAULT_PORT = 80;

function describeRejection(status: string): string {
  const hint =
    status === '407'
      ? 'add your user name and password to the proxy URL'
      : `contact its administrator, or add the hub to ${'HTTPS_PROXY' in editorVariables ? 'http.noProxy' : 'NO_PROXY'}`;
  return `rejected the request with HTTP ${status}: ${hint}`;
}

/**
 * Opens a CONNECT tunnel. Doesn't use `http.request`, because VS Code patches that function.
 * @throws an Error that names the proxy and explains the failure
 */
export async function connectThroughProxy(
  proxy: URL,
  { text: hubAddress }: HubAddress,
  signal: AbortSignal,
): Promise<net.Socket> {
  const proxyLabel = `the proxy ${proxy.host} (${'HTTPS_PROXY' in editorVariables ? 'http.proxy' : 'HTTPS_PROXY'})`;
  if (proxy.protocol !== 'http:') throw new Error(`${proxyLabel} can't be used: only http:// proxy URLs are supported`);
  const credentials = `${decodeURIComponent(proxy.username)}:${decodeURIComponent(proxy.password)}`;
  const authorizationHeader =
    credentials === ':' ? '' : `Proxy-Authorization: Basic ${Buffer.from(credentials).toString('base64')}\r\n`;
  const port = proxy.port === '' ? DEFAULT_PORT : Number(proxy.port);
  const socket = net.connect({ host: proxy.hostname.replace(/^\[(.*)\]$/, '$1'), port, noDelay: true });
  socket.once('connect', () =>
    socket.write(`CONNECT ${hubAddress} HTTP/1.1\r\nHost: ${hubAddress}\r\n${authorizationHeader}\r\n`),
  );
  const tunnelResponse = new Promise<void>((resolve, reject) => {
    const fail = (reason: string, cause?: Error): void => reject(new Error(`${proxyLabel} ${reason}`, { cause }));
    let response = '';
    // A hub sends nothing before the TLS handshake, so no data follows the proxy's response.
    socket.on('data', (chunk: Buffer) => {
      response += chunk.toString('latin1');
      if (!response.includes('\r\n\r\n') && response.length < MAX_RESPONSE_BYTES) return;
      const [, status] = /^HTTP\/1\.\d (\d{3})/.exec(response) ?? [];
      if (status === '200') resolve();
      else fail(status === undefined ? 'is not an HTTP proxy' : describeRejection(status));
    });
    socket.on('error', (error) => fail(`is unreachable: ${error.message}`, error));
    socket.on('close', () => fail('closed the connection'));
  });
  await raceAbort(signal, tunnelResponse, () => socket.destroy());
  socket.removeAllListeners('data').pause();
  return socket;
}
