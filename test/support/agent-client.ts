/** A stand-in for an AI agent: the official Model Context Protocol client, connected to `ctx mcp`. */

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import { pathToFileURL } from 'node:url';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { CACHED_CODE, CTX } from './processes';
import type { CliProject } from './projects';

/** The MCP revision that the client uses: with a handshake (2025) or without one (2026). */
export type Revision = '2025-11-25' | '2026-07-28';

export interface AgentClient {
  readonly tools: () => Promise<readonly { readonly name: string; readonly inputSchema: object }[]>;
  /** Calls a tool and returns the result text. */
  readonly call: (tool: string, args: Record<string, unknown>) => Promise<string>;
  /** Calls a tool that is expected to fail and returns the error text. */
  readonly refusal: (tool: string, args: Record<string, unknown>) => Promise<string>;
  /** Calls a tool that may fail. */
  readonly attempt: (tool: string, args: Record<string, unknown>) => Promise<{ text: string; isError: boolean }>;
  readonly close: () => Promise<void>;
}

/** With its own transport class, the client starts a second server just to ask for its protocol version. */
class SingleProcessTransport extends StdioClientTransport {}

/**
 * Starts an MCP server and connects a client to it.
 * @param roots the agent's workspace folders, or `undefined` if it doesn't report any
 * @param command the server command, if not the built ctx
 */
export async function startAgent(
  project: Pick<CliProject, 'dir' | 'env'>,
  revision: Revision = '2026-07-28',
  {
    roots,
    args = [],
    command = [process.execPath, CTX],
  }: {
    readonly roots?: readonly string[];
    readonly args?: readonly string[];
    readonly command?: readonly string[];
  } = {},
): Promise<AgentClient> {
  const client = new Client(
    { name: 'test', version: '1' },
    {
      ...(roots === undefined ? {} : { capabilities: { roots: {} } }),
      versionNegotiation: { mode: revision === '2025-11-25' ? 'legacy' : { pin: revision } },
    },
  );
  if (roots !== undefined) {
    client.setRequestHandler('roots/list', () => ({ roots: roots.map((dir) => ({ uri: pathToFileURL(dir).href })) }));
  }
  const env = Object.fromEntries(
    Object.entries({ ...CACHED_CODE, ...project.env }).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value]],
    ),
  );
  const [program = '', ...words] = command;
  await client.connect(
    new SingleProcessTransport({ command: program, args: [...words, 'mcp', ...args], cwd: project.dir, env }),
  );
  return asAgent(client);
}

function asAgent(client: Client): AgentClient {
  const attempt: AgentClient['attempt'] = async (tool, args) => {
    const { content, isError = false } = await client.callTool({ name: tool, arguments: args });
    return { text: content.map((part) => (part.type === 'text' ? part.text : `<${part.type}>`)).join('\n'), isError };
  };
  const call = async (tool: string, args: Record<string, unknown>, fails: boolean): Promise<string> => {
    const { text, isError } = await attempt(tool, args);
    if (isError !== fails) throw new Error(`${tool} ${fails ? 'did not fail' : 'failed'}: ${text}`);
    return text;
  };
  return {
    tools: async () => (await client.listTools()).tools,
    call: (tool, args) => call(tool, args, false),
    refusal: (tool, args) => call(tool, args, true),
    attempt,
    close: () => client.close(),
  };
}

/** A `fetch` that accepts a hub's self-signed certificate. */
const fetchFromHub = async (url: string | URL, { method, headers, body }: RequestInit = {}): Promise<Response> => {
  const request = https.request(url, {
    ...(method && { method }),
    headers: Object.fromEntries(new Headers(headers)),
    rejectUnauthorized: false,
  });
  request.end(body);
  const [answer] = (await once(request, 'response')) as [IncomingMessage];
  const text = Buffer.concat(await answer.toArray()).toString('utf8');
  const type = answer.headers['content-type'] ?? 'text/plain';
  return new Response(text === '' ? null : text, { status: answer.statusCode ?? 0, headers: { 'content-type': type } });
};

/** Connects an agent directly to a hub, using only an address and a token. */
export async function connectAgent(
  address: string,
  token: string,
  revision: Revision = '2026-07-28',
): Promise<AgentClient> {
  const mode = revision === '2025-11-25' ? ('legacy' as const) : { pin: revision };
  const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
  const requestInit = { headers: { authorization: `Bearer ${token}` } };
  await client.connect(
    new StreamableHTTPClientTransport(new URL(`https://${address}/mcp`), { requestInit, fetch: fetchFromHub }),
  );
  return asAgent(client);
}
