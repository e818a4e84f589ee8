/** `ctx open`: opens the hub's web UI in a browser. */
import type { Command } from 'commander';
import { requireReadableProject, resolveReaderProject } from '../../core/client/query/reader-project';
import { createWebUiLink, buildSignInLink } from '../../core/client/setup/web-ui-link';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { addCommand } from '../common/output';
import type { CommandContext } from './command-context';

const HELP = `
Signs you in with this project's read permissions, or outside a project, with
your own. If a remote hub doesn't have a browser-trusted certificate, this
command keeps running as a local proxy for the web UI. Operators can run
"ctx hub open" on the hub's machine instead.

Examples:
  $ ctx open
  $ ctx open --no-browser`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'open', "Open the hub's web UI", HELP)
    .option('--no-browser', 'Only print the URL and a sign-in code')
    .action(async ({ browser: shouldOpenBrowser }: { readonly browser: boolean }) => {
      const paths = await resolveReaderProject(await requireReadableProject(io.cwd, io.env), io.env);
      const webUi = await createWebUiLink(paths, io.env, io.signal);
      await openInBrowser({ ...webUi, link: buildSignInLink(webUi) }, shouldOpenBrowser, io);
      if (webUi.close === undefined) return;
      io.stderr('ctx: proxying the web UI through this machine. Press Ctrl-C to stop.\n');
      await new Promise((resolve) => io.signal.addEventListener('abort', resolve, { once: true }));
      webUi.close();
    });
}
