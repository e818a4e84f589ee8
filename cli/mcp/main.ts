/** Entry point of the `mcp.js` bundle, a Model Context Protocol server over stdio. */

// Import this module before the MCP SDK. Otherwise, the bundled SDK would use zod before zod is configured.
import '../../core/model/protocol/schemas';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import type { ProgramIo } from '../../core/base/program-io';
import { preloadCatalog } from '../../core/client/catalog/catalog';
import { warnIfHomeIsRelative } from '../../core/machine/files/home-warning';
import { exitWhenSafe } from '../../core/machine/terminal/exit-guard';
import { createProcessIo } from '../../core/machine/terminal/process-io';
import { createMcpServer } from './tools';

export function serve(io: ProgramIo = createProcessIo(), project?: string): void {
  // The server receives no signal when its client is killed, so exit when stdin closes.
  for (const event of ['end', 'close'] as const) process.stdin.once(event, () => exitWhenSafe(0));
  io.signal.addEventListener('abort', () => exitWhenSafe(0));
  warnIfHomeIsRelative(io);
  // An agent can keep this server running for days, and an update may remove its files in the meantime.
  preloadCatalog();
  serveStdio(() => createMcpServer(io, project), { onerror: (error) => io.stderr(`ctx mcp: ${error.message}\n`) });
}
