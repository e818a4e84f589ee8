/** Finds the proxy for an address, in the variables that curl and Git use or in VS Code's settings. */

import net from 'node:net';
import { isLoopbackHost, type HubAddress } from '../model/protocol/hub-address';
import type { Env } from './files/platform';
import { parseUrlWithLogin, type UrlWithLogin } from './url-with-login';

export interface ProxySetting {
  /** Where the user set the proxy. */
  readonly variable: string;
  /** Undefined if the setting isn't a URL. */
  readonly login: UrlWithLogin | undefined;
}

/**
 * VS Code's proxy settings, under the names of the variables. Undefined outside VS Code, or if its proxy support is
 * off.
 */
let editorVariables: Readonly<Record<string, string>> | undefined;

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
  const proxy = toText(settings.proxy);
  const noProxy = toText(settings.noProxy);
  editorVariables =
    settings.proxySupport === 'off'
      ? undefined
      : {
          ...(proxy !== '' && { HTTPS_PROXY: proxy, HTTP_PROXY: proxy }),
          ...(noProxy !== '' && { NO_PROXY: noProxy }),
        };
}

/** Returns the editor's proxy settings as the variables to pass to a `ctx` that it starts. */
export const getEditorProxyVariables = (): Readonly<Record<string, string>> => editorVariables ?? {};

/**
 * Reads a setting from VS Code, or else from the variable in uppercase or lowercase. An empty value is treated as
 * unset.
 */
const readProxyVariable = (env: Env, name: string): string =>
  [editorVariables?.[name], env[name], env[name.toLowerCase()]].find((value) => (value ?? '').trim() !== '') ?? '';

/**
 * Whether a `NO_PROXY` list matches the address. Supports `*`, hosts, domains, IP addresses and ranges, with optional
 * ports.
 */
function matchesNoProxy({ host, port }: HubAddress, noProxyList: string): boolean {
  return noProxyList.split(/[\s,]+/).some((pattern) => {
    if (pattern === '*') return true;
    // Split off a port, as in `example.com:8443` or `[::1]:8443`.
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

const isExempt = (address: HubAddress, env: Env): boolean =>
  isLoopbackHost(address.host) || matchesNoProxy(address, readProxyVariable(env, 'NO_PROXY'));

export function findProxy(
  address: HubAddress,
  env: Env,
  schemeVariable: 'HTTPS_PROXY' | 'HTTP_PROXY' = 'HTTPS_PROXY',
): ProxySetting | undefined {
  const name = [schemeVariable, 'ALL_PROXY'].find((variable) => readProxyVariable(env, variable) !== '');
  if (name === undefined || isExempt(address, env)) return undefined;
  const variable = editorVariables?.[name] === undefined ? name : 'http.proxy';
  return { variable, login: parseUrlWithLogin(readProxyVariable(env, name), 'http', false) };
}

/** Whether VS Code would ask the operating system for a proxy. It doesn't give extensions the answer. */
export const mayNeedSystemProxy = (address: HubAddress): boolean =>
  editorVariables !== undefined && !isExempt(address, process.env) && findProxy(address, process.env) === undefined;
