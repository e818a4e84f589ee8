/** `ctx open`: opens the hub's web UI, or one entry or guide in it, in a browser. */

import type { Command } from 'commander';
import type { ProgramIo } from '../../../core/base/program-io';
import { requireReadableProject, resolveReaderProject } from '../../../core/client/setup/reader-project';
import { createWebUiLink, buildSignInLink } from '../../../core/client/setup/web-ui-link';
import { parseGuideLink, toGuidePage, toPlaceQuery } from '../../../core/documents/guides/guide-link';
import { isPage } from '../../../core/documents/guides/page-names';
import { openInBrowser } from '../../../core/machine/terminal/browser';
import { toLatestVersionPath } from '../../../core/model/protocol/entry-link';
import { parseGuideId } from '../../../core/reading/page/section-reference';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { addCommand } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { requireEntryNumber, resolveEntryOrGuide, resolveEntryOrLink } from '../common/entry-lookup';

const HELP = `
Signs you in with this project's read permissions, or outside a project, with
your own. If a remote hub doesn't have a browser-trusted certificate, this
command keeps running as a local proxy for the web UI. Operators can run
"ctx hub open" on the hub's machine instead.

Examples:
  $ ctx open
  $ ctx open 12
  $ ctx open --no-browser`;

function toEntryPage(entry: EntryView): string {
  const newestSequence = requireEntryNumber(entry);
  return toLatestVersionPath(entry.number ?? newestSequence);
}

/** @returns the project to sign in with, and the path of the page to open, which is '' for the start page */
async function findPage(id: string | undefined, io: ProgramIo) {
  if (id === undefined)
    return { paths: await resolveReaderProject(await requireReadableProject(io.cwd, io.env), io.env), page: '' };
  const mayBeGuide = parseGuideLink(id) !== undefined || isPage(parseGuideId(id).name);
  const found = await (mayBeGuide ? resolveEntryOrGuide(id, {}, { io }) : resolveEntryOrLink(id, { io }));
  const page = 'entry' in found ? toEntryPage(found.entry) : toGuidePage(found.guide) + toPlaceQuery(found.guide);
  return { paths: found.catalog.reader, page };
}

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'open', "Open the hub's web UI", HELP)
    .argument('[id]', 'The entry or guide to open, as for ctx show')
    .option('--no-browser', 'Only print the URL and a sign-in code')
    .action(async (id: string | undefined, { browser: shouldOpenBrowser }: { readonly browser: boolean }) => {
      const { paths, page } = await findPage(id, io);
      const webUi = await createWebUiLink(paths, io.env, io.signal);
      const link = buildSignInLink(webUi, page === '' ? undefined : page);
      await openInBrowser({ ...webUi, address: webUi.address + page, link }, shouldOpenBrowser, io);
      if (webUi.close === undefined) return;
      io.stderr('ctx: proxying the web UI through this machine. Press Ctrl-C to stop.\n');
      await new Promise((resolve) => io.signal.addEventListener('abort', resolve, { once: true }));
      webUi.close();
    });
}
