/** `ctx mcp` and `ctx lsp`: the servers that agents and editors start. Each has its own bundle. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { runLanguageServer, runMcpServer } from '../../common/bundles';
import { addCommand } from '../../common/output';
import type { CommandContext } from '../common/command-context';

const MCP_HELP = `
AI agents start this server and talk to it over standard input and output. It
serves local and cached entries, and stays connected to the hub while in use.
The server uses the project reported by the agent, falling back to the working
directory.

Run "ctx agent install" to set up your agents. To set one up by hand, use:
  {"mcpServers": {"ctx": {"command": "ctx", "args": ["mcp"]}}}

Tools: search_team_knowledge, get_team_entries, recent_team_knowledge,
add_team_entry, update_team_entry, flag_team_entry, review_team_knowledge

Example:
  $ ctx mcp`;

const LSP_HELP = `
Use this server with editors other than VS Code. It reports rule violations in
any file as you type, and problems in rule files and entries, such as invalid
patterns, missing fields and secrets. It also provides completion, quick fixes,
symbols and folding. For the setup, see docs/using/rules-in-the-editor.md.

Example:
  $ ctx lsp --stdio`;

export function addTo(program: Command, { io }: CommandContext): void {
  const printWaitingNotice = (clientKind: string): void => {
    if (io.stdinIsTty) io.stderr(`ctx: waiting for an ${clientKind} on standard input; press Ctrl-C to stop.\n`);
  };
  addCommand(program, 'mcp', 'Run the Model Context Protocol server for AI agents', MCP_HELP)
    .option('--project <folder>', "Project directory, if the agent doesn't provide one")
    .action(async ({ project }: { readonly project?: string }) => {
      printWaitingNotice('agent');
      await runMcpServer(io, project);
    });
  addCommand(program, 'lsp', 'Run the language server for rules and entries', LSP_HELP)
    .option('--stdio', 'Use standard input and output (required)')
    .action(async ({ stdio }: { readonly stdio?: boolean }) => {
      if (stdio !== true)
        throw new HubError('usage', '--stdio is required. Configure your editor to run "ctx lsp --stdio".');
      printWaitingNotice('editor');
      await runLanguageServer();
    });
}
