/**
 * `/mcp`: what agents without ctx search and read, over the Model Context Protocol. Each request is answered for itself,
 * and none changes anything (PROTOCOL.md, section "Agents").
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createMcpHandler, McpServer } from '@modelcontextprotocol/server';
import { toToolResult } from '../../core/agent/tool-results';
import { toInputSchema, READ_INPUT, READ_TOOL, SEARCH_INPUT, SEARCH_TOOL } from '../../core/agent/tool-definitions';
import type { AgentSearch } from '../web-data/entry-index';

declare const CTX_VERSION: string;

/** @throws HubError whose message the agent gets */
export type AgentQuery = (asked: AgentSearch | readonly string[]) => Promise<string>;

function serverFor(ask: AgentQuery): McpServer {
  const server = new McpServer(
    { name: 'ctx-hub', title: 'ctx Hub', version: CTX_VERSION },
    { instructions: 'What the projects of a team decided and learned. Search it before you choose a design.' },
  );
  const search = { ...SEARCH_TOOL, inputSchema: toInputSchema(SEARCH_INPUT) };
  server.registerTool('search_team_knowledge', search, (asked) => toToolResult(() => ask(asked)));
  const read = { ...READ_TOOL, inputSchema: toInputSchema(READ_INPUT) };
  server.registerTool('get_team_entries', read, ({ ids }) => toToolResult(() => ask(ids)));
  return server;
}

export async function handleMcpRequest(
  ask: AgentQuery,
  { headers }: IncomingMessage,
  message: object,
  response: ServerResponse,
): Promise<undefined> {
  const handler = createMcpHandler(() => serverFor(ask), { maxSubscriptions: 0, keepAliveMs: 0 });
  const given = new Headers();
  for (const [name, value] of Object.entries(headers)) if (typeof value === 'string') given.set(name, value);
  const request = new Request('http://hub/mcp', { method: 'POST', headers: given });
  const answer = await handler.fetch(request, { parsedBody: message });
  const text = await answer.text();
  await handler.close();
  response.writeHead(answer.status, { ...Object.fromEntries(answer.headers), 'cache-control': 'no-store' }).end(text);
}
