/** Entry point of the `mcp.js` bundle, a Model Context Protocol server over stdio. */
// Import this before the SDK. Otherwise, in the bundle, the SDK would use zod before it is configured.
import '../../core/protocol/schemas';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { createProcessIo } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { createMcpServer } from './tools';

export function serve(io: ProgramIo = createProcessIo(), project?: string): void {
  // A killed client sends no signal, so exit when stdin closes.
  for (const end of ['end', 'close'] as const) process.stdin.once(end, () => process.exit(0));
  io.signal.addEventListener('abort', () => process.exit(0));
  serveStdio(() => createMcpServer(io, project), { onerror: (error) => io.stderr(`ctx mcp: ${error.message}\n`) });
}
