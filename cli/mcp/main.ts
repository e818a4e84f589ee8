/** Entry point of the `mcp.js` bundle, which speaks the Model Context Protocol on standard input and output. */
// Before the SDK, which the bundle would otherwise let use zod before that is set up.
import '../../core/protocol/schemas';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { createProcessIo } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { createMcpServer } from './tools';

export function serve(io: ProgramIo = createProcessIo(), project?: string): void {
  // A killed client sends no signal. Only the end of standard input shows that it is gone.
  for (const end of ['end', 'close'] as const) process.stdin.once(end, () => process.exit(0));
  io.signal.addEventListener('abort', () => process.exit(0));
  serveStdio(() => createMcpServer(io, project), { onerror: (error) => io.stderr(`ctx mcp: ${error.message}\n`) });
}
