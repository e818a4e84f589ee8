/**
 * The `/mcp` route: Model Context Protocol search and read tools for agents that don't have ctx installed. Requests are
 * stateless and read-only (docs/reference/protocol/wire.md#agents).
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { createMcpHandler, McpServer } from '@modelcontextprotocol/server';
import {
  toInputSchema,
  READ_INPUT,
  READ_TOOL,
  SEARCH_INPUT,
  SEARCH_TOOL,
} from '../../core/integrations/agent/tool-definitions';
import { toToolResult } from '../../core/integrations/agent/tool-results';
import { type AgentSearch, parseAgentSearch } from '../../core/machine/lookup/agent-search';

declare const CTX_VERSION: string;

/**
 * Runs a search or reads entries by ID.
 * @throws HubError with a message that is returned to the agent
 */
export type AgentQuery = (query: AgentSearch | readonly string[]) => Promise<string>;

function createServer(runQuery: AgentQuery): McpServer {
  const server = new McpServer(
    { name: 'ctx-hub', title: 'ctx Hub', version: CTX_VERSION },
    {
      instructions: "Decisions and learnings from a team's projects. Search them before you choose a design.",
      // The tools never change. Without this, clients try to subscribe to changes, which this endpoint rejects.
      capabilities: { tools: { listChanged: false } },
    },
  );
  const searchTool = { ...SEARCH_TOOL, inputSchema: toInputSchema(SEARCH_INPUT) };
  server.registerTool('search_team_knowledge', searchTool, (args) =>
    toToolResult(() => runQuery(parseAgentSearch(args)), args.warning),
  );
  const readTool = { ...READ_TOOL, inputSchema: toInputSchema(READ_INPUT) };
  server.registerTool('get_team_entries', readTool, ({ ids, warning }) => toToolResult(() => runQuery(ids), warning));
  return server;
}

export async function handleMcpRequest(
  runQuery: AgentQuery,
  { headers }: IncomingMessage,
  message: unknown,
  response: ServerResponse,
): Promise<undefined> {
  const handler = createMcpHandler(() => createServer(runQuery), { maxSubscriptions: 0, keepAliveMs: 0 });
  const requestHeaders = new Headers();
  for (const [name, value] of Object.entries(headers)) if (typeof value === 'string') requestHeaders.set(name, value);
  const request = new Request('http://hub/mcp', { method: 'POST', headers: requestHeaders });
  const mcpResponse = await handler.fetch(request, { parsedBody: message });
  const text = await mcpResponse.text();
  await handler.close();
  response
    .writeHead(mcpResponse.status, { ...Object.fromEntries(mcpResponse.headers), 'cache-control': 'no-store' })
    .end(text);
}
