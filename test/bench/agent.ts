/** A minimal MCP client that talks to `ctx mcp` over stdio, one message per line. */

import { spawn } from 'node:child_process';
import readline from 'node:readline';
import { CTX } from './hub';
import type { RunIn } from './run-node';

const HELLO = { protocolVersion: '2025-11-25', capabilities: {}, clientInfo: { name: 'bench', version: '1' } };

export interface Agent {
  readonly pid: number;
  readonly search: (query: string) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Starts `ctx mcp`. Resolves after the server's first response. */
export async function startAgent({ cwd, env }: RunIn): Promise<Agent> {
  const server = spawn(process.execPath, [CTX, 'mcp'], { cwd, env, stdio: ['pipe', 'pipe', 'ignore'] });
  const answers = readline.createInterface(server.stdout)[Symbol.asyncIterator]();
  let id = 0;
  const send = (message: object): void =>
    void server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  const ask = async (method: string, params: object): Promise<void> => {
    send({ id: ++id, method, params });
    const { value = '' } = (await answers.next()) as { readonly value?: string };
    if ((JSON.parse(value) as { readonly result?: unknown }).result === undefined) throw new Error(value);
  };
  await ask('initialize', HELLO);
  send({ method: 'notifications/initialized' });
  return {
    pid: server.pid ?? 0,
    search: (query) => ask('tools/call', { name: 'search_team_knowledge', arguments: { query } }),
    close: () =>
      new Promise((resolve) => {
        server.once('close', () => resolve());
        server.stdin.end();
      }),
  };
}
