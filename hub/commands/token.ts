/** `ctx hub open` and `ctx hub token rotate`: on the hub's own machine, they need no token. */
import type { Command } from 'commander';
import * as z from 'zod';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { WEB_UI_HOST } from '../../core/protocol/web-api';
import { resolveDataDir } from '../config/config';
import { addHubCommand, type HubCommandContext, DATA_DIR_FLAG } from './command-helpers';

const OPEN_HELP = `
The page of an operator shows everything, until 12 hours after the code.

Example:
  $ ctx hub open`;

export function addHubOpenCommand(hub: Command, { io }: HubCommandContext): void {
  hub
    .command('open')
    .description("open the page of this machine's hub in your browser, signed in as its operator")
    .option(...DATA_DIR_FLAG)
    .option('--no-browser', 'only print the address and a code to sign in with')
    .addHelpText('after', OPEN_HELP)
    .action(async (flags: { dataDir?: string; browser: boolean }) => {
      const answer = await requestLocalHub(resolveDataDir(flags.dataDir, io), 'page_code');
      const { code, port } = z.object({ code: z.string(), port: z.int() }).parse(answer);
      const address = `http://${WEB_UI_HOST}:${port}`;
      await openInBrowser({ address, code, link: `${address}/join#${code}` }, flags.browser, io);
    });
}

export function addTokenCommands(hub: Command, context: HubCommandContext): void {
  const token = hub.command('token').description('manage the admin token');
  const what = 'replace the admin token of the running hub; the old one ends at once';
  addHubCommand(
    token,
    context,
    'rotate',
    what,
    '\nExample:\n  $ ctx hub token rotate\n',
    async ({ dataDir, answer }) => {
      const made = z
        .object({ token: z.string(), file: z.string() })
        .parse(await requestLocalHub(dataDir, 'token_rotate'));
      answer('admin_token', made, `New admin token (shown once, kept in ${made.file}): ${made.token}\n`);
    },
  );
}
