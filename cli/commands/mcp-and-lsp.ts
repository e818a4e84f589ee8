/** `ctx mcp` and `ctx lsp`: servers that agents and editors start. Each is in a bundle of its own. */
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { runLanguageServer, runMcpServer } from '../common/bundles';
import { addCommand } from '../common/output';
import type { CommandContext } from './command-context';

const MCP_HELP = `
AI agents start it, and talk to it on standard input and output in the Model Context Protocol. It finds the project by
what the agent tells, or by the folder in which it was started.
It answers from .context and from the entries received here, and stays connected to the hub while it is asked. "ctx agent --install"
sets agents up for it.

Tools: search_team_knowledge, get_team_entries, recent_team_knowledge, add_team_entry, update_team_entry, flag_team_entry,
       review_team_knowledge

To set up another agent, configure this server: {"mcpServers": {"ctx": {"command": "ctx", "args": ["mcp"]}}}

Example:
  $ ctx mcp`;

const LSP_HELP = `
Your editor starts it, and talks to it on standard input and output in the Language Server Protocol. It reports problems in
.context/**/*.md (missing fields, placeholders, headings, duplicate ids, secrets), completes and fixes entries, and provides
symbols and folding.

Example:
  $ ctx lsp --stdio`;

export function addTo(program: Command, { io }: CommandContext): void {
  const noteWaiting = (whom: string): void => {
    if (io.stdinIsTty) io.stderr(`ctx: waiting for an ${whom} on standard input; press Ctrl-C to stop.\n`);
  };
  addCommand(program, 'mcp', 'let AI agents search and add entries (Model Context Protocol)', MCP_HELP)
    .option('--project <folder>', 'the project, if the agent neither starts this in it nor tells which it is')
    .action(async ({ project }: { readonly project?: string }) => {
      noteWaiting('agent');
      await runMcpServer(io, project);
    });
  addCommand(program, 'lsp', 'language server for .context files, for editors other than VS Code', LSP_HELP)
    .option('--stdio', 'use standard input and output (required)')
    .action(async ({ stdio }: { readonly stdio?: boolean }) => {
      if (stdio !== true) throw new HubError('usage', 'Give --stdio. Editors start this command as "ctx lsp --stdio".');
      noteWaiting('editor');
      await runLanguageServer();
    });
}
