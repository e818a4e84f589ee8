/** `ctx open`: opens the hub's web UI, or one entry in it, in a browser. */
import type { Command } from 'commander';
import type { ProgramIo } from '../../core/base/program-io';
import { requireReadableProject, resolveReaderProject } from '../../core/client/setup/reader-project';
import { createWebUiLink, buildSignInLink } from '../../core/client/setup/web-ui-link';
import { openInBrowser } from '../../core/machine/terminal/browser';
import { toLatestVersionPath } from '../../core/protocol/entry-link';
import { addCommand } from '../common/output';
import type { CommandContext } from './command-context';
import { requireEntryNumber, resolveEntryOrLink } from './entry-lookup';

const HELP = `
Signs you in with this project's read permissions, or outside a project, with
your own. If a remote hub doesn't have a browser-trusted certificate, this
command keeps running as a local proxy for the web UI. Operators can run
"ctx hub open" on the hub's machine instead.

Examples:
  $ ctx open
  $ ctx open 12
  $ ctx open --no-browser`;

/** @returns the project to sign in with, and the page to open */
async function findPage(id: string | undefined, io: ProgramIo) {
  if (id === undefined)
    return { paths: await resolveReaderProject(await requireReadableProject(io.cwd, io.env), io.env), page: '' };
  const { entry, catalog } = await resolveEntryOrLink(id, { io });
  return { paths: catalog.reader, page: toLatestVersionPath(requireEntryNumber(entry)) };
}

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'open', "Open the hub's web UI", HELP)
    .argument('[id]', 'An entry to open: its number, ID or link')
    .option('--no-browser', 'Only print the URL and a sign-in code')
    .action(async (id: string | undefined, { browser: shouldOpenBrowser }: { readonly browser: boolean }) => {
      const { paths, page } = await findPage(id, io);
      const webUi = await createWebUiLink(paths, io.env, io.signal);
      const link = buildSignInLink(webUi, page || undefined);
      await openInBrowser({ ...webUi, address: webUi.address + page, link }, shouldOpenBrowser, io);
      if (webUi.close === undefined) return;
      io.stderr('ctx: proxying the web UI through this machine. Press Ctrl-C to stop.\n');
      await new Promise((resolve) => io.signal.addEventListener('abort', resolve, { once: true }));
      webUi.close();
    });
}
