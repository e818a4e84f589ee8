/** `ctx hub open` and `ctx hub token rotate`. Both run on the hub's machine and need no token. */

import type { Command } from 'commander';
import * as z from 'zod';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { getLocalWebUiAddress } from '../../core/model/protocol/web-api';
import { resolveDataDir } from '../config/config';
import { addHubCommand, type CommandRun, type HubCommandContext, DATA_DIR_FLAG } from './command-helpers';

const OPEN_HELP = `
Run this on the hub's machine. The browser session has full read access and
expires after 12 hours.

Example:
  $ ctx hub open`;

export function addHubOpenCommand(hub: Command, { io }: HubCommandContext): void {
  hub
    .command('open')
    .description('Open the web UI as an operator')
    .option(...DATA_DIR_FLAG)
    .option('--no-browser', 'Only print the URL and a sign-in code')
    .addHelpText('after', OPEN_HELP)
    .action(async (flags: { dataDir?: string; browser: boolean }) => {
      const response = await requestLocalHub(resolveDataDir(flags.dataDir, io), 'page_code');
      const { code, port } = z.object({ code: z.string(), port: z.int() }).parse(response);
      const address = getLocalWebUiAddress(port);
      await openInBrowser({ address, code, link: `${address}/join#${code}` }, flags.browser, io);
    });
}

const ROTATE_HELP = `
The hub must be running. The old token stops working immediately, but only on
this node. Each cluster node has its own admin token, so after a leak, run this
command on every node.

Example:
  $ ctx hub token rotate`;

const rotatedTokenSchema = z.object({
  token: z.string(),
  file: z.string(),
  engine: z.string(),
  other_nodes: z.array(z.string()),
});

function describeOtherNodes({ file, engine, other_nodes }: z.infer<typeof rotatedTokenSchema>): string {
  const nodes = other_nodes.join(', ');
  const nodeListSuffix = nodes === '' ? '' : `: ${nodes}`;
  return engine === 'raft'
    ? `Each node has its own admin token, and those of the other nodes still work: ${nodes}. After a leak, run this on each of them: ctx hub token rotate`
    : `The old token still works on each other node that has its own copy of ${file}${nodeListSuffix}. Replace that copy with this file, or run this there: ctx hub token rotate`;
}

async function rotateToken({ io, dataDir, printResult }: CommandRun): Promise<void> {
  const rotated = rotatedTokenSchema.parse(await requestLocalHub(dataDir, 'token_rotate'));
  const { token, file, other_nodes } = rotated;
  const hasOtherNodes = other_nodes.length > 0;
  const text = `New admin token (shown once, stored in ${file}): ${token}\n`;
  printResult('admin_token', { token, file, ...(hasOtherNodes && { other_nodes }) }, text);
  // With PostgreSQL, always warn. The database doesn't list stopped hubs, and they accept the old token when they
  // start.
  if (hasOtherNodes || rotated.engine === 'postgres') io.stderr(`ctx: warning: ${describeOtherNodes(rotated)}\n`);
}

export function addTokenCommands(hub: Command, context: HubCommandContext): void {
  const tokenCommand = hub.command('token').description('Manage the admin token');
  addHubCommand(tokenCommand, context, 'rotate', 'Replace the admin token', ROTATE_HELP, rotateToken);
}
