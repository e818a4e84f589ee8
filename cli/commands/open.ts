/** `ctx open`: opens the hub's page in a browser. */
import type { Command } from 'commander';
import { createWebUiLink, buildSignInLink } from '../../core/client/setup/web-ui-link';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { addCommand } from '../common/output';
import { type CommandContext, requireCurrentProject } from './command-context';

const HELP = `
The page shows what every project shares, to read and to search. It can read what this project's connection may read.
Browsers cannot check the key of a hub on another machine. If it has no other certificate, this command relays the page until you end it.

Examples:
  $ ctx open
  $ ctx open --no-browser      on a server: prints the address and a code
On the hub's own machine, its operator uses: ctx hub open`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'open', "open the hub's page in your browser, signed in", HELP)
    .option('--no-browser', 'only print the address and a code to sign in with')
    .action(async ({ browser }: { readonly browser: boolean }) => {
      const page = await createWebUiLink(requireCurrentProject({ io }), io.env, io.signal);
      await openInBrowser({ ...page, link: buildSignInLink(page) }, browser, io);
      if (page.close === undefined) return;
      io.stderr('ctx: this machine relays the page; press Ctrl-C to end that.\n');
      await new Promise((resolve) => io.signal.addEventListener('abort', resolve, { once: true }));
      page.close();
    });
}
