/** Copies a link to an entry, and opens the links that teammates send. */
import * as vscode from 'vscode';
import { getErrorMessage, onHubError } from '../../core/base/errors';
import { catchUp } from '../../core/client/cache/catch-up';
import { projectPaths } from '../../core/client/project/project-directory';
import { findLinkedProject, loadLinkedHub } from '../../core/client/catalog/entry-links';
import { getTitle } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { describeRenumberedLink, formatEntryLink, parseEntryLink } from '../../core/protocol/entry-link';
import { showInfo, showSuccess, showWarning } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entry-actions';
import { readEntry, findReader } from '../feed/entry-reader';
import { entryUri, showEntry } from '../feed/entry-uri';
import { type App, requireTrust } from './app';
import { findHistory } from '../feed/entry-page';

const { env } = process;
const SYNC_TIMEOUT_MS = 5_000;

export async function copyLink(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { shared } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (shared === undefined) return showInfo("This entry isn't on the hub, so it has no link.");
  if (!(await requireTrust())) return;
  const hub = await loadLinkedHub(projectPaths(source), env);
  const [{ sequence, id }] = shared.versions;
  await vscode.env.clipboard.writeText(
    formatEntryLink(hub, sequence, toPlainTitle(getTitle(shared.shown.content)), id),
  );
  showSuccess('Link copied');
}

export async function openEntryLink(app: App, uri: vscode.Uri): Promise<void> {
  const link = parseEntryLink(uri.toString(true));
  if (link === undefined) return showWarning('This link is incomplete. Ask for it again.');
  if (!(await requireTrust())) return;
  const windowProjects = app.projects.all.map(({ paths }) => paths);
  const paths = await findLinkedProject(link, windowProjects, env);
  // The link may have started this window, whose cache is then behind.
  const syncProblem = await vscode.window.withProgress(
    { location: vscode.ProgressLocation.Window, title: 'Opening entry' },
    () =>
      catchUp(paths.root, { env, isReader: true, signal: AbortSignal.timeout(SYNC_TIMEOUT_MS), log: () => undefined })
        .then(() => undefined)
        .catch(getErrorMessage),
  );
  const catalog = (await findReader(app.projects, paths.root))?.openCatalog();
  const version = await catalog?.getVersion(link.sequence).catch(onHubError(() => undefined));
  if (version !== undefined && version.id !== (link.id ?? version.id))
    return showWarning(describeRenumberedLink(link.sequence));
  const entry = catalog && version && (await findHistory(catalog, version))?.entry;
  if (syncProblem !== undefined) {
    const result = entry === undefined ? `Couldn't get entry #${link.sequence}.` : 'This version may be out of date.';
    void showWarning(`${result} ${syncProblem}`);
  } else if (entry === undefined)
    void showInfo(`Entry #${link.sequence} doesn't exist, or your access or subscriptions don't include it.`);
  if (entry === undefined) return;
  const page = entryUri(paths.root, entry);
  await showEntry(page);
  await app.pages.markRead(page);
}
