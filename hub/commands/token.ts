/** `ctx hub open` and `ctx hub token rotate`. Both run on the hub's machine and need no token. */

import type { Command } from 'commander';
import * as z from 'zod';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { getLocalWebUiAddress } from '../../core/protocol/web-api';
import { resolveDataDir } from '../config/config';
import { addHubCommand, type HubCommandContext, DATA_DIR_FLAG } from './command-helpers';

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

export function addTokenCommands(hub: Command, context: HubCommandContext): void {
  const tokenCommand = hub.command('token').description('Manage the admin token');
  addHubCommand(
    tokenCommand,
    context,
    'rotate',
    'Replace the admin token',
    '\nThe hub must be running. The old token stops working immediately.\n\nExample:\n  $ ctx hub token rotate',
    async ({ dataDir, printResult }) => {
      const newToken = z
        .object({ token: z.string(), file: z.string() })
        .parse(await requestLocalHub(dataDir, 'token_rotate'));
      printResult(
        'admin_token',
        newToken,
        `New admin token (shown once, stored in ${newToken.file}): ${newToken.token}\n`,
      );
    },
  );
}
