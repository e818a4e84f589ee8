/** Other projects' guides in the editor: which hubs a search asks for them, and turning that on or off. */
import { HubError, onHubError } from '../../core/base/errors';
import { HubGuideSearch } from '../../core/client/catalog/hub-guides';
import { allowQueries } from '../../core/client/catalog/query-access';
import { updateConnection } from '../../core/client/state/connection-file';
import { openProjectSession } from '../../core/client/transport/address-failover';
import { withSession } from '../../core/client/transport/hub-session';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import { readAccess } from '../project/query-access';
import { toggleConsent } from './query-consent';

const HELLO_TIMEOUT_MS = 2_000;

/** A hub says whether it has guides when a session starts, and the editor's session may be older than its first guide. */
export async function checkForFirstGuides(project: Project): Promise<void> {
  const { paths, status } = project;
  if (status.kind !== 'connected' || status.sync.phase !== 'live') return;
  const access = await readAccess(project, 'guide-search');
  if (access?.state !== 'not_offered') return;
  const session = openProjectSession({ paths, env: process.env }, access.connection, HELLO_TIMEOUT_MS);
  // The status bar reports a hub that can't be reached.
  await withSession(session, async ({ hello: { guide_search: offer } }) => {
    if (offer !== undefined)
      await updateConnection(paths, process.env, access.connection, { guides_machine: offer.machine });
  }).catch(onHubError(() => undefined));
}

interface GuideSearches {
  /** For the projects whose hub may see the query. Nothing has been sent yet. */
  readonly searches: ReadonlyMap<Project, HubGuideSearch>;
  /** A project whose hub has guides, if the user hasn't been asked about them. */
  readonly projectToOffer: Project | undefined;
}

export async function prepareGuideSearches(projects: readonly Project[], text: string): Promise<GuideSearches> {
  const searches = new Map<Project, HubGuideSearch>();
  let projectToOffer: Project | undefined;
  for (const project of projects) {
    const access = await readAccess(project, 'guide-search');
    if (access?.state === 'on') searches.set(project, new HubGuideSearch(access, { text }));
    if (access?.state === 'unanswered') projectToOffer ??= project;
  }
  return { searches, projectToOffer };
}

export async function toggleGuideSearch(project: Project): Promise<void> {
  await checkForFirstGuides(project);
  const access = await readAccess(project, 'guide-search');
  if (access === undefined) throw new HubError('config', `${project.name} is not connected to a hub.`);
  if (access.state === 'not_offered')
    return void showInfo('Your hub has no guides for you. Its operator can add --guides to ctx hub mirror.');
  const detail = 'You and your AI agents will still find the guides in your checkout.';
  if (!(await toggleConsent(access, "Stop searching other projects' guides?", detail))) return;
  const wasOn = access.state === 'on';
  // As on the command line, a no also applies to agents, but a yes doesn't.
  if (wasOn) await allowQueries(process.env, access.connection, 'agent-guide-search', false);
  showSuccess(`Search now ${wasOn ? 'leaves out' : 'includes'} other projects' guides`);
}
