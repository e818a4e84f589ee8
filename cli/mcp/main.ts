/** Entry point of the `mcp.js` bundle, which speaks the Model Context Protocol on standard input and output. */
import { setFlagsFromString } from 'node:v8';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import type { ProgramIo } from '../../core/program';
import { teamKnowledgeServer } from './tools';

// Each open agent runs one of these, which answers now and then: little memory is worth more than rare collections.
setFlagsFromString('--semi-space-growth-factor=1 --heap-growing-percent=10');

export function serve(io: ProgramIo, project?: string): void {
  // A killed client sends no signal. Only the end of standard input shows that it is gone.
  for (const end of ['end', 'close'] as const) process.stdin.once(end, () => process.exit(0));
  io.signal.addEventListener('abort', () => process.exit(0));
  serveStdio(() => teamKnowledgeServer(io, project), { onerror: (error) => io.stderr(`ctx mcp: ${error.message}\n`) });
}
