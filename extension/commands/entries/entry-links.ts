/** Copies a link to an entry or a guide, and opens the links that teammates send. */

import * as vscode from 'vscode';
import { getErrorMessage, onHubError } from '../../../core/base/errors';
import { catchUp } from '../../../core/client/cache/catch-up';
import { findLinkedProject, loadLinkedHub } from '../../../core/client/catalog/entry-links';
import { createGuideLink } from '../../../core/client/catalog/guide-pages';
import { projectPaths } from '../../../core/client/project/project-directory';
import { type ParsedGuideLink, parseGuideLink } from '../../../core/documents/guides/guide-link';
import { getTitle } from '../../../core/model/entry/entry';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import {
  describeRenumberedLink,
  listLinkIds,
  encodeLinkPart,
  formatEntryLink,
  parseEntryLink,
} from '../../../core/model/protocol/entry-link';
import { toMessageText } from '../../common/safe-text';
import { showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { findHistory } from '../../feed/entries/entry-page';
import { readEntry, findReader } from '../../feed/entries/entry-reader';
import { entryUri, showEntry } from '../../feed/entries/entry-uri';
import { pickGuideInFolder } from '../../feed/pages/guide-folder';
import { MISSING_GUIDE_MESSAGE, readGuide } from '../../feed/pages/guide-renderer';
import { type GuideAddress, type SelectedGuide, showGuide } from '../../feed/pages/guide-uri';
import { readAccess } from '../../project/query-access';
import { type App, requireTrust } from '../common/app';
import { toggleConsent } from '../common/query-consent';
import { chooseStart } from './feed-commands';

const { env } = process;
const SYNC_TIMEOUT_MS = 5_000;

export async function copyLink(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { shared } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (shared === undefined) return showInfo("This entry isn't on the hub, so it has no link.");
  if (!(await requireTrust())) return;
  const hub = await loadLinkedHub(projectPaths(source), env);
  const { number, first_id: firstId } = shared.entry;
  await vscode.env.clipboard.writeText(
    formatEntryLink(hub, number, toPlainTitle(getTitle(shared.shown.content)), firstId),
  );
  showSuccess('Link copied');
}

export async function copyGuideLink(app: App, address: GuideAddress): Promise<void> {
  if (!(await requireTrust())) return;
  const found = await readGuide(app.projects, address);
  if (found === undefined) return showInfo(MISSING_GUIDE_MESSAGE);
  const { text, notice } = await createGuideLink(found.catalog, found.guide, found.pages, found.access);
  await vscode.env.clipboard.writeText(text);
  if (notice === undefined) showSuccess('Link copied');
  else void showInfo(`Link copied. ${toMessageText(notice, 400)}`);
}

/**
 * Opens a guide from a row, which keeps the focus, or from a page, which keeps its tab so that Go Back can return to
 * it.
 */
export async function openGuide(guide: SelectedGuide, isFromRow: boolean): Promise<void> {
  if (!isFromRow) await vscode.commands.executeCommand('workbench.action.keepEditor');
  await showGuide(guide, isFromRow);
}

export async function openGuideFolder(app: App, folder: GuideAddress): Promise<void> {
  const guide = await pickGuideInFolder(app.projects, folder);
  if (guide !== undefined) await openGuide(guide, false);
}

async function openGuideLink(app: App, link: ParsedGuideLink): Promise<void> {
  if (!(await requireTrust())) return;
  const paths = await findLinkedProject(
    link,
    app.projects.all.map((project) => project.paths),
    env,
  );
  const access = await readAccess({ paths }, 'guide-search');
  if (access?.state === 'unanswered' && !(await toggleConsent(access, '', ''))) return;
  const { project, path, line, heading } = link;
  const address = { source: paths.root, project, path, isLocal: false };
  const { guide } = (await readGuide(app.projects, address)) ?? {};
  if (guide === undefined) void showInfo(MISSING_GUIDE_MESSAGE);
  else await showGuide({ ...address, title: guide.title, line, heading }, false);
}

export async function openSentLink(app: App, uri: vscode.Uri): Promise<void> {
  // Encode the path and the query again, because VS Code has decoded them.
  const path = uri.path.split('/').map(encodeLinkPart).join('/');
  // The query has one parameter, whose value is everything after the first `=`.
  const query = uri.query.replace(/(?<==).*/, encodeLinkPart);
  const guideLink = parseGuideLink(`${uri.scheme}://${uri.authority}${path}?${query}`);
  if (guideLink !== undefined) return openGuideLink(app, guideLink);

  const link = parseEntryLink(uri.toString(true));
  if (link === undefined) return showWarning('This link is incomplete. Ask for it again.');
  if (!(await requireTrust())) return;

  const windowProjects = app.projects.all.map(({ paths }) => paths);
  const paths = await findLinkedProject(link, windowProjects, env);
  // The link may have started this window, whose cache is then behind.
  const syncProblem = await vscode.window.withProgress(
    { location: vscode.ProgressLocation.Window, title: 'Opening entry' },
    () =>
      catchUp(paths.root, {
        env,
        isReceiveOnly: true,
        signal: AbortSignal.timeout(SYNC_TIMEOUT_MS),
        log: () => undefined,
      })
        .then(() => undefined)
        .catch(getErrorMessage),
  );

  const catalog = (await findReader(app.projects, paths.root))?.openCatalog();
  const version = await catalog?.getVersion(link.sequence).catch(onHubError(() => undefined));
  if (version !== undefined && link.id !== undefined && !listLinkIds(version).includes(link.id))
    return showWarning(describeRenumberedLink(link.sequence));
  const entry = catalog && version && (await findHistory(catalog, version))?.entry;

  if (syncProblem !== undefined) {
    const result = entry === undefined ? `Couldn't get entry #${link.sequence}.` : 'This version may be out of date.';
    void showWarning(`${result} ${syncProblem}`);
  } else if (entry === undefined)
    void showInfo(`Entry #${link.sequence} doesn't exist, or your access or subscriptions don't include it.`);
  if (entry === undefined) return;

  const page = entryUri(paths.root, entry);
  chooseStart(app, page, link.heading);
  await showEntry(page);
  await app.pages.markRead(page);
}
